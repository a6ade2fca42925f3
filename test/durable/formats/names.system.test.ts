/** Runs of e4a4cf55, 0.2.0 and 0.3.0 that hold each name that e4a4cf55 stores, and each form of a key. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { DatabaseSync } from "node:sqlite"
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Schedule } from "effect"
import {
  actionEntryName,
  actionEntryPattern,
  isStoreChangeMetadata,
  queuesNoteValues,
  recentDeadLettersNoteName,
  storeChangeName
} from "../../../src/durable/journal/storedNames.ts"
import { newFile } from "../files.ts"
import { serverOfTests } from "../postgres.ts"
import { continuedBy, quietly } from "./continued.ts"
import { copyOf, inFile, inServer, type Stored } from "./copies.ts"
import { leave, resume } from "./names/runs.ts"
import { journalAt } from "./place.ts"

const stored: Stored = { name: "format-6-names", written: "2026-12-26T16:37:00Z" }

/** After this time, each wait of 20 days is over, and no timeout of 30 days is. */
const age = "25 days"

const continued = continuedBy(resume)

/**
 * What e4a4cf55 does when it continues these runs, except where it repeats work under another key. It had named the items of the lists `extra`
 * and `reordered` as they were passed. Where it has not stored such an item, nothing can find that name, and the run is blocked. So are the
 * repairs whose results differ after a retry, until an operator decides.
 */
const format6 = { ...stored, ledger: "names/continued.txt" }

/** The same runs as fd202bc2 has left them, and what it does when it continues them. */
const format7 = { name: "format-7-names", written: "2026-12-28T19:04:40Z", ledger: "names/continued-7.txt" }

const storedBy030 = { ...format7, name: "format-7-0.3.0-names", written: "2026-12-29T10:17:22Z" }

describe.each([format6, format7, storedBy030])(
  "the runs of $name continue under the keys that the external service knows",
  (stored) => {
    const expected = readFileSync(join(import.meta.dirname, stored.ledger), "utf8")
      .trimEnd()
      .split("\n")
    const server = serverOfTests()
    it.live.each([
      ["a file", inFile(stored, age)],
      ["a server", Effect.suspend(() => inServer(stored, age, server().url))]
    ] as const)("in %s", ([, copy]) =>
      Effect.gen(function* () {
        expect(yield* Effect.provide(continued, yield* copy)).toEqual(expected)
      }).pipe(Effect.scoped)
    )
  }
)

/** Queries for the names in a file, each with the id of its run. */
const queries = {
  entry: "select owner.id, name from sluice_cell join sluice_run as owner on run = owner.n",
  carried:
    "select owner.id, key from sluice_cell as cell join sluice_run as owner on run = owner.n, json_each(cell.value) where name = ''",
  part: "select owner.id, kind || ' ' || iif(kind = 'aside', name, name || ' ' || ifnull(life, '')) from sluice_part join sluice_run as owner on run = owner.n",
  earlier: `select owner.id, fullkey || iif(type = 'text', ' ' || atom, '') from sluice_cell as cell
    join sluice_run as owner on run = owner.n, json_tree(cell.value) where name = 'earlier visits'`,
  generation:
    "select owner.id, key from sluice_part as part join sluice_run as owner on run = owner.n, json_each(part.value, '$.lives') where kind = 'over'",
  notes:
    "select owner.id, fullkey || iif(type = 'text' and key <> 'failures', ' ' || atom, '') from sluice_run as owner, json_tree(notes)",
  failure: "select owner.id, key from sluice_run as owner, json_each(notes ->> 'failures')",
  note: "select '', name || iif(name like 'queues of %', ' ' || text, '') from sluice_note",
  once: "select '', run from sluice_once"
}

/** Returns the names in a file, without their random characters and their times. */
const namesIn = (filename: string): ReadonlySet<string> => {
  using db = new DatabaseSync(filename, { readOnly: true })
  const rows = Object.entries(queries).flatMap(([kind, query]) =>
    db
      .prepare(query)
      .all()
      .map((row) => [kind, ...Object.values(row)].join(" | "))
  )
  return new Set(
    rows.map((row) => row.replace(/(\b[a-z]-[\w-]+)\/[0-9a-z]{8}\b/g, "$1/~").replace(/\b\d{13}\b/g, "TIME"))
  )
}

// Some names decide no key of these runs, but an earlier release reads them during a deploy.
it.live("the same runs store each of these names today", () =>
  Effect.gen(function* () {
    const filename = yield* newFile
    const journal = yield* Layer.build(journalAt(filename))
    yield* leave.pipe(Effect.provide(journal), quietly)
    // Only releases that format 7 refuses have needed this field, and the copy of the row `b-Timer/~ beside`.
    const isDropped = (name: string) => name.endsWith("$.hasRefused") || name === "once |  | b-Timer/~"
    const names = [...namesIn(yield* copyOf(stored, age))].filter((name) => !isDropped(name))
    const missing = Effect.sync(() => {
      const today = namesIn(filename)
      // Today, an item is named as it is read back.
      return names.filter((name) => !today.has(name) && !/-(extra|reordered) \| item /.test(name))
    })
    // Some writes follow the last request.
    yield* Effect.repeat(missing, {
      schedule: Schedule.spaced("100 millis"),
      times: 50,
      while: ({ length }) => length > 0
    })
    expect(yield* missing).toEqual([])
  }).pipe(Effect.scoped)
)

it("the note that only a server has keeps its name", () => {
  expect(readFileSync(join(import.meta.dirname, `${stored.name}.sql`), "utf8")).toContain(
    `('${recentDeadLettersNoteName}', `
  )
})

it("the note of queues whose move a crash has interrupted keeps its text", () => {
  expect(queuesNoteValues.stale).toBe("stale")
})

it("the patterns that these runs do not need match the stored names", () => {
  expect(actionEntryName(1, "cancel")).toMatch(actionEntryPattern)
  for (const what of ["first", "last", "work"] as const)
    expect(isStoreChangeMetadata(storeChangeName("sum", what))).toBe(true)
})
