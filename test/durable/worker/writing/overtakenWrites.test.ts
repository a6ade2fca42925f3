/** Branches write side by side, but a write that is slow, or is repeated after an outage, must not land after a later one. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, connectTo, playWith } from "../../../support/business.ts"

class Payroll extends Workflow.define("Payroll")
  .failure(Schema.Unknown)
  .state("Pay", Schema.Void, ["Paid"])
  .exit("Paid")
  .start("Pay") {}

const playPayroll = playWith(Durable.client(Payroll))

/** Undoes each failed attempt, so that the next one gets a new key. */
const payrollOf = (bank: Bank) =>
  Payroll.implement(
    {
      Pay: Payroll.forEach(
        "Pay",
        () => ["ada", "bob"],
        ({ item, run }) => bank.pay(item, run)
      )
        .journal(Schema.String)
        .compensate(bank.refund, { unfinished: true })
        .policy((item) => item.retry({ times: 2, delay: "1 minute", maxDelay: "1 minute" }))
        .join(Join.all, ({ to }) => to.Paid())
    },
    { onFailure: "block" }
  )

type Commit = ReturnType<Durable.Journal["commit"]>

const delays = {
  "is slow": (commit: Commit): Commit => Effect.delay(commit, "1 second"),
  "fails once": (): Commit => Effect.delay(Effect.fail(new Durable.JournalUnavailable({ reason: "cut off" })), 50)
}

const continuations = {
  "an operator's retry": (bank: Bank) =>
    Effect.gen(function* () {
      yield* Effect.sleep("10 minutes")
      bank.down.clear()
      yield* Durable.retry(Payroll, "p")
    }),
  "a restart": (bank: Bank, stop: Effect.Effect<void>) =>
    Effect.gen(function* () {
      yield* Effect.delay(stop, "1 minute")
      bank.down.clear()
      yield* boot(Durable.layer(payrollOf(bank)))
    })
}

const cases = Object.entries(delays).flatMap(([how, delay]) =>
  Object.entries(continuations).map(([after, goOn]) => ({ how, delay, after, goOn }))
)

it.live.each(cases)("$after pays nobody twice if the write of another item's undo $how", ({ delay, goOn }) =>
  playPayroll(function* ({ bank, memory }) {
    const journal = connectTo(memory)
    let undoWrites = 0
    const commit: typeof journal.commit = (change) =>
      Effect.suspend(() =>
        change.parts?.some(({ kind }) => kind === "over") && ++undoWrites === 1
          ? delay(journal.commit(change))
          : journal.commit(change)
      )
    bank.down.add("ada").add("bob")
    bank.slow.set("bob", 20)
    const disturbed = Layer.succeed(Durable.Journal, { ...journal, commit })
    const stop = yield* boot(Layer.provide(Durable.layer(payrollOf(bank), abruptly), disturbed))
    yield* Durable.start(Payroll, undefined, { id: "p" })
    yield* Effect.sleep("30 seconds")
    bank.down.delete("bob")
    yield* goOn(bank, stop)
    yield* Durable.wait(Payroll, "p")
    expect(bank.statement).toEqual(["+bob", "+ada"])
  })
)
