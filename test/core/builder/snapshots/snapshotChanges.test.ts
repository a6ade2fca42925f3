/** Tests the `changes` stream of snapshots on a run handle, for both in-memory and durable runs. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Fiber, Layer, Schema, Stream } from "effect"
import { AsyncResult, Atom, AtomRegistry } from "effect/reactivity"
import { TestClock } from "effect/testing"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { declare, inMemoryLayer } from "../../../support/bothWays.ts"
import { succeedAfter } from "../../../support/runs.ts"

const declareRequest = (isDurable: boolean) =>
  declare("Request", isDurable)
    .signal("Approval", Schema.Int)
    .state("Draft", Schema.String, ["Review"])
    .state("Review", Schema.String, ["Send"])
    .state("Send", Schema.Int, ["Sent"])
    .exit("Sent", Schema.Int)
    .start("Draft")

const [InMemory, InJournal] = [declareRequest(false), declareRequest(true)]

const implement = (Request: typeof InMemory) =>
  Request.implement({
    Draft: ({ payload, to }) => succeedAfter(1000, to.Review(payload)),
    Review: Request.wait("Review", { Approval: ({ signal, to }) => to.Send(signal) }),
    Send: ({ payload, to }) => succeedAfter(1000, to.Sent(payload + 1))
  })

const brief = ({ payload, state, status }: { state?: string; status: string; payload?: unknown }) =>
  `${status} ${state} ${payload}`

const all = ["running Draft a", "waiting Review a", "running Send 1", "done Sent 2"]

/**
 * Collects the snapshots, except the brief one in which a durable run has entered `Review` but has not yet recorded
 * that it is waiting.
 */
const briefs = (changes: Stream.Stream<Parameters<typeof brief>[0]>) =>
  Stream.runCollect(Stream.filter(Stream.map(changes, brief), (text) => text !== "running Review a"))

describe.each([
  ["in memory", InMemory, inMemoryLayer(implement(InMemory))],
  ["that is durable", InJournal, Durable.layer(implement(InJournal)).pipe(Layer.provide(MemoryJournal.layer))]
])("the `changes` stream (run: %s)", (_, Request, live) => {
  it.effect("the stream emits the current snapshot first and closes when the run ends", () =>
    Effect.gen(function* () {
      const run = yield* Request.fork("a")
      const seen = yield* Effect.forkChild(briefs(run.changes))
      yield* TestClock.adjust("2 seconds")
      const late = yield* Effect.forkChild(briefs(run.changes))
      yield* TestClock.adjust("2 seconds")
      yield* run.signal("Approval", 1)
      yield* TestClock.adjust("2 seconds")
      expect(yield* Fiber.join(seen)).toEqual(all)
      expect(yield* Fiber.join(late)).toEqual(all.slice(1))
      expect(yield* briefs(run.changes)).toEqual(all.slice(-1))
    }).pipe(Effect.provide(live))
  )

  it.effect("a slow reader does not delay the run, and still receives the final snapshot", () =>
    Effect.gen(function* () {
      const run = yield* Request.fork("a")
      const seen: Array<string> = []
      yield* Effect.forkChild(
        Stream.runForEach(run.changes, (snapshot) =>
          Effect.delay(
            Effect.sync(() => seen.push(brief(snapshot))),
            "10 seconds"
          )
        )
      )
      yield* TestClock.adjust("1 second")
      yield* run.signal("Approval", 1)
      yield* TestClock.adjust("1 second")
      expect(yield* Fiber.join(run.fiber)).toEqual({ _tag: "Sent", payload: 2 })
      yield* TestClock.adjust("1 minute")
      expect(seen).toEqual([all[0], all.at(-1)])
    }).pipe(Effect.provide(live))
  )

  it.effect("an Effect `Atom` built from the stream shows the run's current state", () =>
    Effect.gen(function* () {
      const run = yield* Request.fork("a")
      const registry = AtomRegistry.make()
      const shown = Atom.make(run.changes)
      const states: Array<string | undefined> = []
      const stop = registry.subscribe(
        shown,
        (result) => void states.push(AsyncResult.isSuccess(result) ? result.value.state : undefined),
        { immediate: true }
      )
      yield* TestClock.adjust("2 seconds")
      expect(states.at(-1)).toBe("Review")
      stop()
    }).pipe(Effect.provide(live))
  )
})

it.effect("a client receives every snapshot in the `changes` stream of a run that another process executes", () =>
  Effect.gen(function* () {
    const memory = new MemoryDatabase()
    const journal = () => Layer.succeed(Durable.Journal, make(memory))
    yield* Layer.build(Layer.provide(Durable.layer(implement(InJournal)), journal()))
    const seen = yield* Effect.gen(function* () {
      const run = yield* InJournal.fork("a")
      const seen = yield* Effect.forkChild(briefs(run.changes))
      yield* TestClock.adjust("2 seconds")
      yield* run.signal("Approval", 1)
      yield* TestClock.adjust("3 seconds")
      return yield* Fiber.join(seen)
    }).pipe(Effect.provide(Layer.provide(Durable.client(InJournal), journal())))
    expect(seen).toEqual(all)
  })
)
