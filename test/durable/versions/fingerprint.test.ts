/** Fingerprint of a definition in a journal, and the warning when it has changed. */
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

/** A fingerprint as it comes back from a journal. */
const kept = ({ graph }: { readonly graph: Parameters<typeof fingerprint>[0] }) =>
  JSON.parse(JSON.stringify(fingerprint(graph)))

describe("the fingerprint of a definition", () => {
  it("is the same for the same table, in whatever order that is written", () => {
    const other = Workflow.define("Order", { version: 2 })
      .exit("Done", Schema.Void)
      .state("Charge", Schema.Struct({ at: Schema.Date, sum: Schema.Number }), ["Done"])
      .store({ total: Schema.Number })
      .signal("Approval", Schema.String)
    expect(describeChanges(kept(order(charged).start("Charge")), fingerprint(other.start("Charge").graph))).toEqual([])
  })

  it("says what has changed", () => {
    const before = kept(order(charged).start("Charge"))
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

  it("counts as the same when it says that a signal is dropped, which older releases have not written", () => {
    const { graph } = order(charged).signal("Skip", Schema.Void, { early: "drop" }).start("Charge")
    const older = { ...graph, signals: graph.signals.map(({ early: _, ...signal }) => signal) }
    expect(describeChanges(kept({ graph: older }), fingerprint(graph))).toEqual([])
  })

  it.effect("lets a program without the definition check what a user enters", () =>
    Effect.gen(function* () {
      const { graph } = Workflow.define("Stock")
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

  it.effect("of the latest version that has one stands for later versions, too", () =>
    Effect.gen(function* () {
      const journal = make(new MemoryDatabase())
      for (const version of [1, 2, 3]) {
        const Stock = Workflow.define("Stock", { version }).state("Open", Schema.Void, ["Closed"]).exit("Closed")
        const { graph } = Stock.start("Open")
        yield* new Client(graph, journal, () => ({})).begin(undefined, {})
        if (version < 3) yield* journal.note(fingerprintNoteName("Stock", version), JSON.stringify(fingerprint(graph)))
      }
      expect(yield* loadStoredGraphs(journal)).toMatchObject([{ name: "Stock", version: 2 }])
    })
  )

  it("says of which branches and items a journal has other values, but for those of older releases", () => {
    class Trip extends Workflow.define("Trip")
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
    const before = kept(trip(Schema.String, { flight: Schema.String }, Schema.String))
    const now = fingerprint(trip(Schema.Number, { car: Schema.String }, Schema.Number).graph)
    expect(describeChanges(before, now)).toEqual([
      "the value of branch 'hotel' of 'Book' changed",
      "the value of each item of 'Pack' changed"
    ])
    // Releases before have written the fingerprint of the definition alone.
    expect(describeChanges(kept(Trip), now)).toEqual([])
    expect(describeChanges(now, kept(Trip))).toEqual([])
  })
})
