/** Which earlier steps a rollback undoes after a deploy has changed compensations and final states. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { Failure, minute, Office, options } from "../../office.ts"

const subscription = (final: boolean) =>
  Workflow.durable("Subscription", { timeout: Infinity })
    .failure(Failure)
    .signal("Withdraw")
    .state("Charge", Schema.Int, ["Confirm"])
    .state("Confirm", Schema.Int, ["Active"])
    .state("Active", Schema.Int, ["Charge", "Withdrawn"], { final })
    .exit("Withdrawn", Schema.Void, { rollback: true })
    .start("Charge")

const [Subscription, WithoutFinal] = [subscription(true), subscription(false)]

interface Code {
  readonly final: boolean
  readonly refunds: boolean
  readonly charge: "task" | "items"
  readonly active: "task" | "task with .on" | "wait with a reminder"
  readonly trial?: "14 days"
}

/** The confirmation of the fourth month never ends. */
const layerOf = (office: Office, { active, charge, final, refunds, trial }: Code) => {
  const S = final ? Subscription : WithoutFinal
  const task = S.task("Charge", (c) => Effect.as(office.pay(`${c.payload}`, c), c.to.Confirm(c.payload)))
  const items = S.forEach(
    "Charge",
    ({ payload }) => [`${payload}`],
    (c) => office.pay(c.item, c)
  ).journal(Schema.String)
  const renew = S.task("Active", ({ payload, to }) => to.Charge.after("3 seconds", payload + 1))
  const handlers = S.implement({
    Charge: {
      task: refunds ? task.undo(office.bank.refund) : task,
      items: (refunds ? items.undo(office.bank.refund) : items).join(Join.all, (c) => c.to.Confirm(c.payload))
    }[charge],
    Confirm: S.task("Confirm", ({ payload, to }) =>
      payload === 4 ? Effect.never : Effect.succeed(to.Active.after(trial ?? "1 second", payload))
    ).on({ Withdraw: ({ stay }) => stay() }),
    Active: {
      task: renew,
      "task with .on": renew.on({ Withdraw: ({ to }) => to.Withdrawn() }),
      "wait with a reminder": S.wait("Active", { Withdraw: ({ to }) => to.Withdrawn() })
        .remind("nudge", "1 second", ({ run, stay }) => Effect.as(Effect.logDebug(run.idempotencyKey), stay()))
        .after("3 seconds", ({ payload, to }) => to.Charge(payload + 1))
    }[active]
  })
  return Durable.layer(handlers, options)
}

// A state marked `final` is a point of no return. The work since that state is compensated.
// The columns say whether the state was `final` before the deploy, what did the work, and what handles that state.
it.effect.each([
  [false, "task", "task"],
  [true, "task", "task"],
  [false, "items", "task"],
  [false, "task", "task with .on"],
  [false, "task", "wait with a reminder"]
] as const)(
  "a compensation added by a deploy skips the steps before a `final` (irreversible) state (old code: `final` is %s, with %s followed by a %s)",
  ([final, charge, active]) =>
    Effect.gen(function* () {
      const office = new Office()
      const before = layerOf(office, { final, refunds: false, charge, active })
      yield* office.process(before, Durable.start(final ? Subscription : WithoutFinal, 1, { id: "s" }))
      office.bank.check("1", "2", "3", "4")
      const after = layerOf(office, { final: true, refunds: true, charge, active })
      const cancelling = Effect.all([Durable.cancel(Subscription, "s"), minute, Durable.get(Subscription, "s")])
      expect((yield* office.process(after, cancelling))[2].status).toBe("cancelled")
      office.bank.check("1", "2", "3")
    })
)

// The run is in a delayed transition to a state marked `final`.
it.effect.each(["signal", "cancellation"])(
  "a run waiting for a delayed transition uses a newly added compensation when it rolls back (cause of the rollback: %s)",
  (how) =>
    Effect.gen(function* () {
      const office = new Office()
      const code = { final: true, charge: "task", active: "task with .on", trial: "14 days" } as const
      yield* office.process(layerOf(office, { ...code, refunds: false }), Durable.start(Subscription, 1, { id: "s" }))
      office.bank.check("1")
      const ending = Effect.gen(function* () {
        if (how === "signal") yield* Durable.signal(Subscription, "s", { signal: "Withdraw", payload: undefined })
        else yield* Durable.cancel(Subscription, "s")
      })
      yield* office.process(layerOf(office, { ...code, refunds: true }), ending)
      office.bank.check()
    })
)
