/** Child workflows that are called as branches of a durable run. Each child is a durable run of its own. */
import { assert, it } from "@effect/vitest"
import { Effect, Exit, Fiber, Layer, Schema } from "effect"
import { TestClock } from "effect/testing"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { called } from "../../../support/keys.ts"

class Copy extends Workflow.durable("Copy", { timeout: Infinity })
  .failure(CompensationFailed)
  .state("Write", Schema.String, ["Settle"])
  .state("Settle", Schema.String, ["Copied"])
  .exit("Copied", Schema.Number)
  .start("Write") {}

class Backup extends Workflow.durable("Backup", { timeout: Infinity })
  .failure(CompensationFailed)
  .state("Copy", Schema.Array(Schema.String), ["Report"])
  .state("Report", Schema.Array(Schema.Number), ["Done", "Full"])
  .exit("Done", Schema.Array(Schema.Number))
  .exit("Full", Schema.Void, { rollback: true })
  .start("Copy") {}

const copying = Backup.forEach(
  "Copy",
  ({ payload }) => payload,
  Workflow.call(Copy, ({ item }) => item)
)
const all = copying.join(Join.all, ({ results, to }) => to.Report(results.map(({ payload }) => payload)))
const first = copying
  .join(Join.any, ({ results, to }) => to.Report([results.value.payload]))
  .catch(({ to }) => to.Report([]))

/** Processes that share a journal. A file takes as many hours to settle as its name has letters. */
const processes = (Copy_: typeof all | typeof first, report: "done" | "full" = "done") => {
  const log: Array<string> = []
  const say = (text: string) => Effect.sync(() => void log.push(text))
  const copy = Copy.implement({
    Write: Copy.task("Write", ({ payload, to }) => Effect.as(say(`write ${payload}`), to.Settle(payload))).undo(
      ({ result }) => result && say(`delete ${result.payload}`)
    ),
    Settle: Copy.wait("Settle", {}).after(
      ({ payload }) => `${payload.length} hours`,
      ({ payload, to }) => to.Copied(payload.length)
    )
  })
  const backup = Backup.implement({
    Copy: Copy_,
    Report: ({ payload, to }) => (report === "done" ? to.Done(payload) : to.Full())
  })
  const memory = new MemoryDatabase()
  const live = Layer.suspend(() =>
    Durable.layer(backup, { shutdownTimeout: 0 }).pipe(
      Layer.provideMerge(Durable.layer(copy)),
      Layer.provide(Layer.sync(Durable.Journal, () => make(memory)))
    )
  ).pipe(Layer.fresh)
  return { log, live }
}

const status = (key: string) => Effect.map(called(Copy, key), ({ status }) => status)

it.effect("after a restart, a `forEach` finds its existing child runs and starts none of them twice", () =>
  Effect.gen(function* () {
    const { live, log } = processes(all)
    yield* Effect.gen(function* () {
      yield* Durable.start(Backup, ["a", "bbb"], { id: "b" })
      yield* TestClock.adjust("2 hours")
      assert.deepStrictEqual([yield* status("b/0/1.a"), yield* status("b/0/1.bbb")], ["done", "waiting"])
      assert.strictEqual((yield* Durable.get(Backup, "b")).status, "running")
    }).pipe(Effect.provide(live))
    const outcome = yield* Effect.gen(function* () {
      const run = yield* Effect.forkChild(Durable.wait(Backup, "b"))
      yield* TestClock.adjust("2 hours")
      return yield* Fiber.join(run)
    }).pipe(Effect.provide(live))
    assert.deepStrictEqual(outcome.payload, [1, 3])
    assert.deepStrictEqual(log, ["write a", "write bbb"])
  })
)

it.effect("a parent that rolls back after a `forEach` undoes its completed children in reverse order", () =>
  Effect.gen(function* () {
    const { live, log } = processes(all, "full")
    const outcome = yield* Effect.gen(function* () {
      yield* Durable.start(Backup, ["a", "bbb"], { id: "b" })
      const run = yield* Effect.forkChild(Durable.wait(Backup, "b"))
      yield* TestClock.adjust("4 hours")
      return yield* Fiber.join(run)
    }).pipe(Effect.provide(live))
    assert.strictEqual(outcome._tag, "Full")
    assert.deepStrictEqual(log, ["write a", "write bbb", "delete bbb", "delete a"])
  })
)

it.effect(
  "when children race under `Join.any`, the loser is cancelled and compensated, and the winner's work stays in effect",
  () =>
    Effect.gen(function* () {
      const { live, log } = processes(first)
      yield* Effect.gen(function* () {
        yield* Durable.start(Backup, ["a", "bbb"], { id: "b" })
      }).pipe(Effect.provide(live))
      yield* Effect.gen(function* () {
        yield* TestClock.adjust("1 hour")
        assert.deepStrictEqual((yield* Durable.wait(Backup, "b")).payload, [1])
        assert.deepStrictEqual([yield* status("b/0/1.a"), yield* status("b/0/1.bbb")], ["done", "cancelled"])
      }).pipe(Effect.provide(live))
      assert.deepStrictEqual(log, ["write a", "write bbb", "delete bbb"])
    })
)

it.effect("cancelling a parent compensates both completed and waiting children after the worker restarts", () =>
  Effect.gen(function* () {
    const { live, log } = processes(all)
    yield* Effect.gen(function* () {
      yield* Durable.start(Backup, ["a", "bbb"], { id: "b" })
      yield* TestClock.adjust("2 hours")
    }).pipe(Effect.provide(live))
    const exit = yield* Effect.gen(function* () {
      yield* Durable.cancel(Backup, "b")
      const run = yield* Effect.forkChild(Effect.exit(Durable.wait(Backup, "b")))
      yield* TestClock.adjust("1 minute")
      return yield* Fiber.join(run)
    }).pipe(Effect.provide(live))
    assert.isTrue(Exit.hasInterrupts(exit))
    assert.deepStrictEqual(log.toSorted(), ["delete a", "delete bbb", "write a", "write bbb"])
  })
)

class Folder extends Workflow.durable("Folder", { timeout: Infinity })
  .state("Visit", Schema.Int, ["Visited"])
  .exit("Visited", Schema.Int)
  .start("Visit") {}

it.effect("a workflow that calls itself recursively completes even with `concurrency: 1`", () =>
  Effect.gen(function* () {
    const folder = Folder.implement({
      Visit: Folder.forEach(
        "Visit",
        ({ payload }) => (payload === 0 ? [] : [payload - 1, payload - 1]),
        Workflow.call(Folder, ({ item }) => item)
      ).join(Join.all, ({ results, to }) => to.Visited(results.reduce((sum, { payload }) => sum + payload, 1)))
    })
    const live = Layer.provide(
      Durable.layer(folder, { concurrency: 1 }),
      Layer.sync(Durable.Journal, () => make(new MemoryDatabase()))
    )
    const outcome = yield* Effect.gen(function* () {
      const run = yield* Effect.forkChild(
        Effect.andThen(Durable.start(Folder, 3, { id: "f" }), Durable.wait(Folder, "f"))
      )
      yield* TestClock.adjust("1 minute")
      return yield* Fiber.join(run)
    }).pipe(Effect.provide(live))
    assert.deepStrictEqual(outcome, { _tag: "Visited", payload: 15 })
  })
)
