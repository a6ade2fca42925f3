/** Rejects a change of a frozen row or nested list, and allows everything that the store leaves unfrozen. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import * as z from "zod"

const Line = z.object({ cents: z.int(), tags: z.array(z.string()), at: z.date() })

class Shop extends Workflow.define("Shop")
  .store({
    lines: z.array(Line),
    cart: z.object({ lines: z.array(Line), pair: z.tuple([z.int(), Line]) }),
    byId: z.map(z.string(), Line),
    json: z.json(),
    notes: Schema.Struct({ all: Schema.mutable(Schema.Array(Schema.String)) }),
    raw: Workflow.type<{ lines: Array<{ cents: number }> }>()
  })
  .state("Sell", z.void(), ["Sold"])
  .exit("Sold", z.array(Line))
  .start("Sell") {}

export const wrong = Shop.task("Sell", async ({ store, to }) => {
  const [lines, cart, notes] = [await store.get("lines"), await store.get("cart"), await store.get("notes")]
  lines[0]!.cents = 0 // expect: "'cents' because it is a read-only property"
  lines[0]!.tags.push("gift") // expect: "'push' does not exist on type 'readonly string[]'"
  cart.pair[1].cents = 0 // expect: "'cents' because it is a read-only property"
  notes.all.push("late") // expect: "'push' does not exist on type 'readonly string[]'"
  await store.modify("byId", (byId) => [byId.get("a")!.cents++, byId]) // expect: "'cents' because it is a read-only property"
  await store.clear // expect: "'clear' does not exist"
  return to.Sold(lines)
})

export const right = Shop.task("Sell", async ({ store, to }) => {
  const lines = (await store.get("lines")).sort((a, b) => a.at.getTime() - b.at.getTime())
  lines.push({ cents: 1, tags: [], at: new Date() })
  await store.set("lines", lines)
  await store.append("lines", ...lines)
  await store.update("lines", (all) => all.filter((line) => line !== lines[0]))
  await store.update("cart", (cart) => ({ ...cart, lines: [...cart.lines, ...lines] }))
  await store.update("byId", (byId) => byId.set("a", lines[0]!))
  await store.set("json", await store.get("json"))
  const raw = await store.get("raw")
  raw.lines[0]!.cents++
  return to.Sold((await store.get("cart")).lines)
})
