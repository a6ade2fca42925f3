/** A step's SQL takes effect once, although several releases take turns at the step. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Record, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { runEntries } from "../../../../src/durable/journal/runEntries.ts"
import { metadataEntryName, onceResultsEntryName, onceVersionKey } from "../../../../src/durable/journal/storedNames.ts"
import { abruptly, boot, connectTo, everySecond, playWith, type World } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"
import { type Change, rewriting } from "../writing/wrappedJournals.ts"
import { book, Ledger } from "./ledger.ts"

const define = (version: number, total: Schema.Top = Schema.Int) =>
  Workflow.durable("Sale", { version: untyped<1>(version), timeout: Infinity })
    .failure(Schema.Unknown)
    .signal("Tip")
    .store({ total: untyped<typeof Schema.Int>(total) })
    .state("Open", Schema.Void, ["Price"])
    .state("Price", Schema.Void, ["Pay"])
    .state("Pay", Schema.Void, ["Done"])
    .exit("Done")
    .start("Open")

const V1 = define(1)
const playSale = playWith(Durable.client(V1))

type Pricing = Pick<Workflow.Context<typeof V1, "Price">, "store" | "to">

const sell = ({ to }: Pricing) => Effect.as(book("sale"), to.Pay())
const price = Durable.once(sell)
const [down, selling] = [Effect.fail("down"), V1.task("Price", price)]
const endingWith = (end: Effect.Effect<unknown, unknown>) => V1.task("Price", ({ to }) => Effect.as(end, to.Pay()))

/** Writes as a release did that kept the results of `Durable.once` only in `sluice_once`. */
const asOldRelease = (change: Change): Change => {
  const strip = (json: string) => JSON.stringify(JSON.parse(json, (key, value) => (key === "once" ? undefined : value)))
  const cells = Record.filter(
    change.cells ?? {},
    (_, name) => name !== onceResultsEntryName && name !== metadataEntryName
  )
  const { name: copies } = runEntries.earlierVisits
  return { ...change, cells: Record.map(cells, (json, name) => (name === copies && json ? strip(json) : json)) }
}

interface Release {
  readonly isOld?: boolean

  /** The next version's schema for the total, and its conversion. */
  readonly total?: readonly [Schema.Top, (euros: number) => unknown]
}

/** Runs a process for ten seconds. Returns the run's status and its total. */
const serve = <R>(
  [{ memory }, ledger]: readonly [World, Ledger],
  act: Effect.Effect<unknown, unknown, R>,
  Price: unknown,
  { isOld, total }: Release = {}
) =>
  Effect.gen(function* () {
    const Sale = total ? define(2, total[0]) : V1
    const sale = Sale.implement({
      Open: Sale.task("Open", ({ to }) => to.Price()).undo(() => Effect.void),
      Price: untyped<typeof selling>(Price),
      Pay: ({ to }) => to.Done()
    })
    const cases = { store: ({ store }: { store: { total: number } }) => ({ total: total?.[1](store.total) }) }
    const migrations = untyped<[]>(total ? [{ from: V1.graph, to: Sale.graph, cases }] : [])
    const connect = () =>
      Layer.provide(
        rewriting(isOld ? asOldRelease : (change) => change),
        Layer.succeed(Durable.Journal, connectTo(memory))
      )
    const stop = yield* boot(Layer.provide(Durable.layer(sale, { ...abruptly, migrations }), [ledger.layer, connect()]))
    yield* Effect.provide(act, Layer.provideMerge(Layer.fresh(Durable.client(V1)), connect()))
    yield* Effect.delay(stop, "10 seconds")
    const { status, store } = yield* Effect.provide(Durable.get(Sale, "s"), Layer.fresh(Durable.client(Sale)))
    return [status, store.total]
  })

const [start, retry] = [Durable.start(V1, undefined, { id: "s" }), Durable.retry(V1, "s")]

it.live(
  "a step without a row commits if an old release had blocked in it, because nothing can have deleted its row",
  () =>
    playSale(function* (world) {
      const ledger = new Ledger()
      yield* serve([world, ledger], start, endingWith(down), { isOld: true })
      const [status] = yield* serve([world, ledger], retry, selling, { isOld: true })
      expect([status, ledger.booked]).toEqual(["done", ["sale"]])
    })
)

const remind = Durable.once(({ stay }: { readonly stay: { after(millis: number): never } }) =>
  Effect.map(book("reminder"), () => stay.after(11_000))
)
const reminding = (task: unknown) => untyped<typeof selling>(task).remind("nudge", 1000, untyped<never>(remind))

it.live.each([false, true])(
  "after a retry, the SQL of a timer without rows is not repeated (begun by an old release: %s)",
  (isOld) =>
    playSale(function* (world) {
      const ledger = new Ledger()
      yield* serve([world, ledger], start, reminding(endingWith(Effect.never)), { isOld })
      yield* serve([world, ledger], Effect.void, reminding(endingWith(Effect.delay(down, 5000))))
      expect(ledger.booked).toEqual(["reminder", "reminder"])
      ledger.column("delete from sluice_once")
      const [ended] = yield* serve([world, ledger], retry, reminding(endingWith(Effect.sleep(2000))))
      expect([ended, ledger.booked]).toEqual(["done", ["reminder", "reminder"]])
    })
)

const declined = Durable.once((context: Pricing) => Effect.tap(sell(context), down))

it.live("a retried step whose transaction has failed commits, although its record from an old release has gaps", () =>
  playSale(function* (world) {
    const ledger = new Ledger()
    const waiting = (task: unknown) => untyped<typeof selling>(task).remind("nudge", 1000, ({ stay }) => stay())
    yield* serve([world, ledger], start, waiting(endingWith(Effect.never)), { isOld: true })
    yield* serve([world, ledger], Effect.void, waiting(V1.task("Price", declined)))
    const [status] = yield* serve([world, ledger], retry, waiting(selling))
    expect([status, ledger.booked]).toEqual(["done", ["sale"]])
  })
)

const inCents: Release = { total: [Schema.Int, (euros) => euros * 100] }

it.live.each([
  ["whose answer was lost", true],
  ["that succeeded", false]
] as const)(
  "a commit %s is not repeated after a migration, which converts a signal handler's later update",
  ([, isLost]) =>
    playSale(function* (world) {
      const ledger = new Ledger()
      const breaking = Durable.once((context: Pricing) => {
        // The commit takes effect, but neither its answer nor the next query arrives.
        if (isLost) ledger.break("after", /^COMMIT|^select .* in \(\?\)$/, 2)
        return sell(context)
      })
      const Price = V1.task("Price", (context) =>
        Effect.flatten(Effect.tap(Effect.exit(breaking(context)), Effect.never))
      )
      const tipped = Price.retry(everySecond(1)).on({
        Tip: ({ stay, store }) => Effect.as(store.set("total", 15), stay())
      })
      yield* serve([world, ledger], Effect.andThen(start, Effect.delay(V1.signal("s", "Tip"), 3000)), tipped)
      expect([yield* serve([world, ledger], Effect.void, price, inCents), ledger.booked]).toEqual([
        ["done", 1500],
        ["sale"]
      ])
    })
)

it.live(
  "a retry uses the row of the process that committed, but not the store values that an old release put in it",
  () =>
    playSale(function* (world) {
      const ledger = new Ledger()
      const overtaken = Durable.once((context: Workflow.Context<typeof V1, "Price">) => {
        const key = context.run.idempotencyKey
        // The ledger has one connection, so the other process's row must be put back after the rollback.
        const row = `'${key.slice(0, key.lastIndexOf("/"))}', '${key}', 'Pay', 'null', null, '{"${onceVersionKey}":1,"total":"7"}'`
        ledger.disturb = () => void ledger.column(`insert or ignore into sluice_once values (${row})`)
        return sell(context)
      })
      const failing = V1.task("Price", (context) => Effect.tap(overtaken(context), down))
      expect((yield* serve([world, ledger], start, failing))[0]).toBe("blocked")
      expect([yield* serve([world, ledger], retry, selling), ledger.booked]).toEqual([["done", undefined], []])
    })
)
