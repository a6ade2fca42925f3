/** Sequences, splits, choices and the two kinds of termination. */
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import { toPromise } from "sluice/promise"
import * as Testing from "sluice/testing"
import { beforeEach, expect, it } from "vitest"
import { assertSurvives, effects, reset, trace, work } from "./work.ts"

beforeEach(reset)

it("sequence, exclusive choice and simple merge (1, 4, 5): either path leads to the same next state", async () => {
  class Order extends Workflow.durable("Order", { timeout: "1 day" })
    .state("Weigh", Schema.Int, ["Letter", "Parcel"])
    .state("Letter", Schema.Void, ["Bill"])
    .state("Parcel", Schema.Void, ["Bill"])
    .state("Bill", Schema.Void, ["Done"])
    .exit("Done")
    .start("Weigh") {}
  const order = Order.implement({
    Weigh: ({ payload, to }) => (payload < 50 ? to.Letter() : to.Parcel()),
    Letter: ({ run, to }) => Effect.as(work("letter", 1, run), to.Bill()),
    Parcel: ({ run, to }) => Effect.as(work("parcel", 2, run), to.Bill()),
    Bill: ({ run, to }) => Effect.as(work("bill", 1, run), to.Done())
  })
  await toPromise(Testing.runDurable(order, 20))
  await toPromise(Testing.runDurable(order, 900))
  expect(trace).toEqual(["letter 0-1", "bill 1-2", "parcel 0-2", "bill 2-3"])
  assertSurvives(await toPromise(Testing.crashes(order, 20, { reset, effects })))
})

it("parallel split and synchronization (2, 3): the join waits for both branches", async () => {
  class Order extends Workflow.durable("Order", { timeout: "1 day" })
    .state("Prepare", Schema.Void, ["Done"])
    .exit("Done")
    .start("Prepare") {}
  const order = Order.implement({
    Prepare: Order.split("Prepare", {
      pack: ({ run }) => work("pack", 3, run),
      bill: ({ run }) => work("bill", 1, run)
    }).join(Join.all, ({ run, to }) => Effect.as(work("ship", 1, run), to.Done()))
  })
  await toPromise(Testing.runDurable(order, undefined))
  expect(trace).toEqual(["bill 0-1", "pack 0-3", "ship 3-4"])
  assertSurvives(await toPromise(Testing.crashes(order, undefined, { reset, effects })))
})

it("implicit termination (11): a run ends once its last branches are joined", async () => {
  const deadEnd = Workflow.define("Close").state("Mail", Schema.Void, [])
  // @ts-expect-error A state cannot simply be the end of its path.
  expect(() => deadEnd.start("Mail")).toThrow("has no target")
  class Close extends Workflow.define("Close").state("Tidy", Schema.Void, ["Done"]).exit("Done").start("Tidy") {}
  const close = Close.implement({
    Tidy: Close.split("Tidy", { mail: () => work("mail", 1), file: () => work("file", 5) }).join(Join.all, ({ to }) =>
      to.Done()
    )
  })
  Testing.assertReport(await toPromise(Testing.run(close, undefined)), { outcome: "Done", duration: "5 seconds" })
})

it("explicit termination (43): going to an exit stops the remaining work", async () => {
  class Hunt extends Workflow.define("Hunt").state("Look", Schema.Void, ["Found"]).exit("Found").start("Look") {}
  const hunt = Hunt.implement({
    Look: Hunt.split("Look", { near: () => work("near", 1), far: () => work("far", 9) }).join(Join.any, ({ to }) =>
      to.Found()
    )
  })
  Testing.assertReport(await toPromise(Testing.run(hunt, undefined)), { outcome: "Found" })
  expect(trace).toEqual(["near 0-1", "far stopped at 1"])
})
