/** A run keeps its concurrency slot while an async function that it has aborted is still running. */
import { setImmediate } from "node:timers/promises"
import { describe, expect, it } from "@effect/vitest"
import { Effect, Exit, Latch, Layer, Logger, Schema, Scope } from "effect"
import { TestClock } from "effect/testing"
import { Join, Rejected, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { memoryJournal, sqliteJournal } from "../../kinds.ts"

const How = Schema.Literals(["task", "timeout", "parked", "loser", "obeys", "handler", "next"])

class Sync extends Workflow.durable("Sync", { timeout: Infinity })
  .tag("account", Schema.String, { concurrency: 1 })
  .signal("Stop", Schema.Void, { reply: Schema.String })
  .state("Choose", How, ["Task", "Limited", "Race", "Heard", "Done"])
  .state("Heard", Schema.Void, ["Done"])
  .state("Task", How, ["Done"])
  .state("Limited", How, ["Done"])
  .state("Race", Schema.Void, ["Done"])

  .exit("Done")
  .failure(Rejected)
  .start("Choose") {}

/** Starts a run whose async function keeps running until `settle` is called, and queues a second run behind it. */
const twoRuns = Effect.fnUntraced(function* (kind: typeof sqliteJournal, how: typeof How.Type) {
  const latch = Latch.makeUnsafe()
  const begun = Latch.makeUnsafe()
  const work = () => {
    begun.openUnsafe()
    return Effect.runPromise(latch.await)
  }
  const settle = () => latch.openUnsafe()
  const warnings: Array<string> = []
  const seen = { hasNextBegun: false }
  const sync = Sync.implement({
    Choose: ({ payload, to }) => {
      if (payload === "timeout" || payload === "parked") return to.Limited(payload)
      if (payload === "loser") return to.Race()
      if (payload === "handler") return to.Heard()
      if (payload !== "next") return to.Task(payload)
      seen.hasNextBegun = true
      return to.Done()
    },
    Task: async ({ abortSignal, payload, to }) => {
      if (payload === "obeys") abortSignal.addEventListener("abort", () => settle())
      await work()
      return to.Done()
    },
    Limited: Sync.task("Limited", ({ to }) => work().then(() => to.Done()))
      .timeout("1 second")
      .catch(({ payload, to }) => (payload === "parked" ? to.Done.after("1 second") : to.Done())),
    Heard: Sync.task("Heard", ({ to }) => work().then(() => to.Done())).on({
      Stop: ({ to }) => to.Done().reply("stopped")
    }),
    Race: Sync.split("Race", { slow: work, fast: () => Effect.sleep("1 second") })
      .join(Join.any, ({ to }) => to.Done())
      .catch(({ to }) => to.Done())
  })
  const logger = Logger.layer([
    Logger.make(({ logLevel, message }) => logLevel === "Warn" && warnings.push(String(message)))
  ])
  const journal = yield* Effect.flatten(kind)
  const scope = yield* Scope.fork(yield* Effect.scope)
  const services = yield* Durable.layer(sync, { tags: () => ({ account: "a" }), shutdownTimeout: 0 }).pipe(
    Layer.provide([Layer.succeed(Durable.Journal, journal), logger]),
    Layer.buildWithScope(scope)
  )
  const provided = Effect.provide(services)
  const id = yield* provided(Durable.start(Sync, how))
  const next = yield* provided(Durable.start(Sync, "next"))
  yield* begun.await
  /**
   * Advances time until `count` warnings have been logged, for at most a minute. Returns the seconds that have passed.
   */
  const untilWarnings = Effect.fnUntraced(function* (count: number) {
    let seconds = 0
    for (; warnings.length < count && seconds < 60; seconds++) {
      // SQLite commits in a later turn of the event loop.
      yield* Effect.promise(() => setImmediate())
      yield* TestClock.adjust("1 second")
    }
    return seconds
  })
  const ended = provided(Durable.wait(Sync, next))
  return { id, seen, warnings, settle, provided, ended, untilWarnings, stop: Scope.close(scope, Exit.void) }
})

// The tag allows one run at a time. The first run aborts an async function while a second run is queued.
describe.each([
  ["memory", memoryJournal],
  ["SQLite", sqliteJournal]
] as const)("concurrency slots and aborted async functions (journal: %s)", (_, kind) => {
  it.effect.each([
    { how: "task", state: "Task", by: "cancel" },
    { how: "task", state: "Task", by: "terminate" },
    { how: "timeout", state: "Limited", by: undefined },
    { how: "parked", state: "Limited", by: undefined }
  ] as const)(
    "a run keeps its slot while an aborted step is still executing (kind of abort: $how, operator's command: $by)",
    ({ by, how, state }) =>
      Effect.gen(function* () {
        const { ended, id, provided, seen, settle, untilWarnings, warnings } = yield* twoRuns(kind, how)
        if (by !== undefined)
          yield* Effect.forkChild(
            provided(by === "cancel" ? Durable.cancel(Sync, id) : Durable.cancel(Sync, id, { compensate: false }))
          )
        yield* untilWarnings(1)
        expect(seen.hasNextBegun).toBe(false)
        expect(warnings).toEqual([
          expect.stringContaining(
            `Run '${id}' of workflow 'Sync' keeps its slot until an aborted function of state '${state}'`
          )
        ])
        settle()
        yield* ended
        expect((yield* provided(Durable.get(Sync, id))).status).toBe(by === undefined ? "done" : "cancelled")
      })
  )

  it.effect(
    "a finished run frees its slot while an aborted branch is still executing after losing a `Join.any` race",
    () =>
      Effect.gen(function* () {
        const { ended, warnings } = yield* twoRuns(kind, "loser")
        yield* TestClock.adjust("1 second")
        yield* ended
        expect(warnings).toEqual([])
      })
  )

  // The handler aborts the function by leaving the state. The signal's reply does not wait either.
  it.effect("a run frees its slot without waiting for a step that a signal handler aborted", () =>
    Effect.gen(function* () {
      const { ended, id, provided } = yield* twoRuns(kind, "handler")
      expect(yield* provided(Sync.signal(id, "Stop"))).toBe("stopped")
      yield* ended
    })
  )

  it.effect("a cancelled run frees its slot right away if its step stops when `abortSignal` fires", () =>
    Effect.gen(function* () {
      const { ended, id, provided, warnings } = yield* twoRuns(kind, "obeys")
      yield* provided(Durable.cancel(Sync, id))
      yield* ended
      expect(warnings).toEqual([])
    })
  )

  it.effect("a run frees its slot 30 seconds after aborting a step that ignores the abort", () =>
    Effect.gen(function* () {
      const { ended, untilWarnings, warnings } = yield* twoRuns(kind, "timeout")
      expect(yield* untilWarnings(2)).toBe(31)
      yield* ended
      expect(warnings[1]).toContain("gives up its slot, although an aborted function of state 'Limited' has not ended")
    })
  )

  // The step has timed out, and its run still holds the slot.
  it.effect("a worker shuts down without waiting for a step that holds a slot and ignores its `abortSignal`", () =>
    Effect.gen(function* () {
      const { seen, stop, untilWarnings, warnings } = yield* twoRuns(kind, "timeout")
      yield* untilWarnings(1)
      yield* stop
      expect([seen.hasNextBegun, warnings.length]).toEqual([false, 1])
    })
  )
})
