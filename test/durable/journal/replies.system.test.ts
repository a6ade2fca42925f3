/**
 * Tests how replies are stored: earlier replies must not slow a request down, and other releases must be able to find
 * them.
 */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { DatabaseSync } from "node:sqlite"
import { assert, describe, it } from "@effect/vitest"
import { Context, Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as SqliteJournal from "sluice/durable/sqlite"
import { quoteIdentifier } from "../../../src/durable/backends/postgres/quoting.ts"
import { statements } from "../../../src/durable/backends/sqlite/shared/statements.ts"
import { firstReplySeq, toStoredPart } from "../../../src/durable/journal/replies.ts"
import { connect, newSchema, openWith, serverOfTests, until } from "../postgres.ts"
import { newRun } from "./journal.ts"

const server = serverOfTests()

const inFile = Effect.gen(function* () {
  const folder = yield* Effect.acquireRelease(
    Effect.sync(() => mkdtempSync(join(tmpdir(), "sluice-replies-"))),
    (folder) => Effect.sync(() => rmSync(folder, { recursive: true }))
  )
  const filename = join(folder, "runs.db")
  const journal = Context.get(yield* Layer.build(SqliteJournal.layer({ filename })), Durable.Journal)
  const db = yield* Effect.acquireRelease(
    Effect.sync(() => new DatabaseSync(filename)),
    (db) => Effect.sync(() => db.close())
  )
  return {
    journal,
    db,
    query: (sql: (parts: string) => string) => Effect.sync(() => db.prepare(sql("sluice_part")).all())
  }
})

const inServer = Effect.gen(function* () {
  const [client, schema] = [yield* connect(server().url), newSchema()]
  const journal = yield* openWith(client, { schema })
  return {
    journal,
    query: (sql: (parts: string) => string) => client.unsafe(sql(`${quoteIdentifier(schema)}.sluice_part`))
  }
})

describe.each(["SQLite", "PostgreSQL"])("stored replies in %s", (kind) => {
  it.live("a reply that an earlier release stored by its step can still be read", () =>
    Effect.gen(function* () {
      const { journal, query } = kind === "SQLite" ? yield* inFile : yield* inServer
      yield* journal.own(() => {})
      const { key } = yield* journal.create(newRun("o-1"))
      yield* journal.send({ workflow: "Order", id: "o-1" }, { kind: "ask", name: "Ask", payload: "1", at: 1, id: "m" })
      const { n } = (yield* journal.asked(key, "Ask", "m"))!
      const reply = { seq: 0, n: 0, state: "Open", kind: "reply", name: String(n), value: "7", undo: false } as const
      yield* journal.commit({ run: key, seq: 0, taken: [n], parts: [reply] })
      yield* query((parts) => `update ${parts} set seq = 0, n = 0, life = null`)
      assert.strictEqual((yield* journal.asked(key, "Ask", "m"))?.reply, "7")
    })
  )
})

it.live("SQLite finds a signal and its reply through indexes instead of scanning tables", () =>
  Effect.map(inFile, ({ db }) => {
    const plan = db
      .prepare(`explain query plan ${statements.asked}`)
      .all()
      .map(({ detail }) => detail)
      .join("\n")
    assert.include(plan, "(run=? AND id=?)")
    assert.include(plan, "(run=? AND seq=? AND n=?)")
  })
)

// The reply's position is derived from that number, and must fit the journal's 32-bit columns.
it("a journal can store a reply to a signal whose serial number exceeds 32 bits", () => {
  const name = String(Number.MAX_SAFE_INTEGER)
  const { n, seq } = toStoredPart({ seq: 0, n: 0, state: "Open", kind: "reply", name, value: "7", undo: false })
  assert.isTrue(seq >= firstReplySeq && seq < 2 ** 31 && n < 2 ** 31)
})

class Account extends Workflow.durable("Account", { timeout: Infinity })
  .store({ count: Schema.Int }, { count: 0 })
  .signal("Count", Schema.Void, { reply: Schema.Int })
  .signal("Close")
  .state("Open", Schema.Void, ["Closed"])
  .exit("Closed")
  .start("Open") {}

const account = Account.implement({
  Open: Account.wait("Open", {
    Count: function* ({ stay, store }) {
      yield* store.update("count", (count) => count + 1)
      return stay(yield* store.get("count"))
    },
    Close: ({ to }) => to.Closed()
  })
})

// A reply is kept only for a signal with an id, so that a repeat of the signal gets the same reply.
it.live("a journal in browser storage does not accumulate replies to signals that were sent without an id", () => {
  let text: string | null = null
  const storage = {
    getItem: () => text,
    setItem: (_: string, written: string) => {
      text = written
    }
  }
  const waits = until(Durable.get(Account, "a"), ({ status }) => status === "waiting")
  const sizeAfter = (requests: number) =>
    Effect.gen(function* () {
      for (let n = 0; n < requests; n++) yield* Account.signal("a", "Count")
      yield* waits
      return text!.length
    })
  return Effect.gen(function* () {
    yield* Durable.start(Account, undefined, { id: "a" })
    const again = Account.signal("a", "Count", undefined, { id: "first" })
    assert.strictEqual(yield* again, 1)
    const early = yield* sizeAfter(10)
    // The last request may still be there. Each earlier one would add more than 200 characters.
    assert.isBelow(yield* sizeAfter(100), early + 400)
    assert.strictEqual(yield* again, 1)
  }).pipe(Effect.provide(Layer.provide(Durable.layer(account), MemoryJournal.inStorage(storage, "runs"))))
})
