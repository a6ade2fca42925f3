/** `Durable.once` among signal handlers and branches, whose work it must neither repeat nor destroy. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import type { SqlClient } from "effect/sql"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, boot, connectTo, Down, everySecond, playWith } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"
import { keepUp } from "../../../support/processes.ts"
import { book, Ledger } from "./ledger.ts"

const define = (version: number) =>
  Workflow.durable("Till", { version: untyped<1>(version), timeout: Infinity })
    .failure(Schema.Unknown)
    .signal("Tip")
    .store({ tips: Schema.Int, refunds: Schema.Int }, { tips: 0, refunds: 0 })
    .state("Sell", Schema.Void, ["Close"])
    .state("Close", Schema.Void, ["Done"])
    .exit("Done")
    .start("Sell")

const [Till, NextTill] = [define(1), define(2)]
const playTill = playWith(Durable.client(Till))

type Selling = Pick<Workflow.Context<typeof Till, "Sell">, "to">

const close = ({ to }: Selling) => to.Close()
const sell = Durable.once((context: Selling) => Effect.as(book("sale"), close(context)))
const hang = (context: Selling) => Effect.as(Effect.never, close(context))
const endless = Till.task("Sell", hang)
const tip = ({ stay, store }: Workflow.SignalContext<typeof Till, "Sell", "Tip">) =>
  Effect.as(store.set("tips", 1), stay())

const implement = (Sell: unknown, Definition = Till) =>
  untyped<Workflow.Workflow<typeof Till, unknown, SqlClient.SqlClient>>(
    Definition.implement({ Sell: untyped<typeof endless>(Sell), Close: ({ to }) => to.Done() })
  )

const workersOf = (ledger: Ledger, Sell: unknown) =>
  Layer.provide(Durable.layer(implement(Sell), abruptly), ledger.layer)
const start = Durable.start(Till, undefined, { id: "t" })
const tipAfter = (millis: number) => Effect.delay(Till.signal("t", "Tip"), millis)
const later = Effect.delay(Durable.get(Till, "t"), "20 seconds")

it.live.each([
  ["if there is no signal handler", false, { tips: 0, refunds: 1 }],
  ["and keeps a signal handler's change", true, { tips: 1, refunds: 1 }]
] as const)("a compensation that times out in its transaction counts once, %s", ([, hasHandler, store]) =>
  playTill(function* () {
    const ledger = new Ledger()
    let calls = 0
    const refundOnce = Durable.once(function* () {
      yield* book("refund")
      if (calls++ === 0) yield* Effect.never
    })
    const refund = (context: Pick<Workflow.Context<typeof Till, "Sell">, "store">) =>
      Effect.andThen(
        refundOnce(context),
        context.store.update("refunds", (refunds) => refunds + 1)
      )
    const Sell = Till.task("Sell", (context) =>
      Effect.as(context.attempt === 1 ? Effect.fail(new Down()) : Effect.void, close(context))
    )
      .undo(refund, { timeout: 5000, retry: everySecond(1) })
      .retry(everySecond(1))
    yield* Effect.andThen(boot(workersOf(ledger, hasHandler ? Sell.on({ Tip: tip }) : Sell)), start)
    if (hasHandler) yield* tipAfter(2000)
    expect([yield* later, ledger.booked]).toMatchObject([{ status: "done", store }, ["refund"]])
  })
)

it.live.each([
  ["commits while its process owns the run", false, ["sale"]],
  ["does not commit once its process has lost the run", true, []]
] as const)("an uninterruptible transaction %s", ([, isLost, booked]) =>
  playTill(function* ({ memory }) {
    const [ledger, journal] = [new Ledger(), connectTo(memory)]
    const sellSlowly = Durable.once((context: Selling) =>
      Effect.as(Effect.tap(book("sale"), Effect.sleep(5000)), close(context))
    )
    const Sell = Till.task("Sell", (context) => Effect.uninterruptible(sellSlowly(context))).on({ Tip: tip })
    const commit: Durable.Journal["commit"] = (change) =>
      isLost && ledger.booked.length > 0 ? Effect.succeed("Lost") : journal.commit(change)
    yield* boot(Layer.provide(workersOf(ledger, Sell), Layer.succeed(Durable.Journal, { ...journal, commit })))
    yield* Effect.all([start, tipAfter(2000), later])
    expect(ledger.booked).toEqual(booked)
  })
)

const credit = [() => Effect.void, { grace: 0 }] as const

it.live.each<[string, unknown, string]>([
  ["a task without a compensation", endless, "cancelled"],
  ["a catch with `once` but no compensation", endless.catch(sell), "cancelled"],
  // Any function may call `once`.
  ["a task with a compensation", endless.undo(...credit), "running"],
  ["a signal handler with a compensation", endless.on({ Tip: hang }).undo(...credit), "running"],
  ["a wait with a compensation", Till.wait("Sell", { Tip: hang }).undo(...credit), "running"],
  [
    "a task with `once` and a compensation",
    Till.task("Sell", sell)
      .retry(everySecond(60))
      .undo(...credit),
    "running"
  ]
])("a crashed run's rollback waits for a database only if a commit may need an undo: %s", ([, Sell, status]) =>
  playTill(function* ({ memory }) {
    const ledger = new Ledger()
    ledger.break("before", /./, Infinity)
    yield* Effect.andThen(start, tipAfter(0))
    const kill = yield* keepUp(memory, Layer.unwrap(Effect.as(Effect.sleep(2000), workersOf(ledger, Sell))))
    yield* Effect.all([Effect.map(Effect.sleep(4000), kill), Durable.cancel(Till, "t")])
    expect((yield* later).status).toBe(status)
  })
)

it.live.each([1, 3])("a migration after a crash that follows a join's commit undoes each of its %i branches", (count) =>
  playTill(function* ({ bank, memory }) {
    const ledger = new Ledger()
    const accounts = [..."abc".slice(0, count)]
    const sellIn = (Definition: typeof Till) =>
      Definition.forEach(
        "Sell",
        () => accounts,
        ({ item, run }) => bank.pay(item, run)
      )
        .journal(Schema.String)
        .undo(bank.refund)
        .join(Join.all, sell)

    const hasSold = () => ledger.booked.length > 0
    const untilSale = Effect.suspend(() => (hasSold() ? Effect.never : Effect.succeed(workersOf(ledger, sellIn(Till)))))
    const serving = keepUp(memory, Layer.unwrap(untilSale), undefined, ({ call }) => call === "commit" && hasSold())
    yield* Effect.scoped(Effect.all([start, serving, Effect.sleep(5000)]))
    const cases = { states: { Sell: () => ({ _tag: "Close", payload: undefined }) } }
    const migrations = untyped<[]>([{ from: Till.graph, to: NextTill.graph, cases }])
    yield* boot(Layer.provide(Durable.layer(implement(sellIn(NextTill), NextTill), { migrations }), ledger.layer))
    expect([(yield* later).status, ledger.booked]).toEqual(["done", ["sale"]])
    expect(bank.statement.toSorted()).toEqual(["+", "-"].flatMap((sign) => accounts.map((account) => sign + account)))
  })
)
