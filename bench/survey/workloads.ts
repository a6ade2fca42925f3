/** The building blocks of several workloads. */
import assert from "node:assert/strict"
import { Array, Effect } from "effect"
import type { Driver } from "./drivers/Driver.ts"
import type { Setting } from "./Feature.ts"
import { cartOf, type WorkContext } from "./order.ts"

export const range = (size: number) => Array.makeBy(size, (n) => n)

/** Like a service with 50 requests in progress. */
export const concurrently = <A, B, E, R>(
  items: ReadonlyArray<A>,
  task: (item: A, n: number) => Effect.Effect<B, E, R>
) => Effect.forEach(items, task, { concurrency: 50 })

export const inSequence = <E, R>(size: number, task: (n: number) => Effect.Effect<unknown, E, R>) =>
  Effect.forEach(range(size), task, { discard: true })

/** Stands for a call of another service, in the style that the interface's users write. */
export const call = <A>({ via }: Setting, answer: () => A): Effect.Effect<A> | Promise<A> =>
  via === "effect" ? Effect.sync(answer) : Promise.resolve().then(answer)

export const expect = <A>(expected: A) => Effect.map((actual: A) => assert.deepEqual(actual, expected))

/** Repeats `Work` until no unit is left. */
export const loop = ({ payload, to }: Pick<WorkContext, "payload" | "to">) =>
  payload.left > 1 ? to.Work({ ...payload, left: payload.left - 1 }) : to.Await(payload)

export const startAll = (runs: Driver, size: number) => concurrently(range(size), (n) => runs.start(cartOf(n)))

/** Waits for runs from `startAll`, each of which must end with the number of its lines. */
export const waitForAll = (runs: Driver, ids: ReadonlyArray<string>, factor = 1) =>
  concurrently(ids, (id, n) => expect(factor * cartOf(n).lines.length)(runs.wait(id)))

/** Times many runs from their start to their end. */
export const manyRuns = ({ size, timed }: Setting, runs: Driver) =>
  timed(Effect.flatMap(startAll(runs, size), (ids) => waitForAll(runs, ids)))

/** Times one run that does all the units. `count` returns how many its handlers have done, in all rounds. */
export const oneRun = Effect.fnUntraced(function* ({ size, timed }: Setting, runs: Driver, count: () => number) {
  const before = count()
  yield* timed(Effect.flatMap(runs.start(cartOf(3, size)), runs.wait))
  assert.equal(count() - before, size)
})

/** Polls until a condition holds. */
export const until = <E, R>(isMet: Effect.Effect<boolean, E, R>) =>
  Effect.gen(function* () {
    while (!(yield* isMet)) yield* Effect.sleep(5)
  })
