/**
 * The calls that a worker makes to the journal for one cart of sales, including its rollback. Looking for late children,
 * forks and retried children must cost nothing in a run that has none.
 */
import { expect, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import { Join } from "sluice"
import * as Durable from "sluice/durable"
import { boot } from "../../../support/business.ts"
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
  ["waits for all", "nothing", false, "Done, a, b, c, parcel a, parcel b, parcel c", "16 commit, 3 find, 4 inbox"],
  ["waits for all", "a cancellation", false, "cancelled, parcel a", "30 commit, 12 find, 4 inbox, 5 toUndo, 3 visits"],
  ["waits for all", "a termination", false, "cancelled, a, b, c, parcel a", "15 commit, 3 find, 4 inbox, 3 toUndo"],
  ["calls one child", "nothing", false, "Done, a, parcel a", "6 commit, 2 find, 3 inbox"],
  ["takes the first", "nothing", false, "Done, a, parcel a", "25 commit, 9 find, 4 inbox, 2 toUndo"],
  ["has a timeout", "nothing", false, "GaveUp, parcel a", "31 commit, 13 find, 4 inbox, 4 toUndo"],
  ["has a timeout", "nothing", true, "GaveUp, parcel a", "31 commit, 16 find, 4 inbox, 4 toUndo"],
  ["has a timer", "nothing", false, "GaveUp, parcel a", "32 commit, 13 find, 4 inbox, 4 toUndo"],
  ["has branch timeouts", "nothing", false, "Done, a, parcel a", "26 commit, 11 find, 4 inbox, 2 toUndo"],
  ["handles a signal", "a signal", false, "GaveUp, parcel a", "29 commit, 11 find, 4 inbox, 4 toUndo"]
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
      expect([warnings, wholeReads.take()]).toEqual([[expect.stringContaining("late, and undoes its child")], ""])
    })
)
