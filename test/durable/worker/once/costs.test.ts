/** What `Durable.once` costs: its statements, its calls of the journal, and the rows that it leaves in `sluice_once`. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import type { SqlClient } from "effect/sql"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Handler, TimeContext } from "sluice/types"
import { runEntries } from "../../../../src/durable/journal/runEntries.ts"
import { rowNameOf } from "../../../../src/durable/worker/once/onceRows.ts"
import { inMemoryLayer } from "../../../support/bothWays.ts"
import { abruptly, boot, everySecond, playWith } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"
import { bootUntil } from "../decisions/mishaps.ts"
import { type Change, counting, rewriting, Tally } from "../writing/wrappedJournals.ts"
import { book, Ledger } from "./ledger.ts"

class Tab extends Workflow.durable("Tab", { timeout: Infinity })
  .failure(Schema.Unknown)
  .signal("Add")
  .state("Open", Schema.Void, ["Serve"])
  .state("Serve", Schema.Void, ["Close"])
  .state("Close", Schema.Void, ["Closed"])
  .exit("Closed")
  .start("Open") {}

const playTab = playWith(Durable.client(Tab))

type Serve = Handler<typeof Tab, "Serve", "Close", unknown, SqlClient.SqlClient>
type Serving = Pick<Workflow.Context<typeof Tab, "Serve">, "to">

const serve = Durable.once(({ to }: Serving) => Effect.as(book("meal"), to.Close()))
const drink = Durable.once(<Stay>({ stay }: { readonly stay: () => Stay }) => Effect.as(book("drink"), stay()))

const drinkAgain = Durable.once(({ stay }: TimeContext<typeof Tab, "Serve">) =>
  Effect.as(book("drink"), stay.after(3000))
)
const slowly = Tab.task("Serve", (context) => Effect.tap(serve(context), Effect.sleep(7000)))
const failingFirst = Tab.task("Serve", (context) =>
  Effect.tap(serve(context), context.attempt === 1 ? Effect.fail("down") : Effect.void)
)

/** Each form of the state, with what it books. */
const forms = {
  task: [Tab.task("Serve", serve), "meal"],
  "undone task": [Tab.task("Serve", serve).undo(Durable.once(() => book("refund"))), "meal"],
  "retried task": [failingFirst.retry(everySecond(1)), "meal"],
  "task with signals": [slowly.on({ Add: drink }), "meal drink drink"],
  wait: [Tab.wait("Serve", { Add: drink }).after(7000, ({ to }) => to.Close()), "drink drink"],
  timer: [
    Tab.task("Serve", ({ to }) => Effect.as(Effect.sleep(7000), to.Close())).remind("nudge", 3000, drinkAgain),
    "drink drink"
  ]
} satisfies Record<string, readonly [Serve, string]>

const tabOf = (Serve: Serve, closing: () => Effect.Effect<void, string> = () => Effect.void) =>
  Tab.implement({
    Open: Tab.task(
      "Open",
      Durable.once(({ to }) => Effect.as(book("table"), to.Serve()))
    ).undo(() => Effect.void),
    Serve,
    Close: Tab.task("Close", (context) =>
      Effect.tap(Durable.once(({ to }: typeof context) => Effect.as(book("bill"), to.Closed()))(context), closing)
    )
  })

/** A ledger that counts the statements on `sluice_once`, and the transactions. */
const countedLedger = (tally: Tally) => {
  const ledger = new Ledger()
  ledger.disturb = (statement) => {
    if (/(from|into) sluice_once|^BEGIN/.test(statement)) tally.add(statement.split(" ")[0]!)
    return undefined
  }
  return ledger
}

const twoDrinks = Effect.forEach([1000, 1000], (delay) => Effect.delay(Effect.ignore(Tab.signal("t", "Add")), delay))

it.live.each<[keyof typeof forms, string, string, string, number]>([
  [
    "task",
    "nothing",
    "6 BEGIN, 2 delete, 3 insert, 8 select",
    "4 commit, 1 deletion, 3 entry, 3 find, 1 inbox, 2 row",
    1
  ],
  [
    "retried task",
    "nothing",
    "8 BEGIN, 2 delete, 3 insert, 9 select",
    "5 commit, 1 deletion, 3 entry, 3 find, 1 inbox, 2 row",
    1
  ],
  [
    "task with signals",
    "nothing",
    "9 BEGIN, 3 delete, 5 insert, 12 select",
    "6 commit, 1 deletion, 4 entry, 5 find, 3 inbox, 2 row",
    2
  ],
  [
    "wait",
    "nothing",
    "7 BEGIN, 4 delete, 5 insert, 10 select",
    "8 commit, 1 deletion, 3 entry, 4 find, 4 inbox, 2 row",
    2
  ],
  [
    "timer",
    "nothing",
    "8 BEGIN, 3 delete, 4 insert, 10 select",
    "8 commit, 2 deletion, 5 entry, 4 find, 1 inbox, 2 row",
    1
  ],
  [
    "task with signals",
    "a kill",
    "10 BEGIN, 3 delete, 5 insert, 13 select",
    "6 commit, 1 deletion, 3 entry, 5 find, 3 inbox, 2 row",
    2
  ],
  [
    "task",
    "a retry",
    "8 BEGIN, 3 delete, 3 insert, 9 select",
    "5 commit, 1 deletion, 3 entry, 3 find, 1 inbox, 2 row",
    1
  ],
  [
    "undone task",
    "a cancellation",
    "7 BEGIN, 2 delete, 4 insert, 9 select",
    "10 commit, 4 deletion, 3 entry, 3 find, 1 inbox, 7 row, 1 toUndo, 2 visits",
    2
  ]
])("a durable run's %s that meets %s books each entry once, at a fixed cost", ([form, event, ...expected]) =>
  playTab(function* (world) {
    const [statements, calls] = [new Tally(), new Tally()]
    const ledger = countedLedger(statements)
    let isDown = event === "a retry" || event === "a cancellation"
    const tab = tabOf(forms[form][0], () => (isDown ? Effect.fail("down") : Effect.void))
    const workers = Layer.provide(Durable.layer(tab, abruptly), [ledger.layer, counting(calls)])
    const kill = yield* bootUntil("a kill", world, workers)
    yield* Effect.all([Durable.start(Tab, undefined, { id: "t" }), Effect.sleep(1500)])
    if (form === "wait" || form === "task with signals") yield* twoDrinks
    yield* Effect.all([
      Effect.sleep(1200),
      event === "a kill" ? kill : Effect.void,
      Effect.exit(Durable.wait(Tab, "t", { unlessBlocked: true }))
    ])
    isDown = false
    if (event === "a retry") yield* Durable.retry(Tab, "t")
    if (event === "a cancellation") yield* Durable.cancel(Tab, "t")
    yield* Effect.andThen(Effect.exit(Durable.wait(Tab, "t")), Effect.sleep(1000))
    const rows = ledger.column("select run from sluice_once")
    const refund = event === "a cancellation" ? " refund" : ""
    expect([ledger.booked.join(" "), world.warnings]).toEqual([`table ${forms[form][1]} bill${refund}`, []])
    expect([statements.take(), calls.take(), rows.length]).toEqual(expected)
  })
)

it.live.each<[keyof typeof forms, string, number]>([
  ["task", "5 BEGIN, 2 delete, 3 insert, 8 select", 1],
  ["retried task", "6 BEGIN, 2 delete, 3 insert, 9 select", 1],
  ["timer", "7 BEGIN, 4 delete, 5 insert, 10 select", 2]
])("an in-memory run's %s books each entry once, at a fixed cost", ([form, ...expected]) =>
  playTab(function* () {
    const statements = new Tally()
    const ledger = countedLedger(statements)
    yield* Effect.provide(Tab.run(undefined), Layer.provide(inMemoryLayer(tabOf(forms[form][0])), ledger.layer))
    const rows = ledger.column("select run from sluice_once")
    expect([ledger.booked.join(" "), statements.take(), rows.length]).toEqual([
      `table ${forms[form][1]} bill`,
      ...expected
    ])
  })
)

it.live("the rows of finished runs are deleted together, at most once a second, and only once", () =>
  playTab(function* () {
    const ledger = new Ledger()
    let deletions = 0
    ledger.disturb = (statement) => {
      if (/^delete .* run in/.test(statement)) deletions++
      return undefined
    }
    yield* boot(Layer.provide(Durable.layer(tabOf(forms.task[0])), ledger.layer))
    const counts: Array<ReadonlyArray<number>> = []
    for (const pause of [0, 0, 0, 5000, 5000]) {
      yield* Effect.delay(Tab.run(undefined), pause)
      counts.push([deletions, ledger.column("select run from sluice_once").length])
    }
    expect(counts).toEqual([
      [1, 1],
      [1, 2],
      [1, 3],
      [2, 1],
      [3, 1]
    ])
  })
)

it.live("the journal keeps the results of a timer's first 20 calls, and the table only the latest", () =>
  playTab(function* () {
    const ledger = new Ledger()
    let resultCount = 0
    const record = (change: Change) => {
      const { results = {} } = runEntries.onceResults.read(untyped(change.cells ?? {})) ?? {}
      resultCount = Math.max(resultCount, Object.keys(results).length)
      return change
    }
    const Serve = Tab.task("Serve", ({ to }) => Effect.as(Effect.never, to.Close())).remind("nudge", 3000, drinkAgain)
    yield* Durable.start(Tab, undefined)
    yield* boot(Layer.provide(Durable.layer(tabOf(Serve), abruptly), [ledger.layer, rewriting(record)]))
    yield* Effect.sleep(23 * 3000 + 2000)
    const rows = ledger.column("select run from sluice_once")
    expect([ledger.booked.length, resultCount, rows.length]).toEqual([1 + 23, 20, 1])
  })
)

it.live.each([
  ["x".repeat(500), true],
  ["😀".repeat(500), true],
  ["x".repeat(501), false]
] as const)("outside SQLite, a row's name is hashed only if it has over 500 characters (case %#)", ([name, isKept]) =>
  Effect.gen(function* () {
    const stored = yield* rowNameOf({ onDialectOrElse: ({ orElse }) => untyped<never>(orElse()) }, name)
    expect([stored === name, [...stored].length <= 500]).toEqual([isKept, true])
  })
)

it.live("a row that a restarted run moves out of the way is deleted once that run has ended", () =>
  playTab(function* (world) {
    const ledger = new Ledger()
    const Serve = Tab.task("Serve", ({ to }) => Effect.as(Effect.sleep(66_000), to.Close())).remind(
      "nudge",
      3000,
      drinkAgain
    )
    const kill = yield* bootUntil("a kill", world, Layer.provide(Durable.layer(tabOf(Serve), abruptly), ledger.layer))
    // The 21st result is the first that only the table has.
    yield* Effect.andThen(Durable.start(Tab, undefined, { id: "t" }), Effect.sleep(21 * 3000 + 2000))
    yield* Effect.all([
      kill,
      Durable.wait(Tab, "t"),
      Effect.delay(Durable.start(Tab, undefined), 2000),
      Effect.sleep(2000)
    ])
    expect(ledger.column("select run from sluice_once where visit like 't/%'")).toEqual([])
  })
)
