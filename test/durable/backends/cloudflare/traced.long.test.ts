import { join } from "node:path"
import { expect, it } from "vitest"
import { startShop } from "./withShop.ts"

it("handlers see the `AsyncLocalStorage` of their object's alarm, but not that of a request", async () => {
  await using shop = await startShop({
    entry: join(import.meta.dirname, "traced.ts"),
    objects: { PROBES: "Probes" },
    nodejsCompat: true
  })
  const answers = await Promise.all(["a", "b", "c", "work"].map((path) => shop.call(path)))
  expect(answers).toEqual(["a: alarm", "b: alarm", "c: alarm", "none"])
})
