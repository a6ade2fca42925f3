/** An operator retries a failed child, and then its blocked parent, which has yet to undo the failed call. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { type Bank, boot, play } from "../../../support/business.ts"

const defineSale = (final: boolean) =>
  Workflow.define("Sale")
    .failure(Schema.Unknown)
    .state("Charge", Schema.Void, ["Ship"])
    .state("Ship", Schema.Void, ["Mail"], final ? { final } : {})
    .state("Mail", Schema.Void, ["Sold"])
    .exit("Sold")
    .start("Charge")

const Sale = defineSale(true)

class Agent extends Workflow.define("Agent")
  .failure(Schema.Unknown)
  .state("Call", Schema.Void, ["Sold"])
  .exit("Sold")
  .start("Call") {}

class Shop extends Workflow.define("Shop")
  .failure(Schema.Unknown)
  .state("Call", Schema.Void, ["Thank"])
  .state("Thank", Schema.Void, ["Done"])
  .exit("Done")
  .start("Call") {}

const shapes = ["a call", "a branch", "an item", "a grandchild"] as const
type Shape = (typeof shapes)[number]

const layerOf = (bank: Bank, shape: Shape | "a tolerated branch", definition = Sale) => {
  const sale = definition.implement({
    Charge: definition.task("Charge", ({ run, to }) => Effect.as(bank.pay("ada", run), to.Ship())).undo(bank.refund),
    Ship: definition.task("Ship", ({ run, to }) => Effect.as(bank.pay("parcel", run), to.Mail())).undo(bank.refund),
    Mail: ({ run, to }) => Effect.as(bank.pay("mail", run), to.Sold())
  })
  const agent = Agent.implement({ Call: Workflow.call(definition, () => undefined, { Sold: ({ to }) => to.Sold() }) })
  const split = Shop.split("Call", { sale: Workflow.call(definition, () => undefined) })
  const Call = {
    "a call": Shop.task(
      "Call",
      Workflow.call(definition, () => undefined, { Sold: ({ to }) => to.Thank() })
    ),
    "a grandchild": Shop.task(
      "Call",
      Workflow.call(Agent, () => undefined, { Sold: ({ to }) => to.Thank() })
    ),
    "a branch": split.join(Join.all, ({ to }) => to.Thank()),
    "a tolerated branch": split.join(Join.allSettled, ({ run, to }) => Effect.as(bank.pay("books", run), to.Thank())),
    "an item": Shop.forEach(
      "Call",
      () => [1],
      Workflow.call(definition, () => undefined)
    ).join(Join.all, ({ to }) => to.Thank())
  }[shape]
  const shop = Shop.implement({ Call, Thank: ({ to }) => to.Done() }, { onFailure: "block" })
  return Durable.group().add(shop).add(agent).add(sale).layer()
}

const withClients = Effect.provide(Layer.mergeAll(Durable.client(Shop), Durable.client(Agent), Durable.client(Sale)))
const shopLater = withClients(Effect.delay(Durable.get(Shop, "s"), "15 minutes"))
const retryShop = withClients(Durable.retry(Shop, "s"))

const blockShop = Effect.fnUntraced(function* (bank: Bank) {
  bank.down.add("ada").add("books")
  yield* withClients(Durable.start(Shop, undefined, { id: "s" }))
  expect(yield* shopLater).toMatchObject({ status: "blocked" })
  bank.down.clear()
})

const retryChild = (shape: Shape | "a tolerated branch") =>
  Effect.gen(function* () {
    if (shape === "a grandchild") yield* Durable.retry(Agent, (yield* Durable.list(Agent))[0]!.id)
    else yield* Durable.retry(Sale, (yield* Durable.list(Sale))[0]!.id)
    yield* Effect.sleep("1 minute")
  }).pipe(withClients)

const sold = ["+ada", "+parcel", "+mail"]

describe.each(shapes)("with %s", (shape) => {
  it.live.each([
    ["is done", 10],
    ["is still working", 600_000]
  ] as const)("`retry` undoes nothing and names `from`, if the child has passed a final state and %s", ([, millis]) =>
    play(function* ({ bank }) {
      yield* boot(layerOf(bank, shape))
      yield* blockShop(bank)
      bank.slow.set("mail", millis)
      yield* retryChild(shape)
      expect(yield* Effect.flip(retryShop)).toMatchObject({
        _tag: "RunNotReady",
        needs: expect.stringContaining("use `from`")
      })
      expect(yield* shopLater).toMatchObject({ status: "blocked" })

      yield* withClients(Durable.retry(Shop, "s", { from: { Thank: undefined } }))
      expect(yield* shopLater).toMatchObject({ status: "done" })
      expect(bank.statement).toEqual(sold)
    })
  )

  it.live("`retry` calls the child again if nobody has retried it", () =>
    play(function* ({ bank }) {
      yield* boot(layerOf(bank, shape))
      yield* Effect.andThen(blockShop(bank), retryShop)
      expect(yield* shopLater).toMatchObject({ status: "done" })
      expect(bank.statement).toEqual(sold)
    })
  )

  it.live("`retry` undoes a retried child that has no final state, and calls it again", () =>
    play(function* ({ bank }) {
      yield* boot(layerOf(bank, shape, defineSale(false)))
      yield* Effect.all([blockShop(bank), retryChild(shape), retryShop])
      expect(yield* shopLater).toMatchObject({ status: "done" })
      expect(bank.statement.slice(0, 7)).toEqual([...sold, "-parcel", "-ada", "+ada", "+parcel"])
    })
  )
})

it.live("`retry` goes on if the parent's join tolerates the child's failure, so that it repeats no call", () =>
  play(function* ({ bank }) {
    yield* boot(layerOf(bank, "a tolerated branch"))
    yield* Effect.all([blockShop(bank), retryChild("a tolerated branch"), retryShop])
    expect(yield* shopLater).toMatchObject({ status: "done" })
    expect(bank.statement).toEqual([...sold, "+books"])
  })
)

describe("if the child has passed a final state, `retry` goes ahead only for a handler that may end the state", () => {
  class Desk extends Workflow.define("Desk")
    .failure(Schema.Unknown)
    .signal("Halt")
    .signal("Later")
    .state("Call", Schema.Void, ["Wait", "Halted"])
    .state("Wait", Schema.Void, ["Halted"])
    .exit("Halted")
    .start("Call") {}

  it.live.each([
    ["a signal for `.on`", { signal: "Halt" }, "1 day", "done"],
    ["a date that has passed", undefined, new Date(960_000), "done"],
    ["a signal for a later state", { signal: "Later" }, "1 day", "blocked"],
    ["a duration, which does not count the blocked time", undefined, "16 minutes", "blocked"]
  ] as const)("%s", ([, signal, limit, status]) =>
    play(function* ({ bank }) {
      const desk = Desk.implement(
        {
          Call: Desk.task(
            "Call",
            Workflow.call(Sale, () => undefined, { Sold: ({ to }) => to.Wait() })
          )
            .on({ Halt: ({ to }) => to.Halted() })
            .after(limit, ({ to }) => to.Halted()),
          Wait: Desk.wait("Wait", { Later: ({ to }) => to.Halted() })
        },
        { onFailure: "block" }
      )
      yield* boot(Layer.provide(Durable.layer(desk), layerOf(bank, "a call")))
      bank.down.add("ada")
      const asClient = Effect.provide(Durable.client(Desk))
      yield* asClient(Durable.start(Desk, undefined, { id: "d" }))
      yield* Effect.sleep("15 minutes")
      bank.down.clear()
      yield* Effect.andThen(retryChild("a call"), Effect.sleep("5 minutes"))
      if (signal !== undefined) yield* asClient(Durable.signal(Desk, "d", signal))
      const isAccepted = yield* Effect.isSuccess(asClient(Durable.retry(Desk, "d")))
      const run = yield* Effect.delay(asClient(Durable.get(Desk, "d")), "15 minutes")
      expect([isAccepted, run.status]).toEqual([status === "done", status])
    })
  )
})
