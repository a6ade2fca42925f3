/** What a restarted `forEach` takes over from the journal: its own started items, in their order, and nothing else. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, Order, orderOf, playWith, type World } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"

const define = (version: number) =>
  Workflow.durable("Payday", { version: untyped<1>(version), timeout: Infinity })
    .failure(Schema.Unknown)
    .state("Wages", Schema.Void, ["Bonus"])
    .state("Bonus", Schema.String, ["Done"])
    .exit("Done", Schema.String)
    .start("Wages")

const [Payday, PaydayV2] = [define(1), define(2)]
const playPayday = playWith(Durable.client(Payday))

const wagesOf = (bank: Bank, ...staff: ReadonlyArray<string>) =>
  Payday.forEach(
    "Wages",
    () => staff,
    ({ item, run }) => bank.pay(item, run)
  ).journal(Schema.String)

const childrenOf = (...staff: ReadonlyArray<string>) =>
  Payday.forEach(
    "Wages",
    () => staff,
    Workflow.call(Order, ({ item }) => item)
  ).join(Join.all, ({ results, to }) => to.Bonus(`${results.length}`))

const listed = (wages: ReturnType<typeof wagesOf>) =>
  wages.join(Join.all, ({ results, to }) => to.Bonus(results.join()))

const splitOf = (bank: Bank, Definition = Payday) =>
  Definition.split("Wages", { a: ({ run }) => bank.pay("a", run), slow: ({ run }) => bank.pay("slow", run) }).journal({
    a: Schema.String,
    slow: Schema.String
  })

const noBonus = Payday.task("Bonus", ({ payload, to }) => to.Done(payload))

const workersOf = (Wages: unknown, Bonus: unknown = noBonus, Definition = Payday, migrations: unknown = []) =>
  Layer.provide(
    Durable.layer(
      untyped<Workflow.Workflow<typeof Payday, unknown, Order>>(Definition.implement(untyped<never>({ Wages, Bonus }))),
      {
        ...abruptly,
        migrations: untyped<[]>(migrations)
      }
    ),
    Durable.client(Order)
  )

type Workers = ReturnType<typeof workersOf>

/** The deploy comes while the bank works on the account "slow". Returns the result or status, and the bookings. */
const deploy = ({ bank }: World, before: Workers, after: Workers) =>
  Effect.gen(function* () {
    bank.slow.set("slow", 6000).set("a", 500).set("b", 200)
    yield* Effect.andThen(boot(Durable.layer(orderOf(bank))), Durable.start(Payday, undefined, { id: "p" }))
    yield* Effect.all([Effect.flatMap(boot(before), Effect.delay(3000)), boot(after), Effect.sleep(50_000)])
    const { outcome, status } = yield* Durable.get(Payday, "p")
    const bookings = bank.statement.filter((entry) => entry !== "+parcel").sort()
    return [outcome?.payload ?? status, ...bookings].join(" ")
  })

const withUndo = (bank: Bank, ...staff: ReadonlyArray<string>) =>
  wagesOf(bank, ...staff)
    .undo(bank.refund)
    .join(Join.all, ({ results, to }) => to.Bonus(results.join()))

it.live.each<[string, (bank: Bank) => readonly [unknown, unknown], string]>([
  [
    "the items that have left its list, in their old order",
    (bank) => [listed(wagesOf(bank, "a", "b", "c", "slow")), listed(wagesOf(bank, "slow"))],
    "a,b,c,slow +a +b +c +slow"
  ],
  [
    "both of two equal items, if the list has only one left",
    (bank) => [listed(wagesOf(bank, "a", "a", "slow")), listed(wagesOf(bank, "a", "slow"))],
    "a,a,slow +a +a +slow"
  ],
  [
    "both of two equal unfinished items",
    (bank) => [withUndo(bank, "slow", "slow"), withUndo(bank, "slow")],
    "slow,slow +slow +slow"
  ],
  ["both of two equal children", () => [childrenOf("a", "a", "slow"), childrenOf("a", "slow")], "3 +a +a +slow"],
  [
    "no branch of the `split` that it has replaced",
    (bank) => [
      splitOf(bank)
        .undo({ a: bank.refund, slow: bank.refund })
        .join(Join.all, ({ to }) => to.Bonus("")),
      withUndo(bank, "c")
    ],
    // The new code cannot undo the old branches, so they are left to an operator.
    "blocked +a +c"
  ],
  [
    "no result of the `split` that it has replaced",
    (bank) => [splitOf(bank).join(Join.all, ({ to }) => to.Bonus("")), listed(wagesOf(bank, "c"))],
    "c +a +c"
  ]
])("a restarted `forEach` takes over %s", ([, releasesOf, outcome]) =>
  playPayday(function* (world) {
    const [before, after] = releasesOf(world.bank)
    expect(yield* deploy(world, workersOf(before), workersOf(after))).toBe(outcome)
  })
)

it.live.each(["results", "children"])("the next `forEach` takes over no %s of a restarted one", (form) =>
  playPayday(function* (world) {
    const { bank } = world
    const Bonus = Payday.forEach(
      "Bonus",
      () => ["c"],
      ({ item, run }) => bank.pay(item, run)
    )
      .journal(Schema.String)
      .join(Join.all, ({ results, to }) => to.Done(results.join()))
    const workers = workersOf(form === "results" ? listed(wagesOf(bank, "a", "slow")) : childrenOf("a", "slow"), Bonus)
    expect(yield* deploy(world, workers, workers)).toBe("c +a +c +slow")
  })
)

it.live("a run that a migration moves to another `split` does not use a stored result of the same name", () =>
  playPayday(function* (world) {
    const { bank } = world
    const wagesIn = (Definition: typeof Payday) => splitOf(bank, Definition).join(Join.all, ({ to }) => to.Bonus(""))
    const Bonus = PaydayV2.split("Bonus", { a: ({ run }) => bank.pay("bonus", run) })
      .journal({ a: Schema.String })
      .join(Join.all, ({ results, to }) => to.Done(results.a))
    const cases = { states: { Wages: () => ({ _tag: "Bonus", payload: "" }) } }
    const migrated = workersOf(wagesIn(PaydayV2), Bonus, PaydayV2, [{ from: Payday.graph, to: PaydayV2.graph, cases }])
    expect(yield* deploy(world, workersOf(wagesIn(Payday)), migrated)).toBe("blocked +a")
  })
)
