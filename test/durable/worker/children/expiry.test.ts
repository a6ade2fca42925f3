/** With `keep.withParent: false`, the children of an endless parent expire once it can no longer need them. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, Bank, boot, Order, orderOf, play } from "../../../support/business.ts"

const standingOrder = (bank: Bank, final: boolean, withParent: boolean | undefined) => {
  class Standing extends Workflow.durable("Standing", { timeout: Infinity })
    .state("Buy", Schema.Void, ["Idle"])
    .state("Idle", Schema.Void, ["Buy"], { final })
    .start("Buy") {}
  const standing = Standing.implement({
    Buy: Workflow.call(Order, () => "ada", { Shipped: ({ to }) => to.Idle(), Declined: ({ to }) => to.Idle() }),
    Idle: ({ to }) => to.Buy.after("7 minutes")
  })
  const group = Durable.group()
    .add(orderOf(bank), { keep: { done: "1 minute", withParent } })
    .add(standing, { keep: { visits: 4 } })
  return {
    live: group.layer(abruptly),
    start: Effect.provide(Durable.start(Standing, undefined, { id: "s" }), group.client),
    cancel: Effect.provide(Durable.cancel(Standing, "s"), group.client)
  }
}

it.live.each([
  { name: "children expire once their calls are trimmed", final: true, withParent: false, kept: 1, refunds: 0 },
  { name: "children stay by default", final: true, withParent: undefined, kept: 9, refunds: 0 },
  { name: "children stay while they can be undone", final: false, withParent: false, kept: 9, refunds: 9 }
])("$name", ({ final, kept, refunds, withParent }) =>
  play(function* ({ bank }) {
    const { cancel, live, start } = standingOrder(bank, final, withParent)
    yield* Effect.andThen(boot(live), start)
    expect(yield* Effect.delay(Durable.counts(Order), "61 minutes")).toEqual({ done: kept })
    yield* Effect.andThen(cancel, Effect.sleep("1 minute"))
    expect(bank.timesOf("refund")).toHaveLength(refunds)
  })
)

it.live("children also expire if only `Durable.work` executes the runs", () =>
  play(function* ({ bank }) {
    const { live, start } = standingOrder(bank, true, false)
    yield* start
    yield* Effect.replicateEffect(Effect.delay(Durable.work(live), "8 minutes"), 9)
    expect(bank.timesOf("ada")).toHaveLength(9)
    expect((yield* Durable.counts(Order)).done).toBeLessThan(4)
  })
)

it("`withParent` is rejected unless it is a boolean", () => {
  // @ts-expect-error: an environment variable is a string
  expect(() => standingOrder(new Bank(), true, "false")).toThrow("`keep.withParent` must be `true` or `false`")
})
