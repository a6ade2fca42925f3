/** `payloadLimit` rejects a huge value before it is encoded, and never rejects a value whose JSON would fit. */
import { type } from "arktype"
import { Chunk, HashMap, HashSet, Layer, Option, Result, Schema, SchemaTransformation } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { open } from "sluice/promise"
import * as v from "valibot"
import { describe, expect, it, vi } from "vitest"
import * as z from "zod"
import { toEffectSchema } from "../../../src/core/graph/standardSchema/convert.ts"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { textCodec } from "../../../src/durable/encoding/codecs.ts"
import { minEncodedSize } from "../../../src/durable/encoding/minEncodedSize.ts"
import { patiently } from "../../operate/outage.ts"

/** Its JSON would have terabytes, so a test that encodes it does not end. */
let halves: unknown = [1]
for (let level = 0; level < 40; level++) halves = [halves, halves]

const numbers = new Array<number>(2_000_000).fill(1)

// The cast is safe because `toEffectSchema` converts every Standard Schema.
const convert = (schema: unknown) => toEffectSchema(schema) as Schema.Top

describe("the size of a value before it is encoded", () => {
  const Lists: Schema.Codec<unknown> = Schema.Union([Schema.Int, Schema.Array(Schema.suspend(() => Lists))])
  class Batch extends Schema.Class<Batch>("Batch")({ items: Schema.Unknown }) {}
  const Tagged = Schema.Union([Schema.TaggedStruct("None", {}), Schema.TaggedStruct("Some", { items: Schema.Unknown })])

  it.each<readonly [string, unknown, unknown]>([
    ["Effect's array", Schema.Array(Schema.Number), numbers],
    ["a string that many items share", Schema.Array(Schema.String), new Array(1000).fill("a".repeat(2000))],
    ["`Schema.Json`", Schema.Json, { halves }],
    ["a recursive schema", Lists, halves],
    ["a class", Batch, new Batch({ items: halves })],
    ["a record", Schema.Record(Schema.String, Schema.NullOr(Schema.Any)), { halves }],
    ["a tagged union", Tagged, { _tag: "Some", items: halves }],
    ["an `Option`", Schema.Option(Schema.Unknown), Option.some(halves)],
    ["a `Result`", Schema.Result(Schema.Int, Schema.Unknown), Result.fail(halves)],
    ["a map", Schema.ReadonlyMap(Schema.Int, Schema.Unknown), new Map([[1, halves]])],
    ["a set", Schema.ReadonlySet(Schema.Unknown), new Set([halves])],
    ["a `Chunk`", Schema.Chunk(Schema.Unknown), Chunk.of(halves)],
    ["a `HashMap`", Schema.HashMap(Schema.Int, Schema.Unknown), HashMap.make([1, halves])],
    ["a `HashSet`", Schema.HashSet(Schema.String), HashSet.make("a".repeat(2 ** 21))],
    ["Zod's array", z.object({ numbers: z.array(z.number()).optional() }), { numbers }],
    ["`z.json`", z.json(), halves],
    ["Valibot", v.object({ halves: v.unknown() }), { halves }],
    ["ArkType", type({ numbers: "number[]" }), { numbers }]
  ])("is known to be too large for %s", (_, schema, value) => {
    expect(textCodec(convert(schema)).sizeIfHuge(value, 1000)).toBeGreaterThan(2 ** 20)
  })

  const toLength = {
    decode: (length: number) => new Array<number>(length).fill(1),
    encode: ({ length }: ReadonlyArray<number>) => length
  }
  const some = numbers.slice(0, 1000)

  it.each<readonly [string, unknown, unknown]>([
    ["an undeclared property", Schema.Struct({ id: Schema.Int }), { id: 1, halves }],
    ["an undeclared property in Zod", z.object({ id: z.int() }), { id: 1, halves }],
    ["a property of another member", Tagged, { _tag: "None", items: halves }],
    [
      "the input of Effect's codec",
      Schema.Int.pipe(
        Schema.decodeTo(
          Schema.Array(Schema.Int),
          SchemaTransformation.transform<ReadonlyArray<number>, number>(toLength)
        )
      ),
      some
    ],
    ["the input of Zod's codec", z.codec(z.int(), z.array(z.int()), toLength), some],
    ["the key of an `Option` that is stored without it", Schema.OptionFromNullOr(Schema.Int), Option.some(1)],
    ["more than a map's JSON", Schema.ReadonlyMap(Schema.Int, Schema.Int), new Map([[1, 2]])],
    ["missing values", Schema.Unknown, { aLongName: undefined, list: [[], {}, "", 0, null] }]
  ])("does not count %s", (_, schema, value) => {
    const { length } = textCodec(convert(schema)).encode(value)
    expect(minEncodedSize(convert(schema))(value, 2 ** 20)).toBeLessThanOrEqual(length)
  })

  it("is not reported for a circular value, which has an error of its own", () => {
    const circular: Array<unknown> = ["a".repeat(100_000)]
    circular.push(circular)
    expect(textCodec(Schema.Unknown).sizeIfHuge(circular, 1000)).toBeUndefined()
  })
})

class Import extends Workflow.durable("Import", { timeout: "1 day" })
  .store({ rows: z.array(z.unknown()) }, { rows: [] })
  .signal("Load", z.unknown())
  .signal("Ask", z.enum(["stay", "leave"]), { reply: z.unknown() })
  .event("Row", z.unknown(), { keep: "all" })
  .state("Read", z.unknown(), ["Wait", "Done"])
  .state("Wait", z.void(), ["Done"])
  .exit("Done", z.unknown())
  .start("Read") {}

const importWith = (reply: unknown) =>
  Import.implement({
    Read: async ({ emit, payload, store, to }) => {
      if (payload === "set") store.set("rows", [halves])
      if (payload === "append") store.append("rows", halves)
      if (payload === "event") emit.Row(halves)
      return payload === "payload" ? to.Done(halves) : to.Wait()
    },
    Wait: Import.wait("Wait", {
      Load: ({ stay }) => stay(),
      Ask: ({ signal, stay, to }) => (signal === "stay" ? stay(reply) : to.Done(null).reply(reply))
    })
  })

const options = { journal: MemoryJournal.layer, logger: false } as const

const reasonOfBlock = (get: () => Promise<{ readonly status: string }>) =>
  vi.waitFor(async () => {
    const run = await get()
    expect(run.status).toBe("blocked")
    return JSON.stringify(run)
  }, patiently)

it("a call that sends a huge value fails with `PayloadTooLarge`", async () => {
  await using imports = await open(importWith(null), options)
  const id = await imports.start(null)
  const blocked = await imports.start("payload")
  await reasonOfBlock(() => imports.get(blocked))
  for (const call of [
    () => imports.start(halves),
    () => imports.signal(id, { signal: "Load", payload: halves }),
    () => imports.signal("new", { signal: "Load", payload: 1, start: { input: halves } }),
    () => imports.retry(blocked, { from: { Read: halves } })
  ])
    await expect(call()).rejects.toThrow(/has at least \d+ bytes, and the limit is 1048576/)
})

it.each(["payload", "set", "append", "event"])("a run that produces a huge value is blocked (%s)", async (kind) => {
  await using imports = await open(importWith(null), options)
  const id = await imports.start(kind)
  expect(await reasonOfBlock(() => imports.get(id))).toContain("has at least")
})

it.each(["stay", "leave"] as const)(
  "a reply above `payloadLimit` blocks the run in its state, and is sent once the limit is higher (%s)",
  async (payload) => {
    const reply = "a".repeat(2000)
    const journal = Layer.succeed(Durable.Journal, make(new MemoryDatabase()))
    const ask = { signal: "Ask", payload, id: "ask-1" } as const
    {
      await using imports = await open(importWith(reply), { ...options, journal, payloadLimit: 1000 })
      await imports.start(null, { id: "i" })
      await imports.wait("i", { until: "Wait" })
      await expect(imports.signal("i", ask)).rejects.toThrow()
      expect(await reasonOfBlock(() => imports.get("i"))).toContain(
        "The reply to signal 'Ask', given in state 'Wait', has 2002 bytes"
      )
    }
    await using imports = await open(importWith(reply), { ...options, journal })
    await imports.retry("i")
    // The handler has begun for the first id, so that id is used up.
    expect(await imports.signal("i", { ...ask, id: "ask-2" })).toBe(reply)
  }
)

it("a client without a worker accepts a large value if the workers' limit is higher than the default", async () => {
  const journal = Layer.succeed(Durable.Journal, make(new MemoryDatabase()))
  await using _worker = await open(importWith(null), { ...options, journal, payloadLimit: 2 ** 22 })
  await using client = await open.client(Import, { journal })
  const text = "a".repeat(2 ** 21)
  await expect(client.start([text], { id: "fits" })).resolves.toBe("fits")
  await expect(client.start([text, text, text])).rejects.toThrow("the limit is 4194304")
})
