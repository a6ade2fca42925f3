/** A clean shutdown, or the end of a call to `work`, changes neither which catch runs nor how many attempts are left. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Schema, Struct } from "effect"
import { Join, Rejected, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { BranchContext } from "sluice/types"
import {
  abruptly,
  allOrders,
  Bank,
  Batch,
  boot,
  chargeOf,
  Down,
  everySecond,
  Order,
  orderAfter,
  orderOf,
  play,
  shipOf
} from "../../../support/business.ts"
import { keepUp } from "../../../support/processes.ts"

class Sale extends Workflow.durable("Sale", { timeout: "7 days" })
  .store({ attempts: Schema.Int, catches: Schema.Int }, { attempts: 0, catches: 0 })
  .state("Charge", Schema.Void, ["Paid", "Unpaid"])
  .exit("Paid")
  .exit("Unpaid")
  .start("Charge") {}

type Context = Pick<Workflow.Context<typeof Sale, "Charge">, "run" | "store" | "to">

/** Every charge loses its answer. Each refund takes two seconds, and succeeds at its second attempt. */
const sales = (bank: Bank) => {
  bank.losing.add("ada")
  bank.slow.set("refund", 2000)
  const pay = ({ run, store }: Pick<BranchContext<typeof Sale, "Charge">, "run" | "store">) =>
    Effect.andThen(
      store.update("attempts", (n) => n + 1),
      bank.pay("ada", run)
    )
  const tried = new Set<string>()
  const refund: Bank["refund"] = (context) =>
    tried.size < tried.add(context.run.idempotencyKey).size ? Effect.fail(new Down()) : bank.refund(context)
  const patiently = { retry: { times: 5, delay: 6000 } }
  const unpaid = ({ store, to }: Context) =>
    Effect.as(
      Effect.andThen(
        store.update("catches", (n) => n + 1),
        Effect.sleep(2000)
      ),
      to.Unpaid()
    )
  const charge = Sale.task("Charge", (context) => Effect.as(pay(context), context.to.Paid()))
  const rejecting = Sale.task("Charge", (context) =>
    Effect.as(
      Effect.mapError(pay(context), () => new Rejected({ cause: new Error("503") })),
      context.to.Paid()
    )
  )
  const ifRejected = (context: Context & { error: unknown }) =>
    context.error instanceof Rejected ? unpaid(context) : Effect.die("another class")
  return {
    "retry, undo, catch": Sale.implement({
      Charge: charge.retry(everySecond(2)).undo(refund, patiently).catch(unpaid)
    }),
    "retry, undo, catchTag": Sale.implement({
      Charge: charge.retry(everySecond(2)).undo(refund, patiently).catchTag("Down", unpaid)
    }),
    "undo, retry, catch": Sale.implement({
      Charge: charge.undo(refund, patiently).retry(everySecond(1)).catch(unpaid)
    }),
    "retry, undo, catch of a rejection": Sale.implement({
      Charge: rejecting.retry(everySecond(2)).undo(refund, patiently).catch(ifRejected)
    }),
    "retry, catch of a rejection": Sale.implement({ Charge: rejecting.retry(everySecond(2)).catch(ifRejected) }),
    "a branch's retry and undo, catch": Sale.implement({
      Charge: Sale.split("Charge", { card: pay })
        .journal({ card: Schema.String })
        .policy({ card: (branch) => branch.retry(everySecond(2)) })
        .undo({ card: refund }, patiently)
        .join(Join.all, ({ to }) => to.Paid())
        .catch(unpaid)
    })
  }
}

describe.each(Struct.keys(sales(new Bank())))("a charge that keeps failing (chain: %s)", (chain) => {
  const attempts = chain.startsWith("undo") ? 2 : 3
  const statement = chain.startsWith("undo")
    ? ["+ada", "-ada", "+ada", "-ada"]
    : chain.includes("undo")
      ? ["+ada", "-ada"]
      : ["+ada"]
  const start = Effect.provide(Durable.start(Sale, undefined, { id: "s" }), Durable.client(Sale))
  const expectOneCatch = function* (bank: Bank) {
    const { state, store } = yield* Effect.provide(
      Effect.delay(Durable.get(Sale, "s"), "1 minute"),
      Durable.client(Sale)
    )
    expect([state, store, bank.timesOf("ada").length, bank.statement]).toEqual([
      "Unpaid",
      // The last attempt counts in the store, unless it was undone.
      { attempts: chain.includes("undo") ? 0 : 1, catches: 1 },
      attempts,
      statement
    ])
  }

  it.live.each([500, 1500, 3000, 7000, 8500, 11_000, 18_000])("a shutdown after %d ms changes nothing", (millis) =>
    play(function* ({ bank }) {
      const workers = Durable.layer(sales(bank)[chain], abruptly)
      yield* start
      yield* Effect.delay(yield* boot(workers), millis)
      yield* boot(workers)
      yield* expectOneCatch(bank)
    })
  )

  it.live("repeated calls to `work` change nothing", () =>
    play(function* ({ bank }) {
      yield* start
      yield* Effect.repeat(
        Effect.delay(Durable.work(Durable.layer(sales(bank)[chain]), { timeout: "20 seconds" }), 4000),
        { times: 8 }
      )
      yield* expectOneCatch(bank)
    })
  )
})

it.live("a catch that a shutdown interrupts gets the stored error, and its work is not repeated", () =>
  play(function* ({ bank }) {
    const Charge = chargeOf(bank).catch(({ error, to }) =>
      Effect.as(Effect.sleep(2000), error._tag === "Down" ? to.Declined() : to.Ship())
    )
    const workers = Durable.layer(Order.implement({ Charge, Ship: shipOf(bank) }), abruptly)
    bank.losing.add("ada")
    yield* Durable.start(Order, "ada", { id: "o" })
    yield* Effect.delay(yield* boot(workers), 1000)
    yield* boot(workers)
    expect([(yield* orderAfter("1 minute")).state, bank.timesOf("ada").length]).toEqual(["Declined", 1])
  })
)

it.live("after a shutdown, a join still sees the class of what was thrown", () =>
  play(function* ({ bank }) {
    class CardDeclined extends Error {}
    const decline = ({ run }: Pick<Context, "run">) =>
      Effect.andThen(bank.pay("ada", run), Effect.fail(new Rejected({ cause: new CardDeclined() })))
    const choose = (error: Rejected | Down | undefined, to: Context["to"]) =>
      Effect.as(Effect.sleep(2000), error?.cause instanceof CardDeclined ? to.Unpaid() : to.Paid())
    const Charge = Sale.forEach("Charge", () => ["card"], decline).join(Join.allSettled, ({ results, to }) =>
      choose(results.failures[0]?.error, to)
    )
    const workers = Durable.layer(Sale.implement({ Charge }), abruptly)
    yield* Effect.provide(Durable.start(Sale, undefined, { id: "s" }), Durable.client(Sale))
    yield* Effect.delay(yield* boot(workers), 1000)
    yield* boot(workers)
    const { state } = yield* Effect.provide(Effect.delay(Durable.get(Sale, "s"), "1 minute"), Durable.client(Sale))
    expect([state, bank.statement]).toEqual(["Unpaid", ["+ada"]])
  })
)

it.live("a state to which a migration moves the run does not catch the old state's failure", () =>
  play(function* ({ bank }) {
    class Next extends Workflow.durable("Order", { timeout: "7 days", version: 2 })
      .signal("Packed")
      .state("Charge", Schema.String, ["Ship"])
      .state("Ship", Schema.Void, ["Shipped", "Declined"])
      .exit("Shipped")
      .exit("Declined")
      .start("Charge") {}
    const Charge = Order.task("Charge", () => Effect.fail(new Rejected({ cause: new Error("503") }))).catch(
      ({ payload, to }) => Effect.as(Effect.never, payload ? to.Ship() : to.Declined())
    )
    const next = Next.implement({
      Charge: ({ to }) => to.Ship(),
      Ship: Next.task("Ship", async ({ to }) => to.Shipped()).catch(({ to }) => to.Declined())
    })
    yield* Durable.start(Order, "ada", { id: "o" })
    yield* Effect.delay(yield* boot(Durable.layer(Order.implement({ Charge, Ship: shipOf(bank) }), abruptly)), 1000)
    yield* boot(
      Durable.layer(next, { migrations: [Durable.migrate(Order, Next, { states: { Charge: ({ to }) => to.Ship() } })] })
    )
    const { state } = yield* Effect.provide(Effect.delay(Durable.get(Next, "o"), "1 minute"), Durable.client(Next))
    expect(state).toBe("Shipped")
  })
)

it.live("an attempt that a shutdown interrupts gets its whole timeout in the next process", () =>
  play(function* ({ bank }) {
    const workers = Durable.layer(
      Order.implement({ Charge: chargeOf(bank).timeout(3000).retry(everySecond(1)), Ship: shipOf(bank) }),
      abruptly
    )
    bank.slow.set("ada", 2000)
    bank.down.add("ada")
    yield* Durable.start(Order, "ada", { id: "o" })
    yield* Effect.delay(yield* boot(workers), 4000)
    bank.down.clear()
    yield* Effect.delay(boot(workers), "1 minute")
    expect((yield* orderAfter("1 minute")).state).toBe("Shipped")
  })
)

it.live.each(["order", "batch"])(
  "after a crash, the grace period delays the refund without using up `compensationTimeout` (cancelled: %s)",
  (run) =>
    play(function* ({ bank, memory }) {
      for (const row of "ab") bank.slow.set(row, 20_000)
      const workers = Layer.provide(Durable.layer(Batch.implement({ All: allOrders })), Durable.layer(orderOf(bank)))
      const die = yield* keepUp(memory, workers)
      yield* run === "order"
        ? Durable.start(Order, "a", { id: "o", compensationTimeout: 1000 })
        : Durable.start(Batch, ["a", "b"], { id: "b" })
      yield* Effect.sleep(1000)
      yield* run === "order" ? Durable.cancel(Order, "o") : Durable.cancel(Batch, "b")
      yield* Effect.delay(Effect.sync(die), 1000)
      const statuses = (yield* Effect.delay(Durable.list(Order), "5 minutes")).map(({ status }) => status)
      expect(bank.timesOf("refund").map((at) => at >= 32_000 && "cancelled")).toEqual(statuses)
    })
)
