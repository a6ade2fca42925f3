/** Working programs that a stricter check of stored values could reject. */
import { type } from "arktype"
import { Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as z from "zod"

const flag = Date.now() > 0

export class Sum extends Workflow.durable("Sum", { timeout: "1 day" })
  .state("Add", z.number(), ["Done"])
  .exit("Done", z.number())
  .start("Add") {}

// The type of each schema lacks `fee`, but the journal keeps it.
const a = () => ({ id: "a", fee: 1 })
const wide: z.ZodType<{ id: string }> = z.object({ id: z.string(), fee: z.number() })
Sum.split("Add", { a, b: a, c: a, d: a, e: a, f: a })
  .journal({
    a: z.looseObject({ id: z.string() }),
    b: z.unknown(),
    c: type({ id: "string" }),
    d: z.custom<{ id: string }>(),
    e: wide,
    f: Schema.Struct({})
  })
  .join(Join.all, ({ results, to }) => to.Done(Object.values(results).reduce((sum, { fee }) => sum + fee, 0)))

// The helper takes the whole type, but reads only a stored field.
declare const cheapest: (quotes: ReadonlyArray<{ id: string; fee: number }>) => number
Sum.forEach("Add", () => [1], a)
  .journal(z.object({ fee: z.number().nullable() }))
  .join(Join.all, ({ results, to }) => to.Done(cheapest(results)))

// A run in memory ignores `.journal`.
const Local = Workflow.define("Local").state("Add", z.void(), ["Done"]).exit("Done", z.number()).start("Add")
Local.split("Add", { a })
  .journal({ a: z.object({ id: z.string() }) })
  .join(Join.all, ({ results, to }) => to.Done(results.a.fee))

export const genericItems = <A>(schema: z.ZodType<A>, work: () => Promise<A>, size: (value: A) => number) =>
  Sum.forEach("Add", () => [1], work)
    .journal(schema)
    .join(Join.any, ({ results, to }) => to.Done(size(results.value)))
export const genericBranch = <A>(schema: z.ZodType<A>, work: () => Promise<A>) => {
  Sum.split("Add", { work }).journal({ work: schema })
}

// An optional branch fits its own schema.
Sum.split("Add", { price: () => 10, ...(flag && { premium: () => 2 }) })
  .journal({ price: z.number(), premium: z.number() })
  .join(Join.all, ({ results, to }) => to.Done(results.price + (results.premium ?? 0)))

// Initial values may be optional or generic.
export const genericStore = <A>(schema: z.ZodType<A>, first: A) => {
  Workflow.define("Cart").store({ it: schema }, { it: first })
}
const settings: { limit?: number } = {}
Workflow.define("Cart").store({ limit: z.number() }, settings)
Workflow.define("Cart").store({ coupon: z.string().optional() }, { coupon: undefined })

// `modify` keeps literals, as `update` does.
export class Seat extends Workflow.define("Seat")
  .store({ seat: z.object({ row: z.number(), status: z.enum(["free", "taken"]) }), mode: z.enum(["on", "off"]) })
  .state("Take", z.void(), ["Done"])
  .exit("Done", z.number())
  .start("Take") {}
Seat.task("Take", async ({ store, to }) =>
  to.Done(await store.modify("seat", (seat) => [seat.row, { ...seat, status: "taken" }]))
)
Seat.task("Take", function* ({ store, to }) {
  return to.Done(yield* store.modify("mode", () => [1, "off"]))
})

export class BillV1 extends Workflow.define("Bill")
  .signal("Pay", z.number())
  .signal("Tip", z.number())
  .store({ total: z.number(), tip: z.number(), 7: z.number() })
  .state("Wait", z.void(), ["Done"])
  .exit("Done")
  .start("Wait") {}
export class Bill extends Workflow.define("Bill", { version: 2 })
  .signal("Pay", z.number())
  .signal("Fee", z.number())
  .store({ total: z.number(), fee: z.number(), 7: z.number() })
  .state("Wait", z.void(), ["Done"])
  .exit("Done")
  .start("Wait") {}

// Several migrations may share their functions, so one version may lack a signal.
const store = ({ store }: { store: { tip: number | undefined } }) => ({ fee: store.tip, 7: 0 })
const computed: string = "total"
Durable.migrate(BillV1, Bill, { store, signals: { Pay: ({ payload }) => payload * 100, Tip: () => 0, Fee: () => 0 } })
Durable.migrate(BillV1, Bill, { store: ({ store: { tip, ...others } }) => ({ ...others, fee: tip }) })
Durable.migrate(BillV1, Bill, { store: () => ({ [computed]: 0 }), signals: { [computed]: () => 0 } })
Durable.migrate(BillV1, Bill, { ...(flag && { store }) })
Durable.migrate(BillV1, Bill, { store: ({ store }) => (flag ? { fee: store.tip } : {}) })
