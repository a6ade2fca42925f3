/**
 * A hedge is a guard that races several attempts of the same work. An external service that honours idempotency keys
 * must still apply each effect only once. After a rollback, only the effects without a compensation remain.
 */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Logger, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { declare, inMemoryLayer } from "../../../support/bothWays.ts"
import { passing } from "../../../support/processes.ts"
import { hasLocal, local, shareOf } from "../../../support/shares.ts"

const defineOrder = (isDurable: boolean) =>
  declare("Order", isDurable)
    .state("Pay", Schema.Void, ["Ship"])
    .state("Ship", Schema.Void, ["Shipped", "SoldOut"])
    .exit("Shipped")
    .exit("SoldOut", Schema.Void, { rollback: true })
    .failure(Schema.Unknown)
    .start("Pay")

const definePayment = (isDurable: boolean) =>
  declare("Payment", isDurable)
    .state("Mail", Schema.Void, ["Charge"])
    .state("Charge", Schema.Void, ["Paid"])
    .exit("Paid")
    .failure(Schema.Unknown)
    .start("Mail")

type Guard = <A, E, R>(work: Effect.Effect<A, E, R>) => Effect.Effect<A, E, R>

/** The external service responds after 5 seconds, so the attempts of each guard overlap. */
const guards = {
  "a hedge": (work) => Effect.race(work, Effect.delay(work, "1 second")),
  "three simultaneous attempts": (work) => Effect.raceAll([work, work, work]),
  "a hedge that is slow to accept its winner": (work) =>
    Effect.race(Effect.tap(work, Effect.sleep("2 seconds")), Effect.delay(work, "1 second")),
  "a hedge that gives its first start up": (work) =>
    Effect.race(Effect.orDie(Effect.timeout(work, "3 seconds")), Effect.delay(work, "1 second"))
} satisfies Record<string, Guard>

interface Context<Key extends string> {
  readonly run: Readonly<Record<Key, string>>
}

const setUp = (guard: Guard, kind: "memory" | "a journal") => {
  const [Order, Payment] = [defineOrder(kind !== "memory"), definePayment(kind !== "memory")]
  const ledger = new Map<string, string>()
  const refunded = new Set<string>()
  const requests: Array<string> = []
  const ask =
    (what: string) =>
    ({ run }: Context<"idempotencyKey">) =>
      Effect.suspend(() => {
        requests.push(what)
        if (!refunded.has(run.idempotencyKey)) ledger.set(run.idempotencyKey, what)
        return Effect.sleep("5 seconds")
      })
  const [charge, mail] = [ask("charge"), ask("mail")]
  const refund = ({ run }: Context<"workKey">) =>
    Effect.sync(() => {
      refunded.add(run.workKey)
      ledger.delete(run.workKey)
    })
  const payment = Payment.implement({
    Mail: (context) => Effect.as(mail(context), context.to.Charge()),
    Charge: Payment.task("Charge", (context) => Effect.as(charge(context), context.to.Paid())).undo(refund, {
      grace: 0
    })
  })
  const ship = ({ to }: Workflow.Context<typeof Order, "Pay">) => to.Ship()
  const task = Order.task("Pay", (context) => Effect.as(charge(context), context.to.Ship()))
  const split = Order.split("Pay", { charge, mail }).journal({ charge: Schema.Void })
  const single = Order.split("Pay", { charge }).journal({ charge: Schema.Void })
  const items = Order.forEach("Pay", () => [1], charge).journal(Schema.Void)
  const calling = Order.split("Pay", { pay: Workflow.call(Payment, () => undefined) })
  const handlers = {
    "a task": task.undo(refund, { grace: 0 }).guard(guard),
    "an uninterruptible task": task.undo(refund, { grace: Infinity }).guard(guard),

    "a split": split.undo({ charge: refund }, { grace: 0 }).join(Join.all, ship).guard(guard),

    "a join that mails": single
      .undo({ charge: refund }, { grace: 0 })
      .join(Join.all, (context) => Effect.as(mail(context), context.to.Ship()))
      .guard(guard),
    "each branch": split
      .policy({ charge: (branch) => branch.guard(guard), mail: (branch) => branch.guard(guard) })
      .undo({ charge: refund }, { grace: 0 })
      .join(Join.all, ship),

    "one of two charges": Order.split("Pay", { charge, other: charge })
      .journal({ charge: Schema.Void, other: Schema.Void })
      .policy({ charge: (branch) => branch.guard(guard) })
      .undo({ charge: refund, other: refund }, { grace: 0 })
      .join(Join.all, ship),
    "an item": items
      .policy((item) => item.guard(guard))
      .undo(refund, { grace: 0 })
      .join(Join.all, ship),
    "a call": Order.task(
      "Pay",
      Workflow.call(Payment, () => undefined, { Paid: ship })
    ).guard(guard),
    "a split that calls": calling.join(Join.all, ship).guard(guard),
    "a branch that calls": calling.policy({ pay: (branch) => branch.guard(guard) }).join(Join.all, ship)
  }
  const runHedgedOrder = (place: keyof typeof handlers, end: "Shipped" | "SoldOut") => {
    // The cast is sound because the handlers differ only in whether they need the child workflow.
    const Pay = handlers[place] as (typeof handlers)["a call"]
    const order = Order.implement({ Pay, Ship: ({ to }) => to[end]() })
    const journal = Layer.sync(Durable.Journal, () => make())
    const layer =
      kind === "memory"
        ? Layer.provide(inMemoryLayer(order), inMemoryLayer(payment))
        : Layer.provide(Layer.provide(Durable.layer(order), Durable.layer(payment)), journal)
    return Effect.map(passing(Effect.provide(Order.run(undefined), layer)), (exit) => {
      assert.strictEqual(exit?._tag, end)
      return { effects: [...ledger.values()].sort(), requests }
    }).pipe(Effect.provide(Logger.layer([])))
  }
  return runHedgedOrder
}

/** For each position of the guard, the effects that the external service has applied in addition to the charge. */
const places = {
  "a task": [],
  "an uninterruptible task": [],

  "a split": ["mail"],

  "a join that mails": ["mail"],
  "each branch": ["mail"],

  "an item": [],
  "a call": ["mail"],
  "a split that calls": ["mail"],
  "a branch that calls": ["mail"]
} as const

type Place = keyof typeof places

// A `.guard` wrapper starts the attempts.
describe.each(["memory", "a journal"] as const)("racing several attempts of one step (run storage: %s)", (kind) => {
  describe.each(shareOf(Object.entries(guards)))(
    "side effects of racing attempts (kind of race: %s)",
    (name, guard: Guard) => {
      // A call has only one child, so a guard that has interrupted it cannot start again.
      const replacesChild = (place: Place) => /gives/.test(name) && /call/.test(place)
      const around = (Object.keys(places) as Array<Place>).filter((place) => !replacesChild(place))
      // The attempts have the same idempotency key, so the external service applies their request once.
      it.effect.each(around)(
        "overlapping attempts share one side effect, which a rollback compensates (guarded step: %s)",
        (place) =>
          Effect.gen(function* () {
            assert.deepStrictEqual((yield* setUp(guard, kind)(place, "Shipped")).effects, ["charge", ...places[place]])
            assert.deepStrictEqual((yield* setUp(guard, kind)(place, "SoldOut")).effects, [...places[place]])
          })
      )
    }
  )

  if (hasLocal)
    it.effect("a branch is not compensated when one of the racing attempts of another branch times out", () =>
      Effect.map(
        setUp(guards["a hedge that gives its first start up"], kind)("one of two charges", "Shipped"),
        ({ effects }) => assert.deepStrictEqual(effects, ["charge", "charge"])
      )
    )

  // A step with no compensation at all does get a second attempt.
  local.it.effect.each([
    ["a task", ["charge"]],

    ["each branch", ["charge", "mail", "mail"]]
  ] as const)(
    "a guard cannot start a second, overlapping attempt of a step that has a compensation (step: %s)",
    ([place, expected]) =>
      Effect.map(setUp(guards["a hedge"], kind)(place, "Shipped"), ({ requests }) =>
        assert.deepStrictEqual(requests.sort(), [...expected])
      )
  )
})
