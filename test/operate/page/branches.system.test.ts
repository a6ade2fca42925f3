/** Tests how operators see a run's branches: in a real browser and in the CLI, but never through the HTTP API. */
import { once } from "node:events"
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs"
import type { AddressInfo } from "node:net"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { DatabaseSync } from "node:sqlite"
import { AxeBuilder } from "@axe-core/playwright"
import { expect, it, layer } from "@effect/vitest"
import { serve } from "@hono/node-server"
import { Array, Effect, Schema } from "effect"
import type { Page } from "playwright-core"
import { Join, Workflow } from "sluice"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { afterAll } from "vitest"
import { Chrome, open as openPage } from "../../support/chrome.ts"
import { runHere } from "../cli/project.ts"

class SupplierDown extends Schema.TaggedError<SupplierDown>()("SupplierDown", { message: Schema.String }) {}

class Trip extends Workflow.durable("Trip", { timeout: Infinity })
  .failure(SupplierDown)
  .state("Notify", Schema.String, ["Book"])
  .state("Book", Schema.String, ["Booked"])
  .exit("Booked")
  .start("Notify") {}

const down = (message: string) => Effect.fail(new SupplierDown({ message }))
const outage = "no answer from https://ada:hunter2@hotel.example/rooms <img src=x onerror=alert(1)>"
const shown = "SupplierDown: no answer from https://<redacted>@hotel.example/rooms <img src=x onerror=alert(1)>"
const mended = new Set<string>()

const trip = Trip.implement({
  Notify: Trip.forEach(
    "Notify",
    () => Array.range(1, 200),
    ({ item }) => (item % 25 === 0 ? down("mailbox is full") : Effect.void),
    { name: ({ item }) => `guest-${item}` }
  ).join(Join.allSettled, ({ payload, to }) => to.Book(payload)),
  Book: Trip.split("Book", {
    flight: () => Effect.void,
    hotel: ({ payload }) => (mended.has(payload) ? Effect.void : Effect.delay(down(outage), 20)),
    car: ({ payload }) => (mended.has(payload) ? Effect.void : Effect.never)
  })
    .policy({ hotel: (branch) => branch.retry({ times: 2, delay: 0 }) })
    .join(Join.all, ({ to }) => to.Booked())
})

const folder = mkdtempSync(join(tmpdir(), "sluice-branches-"))
const filename = join(folder, "trips.db")
const trips = await open(trip, { journal: SqliteJournal.layer({ filename }), logger: false })
const handler = trips.handler({
  page: "/runs",
  api: "/trips",
  endpoints: ["get", "history", "list"],
  showData: true,
  authorize: () => true
})
const server = serve({ fetch: handler, hostname: "127.0.0.1", port: 0 })
await once(server, "listening")
const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
afterAll(async () => {
  await trips.close()
  server.close()
  rmSync(folder, { recursive: true })
})

const startBlocked = async (id: string, runs = trips) =>
  expect(runs.wait(await runs.start(id, { id }), { unlessBlocked: true })).rejects.toThrow("blocked")

const problems = async (page: Page) => {
  const found: Array<string> = []
  for (const colorScheme of ["light", "dark"] as const) {
    await page.emulateMedia({ colorScheme })
    const { violations } = await new AxeBuilder({ page }).setLegacyMode().analyze()
    found.push(...violations.map(({ help, nodes }) => `${help}: ${nodes[0]?.html}`))
  }
  return found
}

const inBrowser = (act: (page: Page) => Promise<void>) =>
  Effect.flatMap(openPage(url), (page) => Effect.promise(() => act(page)))

layer(Chrome.layer, { excludeTestServices: true })("branches in the dashboard", (it) => {
  it.effect("a blocked run's page lists the outcome of each branch, and updates live after a retry", () =>
    inBrowser(async (page) => {
      await startBlocked("t-1")
      await page.goto("/runs/Trip/t-1")
      const branches = await page.locator("#branches-1 li").allTextContents()
      expect(branches).toEqual([
        expect.stringMatching(/^flight succeeded [\d.]+ m?s$/),
        expect.stringMatching(/^hotel failed [\d.]+ m?s, 3 attempts /),
        expect.stringMatching(/^car interrupted [\d.]+ m?s$/)
      ])
      expect(branches[1]).toContain(shown)
      expect(await page.locator("#branches-0 li").first().isVisible()).toBe(true)
      expect(await page.locator("#branches-0").textContent()).toMatch(
        /^192 succeeded, 8 failed.*guest-25.*Showing 10 of 200/s
      )
      expect(await page.locator("#timeline .wide").textContent()).toMatch(
        /blocked in Book.*hotel.*failed: SupplierDown.*car.*interrupted/s
      )
      expect(await page.locator("#diagram .blocked").first().textContent()).toMatch(/now: blocked.*hotel failed/s)
      // Find and measure the sections in one call, because a live update may replace them between two calls.
      const tops = await page.evaluate(
        (parts) => parts.map((part) => document.querySelector(part)!.getClientRects()[0]!.y),
        ["h1", "#failure", "#visits", "#diagram", "#timeline"]
      )
      expect(tops).toEqual(tops.toSorted((one, other) => one - other))
      expect(await problems(page)).toEqual([])

      mended.add("t-1")
      await trips.retry("t-1")
      await page.locator("#branches-1 summary", { hasText: "3 succeeded" }).waitFor()
      await page.locator("#failure").waitFor({ state: "hidden" })
    })
  )

  it.effect("the list of blocked runs shows errors in full, without overflowing the page", () =>
    inBrowser(async (page) => {
      await startBlocked("t-2")
      await page.goto("/runs/Trip")
      expect(await problems(page)).toEqual([])
      await page.getByRole("link", { name: /^\d+ blocked$/ }).click()
      await page.getByRole("link", { name: "t-2" }).waitFor()
      expect(await page.getByRole("columnheader").allTextContents()).toEqual(["Run", "Workflow", "Status", "Started"])
      const error = page.locator(".runs .error").first()
      expect(await error.evaluate(({ clientHeight, scrollHeight }) => scrollHeight - clientHeight)).toBe(0)
      expect(await problems(page)).toEqual([])
      await page.setViewportSize({ width: 375, height: 700 })
      for (const path of ["/runs", "/runs/Trip/t-2"]) {
        await page.goto(path)
        expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(375)
      }
    })
  )
})

const show = async (file: string, ...args: ReadonlyArray<string>) =>
  (await runHere(folder, ["runs", "show", ...args, "--db", file])).stdout

it("`runs show` lists the outcome of each branch under the step that started the branch", async () => {
  await startBlocked("t-3")
  const text = await show(filename, "t-3")
  expect(text).toMatch(/Notify.*\n {5}192 succeeded, 8 failed \(showing 10\)\n/)
  expect(text).toMatch(/Book.*\n {5}1 succeeded, 1 failed, 1 interrupted by a failure\n {7}flight {2}succeeded/)
  expect(text).toContain(`3 attempts  ${shown}\n`)
  expect(text).not.toContain("last join")
  const { path } = JSON.parse(await show(filename, "t-3", "--json"))
  expect(path[1].join.branches[1]).toMatchObject({ name: "hotel", outcome: "failed", attempts: 3, error: shown })
})

it("the HTTP API's run list, run details and history omit the outcomes of individual branches, even with `showData`", async () => {
  await startBlocked("t-4")
  for (const path of ["", "/t-4", "/t-4/history"]) {
    const text = await (await handler(new Request(`${url}/trips${path}`))).text()
    expect(text).toContain("Book")
    expect(text).not.toMatch(/join|hotel|guest/i)
  }
})

it("the dashboard and CLI still show a run if the earlier release that saved it did not record branch outcomes", async () => {
  await startBlocked("t-5")
  using database = new DatabaseSync(filename, { timeout: 60_000 })
  database.exec("delete from sluice_cell where run = (select n from sluice_run where id = 't-5')")
  const page = await (await handler(new Request(`${url}/runs/Trip/t-5`))).text()
  expect(page).toContain("<b>Notify</b>")
  expect(page).not.toContain('class="branches"')
  expect(await show(filename, "t-5")).toMatch(/Notify.*\n {2}1 .*Book/)
})

// A CLI without the codec leaves the outcomes out when it shows the run.
it("the outcomes of branches are encoded with the journal's codec", async () => {
  const encoded = join(folder, "encoded.db")
  const codec = {
    encode: (text: string) => Buffer.from(text).toString("hex"),
    decode: (text: string) => Buffer.from(text, "hex").toString()
  }
  await using runs = await open(trip, { journal: SqliteJournal.layer({ filename: encoded, codec }), logger: false })
  await startBlocked("t-6", runs)
  expect((await runs.get("t-6")).lastJoin?.branches[1]?.error).toBe(shown)
  const files = readdirSync(folder).filter((file) => file.startsWith("encoded"))
  expect(files.map((file) => readFileSync(join(folder, file), "latin1")).join("")).not.toMatch(/guest-|mailbox/)
  // Within one process, the CLI would inherit the codec of the original file.
  const copy = join(folder, "copy.db")
  using database = new DatabaseSync(encoded, { timeout: 60_000 })
  database.prepare("vacuum into ?").run(copy)
  expect(await show(copy, "t-6")).toMatch(/Notify.*\n {2}1 .*Book/)
})
