/** What an operator can do with a blocked run, including legitimate calls that stricter validation would reject. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Logger, Schema } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { passing } from "../../../support/processes.ts"

const Failure = Schema.Union([Schema.String, CompensationFailed])

interface Keys {
  readonly run: { readonly idempotencyKey: string }
}

/** Honours idempotency keys. A request for an account in `down` fails before its effect, and one in `losing` fails after it. */
class Bank {
  readonly down = new Set<string>()
  readonly losing = new Set<string>()
  readonly warnings: Array<string> = []
  private readonly payments = new Map<string, string>()

  get kept(): ReadonlyArray<string> {
    return [...this.payments.values()].sort()
  }

  pay(account: string, { run }: Keys, millis = 100): Effect.Effect<string, string> {
    return Effect.suspend(() => {
      if (!this.down.has(account)) this.payments.set(run.idempotencyKey, account)
      const fails = this.down.has(account) || this.losing.has(account)
      return Effect.delay(fails ? Effect.fail("503") : Effect.succeed(account), fails ? millis + 100 : millis)
    })
  }

  readonly refund = ({ run }: { readonly run: { readonly workKey: string } }) =>
    Effect.sync(() => this.payments.delete(run.workKey))

  /** Runs the steps with a minute between them, which is enough for every run to end or block. */
  runSteps<D, E>(
    workers: Layer.Layer<D, E, Durable.Journal>,
    ...steps: ReadonlyArray<Effect.Effect<unknown, unknown, NoInfer<D>>>
  ) {
    const logger = Logger.make(({ logLevel, message }) => logLevel === "Warn" && this.warnings.push(String(message)))
    const services = Layer.provideMerge(Layer.provide(workers, MemoryJournal.layer), Logger.layer([logger]))
    const all = Effect.forEach(steps, (step) => Effect.tap(step, Effect.sleep("1 minute")))
    return Effect.map(passing(Effect.provide(all, services)), (results) => results.at(-1))
  }

  readonly recover = Effect.sync(() => this.down.clear())
}

// An operator calls `retry` with `from`, which names the state to continue in.
describe("skipping steps in blocked runs", () => {
  class Sale extends Workflow.durable("Sale", { timeout: Infinity })
    .failure(Failure)
    .state("Charge", Schema.Void, ["Ship", "Downloaded", "Declined", "Void"])
    .state("Ship", Schema.Void, ["Shipped"])
    .exit("Shipped")
    .exit("Downloaded")
    .exit("Declined")
    .exit("Void", Schema.Void, { rollback: true })
    .start("Charge") {}

  it.live.each([
    { to: "Declined", trouble: "losing", kept: ["ada"], warns: true },
    { to: "Declined", trouble: "down", kept: [], warns: true },
    { to: "Downloaded", trouble: "losing", kept: ["ada"], warns: true },
    { to: "Ship", trouble: "losing", kept: ["ada"], warns: true },
    { to: "Void", trouble: "losing", kept: [], warns: false }
  ] as const)(
    "a worker logs a warning if an operator skips a failed step whose work may never be compensated (next state: $to, kind of failure: $trouble)",
    ({ kept, to, trouble, warns }) =>
      Effect.gen(function* () {
        const bank = new Bank()
        const Charge = Sale.task("Charge", (context) =>
          Effect.map(bank.pay("ada", context), (account) => context.to[account as typeof to]())
        ).undo(bank.refund)
        bank[trouble].add("ada")
        const run = yield* bank.runSteps(
          Durable.layer(Sale.implement({ Charge, Ship: ({ to }) => to.Shipped() })),
          Durable.start(Sale, undefined, { id: "s" }),
          Durable.retry(Sale, "s", { from: { [to]: undefined } as { Ship: undefined } }),
          Durable.get(Sale, "s")
        )
        expect(run).toMatchObject({ state: to === "Ship" ? "Shipped" : to })
        expect(bank.kept).toEqual(kept)
        expect(bank.warnings).toEqual(warns ? [expect.stringContaining("without undoing its failed work")] : [])
      })
  )

  // `from` names the state to continue in: the next state skips the step, and the step's own state is rejected.
  it.live.each([1, 2])("an operator can skip a failed step inside a loop (failing iteration: %i)", (month) =>
    Effect.gen(function* () {
      class Plan extends Workflow.durable("Plan", { timeout: Infinity })
        .failure(Failure)
        .state("Charge", Schema.Int, ["Active"])
        .state("Active", Schema.Int, ["Charge"], { final: true })
        .start("Charge") {}
      const bank = new Bank()
      const Charge = Plan.task("Charge", (context) =>
        Effect.as(bank.pay(`month ${context.payload}`, context), context.to.Active(context.payload))
      ).undo(bank.refund)
      const Active = Plan.wait("Active", {}).after(
        ({ payload }) => (payload < month ? 10 : "365 days"),
        ({ payload, to }) => to.Charge(payload + 1)
      )
      bank.losing.add(`month ${month}`)
      const run = yield* bank.runSteps(
        Durable.layer(Plan.implement({ Charge, Active })),
        Durable.start(Plan, 1, { id: "p" }),
        Effect.flip(Durable.retry(Plan, "p", { from: { Charge: month } })),
        Durable.retry(Plan, "p", { from: { Active: month } }),
        Durable.get(Plan, "p")
      )
      expect(run).toMatchObject({ status: "waiting", state: "Active" })
      expect(bank.kept).toHaveLength(month)
    })
  )
})

class Batch extends Workflow.durable("Batch", { timeout: Infinity })
  .failure(Failure)
  .state("All", Schema.Array(Schema.String), ["Done"])
  .exit("Done")
  .start("All") {}

describe("retrying a blocked `forEach`", () => {
  it.live.each([
    { list: ["c"], kept: ["a", "b", "c"] },
    { list: ["a", "b", "c"], kept: ["a", "a", "b", "b", "c"] }
  ])("retrying with a different list needs `repeat`, and processes every item (new list: $list)", ({ kept, list }) =>
    Effect.gen(function* () {
      const bank = new Bank()
      const All = Batch.forEach(
        "All",
        ({ payload }) => payload,
        (context) => bank.pay(context.item, context)
      )
        .journal(Schema.String)
        .join(Join.all, ({ to }) => to.Done())
      bank.down.add("typo")
      yield* bank.runSteps(
        Durable.layer(Batch.implement({ All })),
        Durable.start(Batch, ["a", "b", "typo"], { id: "b" }),
        Effect.map(Effect.flip(Durable.retry(Batch, "b", { from: { All: list } })), ({ message }) =>
          expect(message).toContain("would repeat completed work of 'All'")
        ),
        Durable.retry(Batch, "b", { from: { All: list }, repeat: true })
      )
      expect(bank.kept).toEqual(kept)
    })
  )
})

it.live("a timed-out run rejects retries and signals, telling the operator to close it with `Durable.resolve`", () =>
  Effect.gen(function* () {
    class Chat extends Workflow.durable("Chat", { timeout: Infinity })
      .signal("Message")
      .state("Idle", Schema.Void, ["Idle"])
      .start("Idle") {}
    const chat = Chat.implement({ Idle: Chat.wait("Idle", { Message: ({ to }) => to.Idle() }) })
    const send = Durable.signal(Chat, "c", { signal: "Message", start: { input: undefined } })
    const expectAdvice = (call: Effect.Effect<unknown, Error, Chat>) =>
      Effect.map(Effect.flip(call), ({ message }) => expect(message).toContain("`resolve`"))
    const run = yield* new Bank().runSteps(
      Durable.layer(chat),
      Effect.asVoid(Durable.start(Chat, undefined, { id: "c", timeout: "1 second" })),
      expectAdvice(Durable.retry(Chat, "c")),
      expectAdvice(send),
      Durable.resolve(Chat, "c", "timed out"),
      send,
      Durable.get(Chat, "c")
    )
    expect(run).toMatchObject({ status: "waiting" })
  })
)
