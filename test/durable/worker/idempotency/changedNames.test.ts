/** A deploy changes what a `forEach` calls its items, or what it lists, while one of the items is under way. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, playWith } from "../../../support/business.ts"

class Payroll extends Workflow.define("Payroll")
  .failure(Schema.Unknown)
  .state("Pay", Schema.Void, ["Paid"])
  .exit("Paid")
  .start("Pay") {}

const playPayroll = playWith(Durable.client(Payroll))

interface Employee {
  readonly id: string
  readonly email: string
  readonly notes?: string
}

interface Release {
  readonly staff: ReadonlyArray<Employee>
  readonly name: (employee: Employee) => string
}

const [ada, bob, cy] = ["ada", "bob", "cy"].map((id) => ({ id, email: `${id}@example.com` })) as [
  Employee,
  Employee,
  Employee
]
const byId = ({ id }: Employee) => id

const workersOf = (bank: Bank, { name, staff }: Release, hasUndo: boolean) => {
  const paying = Payroll.forEach(
    "Pay",
    () => staff,
    ({ item, run }) => bank.pay(item.id, run),
    { name: ({ item }) => name(item), concurrency: 1 }
  )
  const Pay = hasUndo
    ? paying
        .journal(Schema.String)
        .undo(bank.refund)
        .join(Join.all, ({ to }) => to.Paid())
    : paying.join(Join.all, ({ to }) => to.Paid())
  return Durable.layer(Payroll.implement({ Pay }), abruptly)
}

/** The deploy comes when Ada has been paid, and the bank is working on Bob's salary. */
const deploy = (bank: Bank, hasUndo: boolean, before: Release, after: Release) =>
  Effect.gen(function* () {
    bank.slow.set("bob", 10_000)
    const stop = yield* boot(workersOf(bank, before, hasUndo))
    yield* Effect.all([Durable.start(Payroll, undefined, { id: "p" }), Effect.sleep(5000), stop])
    yield* boot(workersOf(bank, after, hasUndo))
    return yield* Effect.delay(Durable.get(Payroll, "p"), "20 seconds")
  })

const first: Release = { staff: [ada, bob], name: byId }

for (const hasUndo of [false, true]) {
  const items = hasUndo ? "items with an undo" : "items without an undo"

  it.live.each<[string, Release["name"]]>([
    ["reads the same field", ({ id }) => id.toUpperCase()],
    ["adds to the old name", ({ id }) => `${id}-2026`]
  ])(`a new \`name\` function that %s blocks the run before anyone is paid twice (${items})`, ([, name]) =>
    playPayroll(function* ({ bank }) {
      const { reason, status } = yield* deploy(bank, hasUndo, first, { ...first, name })
      expect([status, bank.statement]).toEqual(["blocked", ["+ada"]])
      expect(reason).toContain("'Pay'")
    })
  )

  it.live(`a new \`name\` function blocks the run even if the content of the items has changed too (${items})`, () =>
    playPayroll(function* ({ bank }) {
      const staff = [ada, bob].map((one) => ({ ...one, email: "" }))
      const { status } = yield* deploy(bank, hasUndo, first, { staff, name: ({ id }) => id.toUpperCase() })
      expect([status, bank.statement]).toEqual(["blocked", ["+ada"]])
    })
  )

  it.live.each<[string, Release]>([
    ["is written differently", { ...first, name: (employee) => `${employee.id}` }],
    ["gets changed items", { ...first, staff: [bob, ada].map((one) => ({ ...one, email: "" })) }]
  ])(`the run pays everyone once if the \`name\` function %s, but gives the same names (${items})`, ([, after]) =>
    playPayroll(function* ({ bank }) {
      const { status } = yield* deploy(bank, hasUndo, first, after)
      expect([status, bank.statement]).toEqual(["done", ["+ada", "+bob"]])
    })
  )

  it.live.each<[string, Employee, Release["name"]]>([
    ["a small field", ada, byId],
    [
      "a field that is too large to store",
      { ...ada, notes: "x".repeat(100_000) },
      ({ id, notes }) => (notes ? id : id)
    ],
    [
      "a method of the item",
      Object.assign(Object.create({ toString: () => "ada" }), ada),
      (one) => (`${one}` === "ada" ? "ada" : one.id)
    ]
  ])(`a new item may take the place of a paid one whose name came from %s (${items})`, ([, paid, name]) =>
    playPayroll(function* ({ bank }) {
      const { status } = yield* deploy(bank, hasUndo, { staff: [paid, bob], name }, { staff: [bob, cy], name })
      expect([status, bank.statement.toSorted()]).toEqual(["done", ["+ada", "+bob", "+cy"]])
    })
  )
}
