/** Tests what the pre-deploy check says about a new field, which processes that still run the old code would drop. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import { expect, it } from "vitest"
import { z } from "zod"
import { compareDefinition } from "../../../src/operate/deploy/compareDefinition.ts"
import { toPublished } from "../../../src/operate/deploy/publishedDefinitions.ts"
import { untyped } from "../../support/loose.ts"

const define = (schema: object, version = 1) => {
  const value = untyped<typeof Schema.String>(schema)
  return Workflow.define("Order", { version })
    .store({ last: value })
    .signal("Change", value)
    .state("Pack", value, ["Done"])
    .exit("Done")
    .start("Pack").graph
}

const Item = z.object({ id: z.string() })
const ItemWithNote = Item.extend({ note: z.string().optional() })
const id = Schema.String

it.each([
  ["Zod", Item, ItemWithNote, "note"],
  ["Effect Schema", Schema.Struct({ id }), Schema.Struct({ id, note: Schema.optionalKey(id) }), "note"],
  ["a list", z.object({ items: z.array(Item) }), z.object({ items: z.array(ItemWithNote) }), "items.note"]
])(
  "the deploy check warns that workers still on the old code would discard a new optional field (schema: %s)",
  (_, before, now, path) => {
    const { problems, warnings } = compareDefinition(toPublished(define(before)), {
      graph: define(now),
      migrations: [],
      specs: undefined
    })
    const named = warnings.filter(({ problem }) => problem.includes(`drops the new field '${path}'`))
    expect(problems).toEqual([])
    expect(named.map(({ kind }) => kind)).toEqual(expect.arrayContaining(["state", "signal", "cell"]))
  }
)

it.each([
  ["the old schema already had the field", ItemWithNote, 1],
  ["the old schema keeps unknown fields", Item.loose(), 1],
  ["the workflow's version is increased", Item, 2]
])("the deploy check does not warn about a payload field that is safe to add (reason: %s)", (_, before, version) => {
  const [from, graph] = [define(before), define(ItemWithNote, version)]
  const migrations = version === 1 ? [] : [untyped<never>({ from, to: graph, cases: {} })]
  const { warnings } = compareDefinition(toPublished(from), { graph, migrations, specs: undefined })
  expect(warnings.filter(({ problem }) => problem.includes("new field"))).toEqual([])
})
