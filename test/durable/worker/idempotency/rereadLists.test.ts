/**
 * A `forEach` reads its list again, and gets something else. The run blocks if a new item may be an old one whose
 * payment is still in effect. Otherwise it goes on, and pays everyone once.
 */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, playWith } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"

const define = (version: number) =>
  Workflow.define("Payroll", { version: untyped<1>(version) })
    .failure(Schema.Unknown)
    .state("Open", Schema.String, ["Pay"])
    .state("Pay", Schema.String, ["Paid"])
    .exit("Paid")
    .start("Open")

const [Payroll, PayrollV2] = [define(1), define(2)]
const playPayroll = playWith(Durable.client(Payroll))

type Person = { readonly who: string; readonly sum?: number | undefined; readonly since?: unknown }
type Item = string | Person

interface List {
  readonly items: ReadonlyArray<Item>
  readonly name?: (item: Item) => string
}

/** `rewound` items are stored, and follow a state whose compensation makes a retry begin there. */
type Form = "plain" | "stored" | "undone" | "rewound"

const whoIs = (item: Item) => (typeof item === "string" ? item : item.who)

const payrollOf = (bank: Bank, form: Form, { items, name }: List, Definition = Payroll) => {
  const paying = Definition.forEach(
    "Pay",
    () => items,
    ({ item, run }) => (whoIs(item) === "unpaid" ? Effect.succeed("") : bank.pay(whoIs(item), run)),
    { concurrency: 1, ...(name && { name: ({ item }: { readonly item: Item }) => name(item) }) }
  )
  const Open = Definition.task("Open", ({ payload, to }) => to.Pay(payload))
  const stored = paying.journal(Schema.String)
  const branches = untyped<typeof stored>(
    { plain: paying, stored, rewound: stored, undone: stored.undo(bank.refund) }[form]
  )
  return Definition.implement({
    Open: form === "rewound" ? Open.compensate({ Pay: () => Effect.void }) : Open,
    Pay: branches.join(Join.all, ({ to }) => to.Paid())
  })
}

const outcomeOf = (bank: Bank) =>
  Effect.map(Effect.delay(Durable.get(Payroll, "p"), "1 minute"), ({ status }) => [status, ...bank.statement].join(" "))

type Workers = ReturnType<typeof workersOf>

const workersOf = (...payroll: Parameters<typeof payrollOf>) => Durable.layer(payrollOf(...payroll), abruptly)

/** The deploy comes when Ada has been paid, and the bank is working on Bob's salary. */
const afterDeploy = (bank: Bank, before: Workers, after: Workers) =>
  Effect.gen(function* () {
    bank.slow.set("bob", 10_000)
    const stop = yield* boot(before)
    yield* Effect.all([Durable.start(Payroll, "May", { id: "p" }), Effect.sleep(5000), stop, boot(after)])
    return yield* outcomeOf(bank)
  })

/** The run fails at Bob's salary, and an operator retries it after a deploy. */
const afterRetry = (bank: Bank, before: Workers, after: Workers) =>
  Effect.gen(function* () {
    bank.down.add("bob")
    const stop = yield* boot(before)
    yield* Effect.all([Effect.flip(Payroll.run("May", { id: "p" })), stop, boot(after)])
    bank.down.clear()
    yield* Durable.retry(Payroll, "p")
    return yield* outcomeOf(bank)
  })

const [ada, bob, cy] = ["ada", "bob", "cy"].map((who) => ({ who, sum: 1 })) as [Person, Person, Person]
const prefixed = (prefix: string) => (item: Item) => `${prefix}${whoIs(item)}`

const objects: List = { items: [ada, bob] }
const strings: List = { items: ["ada", "bob"] }
const named: List = { ...strings, name: prefixed("old-") }

const doubtfulChanges: ReadonlyArray<[change: string, before: List, after: List, paid: string]> = [
  ["the paid item has changed", objects, { items: [{ ...ada, sum: 2 }, bob] }, "+ada +bob"],
  ["the unfinished item has changed", objects, { items: [ada, { ...bob, sum: 2 }] }, "+ada +bob"],
  ["a `name` was added", strings, named, "+ada +bob"],
  ["the `name` was removed", named, strings, "+ada +bob"],
  ["both the `name` and the items have changed", named, { items: ["cy"], name: prefixed("new-") }, "+cy"]
]

const harmlessChanges: ReadonlyArray<[change: string, before: List, after: List, paid: string]> = [
  ["fields are in another order", objects, { items: [ada, bob].map(({ sum, who }) => ({ sum, who })) }, "+ada +bob"],
  ["an object was added", objects, { items: [ada, bob, cy] }, "+ada +bob +cy"],
  ["a string has replaced the paid one", strings, { items: ["bob", "cy"] }, "+ada +bob +cy"],
  ["a named item has replaced the paid one", named, { ...named, items: ["bob", "cy"] }, "+ada +bob +cy"]
]

const rereads = [
  ["a restart", afterDeploy, "plain"],
  ["a restart", afterDeploy, "stored"],
  ["a restart", afterDeploy, "undone"],
  ["a retry", afterRetry, "plain"],
  ["a retry", afterRetry, "stored"],
  ["a retry", afterRetry, "rewound"]
] as const

for (const [reread, outcomeAfter, form] of rereads) {
  const expectOutcome = (before: List, after: List, outcome: string) =>
    playPayroll(function* ({ bank }) {
      expect(yield* outcomeAfter(bank, workersOf(bank, form, before), workersOf(bank, form, after))).toBe(outcome)
    })

  it.live.each(doubtfulChanges)(`${reread} of ${form} items blocks the run if %s`, ([, before, after]) =>
    expectOutcome(before, after, "blocked +ada")
  )

  it.live.each(harmlessChanges)(`${reread} of ${form} items pays everyone once if %s`, ([, before, after, paid]) =>
    expectOutcome(before, after, `done ${paid}`)
  )

  if (form !== "undone")
    it.live(`${reread} of ${form} items goes on if the only doubtful item never reads its key`, () =>
      expectOutcome(objects, { items: [{ who: "unpaid" }, bob] }, "done +ada +bob")
    )
}

it.live.each(doubtfulChanges)("a retry after a refund pays the new list, although %s", ([, before, after, paid]) =>
  playPayroll(function* ({ bank }) {
    const outcome = yield* afterRetry(bank, workersOf(bank, "undone", before), workersOf(bank, "undone", after))
    expect(outcome).toBe(`done +ada -ada ${paid}`)
  })
)

it.live.each([
  ["finishes it, if the journal could store all of it", new Date(0), "done +ada +bob"],
  ["blocks the run, if the journal could not", () => 0, "blocked +ada"]
] as const)("a restart whose list has lost an unfinished item %s", ([, since, outcome]) =>
  playPayroll(function* ({ bank }) {
    const before = workersOf(bank, "undone", { items: [ada, { ...bob, since }] })
    expect(yield* afterDeploy(bank, before, workersOf(bank, "undone", { items: [ada] }))).toBe(outcome)
  })
)

it.live.each([
  ["blocks the run if a migration has changed the payload", "June", "blocked +ada"],
  ["goes on if a migration has kept the payload", "May", "done +ada +bob +cy"]
] as const)("a new string in the place of a paid one %s", ([, month, outcome]) =>
  playPayroll(function* ({ bank }) {
    const cases = { states: { Pay: () => ({ _tag: "Pay", payload: month }) } }
    const migrations = untyped<[]>([{ from: Payroll.graph, to: PayrollV2.graph, cases }])
    const migrated = Durable.layer(payrollOf(bank, "stored", { items: ["bob", "cy"] }, PayrollV2), { migrations })
    expect(yield* afterDeploy(bank, workersOf(bank, "stored", strings), migrated)).toContain(outcome)
  })
)

it.live.each([
  ["goes on if the old one was refunded", true, "done +ada -ada +ada"],
  ["blocks the run if the old one has no compensation", false, "blocked +ada"]
] as const)("a changed item in the state's next attempt %s", ([, hasUndo, outcome]) =>
  playPayroll(function* ({ bank }) {
    const paying = Payroll.forEach(
      "Pay",
      ({ attempt }) => [{ ...ada, sum: attempt }],
      ({ item, run }) => Effect.tap(bank.pay("ada", run), () => (item.sum === 1 ? Effect.fail("lost") : Effect.void))
    ).journal(Schema.String)
    const branches = hasUndo ? untyped<typeof paying>(paying.compensate(bank.refund, { unfinished: true })) : paying
    const Pay = branches.join(Join.all, ({ to }) => to.Paid()).retry({ times: 1 })
    yield* Effect.andThen(
      boot(Durable.layer(Payroll.implement({ Open: ({ payload, to }) => to.Pay(payload), Pay }))),
      Durable.start(Payroll, "May", { id: "p" })
    )
    expect(yield* outcomeOf(bank)).toBe(outcome)
  })
)

it.live.each([
  ["by its name if it has one", named, "old-ada"],
  ["by its index otherwise", strings, 0]
] as const)("the join's summary lists a paid item that has left the list %s", ([, list, name]) =>
  playPayroll(function* ({ bank }) {
    yield* afterDeploy(bank, workersOf(bank, "stored", list), workersOf(bank, "stored", { ...list, items: ["bob"] }))
    expect((yield* Durable.get(Payroll, "p")).lastJoin?.branches[0]).toMatchObject({ name, outcome: "succeeded" })
  })
)
