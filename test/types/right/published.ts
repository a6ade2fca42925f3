/** A migration from a definition with Zod, as `sluice publish` writes it. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { z } from "zod"

const Texts = Schema.Array(Schema.String)
const Plan = Schema.Struct({
  due: Schema.String,
  tries: Schema.optionalKey(Schema.Int),
  texts: Texts,
  own: Schema.Json,
  size: Schema.String
})

class Chat1 extends Workflow.define("Chat", { version: 1 })
  .signal("Stop", Schema.Null)
  .signal("Say", Schema.Struct({ texts: Texts }))
  .store({ plan: Plan, seen: Texts })
  .state("Open", Plan, ["Ask"])
  .state("Ask", Schema.Null, ["Tools"])
  .state("Tools", Schema.Struct({ calls: Schema.Array(Schema.Struct({ texts: Texts, args: Schema.Json })) }), ["Done"])
  .exit("Done", Schema.Void)
  .start("Open") {}

const texts = z.array(z.string())
const date = z.codec(z.iso.datetime({ offset: true }), z.date(), {
  decode: (text) => new Date(text),
  encode: (date) => date.toISOString()
})
const plan = z.object({
  due: date,
  tries: z.int().default(3),
  texts,
  own: z.custom<`id-${string}`>(),
  size: z.templateLiteral([z.number(), "px"])
})

class Chat extends Workflow.define("Chat", { version: 2 })
  .signal("Stop", z.void())
  .signal("Say", z.object({ texts, by: z.string() }))
  .store({ plan, seen: z.object({ texts }) }, { seen: { texts: [] } })
  .state("Open", plan, ["Ask"])
  .state("Ask", z.void(), ["Tools"])
  .state("Tools", z.object({ calls: z.array(z.object({ texts, args: z.json() })), language: z.string() }), ["Done"])
  .exit("Done")
  .start("Open") {}

export const fromV1 = Durable.migrate(Chat1, Chat, {
  states: { Tools: ({ payload, to }) => to.Tools({ ...payload, language: "en" }) },
  signals: { Say: ({ payload }) => ({ ...payload, by: "unknown" }) },
  store: ({ store }) => ({ seen: store.seen && { texts: store.seen } })
})

Durable.migrate(Chat1, Chat, {
  // @ts-expect-error: 'Tools' has changed.
  states: {},
  // @ts-expect-error: 'Say' has changed.
  signals: {},
  // @ts-expect-error: 'seen' has changed.
  store: () => ({})
})
