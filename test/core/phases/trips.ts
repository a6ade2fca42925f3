/**
 * Generates loops of states with phases, delayed transitions, `final` states, signals and restarts, and predicts what
 * each does from the rules of the manual. Times are in minutes. Each kind of event has its own fraction, so that only a
 * deadline and the end of a delay can coincide.
 */
import { Schema } from "effect"
import * as fc from "fast-check"
import { type LooseHandler, phase } from "../../support/loose.ts"
import { type Context, dateAt, declareIn, minute, minutesOf, type Program, type Script, type Where } from "./driver.ts"

/** How many transitions a run makes before it ends by itself. */
const transitions = 5

const anyStep = fc.record({
  isWait: fc.constantFrom(true, true, false),
  isMember: fc.constantFrom(true, true, true, false),
  isFinal: fc.constantFrom(false, false, false, true),
  hasReminder: fc.constantFrom(false, false, true),
  /** The delay of the transition into the step. */
  delay: fc.constantFrom(0, 3, 10, 10, 25, 40),
  /** By how much the step moves the inner phase's deadline. */
  moves: fc.constantFrom(0, 0, 0, 0, 10, -20)
})

const anySignal = fc.record({
  at: fc.constantFrom(1, 4, 8, 12, 18, 24, 33, 41, 55, 70),
  name: fc.constantFrom("Next", "Next", "Next", "Next", "Ping", "Ping", "Quit")
})

export const anyTrip = fc.record({
  steps: fc
    .array(anyStep, { minLength: 1, maxLength: 4 })
    .map((steps) =>
      steps.map((step, index) => ({ ...step, name: `S${index}`, isMember: step.isMember || index === 0 }))
    ),
  signals: fc
    .array(anySignal, { maxLength: 7 })
    .map((all) => all.map(({ at, name }, index) => ({ name, at: at + (index + 1) / 64 })).sort((a, b) => a.at - b.at)),
  policy: fc.constantFrom("after", "after", "after, on", "on, after", "catch, after"),
  inner: fc.constantFrom(5, 10, 20, 20, 30, 37, 50, 64),
  outer: fc.constantFrom(undefined, undefined, 15.5, 45.5),
  restarts: fc.subarray([2.75, 9.75, 17.75, 26.75, 38.75, 52.75], { maxLength: 3 })
})

export type Trip = typeof anyTrip extends fc.Arbitrary<infer Generated> ? Generated : never
type Step = Trip["steps"][number]

/** Every run has ended by this minute, or waits for ever. */
export const horizon = 400
const reminderDelay = 2.25

export const scriptOf = ({ restarts, signals }: Trip): Script =>
  [...signals.map(({ at, name }) => [at, name] as const), ...restarts.map((at) => [at, "restart"] as const)].sort(
    ([a], [b]) => a - b
  )

const entry = (what: string, state: string, minutes: number): string => `${what} ${state} ${minutes.toFixed(2)}`

export const build = (where: Where, { inner, outer, policy, steps }: Trip, log: Array<string>): Program => {
  type Hold = { readonly until: number; readonly left: number }
  const nextOf = (index: number) => steps[(index + 1) % steps.length]!
  const members = steps.flatMap(({ isMember, name }) => (isMember ? name : []))
  const payload = Schema.Struct({ until: Schema.Finite, left: Schema.Int })
  const states = steps.map(({ isFinal, name }, index) => [
    name,
    { payload, to: { [nextOf(index).name]: true, Done: true }, final: isFinal }
  ])
  const withInner = declareIn(where, "Trip")
    .signals({ Next: {}, Ping: {}, Quit: {} })
    .state("Reserve", Schema.Finite, ["S0"])
    .places({ ...Object.fromEntries(states), Done: {}, Over: { rollback: true } })
    .phase("Inner", members, ["Over"])
  const Trip = (outer ? withInner.phase("Outer", ["Inner"], ["Over"]) : withInner).start("Reserve")

  const logging = (what: string, then: (context: Context<Hold>) => unknown) => (context: Context<Hold>) => {
    log.push(entry(what, context.state, minutesOf(context)))
    return then(context)
  }
  const enter = ({ to }: Context<Hold>, { delay, name }: Step, hold: Hold) =>
    delay === 0 ? to[name]!(hold) : to[name]!.after(delay * minute, hold)
  const [stay, leave] = [({ stay }: Context<Hold>) => stay(), ({ to }: Context<Hold>) => to.Over!()]
  const handlerOf = ({ hasReminder, isWait, moves, name }: Step, index: number): LooseHandler => {
    const goOn = (context: Context<Hold>) => {
      const { left, until } = context.payload
      return left === 0 ? context.to.Done!() : enter(context, nextOf(index), { until: until + moves, left: left - 1 })
    }
    if (!isWait) return Trip.task(name, logging("work", goOn))
    const wait = Trip.wait(name, { Next: logging("Next", goOn) })
    return hasReminder ? wait.remind("nudge", reminderDelay * minute, logging("remind", stay)) : wait
  }
  const methods: Record<string, (step: LooseHandler) => LooseHandler> = {
    after: (step) => step.after(({ payload }: Context<Hold>) => dateAt(payload.until), logging("inner", leave)),
    on: (step) => step.on({ Ping: logging("Ping", stay), Quit: logging("Quit", leave) }),
    catch: (step) => step.catch(leave)
  }
  const all = Object.fromEntries(steps.map((step, index) => [step.name, handlerOf(step, index)]))
  const inInner = phase(Trip, "Inner", Object.fromEntries(members.map((name) => [name, all[name]])), (step) =>
    policy.split(", ").reduce((chain, name) => methods[name]!(chain), step)
  )
  const inOuter = outer
    ? phase(Trip, "Outer", inInner, (step) => step.after(() => dateAt(outer), logging("outer", leave)))
    : inInner
  const Reserve = Trip.task("Reserve", (context: Context<Hold>) =>
    enter(context, steps[0]!, { until: inner, left: transitions })
  ).undo(() => void log.push("undone"))
  return { definition: Trip, workflow: Trip.implement({ Reserve, ...all, ...inOuter }) }
}

interface Event {
  readonly name: string
  readonly at: number
}

/** How a visit ends. There is no prediction for a delay that begins after the deadline of a state with `.on`. */
type Ending = "goes on" | "leaves" | "waits" | "no prediction"

class Model {
  readonly log: Array<string> = []
  isFinal = false
  private now = 0
  private readonly trip: Trip
  private readonly unhandled: Array<Event>

  constructor(trip: Trip) {
    this.trip = trip
    this.unhandled = [...trip.signals]
  }

  visit(step: Step, until: number): Ending {
    const { outer, policy } = this.trip
    const [beganAt, endsAt] = [this.now, this.now + step.delay]
    const dates = step.isMember ? [{ name: "inner", at: until }, ...(outer ? [{ name: "outer", at: outer }] : [])] : []
    dates.sort((a, b) => a.at - b.at)
    // A wait's own deadline is part of its work, so it neither fires before the work, nor just before another date.
    const isOwn = ({ name }: Event) =>
      name === "inner" && step.isWait && !step.hasReminder && policy.startsWith("after")
    const listened = step.isMember && policy.includes("on") ? ["Ping", "Quit"] : []
    const awaited = step.isWait ? ["Next"] : []
    const oldest = (names: ReadonlyArray<string>) => this.unhandled.find(({ name }) => names.includes(name))
    const handle = (event: Event): string => {
      if (this.unhandled.includes(event)) this.unhandled.splice(this.unhandled.indexOf(event), 1)
      this.now = Math.max(this.now, event.at)
      this.log.push(entry(event.name, step.name, this.now))
      return event.name
    }

    if (step.delay > 0) {
      if (listened.length > 0 && dates.some(({ at }) => at <= beganAt)) return "no prediction"
      const signalAt = oldest(awaited)?.at ?? Infinity
      const deadline = dates.find(({ at }) => beganAt < at && at < endsAt && at < signalAt)
      while ((oldest(listened)?.at ?? Infinity) < (deadline?.at ?? endsAt))
        if (handle(oldest(listened)!) === "Quit") return "leaves"
      if (deadline !== undefined) {
        handle({ ...dates.find((date) => date === deadline || !isOwn(date))!, at: deadline.at })
        return "leaves"
      }
    }

    this.now = endsAt
    this.isFinal ||= step.isFinal
    const timers = [
      ...dates,
      ...(step.isWait && step.hasReminder ? [{ name: "remind", at: endsAt + reminderDelay }] : [])
    ]
    for (let hasBegun = false; ;) {
      const events = [...timers.filter((timer) => hasBegun || !isOwn(timer)), oldest([...listened, ...awaited]) ?? []]
      const [next] = events.flat().sort((a, b) => a.at - b.at)
      if (!hasBegun && (next === undefined || next.at > this.now || next.name === "Next")) {
        hasBegun = true
        if (step.isWait) continue
        handle({ name: "work", at: this.now })
        return "goes on"
      }
      if (next === undefined) return "waits"
      const name = handle(next)
      if (name === "remind") timers.pop()
      else if (name !== "Ping") return name === "Next" ? "goes on" : "leaves"
    }
  }
}

/** The log that a run must write, or `undefined` where runs in memory and in a journal are documented to differ. */
export const predict = (trip: Trip): ReadonlyArray<string> | undefined => {
  const model = new Model(trip)
  let until = trip.inner
  for (let count = 0; count <= transitions; count++) {
    const step = trip.steps[count % trip.steps.length]!
    const ending = model.visit(step, until)
    if (ending === "no prediction") return undefined
    if (ending === "leaves" && !model.isFinal) model.log.push("undone")
    if (ending !== "goes on") break
    until += step.moves
  }
  return model.log
}
