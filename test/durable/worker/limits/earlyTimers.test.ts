/** A timer can fire just before the wall clock shows its time. Only the run's own timeout ends it without a block. */
import { expect, it } from "@effect/vitest"
import { Clock, Duration, Effect } from "effect"
import * as Durable from "sluice/durable"
import { boot, chargeOf, Order, orderAfter, orderOf, play } from "../../../support/business.ts"
import { recordProblems } from "../../../support/faults.ts"
import { bothOf, Cart, giveUp, line, oneSale, playFamily } from "../stopping/family.ts"

const withEarlyTimers = <A, E, R>(effect: Effect.Effect<A, E, R>) =>
  Effect.clockWith((clock) => {
    const sleep = (time: Duration.Duration) =>
      clock.sleep(Duration.toMillis(time) > 1000 ? Duration.subtract(time, Duration.millis(2)) : time)
    return Effect.provideService(effect, Clock.Clock, Object.assign(Object.create(clock), { sleep }))
  })

it.live("a run whose timer fires early times out, and is never reported as blocked", () =>
  play(function* ({ bank }) {
    const { layer, lines } = recordProblems()
    bank.slow.set("parcel", 600_000)
    yield* Effect.provide(withEarlyTimers(boot(Durable.layer(orderOf(bank)))), layer)
    yield* Durable.start(Order, "ada", { id: "o", timeout: "1 minute" })
    expect([(yield* orderAfter("2 minutes")).status, bank.statement]).toEqual(["failed", ["+ada", "-ada"]])
    expect(lines).toEqual([expect.not.stringContaining("blocked")])
  })
)

it.live("a child's `RunTimeout` blocks its parent", () =>
  playFamily(function* ({ bank }) {
    bank.slow.set("parcel ada", 3_600_000)
    yield* withEarlyTimers(boot(bothOf(bank, Cart.implement({ Buy: oneSale.after("1 hour", giveUp) }))))
    yield* Durable.start(Cart, [line("ada")], { id: "c" })
    expect(yield* Effect.delay(Durable.get(Cart, "c"), "31 minutes")).toMatchObject({
      status: "blocked",
      reason: expect.stringContaining("RunTimeout")
    })
  })
)

it.live("the `RunTimeout` of another run of the same workflow blocks a run that waits for it", () =>
  play(function* ({ bank }) {
    const client = yield* Effect.context<Order>()
    const order = Order.implement({
      Charge: chargeOf(bank),
      Ship: ({ run, to }) =>
        Effect.as(run.id === "o" ? Effect.provide(Durable.wait(Order, "other"), client) : Effect.never, to.Shipped())
    })
    yield* withEarlyTimers(boot(Durable.layer(order)))
    yield* Durable.start(Order, "bob", { id: "other", timeout: "1 minute" })
    yield* Durable.start(Order, "ada", { id: "o" })
    expect(yield* orderAfter("2 minutes")).toMatchObject({
      status: "blocked",
      reason: expect.stringContaining("RunTimeout")
    })
  })
)
