/**
 * Tests the durable-orders example, which stores its runs in a file: recovery after the process is killed, approval and
 * its deadline, and supplier outages.
 */
import { readFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import * as Testing from "sluice/testing"
import { order } from "../../examples/durable-orders/order.ts"
import { Suppliers, Unavailable } from "../../examples/durable-orders/suppliers.ts"
import { executeSync } from "../support/children.ts"

const fileOf = (path: string) => fileURLToPath(new URL(path, import.meta.url))

const lamp = { item: "a lamp", price: "40 euros" }

/** Fake suppliers that record each request, after failing the first `failures` calls. */
const suppliers = (failures = 0) => {
  const asked: Array<string> = []
  let left = failures
  const answer = (what: string) =>
    Effect.suspend(() => {
      if (left-- > 0) return Effect.fail(new Unavailable({ reason: "closed" }))
      asked.push(what)
      return Effect.void
    })
  const layer = Layer.succeed(Suppliers)({
    request: (kind, key) => answer(`${kind} ${key}`),
    withdraw: (kind, key) => answer(`no ${kind} ${key}`)
  })
  return { asked, layer }
}

describe("the example program", () => {
  it("the program resumes its orders after its process is killed, and prints what its README shows", () => {
    const register = fileOf("../support/register.mjs")
    const main = fileOf("../../examples/durable-orders/main.ts")
    const output = executeSync(process.execPath, ["--import", register, main], { stdio: "pipe" })
    expect(readFileSync(fileOf("../../examples/durable-orders/README.md"), "utf8")).toContain(`\n${output}\`\`\``)
  })
})

describe("the order workflow", () => {
  it.effect("an approved order is shipped, and each call to a supplier has its own idempotency key", () =>
    Effect.gen(function* () {
      const { asked, layer } = suppliers()
      const report = yield* Testing.runDurable(order, lamp, {
        id: "7",
        signals: [{ at: "71 hours", signal: "Approval", payload: { by: "Ada" } }]
      }).pipe(Effect.provide(layer))
      Testing.assertReport(report, { outcome: { _tag: "Shipped", payload: { parcel: "7/3" } }, duration: "71 hours" })
      expect(asked).toEqual(["reservations 7/0", "charges 7/1", "parcels 7/3"])
    })
  )

  it.effect(
    "an order that nobody approves within three days is cancelled, and its charge and reservation are undone",
    () =>
      Effect.gen(function* () {
        const { asked, layer } = suppliers()
        const report = yield* Testing.runDurable(order, lamp, { id: "7" }).pipe(Effect.provide(layer))
        Testing.assertReport(report, {
          outcome: { _tag: "Cancelled", payload: { reason: "nobody approved it" } },
          compensations: ["Charge", "Reserve"],
          duration: "3 days"
        })
        expect(asked).toEqual(["reservations 7/0", "charges 7/1", "no charges 7/1", "no reservations 7/0"])
      })
  )

  it.effect(
    "an order retries while its suppliers are unavailable, and is cancelled after more than an hour of failures",
    () =>
      Effect.gen(function* () {
        const late = suppliers(12)
        const report = yield* Testing.runDurable(order, lamp, { id: "7", limit: "4 days" }).pipe(
          Effect.provide(late.layer)
        )
        expect(late.asked[0]).toBe("reservations 7/0")
        Testing.assertReport(report, { path: ["Reserve", "Charge", "Approve", "Cancelled"] })

        const away = yield* Testing.runDurable(order, lamp).pipe(Effect.provide(suppliers(13).layer))
        Testing.assertReport(away, {
          outcome: { _tag: "Cancelled", payload: { reason: "closed" } },
          duration: "4095 seconds"
        })
      })
  )
})
