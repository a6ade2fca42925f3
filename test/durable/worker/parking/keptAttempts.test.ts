/** A crash, a shutdown and a pause are one case: whichever of them comes between two attempts, it grants and costs none. */
import { describe, expect, it } from "@effect/vitest"
import { Clock, Effect, Layer, Schedule, Schema, Struct } from "effect"
import { Join, type Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { DurableOptions } from "sluice/types"
import { abruptly, Bank, Batch, batchAfter, boot, play, type World } from "../../../support/business.ts"
import { keepUp } from "../../../support/processes.ts"
import { slowCommits } from "../writing/wrappedJournals.ts"

const done = ({ payload, to }: Pick<Workflow.Context<typeof Batch, "All">, "payload" | "to">) =>
  payload.length > 0 ? to.Done() : to.Cancelled()

/** Each form calls the account "b" five times, `delay` apart, and then blocks the run. */
const formsOf = (bank: Bank, delay: number) => {
  const retry = { times: 4, delay, maxDelay: delay }
  const task = Batch.task("All", (context) => Effect.as(bank.pay("b", context.run), done(context)))
  const items = Batch.forEach(
    "All",
    ({ payload }) => payload,
    ({ item, run }) => bank.pay(item, run)
  )
  const stored = items.journal(Schema.String)
  return {
    task: task.retry(retry),
    "task with an undo": task.retry(retry).undo(bank.refund),
    "task in a guard": task.retry(retry).guard((work) => work),
    "task under a timeout": task.retry(retry).timeout(10 * delay),
    item: stored.policy((item) => item.retry(retry)).join(Join.all, done),
    "item with an undo": stored
      .policy((item) => item.retry(retry))
      .undo(bank.refund)
      .join(Join.all, done),
    "item in a guard": stored.policy((item) => item.retry(retry).guard((work) => work)).join(Join.all, done),
    "item under a timeout": stored.policy((item) => item.retry(retry).timeout(10 * delay)).join(Join.all, done),
    "branch without `.journal`": Batch.split("All", { b: ({ run }) => bank.pay("b", run) })
      .policy({ b: (branch) => branch.retry(retry) })
      .join(Join.all, done)
  }
}

type Options = Pick<DurableOptions, "maxRecoveries" | "shutdownTimeout">
type Workers = (options?: Options) => ReturnType<typeof workersOf>
const workersOf = (batch: Workflow.Workflow<typeof Batch, unknown, never>, options?: Options) =>
  Durable.layer(batch, options)

const start = Durable.start(Batch, ["a", "b"], { id: "b" })

/** Calls `work` whenever it has asked for that, as long as that is within an hour. */
const keepCalling = Effect.fnUntraced(function* (workers: Workers) {
  while (true) {
    const next = yield* Durable.work(workers())
    const delayMillis = (next?.epochMilliseconds ?? Infinity) - (yield* Clock.currentTimeMillis)
    if (delayMillis >= 3_600_000) return
    yield* Effect.sleep(delayMillis)
  }
})

/** Each starts the batch, and disturbs it after `millis`. */
const mishaps = {
  *crash({ memory }: World, workers: Workers, millis: number) {
    const kill = yield* keepUp(memory, workers())
    yield* Effect.andThen(start, Effect.sleep(millis))
    kill()
  },
  *shutdown(_: World, workers: Workers, millis: number) {
    const shutDown = yield* boot(workers(abruptly))
    yield* Effect.andThen(start, Effect.delay(shutDown, millis))
    yield* boot(workers())
  },
  *pause(_: World, workers: Workers, millis: number) {
    yield* boot(workers())
    yield* Effect.andThen(start, Effect.delay(Durable.pause(Batch, "b"), millis))
    expect((yield* batchAfter("30 minutes")).status).toBe("paused")
    yield* Durable.resume(Batch, "b")
  },
  *"crash, with a slow journal"({ memory }: World, workers: Workers, millis: number) {
    const kill = yield* keepUp(memory, Layer.provide(workers(), slowCommits(100)))
    yield* Effect.andThen(start, Effect.sleep(millis))
    kill()
  },
  *"shutdown, with a slow journal"(_: World, workers: Workers, millis: number) {
    const shutDown = yield* boot(Layer.provide(workers(abruptly), slowCommits(2000)))
    yield* Effect.andThen(start, Effect.delay(shutDown, millis))
    yield* boot(workers())
  },
  *"end of a call of `work`"(_: World, workers: Workers, millis: number) {
    yield* start
    // A call interrupts its steps after nine tenths of its timeout.
    yield* Durable.work(workers(), { timeout: millis / 0.9 })
    yield* keepCalling(workers)
  },
  *"killed call of `work`"({ memory }: World, workers: Workers, millis: number) {
    yield* start
    yield* Effect.scoped(
      Effect.andThen(keepUp(memory, Layer.effectDiscard(keepCalling(workers))), Effect.sleep(millis))
    )
    yield* keepCalling(workers)
  }
}

describe.each([1000, 20_000])("with %i ms between the attempts", (delay) => {
  const cases = Struct.keys(mishaps).flatMap((mishap) =>
    Struct.keys(formsOf(new Bank(), delay)).map((form) => [mishap, form] as const)
  )
  it.live.each(cases)("work makes its five attempts under one key (%s)", ([mishap, form]) =>
    play(function* (world) {
      const { bank } = world
      bank.down.add("b")
      const batch = Batch.implement({ All: formsOf(bank, delay)[form] })
      yield* mishaps[mishap](world, (options) => workersOf(batch, options), 2.5 * delay)
      const { reason, status } = yield* batchAfter("10 minutes")
      const keys = bank.calls.flatMap(({ key, to }) => (to === "b" ? key : []))
      expect([status, reason, keys.length, new Set(keys).size]).toEqual([
        "blocked",
        expect.stringContaining("Down"),
        5,
        1
      ])
      expect(bank.timesOf("a").length).toBeLessThan(2)
      const times = bank.timesOf("b")
      expect(Math.min(...times.slice(1).map((at, n) => at - times[n]!))).toBeGreaterThanOrEqual(delay)
    })
  )

  it.live.each(["crash", "shutdown"] as const)("a refund makes its five attempts (%s)", (mishap) =>
    play(function* (world) {
      const { bank } = world
      bank.down.add("refund")
      const All = Batch.task("All", ({ payload, run, to }) =>
        Effect.as(bank.pay("a", run), payload.length > 0 ? to.Cancelled() : to.Done())
      ).undo(bank.refund, { retry: { times: 4, delay, maxDelay: delay } })
      yield* mishaps[mishap](world, (options) => workersOf(Batch.implement({ All }), options), 2.5 * delay)
      expect([(yield* batchAfter("10 minutes")).status, bank.timesOf("refund").length]).toEqual(["failed", 5])
    })
  )
})

it.live("an item that keeps failing does not hide that its run keeps crashing", () =>
  play(function* ({ bank, memory }) {
    bank.down.add("b")
    bank.slow.set("a", 60_000)
    const All = Batch.forEach(
      "All",
      ({ payload }) => payload,
      ({ item, run }) => bank.pay(item, run)
    )
      .policy((item) => item.retry({ delay: 100, maxDelay: 100 }))
      .join(Join.all, done)
    const kill = yield* keepUp(memory, workersOf(Batch.implement({ All }), { maxRecoveries: 2 }))
    yield* start
    for (let crash = 0; crash < 3; crash++) yield* Effect.delay(Effect.sync(kill), "10 seconds")
    expect(yield* batchAfter("10 seconds")).toMatchObject({ status: "blocked", reason: expect.stringContaining("3") })
  })
)

it.live("a run that only waits to retry delays no shutdown", () =>
  play(function* ({ bank }) {
    bank.down.add("b")
    const shutDown = yield* boot(workersOf(Batch.implement({ All: formsOf(bank, 3_600_000).item })))
    yield* Effect.andThen(start, Effect.sleep(100))
    yield* Effect.timeout(shutDown, 100)
    expect(yield* Durable.get(Batch, "b")).toMatchObject({ status: "waiting", retrying: { failedAttempts: 1 } })
  })
)

// A pause waits for the item that works, and so restarts nothing.
const restarts = Struct.keys(Struct.omit(mishaps, ["pause"]))

it.live.each(restarts.flatMap((mishap) => [0, 2].map((times) => [mishap, times] as const)))(
  "an item that has failed for good is not called again while another works (%s, %i retries)",
  ([mishap, times]) =>
    play(function* (world) {
      const { bank } = world
      bank.down.add("b")
      bank.slow.set("a", 60_000)
      const All = Batch.forEach(
        "All",
        ({ payload }) => payload,
        ({ item, run }) => Effect.mapError(bank.pay(item, run), ({ _tag }) => _tag)
      )
        .journal(Schema.String)
        .policy((item) => item.retry({ times, delay: 100 }))
        .join(Join.any, done)
      yield* mishaps[mishap](world, (options) => workersOf(Batch.implement({ All }), options), 30_000)
      expect([(yield* batchAfter("10 minutes")).status, bank.timesOf("b").length]).toEqual(["done", times + 1])
    })
)

it.live.each([
  ["during its delay", 5000, [1, 2, 3]],
  ["during its second attempt", 25_000, [1, 2, 2, 3]],
  ["during its second delay", 35_000, [1, 2, 3]],
  ["during its third attempt", 55_000, [1, 2, 3, 3]]
] as const)("a guard that retries numbers its attempts without a gap after a shutdown %s", ([, millis, expected]) =>
  play(function* (world) {
    const attempts: Array<number> = []
    const All = Batch.task("All", (context) => {
      attempts.push(context.attempt)
      return Effect.as(Effect.delay(Effect.fail("down"), context.attempt === 1 ? 0 : 10_000), done(context))
    }).guard((work) => Effect.retry(work, { schedule: Schedule.spaced(20_000), times: 2 }))
    yield* mishaps.shutdown(world, (options) => workersOf(Batch.implement({ All }), options), millis)
    expect([(yield* batchAfter("10 minutes")).status, attempts]).toEqual(["blocked", expected])
  })
)
