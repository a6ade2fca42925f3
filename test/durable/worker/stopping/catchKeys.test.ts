/** A `.catch` that follows an undo keeps its idempotency key through crashes, shutdowns and deploys. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Fiber, Layer, Schema, Struct } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { BranchContext } from "sluice/types"
import { abruptly, Bank, boot, Down, everySecond, play } from "../../../support/business.ts"
import { keepUp } from "../../../support/processes.ts"

class Sale extends Workflow.durable("Sale", { timeout: "7 days" })
  .signal("Go")
  .store({ attempts: Schema.Int, catches: Schema.Int }, { attempts: 0, catches: 0 })
  .state("Charge", Schema.Void, ["Done"])
  .exit("Done")
  .start("Charge") {}

class Card extends Workflow.durable("Card", { timeout: 500 })
  .state("Pay", Schema.Void, ["Paid"])
  .exit("Paid")
  .start("Pay") {}

type Context = Pick<Workflow.Context<typeof Sale, "Charge">, "run" | "store" | "to">

const sendVoucher = (bank: Bank, run: { readonly idempotencyKey: string }) =>
  bank.pay("voucher", { idempotencyKey: `${run.idempotencyKey}/voucher` })

/** Every charge loses its answer, and a voucher takes two seconds. */
const partsOf = (bank: Bank) => {
  bank.losing.add("ada")
  bank.slow.set("voucher", 2000)
  const increment = (n: number) => n + 1
  const pay = ({ run, store }: Pick<BranchContext<typeof Sale, "Charge">, "run" | "store">) =>
    Effect.andThen(store.update("attempts", increment), bank.pay("ada", run))
  const voucher = ({ run, store }: Pick<BranchContext<typeof Sale, "Charge">, "run" | "store">) =>
    Effect.andThen(store.update("catches", increment), sendVoucher(bank, run))
  const done = ({ to }: Pick<Context, "to">) => to.Done()
  const payAndEnd = (context: Context) => Effect.as(pay(context), done(context))
  const apologize = (context: Context) => Effect.as(voucher(context), done(context))
  const items = Sale.forEach("Charge", () => ["a"], pay).journal(Schema.String)
  return { apologize, done, items, pay, payAndEnd, task: Sale.task("Charge", payAndEnd), voucher }
}

const sales = (bank: Bank) => {
  const { apologize, done, items, pay, payAndEnd, task, voucher } = partsOf(bank)
  const { refund } = bank
  const call = Sale.task(
    "Charge",
    Workflow.call(Card, () => undefined, { Paid: done })
  )
  const calls = Sale.forEach(
    "Charge",
    () => ["a"],
    Workflow.call(Card, () => undefined)
  )
  const idle = Sale.task("Charge", ({ to }) => Effect.as(Effect.never, to.Done()))
  return {
    task: task.undo(refund).catch(apologize),
    "task with retries": task.retry(everySecond(1)).undo(refund).catchTag("Down", apologize),
    "task with slow retries": task.undo(refund).retry({ times: 1, delay: 6000 }).catch(apologize),
    "task with a timeout": task.timeout(5).undo(refund).catch(apologize),
    "task with a guard": task
      .undo(refund)
      .catch(apologize)
      .guard((work) => work),
    "catch that fails": task
      .undo(refund)
      .catch(() => Effect.fail(new Down()))
      .catch(apologize),
    wait: Sale.wait("Charge", { Go: payAndEnd }).undo(refund).catch(apologize),
    "signal handler": idle.on({ Go: payAndEnd }).undo(refund, { grace: 100 }).catch(apologize),
    "timer handler": idle.after(100, payAndEnd).undo(refund, { grace: 100 }).catch(apologize),
    join: items.undo(refund).join(Join.all, done).catch(apologize),
    item: items
      .policy((item) => item.catch(voucher))
      .undo(refund)
      .join(Join.all, done),
    "item with retries": items
      .policy((item) => item.retry(everySecond(1)).catch(voucher))
      .undo(refund)
      .join(Join.all, done),
    branch: Sale.split("Charge", { card: pay })
      .journal({ card: Schema.String })
      .policy({ card: (branch) => branch.catch(voucher) })
      .undo({ card: refund })
      .join(Join.all, done),
    call: call.catch(apologize),
    "call with a timeout": call.timeout(5).catch(apologize),
    "item that calls": calls.policy((item) => item.catch(voucher)).join(Join.all, done),
    "item that calls with a timeout": calls.policy((item) => item.timeout(5).catch(voucher)).join(Join.all, done),
    "join of calls": calls.join(Join.all, done).catch(apologize)
  }
}

const cardTask = (bank: Bank) =>
  Card.task("Pay", ({ run, to }) => Effect.as(bank.pay("ada", run), to.Paid())).undo(bank.refund)

const workersOf = (bank: Bank, sale: Workflow.Workflow<typeof Sale, unknown, Card>) =>
  Layer.provideMerge(Durable.layer(sale, abruptly), Durable.layer(Card.implement({ Pay: cardTask(bank) }), abruptly))

const asClient = Effect.provide(Durable.client(Sale))
const start = asClient(
  Effect.andThen(Durable.start(Sale, undefined, { id: "s" }), Durable.signal(Sale, "s", { signal: "Go" }))
)
const saleLater = asClient(Effect.delay(Durable.get(Sale, "s"), "2 minutes"))
const untilRequest = (bank: Bank, to: string, count = 1) =>
  Effect.repeat(Effect.sleep(100), { until: () => bank.timesOf(to).length >= count })
const voucherKeys = ({ calls }: Bank) => new Set(calls.flatMap(({ key, to }) => (to === "voucher" ? key : []))).size

describe.each(Struct.keys(sales(new Bank())))(
  "a catch that sends a voucher after an undo (failed work: %s)",
  (form) => {
    const layerOf = (bank: Bank) => workersOf(bank, Sale.implement({ Charge: sales(bank)[form] }))
    const charges = /retries/.test(form) ? 2 : 1
    const expectOneVoucher = function* (bank: Bank) {
      const { status, store } = yield* saleLater
      expect([status, voucherKeys(bank), bank.timesOf("voucher").length]).toEqual(["done", 1, 2])
      // The attempts were undone, so only the catch counts in the store.
      expect([bank.timesOf("ada").length, store]).toEqual([charges, { attempts: 0, catches: 1 }])
    }

    it.live("a crash repeats the catch, with the same key", () =>
      play(function* ({ bank, memory }) {
        const kill = yield* keepUp(memory, layerOf(bank))
        yield* Effect.all([start, untilRequest(bank, "voucher"), Effect.sync(kill)])
        yield* expectOneVoucher(bank)
      })
    )

    it.live("the end of a call of `work` repeats the catch, with the same key", () =>
      play(function* ({ bank }) {
        const work = Effect.delay(Durable.work(Layer.fresh(layerOf(bank)), { timeout: 1500 }), 100)
        yield* start
        yield* Effect.repeat(work, { until: () => voucherKeys(bank) > 0 })
        yield* boot(layerOf(bank))
        yield* expectOneVoucher(bank)
      })
    )
  }
)

describe.each(["no undo", "task with retries", "task with a guard", "join", "call", "outer policies"] as const)(
  "a catch whose transition waits for a signal handler (failed work: %s)",
  (form) => {
    const layerOf = (bank: Bank) => {
      const { apologize, task } = partsOf(bank)
      const caught = {
        ...sales(bank),
        "no undo": task.catch(apologize),
        "outer policies": task.undo(bank.refund).catch(apologize).retry(everySecond(1)).timeout("1 minute")
      }
      // The forms differ only in their errors and services, and the compiler cannot call `.on` on their union.
      const Charge = (caught[form] as typeof caught.task).on({
        Go: ({ stay }) => Effect.as(Effect.sleep("10 seconds"), stay())
      })
      return workersOf(bank, Sale.implement({ Charge }))
    }

    it.live.each([0, 1])("a shutdown repeats only the catch, after %i earlier shutdowns", (earlier) =>
      play(function* ({ bank }) {
        yield* asClient(Durable.start(Sale, undefined, { id: "s" }))
        if (earlier > 0) yield* Effect.scoped(Effect.andThen(boot(layerOf(bank)), untilRequest(bank, "voucher")))
        const shutDown = yield* boot(layerOf(bank))
        yield* untilRequest(bank, "voucher", earlier + 1)
        const charges = bank.timesOf("ada").length
        yield* asClient(Durable.signal(Sale, "s", { signal: "Go" }))
        yield* Effect.delay(shutDown, "5 seconds")
        yield* boot(layerOf(bank))

        const { status, store } = yield* saleLater
        expect([status, voucherKeys(bank), bank.timesOf("ada").length]).toEqual(["done", 1, charges])
        expect(bank.timesOf("voucher")).toHaveLength(earlier + 2)
        expect(store).toEqual({ attempts: form === "no undo" ? 1 : 0, catches: 1 })
      })
    )

    it.live("the end of a call of `work` repeats only the catch", () =>
      play(function* ({ bank }) {
        yield* asClient(Durable.start(Sale, undefined, { id: "s" }))
        const work = Effect.delay(Durable.work(layerOf(bank), { timeout: "9 seconds" }), 100)
        const working = yield* Effect.forkChild(Effect.repeat(work, { until: () => voucherKeys(bank) > 0 }))
        yield* untilRequest(bank, "voucher")
        const charges = bank.timesOf("ada").length
        yield* asClient(Durable.signal(Sale, "s", { signal: "Go" }))
        yield* Fiber.join(working)
        yield* Durable.work(layerOf(bank), { timeout: "1 minute" })

        expect([(yield* saleLater).status, voucherKeys(bank), bank.timesOf("ada").length]).toEqual(["done", 1, charges])
        expect(bank.timesOf("voucher")).toHaveLength(2)
      })
    )
  }
)

const releases = (bank: Bank) => {
  const { apologize, done, items, task, voucher } = partsOf(bank)
  const { refund } = bank
  const never = { times: 0 }
  const undone = items.undo(refund)
  return {
    task: {
      plain: task.undo(refund).catch(apologize),
      timeout: task.timeout("1 minute").undo(refund).catch(apologize),
      "guard and retry": task
        .guard((work) => work)
        .retry(never)
        .undo(refund)
        .catch(apologize),
      "outer policies": task.undo(refund).catch(apologize).retry(never).timeout("1 minute"),
      "more catches": task.timeout("1 minute").undo(refund).catchTag("StateTimeout", done).catch(apologize).catch(done)
    },
    item: {
      plain: undone.policy((item) => item.catch(voucher)).join(Join.all, done),
      timeout: undone.policy((item) => item.timeout("1 minute").catch(voucher)).join(Join.all, done),
      "guard and retry": undone
        .policy((item) =>
          item
            .guard((work) => work)
            .retry(never)
            .catch(voucher)
        )
        .join(Join.all, done),
      "outer policies": undone
        .policy((item) => item.catch(voucher).retry(never).timeout("1 minute"))
        .join(Join.all, done),
      "more catches": undone
        .policy((item) =>
          item
            .timeout("1 minute")
            .catchTag("BranchTimeout", () => "")
            .catch(voucher)
        )
        .join(Join.all, done)
    }
  }
}

describe.each(["task", "item"] as const)(
  "a deploy that changes the policies around a catch (failed work: %s)",
  (form) => {
    const deploys = (["timeout", "guard and retry", "outer policies", "more catches"] as const).flatMap((other) => [
      ["plain", other] as const,
      [other, "plain"] as const
    ])
    for (const request of ["refund", "voucher"])
      for (const [before, after] of deploys)
        it.live(`the customer is not charged again (from ${before} to ${after}, during the ${request})`, () =>
          play(function* ({ bank }) {
            const deploy = (release: typeof before) =>
              boot(workersOf(bank, Sale.implement({ Charge: releases(bank)[form][release] })))
            bank.slow.set("refund", 2000)
            const stop = yield* deploy(before)
            yield* Effect.all([start, untilRequest(bank, request), stop, deploy(after)])
            expect([(yield* saleLater).status, voucherKeys(bank), bank.statement]).toEqual([
              "done",
              1,
              ["+ada", "-ada", "+voucher"]
            ])
          })
        )
  }
)

describe("a stored failure ends with its catch", () => {
  it.live("an operator's retry after a failed catch starts with the charge", () =>
    play(function* ({ bank }) {
      bank.down.add("voucher")
      yield* Effect.andThen(boot(workersOf(bank, Sale.implement({ Charge: sales(bank).task }))), start)
      expect((yield* saleLater).status).toBe("blocked")
      bank.losing.clear()
      yield* asClient(Durable.retry(Sale, "s"))
      expect([(yield* saleLater).status, bank.statement]).toEqual(["done", ["+ada", "-ada", "+ada"]])
    })
  )

  it.live.each(["task", "item"] as const)(
    "a crash in the attempt after a failed catch repeats that attempt (%s)",
    (form) =>
      play(function* ({ bank, memory }) {
        const { done, items, voucher } = partsOf(bank)
        const forms = {
          task: sales(bank).task.retry(everySecond(1)),
          item: items
            .policy((item) => item.catch(voucher).retry(everySecond(1)))
            .undo(bank.refund)
            .join(Join.all, done)
        }
        bank.down.add("voucher")
        bank.slow.set("ada", 1000)
        const kill = yield* keepUp(memory, workersOf(bank, Sale.implement({ Charge: forms[form] })))
        yield* Effect.andThen(start, untilRequest(bank, "ada", 2))
        bank.losing.clear()
        bank.down.clear()
        kill()
        expect([(yield* saleLater).status, bank.statement]).toEqual(["done", ["+ada", "-ada", "+ada"]])
      })
  )
})
