/**
 * The stored reason for an undo keeps a restart from paying again. It counts until its own work starts again, whatever
 * else the run writes in the meantime.
 */
import { expect, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import { Join } from "sluice"
import { Down, everySecond } from "../../../support/business.ts"
import { bootUntil, untilRequest } from "../decisions/mishaps.ts"
import { done, giveUp, items, outcomeOf, playShop, shopsOf, startShop, task } from "../limits/shop.ts"
import { keepingAsides } from "./wrappedJournals.ts"

it.live.each(["this release", "an older release"])(
  "a failure that %s has retried does not reach the catch again after a kill in the second attempt",
  (release) =>
    playShop(function* (world) {
      const { bank } = world
      let catches = 0
      bank.losing.add("a")
      const Pay = task(bank)
        .undo(bank.refund)
        .catch((context) => (catches++ === 0 ? Effect.fail(new Down()) : Effect.succeed(giveUp(context))))
        .retry(everySecond(1))
      const shops = release === "this release" ? shopsOf(Pay) : Layer.provide(shopsOf(Pay), keepingAsides())
      const kill = yield* bootUntil("a kill", world, shops)
      yield* Effect.andThen(startShop(), untilRequest(world, "a", 2))
      bank.losing.clear()
      yield* kill
      expect([yield* outcomeOf(bank), catches]).toEqual(["Done +a +a -a", 1])
    })
)

it.live("an item's failure still counts after a kill if a sibling was retried during the refund", () =>
  playShop(function* (world) {
    const { bank } = world
    bank.losing.add("a")
    bank.down.add("b")
    bank.slow.set("a", 10).set("b", 3000).set("refund", 20_000)
    const Pay = items(bank, "ab")
      .policy((item) => item.retry(everySecond(1)).catch(() => "none"))
      .undo(bank.refund)
      .join(Join.all, done)
    const kill = yield* bootUntil("a kill", world, shopsOf(Pay))
    yield* Effect.andThen(startShop(), untilRequest(world, "b"))
    bank.down.clear()
    yield* Effect.all([untilRequest(world, "b", 2), Effect.sleep(4000), kill])
    expect([yield* outcomeOf(bank), bank.timesOf("a").length]).toEqual(["Done +a +b -a", 2])
  })
)
