/**
 * Tests journals that encode their data with a codec: what is hidden, what stays readable, and how keys are rotated.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { deflateRawSync, inflateRawSync } from "node:zlib"
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { encodedJournal } from "../../../src/durable/journal/encodedJournal.ts"
import { newRun, standing, to } from "./journal.ts"

class Diagnosis extends Workflow.durable("Diagnosis", { timeout: Infinity })
  .failure(Schema.Union([CompensationFailed, Schema.String]))
  .signal("Result", Schema.String)
  .store({ notes: Schema.String })
  .state("Examine", Schema.String, ["Await"])
  .state("Await", Schema.String, ["Tell"])
  .state("Tell", Schema.String, ["Told"])
  .exit("Told", Schema.Void)
  .start("Examine") {}

const diagnosis = Diagnosis.implement({
  Examine: Diagnosis.split("Examine", { blood: ({ payload }) => `${payload}, blood` })
    .journal({ blood: Schema.String })
    .join(Join.all, ({ results, to }) => to.Await(results.blood)),
  Await: Diagnosis.wait("Await", { Result: ({ signal, to }) => to.Tell(signal) }),
  Tell: ({ payload, store, to }) =>
    Effect.andThen(
      store.set("notes", payload),
      payload === "" ? Effect.succeed(to.Told()) : Effect.fail(`nobody is to know: ${payload}`)
    )
})

/** Executes a run in which every value contains the word "secret", and returns the run as `Durable.get` reports it. */
const examine = Effect.gen(function* () {
  yield* Durable.start(Diagnosis, "secret", { id: "d-1" })
  yield* Diagnosis.signal("d-1", "Result", "a secret result")
  yield* Effect.exit(Durable.wait(Diagnosis, "d-1", { unlessBlocked: true }))
  const operators = (yield* Durable.actions(Diagnosis, "d-1")).map(({ by }) => by)
  assert.deepStrictEqual(operators, ["a secret operator", "a secret operator"])
  return yield* Durable.get(Diagnosis, "d-1")
}).pipe(Effect.provideService(Durable.Operator, "a secret operator"), Effect.provide(Durable.layer(diagnosis)))

// The data includes payloads, signals, errors and the names of the people who operate on the run.
it.live("a journal's codec keeps a run's data from appearing as plain text in the SQLite file", () =>
  Effect.gen(function* () {
    const folder = yield* Effect.acquireRelease(
      Effect.sync(() => mkdtempSync(join(tmpdir(), "sluice-encoded-"))),
      (folder) => Effect.sync(() => rmSync(folder, { recursive: true }))
    )
    const textsWith = (name: string, codec?: SqliteJournal.Codec) =>
      Effect.gen(function* () {
        const filename = join(folder, name)
        const run = yield* Effect.provide(examine, SqliteJournal.layer({ filename, ...(codec && { codec }) }))
        assert.isTrue(run.state === "Tell" && run.payload === "a secret result")
        assert.match(run.reason!, /nobody is to know/)
        const files = readdirSync(folder).filter((file) => file.startsWith(name))
        return files.map((file) => readFileSync(join(folder, file), "latin1")).join("")
      })
    assert.match(yield* textsWith("plain.db"), /secret/)
    const codec = {
      encode: (text: string) => deflateRawSync(text).toString("base64"),
      decode: (text: string) => inflateRawSync(Buffer.from(text, "base64")).toString()
    }
    const text = yield* textsWith("encoded.db", codec)
    assert.match(text, /d-1/)
    assert.notMatch(text, /secret|nobody is to know/)
  })
)

it.effect(
  "an `encodedJournal` passes a write to the underlying journal once when the same Effect is executed twice",
  () =>
    Effect.gen(function* () {
      const memory = make()
      const called: Array<string> = []
      const counting: typeof memory = {
        ...memory,
        commit: (change) => {
          called.push("commit")
          return memory.commit(change)
        },
        revise: (change, from) => {
          called.push("revise")
          return memory.revise(change, from)
        },
        send: (run, message) => {
          called.push("send")
          return memory.send(run, message)
        }
      }
      const journal = encodedJournal(counting, { encode: (text) => text, decode: (text) => text })
      yield* journal.own(() => {})
      const { key } = yield* journal.create(newRun("o-1"))
      const writes: ReadonlyArray<Effect.Effect<unknown, Durable.JournalUnavailable>> = [
        journal.commit({ run: key, seq: 0, next: to("Charge") }),
        journal.revise({ run: key, seq: 1, standing: standing("paused") }, ["running"]),
        journal.send({ workflow: "Order", id: "o-1" }, { kind: "signal", name: "Go", payload: "1", at: 3000 })
      ]
      assert.deepStrictEqual(called, [])
      for (const write of writes) yield* Effect.andThen(write, write)
      assert.deepStrictEqual(called, ["commit", "revise", "send"])
    })
)

it.effect("a codec's key can be rotated repeatedly while runs are in progress, and older runs stay readable", () =>
  Effect.gen(function* () {
    const memory = new MemoryDatabase()
    /** The encoded text contains a colon, which is also the separator that follows a key's name. */
    const codecOf = (key?: string): SqliteJournal.Codec => ({
      key,
      encode: (text) => `${key}:${text}`,
      decode: (text) => {
        if (text.startsWith(`${key}:`)) return text.slice(`${key}:`.length)
        throw new Error("another key")
      }
    })
    const all = [codecOf(), codecOf("2025"), codecOf("2026")] as const
    for (const [n, latest] of all.entries()) {
      const codecs = [latest, ...all.slice(0, n).toReversed()] as const
      const journal = Layer.sync(Durable.Journal, () => encodedJournal(make(memory), codecs))
      const client = Layer.provide(Durable.client(Diagnosis), journal)
      yield* Effect.provide(Durable.start(Diagnosis, `${n}`, { id: `d-${n}` }), client)
      const found = yield* Effect.provide(
        Durable.list(Diagnosis),
        Layer.fresh(Layer.provide(Durable.layer(diagnosis), journal))
      )
      assert.deepStrictEqual(
        found.map(({ status }) => status),
        found.map(() => "waiting")
      )
    }
    assert.throws(
      () => SqliteJournal.layer({ filename: "x.db", codec: [codecOf("a:b"), codecOf("c"), codecOf("c")] }),
      /must have 1 to 32 letters.*'a:b'[\s\S]*two codecs have the `key` 'c': change one/
    )
    const misspelt = { id: "2027", ...codecOf() }
    assert.throws(
      () => SqliteJournal.layer({ filename: "x.db", codec: [misspelt, codecOf()] }),
      /each but the last needs a `key`/
    )
  })
)

it.effect("a run that the codec cannot decode is blocked, and resumes once the right codec is configured", () =>
  Effect.gen(function* () {
    const memory = new MemoryDatabase()
    const journalOf = (key: string) =>
      Layer.sync(Durable.Journal, () =>
        encodedJournal(make(memory), {
          encode: (text) => key + text,
          decode: (text) => {
            if (text.startsWith(key)) return text.slice(key.length)
            throw new Error("another key")
          }
        })
      )
    const client = Durable.client(Diagnosis)
    yield* Effect.provide(Durable.start(Diagnosis, "x", { id: "d-1" }), Layer.provide(client, journalOf("a")))
    const live = (key: string) => Layer.fresh(Layer.provide(Durable.layer(diagnosis), journalOf(key)))
    const statusWith = (key: string) =>
      Effect.provide(
        Effect.andThen(
          Effect.yieldNow,
          Effect.map(Durable.get(Diagnosis, "d-1"), ({ status }) => status)
        ),
        live(key)
      )
    assert.strictEqual(yield* statusWith("b"), "blocked")
    assert.strictEqual(yield* statusWith("a"), "waiting")
  })
)
