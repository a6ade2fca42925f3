/** A seat is held until the minute in the run's input. `Remind` goes to the member `Review` with a delay of an hour. */
import { Schema } from "effect"
import { Join, Workflow } from "sluice"
import { declare } from "../../support/bothWays.ts"
import { type LooseHandler, phase, untyped } from "../../support/loose.ts"
import { type Context, dateAt, declareIn, minute, minutesOf, type Program, type Where } from "./driver.ts"

type Handle = (context: Context) => unknown

export const kinds = ["task", "wait", "wait with a timeout", "split", "forEach", "poll", "call"] as const

/** The order decides whether the deadline becomes a wait's own. */
export const policies = ["after", "after, on", "on, after"] as const

export interface SeatOptions {
  readonly kind?: (typeof kinds)[number]
  readonly policy?: (typeof policies)[number]
  readonly isFinal?: boolean
  readonly isFromOutside?: boolean
  /** Whether the run starts in `Review`. */
  readonly startsInReview?: boolean
  /** Whether the phase's policy is chained onto the members by hand. */
  readonly isByHand?: boolean
  readonly date?: Handle
  /** Called by the deadline's handler, before it returns `released`. */
  readonly lapse?: (context: Context, released: unknown) => unknown
  /** Called by the handler of `Ping`, before it returns `stayed`. */
  readonly ping?: (stayed: unknown) => unknown
  /** Adds policies to `Review`. */
  readonly review?: (handler: LooseHandler, logging: (what: string, then: Handle) => Handle) => LooseHandler
  readonly options?: object
}

export const seatOf = (where: Where, log: Array<string>, seat: SeatOptions): Program => {
  const { isByHand, isFinal = false, isFromOutside, kind = "task", policy = "after", startsInReview } = seat
  const members = isFromOutside || startsInReview ? ["Review"] : ["Remind", "Review"]
  const targetsOf = (state: string, next: string) => (isByHand && members.includes(state) ? [next, "Released"] : [next])
  const before = {
    Reserve: { payload: Schema.Finite, to: { Remind: true } },
    Remind: { payload: Schema.Finite, to: toAll(targetsOf("Remind", "Review")) }
  }
  const states = declareIn(where, "Seat")
    .signals({ Next: {}, Quit: {}, Ping: {} })
    .places({
      ...(!startsInReview && before),
      Review: { payload: Schema.Finite, to: toAll(targetsOf("Review", "Booked")), final: isFinal },
      Booked: {},
      Released: { rollback: true }
    })
  const Seat = (isByHand ? states : states.phase("Holding", members, ["Released"])).start(
    startsInReview ? "Review" : "Reserve"
  )

  const logging = (what: string, then: Handle) => (context: Context) => {
    log.push(`${what} ${Math.floor(minutesOf(context))}`)
    return then(context)
  }
  const Check = declare("Check", where === "a journal")
    .state("Read", Schema.Void, ["Passed"])
    .exit("Passed")
    .start("Read")
  const work = logging("work", () => [1])
  const book = logging("booked", ({ to }) => to.Booked!())
  const handlers: Record<typeof kind, () => LooseHandler> = {
    task: () => Seat.task("Review", book),
    wait: () => Seat.wait("Review", { Next: book }),
    "wait with a timeout": () => Seat.wait("Review", { Next: book }).timeout("5 minutes"),
    split: () => Seat.split("Review", { one: work, other: work }).join(Join.all, book),
    forEach: () => Seat.forEach("Review", work, work).join(Join.all, book),
    poll: () => Seat.poll("Review", book, { schedule: "1 minute" }),
    call: () =>
      Seat.task("Review", Workflow.call(Check, untyped<() => undefined>(work), { Passed: untyped<() => never>(book) }))
  }
  const all: Record<string, LooseHandler> = {
    Reserve: Seat.task("Reserve", ({ payload, to }: Context) => to.Remind!(payload)).undo(
      () => void log.push("undone")
    ),
    Remind: Seat.task("Remind", ({ payload, to }: Context) => to.Review!.after(60 * minute, payload)),
    Review: seat.review?.(handlers[kind](), logging) ?? handlers[kind]()
  }

  const { date = ({ payload }) => dateAt(payload), lapse = (_, released) => released, ping = (stayed) => stayed } = seat
  const lapsing = logging("lapsed", (context) => lapse(context, context.to.Released!()))
  const cases = { Quit: logging("quit", ({ to }) => to.Released!()), Ping: logging("ping", ({ stay }) => ping(stay())) }
  const chain = (handler: LooseHandler) =>
    policy.split(", ").reduce((step, name) => (name === "on" ? step.on(cases) : step.after(date, lapsing)), handler)
  const held = isByHand
    ? Object.fromEntries(members.map((name) => [name, chain(all[name]!)]))
    : phase(Seat, "Holding", Object.fromEntries(members.map((name) => [name, all[name]])), chain)
  return { definition: Seat, workflow: Seat.implement({ ...(!startsInReview && all), ...held }, seat.options) }
}

const toAll = (targets: ReadonlyArray<string>) => Object.fromEntries(targets.map((target) => [target, true]))
