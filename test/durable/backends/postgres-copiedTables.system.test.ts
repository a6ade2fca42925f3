/** Tests a journal whose tables another tool has copied, emptied or dropped. */
import { describe, expect, it } from "@effect/vitest"
import { Effect } from "effect"
import { quoteIdentifier, quoteLiteral } from "../../../src/durable/backends/postgres/quoting.ts"
import type { Journal, NewMessage } from "../../../src/durable/journal/Journal.ts"
import { newRun } from "../journal/journal.ts"
import { connect, newSchema, openIn, openWith, serverOfTests } from "../postgres.ts"

const server = serverOfTests()

const { workflow } = newRun("o-1")

const send = (journal: Journal, id: string, more: Partial<NewMessage> = {}) =>
  journal.send({ workflow, id: "o-1" }, { kind: "signal", name: "Go", payload: `"${id}"`, at: 1, id, ...more })

/** An open journal with 20 runs, and 20 signals that were sent in transactions. */
const filled = Effect.gen(function* () {
  const [schema, client] = [newSchema(), yield* connect(server().url)]
  const journal = yield* openWith(client, { schema })
  const prefix = `${quoteIdentifier(schema)}.sluice_`
  for (let i = 1; i <= 20; i++) {
    yield* journal.create(newRun(`o-${i}`))
    yield* client.withTransaction(send(journal, `old-${i}`))
  }
  const loseSequences = Effect.forEach(["run", "message", "process", "todo"], (table) =>
    client.unsafe(`select setval(pg_get_serial_sequence(${quoteLiteral(prefix + table)}, 'n'), 1, false)`)
  )
  const lastPayload = Effect.map(journal.inbox([1]), (inbox) => inbox.at(-1)?.payload)
  return { client, journal, lastPayload, loseSequences, prefix, schema }
})

const reasonOf = <A, E, R>(effect: Effect.Effect<A, E, R>) => Effect.map(Effect.flip(effect), String)

describe("tables that were copied without their sequences", () => {
  it.live("are repaired on opening, even if one jump is not enough", () =>
    Effect.gen(function* () {
      const { client, lastPayload, loseSequences, prefix, schema } = yield* filled
      yield* client.unsafe(`insert into ${prefix}message (n, run, kind, name, payload, at) overriding system value
        values (1000000, 1, 'signal', 'Go', '1', 1)`)
      yield* loseSequences
      const journal = yield* openWith(client, { schema })
      yield* client.withTransaction(send(journal, "new"))
      expect(yield* lastPayload).toBe('"new"')
      expect((yield* journal.create(newRun("new"))).key).toBeGreaterThan(20)
    })
  )

  for (const isWorker of [false, true])
    for (const isNumberFree of [false, true])
      it.live(
        `reject the messages of a ${isWorker ? "worker" : "client"} that stayed up, if their numbers are ${isNumberFree ? "free" : "taken"}`,
        () =>
          Effect.gen(function* () {
            const { client, journal, lastPayload, loseSequences, prefix } = yield* filled
            if (isWorker) yield* journal.own(() => {})
            if (isNumberFree) yield* client.unsafe(`delete from ${prefix}message where n < 20`)
            for (const more of [{}, { by: '"ann"' }, { kind: "cancel" }, { start: newRun("o-1") }] as const) {
              yield* loseSequences
              expect(yield* reasonOf(send(journal, "new", more))).toContain("sequences are behind its tables")
              expect(yield* reasonOf(client.withTransaction(send(journal, "new", more)))).toContain(
                "sequences are behind its tables"
              )
            }
            expect(yield* lastPayload).toBe('"old-20"')
            expect(yield* send(journal, "old-20")).toEqual({ _tag: "Known" })
          })
      )

  it.live("can be read by a role that may not repair them, but reject its signals", () =>
    Effect.gen(function* () {
      const { client, loseSequences, schema } = yield* filled
      yield* client.unsafe("create role shop login")
      yield* client.unsafe(`grant usage on schema ${quoteIdentifier(schema)} to shop`)
      yield* client.unsafe(
        `grant select, insert, update, delete on all tables in schema ${quoteIdentifier(schema)} to shop`
      )
      yield* loseSequences
      const journal = yield* openIn(server().url.replace("//postgres", "//shop"), { schema })
      expect(yield* journal.inbox([1])).toHaveLength(20)
      expect(yield* reasonOf(send(journal, "new"))).toContain("sequences are behind its tables")
      yield* openWith(client, { schema })
      expect((yield* send(journal, "new"))._tag).toBe("Sent")
    })
  )

  it.live("store each run whose start succeeds", () =>
    Effect.gen(function* () {
      const { client, journal, loseSequences, prefix } = yield* filled
      for (const run of [newRun("plain"), { ...newRun("latest"), queue: "q", wakeAt: 1, latest: true }]) {
        yield* loseSequences
        expect(yield* reasonOf(client.withTransaction(journal.create(run)))).toContain("sequences")
        expect((yield* journal.create(run)).key).toBe((yield* journal.find(workflow, run.id))?.key)
      }
      for (const rows of ["run where n = 2", "step where run = 2", "tag where run = 2"])
        yield* client.unsafe(`delete from ${prefix}${rows}`)
      yield* loseSequences
      const batch = Effect.forEach(["a", "b"], (id) => journal.create(newRun(id)), { concurrency: 2 })
      expect(yield* Effect.flip(batch)).toMatchObject({ mayBeDone: true })
    })
  )
})

describe("an error advises no upgrade if", () => {
  it.live("all tables were emptied", () =>
    Effect.gen(function* () {
      const { client, journal, prefix, schema } = yield* filled
      yield* client.unsafe(`truncate ${prefix}migration, ${prefix}note`)
      for (const reason of [yield* reasonOf(send(journal, "new")), yield* reasonOf(openWith(client, { schema }))]) {
        expect(reason).toContain("sluice_migration is empty")
        expect(reason).not.toContain("upgrade")
      }
    })
  )

  it.live("row-level security hides the rows, which it names before it advises dropping anything", () =>
    Effect.gen(function* () {
      const { client, prefix, schema } = yield* filled
      yield* client.unsafe("create role guarded login")
      yield* client.unsafe(`grant usage on schema ${quoteIdentifier(schema)} to guarded`)
      yield* client.unsafe(
        `grant select, insert, update, delete on all tables in schema ${quoteIdentifier(schema)} to guarded`
      )
      yield* client.unsafe(`alter table ${prefix}migration enable row level security`)
      const reason = yield* reasonOf(openIn(server().url.replace("//postgres", "//guarded"), { schema }))
      expect(reason).toMatch(/row-level security.*drop/)
      expect(reason).not.toContain("upgrade")
    })
  )

  it.live("a table was dropped", () =>
    Effect.gen(function* () {
      const { client, journal, prefix } = yield* filled
      yield* client.unsafe(`drop table ${prefix}message`)
      const reason = yield* reasonOf(send(journal, "new"))
      expect(reason).toContain("tables were dropped")
      expect(reason).not.toContain("upgrade")
    })
  )
})
