/** An operator can terminate a rollback whose refund retries forever, and can resume the rollback later. */
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Schedule, Schema } from "effect"
import { HttpClient, HttpClientRequest, UrlParams } from "effect/http"
import { HttpApi, HttpApiBuilder, HttpApiClient } from "effect/http-api"
import { CompensationFailed, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Http from "sluice/http"
import * as Page from "sluice/page"
import { Bank } from "../durable/Bank.ts"
import { until } from "../durable/postgres.ts"
import { everything } from "../support/endpoints.ts"
import { send, served } from "./http/shop.ts"

class Order extends Workflow.durable("Order", { timeout: Infinity })
  .failure(CompensationFailed)
  .state("Pay", Schema.Void, ["SoldOut"])
  .exit("SoldOut", Schema.Void, { rollback: true })
  .start("Pay") {}

const orderOf = (bank: Bank) =>
  Order.implement({
    Pay: Order.task("Pay", (context) => Effect.as(bank.pay("card", context), context.to.SoldOut())).undo(
      (context) => (bank.isDown ? Effect.fail("down") : bank.refund(context)),
      { retry: { schedule: Schedule.spaced("1 hour") } }
    )
  })

const ordersOf = (bank: Bank) => Layer.provide(Durable.layer(orderOf(bank)), MemoryJournal.layer)
const reaches = (wanted: string) => until(Durable.get(Order, "o"), ({ status }) => status === wanted)

const terminateThenResume = <E, R>(
  bank: Bank,
  terminate: Effect.Effect<unknown, E, R>,
  undoAgain: Effect.Effect<unknown, E, R>
) =>
  Effect.gen(function* () {
    yield* Durable.start(Order, undefined, { id: "o" })
    yield* reaches("undoing")
    yield* terminate
    assert.include((yield* reaches("failed")).reason, "An operator has ended the rollback")
    bank.check("card")
    bank.isDown = false
    yield* undoAgain
    yield* reaches("undone")
    bank.check()
  })

class Api extends HttpApi.make("Shop").add(
  Http.group(Order, { ...everything, path: "/orders" }),
  Http.group(Order, { name: "Staff", path: "/staff", endpoints: ["terminate", "undoAgain"] })
) {}

// The endpoints `terminate` and `undoAgain` exist only if they are enabled.
it.live(
  "an operator can use HTTP endpoints to stop a rollback that keeps failing, and restart the rollback later",
  () => {
    const bank = new Bank()
    const routes = Layer.provide(HttpApiBuilder.layer(Api), [
      Http.layer(Api, Order),
      Http.layer(Api, Order, { name: "Staff" })
    ])
    return Effect.gen(function* () {
      const { Staff } = yield* HttpApiClient.make(Api)
      const params = { id: "o" }
      yield* terminateThenResume(bank, Staff.terminate({ params }), Staff.undoAgain({ params }))
      assert.strictEqual((yield* send("POST", "/staff/o/terminate")).status, 409)
      for (const path of ["terminate", "undo-again"])
        assert.strictEqual((yield* send("POST", `/orders/o/${path}`)).status, 404)
    }).pipe(Effect.provide(Layer.provideMerge(served(routes), ordersOf(bank))))
  }
)

it.live(
  "an operator can use the dashboard to stop a rollback that keeps failing, and restart the rollback later",
  () => {
    const bank = new Bank()
    const path = "/runs/Order/o"
    const press = (button: string) =>
      Effect.gen(function* () {
        assert.include(yield* (yield* HttpClient.get(path)).text, `name="do" value="${button}"`)
        yield* HttpClient.execute(
          HttpClientRequest.bodyUrlParams(HttpClientRequest.post(path), UrlParams.fromInput({ do: button }))
        )
      })
    const site = Layer.provideMerge(served(Page.layer({ workflows: [Order], authorize: () => true })), ordersOf(bank))
    return Effect.provide(terminateThenResume(bank, press("terminate"), press("undo")), site)
  }
)
