/**
 * Tests how operators see signals whose payloads cannot be decoded: over HTTP, in the dashboard, and through the
 * definitions stored in a journal.
 */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Result, Schema } from "effect"
import { HttpClient } from "effect/http"
import { HttpApi, HttpApiBuilder } from "effect/http-api"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Http from "sluice/http"
import * as Page from "sluice/page"
import { make } from "../../src/durable/backends/memory/MemoryJournal.ts"
import { readUnconsumedSignals } from "../../src/durable/client/unconsumedSignals.ts"
import { textCodec } from "../../src/durable/encoding/codecs.ts"
import { fingerprintNoteName } from "../../src/durable/journal/storedNames.ts"
import { fingerprint } from "../../src/durable/versions/fingerprint.ts"
import { formatUnconsumedSignals } from "../../src/operate/cli/describeRun.ts"
import { loadStoredGraph } from "../../src/operate/cli/storedGraphs.ts"
import { parsePayloadForm } from "../../src/operate/page/payloadFields.ts"
import { until } from "../durable/postgres.ts"
import { everything } from "../support/endpoints.ts"
import { invoices, sendJson } from "../support/invoices.ts"
import { send, served } from "./http/shop.ts"

const { Invoice, client, worker, workflow } = invoices(10)
const card = { number: "4242 4242", until: "31.12.2026" }

it.live("the HTTP API, the dashboard and the CLI show stored signals that could not be decoded", () => {
  class Api extends HttpApi.make("Invoices").add(Http.group(Invoice, { ...everything, path: "/invoices" })) {}
  const journal = make()
  const routes = Layer.merge(
    Layer.provide(HttpApiBuilder.layer(Api), Http.layer(Api, Invoice)),
    Page.layer({ workflows: [workflow], authorize: () => true })
  )
  const runs = worker(journal)
  return Effect.gen(function* () {
    expect((yield* send("POST", "/invoices/i/signals/Card", card)).status).toBe(400)
    yield* until(Durable.get(Invoice, "i"), ({ setAside }) => setAside?.length === 2)
    expect((yield* send("GET", "/invoices/i")).body).toMatchObject({
      setAside: [
        { signal: "Pay", payload: "<b>ten", reason: "Expected number", at: expect.any(String) },
        { signal: "Card", payload: "<redacted>", reason: "its payload does not match its schema" }
      ]
    })
    const page = yield* Effect.flatMap(HttpClient.get("/runs/Invoice/i"), ({ text }) => text)
    expect(page).toMatch(/Signals set aside.*Pay.*ten.*Expected number.*Card/s)
    expect(page).not.toMatch(/4242 4242|<b>ten/)
    const stored = (yield* loadStoredGraph(journal, "Invoice", 1))!
    const shown = yield* readUnconsumedSignals(journal, stored, (yield* journal.find("Invoice", "i"))!)
    expect(formatUnconsumedSignals(shown).map((line) => line.replace(/^ +\S+ +/, ""))).toEqual([
      'signal Pay set aside  "<b>ten"  Expected number',
      "signal Card set aside  <redacted>  its payload does not match its schema"
    ])
  }).pipe(Effect.provide(Layer.provideMerge(served(Layer.provide(routes, runs)), runs)), (test) =>
    Effect.provide(Durable.start(Invoice, [], { id: "i" }), client(journal)).pipe(
      Effect.andThen(sendJson(journal, "Pay", "<b>ten")),
      Effect.andThen(sendJson(journal, "Card", card)),
      Effect.andThen(test)
    )
  )
})

/** Returns a signal's declaration as the CLI rebuilds it from the journal. */
const storedSignal = (payload: Schema.Codec<unknown, unknown>) =>
  Effect.gen(function* () {
    const { graph } = Workflow.durable("Any", { timeout: Infinity })
      .signal("Go", payload)
      .state("Open", Schema.Void, ["Open"])
      .start("Open")
    const journal = make()
    yield* journal.note(fingerprintNoteName("Any", 1), JSON.stringify(fingerprint(graph)))
    return (yield* loadStoredGraph(journal, "Any", 1))!.signals[0]!
  })

class Term extends Schema.Class<Term>("Term")({ until: Schema.Date }) {}

const [day, typo] = ["2026-12-31T00:00:00.000Z", "31.12.2026"]
const at = (until: string) => ({ until })
const Either = Schema.Union([
  Schema.TaggedStruct("Day", { until: Schema.Date }),
  Schema.TaggedStruct("Text", { until: Schema.String })
])

it.effect.each<readonly [string, Schema.Codec<unknown, unknown>, unknown, unknown]>([
  ["Date", Schema.Date, day, typo],
  ["DateFromString", Schema.DateFromString, day, typo],
  ["DateTimeUtc", Schema.DateTimeUtc, day, typo],
  ["DateTimeUtcFromString", Schema.DateTimeUtcFromString, day, typo],
  ["DateTimeZoned", Schema.DateTimeZoned, "2026-12-31T00:00:00.000+01:00[Europe/Berlin]", typo],
  ["TimeZoneNamed", Schema.TimeZoneNamed, "Europe/Berlin", "Berlin"],
  ["BigDecimal", Schema.BigDecimal, "1.50", "1,50"],
  ["FiniteFromString", Schema.FiniteFromString, "1.50", "1,50"],
  ["URL", Schema.URL, "https://example.com", "example.com"],
  ["DurationFromString", Schema.DurationFromString, "2 days", "two days"],
  ["Uint8ArrayFromHex", Schema.Uint8ArrayFromHex, "ff", "fg"],
  ["a class", Term, at(day), at(typo)],
  ["an optional field", Schema.Struct({ until: Schema.optional(Schema.Date) }), {}, at(typo)],
  ["null or a date", Schema.NullOr(Schema.Date), null, typo],
  ["a list", Schema.Array(Term), [at(day)], [at(day), at(typo)]],
  ["a tuple", Schema.Tuple([Schema.String, Schema.Date]), [typo, day], [day, typo]],
  ["a record", Schema.Record(Schema.String, Schema.Date), at(day), at(typo)],
  ["an Option", Schema.Option(Schema.Date), { _tag: "None" }, { _tag: "Some", value: typo }],
  ["a union", Either, { _tag: "Text", until: typo }, { _tag: "Day", until: typo }]
])(
  "after a signal's schema is stored in the journal and loaded again, it still accepts a valid payload and rejects an invalid one (schema: %s)",
  ([, schema, good, bad]) =>
    Effect.gen(function* () {
      const codec = textCodec((yield* storedSignal(schema)).payload)
      for (const { decode } of [codec, textCodec(schema)]) {
        expect(() => decode(JSON.stringify(good))).not.toThrow()
        expect(() => decode(JSON.stringify(bad))).toThrow(/Expected a/)
      }
      expect(JSON.parse(codec.encode(codec.decode(JSON.stringify(good))))).toEqual(good)
    })
)

it.effect.each<readonly [string, Schema.Codec<unknown, unknown>]>([
  ["a date or a string", Schema.Union([Schema.Date, Schema.String])],
  ["any number", Schema.NumberFromString],
  ["a date with a default", Schema.Date.pipe(Schema.catchDecoding(() => Effect.succeedSome(new Date(0))))]
])("saving a signal's schema in the journal does not make a lenient schema stricter (schema: %s)", ([, schema]) =>
  Effect.map(storedSignal(schema), ({ payload }) => {
    expect(() => textCodec(schema).decode(JSON.stringify(typo))).not.toThrow()
    expect(textCodec(payload).decode(JSON.stringify(typo))).toBe(typo)
  })
)

// The form is checked against the schema stored in the journal, without the workflow's code.
it.effect("a signal's dashboard form shows an error on the field with an invalid date", () =>
  Effect.map(storedSignal(Schema.Struct({ until: Schema.Date })), (signal) => {
    const read = parsePayloadForm(signal, new URLSearchParams({ "payload.until": typo }))
    expect(Result.isFailure(read) && [...read.failure.issues]).toEqual([
      ["until", expect.stringMatching(/^Expected a day, or a date and a time/)]
    ])
  })
)
