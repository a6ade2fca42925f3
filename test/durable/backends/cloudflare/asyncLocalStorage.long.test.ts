import { join } from "node:path"
import { expect, it } from "vitest"
import { startShop } from "./withShop.ts"

it("handlers inherit `AsyncLocalStorage` values from the Durable Object's alarm, not from requests", async () => {
  await using shop = await startShop({
    entry: join(import.meta.dirname, "traced.ts"),
    objects: { PROBES: "Probes" },
    nodejsCompat: true
  })
  const answers = await Promise.all(["a", "b", "c", "work"].map((path) => shop.call(path)))
  expect(answers).toEqual(["a: alarm", "b: alarm", "c: alarm", "none"])
})
