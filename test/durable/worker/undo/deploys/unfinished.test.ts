/**
 * Branches and items that started before a deploy added `.undo` are undone if possible. Otherwise the run fails
 * and needs an operator.
 */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { untyped } from "../../../../support/loose.ts"
import type { Context } from "../../../Bank.ts"
import { ends, Failure, minute, Office, options } from "../../office.ts"

class Sale extends Workflow.durable("Sale", { timeout: Infinity })
  .failure(Failure)
  .state("Pay", Schema.Void, ["Ship"])
  .state("Ship", Schema.Void, ["Done"])
  .exit("Done")
  .start("Pay") {}

const kinds = ["branches", "items"] as const

const sale = (office: Office, kind: (typeof kinds)[number], hasUndo: boolean) => {
  const { refund } = office.bank
  const unless = (state: string) => (office.failing.has(state) ? Effect.fail("down") : Effect.void)
  const pay = (name: string) => (c: Context) => office.pay(name, c)
  const split = Sale.split("Pay", { A: pay("A"), B: pay("B") }).journal({ A: Schema.String, B: Schema.String })
  const each = Sale.forEach(
    "Pay",
    () => ["A", "B"],
    (c) => office.pay(c.item, c),
    { concurrency: 1 }
  ).journal(Schema.String)
  const paying =
    kind === "items"
      ? hasUndo
        ? each.undo(refund, { grace: 0 })
        : each
      : hasUndo
        ? split.undo({ A: refund, B: refund }, { grace: 0 })
        : split
  const workflow = Sale.implement({
    Pay: untyped<typeof each>(paying).join(Join.all, ({ to }) => to.Ship()),
    Ship: Sale.task("Ship", ({ to }) => Effect.as(unless("Ship"), to.Done()))
  })
  return Durable.layer(workflow, options)
}

const start = Durable.start(Sale, undefined, { id: "s" })

/** Returns the run's status, followed by the states of the steps that still have to be undone. */
const owed = Effect.gen(function* () {
  yield* minute
  const steps = yield* Durable.toUndo(Sale, "s")
  return [(yield* Durable.get(Sale, "s")).status, ...steps.map(({ state }) => state)]
})

const cancelledLater = minute.pipe(Effect.andThen(Durable.cancel(Sale, "s")), Effect.andThen(owed))

describe.each(kinds)("adding a compensation for unfinished work (kind of work: %s)", (kind) => {
  /** Ends the first process while payment B is in flight. */
  const cutOff = (office: Office, end: (typeof ends)[number], hasUndo = false) => {
    office.hanging.add("B")
    return office.process(sale(office, kind, hasUndo), start, end)
  }
  const cancel = (office: Office) => office.process(Durable.client(Sale), Durable.cancel(Sale, "s"))

  /** Lets the payment of B fail after it has taken effect. */
  const failed = (office: Office, hasUndo = false) => {
    office.failing.add("B")
    return office.process(sale(office, kind, hasUndo), start)
  }

  it.effect.each(ends)(
    "an interrupted step needs manual compensation if the run is cancelled before the new code resumes the step (cause of the interruption: %s)",
    (end) =>
      Effect.gen(function* () {
        const office = new Office()
        yield* Effect.andThen(cutOff(office, end), cancel(office))
        assert.deepStrictEqual(yield* office.process(sale(office, kind, true), owed), ["failed", "Pay"])
        office.bank.check("B")
      })
  )

  // The run is cancelled after the resumed work (B) or the next state (Ship) has failed.
  it.effect.each(["B", "Ship"])(
    "a rollback compensates a step that was interrupted before the deploy and resumed afterwards (failing work: %s)",
    (failing) =>
      Effect.gen(function* () {
        const office = new Office()
        yield* cutOff(office, "crash")
        office.failing.add(failing)
        assert.deepStrictEqual(yield* office.process(sale(office, kind, true), cancelledLater), ["cancelled"])
        office.bank.check()
      })
  )

  // The run is cancelled after the retried work (B) or the next state (Ship) has failed.
  it.effect.each(["B", "Ship"])(
    "a rollback compensates a step that failed before the deploy and was retried afterwards (failing work: %s)",
    (failing) =>
      Effect.gen(function* () {
        const office = new Office()
        yield* failed(office)
        office.failing.clear()
        office.failing.add(failing)
        const retried = Effect.andThen(Durable.retry(Sale, "s"), cancelledLater)
        assert.deepStrictEqual(yield* office.process(sale(office, kind, true), retried), ["cancelled"])
        office.bank.check()
      })
  )

  it.effect("a rollback compensates an interrupted or failed step that started after the deploy", () =>
    Effect.gen(function* () {
      const [cancelled, behind] = [new Office(), new Office()]
      yield* Effect.andThen(cutOff(cancelled, "crash", true), cancel(cancelled))
      assert.deepStrictEqual(yield* cancelled.process(sale(cancelled, kind, true), owed), ["cancelled"])
      yield* failed(behind, true)
      assert.deepStrictEqual(yield* behind.process(sale(behind, kind, true), cancelledLater), ["cancelled"])
      for (const { bank } of [cancelled, behind]) bank.check()
    })
  )
})
