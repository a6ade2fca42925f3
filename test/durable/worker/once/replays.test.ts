/** A step that finds its own result uses it as the current code understands it, and never writes its SQL again. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Record, Schema } from "effect"
import type { SqlClient } from "effect/sql"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Handler } from "sluice/types"
import { runEntries } from "../../../../src/durable/journal/runEntries.ts"
import { metadataEntryName, onceResultsEntryName, onceVersionKey } from "../../../../src/durable/journal/storedNames.ts"
import { abruptly, boot, connectTo, everySecond, playWith, type World } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"
import { type Change, rewriting } from "../writing/wrappedJournals.ts"
import { book, Ledger } from "./ledger.ts"

const define = (version: number) =>
  Workflow.durable("Sale", { version: untyped<1>(version), timeout: Infinity })
    .failure(Schema.Unknown)
    .state("Open", Schema.Void, ["Price"])
    .state("Price", Schema.Void, ["Pay"])
    .state("Pay", Schema.Int, ["Done"])
    .exit("Done", Schema.Int)
    .start("Open")

const [V1, V2] = [define(1), define(2)]
const playSale = playWith(Durable.client(V1))

type Pricing = Pick<Workflow.Context<typeof V1, "Price">, "store" | "to">
type Price = Handler<typeof V1, "Price", "Pay", unknown, SqlClient.SqlClient>

const price = Durable.once(({ to }: Pricing) => Effect.as(book("sale"), to.Pay(12)))

interface Release {
  readonly Sale?: typeof V1
  readonly cases?: object
  readonly stops?: "after the commit"
  readonly Price?: Price
  readonly rewrite?: (change: Change) => Change
}

/** Runs a process for ten seconds. Returns the status, the result, and the store. */
const serve = <R>({ memory }: World, ledger: Ledger, release: Release, act: Effect.Effect<unknown, unknown, R>) =>
  Effect.gen(function* () {
    const { cases, Price, rewrite = (change) => change, Sale = V1, stops } = release
    const sale = Sale.implement({
      Open: Sale.task("Open", ({ to }) => to.Price()).undo(() => Effect.void),
      Price:
        Price ??
        Sale.task("Price", (context) =>
          Effect.tap(price(context), stops === "after the commit" ? Effect.never : Effect.void)
        ),
      Pay: ({ payload, to }) => to.Done(payload)
    })
    const migrations = untyped<[]>(cases ? [{ from: V1.graph, to: V2.graph, cases }] : [])
    const workers = Layer.provide(Durable.layer(sale, { ...abruptly, migrations }), ledger.layer)
    const stop = yield* boot(
      workers.pipe(Layer.provide(rewriting(rewrite)), Layer.provide(Layer.succeed(Durable.Journal, connectTo(memory))))
    )
    yield* Effect.all([act, Effect.sleep("10 seconds"), stop])
    return yield* Effect.provide(Durable.get(Sale, "s"), Layer.fresh(Durable.client(Sale)))
  })

const start = Effect.andThen(Durable.start(V1, undefined, { id: "s" }), Effect.sleep(2000))
const retry = Durable.retry(V1, "s")

const priceIn = (factor: number) => ({
  states: { Pay: ({ payload }: { payload: number }) => ({ _tag: "Pay", payload: payload * factor }) }
})

/** Writes as a release did that kept the results of `Durable.once` only in `sluice_once`. */
const withoutResults = (change: Change): Change => ({
  ...change,
  cells: Record.filter(change.cells ?? {}, (_, name) => name !== onceResultsEntryName && name !== metadataEntryName)
})

const setVersion = (ledger: Ledger, version: number | undefined) =>
  ledger.column(`update sluice_once set cells = json_patch(cells, '{"${onceVersionKey}":${version ?? null}}')`)

it.live.each<[string, number | undefined, Release, object]>([
  ["no version is used by the code that wrote it", undefined, {}, { status: "done", payload: 12 }],
  ["no version is used if no migration converts it", undefined, { Sale: V2, cases: {} }, { status: "done" }],
  ["no version is used if it converts to itself", undefined, { Sale: V2, cases: priceIn(1) }, { payload: 12 }],
  [
    "no version blocks the run if it would be converted",
    undefined,
    { Sale: V2, cases: priceIn(100) },
    { status: "blocked", reason: expect.stringContaining("of version 1 or of a later one") }
  ],
  ["the old version is converted", 1, { Sale: V2, cases: priceIn(100) }, { status: "done", payload: 1200 }],
  ["the new version is not converted again", 2, { Sale: V2, cases: priceIn(100) }, { status: "done", payload: 12 }],
  [
    "a version that no migration reaches blocks the run",
    0,
    { Sale: V2, cases: priceIn(100) },
    { status: "blocked", reason: expect.stringContaining("Deploy a migration that converts this result") }
  ]
])("a row with %s", ([, version, next, expected]) =>
  playSale(function* (world) {
    const ledger = new Ledger()
    yield* serve(world, ledger, { stops: "after the commit", rewrite: withoutResults }, start)
    setVersion(ledger, version)
    expect(yield* serve(world, ledger, next, Effect.void)).toMatchObject(expected)
    expect(ledger.booked).toEqual(["sale"])
  })
)

/** Retries as a release did that left the results in the run's history, instead of copying them. */
const retryWithoutCopies = Effect.provide(
  Effect.provide(retry, Layer.fresh(Durable.client(V1))),
  rewriting((change) => {
    const strip = (json: string) =>
      JSON.stringify(JSON.parse(json, (key, value) => (key === "once" ? undefined : value)))
    const cells = Record.map(change.cells ?? {}, (json, name) =>
      name === runEntries.earlierVisits.name && json !== null ? strip(json) : json
    )
    return { ...change, cells }
  })
)

const failsAfterCommit = V1.task("Price", (context) => Effect.tap(price(context), Effect.fail("down")))
const failsBeforeCommit = V1.task("Price", ({ to }) => Effect.as(Effect.fail("down"), to.Pay(0)))

it.live.each<[string, Release, string]>([
  ["reuses the result of the state in which the run failed", { Price: failsAfterCommit }, "done"],

  ["commits if the run failed before its commit", { Price: failsBeforeCommit, rewrite: withoutResults }, "done"]
])("after an earlier release's retry, a step without a row %s", ([, first, status]) =>
  playSale(function* (world) {
    const ledger = new Ledger()
    yield* serve(world, ledger, first, start)
    if (ledger.booked.length > 0) ledger.column("delete from sluice_once")
    expect([(yield* serve(world, ledger, {}, retryWithoutCopies)).status, ledger.booked]).toEqual([status, ["sale"]])
  })
)

it.live("a retry does not convert a row with no version, because the run failed before its transition", () =>
  playSale(function* (world) {
    const ledger = new Ledger()
    yield* serve(world, ledger, { Price: failsAfterCommit, rewrite: withoutResults }, start)
    setVersion(ledger, undefined)

    const migrated = { Sale: V2, cases: priceIn(100) }
    expect(yield* serve(world, ledger, migrated, retry)).toMatchObject({
      status: "blocked",
      reason: expect.stringContaining("of version 1 or of a later one")
    })
    expect(ledger.booked).toEqual(["sale"])
  })
)

/** A timer's handler commits and stays, and then the state's own handler ends with `outcome`. */
const onTimer = (outcome: Effect.Effect<void, string>) =>
  V1.task("Price", ({ to }) => Effect.as(Effect.delay(outcome, 3000), to.Pay(0))).remind(
    "nudge",
    1000,
    Durable.once(({ stay }) => Effect.as(book("sale"), stay()))
  )

it.live("after an earlier release's retry, a timer's handler without a row is not repeated", () =>
  playSale(function* (world) {
    const ledger = new Ledger()
    yield* serve(world, ledger, { Price: onTimer(Effect.fail("down")) }, start)
    ledger.column("delete from sluice_once")
    const run = yield* serve(world, ledger, { Price: onTimer(Effect.void) }, retryWithoutCopies)
    expect([run.status, ledger.booked]).toEqual(["done", ["sale"]])
  })
)

it.live("a committed step that is blocked by the version of its row is undone when the run is cancelled", () =>
  playSale(function* (world) {
    const ledger = new Ledger()
    yield* serve(world, ledger, { stops: "after the commit", rewrite: withoutResults }, start)
    setVersion(ledger, 0)
    const Price = V2.task("Price", price).undo(({ result }) => result && book("refund"), { grace: 0 })
    const cancel = Effect.delay(Durable.cancel(V1, "s"), 5000)
    const run = yield* serve(world, ledger, { Sale: V2, cases: priceIn(100), Price }, cancel)
    expect([run.status, ledger.booked]).toEqual(["cancelled", ["sale", "refund"]])
  })
)

it.live("a committed step whose result cannot be decoded any more blocks the run, instead of committing again", () =>
  playSale(function* (world) {
    const ledger = new Ledger()
    yield* serve(world, ledger, { stops: "after the commit", rewrite: withoutResults }, start)
    ledger.column(`update sluice_once set payload = '"twelve"'`)
    const run = yield* serve(
      world,
      ledger,
      { Price: V1.task("Price", price).catch(({ to }) => to.Pay(0)) },
      Effect.void
    )
    expect([run.status, ledger.booked]).toEqual(["blocked", ["sale"]])
    expect(run.reason).toContain("its result no longer decodes")
  })
)

it.live("a retried step does not forget a recorded result because its database fails once", () =>
  playSale(function* (world) {
    const ledger = new Ledger()
    yield* serve(world, ledger, { Price: failsAfterCommit }, start)
    ledger.column("delete from sluice_once")
    ledger.break("before", /^COMMIT/)
    const run = yield* serve(world, ledger, { Price: V1.task("Price", price).retry(everySecond(1)) }, retry)
    expect([run.status, ledger.booked]).toEqual(["done", ["sale"]])
  })
)

it.live("a step rolls back its SQL, and uses the result that another process has committed in the meantime", () =>
  playSale(function* (world) {
    const ledger = new Ledger()
    const overtaken = Durable.once(({ run, to }: Workflow.Context<typeof V1, "Price">) => {
      const key = run.idempotencyKey
      // The ledger has one connection, so the other process's row must be put back after the rollback.
      const row = `'${key.slice(0, key.lastIndexOf("/"))}', '${key}', 'Pay', '7', null, '{"${onceVersionKey}":1}'`
      ledger.disturb = () => void ledger.column(`insert or ignore into sluice_once values (${row})`)
      return Effect.as(book("sale"), to.Pay(12))
    })
    const run = yield* serve(world, ledger, { Price: V1.task("Price", overtaken) }, start)
    expect([run.outcome?.payload, ledger.booked]).toEqual([7, []])
  })
)

const uniqueViolation = Object.assign(new Error("The row exists"), { code: "SQLITE_CONSTRAINT_UNIQUE" })

it.live.each([
  [3, "done", 4, ["sale"]],
  [4, "blocked", 4, []]
] as const)("a step whose row conflicts with another transaction's %i times ends as %s", ([times, ...expected]) =>
  playSale(function* (world) {
    const ledger = new Ledger()
    let calls = 0
    ledger.disturb = (statement) => {
      if (calls <= times && statement.startsWith("insert into sluice_once")) throw uniqueViolation
      return undefined
    }
    const conflicting = Durable.once(function* ({ to }: Pricing) {
      yield* book("sale")
      calls++
      return to.Pay(12)
    })
    const { status } = yield* serve(world, ledger, { Price: V1.task("Price", conflicting) }, start)
    expect([status, calls, ledger.booked]).toEqual(expected)
  })
)

const sell = (context: Pricing) => Durable.once(({ to }: Pricing) => Effect.as(book("sale"), to.Pay(1)))(context)
const tax = (context: Pricing) => Durable.once(({ to }: Pricing) => Effect.as(book("tax"), to.Pay(2)))(context)
const thenFail = (context: Pricing) => Effect.tap(sell(context), Effect.fail("down"))

const retriesInside = (context: Pricing) => {
  let calls = 0
  return Effect.retry(
    Effect.suspend(() => (calls++ === 0 ? thenFail(context) : sell(context))),
    { times: 1 }
  )
}

it.live.each<[string, Price, string]>([
  ["the same function twice", V1.task("Price", (c) => Effect.andThen(price(c), price(c))), "blocked"],
  [
    "equal functions that it creates in turn",
    V1.task("Price", (c) => Effect.flatMap(sell(c), () => sell(c))),
    "blocked"
  ],
  ["equal functions that it creates together", V1.task("Price", (c) => Effect.andThen(sell(c), sell(c))), "blocked"],
  ["different functions in turn", V1.task("Price", (c) => Effect.flatMap(sell(c), () => tax(c))), "blocked"],
  [
    "a different function in its next attempt",
    V1.task("Price", (c) => (c.attempt === 1 ? thenFail(c) : tax(c))).retry(everySecond(1)),
    "done"
  ],
  ["equal functions in an `Effect.retry`", V1.task("Price", retriesInside), "blocked"]
])("a step that calls %s commits once, and is blocked if one call of its handler would skip SQL", ([, Price, status]) =>
  playSale(function* (world) {
    const ledger = new Ledger()
    expect([(yield* serve(world, ledger, { Price }, start)).status, ledger.booked]).toEqual([status, ["sale"]])
    expect(world.warnings).toEqual([])
  })
)

it.live("a catch has a key of its own, so its SQL commits even if the failed work had committed", () =>
  playSale(function* (world) {
    const ledger = new Ledger()
    const { status } = yield* serve(world, ledger, { Price: V1.task("Price", thenFail).catch(tax) }, start)
    expect([status, ledger.booked, world.warnings]).toEqual(["done", ["sale", "tax"], []])
  })
)

it.live("the first call returns its result as the schema decodes it, like a call after a restart", () =>
  playSale(function* (world) {
    const seen: Array<unknown> = []
    const Order = Workflow.define("Order")
      .state("Save", Schema.Void, ["Saved"])
      .exit("Saved", Schema.Struct({ id: Schema.Int }))
      .start("Save")
    const row = { id: 1, secret: "a column that the schema omits" }
    const Save = Order.task("Save", (context) =>
      Effect.tap(Durable.once(() => Effect.succeed(context.to.Saved(row)))(context), ({ payload }) =>
        Effect.sync(() => seen.push(payload))
      )
    )
    yield* Effect.provide(Order.implement({ Save }).run(), new Ledger().layer)
    expect([seen, world.warnings]).toEqual([[{ id: 1 }], []])
  })
)
