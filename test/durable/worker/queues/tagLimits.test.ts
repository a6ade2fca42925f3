/** Concurrency limits, rate limits and `latest` for durable runs that share a tag value. */
import { assert, describe, expect, it } from "@effect/vitest"
import { Cause, Clock, DateTime, Duration, Effect, Exit, Fiber, Layer, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { DurableStartOptions } from "sluice/types"
import type { TagOptions } from "../../../../src/core/builder/Builder.ts"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { keepUp } from "../../../support/processes.ts"

const Input = Schema.Struct({ customer: Schema.String, takes: Schema.Finite })

class Payment extends Workflow.durable("Payment", { timeout: Infinity })
  .tag("customer", Schema.String, { concurrency: 1 })
  .signal("Approval", Schema.Void)
  .state("Book", Input, ["Approve"])
  .state("Approve", Schema.Void, ["Booked"])
  .exit("Booked", Schema.Void)
  .start("Book") {}

const log: Array<string> = []

const payment = Payment.implement({
  Book: ({ payload, run, to }) => {
    log.push(`${run.id} begins`)
    return Effect.delay(Effect.succeed(to.Approve()), payload.takes)
  },
  Approve: Payment.wait("Approve", {
    Approval: ({ run, to }) => {
      log.push(`${run.id} ends`)
      return to.Booked()
    }
  })
})

const tags = ({ input }: { readonly input: typeof Input.Type }) => ({ customer: input.customer })
const live = Durable.layer(payment, { tags })

/**
 * Runs `use` as a client while a worker executes payments. `use` receives a function that kills the current worker
 * process.
 */
const paying = <A, E>(use: (kill: () => void) => Effect.Effect<A, E, Payment>) =>
  Effect.gen(function* () {
    log.length = 0
    const memory = new MemoryDatabase()
    const kill = yield* keepUp(memory, live)
    const outside = Layer.provide(Durable.client(Payment, { tags }), Layer.succeed(Durable.Journal, make(memory)))
    return yield* Effect.provide(use(kill), outside)
  })

const start = (id: string, customer: string, options: DurableStartOptions = {}) =>
  Effect.andThen(Durable.start(Payment, { customer, takes: 1000 }, { id, ...options }), TestClock.adjust(1))

it.effect("a concurrency limit of 1 per tag value keeps runs executing one at a time across process crashes", () =>
  paying((kill) =>
    Effect.gen(function* () {
      for (const id of ["a1", "a2", "a3"]) yield* start(id, "Ada")
      yield* start("b1", "Bob")
      assert.deepStrictEqual(log, ["a1 begins", "b1 begins"])
      kill()
      yield* TestClock.adjust("1 hour")
      assert.deepStrictEqual(log.splice(0), ["a1 begins", "b1 begins", "a1 begins", "b1 begins"])
      assert.deepStrictEqual(yield* Durable.counts(Payment), { waiting: 2, queued: 2 })
      for (const id of ["a1", "a2", "a3"]) {
        kill()
        yield* Payment.signal(id, "Approval")
        yield* TestClock.adjust("1 hour")
      }
      assert.deepStrictEqual(log, ["a1 ends", "a2 begins", "a2 ends", "a3 begins", "a3 ends"])
    })
  )
)

it.effect("cancelled, timed-out and not yet due runs do not count toward a concurrency limit", () =>
  paying(() =>
    Effect.gen(function* () {
      yield* start("tomorrow", "Ada", { at: DateTime.makeUnsafe(24 * 3600 * 1000) })
      for (const id of ["first", "cancelled", "late", "last"])
        yield* start(id, "Ada", id === "late" ? { timeout: "1 hour" } : {})
      yield* Durable.cancel(Payment, "cancelled")
      yield* TestClock.adjust("2 hours")
      const statuses = (yield* Durable.list(Payment)).map(({ id, status }) => [id, status])
      assert.deepStrictEqual(Object.fromEntries(statuses), {
        tomorrow: "waiting",
        first: "waiting",
        cancelled: "cancelled",
        late: "failed",
        last: "queued"
      })
      yield* TestClock.adjust("1 day")
      assert.strictEqual((yield* Durable.get(Payment, "tomorrow")).status, "queued")
      // `tomorrow` was created before `last` and is now due, so it goes first.
      yield* Payment.signal("first", "Approval")
      yield* TestClock.adjust("1 minute")
      assert.deepStrictEqual(log, ["first begins", "first ends", "tomorrow begins"])
    })
  )
)

const Change = Schema.Struct({ shop: Schema.String, n: Schema.Int })

/** Defines a workflow whose runs take a minute, with the given limits on its `shop` tag. */
const changes = (name: string, options: TagOptions, version = 1) => {
  class Copy extends Workflow.durable(name, { version: version as 1, timeout: Infinity })
    .tag("shop", Schema.String, options)
    .failure(Schema.String)
    .state("Work", Change, ["Done"])
    .exit("Done", Change)
    .start("Work") {}
  const copy = Copy.implement({
    Work: ({ payload, run, to }) =>
      Effect.gen(function* () {
        log.push(`${(yield* Clock.currentTimeMillis) / 60_000}: ${payload.shop} ${payload.n}`)
        yield* Effect.sleep("1 minute")
        return run.id === "late" ? yield* Effect.never : to.Done(payload)
      })
  })
  return { Copy, copy }
}

const shopTags = { tags: ({ input }: { readonly input: typeof Change.Type }) => ({ shop: input.shop }) }

const minutes = (n: number) => TestClock.adjust(Duration.minutes(n))

it.effect("a run frees its `concurrency` slot whether it succeeds, times out or is cancelled", () =>
  Effect.gen(function* () {
    log.length = 0
    const { Copy, copy } = changes("Copy", { concurrency: 2 })
    const memory = new MemoryDatabase()
    const kill = yield* keepUp(memory, Durable.layer(copy, shopTags))
    const outside = Layer.provide(Durable.client(Copy, shopTags), Layer.succeed(Durable.Journal, make(memory)))
    yield* Effect.gen(function* () {
      for (const [n, id] of ["late", "cancelled", "c", "d", "e"].entries())
        yield* Durable.start(Copy, { shop: "s-1", n }, { id, ...(id === "late" && { timeout: "90 seconds" }) })
      yield* minutes(0)
      const [last] = yield* Durable.list(Copy)
      expect(last).toMatchObject({ status: "queued", queuedFor: 'other runs with shop "s-1": at most 2 at a time' })
      yield* Durable.cancel(Copy, "cancelled")
      yield* minutes(0.5)
      expect(log.splice(0)).toEqual(["0: s-1 0", "0: s-1 1", "0: s-1 2"])
      // Runs that are recovered after a crash keep their slots.
      kill()
      yield* minutes(0.25)
      expect(log.splice(0).sort()).toEqual(["0.5: s-1 0", "0.5: s-1 2"])
      yield* minutes(9)
      expect(log).toEqual(["1.5: s-1 3", "1.5: s-1 4"])
    }).pipe(Effect.provide(outside))
  })
)

it.effect("a new version's higher `concurrency` also applies to runs that were queued under the old version", () =>
  Effect.gen(function* () {
    log.length = 0
    const memory = new MemoryDatabase()
    const journal = Layer.fresh(Layer.sync(Durable.Journal, () => make(memory)))
    const before = changes("Copy", { concurrency: 1 })
    yield* Effect.gen(function* () {
      for (const n of [0, 1, 2, 3]) yield* Durable.start(before.Copy, { shop: "s-1", n })
      yield* minutes(0)
    }).pipe(Effect.provide(Layer.provide(Durable.layer(before.copy, { ...shopTags, shutdownTimeout: 0 }), journal)))
    const { Copy, copy } = changes("Copy", { concurrency: 3 }, 2)
    const migrations = [Durable.migrate(before.Copy, Copy as never, {} as never)]
    yield* Effect.gen(function* () {
      yield* minutes(0.5)
      expect(log.splice(0).sort()).toEqual(["0: s-1 0", "0: s-1 0", "0: s-1 1", "0: s-1 2"])
      // Let all runs end before the process shuts down, because the shutdown would wait for them.
      yield* minutes(9)
      expect(log).toEqual(["1: s-1 3"])
    }).pipe(Effect.provide(Layer.provide(Durable.layer(copy, { ...shopTags, migrations } as never), journal)))
  })
)

it.effect("old and new runs share one concurrency limit after a deploy reorders the workflow's tag declarations", () =>
  Effect.gen(function* () {
    const memory = new MemoryDatabase()
    const deploy = (first: "shop" | "customer", id: string) => {
      // The casts are sound because both orders declare the same tags, and so have the same type.
      class Refund extends Workflow.durable("Refund", { timeout: Infinity })
        .tag(first as "shop", Schema.String, { concurrency: 1 })
        .tag((first === "shop" ? "customer" : "shop") as "customer", Schema.String, { concurrency: 1 })
        .signal("Approval", Schema.Void)
        .state("Approve", Schema.Void, ["Refunded"])
        .exit("Refunded", Schema.Void)
        .start("Approve") {}
      const refund = Refund.implement({ Approve: Refund.wait("Approve", { Approval: ({ to }) => to.Refunded() }) })
      const live = Durable.layer(refund, { tags: () => ({ shop: "s-1", customer: "Ada" }) })
      return Durable.start(Refund, undefined, { id }).pipe(
        Effect.andThen(minutes(1)),
        Effect.andThen(Durable.counts(Refund)),
        Effect.provide(Layer.provide(live, Layer.succeed(Durable.Journal, make(memory))))
      )
    }
    expect(yield* deploy("shop", "r-1")).toEqual({ waiting: 1 })
    expect(yield* deploy("customer", "r-2")).toEqual({ waiting: 1, queued: 1 })
  })
)

it.effect("a rate limit caps how many runs with the same tag value can start within a time window", () =>
  Effect.gen(function* () {
    log.length = 0
    const { Copy, copy } = changes("Copy", { rate: { limit: 2, window: "10 minutes" } })
    const live = Layer.provide(
      Durable.layer(copy, shopTags),
      Layer.sync(Durable.Journal, () => make())
    )
    yield* Effect.gen(function* () {
      yield* Durable.start(Copy, { shop: "s-1", n: 0 })
      yield* minutes(4)
      const rest = yield* Effect.forEach([1, 2, 3, 4], (n) => Durable.start(Copy, { shop: "s-1", n }))
      yield* Durable.start(Copy, { shop: "s-2", n: 0 })
      yield* minutes(1)
      expect(yield* Durable.get(Copy, rest[1]!)).toMatchObject({
        status: "queued",
        wakeAt: DateTime.makeUnsafe(600_000),
        queuedFor: 'its turn: at most 2 runs with shop "s-1" can start within 10m'
      })
      // A run that is cancelled before it starts does not count toward the rate.
      yield* Durable.cancel(Copy, rest[2]!)
      yield* minutes(60)
      expect(log).toEqual(["0: s-1 0", "4: s-1 1", "4: s-2 0", "10: s-1 2", "14: s-1 4"])
    }).pipe(Effect.provide(live))
  })
)

describe("replacing queued inputs with `latest: true`", () => {
  const { Copy, copy } = changes("Copy", { concurrency: 1, latest: true })
  const live = () =>
    Layer.provide(
      Durable.layer(copy, shopTags),
      Layer.sync(Durable.Journal, () => make())
    )

  // The tag value is computed from the input. Here it is the shop.
  it.effect(
    "`Durable.start` replaces the input of a queued run with the same tag value instead of creating a run",
    () =>
      Effect.gen(function* () {
        log.length = 0
        const ids: Array<string> = []
        for (const n of [0, 1, 2, 3]) {
          ids.push(yield* Durable.start(Copy, { shop: "s-1", n }))
          yield* minutes(0.1)
        }
        expect(new Set(ids.slice(1)).size).toBe(1)
        expect(ids[0]).not.toBe(ids[1])
        // `run` waits for its own result, so it always gets a separate run.
        const own = yield* Effect.forkChild(Copy.run({ shop: "s-1", n: 4 }))
        yield* minutes(9)
        expect(log).toEqual(["0: s-1 0", "1: s-1 3", "2: s-1 4"])
        expect((yield* Durable.wait(Copy, ids[1]!)).payload.n).toBe(3)
        expect((yield* Fiber.join(own)).payload.n).toBe(4)
        // Setting an operator name does not prevent starts from being merged.
      }).pipe(Effect.provideService(Durable.Operator, "Ada"), Effect.provide(live()))
  )

  it.effect("a delayed run keeps its start time when `Durable.start` replaces its input with a newer one", () =>
    Effect.gen(function* () {
      log.length = 0
      for (const n of [0, 1, 2, 3, 4]) {
        const at = DateTime.makeUnsafe((n + 3) * 60_000)
        yield* Durable.start(Copy, { shop: "s-1", n }, { at })
        yield* minutes(1)
      }
      yield* minutes(9)
      expect(log).toEqual(["3: s-1 2", "6: s-1 4"])
    }).pipe(Effect.provide(live()))
  )

  // With `latest: true`, the input may go to an existing run, which already has an id.
  it.effect("`Durable.start` rejects a custom run id if the workflow has a tag with `latest: true`", () =>
    Effect.gen(function* () {
      const exit = yield* Effect.exit(Durable.start(Copy, { shop: "s-1", n: 0 }, { id: "own" }))
      expect(exit).toMatchObject({ _tag: "Failure" })
      expect(String(Exit.isFailure(exit) && Cause.squash(exit.cause))).toContain("remove `id`: a tag has `latest`")
    }).pipe(Effect.provide(live()))
  )
})
