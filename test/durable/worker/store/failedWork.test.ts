/** The changes of failed work are written with its failure. Whoever repeats that work takes them back, also after a restart. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Random, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { BranchContext, Handler } from "sluice/types"
import { abruptly, boot, playWith } from "../../../support/business.ts"
import { numberOf, seeds } from "../../../support/seeds.ts"
import { bootUntil, mishaps } from "../decisions/mishaps.ts"

class Bill extends Workflow.durable("Bill", { timeout: "1 day" })
  .store(
    {
      total: Schema.Finite,
      lines: Schema.Array(Schema.Finite),
      stats: Schema.Struct({ sum: Schema.Finite, max: Schema.Finite }),
      max: Schema.Finite
    },
    { total: 0, lines: [], stats: { sum: 0, max: 0 }, max: 0 }
  )
  .signal("Tip", Schema.Finite)
  .state("Charge", Schema.Void, ["Done"])
  .exit("Done", Schema.Array(Schema.Finite))
  .start("Charge") {}

type Store = BranchContext<typeof Bill, "Charge">["store"]
type Charge = Handler<typeof Bill, "Charge", "Done", unknown, never>

const down = Effect.fail("down")
const ascending = (amounts: ReadonlyArray<number> = []) => amounts.toSorted((a, b) => a - b)

const add = (store: Store, amount: number) =>
  Effect.all(
    [
      store.update("total", (total) => total + amount),
      store.append("lines", amount),
      store.update("stats", ({ max, sum }) => ({ sum: sum + amount, max: Math.max(max, amount) })),
      store.update("max", (max) => Math.max(max, amount))
    ],
    { discard: true }
  )

/** Restarts after each pause, and retries the run whenever it blocks. Returns the exit's payload and the store. */
const endingOf = (Charge: Charge, mishap: (typeof mishaps)[number], pauses: ReadonlyArray<number>, tipAt?: number) =>
  playWith(Durable.client(Bill))(function* (world) {
    const workers = Durable.layer(Bill.implement({ Charge }), abruptly)
    let shutDown = mishap === "a kill" ? yield* bootUntil(mishap, world, workers) : yield* boot(workers)
    const id = yield* Durable.start(Bill, undefined)
    if (tipAt !== undefined) yield* Effect.forkScoped(Effect.delay(Bill.signal(id, "Tip", 1_000_000), tipAt))
    for (const pause of pauses) {
      yield* Effect.delay(shutDown, pause)
      if (mishap === "a shutdown") shutDown = yield* boot(workers)
    }
    while ((yield* Effect.delay(Durable.get(Bill, id), "3 minutes")).status === "blocked")
      yield* Durable.retry(Bill, id)
    const { payload } = yield* Durable.wait(Bill, id)
    const { store } = yield* Durable.get(Bill, id)
    return { ...store, lines: ascending(store.lines), counted: ascending(payload) }
  })

describe.each(mishaps)("after %s", (mishap) => {
  it.live.each([[], [2000]].map((pauses) => ({ pauses })))(
    "an operator's retry counts a task once, whose catch has failed (%j)",
    ({ pauses }) =>
      Effect.gen(function* () {
        let calls = 0
        const Charge = Bill.task("Charge", ({ store, to }) =>
          Effect.andThen(add(store, 40), ++calls === 1 ? down : Effect.succeed(to.Done([])))
        ).catch(() => Effect.delay(down, 5000))
        expect(yield* endingOf(Charge, mishap, pauses)).toMatchObject({ total: 40, lines: [40], stats: { sum: 40 } })
      })
  )

  /** The items in `failing` fail once, and their catch fails after five seconds. */
  const itemsWith = (amounts: ReadonlyArray<number>, failing: ReadonlyArray<number>) => {
    const left = new Set(failing)
    return Bill.forEach(
      "Charge",
      () => amounts,
      ({ item, store }) => Effect.andThen(add(store, item), left.delete(item) ? down : Effect.sleep(500))
    )
  }
  const slowFailure = () => Effect.delay(down, 5000)

  it.live.each([
    ["an operator's retry", 0, [30]],
    ["an operator's retry", 0, [30, 10]],
    ["its own retry", 1, [30]]
  ] as const)("%s counts a failed item once, in a key of any type (%#)", ([, times, failing]) =>
    Effect.gen(function* () {
      const Charge = itemsWith([100, 30, 10], failing)
        .policy((item) => item.catch(slowFailure).retry({ times }))
        .journal(Schema.Void)
        .join(Join.all, ({ to }) => to.Done([]))
      const expected = { total: 140, lines: [10, 30, 100], stats: { sum: 140, max: 100 }, max: 100 }
      expect(yield* endingOf(Charge, mishap, [2000])).toMatchObject(expected)
    })
  )

  it.live("retries of several items take back their own fractions, and subtract nothing from a maximum", () =>
    Effect.gen(function* () {
      const Charge = itemsWith([0.1, 0.7, 0.2], [0.7, 0.2])
        .policy((item) => item.catch(slowFailure).retry({ times: 1 }))
        .journal(Schema.Void)
        .join(Join.all, ({ to }) => to.Done([]))
      expect(yield* endingOf(Charge, mishap, [2000])).toMatchObject({ total: expect.closeTo(1, 9), max: 0.7 })
    })
  )
})

it.live("a callback that needs a failed item's change fails nothing, as long as that change stays", () =>
  Effect.gen(function* () {
    const needsOther = (total: number) => {
      if (total === 0) throw new Error("too early")
      return total * 2
    }
    const Charge = Bill.forEach(
      "Charge",
      () => [0, 1, 2],
      function* ({ item, store }) {
        yield* Effect.sleep(item * 1000)
        if (item === 0) yield* Effect.andThen(add(store, 3), down)
        // The result of item 1 has taken the failure and its change to the journal.
        if (item === 2) yield* store.update("total", needsOther)
      }
    )
      .journal(Schema.Void)
      .join(Join.allSettled, ({ to }) => to.Done([]))
    expect(yield* endingOf(Charge, "a kill", [])).toMatchObject({ total: 6 })
  })
)

const oneOf = <const A>(...all: ReadonlyArray<A>) =>
  Effect.map(Random.nextIntBetween(0, all.length - 1), (at) => all[at]!)

const millis = Effect.map(Random.nextIntBetween(1, 12), (quarters) => quarters * 250)

const generate = Effect.all({
  items: Effect.forEach([1, 10, 100, 1000], (amount) =>
    Effect.all({
      amount: Effect.succeed(amount),
      failures: oneOf(0, 1, 2, 3),
      catchFailures: oneOf(0, 1, 2),
      work: millis,
      recovery: millis
    })
  ),
  policies: oneOf("catch", "retry", "catch, then retry", "retry, then catch"),
  isStored: oneOf(true, true, false),
  isSettled: oneOf(false, true),
  joinFailures: oneOf(0, 1),
  repeatedBy: oneOf("an operator", "an operator", "a retry"),
  concurrency: oneOf(1, 2, 4),
  mishap: oneOf(...mishaps),
  pauses: Effect.forEach([0, 1], () => Effect.map(Random.nextIntBetween(0, 60), (tenths) => tenths * 100 + 60)),
  tipAt: oneOf(30, 130)
})

const cases = seeds.flatMap((seed) => Array.from({ length: numberOf("SLUICE_CASES") ?? 40 }, (_, n) => seed + n))

it.live.each(cases)("each item's last attempt counts once, with its catch's changes (seed %i)", (seed) =>
  Effect.gen(function* () {
    const plan = yield* Random.withSeed(generate, seed)
    const calls = new Map<string, number>()
    const failAtFirst = (name: string, times: number) =>
      Effect.suspend(() => (calls.set(name, (calls.get(name) ?? 0) + 1).get(name)! <= times ? down : Effect.void))
    const retry = { times: 1, delay: 1000 }
    const items = Bill.forEach(
      "Charge",
      () => plan.items.map(({ amount }) => amount),
      function* ({ index, item, store }) {
        const { failures, work } = plan.items[index]!
        yield* Effect.all([add(store, item), Effect.sleep(work), failAtFirst(`work ${item}`, failures)])
        return 0
      },
      { concurrency: plan.concurrency }
    ).policy((each) => {
      const inner = plan.policies.startsWith("retry") ? each.retry(retry) : each
      if (plan.policies === "retry") return inner
      const caught = inner.catch(function* ({ index, item, store }) {
        const { catchFailures, recovery } = plan.items[index]!
        yield* Effect.all([Effect.sleep(recovery), failAtFirst(`catch ${item}`, catchFailures), add(store, 7 * item)])
        return 7 * item
      })
      return plan.policies === "catch, then retry" ? caught.retry(retry) : caught
    })
    const stored = items.journal(Schema.Finite)
    // The cast is sound because the two differ only in what else could be chained.
    const each = (plan.isStored ? stored : items) as typeof stored
    const check = Effect.delay(failAtFirst("join", plan.joinFailures), 1000)
    const joined = plan.isSettled
      ? each.join(Join.allSettled, ({ results, to }) =>
          Effect.as(check, to.Done(results.successes.map(({ value }) => value)))
        )
      : each.join(Join.all, ({ results, to }) => Effect.as(check, to.Done(results)))
    const Charge = (plan.repeatedBy === "a retry" ? joined.retry(retry) : joined).on({
      Tip: ({ signal, stay, store }) => Effect.as(add(store, signal), stay())
    })
    const { counted, lines, total } = yield* endingOf(Charge, plan.mishap, plan.pauses, plan.tipAt)
    const expected = ascending([1, 10, 100, 1000, 1_000_000, ...counted.filter((amount) => amount > 0)])
    expect({ lines, total }, JSON.stringify(plan)).toEqual({
      lines: expected,
      total: expected.reduce((sum, amount) => sum + amount)
    })
  })
)
