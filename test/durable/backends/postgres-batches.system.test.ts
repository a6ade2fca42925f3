/**
 * The PostgreSQL journal batches concurrent operations into one statement. These tests check that each operation still
 * gets its own result.
 */
import { expect, it } from "@effect/vitest"
import { Array, Effect } from "effect"
import { lastJoinEntryName } from "../../../src/durable/journal/storedNames.ts"
import { newRun, standing } from "../journal/journal.ts"
import { connect, openIn, postgresJournal, serverOfTests, until } from "../postgres.ts"

const server = serverOfTests()
const inServer = postgresJournal(() => server().url)
const owning = Effect.tap(Effect.flatten(inServer), (journal) => journal.own(() => {}))
const concurrently = { concurrency: "unbounded" } as const
const next = { place: "Pay", payload: "1", at: 2000, version: 1 }

it.live("batched `find` calls return the right runs despite unknown or invalid ids", () =>
  Effect.gen(function* () {
    const journal = yield* owning
    const ids = [...Array.makeBy(150, String), 'a "b" \\ 🙂']
    yield* Effect.forEach(ids, (id) => journal.create(newRun(id)), concurrently)
    const sought = ["none", "\0", "\ud800", "7", ...ids.toReversed()]
    const found = yield* Effect.forEach(sought, (id, at) => journal.find("Order", id, at % 3 === 0), concurrently)
    expect(found.map((run) => run?.id)).toEqual(sought.map((id) => ids.find((known) => known === id)))
  })
)

it.live("a `journal.find` call fails on a non-string id without affecting concurrent calls that share its query", () =>
  Effect.gen(function* () {
    const journal = yield* owning
    yield* journal.create(newRun("o"))
    const find = (id: unknown) => Effect.exit(journal.find("Order", id as string))
    expect(yield* Effect.forEach([undefined, "o", 42], find, concurrently)).toMatchObject([
      { _tag: "Failure" },
      { value: { id: "o" } },
      { _tag: "Failure" }
    ])
  })
)

// Concurrent calls are combined into one query.
it.live("`journal.find` finds a run whose id is altered by the database's character encoding", () =>
  Effect.gen(function* () {
    yield* (yield* connect(server().url)).unsafe("create database japanese encoding 'EUC_JP' template template0")
    const journal = yield* openIn(Object.assign(new URL(server().url), { pathname: "japanese" }).href, {})
    const ids = ["a¦b", "o"]
    const created = yield* Effect.forEach(ids, (id) => journal.create(newRun(id, { wakeAt: 1000 })))
    const found = yield* Effect.forEach(ids, (id) => journal.find("Order", id), concurrently)
    expect(found.map((run) => run?.key)).toEqual(created.map(({ key }) => key))
  })
)

// The writes share one batch. The outdated one has the wrong sequence number.
it.live("an outdated write to one run does not affect concurrent writes to other runs", () =>
  Effect.gen(function* () {
    const journal = yield* owning
    const runs = yield* Effect.forEach(["a", "b", "c"], (id) => journal.create(newRun(id)))
    const results = yield* Effect.forEach(
      runs,
      ({ key }, at) => journal.commit({ run: key, seq: at % 2, next }),
      concurrently
    )
    expect(results).toEqual(["Written", "Lost", "Written"])
    const visits = yield* Effect.forEach(runs, ({ key }) => journal.visits(key, 0, 10))
    expect(visits.map(({ length }) => length)).toEqual([2, 1, 2])
  })
)

it.live.each([{ sizes: [1] }, { sizes: [1, 100_000] }, { sizes: [1, 2, 3, 4, 5, 6] }])(
  "`journal.take` returns each run intact when it claims runs with payloads of different sizes (sizes in bytes: $sizes)",
  ({ sizes }) =>
    Effect.gen(function* () {
      const journal = yield* owning
      yield* Effect.forEach(sizes, (size) =>
        journal.create(newRun(`${size}`, { payload: "1".repeat(size), wakeAt: 1000 }))
      )
      const taken = yield* journal.take({ Order: [1] }, 5000, 10)
      expect(taken).toEqual(yield* Effect.forEach(sizes, (size) => journal.find("Order", `${size}`)))
    })
)

// A signal that wakes no run notifies at most the worker that is executing the run.
it.live("waking a waiting run with a signal notifies every worker", () =>
  Effect.gen(function* () {
    const [owner, sender, other] = yield* Effect.replicateEffect(yield* inServer, 3)
    const notifications: Array<Array<number | undefined>> = [[], [], []]
    yield* Effect.forEach([owner!, sender!, other!], (journal, at) =>
      journal.own((blocked) => notifications[at]!.push(blocked))
    )
    // Notifications arrive in order, so once the notification for a newly blocked run arrives, all earlier ones have
    // arrived too.
    const countNotifications = Effect.gen(function* () {
      const { key } = yield* sender!.create(newRun(crypto.randomUUID()))
      yield* sender!.commit({ run: key, seq: 0, standing: standing("blocked") })
      const lists = yield* until(Effect.succeed([notifications[0]!, notifications[2]!]), (lists) =>
        lists.every((list) => list.includes(key))
      )
      return lists.map((list) => list.splice(0).length - 1)
    })
    const send = (name: string) =>
      Effect.andThen(
        sender!.send({ workflow: "Order", id: "o" }, { kind: "signal", name, payload: "1", at: 1000 }),
        countNotifications
      )
    const { key } = yield* owner!.create(newRun("o"))
    yield* countNotifications
    expect(yield* send("Note")).toEqual([1, 0])
    yield* owner!.commit({ run: key, seq: 0, standing: standing("waiting", { waitsFor: ["Pay"] }) })
    expect(yield* send("Note")).toEqual([0, 0])
    expect(yield* send("Pay")).toEqual([1, 1])
  })
)

// Concurrent transitions are written in one batch.
// One transition is out of date, so the journal rejects it and saves nothing for that run.
it.live.each([
  ["only transitions", {}],
  ["a change of the store", { total: "7" }]
] as const)(
  "each run keeps its own join results when several runs are saved in one batch (batch contains: %s)",
  ([, store]) =>
    Effect.gen(function* () {
      const journal = yield* owning
      const runs = yield* Effect.forEach(["a", "lost", "plain", "d"], (id) => journal.create(newRun(id)))
      const summary = (text: string) => ({ [lastJoinEntryName]: JSON.stringify([text]) })
      // A run that parked during its split has already stored a summary for the same step.
      yield* journal.commit({ run: runs[0]!.key, seq: 0, cells: summary("earlier") })
      const cells = [summary("ä 'a'"), summary("lost"), undefined, { ...summary("d"), ...store }]
      const results = yield* Effect.forEach(
        runs,
        ({ key }, at) => journal.commit({ run: key, seq: at === 1 ? 1 : 0, next, cells: cells[at] }),
        concurrently
      )
      expect(results).toEqual(["Written", "Lost", "Written", "Written"])
      const stored = yield* Effect.forEach(runs, ({ key }) => journal.cellsAt(key, 2))
      expect(stored).toEqual([cells[0], {}, {}, cells[3]])
    })
)
