/** `publish` and `check --against` with every schema and check that Effect exports. */
import { readFileSync, writeFileSync } from "node:fs"
import { Result } from "effect"
import { afterAll, expect, it } from "vitest"
import type { Graph } from "../../../src/core/graph/Graph.ts"
import { textCodec } from "../../../src/durable/encoding/codecs.ts"
import { astOf } from "../../../src/operate/deploy/astOf.ts"
import { firstFormat } from "../../../src/operate/deploy/PublishedFormat.ts"
import { toPublished, writeDefinitions } from "../../../src/operate/deploy/publishedDefinitions.ts"
import { generateSamples } from "../../../src/operate/deploy/sampleValues.ts"
import { moduleWith, schemas } from "./effectSchemas.ts"
import { makeShop, removeShops, type Shop } from "./shop.ts"

afterAll(removeShops)

const migration =
  'import * as Durable from "sluice/durable"\nimport { Order1 } from "./order.published.ts"\nexport const fromV1 = Durable.migrate(Order1, Order)'

const fileOf = ({ file }: Shop) => file.replace(/ts$/, "published.ts")

const check = (shop: Shop) => shop.sluice("check", "order.ts", "--against", "HEAD")

const published = async (all: ReadonlyArray<string>) => {
  const shop = makeShop(moduleWith(all))
  expect(await shop.sluice("publish", "order.ts")).toEqual({ code: 0, stdout: "", stderr: "" })
  shop.commit()
  return shop
}

it("`sluice check --against` passes after a version increase for a workflow that uses all of Effect's built-in schemas", async () => {
  expect(schemas.length).toBeGreaterThan(350)
  const shop = await published(schemas)
  expect(await check(shop)).toMatchObject({ code: 0, stdout: expect.stringContaining("all its runs can continue") })
  const [now, before]: ReadonlyArray<Graph> = [
    (await import(shop.file)).Order.graph,
    (await import(fileOf(shop))).Order1.graph
  ]
  const unread = schemas.filter((_, n) => {
    const { payload } = now!.places[n]!
    const { decode } = textCodec(before!.places[n]!.payload)
    return generateSamples(payload, [astOf(payload)]).some((text) => Result.isFailure(Result.try(() => decode(text))))
  })
  expect(unread).toEqual([])

  const next = shop.change(moduleWith(schemas, 2) + migration)
  await next.sluice("publish", "order.ts")
  const { code, stdout } = await check(next.change(moduleWith(schemas, 2) + migration))
  expect(code, stdout).toBe(0)
})

it("`sluice check --against` can read all of Effect's built-in schemas from a definitions file in the oldest format", async () => {
  const shop = makeShop(moduleWith(schemas))
  const { Order } = await import(shop.file)
  writeFileSync(fileOf(shop), writeDefinitions([{ ...toPublished(Order.graph), format: firstFormat }], true))
  shop.commit()
  expect(await check(shop)).toMatchObject({ code: 0 })
})

const names = (schema: string) => `Schema.Record(Schema.String, Schema.Int).check(Schema.isPropertyNames(${schema}))`

it.each([
  [names("Schema.NonEmptyString"), names("Schema.String"), 0],
  [names("Schema.String"), names("Schema.NonEmptyString"), 1],
  ["Schema.ErrorInstance()", "Schema.NullOr(Schema.ErrorInstance())", 0],
  ["Schema.ErrorInstance()", "Schema.String", 1],
  ['Schema.Graph("directed", Schema.Int, Schema.Int)', 'Schema.Graph("undirected", Schema.Int, Schema.Int)', 1]
])(
  "`check --against` fails if a field's new schema cannot read values of the old schema, and passes otherwise (schema change: %s to %s)",
  async (before, now, code) => {
    const changed = (await published([before])).change(moduleWith([now]))
    await changed.sluice("publish", "order.ts")
    const result = await check(changed.change(moduleWith([now])))
    expect(result.code, result.stdout + result.stderr).toBe(code)
  }
)

it("`sluice publish` repairs an invalid schema that an older Sluice release wrote to the definitions file", async () => {
  const module = moduleWith(["Schema.ErrorInstance()"])
  const first = await published(["Schema.ErrorInstance()"])
  const right = readFileSync(fileOf(first), "utf8")
  writeFileSync(fileOf(first), right.replace("Schema.ErrorInstance()", "Schema.Error"))
  first.commit()
  const shop = first.change(module)
  expect(await check(shop)).toMatchObject({ code: 1, stderr: expect.stringContaining("publish") })

  const next = shop.change(moduleWith(["Schema.String"], 2) + migration)
  expect(await next.sluice("publish", "order.ts")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("correct it there")
  })

  expect(await shop.sluice("publish", "order.ts")).toEqual({ code: 0, stdout: "", stderr: "" })
  expect(readFileSync(fileOf(shop), "utf8")).toBe(right)
  expect(await check(shop.change(module))).toMatchObject({
    code: 3,
    stdout: expect.stringContaining("a field has no schema")
  })
})
