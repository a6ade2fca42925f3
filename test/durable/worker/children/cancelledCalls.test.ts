/** An operator cancels a child in order to stop its work. No policy of its parent may start that work again. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Handler } from "sluice/types"
import { type Bank, boot, playWith } from "../../../support/business.ts"

const define = <const Name extends string>(name: Name) =>
  Workflow.durable(name, { timeout: Infinity })
    .failure(Schema.Unknown)
    .state("Work", Schema.Void, ["Done"])
    .exit("Done")
    .start("Work")

class Shop extends define("Shop") {}
class Courier extends define("Courier") {}

type Work = Handler<typeof Shop, "Work", "Done", unknown, Courier>

const playInShop = playWith(Layer.merge(Durable.client(Shop), Durable.client(Courier)))
const done = ({ to }: Pick<Workflow.Context<typeof Shop, "Work">, "to">) => to.Done()

/** Cancels the courier during its first request. Later requests are quick. Returns the courier's id. */
const cancelCourier = Effect.fnUntraced(function* (bank: Bank, Work: Work) {
  const courier = Courier.implement({ Work: ({ run, to }) => Effect.as(bank.pay("parcel", run), to.Done()) })
  bank.slow.set("parcel", 60_000)
  yield* boot(Durable.group().add(Shop.implement({ Work })).add(courier).layer())
  yield* Durable.start(Shop, undefined, { id: "s" })
  const { id } = (yield* Effect.delay(Durable.list(Courier), "1 second"))[0]!
  bank.slow.clear()
  yield* Durable.cancel(Courier, id)
  return id
})

const shopLater = Effect.delay(Durable.get(Shop, "s"), "5 minutes")
const again = <A, E, R>(work: Effect.Effect<A, E, R>) => Effect.catch(work, () => Effect.delay(work, "2 seconds"))

const call = Shop.task(
  "Work",
  Workflow.call(Courier, () => {}, { Done: done })
)
const split = Shop.split("Work", { courier: Workflow.call(Courier, () => {}) })

describe("a cancelled child is not replaced", () => {
  it.live.each<[string, Work]>([
    ["a guard", call.guard(again)],
    ["its branch's guard", split.policy({ courier: (courier) => courier.guard(again) }).join(Join.all, done)]
  ])("by %s", ([, Work]) =>
    playInShop(function* ({ bank }) {
      yield* cancelCourier(bank, Work)
      expect(yield* shopLater).toMatchObject({ status: "blocked", reason: expect.stringContaining("RunCancelled") })
      expect(bank.timesOf("parcel")).toHaveLength(1)
    })
  )
})

it.live("an operator's retry after an unrelated failure leaves the child cancelled", () =>
  playInShop(function* ({ bank }) {
    bank.down.add("books")
    yield* cancelCourier(
      bank,
      split.join(Join.allSettled, ({ run, to }) => Effect.as(bank.pay("books", run), to.Done()))
    )
    expect(yield* shopLater).toMatchObject({ status: "blocked" })
    bank.down.clear()
    yield* Durable.retry(Shop, "s")
    expect(yield* shopLater).toMatchObject({ status: "done" })
    expect(bank.timesOf("parcel")).toHaveLength(1)
  })
)
