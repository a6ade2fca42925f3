/**
 * The calls that a worker makes to the journal for one cart of sales, including its rollback. Looking for late children,
 * forks and retried children must cost nothing in a run that has none.
 */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, boot } from "../../../support/business.ts"
import { bootUntil } from "../decisions/mishaps.ts"
import * as family from "../stopping/family.ts"
import { counting, countingWholeReads, Tally } from "../writing/wrappedJournals.ts"

const { allSales, Cart, done, eachSale, giveUp, line, oneSale, untilSecond } = family

const carts = {
  "waits for all": Cart.implement({ Buy: allSales }),
  "calls one child": Cart.implement({ Buy: oneSale }),
  "takes the first": Cart.implement({ Buy: eachSale().join(Join.any, done) }),
  "has a timeout": family.cartsWithDeadlines["a join's timeout"],
  "has a timer": family.cartsWithDeadlines["a join's timer"],
  "has branch timeouts": family.cartsWithDeadlines["a branch's timeout"],
  "handles a signal": Cart.implement({ Buy: allSales.on({ Cancel: giveUp }) })
} satisfies Record<string, family.CartWorkflow>

const acts = {
  nothing: Effect.void,
  "a signal": Durable.signal(Cart, "c", { signal: "Cancel" }),
  "a cancellation": Durable.cancel(Cart, "c"),
  "a termination": Durable.cancel(Cart, "c", { compensate: false })
}

it.live.each<[keyof typeof carts, keyof typeof acts, boolean, string, string]>([
  [
    "waits for all",
    "nothing",
    false,
    "Done, a, b, c, parcel a, parcel b, parcel c",
    "15 commit, 6 deletion, 3 entry, 3 find, 4 inbox, 13 row"
  ],
  [
    "waits for all",
    "a cancellation",
    false,
    "cancelled, parcel a",
    "28 commit, 10 deletion, 3 entry, 13 find, 4 inbox, 23 row, 8 toUndo, 6 visits"
  ],
  [
    "waits for all",
    "a termination",
    false,
    "cancelled, a, b, c, parcel a",
    "14 commit, 4 deletion, 2 entry, 3 find, 4 inbox, 13 row, 3 toUndo"
  ],
  ["calls one child", "nothing", false, "Done, a, parcel a", "6 commit, 1 deletion, 2 find, 3 inbox, 3 row"],
  [
    "takes the first",
    "nothing",
    false,
    "Done, a, parcel a",
    "23 commit, 11 deletion, 2 entry, 9 find, 4 inbox, 22 row, 4 toUndo, 2 visits"
  ],
  [
    "has a timeout",
    "nothing",
    false,
    "GaveUp, parcel a",
    "28 commit, 13 deletion, 4 entry, 17 find, 4 inbox, 24 row, 7 toUndo, 3 visits"
  ],
  [
    "has a timeout",
    "nothing",
    true,
    "GaveUp, parcel a",
    "28 commit, 13 deletion, 4 entry, 20 find, 4 inbox, 24 row, 7 toUndo, 3 visits"
  ],
  [
    "has a timer",
    "nothing",
    false,
    "GaveUp, parcel a",
    "30 commit, 12 deletion, 5 entry, 12 find, 4 inbox, 23 row, 7 toUndo, 3 visits"
  ],
  [
    "has branch timeouts",
    "nothing",
    false,
    "Done, a, parcel a",
    "26 commit, 17 deletion, 3 entry, 17 find, 4 inbox, 27 row, 4 toUndo, 2 visits"
  ],
  [
    "handles a signal",
    "a signal",
    false,
    "GaveUp, parcel a",
    "27 commit, 11 deletion, 4 entry, 12 find, 4 inbox, 23 row, 7 toUndo, 3 visits"
  ]
])(
  "a cart that %s and meets %s makes a fixed number of calls (killed before: %s)",
  ([form, act, isKilled, ...expected]) =>
    family.playFamily(function* (world) {
      const { bank, warnings } = world
      const calls = new Tally()
      const workers = Layer.provide(family.cartsOf(carts[form]), family.salesOf(bank))
      yield* Durable.start(Cart, [line("a", 10), line("b", 30), line("c", 30)], { id: "c" })
      const kill = yield* bootUntil("a kill", world, Layer.provide(workers, counting(calls)))
      yield* Effect.all([untilSecond(3), isKilled ? kill : Effect.void, untilSecond(15), acts[act]])
      expect([(yield* family.resultOf(bank)).join(", "), calls.take()]).toEqual(expected)
      expect(warnings).toEqual([])
    })
)

it.live.each<keyof typeof carts>(["has a timeout", "has branch timeouts"])(
  "a late cart that %s looks at its children without reading the lists in their stores",
  (form) =>
    family.playFamily(function* ({ bank, warnings }) {
      const wholeReads = new Tally()
      const workers = Layer.provide(family.cartsOf(carts[form]), countingWholeReads(wholeReads))
      yield* Effect.andThen(
        Durable.start(Cart, [line("a", 22), line("b", 90)], { id: "c" }),
        boot(family.salesOf(bank))
      )
      yield* Effect.all([Effect.flatMap(boot(workers), Effect.delay(1000)), untilSecond(25), boot(workers)])
      yield* family.resultOf(bank)
      expect([warnings, wholeReads.take()]).toEqual([[], ""])
    })
)

class Checkout extends Workflow.durable("Checkout", { timeout: "1 day" })
  .state("Buy", Schema.Void, ["Close"])
  .state("Close", Schema.Void, ["Pack"], { final: true })
  .state("Pack", Schema.Void, ["Mail"])
  .state("Mail", Schema.Void, ["Done"])
  .exit("Done")
  .start("Buy") {}

it.live.each<[string, number | undefined, string]>([
  ["is never killed", undefined, "9 commit, 4 deletion, 2 entry, 2 find, 1 inbox, 3 row, 2 toUndo"],
  ["is killed later", 3, "9 commit, 4 deletion, 2 entry, 2 find, 1 inbox, 3 row, 2 toUndo"]
])("a parent that %s writes no mark for the final child of a plain call", ([, killAt, expected]) =>
  family.playFamily(function* (world) {
    const calls = new Tally()
    const checkout = Checkout.implement({
      Buy: Workflow.call(family.Sale, () => line("a", 0, "ShipToFinalExit"), {
        Shipped: ({ to }) => to.Close(),
        Closed: ({ to }) => to.Close()
      }),
      Close: ({ to }) => to.Pack(),
      Pack: ({ to }) => Effect.as(Effect.sleep(5000), to.Mail.after(60_000)),
      Mail: ({ to }) => to.Done()
    })
    const workers = Layer.provide(Durable.layer(checkout, abruptly), family.salesOf(world.bank))
    yield* Effect.provide(Durable.start(Checkout, undefined), Durable.client(Checkout))
    const kill = yield* bootUntil("a kill", world, Layer.provide(workers, counting(calls)))
    yield* Effect.all([killAt === undefined ? Effect.void : Effect.andThen(untilSecond(killAt), kill), untilSecond(90)])
    expect([world.bank.statement, calls.take()]).toEqual([["+a", "+parcel a"], expected])
  })
)
