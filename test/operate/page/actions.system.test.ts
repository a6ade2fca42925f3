/** An operator repairs runs in a real browser, and the bank's ledger shows that the page did what it had promised. */
import { AxeBuilder } from "@axe-core/playwright"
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

const screens = { desktop: { width: 1280, height: 800 }, phone: { width: 360, height: 640 } }

const numbered = (prefix: string, length: number) => Array.from({ length }, (_, n) => `${prefix}-${n}`)

const testActions = (database: "SQLite" | "PostgreSQL", source: "module" | "runs serve") => () => {
  let shop: Awaited<ReturnType<typeof openBank>>
  let page: Page
  beforeAll(async () => {
    shop = await openBank(database === "SQLite" ? undefined : server().url, source.replace(" ", "_"))
  })
  afterAll(() => shop.close())
  beforeEach(async () => {
    const context = await browser.newContext({ viewport: screens.desktop })
    context.setDefaultTimeout(patiently.timeout)
    await context.addCookies([{ ...staffCookie, domain: "127.0.0.1", path: "/" }])
    page = await context.newPage()
  })
  afterEach(() => page.context().close())

  const visit = (path: string) => page.goto(shop.urls[source] + path)
  const press = (name: string) => page.getByRole("button", { name, exact: true }).click()
  const confirm = async (name: string) => {
    await press(`${name}…`)
    await Promise.all([page.waitForEvent("load"), press(name)])
  }
  const textsOf = (selector: string) => page.locator(selector).allTextContents()
  const buttons = () => textsOf("#next > .row > button")
  const notice = () => page.locator(".notice").textContent()
  const untilShown = (words: string) => page.locator("#standing", { hasText: words }).waitFor()
  const until = (id: string, status: RunStatus) =>
    expect.poll(() => shop.orders.get(id), patiently).toMatchObject({ status })
  /** Starts orders whose ids are also their accounts. With `outage`, that call of the bank fails. */
  const startOrders = async (ids: ReadonlyArray<string>, outage?: "charge" | "refund" | "ship") => {
    for (const id of ids) {
      if (outage !== undefined) shop.bank.outages.add(`${outage} ${id}`)
      await shop.orders.start(id, { id })
    }
    for (const id of ids) await until(id, outage === "charge" ? "blocked" : "waiting")
  }
  const approve = (id: string) => shop.orders.signal(id, { signal: "Approval", payload: { by: "Ada", cents: 1 } })
  const callsOf = (name: string) => shop.bank.calls.filter((call) => call === name).length
  /** Sends the form of a button to both processes at once, and twice to each. */
  const sendToBothProcesses = async (selector: string, path: string) => {
    const body = await page
      .locator(selector)
      .evaluate((button: HTMLButtonElement) =>
        [...new FormData(button.form!, button)].map((entry) => entry.map(String))
      )
    const headers = { cookie: `${staffCookie.name}=${staffCookie.value}` }
    const send = (url: string) => fetch(url + path, { method: "POST", body: new URLSearchParams(body), headers })
    return Promise.all([...Object.values(shop.urls), ...Object.values(shop.urls)].map(send))
  }

  it("'Delete all' names the search and the runs, and keeps a run whose charge is still in effect", async () => {
    await startOrders(["d-1", "d-10", "d-11"])
    await visit("/Order/d-1")
    await press("Cancel the run…")
    await press("End without undoing")
    await untilShown("Cancelled")
    await page.getByRole("button", { name: "Mark as undone…" }).waitFor()
    expect(await buttons()).toEqual(["Mark as undone…"])
    await visit("?search=d-1&status=cancelled")
    expect(await textsOf("#bulk a")).toEqual([])

    await shop.orders.cancel("d-10")
    await until("d-10", "cancelled")
    await visit("?search=d-1")
    expect(await textsOf("#bulk a")).toEqual(["Pause all…", "Cancel all…", "Delete all…"])
    await page.getByRole("link", { name: "Delete all…" }).click()
    expect(await textsOf("#search > *")).toEqual(["Run ID begins with", "d-1"])
    expect(await textsOf("[aria-label='Selected runs'] li")).toEqual(["Order d-10"])
    expect(await textsOf("[aria-label='Runs left out'] li")).toEqual(["Order d-1: it has steps to undo"])
    await shop.orders.cancel("d-11")
    await until("d-11", "cancelled")
    await press("Delete 1 run")
    expect(await notice()).toBe("1 run deleted.")
    expect(await textsOf(".runs .id")).toEqual(["d-11", "d-1"])
    expect(["d-1", "d-10"].map((id) => shop.bank.ledger(id))).toEqual([["charged"], ["refunded"]])

    await visit("/Order/d-1")
    await press("Mark as undone…")
    await page.getByLabel("Who undid the steps").fill("Ada, at the counter")
    await page.keyboard.press("Enter")
    await untilShown("Undone")
    await confirm("Delete")
    expect(await notice()).toBe("1 run deleted.")
  })

  it("a bulk retry that is clicked twice, reloaded or sent to two processes retries once, and says so", async () => {
    const ids = numbered("twice", 40)
    await startOrders(ids, "charge")
    const untilAttempts = async (count: number) => {
      for (const id of ids) await until(id, "blocked")
      expect(new Set(ids.map((id) => callsOf(`charge ${id}`)))).toEqual(new Set([count]))
    }
    await visit("?search=twice-&do=retry")
    await page.getByRole("button", { name: "Retry 40 runs" }).evaluate((button: HTMLElement) => {
      button.click()
      setTimeout(() => button.click(), 20)
    })
    expect(await notice()).toBe("40 runs changed.")
    await untilAttempts(2)
    await page.reload()
    expect(await notice()).toBe("40 runs changed.")
    await untilAttempts(2)

    await visit("?search=twice-&do=retry")
    for (const response of await sendToBothProcesses(".primary", "?search=twice-"))
      expect(await response.text()).toContain("40 runs changed.")
    await untilAttempts(3)
  })

  it("Back leads to the list after a bulk action, and does not repeat the action", async () => {
    await startOrders(["back"], "charge")
    await visit("?search=back&do=retry")
    await press("Retry 1 run")
    expect(await notice()).toBe("1 run changed.")
    await page.locator(".runs a.id").click()
    await untilShown("Blocked")
    await page.goBack()
    expect(await textsOf(".runs .id")).toEqual(["back"])
    await expect.poll(() => callsOf("charge back"), patiently).toBe(2)
  })

  it("the buttons follow the run while a signal's field has the focus", async () => {
    await startOrders(["typing"])
    await visit("/Order/typing")
    await page.getByLabel("by").fill("Ad")
    await shop.orders.pause("typing")
    await page.getByRole("button", { name: "Resume…" }).waitFor()
    expect(await buttons()).not.toContain("Pause…")
    await page.keyboard.type("a")
    expect(await page.getByLabel("by").inputValue()).toBe("Ada")
  })

  it("each form of a run can be sent to two processes at once, and acts once", async () => {
    const send = async (selector: string, shownId = "one") => {
      const responses = await sendToBothProcesses(selector, "/Order/one")
      for (const { status, url } of responses) expect([status, url.split("/").at(-1)]).toEqual([200, shownId])
    }
    const sendWhen = async (status: RunStatus, action: string) => {
      await until("one", status)
      await visit("/Order/one")
      await send(`dialog [value=${action}]`)
    }
    await startOrders(["one"], "charge")
    await sendWhen("blocked", "retry")
    await until("one", "blocked")
    expect(callsOf("charge one")).toBe(2)
    shop.bank.outages.delete("charge one")
    await sendWhen("blocked", "retry")
    await sendWhen("waiting", "pause")
    await sendWhen("paused", "resume")
    shop.bank.outages.add("refund one")
    await sendWhen("waiting", "cancel")
    await sendWhen("failed", "undo")
    await until("one", "failed")
    expect(callsOf("refund one")).toBe(2)
    shop.bank.outages.delete("refund one")
    await sendWhen("failed", "undo")
    await expect.poll(() => shop.orders.toUndo("one"), patiently).toEqual([])
    await until("one", "failed")

    await visit("/Order/one")
    await page.locator("[commandfor=fork-0]").first().click()
    await page.locator("#fork-0-id").fill("copy")
    await send("#fork-0 .primary", "copy")
    await until("copy", "waiting")
    await visit("/Order/copy")
    await page.getByLabel("by").fill("Ada")
    await page.getByLabel("cents").fill("1")
    for (const _ of ["while it waits", "once it is done"]) {
      for (const { status } of await sendToBothProcesses("[value=signal]", "/Order/copy")) expect(status).toBe(200)
      await until("copy", "done")
    }
    expect([shop.bank.ledger("one"), callsOf("ship one")]).toEqual([["refunded", "charged"], 1])
  })

  it("a Retry that was opened for one failure does not retry a later one", async () => {
    await startOrders(["stale"], "charge")
    await visit("/Order/stale")
    await press("Retry…")
    await shop.orders.retry("stale")
    await until("stale", "blocked")
    await press("Retry")
    expect(await notice()).toContain("The run has changed since its page was shown")
    expect(callsOf("charge stale")).toBe(2)
  })

  it("an operator pauses and resumes runs, and signals one while it is paused", async () => {
    await startOrders(["p-1", "p-2"])
    await visit("/Order/p-1")
    expect(await buttons()).toEqual(["Pause…", "Cancel the run…"])
    await confirm("Pause")
    await untilShown("Paused")
    await page.getByRole("button", { name: "Resume…" }).waitFor()
    expect(await buttons()).toEqual(["Resume…", "Cancel the run…"])
    await page.getByText("Send a signal early").click()
    await page.locator("summary", { hasText: "Send Approval" }).click()
    await page.getByLabel("by").fill("Ada")
    await page.getByLabel("cents").fill("1")
    await Promise.all([page.waitForEvent("load"), press("Send Approval")])
    expect(callsOf("ship p-1")).toBe(0)
    await confirm("Resume")
    await untilShown("Done at Shipped")

    for (const [action, status] of [
      ["Pause", "paused"],
      ["Resume", "waiting"]
    ] as const) {
      await visit("?search=p-")
      await page.getByRole("link", { name: `${action} all…` }).click()
      await press(`${action} 1 run`)
      expect(await notice()).toBe("1 run changed.")
      await until("p-2", status)
    }
  })

  it("an operator retries the failed refunds of many runs", async () => {
    const ids = numbered("refund", 3)
    await startOrders(ids, "refund")
    for (const id of ids) await shop.orders.cancel(id)
    for (const id of ids) await until(id, "failed")
    shop.bank.outages.clear()
    await visit("?search=refund-")
    expect(await textsOf("#bulk a")).toEqual(["Retry the compensations of all…"])
    await page.locator("#bulk a").click()
    await press("Retry the compensations of 3 runs")
    await expect.poll(() => ids.flatMap((id) => shop.bank.ledger(id)), patiently).toEqual(ids.map(() => "refunded"))
    await expect.poll(() => textsOf("#bulk a"), patiently).toEqual(["Delete all…"])
  })

  it("an operator moves a blocked run to an exit, but only if the dashboard knows the workflow's rules", async () => {
    await startOrders(["moved"], "ship")
    await approve("moved")
    await until("moved", "blocked")
    if (source === "runs serve") {
      await visit("/Order/moved")
      expect(await page.locator("#move").count()).toBe(0)
      await visit("/Order/moved?move=Shipped")
      return expect(await notice()).toContain("runs serve MODULE")
    }
    const choose = async (target: string) => {
      await page.getByLabel("State or exit").selectOption(target)
      await Promise.all([page.waitForEvent("load"), press("Choose")])
    }
    await visit("/Order/moved")
    await page.getByText("Move to another state").click()
    await choose("Charge")
    expect(await page.locator("#move").textContent()).toContain("that step has not been undone")
    await choose("Shipped")
    await page.locator("#move").getByLabel("Payload").fill("by hand")
    await Promise.all([page.waitForEvent("load"), press("End at Shipped")])
    expect(await textsOf(".notice, .field-error")).toEqual([])
    await untilShown("Done at Shipped")
    expect(await shop.orders.wait("moved")).toEqual({ _tag: "Shipped", payload: "by hand" })
    expect(shop.bank.ledger("moved")).toEqual(["charged"])
  })

  it("a parent shows its blocked child and retries it, and asks before it replaces a cancelled one", async () => {
    const blockedChildren = () => shop.payments.list({ status: "blocked" })
    for (const account of ["bob", "cy"]) shop.bank.outages.add(`charge ${account}`)
    await shop.batches.start(["ada", "bob", "cy"], { id: "b" })
    await expect.poll(blockedChildren, patiently).toHaveLength(2)
    await visit("?workflow=Batch")
    await page.locator(".runs tr", { hasText: "in PayAll, child blocked" }).waitFor()
    await visit("/Batch/b")
    await page.locator(".branches summary", { hasText: "1 succeeded, 2 blocked" }).waitFor()
    expect(await textsOf(".branches .status")).toEqual(["succeeded", "blocked", "blocked"])
    expect((await textsOf("#in-effect li")).map((text) => text.replace(/.*PayAll, /, "")).toSorted()).toEqual([
      "ada (Payment) in effect",
      "bob (Payment) may be in effect",
      "cy (Payment) may be in effect"
    ])
    shop.bank.outages.delete("charge bob")
    await confirm("Retry")
    await expect.poll(() => shop.bank.ledger("bob"), patiently).toEqual(["charged"])
    await expect.poll(blockedChildren, patiently).toHaveLength(1)

    await shop.payments.cancel((await blockedChildren())[0]!.id)
    await untilShown("Blocked")
    shop.bank.outages.clear()
    await visit("?workflow=Batch&status=blocked")
    expect(await textsOf("#bulk a")).not.toContain("Retry all…")
    await visit("/Batch/b")
    await press("Retry…")
    expect(await page.locator("#retry").textContent()).toMatch(/Payment cy.*PayAll replaces 1 child run/s)
    await page.locator("#retry").getByLabel("Repeat this work").check()
    await press("Retry")
    await untilShown("Review")
    expect(["ada", "bob", "cy"].flatMap((id) => shop.bank.ledger(id))).toEqual(["charged", "charged", "charged"])
  })

  it("a parent is deleted together with its children, if the operator asks for that", async () => {
    await shop.batches.wait(await shop.batches.start(["x", "y"], { id: "family" }), { until: "Review" })
    await shop.batches.signal("family", { signal: "Close" })
    await shop.batches.wait("family")
    await visit("?search=family/")
    expect([await textsOf("#counts a"), await textsOf("#bulk a")]).toEqual([["All", "Done 2"], []])
    await visit("?search=family&do=delete")
    expect(await textsOf("h1")).toEqual(["Delete 3 runs?"])
    await visit("/Batch/family")
    await press("Delete…")
    await page.getByLabel("Also delete finished child runs").check()
    await press("Delete")
    expect(await notice()).toBe("1 run deleted. Also deleted 2 child runs.")
    await page.reload()
    expect(await notice()).toBe("1 run deleted. Also deleted 2 child runs.")
    expect(await shop.payments.list({ idPrefix: "family" })).toEqual([])
  })

  it("the counts by status follow the search", async () => {
    await startOrders(["c-1", "c-2"])
    await startOrders(["c-3"], "charge")
    const countsOf = async (query: string) => {
      await visit(query)
      return textsOf("#counts a")
    }
    for (const query of ["?search=c-", "?search=c-&status=blocked", "?search=c-&since=1h"])
      expect(await countsOf(query)).toEqual(["All", "Waiting 2", "Blocked 1"])
    expect(await countsOf("?search=customer:c-1")).toEqual(["All", "Waiting 1"])
    expect(await countsOf("?reason=charge+c-3")).toEqual(["All", "Blocked 1"])
    expect(await countsOf("?search=c-&state=Approve")).toEqual(["All", "Waiting 2"])
  })

  it("a long dialog fits the screen, takes the focus, keeps it, and gives it back", async () => {
    const accounts = numbered("many", 60)
    await shop.batches.wait(await shop.batches.start(accounts, { id: "many" }), { until: "Review" })
    const focused = () => page.locator(":focus").textContent()
    for (const screen of Object.values(screens)) {
      await page.setViewportSize(screen)
      await visit("/Batch/many")
      await page.getByRole("button", { name: "Cancel the run…" }).focus()
      await page.keyboard.press("Enter")
      expect(await focused()).toBe("Cancel the run?")
      for (const part of await page.locator("#cancel :is(h2, button)").all()) {
        const { height, width, x, y } = (await part.boundingBox())!
        expect(Math.min(x, y, screen.width - x - width, screen.height - y - height)).toBeGreaterThan(0)
      }
      for (const _ of accounts.slice(0, 8)) {
        await page.keyboard.press("Tab")
        expect(await page.locator(":focus:not(dialog, dialog *)").count()).toBe(0)
      }
      expect((await new AxeBuilder({ page }).setLegacyMode().analyze()).violations).toEqual([])
      await page.keyboard.press("Escape")
      expect(await focused()).toBe("Cancel the run…")
    }
    await page.keyboard.press("Enter")
    await page.locator("#cancel .primary").press("Enter")
    await untilShown("Cancelled")
    expect(accounts.flatMap((account) => shop.bank.ledger(account))).toEqual(accounts.map(() => "refunded"))
  })

  it("a live update keeps the focus, and the text in a field that the operator has left", async () => {
    await startOrders(["live-1"])
    await visit("?search=live-")
    await page.getByRole("link", { name: "live-1" }).focus()
    await startOrders(["live-2"])
    await page.getByRole("link", { name: "live-2" }).waitFor()
    expect(await textsOf(":focus")).toEqual(["live-1"])

    await visit("/Order/live-1")
    await page.getByLabel("by").fill("Ada")
    await page.getByRole("button", { name: "Cancel the run…" }).focus()
    await shop.orders.pause("live-1")
    await page.getByRole("button", { name: "Resume…" }).waitFor()
    expect(await textsOf(":focus")).toEqual(["Cancel the run…"])
    expect([await page.getByLabel("by").inputValue(), await page.getByLabel("by").isVisible()]).toEqual(["Ada", true])
    await shop.orders.cancel("live-1")
    await page.getByRole("button", { name: "Delete…" }).waitFor()
    expect(await page.locator("#next:focus").count()).toBe(1)
    expect(await page.getByLabel("by").inputValue()).toBe("Ada")
  })

  it("a signal's form has a field for each property, and each error names its field", async () => {
    await startOrders(["form"])
    await visit("/Order/form")
    await press("Send Approval")
    await page.locator(".field-error").first().waitFor()
    expect((await textsOf(".field-error")).map((error) => error.split(":")[0])).toEqual(["by", "cents"])
    await page.locator("[name='payload.by']:focus").fill("Ada")
    await page.getByLabel("cents").fill("15")
    await page.keyboard.press("Enter")
    await untilShown("Done at Shipped")
  })

  it("runs with the ids `.` and `..` can be opened and cancelled, and a long tag ends in an ellipsis", async () => {
    const customer = "a customer with a name that is far too long for its column"
    for (const id of [".", ".."]) {
      await shop.orders.start(customer, { id })
      await until(id, "waiting")
      await visit("?search=.")
      const tag = await page
        .locator(".tag")
        .first()
        .evaluate((tag) => [tag.scrollWidth > tag.clientWidth, getComputedStyle(tag).textOverflow])
      expect(tag).toEqual([true, "ellipsis"])
      await page.getByRole("link", { name: id, exact: true }).click()
      await confirm("Cancel the run")
      await untilShown("Cancelled")
    }
    expect(shop.bank.ledger(customer)).toEqual(["refunded", "refunded"])
  })

  it("a request with a bad field is rejected with the cause, and changes nothing", async () => {
    await startOrders(["bad"])
    await approve("bad")
    await until("bad", "done")
    const post = async (path: string, form: Record<string, string>) => {
      const response = await page.request.post(shop.urls[source] + path, { form })
      return `${response.status()} ${await response.text()}`
    }
    for (const from of ["", "abc", "-1", "1.5", "1e99", "99999999999999999999"])
      expect(await post("/Order/bad", { do: "fork", from, repeat: "true" })).toMatch(/^400 .*from.* number of a step/s)
    const fork = { do: "fork", from: "0", repeat: "true" }
    expect(await post("/Order/bad", { ...fork, id: "x".repeat(3000) })).toMatch(/^400 .*id has 3000 bytes/s)
    expect(await post("/Order/bad", { ...fork, repeat: "yes" })).toMatch(/^409 .*tick the form/s)
    expect(await post("/Order/bad", { do: "resolve", why: " " })).toMatch(/^400 .*why/s)
    expect(await post("/Order/bad", { do: "move", state: "Gone" })).toMatch(/^400 .*no state or exit/s)
    expect(await post("/Order/bad", { do: "pause" })).toMatch(/^409 .*needs a run that is queued/s)
    expect(await post("?search=bad", { do: "delete", runs: "[1" })).toMatch(/^400 .*list of runs/s)
    for (const step of ["abc", "-1", "1.5", "7"]) expect((await visit(`/Order/bad/${step}`))!.status()).toBe(404)
    expect((await fetch(`${shop.urls.module}/Order/bad`, { method: "POST", body: "do=fork&from=0" })).status).toBe(403)
    expect(shop.bank.ledger("bad")).toEqual(["charged"])
  })
}

describe("on SQLite, from a module", testActions("SQLite", "module"))
describe("on PostgreSQL, under `runs serve`", testActions("PostgreSQL", "runs serve"))
long.describe("on SQLite, under `runs serve`", testActions("SQLite", "runs serve"))
long.describe("on PostgreSQL, from a module", testActions("PostgreSQL", "module"))
