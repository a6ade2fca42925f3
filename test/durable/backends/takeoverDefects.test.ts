/** A process takes over the runs of a SQLite file or a browser's storage, even if user code throws meanwhile. */
import { DatabaseSync } from "node:sqlite"
import { expect, it } from "@effect/vitest"
import { Context, Effect, Fiber, Latch, Layer } from "effect"
import { Journal } from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { Fault, recordProblems } from "../../support/faults.ts"
import { newRun } from "../journal/journal.ts"
import { sqliteJournal, storedJournal } from "../kinds.ts"
import { until } from "../postgres.ts"

it.live("a SQLite owner regains its runs again after its listener has thrown at the last takeover", () =>
  Effect.gen(function* () {
    const [fault, log] = [new Fault(), recordProblems()]
    const journal = yield* Effect.provide(Effect.flatten(sqliteJournal), log.layer)
    let takeoverCount = 0
    yield* journal.own(() => {
      // The file watcher calls this listener too, but outside any fiber.
      if (Fiber.getCurrent() === undefined) return
      takeoverCount++
      fault.trip()
    })
    fault.left = 1
    for (const round of [1, 2]) {
      // Another process has taken over, and then died.
      const db = new DatabaseSync(journal.address!)
      db.exec("update sluice_journal set epoch = epoch + 1")
      db.close()
      yield* journal.note("any", "A write notices the takeover")
      yield* until(Effect.void, () => takeoverCount === round)
    }
    expect((yield* journal.create(newRun("o-1"))).isHeld).toBe(true)
    expect(log.lines).toEqual([expect.stringMatching(/could not take over the runs of the SQLite journal.*planted/)])
  })
)

it.live("a tab keeps the runs that it has started if its listener throws at the takeover", () =>
  Effect.gen(function* () {
    const [journal, fault, log] = [yield* Effect.flatten(storedJournal), new Fault(), recordProblems()]
    const notified = Latch.makeUnsafe()
    const changed = () => {
      fault.trip()
      notified.openUnsafe()
    }
    fault.left = 1
    yield* Effect.provide(journal.own(changed), log.layer)
    expect((yield* journal.create(newRun("o-1"))).isHeld).toBe(true)
    yield* notified.await
    expect(yield* journal.find("Order", "o-1")).toMatchObject({ recoveries: 0, wakeAt: undefined })
    expect(log.lines).toEqual([expect.stringMatching(/could not take over the runs in this tab.*planted/)])
  })
)

it.live("a tab takes over once its storage has room, even if the logger has thrown", () =>
  Effect.gen(function* () {
    const fault = Object.assign(new Fault(), { left: 3 })
    let item: string | null = null
    const setItem = (_: string, text: string) => {
      if (fault.left > 0) throw new Error("full")
      item = text
    }
    const services = yield* Layer.build(MemoryJournal.inStorage({ getItem: () => item, setItem }, "runs"))
    const [journal, log] = [Context.get(services, Journal), recordProblems(fault)]
    yield* Effect.provide(
      journal.own(() => {}),
      log.layer
    )
    expect((yield* journal.create(newRun("o-1"))).isHeld).toBe(true)
    expect(log.lines).toEqual([expect.stringMatching(/could not take over the runs in this tab.*planted/)])
  })
)
