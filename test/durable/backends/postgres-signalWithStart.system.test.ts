/** Tests lists, streams and signals with `start` on PostgreSQL, including their interaction with open transactions. */
import { describe, expect, it } from "@effect/vitest"
import { Cause, Effect, Fiber, Latch, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { encodedJournal } from "../../../src/durable/journal/encodedJournal.ts"
import { long } from "../../support/long.ts"
import { testStarts } from "../client/talk.ts"
import { testConversations } from "../journal/conversations.ts"
import { newRun, standing } from "../journal/journal.ts"
import { connect, newSchema, openWith, postgresJournal, serverOfTests, until } from "../postgres.ts"

const server = serverOfTests()
const inServer = postgresJournal(() => server().url)

testConversations("PostgresJournal", inServer)
describe("signals that start a run if none is active", () => testStarts(inServer))

long.describe("with a codec", () => {
  const codec = { encode: (text: string) => `<${text}>`, decode: (text: string) => text.slice(1, -1) }
  testConversations(
    "PostgresJournal",
    Effect.map(
      inServer,
      Effect.map((journal) => encodedJournal(journal, codec))
    )
  )
})

describe("starting runs by signal in transactions", () => {
  const begun = Effect.gen(function* () {
    const sql = yield* connect(server().url)
    const journal = yield* openWith(sql, { schema: newSchema() })
    yield* journal.own(() => {})
    const { key } = yield* journal.create(newRun("o"))
    const send = (n: number, id = "o") => {
      const start = newRun(id, { input: `${n}`, wakeAt: 1000 })
      return journal.send({ workflow: "Order", id }, { kind: "signal", name: "Say", payload: `${n}`, at: 1000, start })
    }
    const leaveOpen = Effect.fnUntraced(function* (n: number, id?: string) {
      const [called, ended] = [Latch.makeUnsafe(), Latch.makeUnsafe()]
      const fiber = yield* Effect.forkScoped(sql.withTransaction(Effect.all([send(n, id), called.open, ended.await])))
      yield* Effect.raceFirst(called.await, Fiber.join(fiber))
      return { commit: Effect.andThen(ended.open, Fiber.join(fiber)), rollback: Fiber.interrupt(fiber) }
    })
    const end = journal.commit({ run: key, seq: 0, standing: standing("done"), hasWaited: true })
    const next = Effect.map(
      until(journal.take({ Order: [1] }, 5000, 10), ({ length }) => length > 0),
      (runs) => runs.map(({ inbox, input }) => `${input}: ${inbox.map(({ payload }) => payload)}`)
    )
    const someoneWaits = until(sql`select from pg_locks where not granted`, ({ length }) => length > 0)
    return { journal, key, send, leaveOpen, end, next, someoneWaits }
  })

  // The signals have the `start` option. One sender's transaction is still open when the old run ends.
  it.live.each([
    ["commit", "1: 1,2"],
    ["rollback", "2: 2"]
  ] as const)(
    "a signal starts a new run if the existing run ends without handling the signal (outcome of a concurrent transaction: %s)",
    ([outcome, expected]) =>
      Effect.gen(function* () {
        const { end, journal, key, leaveOpen, next, send } = yield* begun
        const open = yield* leaveOpen(1)
        yield* send(2)
        expect(yield* end).toBe("Written")
        yield* open[outcome]
        yield* journal.remove([key])
        expect(yield* next).toEqual([expected])
      })
  )

  // The competing signal also has the `start` option, and is sent from outside the transaction.
  // The second signal waits for the transaction of the first.
  it.live.each([
    ["o", "commit", "1: 1,2"],
    ["o", "rollback", "2: 2"],
    ["new", "commit", "1: 1,2"],
    ["new", "rollback", "2: 2"]
  ] as const)(
    "two concurrent signals to the same id start one run (id and outcome of the first sender's transaction: '%s', %s)",
    ([id, outcome, expected]) =>
      Effect.gen(function* () {
        const { end, journal, leaveOpen, next, send, someoneWaits } = yield* begun
        yield* end
        const open = yield* leaveOpen(1, id)
        const other = yield* Effect.forkScoped(send(2, id))
        yield* someoneWaits
        const cancelled = yield* journal.send(
          { workflow: "Order", id },
          { kind: "cancel", name: "", payload: "null", at: 0 }
        )
        expect(cancelled._tag).toBe(id === "o" ? "Ended" : "NotFound")
        yield* open[outcome]
        yield* Fiber.join(other)
        expect(yield* next).toEqual([expected])
      })
  )

  it.live("a signal is rejected if it would start a run whose id is too long for PostgreSQL", () =>
    Effect.gen(function* () {
      const { send } = yield* begun
      expect(Cause.pretty(yield* Effect.flip(Effect.sandbox(send(1, "x".repeat(2501)))))).toContain("id has 2501 bytes")
    })
  )
})

describe("characters outside the database's encoding", () => {
  class Chat extends Workflow.durable("Chat", { timeout: Infinity })
    .store({ lines: Schema.Array(Schema.String) }, { lines: [] })
    .signal("Say", Schema.String, { reply: Schema.Void, early: "keep" })
    .state("Listen", Schema.Void, ["Done"])
    .exit("Done")
    .start("Listen") {}
  const lines = Array.from({ length: 6 }, (_, n) => `${n} \\u00e4 \ud83d ${"€🙂".repeat(400)}`)

  // Two processes add the strings to the same list in a run's store.
  it.live.each(["append", "update"] as const)(
    "a workflow can save and read back strings that the database's encoding cannot represent (method: `store.%s`)",
    (how) =>
      Effect.gen(function* () {
        const chat = Chat.implement({
          Listen: Chat.wait("Listen", {
            *Say({ signal, stay, store }) {
              yield* how === "append" ? store.append("lines", signal) : store.update("lines", (all) => [...all, signal])
              return stay(undefined)
            }
          }).after("1 day", ({ to }) => to.Done())
        })
        const pathname = `latin_${how}`
        yield* (yield* connect(server().url)).unsafe(`create database ${pathname} encoding 'LATIN1' template template0`)
        const sql = yield* connect(Object.assign(new URL(server().url), { pathname }).href)
        const process = Effect.map(openWith(sql, { schema: "chats" }), (journal) =>
          Effect.provide(Layer.provide(Durable.layer(chat), Layer.succeed(Durable.Journal, journal)))
        )
        const [here, there] = [yield* process, yield* process]
        yield* here(Durable.start(Chat, undefined, { id: "c" }))
        for (const [n, line] of lines.entries()) yield* (n === 3 ? there : here)(Chat.signal("c", "Say", line))
        expect((yield* here(Durable.get(Chat, "c"))).store.lines?.map((line) => lines.indexOf(line))).toEqual([
          0, 1, 2, 3, 4, 5
        ])
        expect(yield* sql`select n from chats.sluice_append`).toHaveLength(5)
      })
  )
})
