/**
 * Runs in the middle of a `forEach` over objects without `name`: the first item is stored, and the second is at work. The key of an item
 * comes from its content, so it depends on how a payload is read.
 */
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { z } from "zod"
import { hang, request } from "./service.ts"

const ofEffect = Schema.Array(Schema.Struct({ sku: Schema.String, due: Schema.Date }))
const ofZod = z.array(z.object({ sku: z.string(), due: z.coerce.date() }))
const shortOfEffect = Schema.Array(Schema.Struct({ sku: Schema.String, n: Schema.Int }))
const shortOfZod = z.array(z.object({ sku: z.string(), n: z.int() }))

const ways = ["Effect", "Zod", "ShortEffect", "ShortZod"] as const
const forms = ["declared", "reordered", "extra"] as const

export class List extends Workflow.durable("List", { timeout: Infinity })
  .failure(Schema.String)
  .state("Plan", Schema.Struct({ way: Schema.Literals(ways), form: Schema.Literals(forms) }), ways)
  .state("Effect", ofEffect, ["Done"])
  .state("Zod", ofZod, ["Done"])
  .state("ShortEffect", shortOfEffect, ["Done"])
  .state("ShortZod", shortOfZod, ["Done"])
  .exit("Done", Schema.String)
  .start("Plan") {}

/** Returns two items: as the schema declares them, with their fields in another order, or with one more. */
const itemsOf = <Rest extends object>(form: (typeof forms)[number], rest: Rest) =>
  ["a", "b"].map((sku) => {
    if (form === "reordered") return { ...rest, sku }
    return form === "extra" ? { sku, ...rest, note: "x" } : { sku, ...rest }
  })

const send = (c: Parameters<typeof request>[0] & { readonly item: { readonly sku: string } }) =>
  request(c, `send ${c.item.sku}`).pipe(Effect.andThen(c.item.sku === "b" ? hang : Effect.void), Effect.as(c.item.sku))

const inTurn = { concurrency: 1 }

const list = List.implement({
  Plan: ({ payload: { form, way }, to }) =>
    way === "Effect" || way === "Zod" ? to[way](itemsOf(form, { due: new Date(0) })) : to[way](itemsOf(form, { n: 1 })),
  Effect: List.forEach("Effect", ({ payload }) => payload, send, inTurn)
    .journal(Schema.String)
    .join(Join.all, ({ results, to }) => to.Done(results.join())),
  Zod: List.forEach("Zod", ({ payload }) => payload, send, inTurn)
    .journal(Schema.String)
    .join(Join.all, ({ results, to }) => to.Done(results.join())),
  ShortEffect: List.forEach("ShortEffect", ({ payload }) => payload, send, inTurn)
    .journal(Schema.String)
    .join(Join.all, ({ results, to }) => to.Done(results.join())),
  ShortZod: List.forEach("ShortZod", ({ payload }) => payload, send, inTurn)
    .journal(Schema.String)
    .join(Join.all, ({ results, to }) => to.Done(results.join()))
})

export const live = Durable.layer(list, { shutdownTimeout: 0 })
export const client = Durable.client(List)

/** Starts the runs that hang, and returns the number of their pieces of work that do. */
export const start = Effect.gen(function* () {
  for (const way of ways)
    for (const form of forms) yield* Durable.start(List, { way, form }, { id: `l-${way}-${form}` })
  return ways.length * forms.length
})
