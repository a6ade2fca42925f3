/**
 * Tests the dashboard in a real browser: it updates live, its forms work with and without JavaScript, and axe finds no
 * accessibility violations.
 */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { AxeBuilder } from "@axe-core/playwright"
import { afterAll, assert, layer } from "@effect/vitest"
import { Effect, Layer, Redacted } from "effect"
import { HttpServer } from "effect/http"
import type { Page } from "playwright-core"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as SqliteJournal from "sluice/durable/sqlite"
import * as Pages from "sluice/page"
import { Chrome, open } from "../../support/chrome.ts"
import { copyRun } from "../../support/copies.ts"
import { longOf } from "../../support/long.ts"
import { Parcel, parcel } from "../../support/parcel.ts"
import { served } from "../http/shop.ts"
import { Order, shop, soldOut } from "./shop.ts"

const folder = mkdtempSync(join(tmpdir(), "sluice-page-"))
const filename = join(folder, "orders.db")
afterAll(() => rmSync(folder, { recursive: true }))

const start = (id: string) => Durable.start(Order, { item: "lamp", card: Redacted.make("4111") }, { id })

/**
 * The dashboard over a SQLite journal, and a browser. The browser closes first, because the server waits for open
 * connections.
 */
const browsed = Chrome.layer.pipe(Layer.provideMerge(shop({}, Layer.orDie(SqliteJournal.layer({ filename })))))

/** Opens the dashboard in a new browser page. */
const openShop = (javaScriptEnabled = true) =>
  HttpServer.addressFormattedWith((url) => open(url, { javaScriptEnabled }))

/** A separate dashboard, for runs that handle signals while a step is executing. */
const parcelRuns = Layer.provide(Durable.layer(parcel), MemoryJournal.layer)
const parcels = Layer.provideMerge(
  served(Layer.provide(Pages.layer({ workflows: [parcel], authorize: () => true }), parcelRuns)),
  parcelRuns
)

/** Waits until the run's status line contains `words`. */
const waitForStatus = (page: Page, words: string) => page.locator("#standing", { hasText: words }).waitFor()

/** Returns the accessibility violations that axe finds in the given colour scheme. */
const violations = async (page: Page, colorScheme: "light" | "dark") => {
  await page.waitForLoadState()
  await page.emulateMedia({ colorScheme })
  const { violations } = await new AxeBuilder({ page }).setLegacyMode().analyze()
  return violations.map(({ help, nodes }) => `${help}: ${nodes.map(({ html }) => html).join(", ")}`)
}

const press = (page: Page, name: string) => page.getByRole("button", { name, exact: true }).click()

/** A string that would run a script or break the page if it were not escaped. */
const evil = `"><img src=x onerror="window.isBroken=true"><script>window.isBroken=true</script>\u0000\u202e</textarea>`

layer(browsed, { excludeTestServices: true })("the dashboard in a browser", (it) => {
  it.effect("the dashboard updates live without clearing what the operator has typed", () =>
    Effect.gen(function* () {
      const page = yield* openShop()
      yield* Effect.promise(() => page.goto("/runs"))
      yield* start("o-1")
      yield* Effect.promise(async () => {
        // The run did not exist when the page was loaded.
        await page.getByRole("link", { name: "o-1" }).waitFor()
        assert.deepStrictEqual(await violations(page, "dark"), [])
        await page.goto("/runs?search=o-1")
        assert.deepStrictEqual(await violations(page, "light"), [])
        await page.getByRole("link", { name: "Cancel all…" }).click()
        assert.deepStrictEqual(await violations(page, "light"), [])
        await page.getByRole("link", { name: "Back to the list" }).click()
        await page.getByRole("link", { name: "o-1" }).click()
        await waitForStatus(page, "Waiting for Approval or Refusal in Approve")
        assert.deepStrictEqual(await violations(page, "light"), [])

        await page.getByLabel("by").fill("Ada")
      })
      // Someone else approves first. The live update must not clear what the operator has typed.
      yield* Durable.signal(Order, "o-1", { signal: "Approval", payload: { by: "Bob", cents: 1 } })
      yield* Effect.promise(async () => {
        await waitForStatus(page, "Done at Shipped")
        assert.strictEqual(await page.getByLabel("by").inputValue(), "Ada")
      })
    })
  )

  it.effect("an operator can retry a blocked run, and then cancel it", () =>
    Effect.gen(function* () {
      const page = yield* openShop()
      soldOut.add("vase")
      yield* Durable.start(Order, { item: "vase", card: Redacted.make("4111") }, { id: "v-1" })
      yield* Effect.promise(async () => {
        await page.goto("/runs/Order/v-1")
        await waitForStatus(page, "Blocked in Reserve")
        soldOut.clear()
        await press(page, "Retry…")
        await press(page, "Retry")
        await waitForStatus(page, "Waiting for Approval or Refusal in Approve")
        await press(page, "Cancel the run…")
        await press(page, "Cancel the run")
        await waitForStatus(page, "Cancelled at Approve")
      })
    })
  )

  longOf(it).effect("an operator can send signals to a run while its step is executing, and sees the reply", () =>
    Effect.gen(function* () {
      const page = yield* openShop()
      yield* Durable.start(Parcel, "book", { id: "p-1" })
      yield* Effect.repeat(Durable.get(Parcel, "p-1"), { until: ({ waitsFor }) => waitsFor.length > 0 }).pipe(
        Effect.timeout("1 minute")
      )
      yield* Effect.promise(async () => {
        await page.goto("/runs/Parcel/p-1")
        await waitForStatus(page, "Running in Pack")
        assert.notInclude(await page.locator("#standing").textContent(), "Move")
        assert.deepStrictEqual(await page.locator("#next summary").allTextContents(), ["Send Cancel", "Send Move"])
        assert.deepStrictEqual(await violations(page, "light"), [])
        await page.locator("summary", { hasText: "Send Move" }).click()
        await page.getByLabel("to", { exact: true }).fill("Rome")
        await press(page, "Send Move")
        await waitForStatus(page, "Running in Pack")
        await page.getByLabel("why").fill("late")
        await press(page, "Send Cancel")
        await page.getByRole("status").filter({ hasText: 'Reply: "not sent to Rome"' }).waitFor()
        await waitForStatus(page, "Done at Cancelled")
      })
    }).pipe(Effect.scoped, Effect.provide(parcels, { local: true }))
  )

  longOf(it).effect(
    "without JavaScript, an operator can find one run among 20,000 by its tag and send it a signal",
    () =>
      Effect.gen(function* () {
        const page = yield* openShop(false)
        yield* start("o-2")
        yield* Effect.repeat(Durable.get(Order, "o-2"), { until: ({ status }) => status === "waiting" }).pipe(
          Effect.timeout("1 minute")
        )
        copyRun(filename, "o-2", 20_000)
        yield* Effect.promise(async () => {
          await page.goto("/runs")
          await page.getByRole("searchbox", { name: "Id" }).fill("customer:lamp-17777")
          await press(page, "Find")
          await page.waitForURL(/search=customer/)
          assert.deepStrictEqual(await page.locator(".runs .id").allTextContents(), ["o-2-17777"])
          await page.getByRole("link", { name: "o-2-17777" }).click()
          await page.getByLabel("by").fill("Ada")
          await page.getByLabel("cents").fill("15")
          await press(page, "Send Approval")
        })
        assert.deepStrictEqual(yield* Durable.wait(Order, "o-2-17777"), { _tag: "Shipped", payload: "Ada" })
        yield* Effect.promise(async () => {
          await page.goto("/runs?search=o-2-1777&status=waiting")
          await page.getByRole("link", { name: "Cancel all…" }).click()
          await press(page, "Cancel 10 runs")
          await page.getByRole("status").filter({ hasText: "10 runs changed." }).waitFor()
        })
        assert.strictEqual((yield* Effect.exit(Durable.wait(Order, "o-2-17770")))._tag, "Failure")
      })
  )

  longOf(it).effect("on a phone, the filters can be expanded and the timeline fits the screen", () =>
    Effect.gen(function* () {
      const page = yield* openShop()
      yield* start("phone")
      yield* Effect.promise(async () => {
        await page.setViewportSize({ width: 390, height: 800 })
        await page.goto("/runs")
        assert.isFalse(await page.getByRole("searchbox", { name: "Id" }).isVisible())
        await page.getByText("Filters").click()
        await page.getByRole("searchbox", { name: "Id" }).fill("phone")
        await press(page, "Find")
        await page.waitForURL(/search=phone/)
        await page.getByRole("link", { name: "phone" }).click()
        await waitForStatus(page, "Waiting for Approval or Refusal in Approve")
        const cutOff = (selector: string) => page.locator(selector).evaluate((box) => box.scrollWidth - box.clientWidth)
        assert.deepStrictEqual([await cutOff("html"), await cutOff("#timeline")], [0, 0])
        assert.isTrue(await page.locator("#timeline .narrow").isVisible())
        assert.deepStrictEqual(await violations(page, "light"), [])
      })
    })
  )

  it.effect("HTML in run ids and payloads is displayed as text and never executed", () =>
    Effect.gen(function* () {
      const page = yield* openShop()
      yield* Durable.start(Order, { item: evil, card: Redacted.make(evil) }, { id: evil })
      yield* Effect.promise(async () => {
        await page.goto("/runs")
        await page.locator(".runs .id").first().click()
        await waitForStatus(page, "Waiting for Approval or Refusal in Approve")
        await page.locator("#visits summary").first().click()
        assert.include(await page.locator("#visits pre").first().textContent(), "onerror=")
        assert.deepStrictEqual(await violations(page, "light"), [])
        assert.isFalse(await page.evaluate(() => "isBroken" in globalThis))
        await page.goto("/runs/Order")
        assert.deepStrictEqual(await violations(page, "dark"), [])
      })
    })
  )
})
