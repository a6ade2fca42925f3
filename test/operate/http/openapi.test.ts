/** The OpenAPI document describes every request and response, and has no dangling references. */
import { assert, it } from "@effect/vitest"
import { Validator } from "@seriousme/openapi-schema-validator"
import { OpenApi } from "effect/http-api"
import { Api } from "./shop.ts"

const { components, openapi, paths } = OpenApi.fromApi(Api)

/** Returns every `$ref` within a fragment of the document. */
const refsIn = (part: unknown): ReadonlyArray<string> => {
  if (typeof part !== "object" || part === null) return []
  return Object.entries(part).flatMap(([key, value]) => (key === "$ref" ? [String(value)] : refsIn(value)))
}

const operations = Object.entries(paths).flatMap(([path, item]) =>
  [item.get, item.post].filter((operation) => operation !== undefined).map((operation) => ({ ...operation, path }))
)

it("the generated document passes OpenAPI validation", async () => {
  const written = JSON.parse(JSON.stringify(OpenApi.fromApi(Api)))
  assert.deepStrictEqual(await new Validator().validate(written), { valid: true })
  const { openapi, paths } = written
  assert.isFalse((await new Validator().validate({ openapi, paths })).valid)
})

it("the OpenAPI document lists every endpoint with its path parameters and error responses", () => {
  assert.strictEqual(openapi, "3.1.0")
  assert.deepStrictEqual(operations.map(({ operationId }) => operationId).sort(), [
    "Order.cancel",
    "Order.events",
    "Order.get",
    "Order.history",
    "Order.list",
    "Order.retry",
    "Order.signalApproval",
    "Order.signalCall off",
    "Order.start",
    "Order.visit"
  ])
  for (const { parameters, path, responses, summary } of operations) {
    const inPath = parameters.filter((parameter) => parameter.in === "path").map(({ name }) => `{${name}}`)
    assert.deepStrictEqual(path.match(/\{\w+\}/g) ?? [], inPath)
    assert.includeMembers(Object.keys(responses), ["400", "503"])
    assert.isNotEmpty(summary)
  }
})

it("the OpenAPI document has named schemas for payloads, including the redacted variants used in responses", () => {
  const { schemas } = components
  for (const ref of refsIn({ components, paths })) assert.property(schemas, ref.replace("#/components/schemas/", ""))
  const names = ["OrderCharge", "OrderChargeShown", "OrderApprove", "OrderShipped", "OrderApproval"]
  assert.includeMembers(Object.keys(schemas), names)
  assert.deepNestedInclude(schemas.OrderChargeShown, { "properties.card.enum": ["<redacted>"] })
})
