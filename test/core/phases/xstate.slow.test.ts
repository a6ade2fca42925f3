/** Compares phases with XState's nested states, on generated machines and random events. */
import { Clock, Effect } from "effect"
import * as fc from "fast-check"
import { Workflow } from "sluice"
import { expect, it } from "vitest"
import { createActor, createMachine, raise } from "xstate"
import { untyped } from "../../support/loose.ts"
import { passing } from "../../support/processes.ts"
import { anyChart, anySteps, build, type Chart, firstDeadlines, isPhase, phasesIn, statesIn } from "./charts.ts"

/** What is compared after each step. */
interface Seen {
  readonly state: string
  readonly phases: ReadonlyArray<string>
  readonly handlers: ReadonlyArray<string>
}

/** Unlike XState's `SimulatedClock`, this clock stops at each timer, so that the timers which it starts begin on time. */
const makeClock = () => {
  const timers = new Set<{ readonly at: number; readonly fire: () => void }>()
  let now = 0
  return {
    setTimeout: (fire: () => void, millis: number) => {
      const timer = { at: now + millis, fire }
      timers.add(timer)
      return timer
    },
    clearTimeout: (timer: never) => void timers.delete(timer),
    advance: (millis: number) => {
      const end = now + millis
      while (true) {
        const [next] = [...timers].sort((a, b) => a.at - b.at)
        if (next === undefined || next.at > end) break
        timers.delete(next)
        now = next.at
        next.fire()
      }
      now = end
    }
  }
}

/** A failure is an event, because XState offers an event to a state and then to its parents. */
const playXState = (chart: Chart, steps: ReadonlyArray<string | number>): ReadonlyArray<Seen> => {
  const handlers: Array<string> = []
  const react = (owner: string, event: string, target: string | undefined) => ({
    ...(target && { target: `#${target}` }),
    actions: () => handlers.push(`${owner} ${event}`)
  })
  const configOf = (node: Chart[number]): object => {
    const { after, caught, name, on } = node
    const work = isPhase(node) ? undefined : node.work
    return {
      id: name,
      ...(isPhase(node) && nested(node.members)),
      on: {
        ...Object.fromEntries(Object.entries(on).map(([signal, target]) => [signal, react(name, signal, target)])),
        ...(caught && { failure: react(name, "catch", caught) })
      },
      after: {
        ...(after && { [after.millis]: react(name, "after", after.target) }),
        ...(work && {
          [work.millis]: work.target ? react(name, "done", work.target) : { actions: raise({ type: "failure" }) }
        })
      }
    }
  }
  const nested = (nodes: Chart) => ({
    initial: nodes[0]!.name,
    states: Object.fromEntries(nodes.map((node) => [node.name, configOf(node)]))
  })
  const { initial, states } = nested(chart)
  const config = {
    initial,
    states: { ...states, Failed: { type: "final" } },
    on: { C: react("top", "C", undefined), failure: ".Failed" }
  }
  const clock = makeClock()
  const actor = createActor(createMachine(untyped<{}>(config)), { clock }).start()
  const pathOf = (value: unknown): ReadonlyArray<string> =>
    typeof value === "string" ? [value] : Object.entries(value!).flatMap(([name, inner]) => [name, ...pathOf(inner)])
  return steps.map((step) => {
    if (typeof step === "number") clock.advance(step)
    else if (actor.getSnapshot().status === "active") actor.send({ type: step })
    const path = pathOf(actor.getSnapshot().value)
    return { state: path.at(-1)!, phases: path.slice(0, -1).sort(), handlers: handlers.splice(0) }
  })
}

const playSluice = (chart: Chart, steps: ReadonlyArray<string | number>): Promise<ReadonlyArray<Seen>> =>
  Effect.gen(function* () {
    const handlers: Array<string> = []
    const { Chart, workflow } = build(chart, "phases", (name) => /work|undo/.test(name) || handlers.push(name))
    const { isIn } = Workflow.outline(Chart)
    const run = yield* workflow.fork(firstDeadlines(chart, yield* Clock.currentTimeMillis))
    // Lets the run do all that it can without time passing.
    const settle = Effect.forEach(Array.from({ length: 30 }), () => Effect.yieldNow)
    yield* settle
    return yield* Effect.forEach(
      steps,
      Effect.fnUntraced(function* (step) {
        yield* typeof step === "number" ? Effect.sleep(step) : Effect.ignore(run.signal(untyped<"Next">(step)))
        yield* settle
        const snapshot = yield* run.snapshot
        const phases = phasesIn(chart).flatMap(({ name }) => (isIn(snapshot, untyped<"P0">(name)) ? name : []))
        return { state: snapshot.state, phases: phases.sort(), handlers: handlers.splice(0) }
      })
    )
  }).pipe(Effect.scoped, passing, Effect.runPromise)

it("a workflow with phases is in the same states as XState's nested machine, and calls the same handlers", async () => {
  const reactions = new Set<string>()
  await fc.assert(
    fc.property(anyChart, anySteps, async (chart, steps) => {
      const expected = playXState(chart, steps)
      expect(await playSluice(chart, steps)).toEqual(expected)
      const states = statesIn(chart).map(({ name }) => name)
      for (const [owner, event] of expected.flatMap(({ handlers }) => handlers).map((name) => name.split(" ")))
        if (!states.includes(owner!)) reactions.add(`${owner!.replace(/\d/g, "n")} ${event}`)
    }),
    { numRuns: 300 }
  )
  // Outer and inner phases did each thing that they can do.
  expect([...reactions]).toEqual(
    expect.arrayContaining(["Pn A", "Pn after", "Pn catch", "Pnn A", "Pnn after", "Pnn catch"])
  )
})
