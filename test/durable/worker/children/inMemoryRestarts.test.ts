/**
 * An in-memory child starts from the beginning after a restart. Its parent undoes each step that the child does not
 * repeat, and names that step in a warning.
 */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Context } from "../../Bank.ts"
import { type End, ends, Failure, minute, Office, options, Transfer } from "../office.ts"

class Payroll extends Workflow.define("Payroll")
  .failure(Failure)
  .state("Pay", Schema.Void, ["Report"])
  .state("Report", Schema.Void, ["Done"])
  .exit("Done")
  .start("Pay") {}

class Month extends Workflow.define("Month")
  .failure(Failure)
  .state("Close", Schema.Void, ["Done"])
  .exit("Done", Schema.Void, { final: true })
  .start("Close") {}

const parentHandlers = {
  state: Month.task(
    "Close",
    Workflow.call(Payroll, () => undefined, { Done: ({ to }) => to.Done() })
  ),
  item: Month.forEach(
    "Close",
    () => ["north"],
    Workflow.call(Payroll, () => undefined)
  ).join(Join.all, ({ to }) => to.Done())
}

/**
 * Ends the process during the `Report` state. Returns the payments whose idempotency keys appear in the next process's
 * warnings.
 */
const restarted = (
  office: Office,
  callSite: keyof typeof parentHandlers,
  end: End,
  list: () => ReadonlyArray<string>
) =>
  Effect.gen(function* () {
    const names = new Map<string, string>()
    const pay = (name: string, context: Context) => {
      names.set(context.run.idempotencyKey, name)
      return office.pay(name, context)
    }
    const payroll = Payroll.implement({
      Pay: Payroll.forEach("Pay", list, (c) => pay(c.item, c))
        .compensate(office.bank.refund)
        .join(Join.all, ({ to }) => to.Report()),
      Report: (c) => Effect.as(pay("report", c), c.to.Done())
    })
    const layer = Layer.provide(
      Durable.layer(Month.implement({ Close: parentHandlers[callSite] }), options),
      Workflow.layer(payroll)
    )
    office.hanging.add("report")
    yield* office.process(layer, Durable.start(Month, undefined, { id: "m" }), end)
    const run = yield* office.process(layer, Effect.andThen(minute, Durable.get(Month, "m")))
    assert.strictEqual(run.status, "done")
    const keys = office.warnings.flatMap((text) => /undoes the work with the key '(.+?)'/.exec(text)?.[1] ?? [])
    return keys.map((key) => names.get(key)).sort()
  })

// The parent is durable, so a new process reruns the child from the start.
describe.each(["state", "item"] as const)(
  "non-durable children across restarts (caller in the parent: %s)",
  (callSite) => {
    // The parent also warns about each such item.
    it.effect.each(ends)(
      "a completed `forEach` item is compensated if the child's list of items no longer contains it after a restart (worker ended by: %s)",
      (end) =>
        Effect.gen(function* () {
          const office = new Office()
          const list = () => ["a", "b", "c"].filter((name) => name === "b" || !office.paid.has(name))
          assert.deepStrictEqual(yield* restarted(office, callSite, end, list), ["a", "c"])
          office.bank.check("b", "report")
        })
    )

    it.effect.each(ends)(
      "a restarted child does not duplicate the side effect of a `forEach` item that completed before the restart (worker ended by: %s)",
      (end) =>
        Effect.gen(function* () {
          const office = new Office()
          assert.deepStrictEqual(yield* restarted(office, callSite, end, () => ["a", "b"]), [])
          office.bank.check("a", "b", "report")
        })
    )
  }
)

// A durable grandparent starts the parent again after a crash.
it.effect("a durable child is compensated if its non-durable parent no longer calls it after a crash", () =>
  Effect.gen(function* () {
    const office = new Office()
    const payroll = Payroll.implement({
      Pay: Payroll.forEach(
        "Pay",
        () => (office.paid.has("a") ? [] : ["a"]),
        Workflow.call(Transfer, ({ item }) => ({ to: item }))
      ).join(Join.all, ({ to }) => to.Report()),
      Report: (c) => Effect.as(office.pay("report", c), c.to.Done())
    })
    const layer = Durable.layer(Month.implement({ Close: parentHandlers.state }), options).pipe(
      Layer.provide(Workflow.layer(payroll)),
      Layer.provideMerge(Durable.layer(office.transfer(), options))
    )
    office.hanging.add("report")
    yield* office.process(layer, Durable.start(Month, undefined), "crash")
    const [transfer] = yield* office.process(layer, Effect.andThen(minute, Durable.list(Transfer)))
    assert.include(office.warnings.join(), `undoes the steps of run '${transfer!.id}' of workflow 'Transfer'`)
    office.bank.check("fee a", "report")
  })
)
