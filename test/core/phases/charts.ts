/**
 * Generates state machines with nested states, and builds each as a workflow: with phases, or with the phases' policies
 * chained by hand.
 *
 * A phase's deadline is a date in the payload, which a transition sets when it enters the phase.
 */
import { Array, Effect, Schema } from "effect"
import * as fc from "fast-check"
import { Workflow } from "sluice"
import { define, durable, type LooseHandler, phase, untyped } from "../../support/loose.ts"

export const signals = ["Next", "A", "B", "C"] as const

/**
 * States wait for whole ticks. Inner deadlines, outer deadlines and a test's steps each add a different fraction, so that
 * no two of them happen at the same time. XState and Sluice would break such ties differently.
 */
const tickMillis = 1_000_000
const extraMillis = { inner: 1, outer: 1000, step: 10_000 }

/** What a state or phase does itself. A signal without a target is handled, but the run stays in its state. */
export interface Reactions {
  readonly name: string
  readonly on: Readonly<Record<string, string | undefined>>
  readonly after?: { readonly millis: number; readonly target: string } | undefined
  readonly caught?: string | undefined
}

export interface State extends Reactions {
  /** A state without work waits. Work without a target fails. */
  readonly work?: { readonly millis: number; readonly target: string | undefined } | undefined
}

export interface Phase extends Reactions {
  readonly members: ReadonlyArray<State | Phase>
}

/** The top level of a machine. */
export type Chart = ReadonlyArray<State | Phase>

export const isPhase = (node: State | Phase): node is Phase => "members" in node

export const statesIn = (nodes: Chart): ReadonlyArray<State> =>
  nodes.flatMap((node) => (isPhase(node) ? statesIn(node.members) : node))

/** Inner phases come first. */
export const phasesIn = (nodes: Chart): ReadonlyArray<Phase> =>
  nodes.filter(isPhase).flatMap((phase) => [...phasesIn(phase.members), phase])

const contains = (phase: Phase, name: string): boolean =>
  phase.name === name ||
  phase.members.some((member) => (isPhase(member) ? contains(member, name) : member.name === name))

type Layout = ReadonlyArray<number | Layout>

const layouts: ReadonlyArray<Layout> = [
  [0, [1, 2, 3], 4],
  [[0, 1], [2, 3], 4],
  [0, [1, [2, 3], 4]],
  [[[0, 1], [2], 3], 4],
  [[0, [1, 2, 3]], [4]]
]

const stateNames = ["S0", "S1", "S2", "S3", "S4"]
const maybe = <A>(arbitrary: fc.Arbitrary<A>) => fc.option(arbitrary, { nil: undefined, freq: 2 })
const ticks = (max: number) => fc.integer({ min: 1, max }).map((count) => count * tickMillis)
const someSignals = (target: fc.Arbitrary<string>) =>
  fc.dictionary(fc.constantFrom("A", "B", "C"), fc.option(target, { nil: undefined }), { noNullPrototype: true })

const anyState = (index: number): fc.Arbitrary<State> => {
  const name = stateNames[index]!
  const target = fc.constantFrom(...stateNames.filter((other) => other !== name))
  return fc
    .record({
      on: someSignals(target),
      caught: maybe(target),
      timer: maybe(fc.record({ millis: ticks(4), target })),
      kind: fc.constantFrom("wait", "wait", "task", "failing task")
    })
    .map(({ caught, kind, on, timer }) => ({
      name,
      on: { ...on, Next: stateNames[index + 1] ?? "S0" },
      caught,
      ...(kind === "wait"
        ? { after: timer }
        : { work: timer && { ...timer, ...(kind !== "task" && { target: undefined }) } })
    }))
}

const anyNodes = (layout: Layout, path: string): fc.Arbitrary<Chart> =>
  fc.tuple(...layout.map((part, index) => (typeof part === "number" ? anyState(part) : anyPhase(part, path + index))))

const anyPhase = (layout: Layout, name: string): fc.Arbitrary<Phase> => {
  const inside = layout.flat().map((index) => `S${index}`)
  const target = fc.constantFrom(...stateNames)
  return fc.record({
    name: fc.constant(name),
    members: anyNodes(layout, name),
    on: someSignals(target),
    caught: maybe(target),
    after: fc.option(
      fc.record({
        millis: ticks(6).map((millis) => millis + (name.length === 2 ? extraMillis.outer : extraMillis.inner)),
        target: fc.constantFrom(...Array.difference(stateNames, inside))
      }),
      { nil: undefined }
    )
  })
}

export const anyChart: fc.Arbitrary<Chart> = fc.constantFrom(...layouts).chain((layout) => anyNodes(layout, "P"))

/** Each step sends a signal, or lets some time pass. */
export const anySteps = fc.array(
  fc.oneof(
    fc.constantFrom(...signals),
    fc.constant("Next"),
    ticks(3).map((millis) => millis + extraMillis.step)
  ),
  {
    minLength: 10,
    maxLength: 30
  }
)

type Deadlines = Readonly<Record<string, number>>

export interface Context {
  readonly payload: Deadlines
  readonly run: { readonly idempotencyKey: string }
  readonly to: Readonly<Record<string, (payload?: Deadlines) => unknown>>
  readonly stay: () => unknown
}

const targetsOf = ({ after, caught, on, work }: State): ReadonlyArray<string> =>
  Array.dedupe([...Object.values(on), after?.target, caught, work?.target].filter((target) => target !== undefined))

/** The deadlines of a run that starts at time `now`. */
export const firstDeadlines = (chart: Chart, now: number): Deadlines =>
  Object.fromEntries(phasesIn(chart).map(({ after, name }) => [name, now + (after?.millis ?? 0)]))

/** The signal "Finish" ends a run in `S0`, and an uncaught failure ends it in "Failed". `log` is told which handlers run. */
export const build = (
  chart: Chart,
  form: "phases" | "by hand",
  log: (handler: string, context: Context) => void,
  begin = define
) => {
  const phases = phasesIn(chart)
  const around = (name: string) => phases.filter((phase) => contains(phase, name))

  let builder = begin("Chart")
    .signals(Object.fromEntries([...signals, "Finish"].map((name) => [name, { early: "drop" }])))
    .exit("Done", Schema.Void)
    .exit("Failed", Schema.Void, { rollback: true })
    .fallback(["Failed"])
  for (const state of statesIn(chart)) {
    const own = [...targetsOf(state), ...(state.name === "S0" ? ["Done"] : [])]
    const copied = form === "phases" ? [] : around(state.name).flatMap(targetsOf)
    builder = builder.state(state.name, Schema.Record(Schema.String, Schema.Finite), Array.union(own, copied))
  }
  for (const each of form === "phases" ? phases : [])
    builder = builder.phase(
      each.name,
      each.members.map(({ name }) => name),
      targetsOf(each)
    )
  const Chart = builder.start("S0")

  // As in XState, a transition keeps the deadline of each phase that contains both its owner and its target.
  const react = (owner: string, event: string, target: string | undefined) => (context: Context) => {
    log(`${owner} ${event}`, context)
    if (target === undefined) return context.stay()
    const fresh = firstDeadlines(chart, Workflow.now(untyped(context)).getTime())
    const kept = around(owner).filter((phase) => contains(phase, target))
    return context.to[target]!({
      ...fresh,
      ...Object.fromEntries(kept.map(({ name }) => [name, context.payload[name]!]))
    })
  }
  const casesOf = ({ name, on }: Reactions) => ({
    ...Object.fromEntries(Object.entries(on).map(([signal, target]) => [signal, react(name, signal, target)])),
    ...(name === "S0" && { Finish: ({ to }: Context) => to.Done!() })
  })
  const withCatch = (handler: LooseHandler, { caught, name }: Reactions) =>
    caught === undefined ? handler : handler.catch(react(name, "catch", caught))

  const handlerOf = (state: State): LooseHandler => {
    const { after, name, work } = state
    if (work === undefined) {
      const wait = Chart.wait(name, casesOf(state))
      return withCatch(after ? wait.after(after.millis, react(name, "after", after.target)) : wait, state)
    }
    const task = Chart.task(name, function* (context: Context) {
      log(`${name} work`, context)
      yield* Effect.sleep(work.millis)
      return work.target === undefined ? yield* Effect.fail("down") : react(name, "done", work.target)(context)
    }).undo((context: Context) => log(`${name} undo`, context), { grace: 0 })
    return withCatch(task.on(casesOf(state)), state)
  }
  const withPolicy = (step: LooseHandler, each: Phase): LooseHandler => {
    const { after, name, on } = each
    const date = ({ payload }: Context) => new Date(payload[name]!)
    const timed = after ? step.after(date, react(name, "after", after.target), { name }) : step
    return withCatch(Object.keys(on).length === 0 ? timed : timed.on(casesOf(each)), each)
  }
  const handlersOf = (nodes: Chart): Record<string, LooseHandler> =>
    Object.fromEntries(
      nodes.flatMap((node) => {
        if (!isPhase(node)) return [[node.name, handlerOf(node)]]
        const members = handlersOf(node.members)
        return form === "phases"
          ? Object.entries(phase(Chart, node.name, members, (step) => withPolicy(step, node)))
          : Object.entries(members).map(([name, handler]) => [name, withPolicy(handler, node)])
      })
    )
  const workflow = Chart.implement(handlersOf(chart), {
    policy: (step: LooseHandler) =>
      step.on({ C: react("top", "C", undefined) }).catch(({ to }: Context) => to.Failed!())
  })
  return {
    Chart: untyped<typeof Shape>(Chart),
    workflow: untyped<Workflow.Workflow<typeof Shape, never, never>>(workflow)
  }
}

export const buildDurable = (...[chart, form, log]: Parameters<typeof build>) =>
  untyped<{
    readonly Chart: typeof DurableShape
    readonly workflow: Workflow.Workflow<typeof DurableShape, never, never>
  }>(build(chart, form, log, (name) => durable(name)))

/** Gives the generated definitions enough of a type to run them. */
class Shape extends Workflow.define("Chart")
  .signals({ Next: {}, A: {}, B: {}, C: {}, Finish: {} })
  .state("S0", Schema.Record(Schema.String, Schema.Finite), ["Done"])
  .exit("Done")
  .phase("P0", ["S0"])
  .start("S0") {}

class DurableShape extends Workflow.durable("Chart", { timeout: Infinity })
  .signal("Next")
  .state("S0", Schema.Record(Schema.String, Schema.Finite), ["Done"])
  .exit("Done")
  .start("S0") {}
