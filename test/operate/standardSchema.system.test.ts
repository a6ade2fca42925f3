/**
 * Tests Standard Schemas (Zod, Valibot, ArkType) in the HTTP API, dashboard forms, published definitions and generated
 * test inputs.
 */
import { afterAll, describe, expect, it } from "@effect/vitest"
import { toStandardJsonSchema } from "@valibot/to-json-schema"
import { scope, type } from "arktype"
import { Duration, Effect, Layer, Result } from "effect"
import { HttpApi, HttpApiBuilder, HttpApiClient, OpenApi } from "effect/http-api"
import * as fc from "fast-check"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Http from "sluice/http"
import { scenarios } from "sluice/testing/fast-check"
import type { StandardSchema } from "sluice/types"
import * as v from "valibot"
import { z } from "zod"
import * as platform from "../../src/operate/cli/platform.ts"
import { loadPublishedCode } from "../../src/operate/cli/publishedFile.ts"
import { compareDefinition } from "../../src/operate/deploy/compareDefinition.ts"
import { toPublished, writeDefinitions } from "../../src/operate/deploy/publishedDefinitions.ts"
import { parsePayloadForm, prefillForm, toCurrentPayload } from "../../src/operate/page/payloadFields.ts"
import { everything } from "../support/endpoints.ts"
import { makeShop, removeShops } from "./deploy/shop.ts"
import { send, served } from "./http/shop.ts"

afterAll(removeShops)

const definitionOf = (schema: StandardSchema) =>
  Workflow.durable("W", { timeout: Infinity }).state("A", schema, ["B"]).exit("B").start("A")

const at = new Date("2026-01-02T03:04:05.678Z")
const carts = Object.entries<StandardSchema>({
  Zod: z.object({ to: z.email(), cents: z.int().min(1), at: z.coerce.date() }).meta({ id: "Cart" }),
  Valibot: toStandardJsonSchema(
    v.object({
      to: v.pipe(v.string(), v.email()),
      cents: v.pipe(v.number(), v.integer(), v.minValue(1)),
      at: v.pipe(v.string(), v.isoTimestamp(), v.toDate())
    })
  ),
  ArkType: type({ to: "string.email", cents: "number.integer >= 1", at: "string.date.iso.parse" })
})
const cart = { to: "ada@example.com", cents: 5, at }

const zodTree: z.ZodType = z.object({ name: z.string(), children: z.array(z.lazy(() => zodTree)) })
const valibotTree: v.GenericSchema = v.object({ name: v.string(), children: v.array(v.lazy(() => valibotTree)) })
const trees = Object.entries<StandardSchema>({
  "recursive Zod": zodTree,
  "recursive Valibot": toStandardJsonSchema(valibotTree),
  "recursive ArkType": scope({ tree: { name: "string", children: "tree[]" } }).export().tree
})

describe("the HTTP API", () => {
  // The API must validate inputs, store runs and list them by tag.
  it.live.each(carts)(
    "the API works with a workflow whose schemas come from another library (library: %s)",
    ([, schema]) => {
      const W = Workflow.durable("W", { timeout: Infinity })
        .tag("shop", z.int())
        .tag("code", v.string())
        .state("A", schema, ["B"])
        .exit("B", schema)
        .start("A")
      const Api = HttpApi.make("Api").add(Http.group(W, { ...everything, path: "/w" }))
      const w = W.implement({ A: ({ payload, to }) => to.B(payload) })
      const runs = Layer.provide(Durable.layer(w, { tags: () => ({ shop: 5, code: "1.0" }) }), MemoryJournal.layer)
      const routes = HttpApiBuilder.layer(Api).pipe(Layer.provide(Http.layer(Api, W)), Layer.provide(runs))
      return Effect.gen(function* () {
        const refused = yield* send("POST", "/w", { input: { ...cart, cents: 0 } })
        expect([refused.status, JSON.stringify(refused.body)]).toEqual([400, expect.stringContaining("cents")])
        const started = yield* send("POST", "/w", { input: cart, id: "a", wait: "10s" })
        expect(JSON.stringify(started.body)).toContain(at.toISOString())
        const client = yield* HttpApiClient.make(Api)
        const listed = (shop: number) => client.W.list({ query: { "tag.shop": shop, "tag.code": "1.0" } })
        expect((yield* listed(5)).runs).toMatchObject([{ id: "a", tags: { shop: 5, code: "1.0" } }])
        expect((yield* listed(6)).runs).toEqual([])
      }).pipe(Effect.provide(served(routes)))
    }
  )

  it.each([...carts, ...trees])(
    "the OpenAPI document includes every schema that it refers to (kind of schema: %s)",
    (_, schema) => {
      const document = OpenApi.fromApi(
        HttpApi.make("Api").add(Http.group(definitionOf(schema), { ...everything, path: "/w" }))
      )
      const text = JSON.stringify(document)
      expect(text).toMatch(
        /"cents":\{"type":"integer"|"name":\{"type":"string"\},"children"|"children":\{"type":"array"/
      )
      for (const [, path] of text.matchAll(/"\$ref":"([^"]*)"/g))
        expect(Object.keys(document.components.schemas)).toContain(path!.replace("#/components/schemas/", ""))
    }
  )
})

describe("dashboard forms", () => {
  const formOf = (schema: StandardSchema, value: unknown) => {
    const given = { name: "A", payload: definitionOf(schema).payload("A") }
    const currentPayload = toCurrentPayload(given, value)
    const { form } = prefillForm(given, currentPayload)
    return { form, read: () => parsePayloadForm(given, form, currentPayload) }
  }

  it.each(carts)(
    "a form has one field per schema property, and shows an error at an invalid field (schema library: %s)",
    (_, schema) => {
      const { form, read } = formOf(schema, cart)
      expect(Object.fromEntries(form)).toEqual({
        "payload.to": cart.to,
        "payload.cents": "5",
        "payload.at": at.toISOString()
      })
      expect(read()).toEqual(Result.succeed(cart))
      form.set("payload.cents", "0")
      expect([...Result.getOrThrow(Result.flip(read())).issues.keys()]).toEqual(["cents"])
    }
  )

  it.each(trees)(
    "a form that is prefilled with a nested payload and submitted unedited is parsed into that same payload (schema: %s)",
    (_, schema) => {
      const tree = { name: "a", children: [{ name: "b", children: [] }] }
      const { form, read } = formOf(schema, tree)
      expect([form.get("payload.name"), read()]).toEqual(["a", Result.succeed(tree)])
    }
  )

  it("if a `z.looseObject` payload has a property that its schema does not declare, submitting the form keeps that property", () => {
    expect(formOf(z.looseObject({ a: z.string() }), { a: "a", b: 1 }).read()).toEqual(Result.succeed({ a: "a", b: 1 }))
  })

  it("a form has a single JSON field if the schema cannot be converted to JSON Schema", () => {
    const { form, read } = formOf(v.object({ a: v.number() }), { a: 1 })
    expect([[...form.keys()], read()]).toEqual([["payload"], Result.succeed({ a: 1 })])
  })
})

describe("the deploy check", () => {
  const compared = (before: StandardSchema, now: StandardSchema) =>
    Effect.gen(function* () {
      const text = writeDefinitions([toPublished(definitionOf(before).graph, undefined)], true)
      const [published] = yield* loadPublishedCode(text, { file: makeShop("").file, timeout: Duration.infinity })
      return compareDefinition(published!, { graph: definitionOf(now).graph, migrations: [], specs: undefined })
    }).pipe(Effect.provide(platform.layer))

  const bare = ["Valibot without a JSON Schema", v.object({ a: v.string() })] as const
  const flags = ["a pattern with flags", z.string().regex(/^a+$/i)] as const

  it.live.each([...carts, ...trees, bare, flags])("an unchanged schema passes the check (schema: %s)", ([, schema]) =>
    Effect.map(compared(schema, schema), (found) => expect(found).toMatchObject({ problems: [], unchecked: [] }))
  )

  it.live.each<readonly [string, StandardSchema, StandardSchema]>([
    ["a required property", z.object({ a: z.email() }), z.object({ a: z.email(), b: z.int() })],
    ["a refinement", z.object({ a: z.number() }), z.object({ a: z.number().refine((n) => n > 0) })],
    [
      "a refinement on top of a string format",
      z.object({ a: z.email() }),
      z.object({ a: z.email().refine((a) => a.length > 99) })
    ],
    ["a lower bound", type({ a: "number" }), type({ a: "number > 0" })]
  ])(
    "a schema is reported as incompatible with stored values if a deploy makes the schema stricter (added constraint: %s)",
    ([, before, now]) =>
      Effect.map(compared(before, now), ({ problems }) =>
        expect(problems).toMatchObject([{ kind: "input" }, { kind: "state" }])
      )
  )

  it.live("the deploy check fails for a removed property, and warns about a schema that it cannot inspect", () =>
    Effect.gen(function* () {
      const { unsafe } = yield* compared(z.object({ a: z.string(), b: z.string() }), z.object({ a: z.string() }))
      expect(unsafe[0]?.problem).toContain("'b' no longer exists")
      expect((yield* compared(bare[1], bare[1])).warnings).toMatchObject([{ kind: "input" }, { kind: "state" }])
    })
  )
})

describe("inputs generated by `scenarios`", () => {
  const inputsOf = async (schema: StandardSchema) => {
    const workflow = definitionOf(schema).implement({ A: ({ to }) => to.B() })
    return (await fc.sample(scenarios(workflow), { numRuns: 20, seed: 1 })).map(({ input }) => input)
  }

  it.each(carts)(
    "generated inputs have the types and formats that the schema requires (schema library: %s)",
    async (_, schema) => {
      for (const input of await inputsOf(schema))
        expect(input).toEqual({ to: expect.stringContaining("@"), cents: expect.any(Number), at: expect.any(Date) })
    }
  )

  it.each(trees)(
    "for a tree-shaped schema, some generated inputs are more than one level deep (schema: %s)",
    async (_, schema) => {
      expect(JSON.stringify(await inputsOf(schema))).toContain('"children":[{')
    }
  )

  it("generating inputs from a plain Valibot schema throws an error that says to wrap the schema in `toStandardJsonSchema`", async () => {
    await expect(inputsOf(v.string())).rejects.toThrow("wrap it in `toStandardJsonSchema`")
  })
})
