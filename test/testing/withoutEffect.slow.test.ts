import { Rejected, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { toPromise } from "sluice/promise"
import * as Testing from "sluice/testing"
import { describe, expect, it } from "vitest"
import { z } from "zod"
import { makeInMemoryPayout, makePayout, Payout } from "./bank.ts"

describe("`Testing.crashes` with non-Effect callbacks", () => {
  const ledger: Array<number> = []
  const careless = makePayout((_, cents) => ledger.push(cents))
  const reset = async () => void ledger.splice(0)
  const bank = { accounts: new Map([["Ada", new Set([ledger])]]), self: {}, reset }
  bank.self = bank

  it.each<[string, () => unknown]>([
    ["a number", async () => ledger.length],
    ["the ledger itself", () => ledger],
    ["an iterator", () => ledger.values()],
    ["the whole bank", () => bank]
  ])(
    "`assertSurvives` detects a repeated side effect in each format that a test can use to record side effects (format: %s)",
    async (_, effects) => {
      const report = await toPromise(Testing.crashes(careless, 5, { effects, reset }))
      expect(() => Testing.assertSurvives(report)).toThrow("ran twice")
      expect(report.crashes.some(({ isSame }) => isSame)).toBe(true)
    }
  )

  it.each<[string, () => unknown]>([
    ["nothing", () => {}],
    ["a function", () => ledger.values],
    ["a Promise", () => ({ paid: Promise.resolve(ledger) })],
    ["a `Bank` without public fields", () => new (class Bank {})()]
  ])(
    "`Testing.crashes` fails if the `effects` callback returns a value that cannot be compared between runs (value: %s)",
    async (what, effects) => {
      await expect(toPromise(Testing.crashes(careless, 5, { effects, reset }))).rejects.toThrow(`has returned ${what}`)
    }
  )

  it("the error from `assertSurvives` suggests checking the `reset` callback if side effects carry over between runs", async () => {
    const report = await toPromise(Testing.crashes(careless, 5, { effects: () => ledger, reset: () => {} }))
    expect(() => Testing.assertSurvives(report)).toThrow("Does `reset` empty the ledger")
  })

  it.each(["effects", "reset"])(
    "`Testing.crashes` rejects with the same error as a callback that rejects (callback: `%s`)",
    async (option) => {
      const error = new Error("no database")
      await expect(toPromise(Testing.crashes(careless, 5, { [option]: () => Promise.reject(error) }))).rejects.toBe(
        error
      )
    }
  )

  // The `process` option puts the grandchild in the same crashing process as its ancestors.
  it("a grandchild workflow performs its side effect only once despite crashes", async () => {
    class Wage extends Workflow.durable("Wage", { timeout: Infinity })
      .state("Call", z.int(), ["Done"])
      .exit("Done")
      .failure(Rejected)
      .start("Call") {}
    class Month extends Workflow.durable("Month", { timeout: Infinity })
      .state("Call", z.int(), ["Done"])
      .exit("Done")
      .failure(Rejected)
      .start("Call") {}
    const wage = Wage.implement({
      Call: Workflow.call(Payout, ({ payload }) => payload, { Paid: ({ to }) => to.Done() })
    })
    const month = Month.implement({
      Call: Workflow.call(Wage, ({ payload }) => payload, { Done: ({ to }) => to.Done() })
    })
    const paid = new Map<string, number>()
    const payout = makePayout((key, cents) => paid.set(key, cents))
    const report = await toPromise(
      Testing.crashes(month, 5, {
        process: [Durable.layer(payout), Durable.layer(wage)],
        reset: () => paid.clear(),
        effects: () => paid
      })
    )
    Testing.assertSurvives(report)
    expect([...report.effects.values()]).toEqual([5])
  })
})

it("the report of `Testing.run` has an `error` property only if the run failed", async () => {
  const failing = makeInMemoryPayout(() => Promise.reject(new Error("503")))
  expect((await toPromise(Testing.run(failing, 5))).error).toBeInstanceOf(Rejected)
  expect(await toPromise(Testing.run(makeInMemoryPayout(), 5))).not.toHaveProperty("error")
  expect(await toPromise(Testing.run(makeInMemoryPayout(), 5, { interruptAt: 1 }))).not.toHaveProperty("error")
})
