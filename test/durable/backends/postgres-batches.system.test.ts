/** Operations of one moment share a statement in PostgreSQL, and each still gets its own result. */
import { expect, it } from "@effect/vitest"
import { Array, Effect } from "effect"
import { lastJoinEntryName } from "../../../src/durable/journal/storedNames.ts"
import { newRun, standing } from "../journal/journal.ts"
import { connect, openIn, postgresJournal, serverOfTests, until } from "../postgres.ts"

const server = serverOfTests()
const inServer = postgresJournal(() => server().url)
const owning = Effect.tap(Effect.flatten(inServer), (journal) => journal.own(() => {}))
const atOnce = { concurrency: "unbounded" } as const
const next = { place: "Pay", payload: "1", at: 2000, version: 1 }

it.live("each find gets its run, beside ids that no run can have", () =>
  Effect.gen(function* () {
    const journal = yield* owning
    const ids = [...Array.makeBy(150, String), 'a "b" \\ 🙂']
    yield* Effect.forEach(ids, (id) => journal.create(newRun(id)), atOnce)
    const sought = ["none", "\0", "\ud800", "7", ...ids.toReversed()]
    const found = yield* Effect.forEach(sought, (id, at) => journal.find("Order", id, at % 3 === 0), atOnce)
    expect(found.map((run) => run?.id)).toEqual(sought.map((id) => ids.find((known) => known === id)))
  })
)

it.live("an id that is no text fails only its own find", () =>
  Effect.gen(function* () {
    const journal = yield* owning
    yield* journal.create(newRun("o"))
    const find = (id: unknown) => Effect.exit(journal.find("Order", id as string))
    expect(yield* Effect.forEach([undefined, "o", 42], find, atOnce)).toMatchObject([
      { _tag: "Failure" },
      { value: { id: "o" } },
      { _tag: "Failure" }
    ])
  })
)

it.live("finds a run whose id the encoding of the database spells in another way", () =>
  Effect.gen(function* () {
    yield* (yield* connect(server().url)).unsafe("create database japanese encoding 'EUC_JP' template template0")
    const journal = yield* openIn(Object.assign(new URL(server().url), { pathname: "japanese" }).href, {})
    const ids = ["a¦b", "o"]
    const created = yield* Effect.forEach(ids, (id) => journal.create(newRun(id, { wakeAt: 1000 })))
    const found = yield* Effect.forEach(ids, (id) => journal.find("Order", id), atOnce)
    expect(found.map((run) => run?.key)).toEqual(created.map(({ key }) => key))
  })
)

it.live("a lost transition leaves the others of its batch written once", () =>
  Effect.gen(function* () {
    const journal = yield* owning
    const runs = yield* Effect.forEach(["a", "b", "c"], (id) => journal.create(newRun(id)))
    const results = yield* Effect.forEach(
      runs,
      ({ key }, at) => journal.commit({ run: key, seq: at % 2, next }),
      atOnce
    )
    expect(results).toEqual(["Written", "Lost", "Written"])
    const visits = yield* Effect.forEach(runs, ({ key }) => journal.visits(key, 0, 10))
    expect(visits.map(({ length }) => length)).toEqual([2, 1, 2])
  })
)

it.live.each([{ sizes: [1] }, { sizes: [1, 100_000] }, { sizes: [1, 2, 3, 4, 5, 6] }])(
  "takes runs with payloads of $sizes bytes whole",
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

it.live("a message concerns only the owner of its run, unless it wakes the run", () =>
  Effect.gen(function* () {
    const [owner, sender, other] = yield* Effect.replicateEffect(yield* inServer, 3)
    const heard: Array<Array<number | undefined>> = [[], [], []]
    yield* Effect.forEach([owner!, sender!, other!], (journal, at) =>
      journal.own((blocked) => heard[at]!.push(blocked))
    )
    // Notifications keep their order, so that of a blocked run shows that the earlier ones have come.
    const countHeard = Effect.gen(function* () {
      const { key } = yield* sender!.create(newRun(crypto.randomUUID()))
      yield* sender!.commit({ run: key, seq: 0, standing: standing("blocked") })
      const lists = yield* until(Effect.succeed([heard[0]!, heard[2]!]), (lists) =>
        lists.every((list) => list.includes(key))
      )
      return lists.map((list) => list.splice(0).length - 1)
    })
    const send = (name: string) =>
      Effect.andThen(
        sender!.send({ workflow: "Order", id: "o" }, { kind: "signal", name, payload: "1", at: 1000 }),
        countHeard
      )
    const { key } = yield* owner!.create(newRun("o"))
    yield* countHeard
    expect(yield* send("Note")).toEqual([1, 0])
    yield* owner!.commit({ run: key, seq: 0, standing: standing("waiting", { waitsFor: ["Pay"] }) })
    expect(yield* send("Note")).toEqual([0, 0])
    expect(yield* send("Pay")).toEqual([1, 1])
  })
)

it.live.each([
  ["only transitions", {}],
  ["a change of the store", { total: "7" }]
] as const)("a join summary is written exactly if its transition is, in a batch with %s", ([, store]) =>
  Effect.gen(function* () {
    const journal = yield* owning
    const runs = yield* Effect.forEach(["a", "lost", "plain", "d"], (id) => journal.create(newRun(id)))
    const summary = (text: string) => ({ [lastJoinEntryName]: JSON.stringify([text]) })
    // A run that has parked in its split has written a summary for this visit before.
    yield* journal.commit({ run: runs[0]!.key, seq: 0, cells: summary("earlier") })
    const cells = [summary("ä 'a'"), summary("lost"), undefined, { ...summary("d"), ...store }]
    const results = yield* Effect.forEach(
      runs,
      ({ key }, at) => journal.commit({ run: key, seq: at === 1 ? 1 : 0, next, cells: cells[at] }),
      atOnce
    )
    expect(results).toEqual(["Written", "Lost", "Written", "Written"])
    const stored = yield* Effect.forEach(runs, ({ key }) => journal.cellsAt(key, 2))
    expect(stored).toEqual([cells[0], {}, {}, cells[3]])
  })
)
