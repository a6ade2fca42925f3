/** Generates machines whose signals are either kept or dropped in their turn, and predicts what they do with a burst. */
import { Effect, Schema } from "effect"
import * as fc from "fast-check"
import { Join, Workflow } from "sluice"
import { durable, type LooseHandler, phase, untyped } from "../../../support/loose.ts"

const signalNames = ["A", "B", "C", "D"] as const
const stateNames = ["S0", "S1", "S2", "S3", "S4"] as const
const speeds = ["plain", "async", "generator", "slow"] as const

/** A handler stays in its state if it has no target. */
interface Reaction {
  readonly speed: (typeof speeds)[number]
  readonly to: string | undefined
}

/**
 * The first four kinds listen, and `cleanUp` has a slow finalizer. A `route` returns immediately. `work` and `delay` take
 * 300 milliseconds, in the handler or in the transition.
 */
const kinds = ["wait", "on", "cleanUp", "split", "route", "work", "delay"] as const

export interface State {
  readonly name: string
  readonly kind: (typeof kinds)[number]
  readonly next: Reaction & { readonly to: string }
  readonly on: Readonly<Record<string, Reaction>>
}

export interface Machine {
  readonly signals: Readonly<Record<string, { readonly isRequest: boolean; readonly isKept: boolean }>>
  readonly states: ReadonlyArray<State>
  /** A handler that the waits and the states with `.on` have from a phase. */
  readonly shared: readonly [string, Reaction] | undefined
  readonly sent: ReadonlyArray<string>
}

export const listens = ({ kind }: State): boolean => kinds.indexOf(kind) < 4
const isMember = (state: State): boolean => listens(state) && state.kind !== "split"

export const reactionOf = ({ shared }: Pick<Machine, "shared">, state: State, signal: string): Reaction | undefined =>
  state.on[signal] ?? (isMember(state) && shared?.[0] === signal ? shared[1] : undefined)

const anySignal = fc.constantFrom(...signalNames)
const anySpeed = fc.constantFrom(...speeds)
const anyReaction = fc.record({ speed: anySpeed, to: fc.constantFrom(undefined, undefined, ...stateNames) })
const oneIn = (count: number) => fc.nat(count - 1).map((number) => number === count - 1)

const anyState = (name: string, index: number): fc.Arbitrary<State> =>
  fc
    .record({
      kind: index === 0 ? fc.constantFrom(...kinds.slice(0, 3)) : fc.constantFrom("wait", "wait", "route", ...kinds),
      others: fc.array(fc.tuple(anySignal, anyReaction), { maxLength: 2 }),
      signal: anySignal,
      speed: anySpeed
    })
    .map(({ kind, others, signal, speed }) => {
      const next = { speed, to: stateNames[(index + 1) % stateNames.length]! }
      const state = { name, kind, next, on: {} }
      return listens(state)
        ? { ...state, on: { ...(kind !== "split" && Object.fromEntries(others)), [signal]: next } }
        : state
    })

export const anyMachine: fc.Arbitrary<Machine> = fc
  .record({
    signals: fc.array(fc.record({ isRequest: oneIn(3), isKept: oneIn(4) }), { minLength: 4, maxLength: 4 }),
    states: fc.tuple(...stateNames.map(anyState)),
    shared: fc.option(fc.tuple(anySignal, anyReaction), { nil: undefined, freq: 2 }),
    choices: fc.array(fc.tuple(oneIn(3), fc.nat(11)), { minLength: 4, maxLength: 9 })
  })
  .map(({ choices, shared, signals, states }) => {
    const find = (name: string): State => {
      const state = states.find((state) => state.name === name)!
      return listens(state) ? state : find(state.next.to)
    }
    // Most signals follow a path through the machine, as a real sender's do.
    let state = states[0]!
    const sent = choices.map(([isRandom, choice]) => {
      const names = isRandom ? signalNames : Object.keys(state.on)
      const signal = names[choice % names.length]!
      state = find(reactionOf({ shared }, state, signal)?.to ?? state.name)
      return signal
    })
    // A branch cannot reply.
    const mayReply = (name: string) => !states.some(({ kind, on }) => kind === "split" && name in on)
    const declare = (name: string, index: number) =>
      [name, { ...signals[index]!, isRequest: signals[index]!.isRequest && mayReply(name) }] as const
    return { signals: Object.fromEntries(signalNames.map(declare)), states, shared, sent }
  })

/** What these machines do does not depend on how fast the signals are sent. */
export const anyMachineWithoutWork: fc.Arbitrary<Machine> = anyMachine.map((machine) => ({
  ...machine,
  states: machine.states.map((state) => (listens(state) ? state : { ...state, kind: "route" }))
}))

export interface Result {
  /** Each call of a signal's handler, as the signal's index and the state. */
  readonly calls: ReadonlyArray<string>
  readonly replies: ReadonlyArray<unknown>
  readonly state: string
}

/** The model: one signal after the other. A burst differs only in that it is over before any work or delay ends. */
export const predict = (machine: Machine, isBurst: boolean): Result => {
  const { sent, signals, states } = machine
  const calls: Array<string> = []
  const replies = sent.map((name): unknown => (signals[name]!.isRequest ? "pending" : undefined))
  const kept: Array<number> = []
  const unsent = [...sent.keys()]
  let state = states[0]!
  const putAside = (index: number) => {
    const { isKept, isRequest } = signals[sent[index]!]!
    if (isKept) kept.push(index)
    else if (isRequest) replies[index] = "NotWaiting"
  }
  const enter = (name: string): void => {
    state = states.find((state) => state.name === name)!
    if (isBurst && (state.kind === "work" || state.kind === "delay"))
      for (const index of unsent.splice(0)) putAside(index)
    if (!listens(state)) enter(state.next.to)
  }
  while (true) {
    const position = kept.findIndex((index) => reactionOf(machine, state, sent[index]!))
    const index = position >= 0 ? kept.splice(position, 1)[0] : unsent.shift()
    if (index === undefined) return { calls, replies, state: state.name }
    const reaction = reactionOf(machine, state, sent[index]!)
    if (reaction === undefined) {
      putAside(index)
      continue
    }
    calls.push(`${index} ${state.name}`)
    if (replies[index] === "pending") replies[index] = state.name
    if (reaction.to !== undefined) enter(reaction.to)
  }
}

interface Context {
  readonly signal: number
  readonly results: { readonly only: number }
  readonly state: string
  readonly stay: (reply?: string) => unknown
  readonly to: Record<string, { (): { reply(reply: string): unknown }; after(delay: string): unknown }>
}

const atSpeed = (speed: Reaction["speed"], decide: (context: Context) => unknown) =>
  ({
    plain: decide,
    async: async (context: Context) => decide(await Promise.resolve(context)),
    generator: function* (context: Context) {
      return yield* Effect.sync(() => decide(context))
    },
    slow: (context: Context) => Effect.map(Effect.sleep(50), () => decide(context))
  })[speed]

export const build = ({ shared, signals, states }: Machine, calls: Array<string>) => {
  const members = states.filter(isMember).map(({ name }) => name)
  const targetsOf = (state: State) =>
    isMember(state) ? [...new Set(Object.values(state.on).flatMap(({ to }) => to ?? [])), "Done"] : [state.next.to]
  const declare = ({ isKept, isRequest }: Machine["signals"][string]) => ({
    payload: Schema.Int,
    early: isKept ? "keep" : "drop",
    ...(isRequest && { reply: Schema.String })
  })
  const signalled = durable("Burst").signals({
    Stop: {},
    ...Object.fromEntries(Object.entries(signals).map(([name, one]) => [name, declare(one)]))
  })
  const builder = states
    .reduce((builder, state) => builder.state(state.name, Schema.Void, targetsOf(state)), signalled)
    .exit("Done", Schema.Void)
  const Definition = (shared ? builder.phase("P", members, shared[1].to ? [shared[1].to] : []) : builder).start("S0")

  const react = (name: string, { speed, to: target }: Reaction, own?: string) =>
    atSpeed(speed, (context) => {
      const state = own ?? context.state
      calls.push(`${context.signal ?? context.results.only} ${state}`)
      const reply = signals[name]!.isRequest ? state : undefined
      if (target === undefined) return context.stay(reply)
      return reply === undefined ? context.to[target]!() : context.to[target]!().reply(reply)
    })
  const handlerOf = ({ kind, name, next, on }: State): LooseHandler => {
    const own = Object.entries(on).map(([signal, reaction]) => [signal, react(signal, reaction, name)] as const)
    const cases = { ...Object.fromEntries(own), Stop: ({ to }: Context) => to.Done!() }
    const moveOn = ({ to }: Context) => to[next.to]!()
    const cleanUp = Effect.addFinalizer(() => Effect.sleep(50))
    return {
      wait: () => Definition.wait(name, cases),
      on: () => Definition.task(name, () => Effect.never).on(cases),
      cleanUp: () => Definition.task(name, () => Effect.andThen(cleanUp, Effect.never)).on(cases),
      split: () =>
        Definition.split(name, { only: untyped<(name: string) => unknown>(Workflow.signal)(own[0]![0]) }).join(
          Join.all,
          own[0]![1]
        ),
      route: () =>
        next.speed === "slow"
          ? Definition.task(name, moveOn).timeout("1 minute").retry({ times: 1, delay: 0 })
          : Definition.task(name, atSpeed(next.speed, moveOn)),
      work: () => Definition.task(name, (context: Context) => Effect.as(Effect.sleep("300 millis"), moveOn(context))),
      delay: () => Definition.task(name, ({ to }: Context) => to[next.to]!.after("300 millis"))
    }[kind]()
  }
  const handlers = Object.fromEntries(states.map((state) => [state.name, handlerOf(state)]))
  const inPhase =
    shared &&
    phase(Definition, "P", Object.fromEntries(members.map((name) => [name, handlers[name]])), (step) =>
      step.on({ [shared[0]]: react(...shared) })
    )
  return { Definition, workflow: Definition.implement({ ...handlers, ...inPhase }) }
}
