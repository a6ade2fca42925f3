/** A parent warns that it undoes a child late only if a punctual parent would have prevented the child's last steps. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { type Bank, boot, Down } from "../../../support/business.ts"
import { bootUntil } from "../decisions/mishaps.ts"
import * as family from "../stopping/family.ts"

const { Cart, cartsOf, done, eachSale, giveUp, line, playFamily, resultOf, Sale, salesOf, untilSecond } = family

const start = (...lines: Array<ReturnType<typeof line>>) => Durable.start(Cart, lines, { id: "c" })
const latenessOf = (warnings: ReadonlyArray<string>) =>
  warnings.flatMap((warning) => /(\w+) late, and undoes its child/.exec(warning)?.[1] ?? [])

it.live.each<[string, number, number, ReadonlyArray<string>]>([
  ["ended long after the failure", 20, 10, ["17s"]],
  ["ended just over a second after the failure", 20, 4.2, ["17s"]],
  ["ended within a second of the failure", 20, 3.8, []],
  ["ended just before the failure", 20, 2.5, []],
  ["has not ended", 20, 100, []]
])("a join that waits for a slow sibling, and whose child %s", ([, stopsAt, shipsAt, lateness]) =>
  playFamily(function* ({ bank, warnings }) {
    const Buy = Cart.split("Buy", {
      a: Workflow.call(Sale, ({ payload }) => payload[0]!),
      b: Workflow.call(Sale, ({ payload }) => payload[1]!),
      failing: () => Effect.delay(Effect.fail(new Down()), 3000),
      slow: () => Effect.uninterruptible(Effect.sleep(stopsAt * 1000))
    })
      .join(Join.all, done)
      .catch(giveUp)
    yield* Effect.all([
      boot(family.bothOf(bank, Cart.implement({ Buy }))),
      start(line("a", shipsAt), line("b", shipsAt))
    ])
    expect([(yield* resultOf(bank))[0], latenessOf(warnings)]).toEqual(["GaveUp", lateness])
  })
)

/** It takes a minute to leave, so that a signal can still end the state after the children have ended. */
const leaveSlowly = (context: Parameters<typeof done>[0]) => Effect.as(Effect.sleep(60_000), done(context))

const besideInsurance = (bank: Bank, account = "insurance") =>
  Cart.split("Buy", {
    a: Workflow.call(Sale, ({ payload }) => payload[0]!),
    insurance: ({ run }) => bank.pay(account, run)
  })
    .journal({ insurance: Schema.String })
    .undo({ insurance: bank.refund })

const joins = {
  "all children": () => eachSale().join(Join.all, leaveSlowly).on({ Cancel: giveUp }),
  "a race": () => eachSale().join(Join.any, leaveSlowly).on({ Cancel: giveUp }),
  "a failing function": () =>
    eachSale()
      .join(Join.all, (context) => Effect.as(Effect.delay(Effect.fail(new Down()), 5000), done(context)))
      .catch(giveUp),
  "an unfinished branch": (bank: Bank) => besideInsurance(bank).join(Join.all, leaveSlowly).on({ Cancel: giveUp }),
  "a finished branch": (bank: Bank) => besideInsurance(bank, "fee").join(Join.all, leaveSlowly).on({ Cancel: giveUp }),
  "a failed branch": (bank: Bank) =>
    besideInsurance(bank, "closed")
      .policy({ insurance: (work) => work.retry({ times: 1 }) })
      .join(Join.allSettled, leaveSlowly)
      .on({ Cancel: giveUp })
      .after("1 hour", giveUp)
}

/** The parent has no process from the first second to the 20th. */
it.live.each<[keyof typeof joins, ReadonlyArray<number>, number, ReadonlyArray<string>]>([
  ["all children", [5, 5], 25, ["15s"]],
  ["all children", [5, 5], 34, ["15s"]],
  ["all children", [5, 5], 36, []],
  ["all children", [5, 19.5], 25, []],
  ["all children", [5, 18.5], 25, ["15s"]],
  ["all children", [19.5], 20.2, []],
  ["all children", [5, 500], 25, []],
  ["all children", [5, 500], 19.5, []],
  ["all children", [5, 500], 10, ["15s"]],
  ["all children", [500, 500], 10, []],
  ["a race", [5, 500], 25, ["15s"]],
  ["a failing function", [5], 500, []],
  ["an unfinished branch", [5], 25, []],
  ["a finished branch", [5], 25, ["15s"]],
  ["a failed branch", [5], 25, ["15s"]]
])(
  "a join of %s that ship at the seconds %j, and is cancelled at %d, warns of %j",
  ([form, shipsAt, cancelsAt, lateness]) =>
    playFamily(function* ({ bank, warnings }) {
      bank.slow.set("insurance", 100_000)
      bank.down.add("closed")
      const carts = cartsOf(Cart.implement({ Buy: joins[form](bank) }))
      yield* start(...shipsAt.map((second, index) => line("ab"[index]!, second)))
      yield* Effect.forkScoped(Effect.andThen(untilSecond(cancelsAt), Durable.signal(Cart, "c", { signal: "Cancel" })))
      yield* Effect.all([
        boot(salesOf(bank)),
        Effect.flatMap(boot(carts), Effect.delay(1000)),
        untilSecond(20),
        boot(carts)
      ])
      expect([(yield* resultOf(bank))[0], latenessOf(warnings)]).toEqual(["GaveUp", lateness])
    })
)

it.live.each([
  ["before its parent's timeout keeps its charge", 15, ["+a"]],
  ["after its parent's timeout is refunded", 25, ["+a", "-a"]]
] as const)(
  "a child whose delayed final state was due %s, although its cancellation came later",
  ([, dueAt, statement]) =>
    playFamily(function* ({ bank }) {
      const cart = family.cartsWithDeadlines["a call's timeout"]
      yield* Effect.all([
        start(line("a", dueAt, "Commit")),
        Effect.flatMap(boot(family.bothOf(bank, cart)), Effect.delay(1000))
      ])
      yield* Effect.all([untilSecond(30), boot(cartsOf(cart)), untilSecond(33), boot(salesOf(bank)), untilSecond(45)])
      expect(bank.statement).toEqual(statement)
    })
)

it.live.each([
  ["warns that the child is stranded", false, 1],
  ["says nothing if an operator has cancelled the run too", true, 0]
] as const)("a run's timeout that cuts off a child after its final state %s", ([, isCancelled, count]) =>
  playFamily(function* ({ bank, warnings }) {
    const workers = family.bothOf(bank, Cart.implement({ Buy: family.oneSale }))
    yield* Durable.start(Cart, [line("a", 0, "Commit")], { id: "c", timeout: 5000 })
    yield* Effect.all([Effect.flatMap(boot(workers), Effect.delay(2000)), untilSecond(5.5)])
    yield* Effect.all([isCancelled ? Durable.cancel(Cart, "c") : Effect.void, boot(workers), untilSecond(15)])
    expect(warnings.filter((warning) => warning.includes("has passed a `final` state, but"))).toHaveLength(count)
  })
)

const endings = {
  "its timer": Effect.void,
  "a signal": Durable.signal(Cart, "c", { signal: "Cancel" }),
  "an operator": Durable.cancel(Cart, "c")
}

/** The insurance fails immediately, and its refund takes five seconds. If a kill makes it start again, it takes 35. */
it.live.each<["a kill" | "a shutdown", keyof typeof endings, number, number, ReadonlyArray<string>]>([
  ["a kill", "its timer", 20, 25, ["17s"]],
  ["a kill", "its timer", 20, 500, []],
  ["a kill", "its timer", 35.5, 25, ["1s"]],
  ["a kill", "its timer", 36.5, 25, []],
  ["a kill", "a signal", 100, 25, ["17s"]],
  ["a kill", "an operator", 100, 25, []],
  ["a shutdown", "its timer", 3, 5, []]
])(
  "a state that meets %s in an undo and is ended by %s (timer: %d, parcel: %d) warns of %j",
  ([mishap, ending, timerAt, shipsAt, lateness]) =>
    playFamily(function* (world) {
      const { bank, warnings } = world
      bank.losing.add("insurance")
      bank.slow.set("refund", 5000)
      const Buy = besideInsurance(bank)
        .policy({ insurance: (work) => work.catch(() => "none") })
        .join(Join.all, leaveSlowly)
        .on({ Cancel: giveUp })
        .after(timerAt * 1000, giveUp)
      yield* start(line("a", shipsAt))
      const restart = yield* bootUntil(mishap, world, family.bothOf(bank, Cart.implement({ Buy })))
      const slowDown = (millis: number) => Effect.sync(() => mishap === "a kill" && bank.slow.set("refund", millis))
      yield* Effect.all([untilSecond(2), slowDown(35_000), restart, untilSecond(3), slowDown(5000)])
      yield* Effect.all([untilSecond(20), endings[ending], resultOf(bank)])
      expect(latenessOf(warnings.filter((warning) => warning.includes("an undo after a crash")))).toEqual(lateness)
    })
)
