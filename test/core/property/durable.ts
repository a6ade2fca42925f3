/** Runs a random workflow durably, in processes that crash, and records what happens. */
import { Effect, Fiber, Layer, Logger } from "effect"
import { TestClock } from "effect/testing"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { type DiesAt, keepUp } from "../../support/processes.ts"
import { makeWorkflow, type WithStore } from "./machine.ts"
import { endOfTime, runId, type Scenario } from "./model.ts"
import { type Observation, showEvent } from "./observation.ts"
import { describeExit, Recorder } from "./recorder.ts"

/** The functions of `Durable`, loosely typed because a generated workflow has no static types. */
interface Untyped {
  layer(workflow: unknown, options: object): Layer.Layer<never, never, Durable.Journal>
  client(definition: unknown): Layer.Layer<never, never, Durable.Journal>
  start(definition: unknown, input: unknown, options: object): Effect.Effect<string>
  cancel(definition: unknown, id: string): Effect.Effect<void, unknown>
  get(definition: unknown, id: string): Effect.Effect<WithStore>
  wait(definition: unknown, id: string): Effect.Effect<unknown, unknown>
}

const { cancel, client, get, layer, start, wait } = Durable as unknown as Untyped

/** Infinite retention, so that no run is deleted and no cleanup is scheduled. */
const keep = { done: "Infinity", undone: "Infinity", cancelled: "Infinity" }

/**
 * Up to three processes crash per write, and a state may need five writes that complete no step: its items, its
 * undo, its deadline, the start of its rollback, and its end. Each of three retries needs another. A run that repeats a write
 * after every restart still exceeds this limit and is blocked.
 */
const maxRecoveries = 3 * (5 + 3)

/** Runs a scenario and returns what it did, with the stored states as its events. Needs its own test clock. */
export const survive = (scenario: Scenario, diesAt: DiesAt): Effect.Effect<Observation> =>
  TestClock.testClockWith((clock) =>
    Effect.gen(function* () {
      const begin = 1
      const recorder = new Recorder(() => clock.currentTimeMillisUnsafe() - begin)
      const workflow = makeWorkflow(scenario, recorder)
      const { definition } = workflow
      const memory = new MemoryDatabase()
      const { compensationTimeout, input, interruptAt, signals, timeout } = scenario
      const run = Effect.gen(function* () {
        yield* keepUp(memory, layer(workflow, { keep, maxRecoveries }), recorder, diesAt)
        yield* start(definition, input, { id: runId, timeout, compensationTimeout })
        yield* Effect.forkScoped(Effect.delay(Effect.ignore(cancel(definition, runId)), interruptAt))
        for (const { at, name } of signals) {
          // The sender polls for the reply, so it needs a timeout. The run cannot tell whether the sender is still
          // waiting.
          const asking = Effect.timeoutOption(definition.signal(runId, name, at), "1 minute")
          yield* Effect.forkScoped(Effect.delay(Effect.ignore(asking), at))
        }
        yield* Effect.sleep(2 * endOfTime)
        const ended = yield* Effect.forkChild(wait(definition, runId), { startImmediately: true })
        return { exit: ended.pollUnsafe(), ...(yield* get(definition, runId)).store }
      })
      const fiber = yield* Effect.delay(run, begin).pipe(
        Effect.scoped,
        Effect.provide(Layer.provide(client(definition), Layer.succeed(Durable.Journal, make(memory)))),
        Effect.provide(Logger.layer([])),
        Effect.forkDetach({ startImmediately: true })
      )
      yield* clock.adjust(3 * endOfTime)
      const { calls, exit } = yield* Fiber.join(fiber)
      const [kept] = memory.runs.values()
      const outcome = exit === undefined ? `is ${kept!.standing.status}` : describeExit(exit)
      const events = kept!.visits.map(({ payload, place }) =>
        showEvent("StateEntered", place, { payload: JSON.parse(payload) })
      )
      return { ...recorder.observation(outcome, "", [], calls), endedAt: kept!.standing.since - begin, events }
    })
  )
