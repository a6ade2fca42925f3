/** Every run of `Workflow.durable` gets its whole timeout and then ends, and a `.timeout` stays a hard limit. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, boot, chargeOf, Order, orderAfter, orderOf, play, shipOf } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"
import { keepUp } from "../../../support/processes.ts"
import { dropList } from "../items/invoices.ts"

it.live("a run that a left-over signal starts gets its whole timeout, and no more", () =>
  play(function* () {
    class Job extends Workflow.durable("Job", { timeout: "4 seconds" })
      .signal("Change", Schema.Int)
      .state("Gather", Schema.Void, ["Send"])
      .state("Send", Schema.Int, ["Sent"])
      .exit("Sent")
      .start("Gather") {}
    const job = Job.implement({
      Gather: Job.wait("Gather", { Change: ({ signal, to }) => to.Send(signal) }),
      Send: ({ payload, to }) => Effect.as(Effect.sleep(payload), to.Sent())
    })
    const sending = Effect.forEach([3900, 3900, 3900, 4100], (payload) =>
      Durable.signal(Job, "j", { signal: "Change", payload, start: { input: undefined } })
    )
    const runs = yield* Effect.provide(
      Effect.andThen(sending, Effect.delay(Durable.list(Job), "1 minute")),
      Durable.layer(job)
    )
    expect(runs.map(({ reason, status }) => reason ?? status)).toEqual([
      expect.stringContaining("longer than 4s"),
      "done",
      "done",
      "done"
    ])
  })
)

it.live("a run whose start time has already passed gets its whole timeout", () =>
  play(function* ({ bank }) {
    yield* boot(Durable.layer(orderOf(bank)))
    yield* Effect.delay(Durable.start(Order, "ada", { id: "o", at: new Date(0), timeout: 5000 }), "1 minute")
    expect((yield* orderAfter("1 minute")).status).toBe("done")
  })
)

describe("a charged order that is blocked as a poison run", () => {
  const poison = function* ({ bank, memory }: Parameters<Parameters<typeof play>[0]>[0]) {
    bank.slow.set("parcel", 60_000)
    const die = yield* keepUp(memory, Durable.layer(orderOf(bank), { maxRecoveries: 0 }))
    yield* Durable.start(Order, "ada", { id: "o", timeout: "10 minutes" })
    yield* Effect.delay(Effect.sync(die), 1000)
    expect((yield* orderAfter("1 minute")).status).toBe("blocked")
    return die
  }

  it.live.each(["this release", "0.4.0"])("the order is refunded at its deadline (blocked by: %s)", (release) =>
    play(function* (world) {
      const die = yield* poison(world)
      if (release === "0.4.0") {
        for (const run of world.memory.runs.values())
          world.memory.setStatus(run, { ...run.standing, wakeAt: undefined })
        die()
      }
      expect((yield* orderAfter("8 minutes")).status).toBe("blocked")
      expect([(yield* orderAfter("2 minutes")).status, world.bank.statement]).toEqual(["failed", ["+ada", "-ada"]])
    })
  )

  it.live("`unlessBlocked` reports the order before its deadline, and `retry` continues it", () =>
    play(function* (world) {
      yield* poison(world)
      expect((yield* Effect.flip(Durable.wait(Order, "o", { unlessBlocked: true })))._tag).toBe("RunNotReady")
      yield* Durable.retry(Order, "o")
      expect((yield* orderAfter("2 minutes")).status).toBe("done")
    })
  )
})

it.live("an order that waits for an operator's decision is refunded at its deadline", () =>
  play(function* ({ bank }) {
    let version = 0
    const Ship = Order.forEach(
      "Ship",
      () => untyped<Array<string>>([{ version: version++ }]),
      ({ run }) => bank.pay("parcel", run)
    )
      .undo(bank.refund)
      .journal(Schema.String)
      .join(Join.all, ({ to }) => to.Shipped())
    const workers = Durable.layer(Order.implement({ Charge: chargeOf(bank).undo(bank.refund), Ship }), abruptly)
    bank.slow.set("parcel", 60_000)
    yield* Durable.start(Order, "ada", { id: "o", timeout: "10 minutes" })
    yield* Effect.delay(yield* boot(workers), 1000)
    yield* dropList("Order", "o")
    yield* boot(workers)
    expect(yield* orderAfter("9 minutes")).toMatchObject({
      status: "blocked",
      reason: expect.stringContaining("continue with `from`")
    })
    expect([(yield* orderAfter("2 minutes")).status, bank.statement]).toEqual(["failed", ["+ada", "-ada"]])
  })
)

it.live("a signal that was sent in time does not beat a `.timeout` that expired during downtime", () =>
  play(function* ({ bank }) {
    const Charge = Order.wait("Charge", { Packed: ({ run, to }) => Effect.as(bank.pay("trade", run), to.Ship()) })
      .timeout(2000)
      .catch(({ to }) => to.Declined())
    const workers = Durable.layer(Order.implement({ Charge, Ship: shipOf(bank) }))
    yield* Durable.start(Order, "ada", { id: "o" })
    yield* Effect.delay(yield* boot(workers), 500)
    yield* Durable.signal(Order, "o", { signal: "Packed" })
    yield* Effect.delay(boot(workers), 2000)
    expect([(yield* orderAfter("1 minute")).state, bank.statement]).toEqual(["Declined", []])
  })
)

it.live.each(["the join", "each item"])(
  "only a loser that books after the race's timeout is refunded (timeout on: %s)",
  (on) =>
    play(function* ({ bank }) {
      const Charge = Order.forEach(
        "Charge",
        () => ["quick", "slow"],
        ({ item, run }) => bank.pay(item, run)
      )
        .policy((item) => item.timeout(on === "each item" ? 1000 : "1 hour"))
        .undo(bank.refund)
        .journal(Schema.String)
        .join(Join.any, ({ to }) => to.Ship())
        .timeout(on === "the join" ? 1000 : "1 hour")
        .catch(({ to }) => to.Declined())
      bank.slow.set("slow", 1500)
      yield* boot(Durable.layer(Order.implement({ Charge, Ship: shipOf(bank) })))
      yield* Durable.start(Order, "ada", { id: "o" })
      expect([(yield* orderAfter("1 minute")).state, bank.statement.toSorted()]).toEqual([
        "Shipped",
        ["+parcel", "+quick", "+slow", "-slow"]
      ])
    })
)
