/**
 * Runs random workflows with random holds and failures, and interrupts them after a random fiber operation. Each transition's
 * payload lists the resources of the work that produced it, which tells the test what must be held.
 */
import { expect, it } from "@effect/vitest"
import { Cause, Effect, Exit, Logger, Schedule, type Scope } from "effect"
import * as fc from "fast-check"
import { Join, Workflow } from "sluice"
import type { Task } from "sluice/types"
import { untyped } from "../../support/loose.ts"
import { runWithEvent } from "../../support/operations.ts"
import { numberOf, seeds } from "../../support/seeds.ts"

const states = ["A", "B", "C"] as const
const places = [...states, "Done", "Undone"] as const
type State = (typeof states)[number]

interface Resource {
  readonly state: State
  readonly step: number
  readonly releases: Array<"success" | "failure">
}

interface Progress {
  readonly step: number
  /** The resources of all earlier work whose result was used. */
  readonly used: ReadonlyArray<Resource>
}

const progress = Workflow.type<Progress>()

class Walk extends Workflow.define("Walk")
  .state("A", progress, places)
  .state("B", progress, places)
  .state("C", progress, places)
  .exit("Done", progress)
  .exit("Undone", progress, { rollback: true })
  .start("A") {}

/** All states have the same payload and targets, so we type them all as `A`. */
type Context = Pick<Workflow.Context<typeof Walk, "A">, "payload" | "to">
type Handler = Task<typeof Walk, "A", (typeof places)[number], unknown, never>

const statePlan = fc.record({
  kind: fc.constantFrom("task", "poll", "wait", "race", "quorum"),
  policies: fc.shuffledSubarray(["retry", "timeout", "hedge", "catch", "timer", "undo"] as const, { maxLength: 4 }),
  until: fc.option(fc.subarray([...states], { maxLength: 2 }), { nil: undefined })
})

const often = <const A>(value: A, weight: number) => ({ arbitrary: fc.constant(value), weight })

const scenarios = fc.record({
  plans: fc.record({ A: statePlan, B: statePlan, C: statePlan }),
  route: fc.array(fc.constantFrom(...states), { minLength: 1, maxLength: 5 }),
  exit: fc.constantFrom("Done", "Undone"),
  calls: fc.array(
    fc.record({
      millis: fc.nat(4),
      closingMillis: fc.nat(1),
      end: fc.oneof(often("succeeds", 40), often("fails", 9), often("dies", 1), often("finalizer dies", 1))
    }),
    { minLength: 20, maxLength: 20 }
  ),
  isForked: fc.boolean(),
  moment: fc.record({
    operation: fc.noBias(fc.integer({ min: 1, max: 900 })),
    what: fc.constantFrom("interrupted", "interrupts itself", "time is up"),
    budget: fc.constantFrom(7, 2048)
  })
})

type Scenario = typeof scenarios extends fc.Arbitrary<infer S> ? S : never

/** Returns how often a later state found a resource held. */
const check = ({ calls, exit, isForked, moment, plans, route }: Scenario): number => {
  const path = ["A" as const, ...route, exit]
  const resources: Array<Resource> = []
  const problems: Array<string> = []
  let heldCount = 0
  let hasHeldFinalizerDied = false

  const isHeldAt = ({ state, step }: Resource, now: number) => {
    const ends: ReadonlyArray<string> | undefined = plans[state].until
    return (
      ends !== undefined && !path.slice(step + 1, now + 1).some((place) => [state, "Done", ...ends].includes(place))
    )
  }
  const inspect = ({ step, used }: Progress, heldReleases: "" | "failure" = "") => {
    for (const resource of resources.filter((resource) => resource.step < step && plans[resource.state].until)) {
      const expected = !used.includes(resource) ? "failure" : isHeldAt(resource, step) ? heldReleases : "success"
      if (expected === "") heldCount++
      if (resource.releases.join() !== expected)
        problems.push(`step ${step} expected [${expected}] for ${JSON.stringify(resource)}`)
    }
  }

  const acquire = (state: State, payload: Progress): Effect.Effect<Resource, string, Scope.Scope> =>
    Effect.gen(function* () {
      const { closingMillis, end, millis } = calls[resources.length % calls.length]!
      const resource: Resource = { state, step: payload.step, releases: [] }
      inspect(payload)
      yield* Effect.acquireRelease(
        Effect.sync(() => resources.push(resource)),
        (_, exit) =>
          Effect.map(Effect.sleep(closingMillis), () => {
            resource.releases.push(Exit.isSuccess(exit) ? "success" : "failure")
            if (end !== "finalizer dies") return
            hasHeldFinalizerDied ||= plans[state].until !== undefined
            throw end
          })
      )
      yield* Effect.onExit(Effect.sleep(millis), () =>
        Effect.sync(() => {
          inspect(payload)
          if (resource.releases.length > 0) problems.push(`released during its own work: ${JSON.stringify(resource)}`)
        })
      )
      return yield* end === "fails" ? Effect.fail(end) : end === "dies" ? Effect.die(end) : Effect.succeed(resource)
    })

  const handlerOf = (state: State) => {
    const name = untyped<"A">(state)
    const choose = ({ payload, to }: Context, results: ReadonlyArray<Resource> = []) =>
      Effect.map(acquire(state, payload), (own) =>
        to[path[payload.step + 1]!]({ step: payload.step + 1, used: [...payload.used, ...results, own] })
      )
    const work = (context: Context) => choose(context)
    const { kind, policies: names } = plans[state]
    const undo = ({ result }: { readonly result: unknown }) => (result ? Effect.sleep(1) : Effect.void)
    const plainItems = Walk.forEach(
      name,
      () => [1, 2, 3],
      ({ payload }) => acquire(state, payload)
    )
    const items = names.includes("undo") ? untyped<typeof plainItems>(plainItems.undo(undo, { grace: 1 })) : plainItems
    // An undo can follow neither a join nor a catch.
    const canUndo = kind !== "race" && kind !== "quorum" && !names.slice(0, names.indexOf("undo")).includes("catch")
    const kinds = {
      task: Walk.task(name, work),
      poll: Walk.poll(name, work, { schedule: Schedule.recurs(2), failures: 1 }),
      wait: Walk.wait(name, {}).after(1, work),
      race: items
        .policy((item) => item.retry({ times: 1 }))
        .join(Join.any, (context) => choose(context, [context.results.value])),
      quorum: items.join(Join.atLeast(2), (context) =>
        choose(
          context,
          context.results.successes.map(({ value }) => value)
        )
      )
    }
    const policies = {
      retry: (handler: Handler) => handler.retry({ times: 2 }),
      timeout: (handler: Handler) => handler.timeout(4),
      hedge: (handler: Handler) => handler.guard((work) => Effect.race(work, Effect.delay(work, 1))),
      catch: (handler: Handler) => handler.catch(work),
      timer: (handler: Handler) => handler.after(2, work, { name: "timer" }),
      undo: (handler: Handler) => (canUndo ? handler.undo(undo, { grace: 1 }) : handler)
    }
    return names.reduce((handler, policy) => untyped<Handler>(policies[policy](handler)), untyped<Handler>(kinds[kind]))
  }

  const holdOf = ({ until }: Scenario["plans"][State]) => until && { until }
  const walk = Walk.implement(
    untyped<{ [N in State]: Task<typeof Walk, N, (typeof places)[number], unknown, never> }>({
      A: handlerOf("A"),
      B: handlerOf("B"),
      C: handlerOf("C")
    }),
    { hold: { A: holdOf(plans.A), B: holdOf(plans.B), C: holdOf(plans.C) } }
  )
  const input = { step: 0, used: [] }
  const run = isForked
    ? Effect.scoped(Effect.flatMap(walk.fork(input), (run) => Effect.flatten(run.await)))
    : walk.run(input)
  const { exit: end } = runWithEvent(Effect.provide(run, Logger.layer([])), moment, () => false)

  if (Exit.isSuccess(end)) {
    inspect(end.value.payload, "failure")
    expect(hasHeldFinalizerDied).toBe(false)
  } else expect(Cause.pretty(end.cause)).not.toMatch(/TypeError|InvalidTransition/)
  expect(problems).toEqual([])
  expect(resources.filter(({ releases }) => releases.length !== 1)).toEqual([])
  return heldCount
}

it.each(seeds)(
  "every resource is released exactly once, and never while a state that holds it is working (seed: %i)",
  async (seed) => {
    const numRuns = numberOf("SLUICE_CASES") ?? 400
    let heldCount = 0
    await fc.assert(
      fc.property(scenarios, (scenario) => {
        heldCount += check(scenario)
      }),
      { numRuns, seed }
    )
    expect(heldCount).toBeGreaterThan(numRuns / 4)
  }
)
