import { expect, expectTypeOf, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Testing from "sluice/testing"

class Order extends Workflow.define("Order")
  .signal("Approve")
  .signal("Reject")
  .signal("Note")
  .state("Review", Schema.Void, ["Shipped", "Dropped"])
  .exit("Shipped")
  .exit("Dropped")
  .start("Review") {}

const order = Order.implement({
  Review: Order.wait("Review", {
    Approve: ({ to }) => to.Shipped(),
    Reject: ({ to }) => to.Dropped(),
    Note: ({ stay }) => stay()
  }).after("3 days", ({ to }) => to.Dropped())
})

const runWith = (...signals: ReadonlyArray<"Approve" | "Reject" | "Note">) =>
  Testing.run(order, undefined, { signals: signals.map((signal, n) => ({ at: n + 1, signal })) })

it.effect("a wait's signal handlers count only with `waits`, even if a deadline takes the same edge", () =>
  Effect.gen(function* () {
    const [plain, withWaits] = [Testing.coverage(order), Testing.coverage(order, { waits: true })]
    for (const report of [yield* runWith("Approve"), yield* runWith()]) {
      plain.add(report)
      withWaits.add(report)
      expect(report.heard).toEqual([])
    }
    Testing.assertCovered(plain)
    expect(plain.figures().functions.total).toBe(0)
    expect(withWaits.figures().functions).toEqual({
      total: 3,
      exercised: 1,
      missing: ["Review on Reject", "Review on Note"]
    })
    expect(() => Testing.assertCovered(withWaits)).toThrow("Review on Reject")

    withWaits.add({ ...(yield* runWith("Note")) })
    Testing.assertCovered(withWaits, { except: ["Review on Reject"] })
  })
)

it.effect("a signal that is sent but never handled covers nothing", () =>
  Effect.gen(function* () {
    const coverage = Testing.coverage(order, { waits: true })
    const signals = [
      { at: 0, signal: "Approve" },
      { at: 0, signal: "Reject" }
    ] as const
    coverage.add(yield* Testing.run(order, undefined, { signals }))
    expect(coverage.figures().functions.missing).toContain("Review on Reject")
  })
)

it.effect("the collector's Layer counts a wait's handlers, and so does its saved data", () =>
  Effect.gen(function* () {
    const [first, merged] = [Testing.coverage(order, { waits: true }), Testing.coverage(order, { waits: true })]
    yield* Effect.provide(runWith("Note", "Reject"), first.layer)
    merged.add(JSON.parse(JSON.stringify(first)))
    expect(merged.figures().functions.missing).toEqual(["Review on Approve"])
  })
)

it("`coverage` can be passed to `map`, whose index is no option", () => {
  const [first, second] = [order, order].map(Testing.coverage)
  const plain = Testing.coverage(order)
  expectTypeOf(first!).toEqualTypeOf(plain)
  expect(second!.figures()).toEqual(plain.figures())
})
