/**
 * Checks that a codec covers every kind of stored data. The test's run has a secret in each kind, and is parked,
 * resumed and rolled back.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Logger, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { encodedJournal } from "../../../src/durable/journal/encodedJournal.ts"
import { Bank } from "../Bank.ts"
import { Failure } from "../worker/office.ts"
import { newRun } from "./journal.ts"

const codec: SqliteJournal.Codec = {
  encode: (text) => Buffer.from(text).toString("hex"),
  decode: (text) => Buffer.from(text, "hex").toString()
}

class Fee extends Workflow.durable("Fee", { timeout: Infinity })
  .failure(Failure)
  .state("Take", Schema.String, ["Taken"])
  .exit("Taken")
  .start("Take") {}

class Payouts extends Workflow.durable("Payouts", { timeout: Infinity })
  .failure(Failure)
  .store({ lines: Schema.Array(Schema.String), last: Schema.String }, { lines: ["x".repeat(2000)] })
  .event("Line", Schema.String, { keep: "all" })
  .signal("Note", Schema.String)
  .state("Pay", Schema.String, ["Fees"])
  .state("Fees", Schema.String, ["Done"])
  .exit("Done")
  .start("Pay") {}

const kinds = [
  "input",
  "item",
  "field",
  "name",
  "unfinished",
  "result",
  "event",
  "append",
  "value",
  "error",
  "payload",
  "caller",
  "child",
  "signal",
  "start",
  "reason"
]

const layerOf = (bank: Bank) => {
  const fee = Fee.implement({
    Take: Fee.forEach(
      "Take",
      () => [0],
      (c) => bank.pay("fee", c),
      { name: () => "secret_name" }
    )
      .journal(Schema.Void)
      .undo(bank.refund)
      .join(Join.all, ({ to }) => to.Taken())
  })
  const payouts = Payouts.implement({
    Pay: Payouts.forEach(
      "Pay",
      () => ["secret_item", { iban: "secret_field" }, "secret_unfinished"],
      function* (c) {
        yield* bank.pay(String(c.index), c)
        yield* c.emit.Line("secret_event")
        if (c.index === 2) yield* Effect.fail("secret_error")
        yield* c.store.append("lines", "secret_append")
        yield* c.store.set("last", "secret_value")
        return "secret_result"
      }
    )
      .policy((item) => item.retry({ times: 1, delay: "1 hour" }))
      .journal(Schema.String)
      .undo(bank.refund)
      .join(Join.allSettled, ({ to }) => to.Fees("secret_payload")),
    Fees: Payouts.forEach(
      "Fees",
      () => ["secret_caller"],
      Workflow.call(Fee, () => "secret_child"),
      // A child's id contains the name of its item, and ids are not encoded.
      { name: () => "fee" }
    ).join(Join.all, ({ to }) => Effect.as(Effect.fail("secret_reason"), to.Done()))
  })
  return Layer.provide(Durable.layer(payouts), Durable.layer(fee))
}

it.effect.each([
  ["none, for comparison", {}, kinds],
  ["configured", { codec }, []]
] as const)(
  "configuring a codec keeps a run's data from appearing as plain text in the SQLite file (codec: %s)",
  ([, options, expected]) =>
    Effect.gen(function* () {
      const folder = mkdtempSync(join(tmpdir(), "sluice-encoded-"))
      yield* Effect.addFinalizer(() => Effect.sync(() => rmSync(folder, { recursive: true })))
      const bank = new Bank()
      const asClient = Effect.provide(Durable.client(Payouts))
      // Read the files while the journal is open, because the write-ahead log then still contains deleted rows.
      const bytes = yield* Effect.gen(function* () {
        const id = yield* asClient(Durable.start(Payouts, "secret_input"))
        yield* Durable.work(layerOf(bank))
        yield* TestClock.adjust("1 hour")
        yield* Durable.work(layerOf(bank))
        expect((yield* asClient(Durable.get(Payouts, id))).reason).toContain("secret_reason")
        yield* asClient(Durable.cancel(Payouts, id))
        yield* Durable.work(layerOf(bank))
        const signal = { signal: "Note", payload: "secret_signal", start: { input: "secret_start" } } as const
        yield* asClient(Effect.repeat(Durable.signal(Payouts, "other", signal), { times: 1 }))
        return readdirSync(folder)
          .map((name) => readFileSync(join(folder, name), "latin1"))
          .join()
      }).pipe(
        Effect.provide([SqliteJournal.layer({ filename: join(folder, "runs.db"), ...options }), Logger.layer([])])
      )
      expect(kinds.filter((kind) => bytes.includes(`secret_${kind}`))).toEqual(expected)
      bank.check()
    })
)

it.effect(
  "a journal with a codec can read the names of `forEach` items that earlier Sluice releases stored unencoded",
  () =>
    Effect.gen(function* () {
      const plain = make()
      const journal = encodedJournal(plain, codec)
      yield* journal.own(() => {})
      const { key: run } = yield* journal.create(newRun("o-1"))
      const [old, ...added] = ["DE89", "DE90", "encoded:", "a\nb"].map(
        (name, n) => ({ seq: 0, n, state: "Pay", kind: "item", name, value: "{}", undo: true }) as const
      )
      yield* plain.commit({ run, seq: 0, parts: [{ ...old!, value: `encoded:${codec.encode("{}")}` }] })
      yield* journal.commit({ run, seq: 0, parts: added })
      expect((yield* journal.find("Order", "o-1"))?.parts).toMatchObject([old, ...added])
    })
)
