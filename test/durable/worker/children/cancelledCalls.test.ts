/** An operator cancels a child in order to stop its work. No policy of an ancestor may start that work again. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Handler } from "sluice/types"
import { type Bank, boot, playWith } from "../../../support/business.ts"

const define = <const Name extends string>(name: Name) =>
  Workflow.define(name).failure(Schema.Unknown).state("Work", Schema.Void, ["Done"]).exit("Done").start("Work")

class Shop extends define("Shop") {}
class Agent extends define("Agent") {}
class Courier extends define("Courier") {}

type Work = Handler<typeof Shop, "Work", "Done", unknown, Agent | Courier>

const playInShop = playWith(Layer.merge(Durable.client(Shop), Durable.client(Courier)))
const done = ({ to }: Pick<Workflow.Context<typeof Shop, "Work">, "to">) => to.Done()
const agent = Agent.implement({ Work: Workflow.call(Courier, () => {}, { Done: ({ to }) => to.Done() }) })

/** Cancels the courier during its first request. Later requests are quick. Returns the courier's id. */
const cancelCourier = Effect.fnUntraced(function* (bank: Bank, Work: Work) {
  const courier = Courier.implement({ Work: ({ run, to }) => Effect.as(bank.pay("parcel", run), to.Done()) })
  bank.slow.set("parcel", 60_000)
  yield* boot(Durable.group().add(Shop.implement({ Work })).add(agent).add(courier).layer())
  yield* Durable.start(Shop, undefined, { id: "s" })
  const { id } = (yield* Effect.delay(Durable.list(Courier), "1 second"))[0]!
  bank.slow.clear()
  yield* Durable.cancel(Courier, id)
  return id
})

const shopLater = Effect.delay(Durable.get(Shop, "s"), "5 minutes")
const again = <A, E, R>(work: Effect.Effect<A, E, R>) => Effect.catch(work, () => Effect.delay(work, "2 seconds"))
const once = { times: 1, delay: "2 seconds" } as const

const calls = {
  child: Shop.task(
    "Work",
    Workflow.call(Courier, () => {}, { Done: done })
  ),
  grandchild: Shop.task(
    "Work",
    Workflow.call(Agent, () => {}, { Done: done })
  )
}
const split = Shop.split("Work", { courier: Workflow.call(Courier, () => {}) })

describe("a cancelled child is not replaced", () => {
  it.live.each<[string, Work, string]>([
    ["a retry", calls.child.retry(once), "RunCancelled"],
    ["a retry around its join", split.join(Join.any, done).retry(once), "AllBranchesFailed"],
    ["a guard", calls.child.guard(again), "RunCancelled"],
    [
      "its branch's guard",
      split.policy({ courier: (courier) => courier.guard(again) }).join(Join.all, done),
      "RunCancelled"
    ],
    ["its grandparent's guard", calls.grandchild.guard(again), "RunCancelled"]
  ])("by %s", ([, Work, _tag]) =>
    playInShop(function* ({ bank }) {
      yield* cancelCourier(bank, Work)
      expect(yield* Effect.flip(Durable.wait(Shop, "s"))).toMatchObject({ _tag })
      expect(bank.timesOf("parcel")).toHaveLength(1)
    })
  )
})

it.live("a retry gives up on a cancelled child without waiting for its delay", () =>
  playInShop(function* ({ bank }) {
    yield* cancelCourier(bank, calls.child.retry({ times: 1, delay: "1 hour" }))
    expect(yield* shopLater).toMatchObject({ status: "failed" })
  })
)

it.live.each(Object.entries(calls))("an operator's retry of the parent calls the cancelled %s again", ([, Work]) =>
  playInShop(function* ({ bank }) {
    yield* cancelCourier(bank, Work)
    expect(yield* shopLater).toMatchObject({ status: "failed" })
    yield* Durable.retry(Shop, "s")
    expect(yield* shopLater).toMatchObject({ status: "done" })
    expect(bank.statement).toEqual(["+parcel"])
  })
)
