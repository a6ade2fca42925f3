/**
 * `Durable.wait` with `until` returns once a run has reached the given state, whichever process executes the run, and
 * writes nothing to the journal.
 */
import { fork } from "node:child_process"
import { once } from "node:events"
import { join } from "node:path"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Fiber, Layer } from "effect"
import { TestClock } from "effect/testing"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { newFile } from "../files.ts"
import { memoryJournal, sqliteJournal } from "../kinds.ts"
import { postgresJournal, serverOfTests } from "../postgres.ts"
import { Order, order } from "./packing.ts"

const server = serverOfTests()

const until = (id: string, state: "Pack" | "Send" | "Deliver") => Durable.wait(Order, id, { until: state })

/** Starts runs, and waits for states before, while and after the runs are in them. */
const waitingFor = (id: string) =>
  Effect.gen(function* () {
    yield* Durable.start(Order, 300, { id })
    const reached = yield* Effect.all([until(id, "Pack"), until(id, "Send")], { concurrency: 2 })
    assert.deepStrictEqual(reached, [
      { _tag: "Pack", payload: 300 },
      { _tag: "Send", payload: 1 }
    ])
    const delivered = yield* Effect.forkChild(until(id, "Deliver"), { startImmediately: true })
    yield* Order.signal(id, "Go")
    assert.deepStrictEqual(yield* Fiber.join(delivered), { _tag: "Deliver", payload: 1 })
    assert.deepStrictEqual(yield* Durable.wait(Order, id), { _tag: "Sent", payload: 1 })
    assert.deepStrictEqual(yield* until(id, "Pack"), reached[0])

    yield* Durable.start(Order, 0, { id: `${id} for nothing` })
    assert.deepStrictEqual(yield* until(`${id} for nothing`, "Pack"), { _tag: "Declined", payload: undefined })
    assert.strictEqual((yield* Effect.flip(until("none", "Pack")))._tag, "RunNotFound")
  })

describe.each([
  ["memory", memoryJournal],
  ["SQLite", sqliteJournal],
  ["PostgreSQL", postgresJournal(() => server().url)]
])("waiting for a state (journal: %s)", (_, journal) => {
  it.live("`wait` with `until` returns the requested state and its payload", () =>
    Effect.gen(function* () {
      const open = Layer.effect(Durable.Journal, yield* journal)
      const working = yield* Layer.build(Layer.fresh(Layer.provide(Durable.layer(order), open)))
      yield* Effect.provide(waitingFor("here"), working)
      yield* Effect.provide(waitingFor("there"), Layer.fresh(Layer.provide(Durable.client(Order), open)))
    })
  )
})

it.live("a client can wait for a run's state while the worker is in another process", () =>
  Effect.gen(function* () {
    const filename = yield* newFile
    const child = fork(join(import.meta.dirname, "packing.ts"), [filename], {
      execArgv: ["--import", join(import.meta.dirname, "../../support/register.mjs")],
      stdio: ["ignore", "ignore", "inherit", "ipc"]
    })
    const exited = once(child, "exit")
    yield* Effect.addFinalizer(() => {
      child.kill("SIGKILL")
      return Effect.promise(() => exited)
    })
    const looking = Layer.provide(Durable.client(Order), SqliteJournal.layer({ filename }))
    yield* Effect.provide(waitingFor("o-1"), looking)
  })
)

it.effect(
  "`wait` with `until` writes nothing to the journal, and searches the run's history for the requested state only once",
  () => {
    const memory = new MemoryDatabase()
    const called: Array<string> = []
    const journal = new Proxy(make(memory), {
      get: (journal, method: keyof Durable.Journal) => {
        // `codec` and `remote` only describe the journal.
        if (method !== "codec" && method !== "remote") called.push(method)
        return journal[method]
      }
    })
    const looking = Layer.provide(Durable.client(Order), Layer.succeed(Durable.Journal, journal))
    return Effect.gen(function* () {
      yield* Durable.start(Order, 300, { id: "o-1" })
      yield* TestClock.adjust("1 minute")
      const delivered = yield* Effect.forkChild(Effect.provide(until("o-1", "Deliver"), looking))
      yield* TestClock.adjust("1 minute")
      yield* Order.signal("o-1", "Go")
      yield* TestClock.adjust("1 minute")
      assert.deepStrictEqual(yield* Fiber.join(delivered), { _tag: "Deliver", payload: 1 })
      assert.deepStrictEqual([...new Set(called)].sort(), ["find", "firstVisit", "stamps", "visits"])
      assert.lengthOf(
        called.filter((method) => method === "firstVisit"),
        1
      )
    }).pipe(
      Effect.provide(
        Layer.provide(
          Durable.layer(order),
          Layer.sync(Durable.Journal, () => make(memory))
        )
      )
    )
  }
)
