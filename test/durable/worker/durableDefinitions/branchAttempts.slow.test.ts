/** The attempts of a branch or an item under `.undo` share one key and are undone once, like those of a task. */
import { describe, expect, it } from "@effect/vitest"
import { type Duration, Effect, Fiber, Layer, Logger, Schedule, Schema } from "effect"
import { TestClock } from "effect/testing"
import { CompensationFailed, Join } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Testing from "sluice/testing"
import type { UndoRunInfo } from "sluice/types"
import { declare } from "../../../support/bothWays.ts"

const defineOrder = (isDurable: boolean) =>
  declare("Order", isDurable)
    .state("Pay", Schema.Void, ["Paid"])
    .exit("Paid")
    .failure(Schema.String)
    .failure(CompensationFailed)
    .start("Pay")

const Order = defineOrder(true)

type Answer = "ok" | "504" | "slow"
type Keyed = { readonly run: { readonly idempotencyKey: string } }

/**
 * A bank that gives the responses in order, and then repeats the last one. Every charge is booked, but after a 504 only
 * half a second later.
 */
const makeBank = (answers: ReadonlyArray<Answer>, failingRefunds = 0) => {
  const calls: Array<string> = []
  const booked = new Set<string>()
  const refunded = new Set<string>()
  const generationOf = (key: string) => /card\.(\d+)$/.exec(key)?.[1] ?? "1"
  const count = (action: string) => calls.filter((call) => call.startsWith(action)).length
  return {
    calls,
    reset: () => {
      calls.length = 0
      booked.clear()
      refunded.clear()
    },
    effects: () => [...booked].filter((key) => !refunded.has(key)).length,
    charge: ({ run: { idempotencyKey: key } }: Keyed) =>
      Effect.gen(function* () {
        const answer = answers[count("charge")] ?? answers.at(-1)
        calls.push(`charge ${generationOf(key)}`)
        const book = Effect.sync(() => void booked.add(key))
        yield* answer === "504" ? Effect.forkDetach(Effect.delay(book, 500)) : book
        if (answer === "slow") yield* Effect.sleep("10 seconds")
        return answer === "504" ? yield* Effect.fail("504") : "paid"
      }),
    refund: ({ run }: { readonly run: UndoRunInfo }) =>
      Effect.suspend(() => {
        calls.push(`refund ${generationOf(run.workKey)}`)
        if (count("refund") <= failingRefunds) return Effect.fail("503")
        return Effect.sync(() => void (booked.has(run.workKey) && refunded.add(run.workKey)))
      }),
    fallBack: ({ run }: Keyed) => {
      calls.push(run.idempotencyKey.split("/").at(-1)!)
      return "invoiced"
    }
  }
}

type Bank = ReturnType<typeof makeBank>

const items = (bank: Bank, Definition = Order) =>
  Definition.forEach("Pay", () => ["card"], bank.charge, { name: ({ item }) => item })
type Policy = Parameters<ReturnType<typeof items>["policy"]>[0]
type Chain = (branch: Parameters<Policy>[0], bank: Bank) => unknown

const undoOptions = { retry: { times: 3, delay: "1 hour" } } as const

/** The casts are sound because the chains change only the type of the error, which these tests never read. */
const makeOrder = (bank: Bank, chain: Chain, form = "item", isDurable = true) => {
  const Order = defineOrder(isDurable)
  const policy = <Branch>(branch: Branch) => chain(branch as never, bank) as Branch
  const forms = {
    item: () => items(bank, Order).policy(policy).undo(bank.refund, undoOptions),
    "undo first": () => items(bank, Order).undo(bank.refund, undoOptions).policy(policy)
  }
  const Pay =
    form === "branch"
      ? Order.split("Pay", { card: bank.charge })
          .policy({ card: policy })
          .undo({ card: bank.refund }, undoOptions)
          .journal({ card: Schema.String })
          .join(Join.all, ({ to }) => to.Paid())
      : forms[form as "item"]()
          .journal(Schema.String)
          .join(Join.all, ({ to }) => to.Paid())
  return Order.implement({ Pay })
}

type Implemented = ReturnType<typeof makeOrder>

const quiet = Effect.provide(Logger.layer([]))
const inJournal = Effect.provide(Layer.merge(MemoryJournal.layer, Logger.layer([])))
const asClient = Effect.provide(Durable.client(Order))

/** Calls `Durable.work` repeatedly, so the run is parked in every long wait and restarted afterwards. */
const work = Effect.fnUntraced(function* (order: Implemented, calls: number, pause: Duration.Input = "1 hour") {
  const working = Effect.andThen(Durable.work(Durable.layer(order)), Effect.sleep(pause))
  const fiber = yield* Effect.forkChild(Effect.replicateEffect(working, calls))
  while (fiber.pollUnsafe() === undefined) yield* TestClock.adjust("10 minutes")
  yield* Fiber.join(fiber)
})

const retry = { times: 2, delay: "30 minutes" } as const
const retried: Chain = (branch) => branch.retry(retry)

const scenarios: ReadonlyArray<{ name: string; answers: Array<Answer>; chain: Chain; calls: string; paid: number }> = [
  { name: "a retry succeeds", answers: ["504", "ok"], chain: retried, calls: "charge 1, charge 1", paid: 1 },
  {
    name: "all retries fail",
    answers: ["504"],
    chain: retried,
    calls: "charge 1, charge 1, charge 1, refund 1",
    paid: 0
  },
  {
    name: "an attempt times out",
    answers: ["504", "slow", "ok"],
    chain: (branch) => branch.timeout("2 seconds").retry(retry),
    calls: "charge 1, charge 1, charge 1",
    paid: 1
  },
  {
    name: "a timeout ends the retry delay",
    answers: ["504"],
    chain: (branch) => branch.retry(retry).timeout("20 minutes"),
    calls: "charge 1, refund 1",
    paid: 0
  },
  {
    name: "an outer retry follows a timeout in the retry delay",
    answers: ["504", "ok"],
    chain: (branch) => branch.retry(retry).timeout("20 minutes").retry(retry),
    calls: "charge 1, charge 1",
    paid: 1
  },
  {
    name: "a catch follows the retries",
    answers: ["504"],
    chain: (branch, bank) => branch.retry(retry).catch(bank.fallBack),
    calls: "charge 1, charge 1, charge 1, refund 1, catch",
    paid: 0
  },
  {
    name: "a catch follows a timeout in the retry delay",
    answers: ["504"],
    chain: (branch, bank) => branch.retry(retry).timeout("20 minutes").catch(bank.fallBack),
    calls: "charge 1, refund 1, catch",
    paid: 0
  },
  {
    name: "the error passes a catch for another tag",
    answers: ["504", "ok"],
    chain: (branch, bank) => branch.timeout("2 seconds").catchTag("BranchTimeout", bank.fallBack).retry(retry),
    calls: "charge 1, charge 1",
    paid: 1
  },
  {
    name: "a guard retries",
    answers: ["504", "ok"],
    chain: (branch) => branch.guard((work) => Effect.retry(work, { times: 1 })),
    calls: "charge 1, charge 1",
    paid: 1
  },
  {
    name: "a guard's retries all fail",
    answers: ["504"],
    chain: (branch) =>
      branch
        .guard((work) => Effect.retry(work, { times: 1, schedule: Schedule.spaced("1 second") }))
        .guard((work) => Effect.tapError(work, () => Effect.sleep("1 second"))),
    calls: "charge 1, charge 1, refund 1",
    paid: 0
  },
  {
    name: "a catch follows a guard's timeout",
    answers: ["slow"],
    chain: (branch, bank) =>
      branch
        .guard((work) => Effect.timeoutOrElse(work, { duration: "1 second", orElse: () => Effect.fail("late") }))
        .catch(bank.fallBack),
    calls: "charge 1, refund 1, catch",
    paid: 0
  },
  {
    name: "a guard's second start waits for the first",
    answers: ["slow", "ok"],
    chain: (branch) => branch.guard((work) => Effect.race(work, Effect.delay(work, "1 second"))),
    calls: "charge 1",
    paid: 1
  }
]

describe.each(scenarios)(
  "compensating a retried branch with `.undo` (course of events: $name)",
  ({ answers, calls, chain, paid }) => {
    // In `calls`, equal numbers mean the same idempotency key.
    it.effect.each(["item", "branch", "undo first"])(
      "a non-durable run compensates a branch at most once, however many attempts the branch makes (branch kind: %s)",
      (form) =>
        Effect.gen(function* () {
          const bank = makeBank(answers)
          yield* Testing.run(makeOrder(bank, chain, form, false), undefined)
          expect([bank.calls.join(", "), bank.effects()]).toEqual([calls, paid])
        }).pipe(quiet)
    )

    // The durable run also retries the compensation each time it fails.
    it.effect.each([0, 2])(
      "a durable run executes and compensates a branch just as an in-memory run does (compensation failures: %i)",
      (failingRefunds) =>
        Effect.gen(function* () {
          const bank = makeBank(answers, failingRefunds)
          const id = yield* asClient(Durable.start(Order, undefined))
          yield* work(makeOrder(bank, chain), 8)
          const isBlocked = !paid && !calls.includes("catch")
          if (isBlocked) {
            expect((yield* asClient(Durable.get(Order, id))).status).toBe("blocked")
            yield* Effect.andThen(asClient(Durable.cancel(Order, id)), work(makeOrder(bank, chain), 4))
          }
          const expected = calls.replace("refund 1", `${"refund 1, ".repeat(failingRefunds)}refund 1`)
          expect([bank.calls.join(", "), bank.effects()]).toEqual([expected, paid])
          expect((yield* asClient(Durable.get(Order, id))).status).toBe(isBlocked ? "cancelled" : "done")
        }).pipe(inJournal)
    )
  }
)

// The item declares its compensation with `.undo`. `paid` is the number of charges that remain at the end.
it.effect.each([
  { answers: ["504", "slow", "ok"], paid: 1 },
  { answers: ["slow"], paid: 0 }
] as const)(
  "a crash does not duplicate the side effect of a `forEach` item that is being retried (outcomes of attempts: $answers)",
  ({ answers, paid }) =>
    Effect.gen(function* () {
      const bank = makeBank(answers)
      const order = makeOrder(bank, (branch) => branch.timeout("2 seconds").retry(retry).catch(bank.fallBack))
      const report = yield* Testing.crashes(order, undefined, {
        reset: bank.reset,
        effects: bank.effects
      })
      Testing.assertSurvives(report)
      expect([report.effects, report.crashes.length > 3]).toEqual([paid, true])
    }).pipe(quiet)
)

it.effect.each([
  { action: "retry", last: "charge 1", paid: 1 },
  { action: "cancel", last: "refund 1", paid: 0 }
] as const)(
  "a failed `forEach` item keeps its idempotency key when an operator retries or cancels the blocked run (operator's action: $action)",
  ({ action, last, paid }) =>
    Effect.gen(function* () {
      const bank = makeBank(["504", "504", "504", "ok"])
      const order = makeOrder(bank, retried)
      const id = yield* asClient(Durable.start(Order, undefined))
      yield* work(order, 4)
      expect((yield* asClient(Durable.get(Order, id))).status).toBe("blocked")
      yield* asClient(action === "retry" ? Durable.retry(Order, id) : Durable.cancel(Order, id))
      yield* work(order, 1)
      expect([bank.calls, bank.effects()]).toEqual([["charge 1", "charge 1", "charge 1", last], paid])
    }).pipe(inJournal)
)

it.effect("cancelling a run compensates the failed attempt of a `forEach` item that is waiting for a retry", () =>
  Effect.gen(function* () {
    const bank = makeBank(["504"])
    const order = makeOrder(bank, retried)
    const id = yield* asClient(Durable.start(Order, undefined))
    yield* work(order, 1, 0)
    yield* asClient(Durable.cancel(Order, id))
    yield* work(order, 1)
    expect([bank.calls, bank.effects()]).toEqual([["charge 1", "refund 1"], 0])
  }).pipe(inJournal)
)

it.effect.each(["in memory", "parked"])(
  "a branch is undone once if it loses a `Join.any` while waiting for a retry (mode: %s)",
  (mode) =>
    Effect.gen(function* () {
      const bank = makeBank(["504"])
      const voucher = ({ attempt }: { readonly attempt: number }) =>
        attempt === 1 ? Effect.fail("busy") : Effect.succeed("paid")
      const order = Order.implement({
        Pay: Order.split("Pay", { card: bank.charge, voucher })
          .policy({
            card: (card) => card.retry({ times: 1, delay: "1 day" }),
            voucher: (branch) => branch.retry(retry)
          })
          .undo({ card: bank.refund })
          .journal({ card: Schema.String, voucher: Schema.String })
          .join(Join.any, ({ to }) => to.Paid())
      })
      if (mode === "in memory") yield* Testing.run(order, undefined)
      else yield* Effect.andThen(asClient(Durable.start(Order, undefined)), work(order as never, 2))
      expect([bank.calls, bank.effects()]).toEqual([["charge 1", "refund 1"], 0])
    }).pipe(inJournal)
)
