/** A run that is blocked in its rollback is still rolling back, whichever command continues it. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { type Bank, playWith } from "../../../support/business.ts"
import { keepUp } from "../../../support/processes.ts"

const beginnings = ["a cancellation", "a cancellation of the paused run", "the timeout", "an exit"] as const

class Sale extends Workflow.durable("Sale", { timeout: "1 hour" })
  .state("Charge", Schema.Literals(beginnings), ["Ship", "Refused"])
  .state("Ship", Schema.Void, ["Shipped"], { final: true })
  .exit("Shipped")
  .exit("Refused", Schema.Void, { rollback: true })
  .start("Charge") {}

const saleOf = (bank: Bank) =>
  Sale.implement({
    Charge: Sale.task("Charge", ({ payload, run, to }) =>
      Effect.as(bank.pay("ada", run), payload === "an exit" ? to.Refused() : to.Ship.after("50 minutes"))
    ).undo(bank.refund),
    Ship: ({ run, to }) => Effect.as(bank.pay("parcel", run), to.Shipped())
  })

const commands = {
  retry: Durable.retry(Sale, "s"),
  cancel: Durable.cancel(Sale, "s"),
  "terminate, and then undoAgain": Effect.andThen(
    Durable.cancel(Sale, "s", { compensate: false }),
    Effect.delay(Durable.undoAgain(Sale, "s"), "1 minute")
  )
}

describe.each(beginnings)(
  "if a crash blocks the rollback after %s, before the refund has reached the bank",
  (beginning) => {
    it.live.each(Object.entries(commands))("%s refunds the charge", ([, command]) =>
      playWith(
        Durable.client(Sale),
        "1 day"
      )(function* ({ bank, memory }) {
        bank.slow.set("refund", 20_000)
        if (beginning === "the timeout") bank.slow.set("ada", 2 * 3_600_000)
        const kill = yield* keepUp(memory, Durable.layer(saleOf(bank), { maxRecoveries: 0 }))
        yield* Durable.start(Sale, beginning, { id: "s" })
        yield* Effect.sleep("1 second")
        if (beginning === "a cancellation of the paused run") yield* Durable.pause(Sale, "s")
        if (beginning.startsWith("a cancellation")) yield* Effect.delay(Durable.cancel(Sale, "s"), "1 second")
        while (bank.timesOf("refund").length === 0) yield* Effect.sleep("5 seconds")
        kill()
        expect(yield* Effect.delay(Durable.get(Sale, "s"), "2 hours")).toMatchObject({ status: "blocked" })
        expect(bank.statement).not.toContain("-ada")

        yield* command
        const run = yield* Effect.delay(Durable.get(Sale, "s"), "1 hour")
        expect(yield* Durable.toUndo(Sale, "s")).toEqual([])
        expect(run.status).toMatch(/cancelled|failed|undone/)
        expect(bank.timesOf("refund")).toHaveLength(2)
        expect(bank.statement).toEqual(beginning === "the timeout" ? [] : ["+ada", "-ada"])
      })
    )
  }
)
