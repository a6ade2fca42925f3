/** Input beyond a limit gets a short refusal that names the limit, in every interface. */
import { Schema } from "effect"
import * as v from "valibot"
import { describe, expect, it } from "vitest"
import * as z from "zod"
import { type Objection, serveProbe } from "../interfaces.ts"

const expectAll = (objections: Readonly<Record<string, Objection>>, message: string, maxLength = 50_000) => {
  for (const [name, objection] of Object.entries(objections)) {
    expect(objection?.length, name).toBeLessThan(maxLength)
    expect(objection, name).toContain(message)
  }
}

describe("a body with many mistakes", () => {
  let checked = 0
  const countAndReject = () => ++checked < 0

  it.each<readonly [string, unknown]>([
    ["Effect", Schema.Array(Schema.Int.check(Schema.makeFilter(countAndReject)))],
    ["Effect, without refinements", Schema.Array(Schema.String)],
    ["Zod", z.array(z.custom(countAndReject))],
    ["Zod, with a refinement", z.array(z.int().min(0).refine(countAndReject))],
    ["Valibot", v.array(v.custom(countAndReject))]
  ])("is checked only up to the first one if it is long (%s)", async (_, schema) => {
    await using probe = await serveProbe(schema, [])
    const text = JSON.stringify(new Array(20_000).fill(0))
    checked = 0
    expectAll(await probe.send(text), "", 1000)
    expectAll(
      { form: await probe.submit(probe.waiting, { do: "signal", signal: "Send", payload: text }) },
      "field-error",
      100_000
    )
    expect(checked).toBeLessThan(1000)
  })

  it.each<readonly [string, unknown]>([
    ["Effect", Schema.Record(Schema.String, Schema.Array(Schema.String))],
    ["Zod", z.record(z.string(), z.array(z.string()))]
  ])("gets a list of at most 100 of them if it is short, with shortened keys (%s)", async (_, schema) => {
    await using probe = await serveProbe(schema, {})
    const errorsFor = async (json: unknown) =>
      Object(await (await probe.post(`/${probe.waiting}/signals/Send`, JSON.stringify(json))).json()).errors
    expect(await errorsFor({ a: [1, "", 2] })).toMatchObject([
      { path: ["payload", "a", 0] },
      { path: ["payload", "a", 2] }
    ])
    const errors = await errorsFor({ ["k".repeat(10_000)]: new Array(2000).fill(0) })
    expect(errors).toHaveLength(100)
    expect(JSON.stringify(errors).length).toBeLessThan(30_000)
  })
})

it("a long body that is valid is decoded like a short one", async () => {
  const Row = z.object({
    to: z.email().toLowerCase(),
    copies: z.int().min(1).catch(1),
    id: z.union([z.uuid(), z.string().min(1)])
  })
  await using probe = await serveProbe(z.array(Row), [])
  const input = new Array(5000).fill({ to: "Ada@example.com", copies: 0, id: "a" })
  expect((await probe.post("", JSON.stringify({ id: "long", input }))).status).toBe(202)
  expect(await probe.runs.get("long")).toHaveProperty(
    "input",
    new Array(5000).fill({ to: "ada@example.com", copies: 1, id: "a" })
  )
})

const nested = (depth: number) => "[".repeat(depth) + "]".repeat(depth)
const Lists: Schema.Codec<unknown> = Schema.Array(Schema.suspend(() => Lists))

it.each<readonly [string, unknown]>([
  ["Schema.Unknown", Schema.Unknown],
  ["Schema.Json", Schema.Json],
  ["a recursive Effect schema", Lists],
  ["z.unknown", z.unknown()],
  ["z.json", z.json()]
])("JSON can be nested 1,000 levels deep, and no deeper (%s)", async (_, schema) => {
  await using probe = await serveProbe(schema, [])
  const enter = async (text: string) => ({
    ...(await probe.send(text)),
    "start by signal": await probe.startBySignal(text, []),
    "runs signal": await probe.cli("signal", probe.waiting, "Send", text),
    "runs start": await probe.cli(
      "start",
      "probe.mjs",
      "--input",
      text,
      "--tags",
      '{"day":"2027-03-04","customer":""}'
    ),
    form: await probe.submit(probe.waiting, { do: "signal", signal: "Send", payload: text })
  })
  // The body of a start or a retry adds one level.
  for (const [name, objection] of Object.entries(await enter(nested(999)))) expect(objection, name).toBeUndefined()
  for (const depth of [1001, 10_000]) expectAll(await enter(nested(depth)), "the limit is 1000 levels", 100_000)
})

it("brackets inside a string are not nesting", async () => {
  await using probe = await serveProbe(Schema.String, "")
  expect((await probe.post(`/${probe.waiting}/signals/Send`, JSON.stringify(nested(5000)))).status).toBe(202)
})

it("a payload or a body that is too large gets a refusal that names its limit", async () => {
  await using probe = await serveProbe(z.object({ text: z.string() }), { text: "" }, { payloadLimit: 1000 })
  const json = { text: "a".repeat(2000) }
  const signal = await probe.cli("signal", probe.waiting, "Send", JSON.stringify(json))
  expectAll(
    { ...(await probe.type(json)), ...(await probe.send(JSON.stringify(json))), signal },
    "the limit is 1000 bytes"
  )

  const text = "a".repeat(2 ** 20)
  const form = await probe.submit(probe.waiting, { do: "signal", signal: "Send", "payload.text": text })
  expectAll({ ...(await probe.send(JSON.stringify({ text }))), form }, "the limit is 1048576 bytes")
  expect((await probe.post("", JSON.stringify({ input: json }))).status).toBe(413)
})

it("an id or a tag of more than 2,500 bytes is rejected in every interface", async () => {
  await using probe = await serveProbe(z.object({ customer: z.string() }), { customer: "ada" })
  const { cli, post, runs, waiting } = probe
  const [long, ada] = ["é".repeat(1251), { customer: "ada" }]
  const start = (customer: string, ...flags: ReadonlyArray<string>) =>
    cli(
      "start",
      "probe.mjs",
      "--input",
      JSON.stringify(ada),
      "--tags",
      JSON.stringify({ day: "2027-03-04", customer }),
      ...flags
    )
  const messageOf = (call: Promise<unknown>) => call.then(() => undefined, String)
  const badRequest = async (response: Response) => (response.status === 400 ? response.text() : undefined)
  expectAll(
    {
      id: await messageOf(runs.start(ada, { id: long })),
      tag: await messageOf(runs.start({ customer: long })),
      "signal id": await messageOf(runs.signal(waiting, { signal: "Send", payload: ada, id: long })),
      "start by signal": await messageOf(runs.signal(long, { signal: "Send", payload: ada, start: { input: ada } })),
      "tag over HTTP": await badRequest(await post("", JSON.stringify({ input: { customer: long } }))),
      "tag in `start`": await probe.startBySignal(JSON.stringify({ customer: long }), ada),
      "Idempotency-Key": await badRequest(
        await post(`/${waiting}/signals/Send`, JSON.stringify(ada), { "idempotency-key": long })
      ),
      "runs start --id": await start("ada", "--id", long),
      "runs start --tags": await start(long),
      "runs fork": await cli("fork", waiting, "--from", "0", "--id", long)
    },
    "the limit is 2500",
    1000
  )
  expect(await runs.start(ada, { id: long.slice(1) })).toBe(long.slice(1))
  expect(
    (await post(`/${waiting}/signals/Send`, JSON.stringify(ada), { "idempotency-key": "k".repeat(255) })).status
  ).toBe(202)
})

it("no error quotes a huge id whole", async () => {
  await using probe = await serveProbe(Schema.String, "", { payloadLimit: 1000 })
  const id = "x".repeat(100_000)
  expectAll(
    {
      get: await probe.runs.get(id).then(() => undefined, String),
      signal: await probe.runs.signal(id, { signal: "Send", payload: "a".repeat(2000) }).then(() => undefined, String),
      cli: await probe.cli("show", id)
    },
    "xxx…",
    1000
  )
  expect((await (await probe.request(`/api/${id}`)).text()).length).toBeLessThan(1000)
})
