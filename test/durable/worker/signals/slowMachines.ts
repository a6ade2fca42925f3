/**
 * Generates machines with delayed transitions, slow work, deadlines, reminders, handlers that are slow or fail, policies
 * around them, and bursts of signals. All times are random milliseconds, so that two events hardly ever tie.
 */
import { Clock, Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import { Dice } from "../../../simulator/life/Dice.ts"
import { durable, type LooseHandler, untyped } from "../../../support/loose.ts"
import { type Place, playIn } from "./places.ts"

/** What a handler, a join function or a task does. */
interface Reaction {
  readonly millis: number
  readonly stays: boolean
  /** The delay of its transition. */
  readonly delayMillis: number | undefined
  /** How many of its first calls fail. Only a state with `policies` lets them. */
  readonly failures: number
}

type Cases = Readonly<Record<string, Reaction>>

interface Timer extends Reaction {
  readonly kind: "duration" | "date" | "date from now"
  readonly limitMillis: number
}

interface Reminder extends Timer {
  /** What it passes to `stay.after`, in its first three calls. */
  readonly againMillis: number | undefined
}

/** These are chained after all handlers, in this order. A failure would block a durable run, so there is always a catch. */
interface Policies {
  readonly timeoutMillis: number | undefined
  readonly retry: { readonly times: number; readonly delay: number; readonly maxDelay: number } | undefined
  readonly caught: Reaction
}

interface State {
  readonly kind: "wait" | "task" | "split" | "signal branches"
  /** The signals of the wait, or of the branches. */
  readonly own: Cases
  readonly on: Cases
  readonly timers: ReadonlyArray<Timer>
  readonly reminders: ReadonlyArray<Reminder>
  readonly policies: Policies | undefined
  /** How long the task, or the split's slower branch, takes. */
  readonly workMillis: number
  readonly end: Reaction
}

export interface Machine {
  readonly early: Readonly<Record<string, "keep" | "drop">>
  /** Each state leads to the next. */
  readonly states: ReadonlyArray<State>
  readonly bursts: ReadonlyArray<{ readonly at: number; readonly names: ReadonlyArray<string> }>
}

const request = "Ask"
const plainSignals = ["A", "B", "C"]
const signalNames = [...plainSignals, request]

export const generate = (seed: number): Machine => {
  const dice = new Dice(seed, [])
  const upTo = (seconds: number) => 100 + Math.floor(dice.next() * seconds * 1000)
  const reaction = (stayChance: number): Reaction => ({
    millis: dice.next() < 0.5 ? upTo(8) : 0,
    stays: dice.next() < stayChance,
    delayMillis: dice.next() < 0.6 ? upTo(20) : undefined,
    failures: dice.pick([0, 0, 0, 1, 2, 99])
  })
  const casesOf = (names: ReadonlyArray<string>, stayChance: number): Cases =>
    Object.fromEntries(names.map((name) => [name, reaction(stayChance)]))
  const randomTimer = (index: number): Timer => {
    const kind = dice.pick<Timer["kind"]>(["duration", "date", "date from now"])
    return { ...reaction(0), kind, limitMillis: upTo(kind === "date" ? 30 * (index + 1) : 30) }
  }
  const randomReminder = (index: number): Reminder => ({
    ...randomTimer(index),
    stays: dice.next() < 0.85,
    againMillis: dice.next() < 0.5 ? upTo(10) : undefined
  })
  // Work that has asked to be unloaded does not go on while a handler is running, whereas in memory it does. So no
  // retry waits long enough for that, and work that waits for signals has no timeout.
  const randomPolicies = (kind: State["kind"]): Policies => ({
    timeoutMillis: (kind === "task" || kind === "split") && dice.next() < 0.7 ? upTo(12) : undefined,
    retry: dice.next() < 0.8 ? { times: dice.pick([1, 2, 4]), delay: upTo(4), maxDelay: 4900 } : undefined,
    caught: reaction(0)
  })
  const randomState = (index: number): State => {
    const kind = dice.pick<State["kind"]>(["wait", "wait", "task", "task", "split", "signal branches"])
    const candidates = kind === "wait" ? signalNames : kind === "signal branches" ? plainSignals : []
    const own = candidates.filter((_, position) => position === index % 3 || dice.next() < 0.3)
    const on = signalNames.filter((name) => !own.includes(name) && dice.next() < 0.6)
    const timers = dice.next() < 0.5 ? [randomTimer(index)] : []
    return {
      kind,
      own: casesOf(own, 0.4),
      on: casesOf(on, 0.8),
      timers,
      reminders: dice.next() < 0.5 ? dice.some(1, 2, () => randomReminder(index)) : [],
      policies: dice.next() < 0.5 ? randomPolicies(kind) : undefined,
      workMillis: upTo(15),
      end: reaction(0)
    }
  }
  const bursts = dice.some(4, 9, () => ({ at: upTo(90), names: dice.some(1, 3, () => dice.pick(signalNames)) }))
  return {
    early: Object.fromEntries(signalNames.map((name) => [name, dice.pick(["keep", "drop"] as const)])),
    states: dice.some(4, 4, randomState),
    bursts: bursts.toSorted((one, other) => one.at - other.at)
  }
}

interface Transition {
  reply(value: string): unknown
}

interface Context {
  readonly signal?: number
  readonly stay: ((reply?: string) => unknown) & { after(millis: number): unknown }
  readonly to: Record<string, (() => Transition) & { after(millis: number): Transition }>
}

const limitOf = ({ kind, limitMillis }: Timer) => {
  if (kind !== "date from now") return kind === "date" ? new Date(limitMillis) : limitMillis
  return (context: never) => new Date(Workflow.now(context).getTime() + limitMillis)
}

const build = ({ early, states }: Machine, log: Array<string>) => {
  const declared = Object.entries(early).map(([name, early]) => [
    name,
    { payload: Schema.Int, early, ...(name === request && { reply: Schema.String }) }
  ])
  const Definition = states
    .reduce(
      (builder, _, index) => builder.state(`S${index}`, Schema.Void, [`S${index + 1}`]),
      durable("Slow").signals(Object.fromEntries(declared))
    )
    .exit(`S${states.length}`, Schema.Void)
    .start("S0")
  const handlerOf = (
    { end, kind, on, own, policies, reminders, timers, workMillis }: State,
    index: number
  ): LooseHandler => {
    const state = `S${index}`
    const record = (what: string, millis: number) =>
      Effect.flatMap(Clock.currentTimeMillis, (now) => {
        log.push(`${now} ${state} ${what}`)
        return millis === 0 ? Effect.void : Effect.sleep(millis)
      })
    const react = (cause: string, reaction: Reaction, againMillis?: number) => {
      const { delayMillis, millis, stays } = reaction
      const mayFail = policies !== undefined && reaction !== policies.caught
      let calls = 0
      const choose = ({ stay, to }: Context) => {
        if (stays && againMillis !== undefined && calls <= 3) return stay.after(againMillis)
        if (stays) return cause === request ? stay(state) : stay()
        const target = to[`S${index + 1}`]!
        const transition =
          delayMillis === undefined || index === states.length - 1 ? target() : target.after(delayMillis)
        return cause === request ? transition.reply(state) : transition
      }
      return (context: Context) =>
        Effect.flatMap(record(`${cause}${context.signal ?? ""}`, millis), () =>
          calls++ < reaction.failures && mayFail ? Effect.fail("down") : Effect.succeed(choose(context))
        )
    }
    const handlersOf = (cases: Cases) =>
      Object.fromEntries(Object.entries(cases).map(([name, reaction]) => [name, react(name, reaction)]))
    const joined = (branches: object) => Definition.split(state, branches).join(Join.all, react("join", end))
    const signalBranch = untyped<(name: string) => unknown>(Workflow.signal)
    const work = {
      wait: () => Definition.wait(state, handlersOf(own)),
      task: () => Definition.task(state, react("task", { ...end, millis: workMillis })),
      split: () => joined({ quick: () => Effect.void, slow: () => record("branch", workMillis) }),
      "signal branches": () => joined(Object.fromEntries(Object.keys(own).map((name) => [name, signalBranch(name)])))
    }[kind]()
    const timed = timers.reduce(
      (step, timer, index) => step.after(limitOf(timer), react("timer", timer), { name: `t${index}` }),
      work
    )
    const reminded = reminders.reduce(
      (step, one, index) => step.remind(`r${index}`, limitOf(one), react(`reminder${index}`, one, one.againMillis)),
      timed
    )
    const listening = Object.keys(on).length === 0 ? reminded : reminded.on(handlersOf(on))
    if (policies === undefined) return listening
    const { caught, retry, timeoutMillis } = policies
    const limited = timeoutMillis === undefined ? listening : listening.timeout(timeoutMillis)
    return (retry === undefined ? limited : limited.retry(retry)).catch(react("catch", caught))
  }
  const handlers = states.map((state, index) => [`S${index}`, handlerOf(state, index)])
  return { Definition, workflow: Definition.implement(Object.fromEntries(handlers)) }
}

/** Returns each call of a function with its time, and the replies that the requests got. */
export const playMachine = (machine: Machine, place: Place) => {
  const log: Array<string> = []
  return playIn(place, build(machine, log), function* ({ replies, send }) {
    for (const { at, names } of machine.bursts) {
      yield* Effect.sleep(Math.max(0, at - (yield* Clock.currentTimeMillis)))
      yield* send(...names)
    }
    yield* Effect.sleep("5 minutes")
    return {
      log: [...log],
      replies: replies.flatMap((reply, index) => (/^S\d$/.test(String(reply)) ? `${index} ${reply}` : []))
    }
  })
}
