/** Tests `makeJournal`, which derives a full journal from a backend that implements only the required methods. */
import { expect, it } from "@effect/vitest"
import { Effect, Struct } from "effect"
import { type JournalCore, makeJournal, pageSize } from "../../../src/durable/journal/makeJournal.ts"
import { memoryJournal, sqliteJournal } from "../kinds.ts"
import { newRun, standing, testJournal, to } from "./journal.ts"

const coreOf = (journal: JournalCore): JournalCore =>
  Struct.pick(journal, [
    ...(["create", "commit", "revise", "remove"] as const),
    ...(["own", "take", "putOff", "nextDue", "hasWorkers", "awaitEnd"] as const),
    ...(["send", "inbox", "asked", "withdraw", "messagesSince"] as const),
    ...(["find", "list", "visits", "toUndo", "cellsAt"] as const),
    ...(["note", "replaceNote"] as const)
  ])

testJournal(
  "the core of SqliteJournal",
  Effect.map(sqliteJournal, (open) => Effect.map(open, (journal) => makeJournal(coreOf(journal)))),
  ["requeue", "trim", "namedSignals", "bringForward", "stamps", "past", "over"]
)

/** The required methods of an in-memory journal that has called `own`. */
const ownedCore = Effect.gen(function* () {
  const core = coreOf(yield* yield* memoryJournal)
  yield* core.own(() => {})
  return core
})

it.effect("`makeJournal` prefers a backend's own implementation of an optional method to the default", () =>
  Effect.gen(function* () {
    const journal = makeJournal({ ...(yield* ownedCore), lastMessage: Effect.succeed(7) })
    expect(yield* journal.lastMessage).toBe(7)
  })
)

// The methods are `counts` and `firstVisit`. They read from the backend one page at a time.
it.effect(
  "`makeJournal` fills in a backend's missing query methods with defaults that read past the first page of results",
  () =>
    Effect.gen(function* () {
      const journal = makeJournal(yield* ownedCore)
      const { key } = yield* journal.create(newRun("long"))
      for (let seq = 0; seq < pageSize; seq++) {
        yield* journal.create(newRun(`o-${seq}`))
        yield* journal.commit({ run: key, seq, next: to(`P${seq + 1}`) })
      }
      expect(yield* journal.counts("Order", ["running"])).toEqual({ running: pageSize + 1 })
      expect(yield* journal.firstVisit(key, [`P${pageSize}`], 0)).toMatchObject({ seq: pageSize })
      expect(yield* journal.firstVisit(key, ["Reserve"], 1)).toBeUndefined()
    })
)

// This tests the default `wakeWaiting` method, which `makeJournal` supplies if a backend has none.
it.effect("waking a waiting run does not overwrite the progress that a worker saves at the same time", () =>
  Effect.gen(function* () {
    const core = yield* ownedCore
    const { key } = yield* core.create(newRun("o-1"))
    const park = (notes: string) =>
      core.commit({ run: key, seq: 0, standing: standing("waiting", { notes, wakeAt: 5000 }) })
    yield* park("old")
    const parkAgain = Effect.andThen(core.take({ Order: [1] }, 5000, 1), park("new"))
    const journal = makeJournal({ ...core, list: (...given) => Effect.tap(core.list(...given), parkAgain) })
    yield* journal.wakeWaiting({ workflow: "Order", signals: [], states: ["Reserve"] }, 3000, 0, 9)
    expect(yield* journal.find("Order", "o-1")).toMatchObject({ notes: "new", wakeAt: 3000 })
  })
)
