/** A deploy that renames stored data without a new version blocks the runs that have such data. A removal blocks none. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Option, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as z from "zod"
import { checkRuns } from "../../../src/durable/versions/checkRuns.ts"
import { getWorkflowParts } from "../../../src/operate/cli/shadowedHandlers.ts"
import { boot, connectTo, playWith } from "../../support/business.ts"
import { untyped } from "../../support/loose.ts"

const playWithoutServices = playWith(Layer.empty)

type Names = ReadonlyArray<string>

const optional = <S>(names: Names, schema: S) => Object.fromEntries(names.map((name) => [name, schema]))
const effectCart = (names: Names) =>
  Schema.Struct({ cents: Schema.Int, ...optional(names, Schema.optional(Schema.Int)) })
const zodCart = (names: Names) => z.object({ cents: z.int(), ...optional(names, z.int().optional()) })
const cart = { cents: 100, discount: 40 }

type Spot = "input" | "payload" | "store" | "signal" | "branch" | "item" | "step"

interface Bills {
  readonly spot: Spot
  readonly schema: (names: Names) => unknown
  readonly value: unknown
}

/**
 * A bill holds `value` in one spot while it spends ten minutes in `Open`. It then rolls back, and `seen` gets the value
 * that it has read. Only that spot's schema changes from one deploy to the next.
 */
const billing = ({ schema, spot, value }: Bills) => {
  const seen: Array<unknown> = []
  const use = (spots: Partial<Record<Spot, unknown>>) => spot in spots && seen.push(spots[spot])
  const release = (names: Names, version = 1) => {
    const at = (here: Spot) => untyped<Schema.Codec<unknown>>(here === spot ? schema(names) : Schema.Null)
    const valueAt = (here: Spot) => (here === spot ? value : null)
    class Bill extends Workflow.durable("Bill", { timeout: "1 day", version })
      .store({ kept: at("store") })
      .signal("Note", at("signal"), { early: "keep" })
      .state("Begin", Schema.Void, ["Charge"])
      .state("First", at("input"), ["Begin"])
      .state("Charge", Schema.Void, ["Charged"])
      .state("Charged", at("step"), ["Open"])
      .state("Open", at("payload"), ["Read"])
      .state("Read", Schema.Void, ["Refunded"])
      .exit("Refunded", Schema.Void, { rollback: true })
      .start("First") {}
    const wait = (result: unknown) => Effect.as(Effect.sleep("10 minutes"), result)
    const items = Bill.forEach(
      "Open",
      () => ["price", "wait"],
      ({ item }) => (item === "price" ? Effect.succeed(value) : wait(value)),
      { name: ({ item }) => item }
    )
      .journal(at("item"))
      .join(Join.all, ({ results, to }) => {
        use({ item: results[0] })
        return to.Read()
      })
    const branches = Bill.split("Open", { price: () => Effect.succeed(valueAt("branch")), wait: () => wait(null) })
      .journal({ price: at("branch") })
      .join(Join.all, ({ payload, results, to }) => {
        use({ payload, branch: results.price })
        return to.Read()
      })
    const bill = Bill.implement({
      First: ({ to }) => to.Begin(),
      Begin: ({ store, to }) => Effect.as(store.set("kept", valueAt("store")), to.Charge()),
      Charge: Bill.task("Charge", ({ to }) => to.Charged(valueAt("step"))).undo(({ result }) =>
        Effect.sync(() => result && use({ step: result.payload }))
      ),
      Charged: ({ to }) => to.Open(valueAt("payload")),
      Open: spot === "item" ? untyped<typeof branches>(items) : branches,
      Read: Bill.wait("Read", {
        *Note({ input, signal, store, to }) {
          use({ input, signal, store: yield* Effect.orDie(store.get("kept")) })
          return to.Refunded()
        }
      })
    })
    const start = Effect.andThen(
      Durable.start(Bill, valueAt("input"), { id: "b" }),
      Durable.signal(Bill, "b", { signal: "Note", payload: valueAt("signal") })
    )
    return { Bill, bill, start }
  }
  type Release = ReturnType<typeof release>
  const asClient = <A, E>({ Bill }: Release, effect: Effect.Effect<A, E, Release["Bill"]["prototype"]>) =>
    Effect.provide(effect, Durable.client(Bill))
  /** Runs a worker for some minutes, and returns the run as it then is. */
  const deploy = Effect.fnUntraced(function* (code: Release, minutes: number, migrations: ReadonlyArray<unknown> = []) {
    const stop = yield* boot(Durable.layer(code.bill, { shutdownTimeout: 0, migrations: untyped<[]>(migrations) }))
    yield* Effect.delay(stop, `${minutes} minutes`)
    return yield* asClient(code, Durable.get(code.Bill, "b"))
  })
  const begin = (code: Release) => Effect.andThen(asClient(code, code.start), deploy(code, 1))
  const predict = ({ bill }: Release) =>
    Effect.flatMap(Durable.Journal, (journal) =>
      checkRuns(journal, [
        { graph: bill.graph, specs: Option.getOrThrow(getWorkflowParts(bill)).specs, migrations: [] }
      ])
    ).pipe(Effect.map(({ stranded }) => stranded.map(({ only, problem }) => ({ only, problem }))))
  return { seen, release, asClient, deploy, begin, predict }
}

const lost = (path: string) => expect.stringContaining(`would lose the field '${path}'`)

const expectBlockedUntilRevert = (bills: Bills, path: string) =>
  playWithoutServices(function* () {
    const { begin, deploy, predict, release, seen } = billing(bills)
    const [before, after] = [release(["discount"]), release(["discountCents"])]
    yield* begin(before)
    expect(yield* predict(after)).toEqual([{ problem: lost(path) }])
    for (const _process of ["first", "second"])
      expect(yield* deploy(after, 15)).toMatchObject({ status: "blocked", reason: lost(path) })
    expect(yield* predict(after)).toEqual([{ problem: lost(path) }])
    expect(yield* predict(before)).toEqual([])
    expect(yield* deploy(before, 15)).toMatchObject({ status: "undone" })
    expect(seen).toEqual([bills.value])
  })

describe.each([
  { library: "Effect", schema: effectCart },
  { library: "Zod", schema: zodCart }
])("with $library", ({ schema }) => {
  const spots = ["input", "payload", "store", "signal", "branch", "item"] as const

  it.live.each(spots)("a renamed field of the %s blocks the run in every process, until a revert", (spot) =>
    expectBlockedUntilRevert({ spot, schema, value: cart }, "discount")
  )

  it.live.each([...spots, "step"] as const)(
    "a removed field of the %s blocks nothing, even if a later deploy adds one",
    (spot) =>
      playWithoutServices(function* () {
        const { begin, deploy, predict, release, seen } = billing({ spot, schema, value: cart })
        yield* begin(release(["discount"]))
        expect(yield* predict(release([]))).toEqual([])
        yield* deploy(release([]), 1)
        expect(yield* deploy(release(["note"]), 15)).toMatchObject({ status: "undone" })
        expect(seen).toEqual([{ cents: 100 }])
      })
  )

  it.live("a compensation never gets a payload without its renamed field, and can be repeated after a revert", () =>
    playWithoutServices(function* () {
      const { asClient, begin, deploy, predict, release, seen } = billing({ spot: "step", schema, value: cart })
      const [before, after] = [release(["discount"]), release(["discountCents"])]
      yield* begin(before)
      expect(yield* predict(after)).toEqual([{ only: "rollback", problem: lost("discount") }])
      expect(yield* deploy(after, 60)).toMatchObject({ status: "failed", reason: lost("discount") })
      yield* asClient(before, Durable.undoAgain(before.Bill, "b"))
      yield* deploy(before, 1)
      expect(seen).toEqual([cart])
    })
  )
})

const zodTree = (names: Names) => {
  const Tree: z.ZodType = zodCart(names).extend({ children: z.array(z.lazy(() => Tree)) })
  return Tree
}

const effectTree = (names: Names) => {
  const Tree: Schema.Codec<unknown> = Schema.Struct({
    ...effectCart(names).fields,
    children: Schema.Array(Schema.suspend(() => Tree))
  })
  return Tree
}

const tree = { cents: 1, children: [{ ...cart, children: [] }] }

it.live.each([
  ["a list", (names: Names) => z.object({ lines: z.array(zodCart(names)) }), { lines: [cart] }, "lines.0.discount"],
  ["a record", (names: Names) => z.record(z.string(), zodCart(names)), { ada: cart }, "ada.discount"],
  ["a tuple", (names: Names) => Schema.Tuple([Schema.Int, effectCart(names)]), [1, cart], "1.discount"],
  ["a map", (names: Names) => Schema.ReadonlyMap(Schema.Int, effectCart(names)), new Map([[1, cart]]), "0.1.discount"],
  ["a JSON string", (names: Names) => Schema.fromJsonString(effectCart(names)), cart, "discount"],
  ["a recursive Zod schema", zodTree, tree, "children.0.discount"],
  ["a recursive Effect schema", effectTree, tree, "children.0.discount"],
  [
    "one of two objects that have it",
    (names: Names) => z.object({ first: zodCart(["discount"]), second: zodCart(names) }),
    { first: cart, second: cart },
    "second.discount"
  ],
  [
    "one of two union members that have it",
    (names: Names) =>
      z.discriminatedUnion("by", [
        zodCart(["discount"]).extend({ by: z.literal("card") }),
        zodCart(names).extend({ by: z.literal("cash") })
      ]),
    { ...cart, by: "cash" },
    "discount"
  ],
  [
    "an object, by moving it into a new one",
    ([name]: Names) =>
      name === "discount" ? zodCart([name]) : zodCart([]).extend({ terms: zodCart(["discount"]).optional() }),
    cart,
    "discount"
  ]
] as const)("renaming a field in %s blocks the run", ([, schema, value, path]) =>
  expectBlockedUntilRevert({ spot: "payload", schema, value }, path)
)

const payloads: Bills = { spot: "payload", schema: effectCart, value: cart }

it.live.each([{ cents: 100 }, { cents: 100, discount: undefined }])(
  "a rename does not block a run without the field: %o",
  (value) =>
    playWithoutServices(function* () {
      const { begin, deploy, release } = billing({ ...payloads, value })
      yield* begin(release(["discount"]))
      expect(yield* deploy(release(["discountCents"]), 15)).toMatchObject({ status: "undone" })
    })
)

it.live("reverting a rename blocks the runs that have the new name", () =>
  playWithoutServices(function* () {
    const { begin, deploy, release } = billing({ ...payloads, value: { cents: 100, discountCents: 40 } })
    const stop = yield* boot(Durable.layer(release(["discount"]).bill))
    yield* Effect.delay(stop, "1 second")
    yield* begin(release(["discountCents"]))
    expect(yield* deploy(release(["discount"]), 1)).toMatchObject({ status: "blocked", reason: lost("discountCents") })
    expect(yield* deploy(release(["discount", "discountCents"]), 15)).toMatchObject({ status: "undone" })
  })
)

it.live("a name that has been restored can be removed later", () =>
  playWithoutServices(function* () {
    const { begin, deploy, release } = billing(payloads)
    yield* begin(release(["discount"]))
    yield* deploy(release(["note"]), 1)
    yield* deploy(release(["note", "discount"]), 1)
    expect(yield* deploy(release(["note"]), 15)).toMatchObject({ status: "undone" })
  })
)

it.live("a new version frees the run only if its migration's old definition has the field", () =>
  playWithoutServices(function* () {
    const { begin, deploy, release, seen } = billing(payloads)
    const [before, renamed, next] = [release(["discount"]), release(["discountCents"]), release(["discountCents"], 2)]
    const from = ({ Bill }: typeof before) => {
      const Open = ({ payload }: { payload: typeof cart }) => ({
        _tag: "Open",
        payload: { cents: 100, discountCents: payload.discount }
      })
      return [{ from: Bill.graph, to: next.Bill.graph, cases: { states: { Open } } }]
    }
    yield* begin(before)
    yield* deploy(renamed, 1)
    const { reason } = yield* deploy(next, 1, from(renamed))
    expect(reason).toContain("The migration from version 1 would lose the field 'discount'")
    expect(yield* deploy(next, 15, from(before))).toMatchObject({ status: "undone" })
    expect(seen).toEqual([{ cents: 100, discountCents: 40 }])
  })
)

describe("store keys", () => {
  const release = (...keys: Names) => {
    class Tab extends Workflow.durable("Tab", { timeout: "1 day" })
      .store(
        untyped<{ total: typeof Schema.Int }>(optional(keys, Schema.Int)),
        untyped<{ total: number }>(optional(keys, 0))
      )
      .state("Add", Schema.Void, ["Open"])
      .state("Open", Schema.Void, ["Closed"])
      .exit("Closed", Schema.Int)
      .start("Add") {}
    const key = untyped<"total">(keys[0])
    const tab = Tab.implement({
      Add: ({ store, to }) => Effect.as(store.set(key, 700), to.Open.after("90 seconds")),
      Open: ({ store, to }) => Effect.map(store.get(key), to.Closed)
    })
    const starting = Effect.andThen(Durable.start(Tab, undefined, { id: "t" }), Effect.sleep("1 minute"))
    return Effect.provide(Effect.andThen(starting, Durable.get(Tab, "t")), Durable.layer(tab))
  }

  it.live("a renamed key blocks the run in every process, until a revert", () =>
    playWithoutServices(function* () {
      yield* release("total")
      for (const _process of ["first", "second"])
        expect((yield* release("sum")).reason).toContain("would lose the value of store key 'total'")
      expect((yield* release("total")).outcome?.payload).toBe(700)
    })
  )

  it.live("a removed key blocks nothing", () =>
    playWithoutServices(function* () {
      yield* release("total", "visits")
      expect((yield* release("total")).outcome?.payload).toBe(700)
    })
  )
})

describe("data that reaches a run later", () => {
  const release = (name: string) => {
    const seen: Array<unknown> = []
    class Quote extends Workflow.durable("Quote", { timeout: "1 day" })
      .signal("Offer", effectCart([name]), { early: "keep" })
      .state("Think", Schema.Void, ["Ask"])
      .state("Ask", Schema.Void, ["Quoted"])
      .exit("Quoted", effectCart([name]))
      .start("Think") {}
    class Order extends Workflow.durable("Order", { timeout: "2 days" })
      .state("Price", Schema.Void, ["Done"])
      .exit("Done")
      .start("Price") {}
    const quote = Quote.implement({
      Think: ({ to }) => Effect.as(Effect.sleep("1 minute"), to.Ask()),
      Ask: Quote.wait("Ask", { Offer: ({ signal, to }) => to.Quoted(signal) })
    })
    const order = Order.implement({
      Price: Workflow.call(Quote, () => undefined, {
        Quoted: ({ result, to }) => {
          seen.push(result)
          return to.Done()
        }
      })
    })
    return { Quote, Order, quote, order, seen }
  }
  const [before, after] = [release("discount"), release("discountCents")]
  const offer = (id: string) => Durable.signal(before.Quote, id, { signal: "Offer", payload: cart })
  const briefly = Effect.sleep("5 minutes")

  it.live("an old process's signal to an executing run is set aside, and delivered after a revert", () =>
    playWithoutServices(function* ({ memory, warnings }) {
      yield* Effect.provide(briefly, Durable.layer(before.quote))
      const oldClient = Layer.provide(Durable.client(before.Quote), Layer.succeed(Durable.Journal, connectTo(memory)))
      yield* Effect.gen(function* () {
        yield* Durable.start(after.Quote, undefined, { id: "q" })
        yield* Effect.delay(Effect.provide(offer("q"), oldClient), "30 seconds")
        yield* briefly
      }).pipe(Effect.provide(Durable.layer(after.quote)))
      expect(warnings).toContainEqual(expect.stringMatching(/set aside: The code would lose the field 'discount'/))
      const outcome = yield* Effect.provide(Durable.wait(before.Quote, "q"), Durable.layer(before.quote))
      expect(outcome.payload).toEqual(cart)
    })
  )

  it.live("a parent never gets its child's outcome without a renamed field, even from a client", () =>
    playWithoutServices(function* () {
      const parent = ({ Quote, order }: typeof before) =>
        Layer.provideMerge(Durable.layer(order), Durable.client(Quote))
      yield* Effect.provide(
        Effect.andThen(Durable.start(before.Order, undefined, { id: "o" }), briefly),
        parent(before)
      )
      yield* Effect.gen(function* () {
        const [child] = yield* Durable.list(before.Quote)
        yield* Effect.andThen(offer(child!.id), briefly)
      }).pipe(Effect.provide(Durable.layer(before.quote)))
      const run = yield* Effect.provide(Effect.andThen(briefly, Durable.get(after.Order, "o")), parent(after))
      expect(run).toMatchObject({ status: "blocked", reason: lost("discount") })
      yield* Effect.provide(Effect.andThen(Durable.retry(before.Order, "o"), briefly), parent(before))
      expect([before.seen, after.seen]).toEqual([[cart], []])
      expect(yield* Effect.provide(Durable.list(before.Quote), parent(before))).toHaveLength(1)
    })
  )
})
