/** `Effect.annotateLogsScoped` copies a run's annotations. Later states must still log under their own names. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Logger, References, Schema, type Scope } from "effect"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Observer from "sluice/observer"
import { declare, inMemoryLayer } from "../../../support/bothWays.ts"
import { untyped } from "../../../support/loose.ts"

const declareOrder = (isDurable: boolean) =>
  declare("Order", isDurable)
    .state("Check", Schema.Void, ["Charge"])
    .state("Charge", Schema.Void, ["Pack"])
    .state("Pack", Schema.Void, ["Ship"])
    .state("Ship", Schema.Void, ["Done"])
    .exit("Done")
    .start("Check")

const [Order, DurableOrder] = [declareOrder(false), declareOrder(true)]

const handlers = (first: Effect.Effect<unknown, never, Scope.Scope>) =>
  Order.handlers({
    Check: ({ to }) => Effect.as(Effect.andThen(first, Effect.log()), to.Charge()),
    Charge: ({ to }) => Effect.as(Effect.log(), to.Pack()),
    Pack: ({ to }) => Effect.as(Effect.log(), to.Ship()),
    Ship: ({ to }) => Effect.as(Effect.log(), to.Done())
  })

const linesOf = <E>(program: Effect.Effect<unknown, E>) => {
  const lines: Array<string> = []
  const logger = Logger.make(({ fiber }) => {
    const { customer, request, "workflow.state": state } = fiber.getRef(References.CurrentLogAnnotations)
    if (state !== undefined) lines.push([request, state, customer].join(" ").trim())
  })
  return Effect.as(program.pipe(Effect.annotateLogs("request", "r"), Effect.provide(Logger.layer([logger]))), lines)
}

const annotate = Effect.annotateLogsScoped({ customer: "ada" })

describe.each([
  ["at once", annotate, "r Check ada"],
  ["after a wait", Effect.andThen(Effect.yieldNow, annotate), "r Check ada"],
  ["in a scope of its own", Effect.scoped(annotate), "r Check"]
])("a handler annotates its logs %s", (_, first, firstLine) => {
  const order = Order.implement(handlers(first))

  it.effect.each([
    { kind: "in memory", Order, live: inMemoryLayer(order) },
    {
      kind: "observed",
      Order,
      live: Layer.merge(
        inMemoryLayer(order),
        Observer.layer(() => {})
      )
    },
    {
      kind: "durable",
      Order: DurableOrder,
      live: Layer.provide(Durable.layer(DurableOrder.implement(handlers(first))), MemoryJournal.layer)
    }
  ])("later lines have their own state, and the caller's annotations (run: $kind)", ({ live, Order }) =>
    Effect.gen(function* () {
      expect(yield* linesOf(Effect.provide(Order.run(), live))).toEqual([firstLine, "r Charge", "r Pack", "r Ship"])
    })
  )
})

it.effect("the end of a hold that has annotated the logs leaves later lines their own state", () =>
  Effect.gen(function* () {
    const order = Order.implement(handlers(annotate), untyped<{}>({ hold: { Check: { until: ["Pack"] } } }))
    const states = (yield* linesOf(Effect.provide(Order.run(), inMemoryLayer(order)))).map((line) => line.split(" ")[1])
    expect(states).toEqual(["Check", "Charge", "Pack", "Ship"])
  })
)
