/** The OpenAPI document names what is sent and answered, and refers to nothing that it does not have. */
import { assert, it } from "@effect/vitest"
import { Validator } from "@seriousme/openapi-schema-validator"
import { OpenApi } from "effect/http-api"
import { Api } from "./shop.ts"

const { components, openapi, paths } = OpenApi.fromApi(Api)

/** What a part of the document refers to. */
const refsIn = (part: unknown): ReadonlyArray<string> => {
  if (typeof part !== "object" || part === null) return []
  return Object.entries(part).flatMap(([key, value]) => (key === "$ref" ? [String(value)] : refsIn(value)))
}

const operations = Object.entries(paths).flatMap(([path, item]) =>
  [item.get, item.post].filter((operation) => operation !== undefined).map((operation) => ({ ...operation, path }))
)

it("is a valid document", async () => {
  const written = JSON.parse(JSON.stringify(OpenApi.fromApi(Api)))
  assert.deepStrictEqual(await new Validator().validate(written), { valid: true })
  const { openapi, paths } = written
  assert.isFalse((await new Validator().validate({ openapi, paths })).valid)
})

it("has every endpoint, with its parameters and its errors", () => {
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

it("has the schemas of all payloads by name, as they are sent and as they are shown", () => {
  const { schemas } = components
  for (const ref of refsIn({ components, paths })) assert.property(schemas, ref.replace("#/components/schemas/", ""))
  const names = ["OrderCharge", "OrderChargeShown", "OrderApprove", "OrderShipped", "OrderApproval"]
  assert.includeMembers(Object.keys(schemas), names)
  assert.deepNestedInclude(schemas.OrderChargeShown, { "properties.card.enum": ["<redacted>"] })
})
