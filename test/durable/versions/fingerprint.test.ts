/** The journal stores a fingerprint of each definition, so that Sluice can warn when a definition changes. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Redacted, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { Client } from "../../../src/durable/client/Client.ts"
import { fingerprintNoteName } from "../../../src/durable/journal/storedNames.ts"
import { describeChanges, fingerprint } from "../../../src/durable/versions/fingerprint.ts"
import { loadStoredGraphs } from "../../../src/operate/cli/storedGraphs.ts"
import { storedClient } from "../storedClient.ts"

const order = (payload: Schema.Codec<unknown, unknown>) =>
  Workflow.define("Order", { version: 2 })
    .signal("Approval", Schema.String)
    .store({ total: Schema.Number }, { total: 0 })
    .state("Charge", payload, ["Done"])
    .exit("Done", Schema.Void)
const charged = Schema.Struct({ sum: Schema.Number, at: Schema.Date })

/** Returns a fingerprint as it would be read back from a journal. */
const storedFingerprint = ({ graph }: { readonly graph: Parameters<typeof fingerprint>[0] }) =>
  JSON.parse(JSON.stringify(fingerprint(graph)))

describe("storing and comparing workflow definitions", () => {
  it("declaring the same states and fields in a different order does not change the fingerprint", () => {
    const other = Workflow.define("Order", { version: 2 })
      .exit("Done", Schema.Void)
      .state("Charge", Schema.Struct({ at: Schema.Date, sum: Schema.Number }), ["Done"])
      .store({ total: Schema.Number })
      .signal("Approval", Schema.String)
    expect(
      describeChanges(storedFingerprint(order(charged).start("Charge")), fingerprint(other.start("Charge").graph))
    ).toEqual([])
  })

  it("`describeChanges` lists every difference between two definitions", () => {
    const before = storedFingerprint(order(charged).start("Charge"))
    const sent = order(Schema.Struct({ sum: Schema.String, at: Schema.Date })).state("Send", Schema.Void, ["Charge"])
    expect(describeChanges(before, fingerprint(sent.start("Send").graph))).toEqual([
      "it starts at 'Send', not at 'Charge'",
      "the payload of 'Charge' changed",
      "'Send' is new"
    ])
    class Other extends Workflow.define("Order", { version: 2 })
      .failure(Schema.String)
      .signal("Approval", Schema.Number)
      .signal("Withdrawal", Schema.Void)
      .state("Charge", charged, ["Done", "Failed"])
      .exit("Done", Schema.Void)
      .exit("Failed", Schema.Void)
      .start("Charge") {}
    expect(describeChanges(before, fingerprint(Other.graph))).toEqual([
      "'Failed' is new",
      "the targets of 'Charge' changed",
      "the payload of signal 'Approval' changed",
      "signal 'Withdrawal' is new",
      "store key 'total' no longer exists",
      "the failures of the workflow changed"
    ])
  })

  // Older Sluice releases did not store the option.
  it("`describeChanges` does not report a signal's `early` option as changed if the stored definition lacks that option", () => {
    const { graph } = order(charged).signal("Skip", Schema.Void, { early: "drop" }).start("Charge")
    const older = { ...graph, signals: graph.signals.map(({ early: _, ...signal }) => signal) }
    expect(describeChanges(storedFingerprint({ graph: older }), fingerprint(graph))).toEqual([])
  })

  // That description is the fingerprint, which includes the schemas. The client lacks the workflow's source code.
  it.effect("a client can validate payloads using the schemas that are saved in the journal", () =>
    Effect.gen(function* () {
      const { graph } = Workflow.durable("Stock", { timeout: Infinity })
        .signal("Count", Schema.Record(Schema.NonEmptyString, Schema.Int))
        .state("Open", Schema.Struct({ by: Schema.String }), ["Pay"])
        .state("Pay", Schema.Struct({ card: Schema.Redacted(Schema.String) }), ["Closed"])
        .exit("Closed")
        .start("Open")
      const journal = make(new MemoryDatabase())
      yield* journal.note(fingerprintNoteName("Stock", 1), JSON.stringify(fingerprint(graph)))
      const { codecs } = yield* Effect.provide(storedClient("Stock"), Layer.succeed(Durable.Journal, journal))
      expect(codecs.signal("Count").decode('{"lamp":1}')).toEqual({ lamp: 1 })
      expect(codecs.payload("Open").decode('{"by":"Ada"}')).toEqual({ by: "Ada" })
      expect(() => codecs.payload("Open").decode('{"bye":"Ada"}')).toThrow("Missing key")
      expect(Redacted.isRedacted(codecs.payload("Pay").decode('{"card":"4711"}'))).toBe(true)
    })
  )

  it.effect(
    "`loadStoredGraphs` returns the newest version of a workflow whose definition is saved in the journal",
    () =>
      Effect.gen(function* () {
        const journal = make(new MemoryDatabase())
        for (const version of [1, 2, 3]) {
          const Stock = Workflow.durable("Stock", { version, timeout: Infinity })
            .state("Open", Schema.Void, ["Closed"])
            .exit("Closed")
          const { graph } = Stock.start("Open")
          yield* new Client(graph, journal, () => ({})).begin(undefined, {})
          if (version < 3)
            yield* journal.note(fingerprintNoteName("Stock", version), JSON.stringify(fingerprint(graph)))
        }
        expect(yield* loadStoredGraphs(journal)).toMatchObject([{ name: "Stock", version: 2 }])
      })
  )

  // A schema is compared only if both the old and the new fingerprint include it.
  it("`describeChanges` reports a change to the schema of a branch's result", () => {
    class Trip extends Workflow.durable("Trip", { timeout: Infinity })
      .state("Book", Schema.Void, ["Pack"])
      .state("Pack", Schema.Void, ["Done"])
      .exit("Done", Schema.Void)
      .start("Book") {}
    const trip = (hotel: Schema.Codec<unknown, unknown>, others: object, bag: Schema.Codec<unknown, unknown>) =>
      Trip.implement({
        Book: Trip.split("Book", { hotel: () => 1, flight: () => 2, car: () => 3 })
          .journal({ hotel, ...others } as never)
          .join(Join.all, ({ to }) => to.Pack()),
        Pack: Trip.forEach(
          "Pack",
          () => [1],
          () => 4
        )
          .journal(bag as never)
          .join(Join.all, ({ to }) => to.Done())
      })
    const before = storedFingerprint(trip(Schema.String, { flight: Schema.String }, Schema.String))
    const now = fingerprint(trip(Schema.Number, { car: Schema.String }, Schema.Number).graph)
    expect(describeChanges(before, now)).toEqual([
      "the value of branch 'hotel' of 'Book' changed",
      "the value of each item of 'Pack' changed"
    ])
    // Earlier releases fingerprinted only the definition, without its handlers.
    expect(describeChanges(storedFingerprint(Trip), now)).toEqual([])
    expect(describeChanges(now, storedFingerprint(Trip))).toEqual([])
  })
})
