/** An operator retries a failed child, which passes a `final` state or exit, and then retries its parent. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, Down, play } from "../../../support/business.ts"
import { keepUp } from "../../../support/processes.ts"

const Names = Schema.Array(Schema.String)

const defineSale = (version: number, Parcel: Schema.Codec<string> = Schema.String) =>
  Workflow.define("Sale", { version })
    .failure(Schema.Unknown)
    .store({ log: Names }, { log: [] })
    .state("Charge", Schema.String, ["Ship"])
    .state("Ship", Parcel, ["Insure"], { final: true })
    .state("Insure", Schema.Void, ["Sold"])
    .exit("Sold", Schema.String)
    .start("Charge")

const Sale = defineSale(1)

const saleOf = (bank: Bank, definition = Sale) =>
  definition.implement({
    Charge: definition
      .task("Charge", function* ({ payload, run, store, to }) {
        yield* bank.pay(payload, run)
        yield* store.append("log", "paid")
        return to.Ship("parcel")
      })
      .undo(bank.refund),
    Ship: function* ({ payload, run, store, to }) {
      yield* bank.pay(payload, run)
      yield* store.append("log", "shipped")
      return to.Insure()
    },
    Insure: definition
      .task("Insure", function* ({ input, run, store, to }) {
        yield* bank.pay("insurance", run)
        return to.Sold(`${input}: ${(yield* store.get("log")).join()}`)
      })
      .undo(bank.refund)
  })

class Shop extends Workflow.define("Shop")
  .failure(Schema.Unknown)
  .state("Call", Schema.String, ["Mail"])
  .state("Mail", Schema.String, ["Done"])
  .exit("Done", Schema.String)
  .start("Call") {}

const callOf = (definition = Sale) =>
  Shop.task(
    "Call",
    Workflow.call(definition, ({ payload }) => payload, { Sold: ({ result, to }) => to.Mail(result) })
  )
const mailOf = (bank: Bank) =>
  Shop.task("Mail", ({ payload, run, to }) => Effect.as(bank.pay("mail", run), to.Done(payload)))
const groupOf = (bank: Bank, definition = Sale) =>
  Durable.group()
    .add(Shop.implement({ Call: callOf(definition), Mail: mailOf(bank) }), abruptly)
    .add(saleOf(bank, definition), abruptly)

const clients = Layer.merge(Durable.client(Shop), Durable.client(Sale))
const later = Effect.sleep("2 minutes")
const shopLater = Effect.provide(Effect.andThen(later, Durable.get(Shop, "s")), clients)
const retryShop = Effect.provide(Durable.retry(Shop, "s"), clients)
const retryFirstSale = Effect.provide(
  Effect.flatMap(Durable.list(Sale), (runs) => Durable.retry(Sale, runs.at(-1)!.id)),
  clients
)

/** Starts the parent while the child's charge is down. */
const failAtCharge = Effect.fnUntraced(function* (bank: Bank) {
  bank.down.add("ada")
  yield* Effect.provide(Durable.start(Shop, "ada", { id: "s" }), clients)
  expect(yield* shopLater).toMatchObject({ status: "failed" })
  bank.down.clear()
})

const sold = ["+ada", "+parcel", "+insurance"]
const done = { status: "done", payload: "ada: paid,shipped" }

describe.each([0, "2 minutes"] as const)("if the parent is retried %s after the child", (pause) => {
  const retryBoth = Effect.andThen(retryFirstSale, Effect.delay(retryShop, pause))

  it.live("the new child starts at the final state, with the input and the store of that moment", () =>
    play(function* ({ bank }) {
      yield* boot(groupOf(bank).layer())
      yield* failAtCharge(bank)
      yield* retryBoth
      expect(yield* shopLater).toMatchObject(done)
      expect(bank.statement).toEqual([...sold, "+mail"])
      expect(bank.timesOf("ada")).toHaveLength(2)
    })
  )

  it.live("a failure of the parent undoes only the steps after the final state", () =>
    play(function* ({ bank }) {
      yield* boot(groupOf(bank).layer())
      yield* failAtCharge(bank)
      bank.down.add("mail")
      yield* retryBoth
      expect(yield* shopLater).toMatchObject({ status: "failed" })
      expect(bank.statement).toEqual([...sold, "-insurance"])
    })
  )

  it.live("a cancellation after a restart undoes only the steps after the final state", () =>
    play(function* ({ bank }) {
      const stop = yield* boot(groupOf(bank).layer())
      yield* failAtCharge(bank)
      bank.slow.set("mail", 3_600_000)
      yield* retryBoth
      yield* Effect.andThen(later, stop)
      yield* Effect.provide(Durable.cancel(Shop, "s"), clients)
      yield* boot(groupOf(bank).layer())
      expect(yield* shopLater).toMatchObject({ status: "cancelled" })
      expect(bank.statement).toEqual([...sold, "-insurance"])
    })
  )
})

it.live("a shipped order is not refunded if the bank is down again", () =>
  play(function* ({ bank }) {
    yield* boot(groupOf(bank).layer())
    yield* failAtCharge(bank)
    yield* Effect.andThen(retryFirstSale, later)
    bank.down.add("ada")
    yield* retryShop
    expect(yield* shopLater).toMatchObject(done)
    expect(bank.statement).toEqual([...sold, "+mail"])
  })
)

it.live("a child that has failed in its final state is finished by the parent's retry", () =>
  play(function* ({ bank }) {
    yield* boot(groupOf(bank).layer())
    yield* failAtCharge(bank)
    bank.down.add("parcel")
    yield* Effect.andThen(retryFirstSale, later)
    bank.down.clear()
    yield* retryShop
    expect(yield* shopLater).toMatchObject(done)
    expect(bank.statement).toEqual([...sold, "+mail"])
  })
)

it.live.each([false, true])("a new child that fails counts as final for its parent (restart: %s)", (restarts) =>
  play(function* ({ bank }) {
    const stop = yield* boot(groupOf(bank).layer())
    yield* failAtCharge(bank)
    yield* Effect.andThen(retryFirstSale, later)
    bank.down.add("parcel")
    bank.slow.set("parcel", 10_000)
    yield* retryShop
    if (restarts) yield* Effect.andThen(Effect.delay(stop, "1 second"), boot(groupOf(bank).layer()))
    expect(yield* shopLater).toMatchObject({ status: "failed" })
    expect(String(yield* Effect.flip(retryShop))).toContain("would repeat the final steps")
    expect(bank.statement).toEqual(sold)
  })
)

it.live("after such a failure, an operator can finish the new child and continue the parent with `from`", () =>
  play(function* ({ bank }) {
    yield* boot(groupOf(bank).layer())
    yield* failAtCharge(bank)
    bank.down.add("parcel")
    yield* Effect.andThen(retryFirstSale, later)
    yield* Effect.andThen(retryShop, later)
    bank.down.clear()
    const retryNewSale = Effect.flatMap(Durable.list(Sale), ([newest]) => Durable.retry(Sale, newest!.id))
    yield* Effect.andThen(Effect.provide(retryNewSale, clients), later)
    yield* Effect.provide(Durable.retry(Shop, "s", { from: { Mail: "sold" } }), clients)
    expect(yield* shopLater).toMatchObject({ status: "done", payload: "sold" })
    expect(bank.statement).toEqual([...sold, "+mail"])
  })
)

it.live("nothing is done twice if the process is killed at any one write after the parent's retry", () =>
  Effect.gen(function* () {
    for (let [fatal, wasKilled] = [0, true]; wasKilled; fatal++)
      yield* play(function* ({ bank, memory }) {
        let boundaries = Number.NEGATIVE_INFINITY
        yield* keepUp(memory, groupOf(bank).layer(), undefined, () => boundaries++ === fatal)
        yield* failAtCharge(bank)
        yield* Effect.andThen(retryFirstSale, later)
        boundaries = 0
        yield* retryShop
        expect(yield* shopLater).toMatchObject(done)
        expect([bank.statement, bank.timesOf("ada").length]).toEqual([[...sold, "+mail"], 2])
        wasKilled = boundaries > fatal
        expect(wasKilled || fatal > 5).toBe(true)
      })
  })
)

it.live("a payment that has reached a final exit is not requested again, so no timeout can refund it", () =>
  play(function* ({ bank }) {
    class Payout extends Workflow.define("Payout")
      .failure(Schema.Unknown)
      .state("Pay", Schema.Void, ["Paid"])
      .exit("Paid", Schema.String, { final: true })
      .start("Pay") {}
    const payout = Payout.implement({
      Pay: Payout.task("Pay", ({ run, to }) => Effect.map(bank.pay("ada", run), to.Paid)).undo(bank.refund)
    })
    const Call = Shop.task(
      "Call",
      Workflow.call(Payout, () => undefined, { Paid: ({ result, to }) => to.Mail(result) })
    )
    const shop = Shop.implement({ Call: Call.timeout("10 seconds"), Mail: mailOf(bank) })
    yield* boot(Durable.group().add(shop).add(payout).layer())
    yield* failAtCharge(bank)
    const retrying = Effect.flatMap(Durable.list(Payout), ([child]) => Durable.retry(Payout, child!.id))
    yield* Effect.andThen(Effect.provide(retrying, Durable.client(Payout)), later)
    bank.slow.set("ada", 12_000)
    yield* retryShop
    expect(yield* shopLater).toMatchObject({ status: "done", payload: "ada" })
    expect(bank.statement).toEqual(["+ada", "+mail"])
  })
)

describe("if the child's start state is final", () => {
  class Round extends Workflow.define("Round")
    .failure(Schema.Unknown)
    .store({ log: Names }, { log: [] })
    .state("Charge", Schema.String, ["Charge", "Ship"], { final: true })
    .state("Ship", Schema.Void, ["Sold"])
    .exit("Sold", Schema.String)
    .start("Charge") {}

  /** The child charges `charges` times, and enters its start state with the same payload each time. */
  const layerOf = (bank: Bank, charges: number) => {
    const round = Round.implement({
      Charge: Round.task("Charge", function* ({ payload, run, store, to }) {
        yield* bank.pay(payload, run)
        yield* store.append("log", "paid")
        return (yield* store.get("log")).length < charges ? to.Charge(payload) : to.Ship()
      }).undo(bank.refund),
      Ship: ({ run, to }) => Effect.map(bank.pay("parcel", run), to.Sold)
    })
    const shop = Shop.implement({
      Call: Workflow.call(Round, ({ payload }) => payload, { Sold: ({ result, to }) => to.Mail(result) }),
      Mail: mailOf(bank)
    })
    return Durable.group().add(shop).add(round).layer()
  }
  const retryFirstRound = Effect.provide(
    Effect.flatMap(Durable.list(Round), (runs) => Durable.retry(Round, runs.at(-1)!.id)),
    Durable.client(Round)
  )

  it.live.each([1, 2])("the parent can be retried again if rollbacks have undone everything (retries: %i)", (retries) =>
    play(function* ({ bank }) {
      yield* boot(layerOf(bank, 1))
      bank.down.add("parcel")
      yield* Effect.provide(Durable.start(Shop, "ada", { id: "s" }), clients)
      for (let retry = 0; retry < retries; retry++) yield* Effect.andThen(later, retryFirstRound)
      yield* Effect.andThen(later, retryShop)
      expect(yield* shopLater).toMatchObject({ status: "failed" })
      bank.down.clear()
      yield* retryShop
      expect(yield* shopLater).toMatchObject({ status: "done" })
      const refunded = Array.from({ length: retries + 2 }, () => ["+ada", "-ada"]).flat()
      expect(bank.statement).toEqual([...refunded, "+ada", "+parcel", "+mail"])
    })
  )

  it.live("a charge stays permanent if the child itself has returned to that state", () =>
    play(function* ({ bank }) {
      yield* boot(layerOf(bank, 2))
      yield* failAtCharge(bank)
      bank.down.add("parcel")
      yield* Effect.andThen(retryFirstRound, later)
      yield* retryShop
      expect(yield* shopLater).toMatchObject({ status: "failed" })
      expect(String(yield* Effect.flip(retryShop))).toContain("would repeat the final steps")
      expect(bank.statement).toEqual(["+ada", "+ada", "-ada", "+ada", "-ada"])
    })
  )
})

describe("with three levels", () => {
  class Chain extends Workflow.define("Chain")
    .failure(Schema.Unknown)
    .state("All", Names, ["Done"])
    .exit("Done", Names)
    .start("All") {}
  const chain = Chain.implement({
    All: Chain.forEach(
      "All",
      ({ payload }) => payload,
      Workflow.call(Shop, ({ item }) => item)
    ).join(Join.all, ({ results, to }) => to.Done(results.map(({ payload }) => payload)))
  })

  it.live.each([
    ["the middle run and the top one", Effect.void],
    ["each run in turn, from the bottom", Effect.andThen(retryFirstSale, later)]
  ] as const)("the customer pays once if an operator retries %s", ([, first]) =>
    play(function* ({ bank }) {
      const stop = yield* boot(groupOf(bank).add(chain).layer())
      yield* Effect.gen(function* () {
        bank.down.add("ada")
        yield* Effect.andThen(Durable.start(Chain, ["ada"], { id: "c" }), later)
        bank.down.clear()
        yield* first
        const [shop] = yield* Durable.list(Shop)
        yield* Effect.andThen(Durable.retry(Shop, shop!.id), later)
        yield* Effect.andThen(stop, boot(groupOf(bank).add(chain).layer()))
        bank.down.add("ada")
        yield* Effect.andThen(Durable.retry(Chain, "c"), later)
        expect(yield* Durable.get(Chain, "c")).toMatchObject({ status: "done", payload: [done.payload] })
      }).pipe(Effect.provide([clients, Durable.client(Chain)]))
      expect(bank.statement).toEqual([...sold, "+mail"])
    })
  )
})

describe("if a deploy comes between the two retries", () => {
  const acrossDeploy = Effect.fnUntraced(function* <E>(bank: Bank, next: Layer.Layer<never, E, Durable.Journal>) {
    const stop = yield* boot(groupOf(bank).layer())
    yield* failAtCharge(bank)
    yield* retryFirstSale
    yield* Effect.andThen(later, stop)
    yield* boot(next)
    yield* retryShop
    return yield* shopLater
  })
  const repeats = expect.stringContaining("repeats the final steps")

  it.live("a migration converts the payload and the store, and the step keeps its key", () =>
    play(function* ({ bank, warnings }) {
      const Next = defineSale(2)
      // @ts-expect-error The compiler cannot compare versions that come from a parameter.
      const migration = Durable.migrate(Sale, Next, {
        states: { Ship: ({ payload, to }) => to.Ship(payload.toUpperCase()) },
        store: ({ store }) => ({ log: store.log.map((line) => line.toUpperCase()) })
      })
      const next = Durable.group()
        .add(Shop.implement({ Call: callOf(Next), Mail: mailOf(bank) }))
        .add(saleOf(bank, Next), { migrations: [migration] })
      expect(yield* acrossDeploy(bank, next.layer())).toMatchObject({ status: "done", payload: "ada: PAID,shipped" })
      expect(bank.statement).toEqual(["+ada", "+PARCEL", "+insurance", "+mail"])
      expect(warnings).not.toContainEqual(repeats)
    })
  )

  it.live("a refinement that now rejects the payload does not stop the new child", () =>
    play(function* ({ bank }) {
      const Next = defineSale(1, Schema.String.check(Schema.makeFilter(() => false)))
      expect(yield* acrossDeploy(bank, groupOf(bank, Next).layer())).toMatchObject(done)
      expect(bank.timesOf("ada")).toHaveLength(2)
    })
  )

  it.live("a new version without a migration starts at the beginning, with a warning", () =>
    play(function* ({ bank, warnings }) {
      expect(yield* acrossDeploy(bank, groupOf(bank, defineSale(2)).layer())).toMatchObject(done)
      expect(bank.statement).toEqual([...sold, "+mail"])
      expect(warnings).toContainEqual(repeats)
    })
  )

  it.live("a store that has another type starts at the beginning, with a warning", () =>
    play(function* ({ bank, warnings }) {
      class Next extends Workflow.define("Sale")
        .failure(Down)
        .store({ log: Schema.Int }, { log: 0 })
        .state("Charge", Schema.String, ["Ship"])
        .state("Ship", Schema.String, ["Sold"], { final: true })
        .exit("Sold", Schema.String)
        .start("Charge") {}
      const sale = Next.implement({
        Charge: ({ payload, run, to }) => Effect.as(bank.pay(payload, run), to.Ship("parcel")),
        Ship: ({ payload, run, to }) => Effect.map(bank.pay(payload, run), to.Sold)
      })
      const shop = Shop.implement({
        Call: Workflow.call(Next, () => "ada", { Sold: ({ result, to }) => to.Mail(result) }),
        Mail: mailOf(bank)
      })
      expect(yield* acrossDeploy(bank, Durable.group().add(shop).add(sale).layer())).toMatchObject({ status: "done" })
      expect(bank.statement).toEqual([...sold, "+mail"])
      expect(warnings).toContainEqual(repeats)
    })
  )
})
