/** Whoever reads a stored value, and whichever library describes it, never gets it without a renamed field. */
import { describe, expect, it } from "@effect/vitest"
import { type } from "arktype"
import { Effect, Layer, Redacted, Schema, Stream } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as v from "valibot"
import * as z from "zod"
import * as zm from "zod/mini"
import { z as z3 } from "zod/v3"
import { abruptly, boot, playWith } from "../../support/business.ts"
import { untyped } from "../../support/loose.ts"
import { book, Ledger } from "../worker/once/ledger.ts"

const playWithoutServices = playWith(Layer.empty)

type Names = ReadonlyArray<string>

const optional = <S>(names: Names, schema: S) => Object.fromEntries(names.map((name) => [name, schema]))
const effectCart = (names: Names) =>
  Schema.Struct({ cents: Schema.Int, ...optional(names, Schema.optional(Schema.Int)) })
const zodCart = (names: Names) => z.object({ cents: z.int(), ...optional(names, z.int().optional()) })
const zod3Cart = (names: Names) => z3.object({ cents: z3.number(), ...optional(names, z3.number().optional()) })
const cart = untyped<never>({ cents: 100, discount: 40 })

const lost = expect.stringMatching(/would lose the field '[\d.]*discount'/)
const minute = Effect.sleep("1 minute")

const defectOf = <A, E, R>(effect: Effect.Effect<A, E, R>) =>
  Effect.catchDefect(effect, (defect) => Effect.succeed(String(defect)))

describe("schemas whose JSON Schema lacks their fields", () => {
  const deploy = (schema: unknown, input: unknown) => {
    class Bill extends Workflow.durable("Bill", { timeout: "1 day" })
      .signal("Pay")
      .state("Open", untyped<Schema.Codec<unknown>>(schema), ["Paid"])
      .exit("Paid")
      .start("Open") {}
    const bill = Bill.implement({ Open: Bill.wait("Open", { Pay: ({ to }) => to.Paid() }) })
    const acting =
      input === undefined ? Durable.signal(Bill, "b", { signal: "Pay" }) : Durable.start(Bill, input, { id: "b" })
    const reading = Effect.delay(Durable.get(Bill, "b"), "1 minute")
    return Effect.provide(Effect.andThen(Effect.ignore(acting), reading), Durable.layer(bill))
  }
  const zodMap = (names: Names) =>
    z.codec(z.array(z.any()), z.map(z.string(), zodCart(names)), {
      decode: (entries) => new Map(entries),
      encode: (map) => [...map]
    })
  const zodSet = (names: Names) =>
    z.codec(z.string(), z.set(zodCart(names)), {
      decode: (json) => new Set(JSON.parse(json)),
      encode: (set) => JSON.stringify([...set])
    })
  const zod3Tree = (names: Names) => {
    const Tree: z3.ZodTypeAny = zod3Cart(names).extend({ next: z3.lazy(() => Tree).optional() })
    return Tree
  }

  describe.each<readonly [string, (names: Names) => unknown, unknown]>([
    ["Zod 3", zod3Cart, cart],
    ["a transform of Zod 3", (names) => zod3Cart(names).transform((cart) => cart), cart],
    ["a recursive schema of Zod 3", zod3Tree, { cents: 1, next: { cents: 2, next: cart } }],
    ["`zod/mini`", (names) => zm.object({ cents: zm.int(), ...optional(names, zm.optional(zm.int())) }), cart],
    ["Valibot", (names) => v.object({ cents: v.number(), ...optional(names, v.optional(v.number())) }), cart],
    ["ArkType", (names) => type({ cents: "number", ...optional(names, "number?" as const) }), cart],
    ["`z.map`", zodMap, new Map([["1", cart]])],
    ["`z.set`", zodSet, new Set([cart])]
  ])("%s", (_, schema, value) => {
    it.live("a rename blocks the run, until a revert", () =>
      playWithoutServices(function* () {
        yield* deploy(schema(["discount"]), value)
        const blocked = yield* deploy(schema(["discountCents"]), undefined)
        expect(blocked).toMatchObject({
          status: "blocked",
          reason: expect.stringMatching(/lose the field '.*discount'/)
        })
        expect(yield* deploy(schema(["discount"]), undefined)).toMatchObject({ status: "done", input: value })
      })
    )

    it.live("a removal blocks nothing", () =>
      playWithoutServices(function* () {
        yield* deploy(schema(["discount"]), value)
        expect(yield* deploy(schema([]), undefined)).toMatchObject({ status: "done" })
      })
    )
  })

  it.live("moving from Zod 3 to Zod 4 blocks a run only if the same deploy renames its field", () =>
    playWithoutServices(function* () {
      yield* deploy(zod3Cart(["discount"]), cart)
      expect(yield* deploy(zodCart(["discountCents"]), undefined)).toMatchObject({ status: "blocked", reason: lost })
      expect(yield* deploy(zodCart(["discount"]), undefined)).toMatchObject({ status: "done" })
    })
  )
})

describe("what a run has handed out", () => {
  const release = (...names: Names) => {
    const Cart = effectCart(names)
    class Quote extends Workflow.durable("Quote", { timeout: "1 day" })
      .signal("Ask", Schema.Void, { reply: Cart })
      .event("Priced", Cart, { keep: true })
      .event("Offered", Cart, { keep: "all" })
      .state("Price", Schema.Void, ["Open"])
      .state("Open", Schema.Void, ["Quoted"])
      .exit("Quoted", Cart)
      .start("Price") {}
    const quote = Quote.implement({
      Price: ({ emit, to }) => Effect.as(Effect.andThen(emit.Priced(cart), emit.Offered(cart)), to.Open()),
      Open: Quote.wait("Open", { Ask: ({ to }) => to.Quoted(cart).reply(cart) })
    })
    const ask = Durable.signal(Quote, "q", { signal: "Ask", id: "first" })
    const finish = Effect.all([Durable.start(Quote, undefined, { id: "q" }), minute, ask, minute])
    const read = Effect.all({
      reply: defectOf(ask),
      outcome: defectOf(Durable.wait(Quote, "q")),
      run: Durable.get(Quote, "q"),
      listed: Durable.list(Quote),
      history: Durable.history(Quote, "q"),
      stream: Stream.runCollect(Durable.stream(Quote, "q"))
    })
    return { Quote, layer: Durable.layer(quote), finish, read }
  }

  it.live.each(["worker", "client"])("a %s returns no reply, outcome or event without its renamed field", (kind) =>
    playWithoutServices(function* () {
      const [before, after] = [release("discount"), release("discountCents")]
      yield* Effect.provide(before.finish, before.layer)
      const found = yield* Effect.provide(after.read, kind === "worker" ? after.layer : Durable.client(after.Quote))
      const unread = { state: undefined, stored: { state: "Quoted" } }
      expect(found).toMatchObject({ reply: lost, outcome: lost, listed: [unread], history: [{}, {}, unread] })
      expect(found.reply).toContain("The run has handled the signal")
      expect(found.outcome).toContain("Run 'q' has ended, so no migration converts it")
      expect(found.run).toMatchObject({ state: undefined, stored: { payload: cart } })
      expect([found.run.outcome, found.run.events]).toEqual([undefined, {}])
      expect(found.stream).toContainEqual(expect.objectContaining({ stored: { event: "Offered", payload: cart } }))

      const reverted = yield* Effect.provide(before.read, before.layer)
      expect(reverted).toMatchObject({ reply: cart, outcome: { payload: cart }, run: { events: { Priced: cart } } })
    })
  )

  it.live("everything stays readable after a removal", () =>
    playWithoutServices(function* () {
      const [before, after, rest] = [release("discount"), release(), { cents: 100 }]
      yield* Effect.provide(before.finish, before.layer)
      const { outcome, reply, run } = yield* Effect.provide(after.read, after.layer)
      expect([reply, outcome, run.events]).toEqual([rest, { _tag: "Quoted", payload: rest }, { Priced: rest }])
    })
  )

  it.live("the history does not show a secret that a deploy has replaced with another field", () =>
    playWithoutServices(function* () {
      const historyWith = (fields: Schema.Struct.Fields, input?: unknown) => {
        class Login extends Workflow.durable("Login", { timeout: "1 day" })
          .state("Check", untyped<Schema.Codec<unknown>>(Schema.Struct(fields)), ["Done"])
          .exit("Done")
          .start("Check") {}
        const starting = input === undefined ? Effect.void : Durable.start(Login, input, { id: "l" })
        const reading = Effect.andThen(starting, Effect.delay(Durable.history(Login, "l"), "1 minute"))
        return Effect.provide(reading, Durable.layer(Login.implement({ Check: ({ to }) => to.Done() })))
      }
      yield* historyWith({ password: Schema.RedactedFromValue(Schema.String) }, { password: Redacted.make("hunter2") })
      const [first] = yield* historyWith({ user: Schema.optional(Schema.String) })
      expect(first).toMatchObject({ state: undefined, stored: { payload: "<redacted>" } })
    })
  )
})

it.live("a reply of `Durable.once` that a crash has kept from its sender blocks the run", () =>
  playWithoutServices(function* () {
    const ledger = new Ledger()
    const release = (name: string, afterCommit: Effect.Effect<void>) => {
      class Till extends Workflow.durable("Till", { timeout: "1 day" })
        .signal("Buy", Schema.Void, { reply: effectCart([name]) })
        .state("Open", Schema.Void, ["Closed"])
        .exit("Closed")
        .start("Open") {}
      const till = Till.implement({
        Open: Till.wait("Open", {
          Buy: (context) => {
            const buy = Durable.once(({ to }: typeof context) => Effect.as(book("sale"), to.Closed().reply(cart)))
            return Effect.tap(buy(context), afterCommit)
          }
        })
      })
      return { Till, layer: Layer.provide(Durable.layer(till, abruptly), ledger.layer) }
    }
    const [before, after] = [release("discount", Effect.never), release("discountCents", Effect.void)]
    const stop = yield* boot(before.layer)
    const buying = Effect.andThen(
      Durable.start(before.Till, undefined, { id: "t" }),
      Effect.delay(Durable.signal(before.Till, "t", { signal: "Buy", id: "first" }), "1 second")
    )
    yield* Effect.provide(Effect.timeoutOption(buying, "1 minute"), Durable.client(before.Till))
    yield* stop
    const run = yield* Effect.provide(Effect.delay(Durable.get(after.Till, "t"), "1 minute"), after.layer)
    expect([run, ledger.booked]).toMatchObject([{ status: "blocked", reason: lost }, ["sale"]])
  })
)

describe.each([
  ["an optional", Schema.optional(Schema.Int)],
  ["a required", Schema.Int]
])("%s field of a declared failure", (_, field) => {
  const deploy = (names: Names, caught: Array<unknown>, catchMinutes: number) => {
    class Declined extends Schema.TaggedError<Declined>()("Declined", optional(names, field)) {}
    class Order extends Workflow.durable("Order", { timeout: "1 day" })
      .failure(Declined)
      .state("Charge", Schema.Void, ["Done"])
      .exit("Done")
      .start("Charge") {}
    const order = Order.implement({
      Charge: Order.task("Charge", () => Effect.fail(new Declined(untyped<never>({ discount: 40 })))).catch(
        ({ error, to }) =>
          Effect.delay(
            Effect.sync(() => {
              caught.push(Object(error).discount)
              return to.Done()
            }),
            `${catchMinutes} minutes`
          )
      )
    })
    const starting = Effect.andThen(Durable.start(Order, undefined, { id: "o" }), minute)
    return Effect.provide(
      Effect.andThen(starting, Durable.get(Order, "o")),
      Durable.layer(order, { shutdownTimeout: 0 })
    )
  }

  it.live("a rename blocks the run instead of hiding the field from its catch", () =>
    playWithoutServices(function* () {
      const caught: Array<unknown> = []
      yield* deploy(["discount"], caught, 10)
      expect(yield* deploy(["discountCents"], caught, 0)).toMatchObject({ status: "blocked", reason: lost })
      expect([yield* deploy(["discount"], caught, 0), caught]).toMatchObject([{ status: "done" }, [40]])
    })
  )

  it.live("a removal blocks nothing", () =>
    playWithoutServices(function* () {
      yield* deploy(["discount"], [], 10)
      expect(yield* deploy([], [], 0)).toMatchObject({ status: "done" })
    })
  )
})
