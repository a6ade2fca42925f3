// A package of activities. The cases use it both from this source and from its declaration file.
import { Context, Data, Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import type { Activity, Split } from "sluice/types"
import * as z from "zod"

export class Down extends Data.TaggedError("Down") {}
export class Depot extends Context.Service<Depot, { hold(sku: string): Effect.Effect<string, Down> }>()("Depot") {}
export class Audit extends Context.Service<Audit, { readonly record: Effect.Effect<void> }>()("Audit") {}

export const hold = Workflow.activity((sku: string) => Depot.use((depot) => depot.hold(sku)), Schema.String)
export const reserve = hold.policy((work) => work.retry({ times: 3 })).undo(() => Audit.use((audit) => audit.record))
export const ping = Workflow.activity(async () => {}, z.void())

// Literals and tuples keep their types in plain functions, async functions and generators.
const Plan = z.object({
  tier: z.enum(["free", "pro"]),
  seats: z.array(z.literal(1)),
  pair: z.tuple([z.int(), z.string()])
})
const Tier = Schema.Struct({ tier: Schema.Literals(["free", "pro"]) })
Workflow.activity((id: string) => ({ tier: "pro", seats: [1], pair: [1, id] }), Plan)
Workflow.activity(async (_: string, { run }) => ({ tier: "pro", seats: [], pair: [1, run.id] }), Plan)
Workflow.activity(async (seats: number) => (seats > 1 ? "pro" : "free"), z.enum(["free", "pro"]))
Workflow.activity(() => "pro", z.enum(["free", "pro"]))
Workflow.activity(async () => [{ tier: "pro" }], Schema.Array(Tier))
Workflow.activity(() => Effect.succeed({ tier: "pro" as const }), Tier)
Workflow.activity((text: string): unknown => JSON.parse(text), Schema.Unknown)
Workflow.activity(async (url: string) => (await fetch(url)).json(), Tier)
Workflow.activity(() => new Promise<void>((resolve) => resolve()), z.void())
export const tier = Workflow.activity(function* (sku: string) {
  yield* (yield* Depot).hold(sku)
  return { tier: "pro" }
}, Tier)
tier.policy((work) => work.catch(() => ({ tier: "free" as const })))

// The hint for literals does not leak into the types that the compiler infers.
type Holding = Activity<string, string, Down, Depot>
const holdSku = (sku: string) => Depot.use((depot) => depot.hold(sku))
const forms = [
  Workflow.activity(function* (sku: string) {
    return yield* holdSku(sku).pipe(Effect.catchTag("Down", () => holdSku("spare")))
  }, z.string()),
  Workflow.activity(
    (sku: string) =>
      Effect.gen(function* () {
        return yield* holdSku(sku)
      }),
    z.string()
  ),
  Workflow.activity(
    Effect.fn(function* (sku: string) {
      return yield* holdSku(sku)
    }),
    z.string()
  ),
  Workflow.activity(
    Effect.fn("hold")(function* (sku: string, { run }) {
      return yield* holdSku(sku + run.id)
    }),
    z.string()
  ),
  Workflow.activity((sku: string) => holdSku(sku).pipe(Effect.catchTag("Down", () => holdSku("spare"))), z.string()),
  Workflow.activity((sku: string) => Effect.tryPromise({ try: async () => sku, catch: () => new Down() }), z.string()),
  Workflow.activity((sku: string) => (sku === "" ? Effect.fail(new Down()) : Effect.succeed(sku)), z.string())
] as const
forms satisfies ReadonlyArray<Holding>
Workflow.activity((url: string) => fetch(url).then(({ status }) => status), z.int())
Workflow.activity(async (prices: Array<number>) => prices.reduce((sum, price) => sum + price, 0), z.int())

export const wrap = <I, A, E, R>(work: (input: I) => Effect.Effect<A, E, R>, result: Schema.Codec<A, unknown>) =>
  Workflow.activity(work, result)
export const wrapAsync = <I, A>(work: (input: I) => Promise<A>, result: z.ZodType<A>) => Workflow.activity(work, result)
export const limit = <I, A, E, R>(activity: Activity<I, A, E, R>) => activity.policy((work) => work.timeout("1 second"))
export const insert = <Row>(save: (row: Row, key: string) => Promise<string>) =>
  Workflow.activity((row: Row, { run }) => save(row, run.idempotencyKey), z.string()).undo(({ input, run }) =>
    save(input, run.workKey)
  )

export class Cart extends Workflow.durable("Cart", { timeout: "1 day" })
  .signal("Go", Schema.Int)
  .state("Place", Schema.Struct({ sku: Schema.String }), ["Pay"])
  .state("Pay", Schema.String, ["Paid"])
  .exit("Paid")
  .start("Place") {}

export const lamp = reserve.with(() => "lamp")
export const bySku = reserve.with(({ payload }: { payload: { sku: string } }) => payload.sku)
export const placing = Workflow.perform(Cart, "Place", { id: reserve.with(({ payload }) => payload.sku) })
export const Place = placing.join(Join.all, ({ results, to }) => to.Pay(results.id))
export const cart = Cart.implement({ Place, Pay: ({ to }) => to.Paid() })

export const placeWith = <E, R>(activity: Activity<string, string, E, R>) =>
  Workflow.perform(Cart, "Place", { id: activity.with(({ payload }) => payload.sku) }).join(
    Join.all,
    ({ results, to }) => to.Pay(results.id)
  )

export const makeJob = <const Name extends string, Item>(
  name: Name,
  item: Schema.Codec<Item, unknown>,
  send: Activity<Item, string>
) => {
  const Job = Workflow.define(name).state("Send", item, ["Sent"]).exit("Sent", Schema.String).start("Send")
  return Job.implement({
    Send: Workflow.perform(Job, "Send", { id: send.with(({ payload }) => payload) }).join(Join.all, ({ results, to }) =>
      to.Sent(results.id)
    )
  })
}

Workflow.perform(
  Cart,
  "Place",
  {
    lamp,
    bySku,
    ping: ping.with(() => {}),
    child: Workflow.call(Cart, ({ payload }) => payload),
    go: Workflow.signal("Go"),
    name: ({ payload }) => payload.sku,
    call: ({ payload }) => payload.sku,
    *length({ payload }) {
      return yield* Effect.succeed(payload.sku.length)
    }
  },
  { concurrency: 1 }
)
  .policy({ lamp: (branch) => branch.catch(() => "none") })
  .undo({ ping: () => {} })
  .join(Join.all, ({ results, to }) => to.Pay(results.lamp.repeat(results.length + results.go)))

// A split can be written directly as a helper's argument.
const stored = (split: Split<typeof Cart, "Pay", { readonly id: Effect.Effect<string, Down, Depot> }>) =>
  split.journal({ id: Schema.String })
stored(Cart.split("Pay", { id: ({ payload }) => Depot.use((depot) => depot.hold(payload)) }))
stored(Workflow.perform(Cart, "Pay", { id: hold.with(({ payload }) => payload) }))
