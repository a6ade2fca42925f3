/** What a run's page says about money equals the bank's ledger, in a real browser. */
import { AxeBuilder } from "@axe-core/playwright"
import { Effect, Latch } from "effect"
import { type Browser, chromium, type Page } from "playwright-core"
import type { RunStatus } from "sluice/durable"
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest"
import { serverOfTests } from "../../durable/postgres.ts"
import { long } from "../../support/long.ts"
import { findProgram } from "../../support/programs.ts"
import { patiently } from "../outage.ts"
import { openBank, staffCookie } from "./bank.ts"

const server = serverOfTests()

let browser: Browser
beforeAll(async () => {
  browser = await chromium.launch({ executablePath: findProgram("chromium") })
})
afterAll(() => browser.close())

const testFacts = (database: "SQLite" | "PostgreSQL", source: "module" | "runs serve") => () => {
  let shop: Awaited<ReturnType<typeof openBank>>
  let page: Page
  beforeAll(async () => {
    shop = await openBank(database === "SQLite" ? undefined : server().url, source.replace(" ", "_"))
  })
  afterAll(() => shop.close())
  beforeEach(async () => {
    const context = await browser.newContext()
    context.setDefaultTimeout(patiently.timeout)
    await context.addCookies([{ ...staffCookie, domain: "127.0.0.1", path: "/" }])
    page = await context.newPage()
  })
  afterEach(() => page.context().close())

  const visit = (path: string) => page.goto(shop.urls[source] + path)
  const textOf = (selector: string) => page.locator(selector).textContent()
  const press = (name: string) => page.getByRole("button", { name, exact: true }).click()
  const submit = (name: string) => Promise.all([page.waitForEvent("load"), press(name)])
  const buttons = () => page.locator("#next > .row > button").allTextContents()
  const untilShown = (words: string) => page.locator("#standing", { hasText: new RegExp(words) }).waitFor()
  const until = (id: string, status: RunStatus) =>
    expect.poll(() => shop.orders.get(id), patiently).toMatchObject({ status })
  /** Starts an order whose id is also its account. */
  const startOrder = async (id: string, status: RunStatus = "waiting") => {
    await shop.orders.start(id, { id })
    await until(id, status)
  }
  /** Returns the entries of the Undos card, such as "Charge: undone". */
  const entries = () =>
    page
      .locator("#undos li")
      .evaluateAll((items) =>
        items.map((item) => `${item.querySelector("b")!.textContent}: ${item.querySelector(".status")!.textContent}`)
      )
  const expectMoney = async (account: string, shown: ReadonlyArray<string>, ledger: "charged" | "refunded") =>
    expect([await entries(), shop.bank.ledger(account)]).toEqual([shown, [ledger]])

  it("a cancelled order shows its refund, and one that was ended without undoing shows its charge", async () => {
    for (const id of ["refunded", "kept"]) await startOrder(id)
    await visit("/Order/refunded")
    await expectMoney("refunded", ["Charge: in effect"], "charged")
    await shop.orders.cancel("refunded")
    await untilShown("Cancelled")
    await expectMoney("refunded", ["Charge: undone"], "refunded")
    expect(await textOf("#rollback")).toBe("The rollback is complete.")
    expect(await textOf("#timeline")).toContain("↺ Charge")

    await shop.orders.cancel("kept", { compensate: false })
    await until("kept", "cancelled")
    await visit("/Order/kept")
    await expectMoney("kept", ["Charge: in effect"], "charged")
    expect(await textOf("#rollback")).toBe("The run has ended with work that has not been undone.")
    expect(await textOf("#timeline")).not.toContain("↺")
  })

  it("a charge that took the money and then threw is listed before and after its refund", async () => {
    shop.bank.answers.set("threw", () => Promise.reject(new Error("The answer was lost")))
    await startOrder("threw", "blocked")
    await visit("/Order/threw")
    await expectMoney("threw", ["Charge: may be in effect"], "charged")
    await press("Cancel the run…")
    expect(await page.locator("dialog[open] li").allTextContents()).toEqual(["Charge (unfinished)"])
    await submit("Cancel the run")
    await untilShown("Cancelled")
    await expectMoney("threw", ["Charge: undone"], "refunded")
    expect(await textOf("#timeline")).toContain("↺ Charge")
  })

  it("a cancellation during a slow charge is shown as pending, and is not offered again", async () => {
    const answer = Latch.makeUnsafe()
    shop.bank.answers.set("slow", () => Effect.runPromise(answer.await))
    await shop.orders.start("slow", { id: "slow" })
    await expect.poll(() => shop.bank.ledger("slow"), patiently).toEqual(["charged"])
    await visit("/Order/slow")
    await press("Cancel the run…")
    await submit("Cancel the run")
    expect(await textOf("#pending")).toContain("A cancellation is pending")
    expect(await buttons()).toEqual(["End without undoing…"])
    await expectMoney("slow", ["Charge: may be in effect"], "charged")
    answer.openUnsafe()
    await untilShown("Cancelled")
    await expectMoney("slow", ["Charge: undone"], "refunded")
    expect([await textOf("#pending"), shop.bank.calls.filter((call) => call === "refund slow").length]).toEqual(["", 1])
  })

  it("a signal that no state handles is pending, and is left over once the run has ended", async () => {
    shop.bank.outages.add("ship late")
    await startOrder("late")
    await shop.orders.signal("late", { signal: "Approval", payload: { by: "Ada", cents: 1 } })
    await until("late", "blocked")
    await visit("/Order/late")
    expect(await textOf("#pending")).toBe("")
    await shop.orders.signal("late", { signal: "Approval", payload: { by: "Eve", cents: 2 } })
    await page.locator("#pending li", { hasText: /Approval.*Eve/ }).waitFor()
    shop.bank.outages.delete("ship late")
    await shop.orders.retry("late")
    await untilShown("Done")
    expect(await textOf("#pending")).toMatch(/^1 signal left over\./)
    expect(await textOf("#facts")).toMatch(/Signals left over.*Approval.*Eve/)
    await expectMoney("late", ["Charge: in effect"], "charged")
  })

  it("a failed refund shows its error, and neither its repair nor an operator's note is an error", async () => {
    for (const id of ["again", "manual"]) {
      shop.bank.outages.add(`refund ${id}`)
      await startOrder(id)
      await shop.orders.cancel(id)
      await until(id, "failed")
    }
    await visit("/Order/again")
    await expectMoney("again", ["Charge: in effect", "Charge: undo failed"], "charged")
    expect(await textOf("#undone .error")).toContain("Cannot refund again")
    expect((await new AxeBuilder({ page }).setLegacyMode().analyze()).violations).toEqual([])
    shop.bank.outages.delete("refund again")
    await press("Retry the compensations…")
    await submit("Retry the compensations")
    await page.locator("#rollback", { hasText: "The rollback is complete." }).waitFor()
    await expectMoney("again", ["Charge: undo failed", "Charge: undone"], "refunded")
    expect(await textOf("#failure")).toBe("")

    await shop.orders.resolve("manual", "Refunded by phone")
    await visit("/Order/manual")
    expect(await entries()).toEqual(["Charge: undo failed", "Charge: marked as undone"])
    expect(await textOf("#undone")).toContain("Refunded by phone")
    expect(await page.locator("#failure .error, #failure-title").count()).toBe(0)
  })

  it("a parent names each child by its item, and links to the child's own refund", async () => {
    await shop.batches.wait(await shop.batches.start(["ada", "bob"], { id: "b" }), { until: "Review" })
    shop.bank.outages.add("refund bob")
    await shop.batches.cancel("b")
    await expect.poll(() => shop.batches.get("b"), patiently).toMatchObject({ status: "failed" })
    await visit("/Batch/b")
    expect((await entries()).toSorted()).toEqual([
      "PayAll, ada: undone",
      "PayAll, bob: in effect",
      "PayAll, bob: undo failed"
    ])
    expect([shop.bank.ledger("ada"), shop.bank.ledger("bob")]).toEqual([["refunded"], ["charged"]])
    await Promise.all([
      page.waitForEvent("load"),
      page.locator("#undone li", { hasText: "ada" }).getByRole("link").click()
    ])
    await expectMoney("ada", ["Pay: undone"], "refunded")
  })

  it("a fork and its original link to each other", async () => {
    await startOrder("original")
    await shop.orders.cancel("original")
    await until("original", "cancelled")
    await shop.orders.fork("original", { from: 0, id: "copy", repeat: true })
    await visit("/Order/copy")
    expect(await textOf("#facts")).toContain("Forked fromoriginal, at step 0")
    await Promise.all([
      page.waitForEvent("load"),
      page.locator("#facts").getByRole("link", { name: "original" }).click()
    ])
    expect(await textOf("#facts")).toContain("Forkscopy, at step 0")
  })
}

describe("on SQLite, under `runs serve`", testFacts("SQLite", "runs serve"))
describe("on PostgreSQL, from a module", testFacts("PostgreSQL", "module"))
long.describe("on SQLite, from a module", testFacts("SQLite", "module"))
long.describe("on PostgreSQL, under `runs serve`", testFacts("PostgreSQL", "runs serve"))
