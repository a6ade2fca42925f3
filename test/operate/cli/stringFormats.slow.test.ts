/** Without the application's module, the CLI checks a signal against the description that a service has left in the journal. */
import { toStandardJsonSchema } from "@valibot/to-json-schema"
import { type } from "arktype"
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as v from "valibot"
import { expect, it } from "vitest"
import * as z from "zod"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { decodeArgument, formatSchemaError } from "../../../src/operate/cli/jsonArguments.ts"
import { loadStoredGraph } from "../../../src/operate/cli/storedGraphs.ts"

/** Returns a function that gives the CLI's objection to a value of `schema`, if it has one. */
const describedInJournal = async (schema: unknown) => {
  // The test only needs the stored description, so the schema's type does not matter.
  const Visit = Workflow.durable("Visit", { timeout: Infinity })
    .signal("Book", schema as z.ZodString)
    .state("Wait", z.void(), ["Booked"])
    .exit("Booked")
    .start("Wait")
  const visit = Visit.implement({ Wait: Visit.wait("Wait", { Book: ({ to }) => to.Booked() }) })
  const journal = make(new MemoryDatabase())
  await Effect.runPromise(Durable.work(Layer.provide(Durable.layer(visit), Layer.succeed(Durable.Journal, journal))))
  const graph = await Effect.runPromise(loadStoredGraph(journal, "Visit", 1))
  return (value: unknown) => {
    try {
      decodeArgument(graph!.signals[0]!.payload, JSON.stringify(value))
      return undefined
    } catch (error) {
      return formatSchemaError(error)
    }
  }
}

it.each([
  ["z.iso.date", z.iso.date(), ["2027-03-04"], ["04.03.2027", "03/04/2027", "2027-3-4", "2027-13-01", ""]],
  [
    "z.iso.datetime",
    z.iso.datetime({ offset: true }),
    ["2027-03-04T10:30:00+01:00"],
    ["04.03.2027 10:30", "2027/03/04"]
  ],
  ["z.iso.duration", z.iso.duration(), ["PT30M", "P1W", "PT0,5S"], ["30 minutes"]],
  ["z.email", z.email(), ["ada@example.com", "Ada@Example.com"], ["ada", "ada@"]],
  ["z.url", z.url(), ["https://example.com/a b", "mailto:ada@example.com"], ["example.com"]],
  ["z.guid", z.guid(), ["9B1DEB4D-3B7D-0BAD-0BDD-2B0D7B3DCB6D"], ["9b1deb4d"]],
  ["z.ulid", z.ulid(), ["01ARZ3NDEKTSV4RRFFQ69G5FAV"], ["17"]],
  ["z.ipv4", z.ipv4(), ["10.0.0.1"], ["localhost"]],
  ["z.ipv6", z.ipv6(), ["::", "::1", "fe80::1"], ["10.0.0.1"]],
  ["z.cidrv4", z.cidrv4(), ["10.0.0.0/8"], ["10.0.0.0"]],
  ["z.cidrv6", z.cidrv6(), ["fd00::/8"], ["fd00::"]],
  ["z.e164", z.e164(), ["+14155550100"], ["(415) 555-0100"]],
  ["z.hostname", z.hostname(), ["db-1.example.com"], ["https://example.com"]],
  ["z.hex", z.hex(), ["", "c0FFee"], ["0xff"]],
  ["z.base64", z.base64(), ["", "aGk+/w=="], ["hi!"]],
  ["z.base64url", z.base64url(), ["aGk-_w"], ["aGk+/w"]],
  ["z.jwt", z.jwt(), ["eyJhbGciOiJIUzI1NiJ9.e30.c2ln"], ["token"]],
  ["ArkType's ISO date", type("string.date.iso"), ["2027", "2027-03-04", "2027-W09"], ["04.03.2027"]]
] as const)(
  "the CLI accepts a signal's payload only if the payload has the required string format (string format: %s)",
  async (_, schema, valid, invalid) => {
    const objectionTo = await describedInJournal(schema)
    for (const value of valid) {
      expect(await schema["~standard"].validate(value), value).toHaveProperty("value")
      expect(objectionTo(value), value).toBeUndefined()
    }
    for (const value of invalid) expect(objectionTo(value), value).toMatch(/^Expected (?!.*RegExp)/)
  }
)

// Each schema advertises a format, but also accepts some strings that do not have it.
it.each([
  ["a preprocessor", z.preprocess((host) => `https://${host}`, z.url()), "example.com"],
  [
    "`overwrite`",
    z
      .string()
      .overwrite((phone) => phone.replaceAll(" ", ""))
      .e164(),
    "+49 30 123456"
  ],
  ["coercion", z.coerce.date(), "2027-03-04"],
  ["`catch`", z.iso.date().catch("2027-01-01"), "soon"],
  ["a format that is only metadata", z.string().meta({ format: "duration" }), "5 minutes"],
  ["a custom `duration`", z.stringFormat("duration", (text) => /^\d+[mh]$/.test(text)), "30m"],
  ["a custom `hex`", z.stringFormat("hex", /^0x[\da-f]+$/), "0xff"],
  ["a custom `hostname`", z.stringFormat("hostname", (text) => text !== ""), "db_1"],
  ["a custom `url`, as a check", z.string().check(z.stringFormat("url", (text) => text.startsWith("/"))), "/home"],
  ["an annotation of Effect", Schema.String.annotate({ format: "time" }), "9:30"],
  ["Valibot's `fallback`", toStandardJsonSchema(v.fallback(v.pipe(v.string(), v.isoDate()), "2027-01-01")), "soon"]
] as const)(
  "the CLI is no stricter than the workflow's schema about string formats such as URL (schema feature: %s)",
  async (_, schema, value) => {
    expect((await describedInJournal(schema))(value)).toBeUndefined()
  }
)

it("a malformed string nested in a payload is reported with its path and an example of the expected format", async () => {
  const objectionTo = await describedInJournal(z.object({ days: z.array(z.iso.date().nullable()) }))
  expect(objectionTo({ days: [null, "04.03.2027"] })).toMatch(/a date such as 2027-03-04.*"days"\]\[1\]/)
})

it("a custom format with a name of its own does not turn off the checks of other formats", async () => {
  const objectionTo = await describedInJournal(z.object({ sku: z.stringFormat("sku", /^S/), day: z.iso.date() }))
  expect(objectionTo({ sku: "S1", day: "04.03.2027" })).toMatch(/a date such as/)
})
