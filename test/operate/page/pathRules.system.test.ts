/** Tests in a real browser how the dashboard shows a workflow's path rules. */
import { AxeBuilder } from "@axe-core/playwright"
import { expect, layer } from "@effect/vitest"
import { Effect, Layer } from "effect"
import { HttpServer } from "effect/http"
import type { Page } from "playwright-core"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Pages from "sluice/page"
import { Chrome, open } from "../../support/chrome.ts"
import { served } from "../http/shop.ts"
import { Order, order } from "../refunds.ts"

const runs = Layer.provide(Durable.layer(order), MemoryJournal.layer)
const site = Layer.provideMerge(
  served(Layer.provide(Pages.layer({ workflows: [order], authorize: () => true }), runs)),
  runs
)

const accessibilityProblems = async (page: Page) =>
  (await new AxeBuilder({ page }).setLegacyMode().analyze()).violations.map(({ help }) => help)

layer(Layer.provideMerge(Chrome.layer, site), { excludeTestServices: true })("path rules in the dashboard", (it) => {
  it.effect(
    "the dashboard offers no retry that would take a run through a forbidden sequence of states, and names the rule",
    () =>
      Effect.gen(function* () {
        yield* Durable.start(Order, "Refund", { id: "o" })
        yield* Effect.flip(Durable.wait(Order, "o", { unlessBlocked: true }))
        yield* Durable.start(Order, "Ship", { id: "shipping" })
        yield* Effect.flip(Durable.wait(Order, "shipping", { unlessBlocked: true }))
        const page = yield* HttpServer.addressFormattedWith((url) => open(url))
        yield* Effect.promise(async () => {
          await page.goto("/runs/Order")
          expect(await page.getByRole("region", { name: "Rules" }).getByRole("listitem").count()).toBe(3)
          expect(await accessibilityProblems(page)).toEqual([])

          await page.goto("/runs/Order/o")
          await page.getByText("The payload cannot be changed", { exact: true }).click()
          expect(await page.locator("#retry-with").textContent()).toContain("'Refund' can be reached after 'Refund'")
          expect(await page.getByLabel("cents").count()).toBe(0)
          expect(await accessibilityProblems(page)).toEqual([])

          await page.goto("/runs/Order/shipping")
          await page.getByText("Retry with another payload", { exact: true }).click()
          await page.getByLabel("cents").fill("5")
          await page.getByRole("button", { name: "Retry with this" }).click()
          await page.locator("#standing", { hasText: "Done at Shipped" }).waitFor()
        })
        expect((yield* Durable.history(Order, "shipping")).at(-2)).toMatchObject({ payload: { cents: 5 } })
      })
  )
})
