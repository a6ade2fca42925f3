/** Deploys of workflows that use `.undo`: what the check says, and what then happens to a stored run. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { Failure, Office } from "../../durable/worker/office.ts"
import { untyped } from "../../support/loose.ts"
import { compare } from "./compare.ts"

const nothing = () => Effect.void

describe.each(["undo", "undoBranches"])("removing a state with `.undo` (the migration needs `%s`)", (section) => {
  const Old = Workflow.durable("Order", { timeout: Infinity })
    .state("Pay", Schema.Void, ["Paid"])
    .state("Transfer", Schema.Void, ["Paid"])
    .exit("Paid")
    .start("Pay", "Transfer")
  const New = Workflow.durable("Order", { version: 2, timeout: Infinity })
    .state("Transfer", Schema.Void, ["Paid"])
    .exit("Paid")
    .start("Transfer")
  const task = Old.task("Pay", ({ to }) => to.Paid()).undo(nothing)
  const items = Old.forEach("Pay", () => [1], nothing)
    .journal(Schema.Void)
    .undo(nothing)
    .join(Join.all, ({ to }) => to.Paid())
  const before = Old.implement({
    Pay: section === "undo" ? task : untyped<typeof task>(items),
    Transfer: ({ to }) => to.Paid()
  })
  const check = (cases: object) => {
    const migration = Durable.migrate(Old, New, { states: { Pay: ({ to }) => to.Transfer() }, ...cases })
    return compare(before, New.implement({ Transfer: ({ to }) => to.Paid() }), [migration])
  }

  it("the check leaves unfinished work to `runs check` if the migration undoes the completed work", () => {
    const { problems, unchecked } = check({ [section]: { Pay: nothing } })
    expect(problems).toEqual([])
    expect(unchecked).toMatchObject([{ kind: "unfinished", problem: expect.stringContaining("`sluice runs check`") }])
  })

  it("the check fails otherwise", () => {
    expect(check({}).problems.map(({ lacksCompensation }) => lacksCompensation)).toEqual([true, true])
  })
})

describe.each([
  ["gets a payload", "Paid", Schema.String, 2],
  ["gets a payload in the same version", "Paid", Schema.String, 1],
  ["is replaced", "Settled", Schema.Void, 2]
])("if the exit after a charge %s", (_, name, payload, version) => {
  const define = (version: number, exit: "Paid", payload: Schema.Void) =>
    Workflow.durable("Payment", { version: untyped<1>(version), timeout: Infinity })
      .failure(Failure)
      .state("Charge", Schema.Void, [exit])
      .exit(exit, payload)
      .start("Charge")
  const [Old, New] = [define(1, "Paid", Schema.Void), define(version, untyped(name), untyped(payload))]
  const migrations = version === 1 ? [] : [Durable.migrate(Old, untyped<never>(New), untyped<never>({}))]
  const charge = (Payment: typeof Old) => Payment.task("Charge", ({ to }) => to.Paid())

  it("the check finds nothing wrong with `.undo`", () => {
    const [before, now] = [Old, New].map((Payment) => Payment.implement({ Charge: charge(Payment).undo(nothing) }))
    const { problems, unchecked } = compare(before!, now!, migrations)
    expect([...problems, ...unchecked].filter(({ kind }) => kind !== "exit")).toEqual([])
  })
})

it.effect.each([
  ["Pack", 1],
  ["Pack", 2],
  ["Screen", 1],
  ["Screen", 2]
] as const)(
  "`.undo` refunds an old charge whose next state is now %s with another payload, in version %d",
  ([next, version]) =>
    Effect.gen(function* () {
      const office = new Office()
      const release = (version: number, next: "Pack", payload: Schema.Void) => {
        const Order = Workflow.durable("Order", { version: untyped<1>(version), timeout: Infinity })
          .failure(Failure)
          .state("Charge", Schema.Void, [next])
          .state(next, payload, ["Shipped"])
          .exit("Shipped")
          .start("Charge")
        const workflow = Order.implement({
          Charge: Order.task("Charge", (c) => Effect.as(office.pay("charge", c), c.to[next]())).undo(
            office.bank.refund
          ),
          [next]: Order.task(next, ({ to }) => to.Shipped.after("1 day"))
        })
        return { Order, workflow }
      }
      const [old, { Order, workflow }] = [
        release(1, "Pack", Schema.Void),
        release(version, untyped(next), untyped(Schema.Int))
      ]
      const states = { Pack: () => expect.unreachable("a conversion that fails") }
      const migrations =
        version === 1 ? [] : [Durable.migrate(old.Order, untyped<never>(Order), untyped<never>({ states }))]
      const id = yield* office.process(Durable.layer(old.workflow), Durable.start(old.Order, undefined))
      office.bank.check("charge")
      yield* office.process(Durable.layer(workflow, untyped<never>({ migrations })), Durable.cancel(Order, id))
      office.bank.check()
    })
)
