/** Branches write side by side, but a write that is slow, or is repeated after an outage, must not land after a later one. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, connectTo, playWith } from "../../../support/business.ts"

class Payroll extends Workflow.durable("Payroll", { timeout: Infinity })
  .failure(Schema.Unknown)
  .state("Pay", Schema.Void, ["Paid"])
  .exit("Paid")
  .start("Pay") {}

const playPayroll = playWith(Durable.client(Payroll))

/** Each failed item is undone before its catch, so an operator's retry must give it a new key. */
const payrollOf = (bank: Bank) =>
  Payroll.implement({
    Pay: Payroll.forEach(
      "Pay",
      () => ["ada", "bob"],
      ({ item, run }) => bank.pay(item, run)
    )
      .journal(Schema.String)
      .policy((item) => item.catch(({ error }) => Effect.fail(error)))
      .undo(bank.refund, { grace: 0 })
      .join(Join.allSettled, ({ results, to }) =>
        results.failures.length > 0 ? Effect.fail("unpaid") : Effect.succeed(to.Paid())
      )
  })

type Commit = ReturnType<Durable.Journal["commit"]>

const delays = {
  "is slow": (commit: Commit): Commit => Effect.delay(commit, "1 second"),
  "fails once": (): Commit => Effect.delay(Effect.fail(new Durable.JournalUnavailable({ reason: "cut off" })), 50)
}

const cases = Object.entries(delays).flatMap(([how, delay]) =>
  [false, true].map((restarts) => ({ how, delay, restarts }))
)

it.live.each(cases)(
  "a retry pays everybody once if the write of an item's undo $how (restart: $restarts)",
  ({ delay, restarts }) =>
    playPayroll(function* ({ bank, memory }) {
      const journal = connectTo(memory)
      let undoWrites = 0
      const commit: typeof journal.commit = (change) =>
        Effect.suspend(() =>
          change.parts?.some(({ kind }) => kind === "over") && ++undoWrites === 1
            ? delay(journal.commit(change))
            : journal.commit(change)
        )
      bank.losing.add("ada").add("bob")
      bank.slow.set("bob", 20)
      const disturbed = Layer.succeed(Durable.Journal, { ...journal, commit })
      const stop = yield* boot(Layer.provide(Durable.layer(payrollOf(bank), abruptly), disturbed))
      yield* Durable.start(Payroll, undefined, { id: "p" })
      yield* Effect.sleep("30 seconds")
      expect(undoWrites).toBeGreaterThan(1)
      bank.losing.clear()
      if (restarts) yield* Effect.andThen(stop, boot(Durable.layer(payrollOf(bank))))
      yield* Durable.retry(Payroll, "p")
      yield* Durable.wait(Payroll, "p")
      expect(bank.statement).toEqual(["+ada", "+bob", "-ada", "-bob", "+ada", "+bob"])
    })
)
