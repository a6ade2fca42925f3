/**
 * Warnings about data that changes before a compensation reads it, the timing of store updates, and failures combined
 * with an interruption.
 */
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import { describe, expect, it } from "vitest"
import { done, Job, runLogged } from "../../../support/job.ts"

describe("payloads mutated before a rollback", () => {
  type Paid = { receipt: string; card: { hold: string }; parts: Array<string>; tracking: string | null }
  class Order extends Workflow.define("Order")
    .state("Pay", Workflow.type<void>(), ["Ship"])
    .state("Ship", Workflow.type<Paid>(), ["Cancelled"])
    .exit("Cancelled", Workflow.type<void>(), { rollback: true })
    .start("Pay") {}

  // Filling in empty fields does not count as a change, so the last row expects no warning.
  it.each<[string | undefined, (paid: Paid) => unknown]>([
    ["receipt", (paid) => Object.assign(paid, { receipt: "r-2" })],
    ["hold", (paid) => Object.assign(paid.card, { hold: "h-2" })],
    ["length", (paid) => paid.parts.push("p-2")],
    [undefined, (paid) => Object.assign(paid, { tracking: "t-1", note: "new" })]
  ])(
    "a rollback warns if a payload changed between a step and its compensation (changed field: %s)",
    async (field, change) => {
      const paid: Paid = { receipt: "r-1", card: { hold: "h-1" }, parts: ["p-1"], tracking: null }
      const received: Array<Paid> = []
      const order = Order.implement({
        Pay: Order.task("Pay", ({ to }) => to.Ship(paid)).compensate({
          Ship: ({ payload }) => void received.push(payload)
        }),
        Ship: ({ payload, to }) => {
          change(payload)
          return to.Cancelled()
        }
      })
      const { warnings } = await runLogged(order.run())
      expect(warnings).toEqual(
        field ? [expect.stringContaining(`'Pay' has changed since that step, in \`${field}\``)] : []
      )
      expect(received[0]).toBe(paid)
    }
  )

  it.each<[number, (context: { readonly payload: Paid }) => string]>([
    [0, ({ payload }) => payload.receipt],
    [0, ({ payload: { receipt } }) => receipt],
    [0, (context) => context.payload.receipt],
    [0, ({ payload: paid }) => paid.receipt],
    [1, ({ payload }) => payload.card.hold],
    [1, ({ payload: { card } }) => card.hold],
    [1, ({ payload: paid }) => paid.card.hold],
    [1, (context) => ({ ...context }).payload.card.hold]
  ])(
    "a rollback warns about a changed field only if the compensation reads that field (expected warnings: %i, compensation's code: %s)",
    async (count, undo) => {
      const paid: Paid = { receipt: "r-1", card: { hold: "h-1" }, parts: [], tracking: null }
      const order = Order.implement({
        Pay: Order.task("Pay", ({ to }) => to.Ship(paid)).compensate({ Ship: undo }),
        Ship: ({ to }) => {
          paid.card.hold = "h-2"
          return to.Cancelled()
        }
      })
      expect((await runLogged(order.run())).warnings).toHaveLength(count)
    }
  )

  // The join handler mutates both the payload and the result that the branch's compensation receives.
  // The warning lists a changed field if the compensation reads it.
  it("one warning lists every field that changed between a step and its compensation", async () => {
    const paid: Paid = { receipt: "r-1", card: { hold: "h-1" }, parts: [], tracking: null }
    const label = { id: "l-1" }
    const order = Order.implement({
      Pay: ({ to }) => to.Ship(paid),
      Ship: Order.split("Ship", { label: () => label })
        .compensate({ label: ({ payload, value }) => Effect.succeed(payload.receipt + value.id) })
        .join(Join.all, ({ to }) => {
          paid.receipt = "r-2"
          label.id = "l-2"
          return to.Cancelled()
        })
    })
    expect((await runLogged(order.run())).warnings).toEqual([expect.stringContaining("in `id`, `receipt`")])
  })
})

describe("store updates that are not awaited", () => {
  it("`store.update` takes effect in an async handler even if the call is not awaited", async () => {
    const Work = Job.task("Work", async ({ store, to }) => {
      let cents = 0
      while (++cents <= 3) store.update("sum", (sum) => sum + cents)
      return to.Done(await store.get("sum"))
    })
    expect((await runLogged(Job.implement({ Work }).run(0))).result).toBe(6)
  })

  it("Sluice warns if a compensation discards the Effect from `store.set`", async () => {
    const Work = Job.split("Work", { paid: () => 1, refused: () => Effect.fail("no") })
      .compensate({ paid: ({ store }) => void store.set("sum", 1) })
      .join(Join.all, done)
      .catch(({ to }) => to.Done(0))
    expect((await runLogged(Job.implement({ Work }).run(0))).warnings).toEqual([
      expect.stringContaining("does nothing there")
    ])
  })
})

// The Effect's `Cause` holds both a failure and an interruption, and the state's `catch` recovers from it.
it("a step is compensated when it fails and is interrupted at the same time", async () => {
  const lost: Effect.Effect<number, string> = Effect.race(Effect.fail("no"), Effect.interrupt)
  const undone: Array<string> = []
  const undo = (what: string) => () => void undone.push(what)
  const branches = Job.split("Work", { paid: () => 1, lost: () => lost })
    .compensate({ paid: undo("branch") })
    .join(Join.all, done)
  const task = Job.task("Work", ({ to }) => Effect.map(lost, to.Done)).compensate(
    { Done: undo("task") },
    { unfinished: undo("unfinished") }
  )
  const guarded = Job.task("Work", ({ to }) => to.Done(1))
    .compensate({ Done: undo("guarded") })
    .guard((work) => Effect.tap(work, lost))
  await runLogged(Job.implement({ Work: branches.catch(({ to }) => to.Done(0)) }).run(0))
  await runLogged(Job.implement({ Work: task.catch(({ to }) => to.Done(0)) }).run(0))
  await runLogged(Job.implement({ Work: guarded.catch(({ to }) => to.Done(0)) }).run(0))
  expect(undone).toEqual(["branch", "unfinished", "guarded"])
})

// The child workflow is retried. Its `payout` branch has no compensation, so it is repeated without being undone.
// There is no warning if the handler never reads the key.
it.each([true, false])(
  "Sluice warns if a retry reuses a branch's idempotency key for a different payload (branch uses its key: %s)",
  async (paysOut) => {
    class Sale extends Workflow.define("Sale")
      .failure(Schema.Unknown)
      .state("Reserve", Schema.Void, ["Pay"])
      .state("Pay", Schema.String, ["Ship"])
      .state("Ship", Schema.Void, ["Sold"])
      .exit("Sold")
      .start("Reserve") {}
    let shipments = 0
    const sale = Sale.implement({
      Reserve: Sale.task("Reserve", ({ run, to }) => to.Pay(run.idempotencyKey)).compensate({ Pay: () => Effect.void }),
      Pay: Sale.split("Pay", {
        charge: ({ run }) => run.idempotencyKey,
        payout: ({ run }) => paysOut && run.idempotencyKey
      })
        .compensate({ charge: () => Effect.void })
        .join(Join.all, ({ to }) => to.Ship()),
      Ship: ({ to }) => (++shipments === 1 ? Effect.fail("busy") : Effect.succeed(to.Sold()))
    })
    const Work = Job.task(
      "Work",
      Workflow.call(Sale, () => undefined, { Sold: ({ to }) => to.Done(0) })
    ).retry({ times: 1 })
    const { warnings } = await runLogged(Effect.provide(Job.implement({ Work }).run(0), Workflow.layer(sale)))
    expect(warnings).toEqual(paysOut ? [expect.stringContaining("has another payload")] : [])
  }
)
