/** A crash test also crashes inside the steps of the durable workflows in its `process`. */
import { Context, Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Testing from "sluice/testing"
import { describe, expect, it } from "vitest"
import { analyzeContextUsage } from "../../src/core/engine/userCode/sourceAnalysis.ts"
import { intercept } from "../../src/testing/intercept.ts"
import { verdictOf, withLog } from "./verdict.ts"

class Child extends Workflow.durable("Child", { timeout: "1 day" })
  .signal("Go")
  .state("Pay", Schema.Int, ["Paid"])
  .exit("Paid")
  .start("Pay") {}

class Parent extends Workflow.durable("Parent", { timeout: "1 day" })
  .state("Call", Schema.Int, ["Undone"])
  .exit("Undone", Schema.Void, { rollback: true })
  .start("Call") {}

/** Calls as many children as its input says, and then undoes them. */
const parent = Parent.implement({
  Call: Parent.forEach(
    "Call",
    ({ payload }) => [...Array(payload).keys()],
    Workflow.call(Child, ({ item }) => item),
    { concurrency: 1 }
  ).join(Join.all, ({ to }) => to.Undone())
})

const ledger = new Set<string>()
const options = { reset: () => ledger.clear(), effects: () => ledger }
const busy = Effect.replicateEffect(
  Effect.sync(() => 0),
  100
)

describe.each([true, false])("a child marks a payment before it charges (trusts the mark: %s)", (isWrong) => {
  function* steps(between: Effect.Effect<unknown>) {
    if (isWrong && ledger.has("mark")) return
    yield* Effect.sync(() => ledger.add("mark"))
    yield* between
    yield* Effect.sync(() => ledger.add("charge"))
  }
  const pay = Effect.gen(() => steps(Effect.void))
  const slowPay = Effect.all([busy, Effect.gen(() => steps(Effect.sleep(10))), busy])
  const failing = Child.task("Pay", ({ to }) => Effect.as(Effect.fail("503"), to.Paid()))
  const children = {
    "a task": Child.implement({ Pay: ({ to }) => Effect.as(pay, to.Paid()) }),
    "a long Effect": Child.implement({ Pay: ({ to }) => Effect.as(slowPay, to.Paid()) }),
    "a long generator": Child.implement({
      *Pay({ to }) {
        yield* busy
        yield* steps(Effect.void)
        yield* busy
        return to.Paid()
      }
    }),
    "the second call": Child.implement({
      Pay: ({ payload, to }) => Effect.as(payload === 1 ? pay : Effect.void, to.Paid())
    }),
    "an undo after a long loop": Child.implement({
      Pay: Child.task("Pay", ({ to }) => Effect.as(Effect.replicateEffect(Effect.yieldNow, 60), to.Paid())).undo(
        () => slowPay
      )
    }),
    "an undo": Child.implement({ Pay: Child.task("Pay", ({ to }) => to.Paid()).undo(() => pay) }),
    "a catch": Child.implement({ Pay: failing.catch(({ to }) => Effect.as(pay, to.Paid())) }),
    "a branch": Child.implement({ Pay: Child.split("Pay", { a: () => pay }).join(Join.all, ({ to }) => to.Paid()) }),
    "a timer": Child.implement({
      Pay: Child.wait("Pay", { Go: ({ to }) => to.Paid() }).after("2 minutes", ({ to }) => Effect.as(pay, to.Paid()))
    })
  }

  it.each(Object.entries(children))("the test fails only if a crash loses the charge (in %s)", async (_, child) => {
    // The children differ only in their error types.
    const process = Durable.group()
      .add(child as (typeof children)["a task"])
      .layer()
    expect(await verdictOf(Testing.crashes(parent, 2, { ...options, process }))).toMatch(
      isWrong ? /^fails: .*during the work of workflow 'Child' in its state 'Pay'/s : /^passes$/
    )
  })
})

it("long steps in children double the number of crashes", async () => {
  const process = Durable.layer(Child.implement({ Pay: ({ to }) => Effect.as(busy, to.Paid()) }))
  const [{ crashes }] = await withLog(Testing.crashes(parent, 3, { process }))
  expect(crashes.filter(({ moment }) => moment === "at work")).toHaveLength(crashes.length / 2)
})

it("a correct async child survives a crash while its Promise is pending", async () => {
  const child = Child.implement({
    Pay: async ({ run, to }) => {
      ledger.add(await Promise.resolve(run.idempotencyKey))
      return to.Paid()
    }
  })
  const [report, lines] = await withLog(Testing.crashes(parent, 1, { ...options, process: Durable.layer(child) }))
  Testing.assertSurvives(report)
  expect([report.crashes.filter(({ moment }) => moment === "at work").length, lines]).toEqual([1, []])
})

it("a crash that only delays an independent run beyond the end of the test does not fail it", async () => {
  const charge = Effect.delay(
    Effect.sync(() => ledger.add("charge")),
    "2 seconds"
  )
  const process = Durable.layer(Child.implement({ Pay: ({ to }) => Effect.as(charge, to.Paid()) }))
  const starter = Parent.implement({
    Call: ({ to }) => Effect.as(Durable.start(Child, 0, { id: "c" }), to.Undone.after("3 seconds"))
  })
  expect(await verdictOf(Testing.crashes(starter, 0, { ...options, process }), ({ size }) => size === 1)).toBe("passes")
})

it("the engine still reads the source of a watched function, on which blocking a run can depend", () => {
  const handler = ({ item }: { item: number }) => item
  const watched = intercept(handler, () => ({ wrapEffect: (effect) => effect, onPromise() {} }))
  expect(["item", "run"].map(analyzeContextUsage(watched).mayRead)).toEqual([true, false])
})

it("a service that a child's generator updates keeps its value for the rest of the step", async () => {
  const Tenant = Context.Reference("Tenant", { defaultValue: () => "nobody" })
  const child = Child.implement({
    *Pay({ to }) {
      yield* Effect.updateServiceScoped(Tenant, () => "acme")
      ledger.add(yield* Tenant)
      return to.Paid()
    }
  })
  const test = Testing.crashes(parent, 1, { ...options, process: Durable.layer(child) })
  expect(await verdictOf(test, (tenants) => tenants.has("acme"))).toBe("passes")
})
