/** A checkout whose states share activities leaves either all of its rows or none, wherever its process crashes. */
import { expect, it } from "@effect/vitest"
import { Effect } from "effect"
import { Join, Workflow } from "sluice"
import * as Testing from "sluice/testing"
import * as z from "zod"
import { local, shareOf } from "../../support/shares.ts"
import { Ledger } from "./Ledger.ts"

const ledger = new Ledger()

const insert = async (value: string, key: string) => ledger.insert(value, key)

const inserting = Workflow.activity((value: string, { run }) => insert(value, run.idempotencyKey), z.string()).policy(
  (work) => work.retry({ times: 2 })
)
const undoneByKey = inserting.undo(async ({ run }) => ledger.removeByKey(run.workKey))
const undoneByRepeating = inserting.undo(async ({ input, run }) => ledger.remove(await insert(input, run.workKey)))

const reserve = Workflow.activity(function* (item: string, { run }) {
  if (item === "piano") return yield* Effect.fail("sold out")
  ledger.insert(item, run.idempotencyKey)
  yield* Effect.sleep("2 seconds")
}, z.void()).undo(({ run }) => ledger.removeByKey(run.workKey))

class Checkout extends Workflow.durable("Checkout", { timeout: "1 day" })
  .signal("Cancel")
  .state("Pay", z.string(), ["Place"])
  .state("Place", z.void(), ["Wait"])
  .state("Wait", z.void(), ["Done"])
  .exit("Done")
  .exit("Refused", z.void(), { rollback: true })
  .fallback(["Refused"])
  .start("Pay") {}

const performed = Workflow.perform(Checkout, "Pay", { card: undoneByKey.with(() => "payment") }).join(
  Join.all,
  ({ to }) => to.Place()
)

const makeCheckout = (Pay: typeof performed) =>
  Checkout.implement(
    {
      Pay,
      Place: Workflow.perform(Checkout, "Place", {
        order: undoneByRepeating.with(({ input }) => `order of ${input}`),
        stock: reserve.with(({ input }) => input)
      }).join(Join.all, ({ to }) => to.Wait()),
      Wait: Checkout.wait("Wait", {}).after("1 minute", ({ to }) => to.Done())
    },
    { policy: (step) => step.catch(({ to }) => to.Refused()).on({ Cancel: ({ to }) => to.Refused() }) }
  )

it.each(
  shareOf([
    ["fails beside another write", "piano", [], "Refused", []],
    ["succeeds", "lamp", [], "Done", ["lamp", "order of lamp", "payment"]],
    ["is cancelled during an activity", "lamp", [{ at: "1 second", signal: "Cancel" }], "Refused", []],
    ["is cancelled after its activities", "lamp", [{ at: "50 seconds", signal: "Cancel" }], "Refused", []]
  ] as const)
)("a checkout that %s leaves the same rows after any crash", async (_, item, signals, exit, rows) => {
  const report = await Effect.runPromise(
    Testing.crashes(makeCheckout(performed), item, {
      signals,
      reset: () => ledger.reset(),
      effects: () => ledger.values
    })
  )
  expect([report.outcome?._tag, report.effects]).toEqual([exit, rows])
  expect(report.crashes.length).toBeGreaterThan(10)
  for (const { effects } of report.crashes) expect(effects).toEqual(rows)
})

local.describe("`perform`", () => {
  it("`perform` gives the same graph as the split written by hand", () => {
    const byHand = Checkout.split("Pay", { card: ({ run }) => insert("payment", run.idempotencyKey) })
      .policy({ card: (work) => work.retry({ times: 2 }) })
      .undo({ card: ({ run }) => ledger.removeByKey(run.workKey) })
      .journal({ card: z.string() })
      .join(Join.all, ({ to }) => to.Place())
    expect(JSON.stringify(makeCheckout(performed).graph)).toBe(JSON.stringify(makeCheckout(byHand).graph))
  })
})
