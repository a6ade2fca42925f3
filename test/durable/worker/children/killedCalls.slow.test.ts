/** Kills the process before and after every write, for each kind of call. No kill may change what the bank has booked. */
import { expect, it } from "@effect/vitest"
import { Effect } from "effect"
import { Join } from "sluice"
import * as Durable from "sluice/durable"
import { keepUp } from "../../../support/processes.ts"
import {
  Batch,
  bookingsOf,
  done,
  eachOrder,
  giveUp,
  Order,
  oneOrder,
  pay,
  playBatch,
  resultAfter,
  start,
  throughAgent,
  twoOrders,
  workersOf
} from "./orders.ts"

/** Each of these happens at a fixed time, wherever the process was killed. */
const operators = {
  nobody: Effect.void,
  cancels: Effect.delay(Durable.cancel(Batch, "b"), "2 minutes"),
  retries: Effect.delay(Durable.retry(Batch, "b"), "3 minutes"),
  "retries after the child's timeout": Effect.delay(Effect.andThen(Durable.retry(Batch, "b"), pay), "15 minutes"),
  "replaces a cancelled child": Effect.gen(function* () {
    const [child] = yield* Effect.delay(Durable.list(Order), "2 minutes")
    yield* Durable.cancel(Order, child!.id)
    yield* Effect.delay(Durable.retry(Batch, "b", { repeat: true }), "2 minutes")
  })
}

const bookings = {
  shipped: "+mail * +* +parcel *",
  refunded: "+mail * +* -*",
  returned: "+mail * +* +parcel * -*",
  replaced: "+mail * +* -* +mail * +* +parcel *"
}

const minute = 60_000
const limited = eachOrder.policy((order) => order.timeout(minute))

type Case = [string, unknown, keyof typeof operators, string, Record<string, keyof typeof bookings>]

it.live.each<Case>([
  ["a state", oneOrder, "nobody", "Done", { ada: "shipped" }],
  ["a grandchild", throughAgent, "nobody", "Done", { ada: "shipped" }],
  ["branches", twoOrders.join(Join.all, done), "nobody", "Done", { ada: "shipped", slow: "shipped" }],
  [
    "a race",
    eachOrder.join(Join.any, done),
    "nobody",
    "Done",
    { slow: "refunded", unpaid: "refunded", ada: "shipped" }
  ],
  ["a cancelled state", oneOrder, "cancels", "cancelled", { slow: "refunded" }],
  ["a cancelled grandchild", throughAgent, "cancels", "cancelled", { slow: "refunded" }],
  [
    "cancelled items",
    eachOrder.join(Join.all, done),
    "cancels",
    "cancelled",
    { ada: "returned", slow: "refunded", unpaid: "refunded" }
  ],
  ["a caught limit", oneOrder.timeout(minute).catch(giveUp), "nobody", "GaveUp", { slow: "refunded" }],
  ["a timer", oneOrder.after(minute, giveUp), "nobody", "GaveUp", { slow: "refunded" }],
  ["an item's limit", limited.join(Join.allSettled, done), "nobody", "Done", { ada: "shipped", slow: "refunded" }],
  [
    "a join's limit",
    eachOrder.join(Join.all, done).timeout(minute).catch(giveUp),
    "nobody",
    "GaveUp",
    { ada: "returned", slow: "refunded" }
  ],
  [
    "`within`",
    eachOrder.join(Join.allSettled({ within: minute }), done),
    "nobody",
    "Done",
    { ada: "shipped", slow: "refunded" }
  ],
  ["an uncaught limit", oneOrder.timeout(2.5 * minute), "retries", "Done", { slow: "shipped" }],
  ["a caught timeout of the child", oneOrder.catch(giveUp), "nobody", "GaveUp", { unpaid: "refunded" }],
  [
    "an item's catch",
    eachOrder.policy((order) => order.catch(() => null)).join(Join.all, done),
    "nobody",
    "Done",
    { ada: "shipped", unpaid: "refunded" }
  ],
  [
    "a tolerated timeout",
    eachOrder.join(Join.allSettled, done),
    "nobody",
    "Done",
    { ada: "shipped", unpaid: "refunded" }
  ],
  ["a blocked state", oneOrder, "retries after the child's timeout", "Done", { unpaid: "shipped" }],
  ["a blocked grandchild", throughAgent, "retries after the child's timeout", "Done", { unpaid: "shipped" }],
  [
    "a blocked item",
    eachOrder.join(Join.all, done),
    "retries after the child's timeout",
    "Done",
    { ada: "shipped", unpaid: "shipped" }
  ],
  ["a replaced child", oneOrder, "replaces a cancelled child", "Done", { slow: "replaced" }],
  ["a replaced item", eachOrder.join(Join.all, done), "replaces a cancelled child", "Done", { slow: "replaced" }]
])("%s has the same outcome after every kill", ([, Work, operator, result, orders]) =>
  Effect.gen(function* () {
    const names = Object.keys(orders)
    const expected = [result, ...names.map((name) => bookings[orders[name]!].replaceAll("*", name))]
    let boundaries = Infinity
    for (let killAt = 1; killAt <= boundaries; killAt++) {
      boundaries = 0
      const outcome = yield* playBatch(function* ({ bank, memory }) {
        yield* Effect.all([
          start(...names),
          keepUp(memory, workersOf(bank, Work), undefined, () => ++boundaries === killAt)
        ])
        yield* operators[operator]
        return [yield* resultAfter(20), ...names.map((name) => bookingsOf(bank, name))]
      })
      expect(outcome, `killed at boundary ${killAt}`).toEqual(expected)
    }
    expect(boundaries).toBeGreaterThan(10)
  })
)
