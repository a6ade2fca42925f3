import { join } from "node:path"
import { expect, it } from "vitest"
import { startShop } from "./withShop.ts"

it("handlers see an `AsyncLocalStorage` value set around the Durable Object's alarm, but not a value set around a request", async () => {
  await using shop = await startShop({
    entry: join(import.meta.dirname, "traced.ts"),
    objects: { PROBES: "Probes" },
    nodejsCompat: true
  })
  const answers = await Promise.all(["a", "b", "c", "work"].map((path) => shop.call(path)))
  expect(answers).toEqual(["a: alarm", "b: alarm", "c: alarm", "none"])
})
