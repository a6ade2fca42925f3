/**
 * Generates machines with dates, and the times at which signals are sent to them. Played in memory, such a timetable
 * says what a durable run must do, whatever happens to its workers.
 */
import { Clock, Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import { Dice } from "../../../simulator/life/Dice.ts"
import { durable, type LooseHandler, untyped } from "../../../support/loose.ts"
import { type Place, playIn } from "./places.ts"

/**
 * With `downtime`, no worker runs while the later signals are sent and the timers become due. With `shutdowns`, each
 * signal is sent while a worker is shutting down.
 */
export type Mishap = "downtime" | "shutdowns"

/** Maps the name of each signal to whether its handler stays in the state. */
type Cases = Readonly<Record<string, boolean>>

interface Timer {
  readonly atSeconds: number
  readonly stays: boolean
  readonly isComputed: boolean
}

interface State {
  /** A task never ends by itself, and takes a second to clean up. */
  readonly kind: "wait" | "all" | "any" | "task"
  /** The signals of the wait, or of the split's branches. */
  readonly own: Cases
  readonly on: Cases
  readonly timers: ReadonlyArray<Timer>
}

export interface Timetable {
  readonly mishap: Mishap
  readonly early: Readonly<Record<string, "keep" | "drop">>
  /** Each state leads to the next. */
  readonly states: ReadonlyArray<State>
  /** One signal is sent every ten seconds. */
  readonly sent: ReadonlyArray<string>
  /** How many of them are sent before the mishap begins. */
  readonly undisturbed: number
}

const signalNames = ["A", "B", "C", "D"]
const maxSignals = 9

const kinds = {
  downtime: ["wait", "wait", "wait", "all", "all", "any"],
  shutdowns: ["task", "task", "task", "wait", "all", "any"]
} as const

const shuffled = <A>(dice: Dice, all: ReadonlyArray<A>): ReadonlyArray<A> =>
  all
    .map((one) => ({ one, rank: dice.next() }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ one }) => one)

const randomState = (dice: Dice, index: number, mishap: Mishap): State => {
  const kind = dice.pick<State["kind"]>(kinds[mishap])
  const names = shuffled(dice, signalNames)
  const casesOf = (some: ReadonlyArray<string>): Cases =>
    Object.fromEntries(some.map((name, position) => [name, position > 0 && dice.next() < 0.6]))
  const others = names.slice(2).filter(() => dice.next() < 0.7)
  // Dates lie between the signals.
  const timers = shuffled(dice, [25, 15]).map((seconds) => ({
    atSeconds: seconds + 10 * index,
    stays: dice.next() < 0.3,
    isComputed: dice.next() < 0.5
  }))
  return {
    kind,
    own: kind === "task" ? {} : casesOf(names.slice(0, 2)),
    on: casesOf(kind === "task" ? names.slice(0, 2) : others),
    timers: timers.filter(() => dice.next() < 0.5)
  }
}

export const generate = (seed: number, mishap: Mishap): Timetable => {
  const dice = new Dice(seed, [])
  const states = dice.some(4, 4, (index) => randomState(dice, index, mishap))
  const modeOf = (): Timetable["early"][string] => dice.pick(["keep", "drop", "drop"])
  let last = dice.pick(signalNames)
  return {
    mishap,
    early: Object.fromEntries(signalNames.map((name) => [name, modeOf()])),
    states,
    sent: dice.some(5, maxSignals, () => (last = dice.next() < 0.45 ? last : dice.pick(signalNames))),
    undisturbed: dice.pick([0, 0, 1, 2])
  }
}

interface Context {
  readonly signal?: number
  readonly results?: unknown
  readonly stay: () => unknown
  readonly to: Record<string, () => unknown>
}

const cleanUpSlowly = Effect.addFinalizer(() => Effect.sleep("1 second"))

const build = ({ early, states }: Timetable, calls: Array<string>) => {
  const declared = Object.entries(early).map(([name, early]) => [name, { payload: Schema.Int, early }])
  const Definition = states
    .reduce(
      (builder, _, index) => builder.state(`S${index}`, Schema.Void, [`S${index + 1}`]),
      durable("Timetable").signals(Object.fromEntries(declared))
    )
    .exit(`S${states.length}`, Schema.Void)
    .start("S0")
  const handlerOf = ({ kind, on, own, timers }: State, index: number): LooseHandler => {
    const name = `S${index}`
    const react = (cause: string, stays: boolean) => (context: Context) => {
      calls.push(`${name} ${cause} ${JSON.stringify(context.signal ?? context.results) ?? ""}`)
      return stays ? context.stay() : context.to[`S${index + 1}`]!()
    }
    const handlersOf = (cases: Cases) =>
      Object.fromEntries(Object.entries(cases).map(([signal, stays]) => [signal, react(signal, stays)]))
    const branches = Object.keys(own).map((one) => [one, untyped<(name: string) => unknown>(Workflow.signal)(one)])
    const work =
      kind === "wait"
        ? Definition.wait(name, handlersOf(own))
        : kind === "task"
          ? Definition.task(name, () => Effect.andThen(cleanUpSlowly, Effect.never))
          : Definition.split(name, Object.fromEntries(branches)).join(Join[kind], react("join", false))
    const timed = timers.reduce((step, { atSeconds, isComputed, stays }, index) => {
      const date = new Date(atSeconds * 1000)
      const [name, limit, then] = [`t${index}`, isComputed ? () => date : date, react("timer", stays)]
      return stays ? step.remind(name, limit, then) : step.after(limit, then, { name })
    }, work)
    return Object.keys(on).length === 0 ? timed : timed.on(handlersOf(on))
  }
  const handlers = states.map((state, index) => [`S${index}`, handlerOf(state, index)])
  return { Definition, workflow: Definition.implement(Object.fromEntries(handlers)) }
}

const sleepUntil = (seconds: number) =>
  Effect.flatMap(Clock.currentTimeMillis, (now) => Effect.sleep(seconds * 1000 - now))

/** Returns the calls of the handlers in order, and then the last state. */
export const playTimetable = (timetable: Timetable, place: Place): Promise<ReadonlyArray<string>> => {
  const { mishap, sent, undisturbed } = timetable
  const calls: Array<string> = []
  return playIn(place, build(timetable, calls), function* ({ duringShutdown, send, state, whileDown }) {
    const indices = [...sent.keys()]
    const at = <A, E, R>(index: number, effect: Effect.Effect<A, E, R>) =>
      Effect.andThen(sleepUntil(10 * (index + 1)), effect)
    const sendAll = (some: ReadonlyArray<number>) => Effect.forEach(some, (index) => at(index, send(sent[index]!)))
    yield* sendAll(indices.slice(0, undisturbed))
    yield* Effect.sleep("2 seconds")
    if (mishap === "downtime")
      yield* whileDown(Effect.andThen(sendAll(indices.slice(undisturbed)), at(maxSignals, Effect.void)))
    else for (const index of indices.slice(undisturbed)) yield* at(index, duringShutdown(send(sent[index]!)))
    yield* Effect.sleep("2 minutes")
    return [...calls, yield* state]
  })
}
