/** A migration's `store` function gets the whole old store, so it can rename, merge and derive keys. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { SqlClient } from "effect/sql"
import { CompensationFailed, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { compare } from "../../operate/deploy/compare.ts"
import { playWith } from "../../support/business.ts"
import { untyped } from "../../support/loose.ts"
import { minute, Office, options } from "../worker/office.ts"

const playWithoutServices = playWith(Layer.empty)

type Values = Readonly<Record<string, number>>

type Convert = (store: Values) => unknown

const define = (version: number, keys: ReadonlyArray<string>) =>
  Workflow.durable("Tab", { version: untyped<1>(version), timeout: Infinity })
    .failure(CompensationFailed)
    .store(
      untyped<{ total: typeof Schema.Int }>(Object.fromEntries(keys.map((key) => [key, Schema.Int]))),
      untyped<{ total: number }>(Object.fromEntries(keys.map((key) => [key, 0])))
    )
    .signal("Add", Schema.Struct({ key: Schema.String, amount: Schema.Int }))
    .signal("Next")
    .state("Open", Schema.Void, ["Tip"])
    .state("Tip", Schema.Void, ["Pay"])
    .state("Pay", Schema.Void, ["Paid"])
    .exit("Paid")
    .start("Open")

type Tab = ReturnType<typeof define>

const migrate = (from: Tab, to: Tab, convert: Convert) => ({
  from: from.graph,
  to: to.graph,
  cases: { store: ({ store }: { store: Values }) => convert(store) }
})

const addTo = (store: Workflow.Context<Tab, "Open">["store"], key: string, amount: number) =>
  store.update(untyped<"total">(key), (value) => value + amount)

/** Signals add to the store in `Open` and `Tip`. `Pay` fails if the bank is down. */
const implement = (Tab: Tab, isBankDown = false) =>
  Tab.implement({
    Open: Tab.wait("Open", {
      Add: ({ signal, stay, store }) => Effect.as(addTo(store, signal.key, signal.amount), stay()),
      Next: ({ to }) => to.Tip()
    }),
    Tip: Tab.wait("Tip", {
      Add: ({ signal, stay, store }) => Effect.as(addTo(store, signal.key, signal.amount), stay()),
      Next: ({ to }) => to.Pay()
    }),
    Pay: ({ to }) => (isBankDown ? Effect.die("The bank is down") : to.Paid())
  })

type Act = "start" | "next" | "retry" | "retry Open" | readonly [key: string, amount: number]

/** Runs one process, and returns the run as it then is. */
const serve = (Tab: Tab, migrations: ReadonlyArray<unknown>, acts: ReadonlyArray<Act>, isBankDown = false) =>
  Effect.gen(function* () {
    for (const act of acts) {
      if (act === "start") yield* Durable.start(Tab, undefined, { id: "t" })
      else if (act === "next") yield* Durable.signal(Tab, "t", { signal: "Next" })
      else if (act === "retry") yield* Durable.retry(Tab, "t")
      else if (act === "retry Open") yield* Durable.retry(Tab, "t", { visit: 0, repeat: true })
      else yield* Durable.signal(Tab, "t", { signal: "Add", payload: { key: act[0], amount: act[1] } })
      yield* Effect.sleep("1 second")
    }
    return yield* Durable.get(Tab, "t")
  }).pipe(Effect.provide(Durable.layer(implement(Tab, isBankDown), { migrations: untyped<[]>(migrations) })))

const V1 = define(1, ["total", "tip"])
const V2 = define(2, ["sum", "tip"])
const rename = migrate(V1, V2, ({ total }) => ({ sum: total }))
const begin = serve(V1, [], ["start", ["total", 700], ["tip", 50]])

it.live.each([
  ["renames a key", ["sum", "tip"], ({ total }) => ({ sum: total }), { sum: 700, tip: 50 }],
  ["merges two keys", ["sum"], ({ tip, total }) => ({ sum: total! + tip! }), { sum: 750 }],
  ["swaps two keys", ["total", "tip"], ({ tip, total }) => ({ total: tip, tip: total }), { total: 50, tip: 700 }],
  ["fills a new key", ["total", "tip", "fee"], () => ({ fee: 5 }), { total: 700, tip: 50, fee: 5 }],
  ["empties a key", ["total", "tip"], () => ({ tip: undefined }), { total: 700, tip: 0 }]
] satisfies ReadonlyArray<[string, Array<string>, Convert, Values]>)(
  "a migration that %s is applied once, and the other keys keep their values",
  ([, keys, convert, expected]) =>
    playWithoutServices(function* () {
      yield* begin
      const Next = define(2, keys)
      for (const acts of [[], ["next"], ["next"]] as const)
        expect((yield* serve(Next, [migrate(V1, Next, convert)], acts)).store).toEqual(expected)
    })
)

it.live("until its next transition, a run keeps its changes to a renamed key across restarts", () =>
  playWithoutServices(function* () {
    yield* begin
    yield* serve(V2, [rename], [["sum", 1]])
    yield* serve(V2, [rename], [["tip", 1]])
    expect((yield* serve(V2, [rename], [["sum", 1], "next"])).store).toEqual({ sum: 702, tip: 51 })
  })
)

it.live("a derived value is not derived again from a key that the new version has changed", () =>
  playWithoutServices(function* () {
    yield* begin
    const Next = define(2, ["total", "tip"])
    const migrations = [migrate(V1, Next, ({ tip, total }) => ({ total: total! + tip! }))]
    yield* serve(Next, migrations, [["tip", 1]])
    expect((yield* serve(Next, migrations, ["next"])).store).toEqual({ total: 750, tip: 51 })
  })
)

it.live("a second migration gets the whole store of a run that the first has not yet stored", () =>
  playWithoutServices(function* () {
    yield* begin
    yield* serve(V2, [rename], [["sum", 1]])
    const V3 = define(3, ["all"])
    const migrations = [rename, migrate(V2, V3, ({ sum, tip }) => ({ all: sum! + tip! }))]
    yield* serve(V3, migrations, [["all", 1000]])
    expect((yield* serve(V3, migrations, ["next"])).store).toEqual({ all: 1751 })
  })
)

it.live.each<readonly [Convert, string]>([
  [() => ({ total: 1 }), "has returned 'total', which is not a store key of that version"],
  [() => undefined, "must return an object"],
  [() => ({ sum: "many" }), "Expected"]
])("a wrong result blocks the run, which loses nothing: %s", ([convert, reason]) =>
  playWithoutServices(function* () {
    yield* begin
    expect((yield* serve(V2, [migrate(V1, V2, convert)], ["next"])).reason).toContain(reason)
    expect((yield* serve(V2, [rename], [["sum", 1]])).store).toEqual({ sum: 701, tip: 50 })
  })
)

it.each([
  [{ cells: { total: () => 1 } }, "`cells` has been replaced by one function for the whole store"],
  [{ store: { total: () => 1 } }, "`store` must be a function"],
  [{ store: async () => ({}) }, "the conversion of 'store'"]
])("in JavaScript, `migrate` rejects %o", (cases, message) => {
  expect(() => Durable.migrate(V1, untyped<never>(V2), untyped<never>(cases))).toThrow(message)
})

describe("a retry", () => {
  it.live("from a step of the old version gets that step's store, converted", () =>
    playWithoutServices(function* () {
      yield* serve(V1, [], ["start", ["total", 700], "next"])
      yield* serve(V2, [rename], [["sum", 1], "next"], true)
      yield* Effect.provide(
        Durable.retry(V2, "t", { visit: 1, repeat: true }),
        Durable.client(V2, { migrations: untyped<[]>([rename]) })
      )
      expect((yield* serve(V2, [rename], ["next"])).store).toEqual({ sum: 700, tip: 0 })
    })
  )
})

it.effect("a store change after `Durable.once` counts once, after a crash and a migration", () =>
  Effect.gen(function* () {
    const [office, sql] = [new Office(), yield* SqlClient.SqlClient]
    const Next = define(2, ["sum"])
    const merge = migrate(V1, Next, ({ tip, total }) => ({ sum: total! + tip! }))
    const process = (Tab: Tab, acts: Effect.Effect<unknown, unknown, Tab["prototype"]>) => {
      const isOld = Tab === V1
      const tab = Tab.implement({
        Open: Tab.task("Open", ({ store, to }) => Effect.as(addTo(store, isOld ? "tip" : "sum", 50), to.Tip())).undo(
          () => Effect.void
        ),
        Tip: (context) => {
          const book = Durable.once(({ to }: typeof context) => Effect.succeed(to.Pay()))
          const booked = Effect.tap(Effect.orDie(book(context)), addTo(context.store, isOld ? "total" : "sum", 700))
          return Effect.tap(booked, isOld ? Effect.never : Effect.void)
        },
        Pay: ({ to }) => to.Paid()
      })
      const worker = Durable.layer(tab, { ...options, migrations: untyped<[]>(isOld ? [] : [merge]) })
      const acting = Effect.andThen(Effect.andThen(acts, minute), Durable.get(Tab, "t"))
      return office.process(Layer.provide(worker, Layer.succeed(SqlClient.SqlClient, sql)), acting, "crash")
    }
    yield* process(V1, Durable.start(V1, undefined, { id: "t" }))
    const run = yield* process(Next, Effect.void)
    expect(run).toMatchObject({ status: "done", store: { sum: 750 } })
  }).pipe(Effect.provide(SqliteJournal.sqlClient({ filename: ":memory:" })))
)

describe("the deploy check", () => {
  const check = (convert: Convert) => {
    const { problems, warnings } = compare(implement(V1), implement(V2), untyped<[]>([migrate(V1, V2, convert)]))
    return [problems, warnings].map((findings) => findings.map(({ kind, name }) => `${kind} ${name}`))
  }

  it("passes a rename without a warning", () => {
    expect(check(({ total }) => ({ sum: total }))).toEqual([[], []])
  })

  it("warns of a removed key that the function does not read", () => {
    expect(check(() => ({ sum: 0 }))).toEqual([[], ["cell total"]])
  })

  it("blames a failing function on the store alone", () => {
    expect(check(({ total }) => ({ sum: String(total) }))[0]).toEqual(["cell total"])
    expect(check(() => ({ summ: 0 }))[0]).toEqual(["cell total", "cell tip"])
  })
})
