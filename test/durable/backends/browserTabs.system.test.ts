/** Tests several Chromium tabs that share one storage. */
import { createServer } from "node:http"
import type { AddressInfo } from "node:net"
import { fileURLToPath } from "node:url"
import { expect, layer } from "@effect/vitest"
import { Effect } from "effect"
import type { Page } from "playwright-core"
import { bundleForBrowser, Chrome, open } from "../../support/chrome.ts"
import { isLong, longOf } from "../../support/long.ts"

const script = bundleForBrowser(fileURLToPath(new URL("sharedTab.ts", import.meta.url)))

const serve = Effect.acquireRelease(
  Effect.promise(async () => {
    const { code } = await script
    const server = createServer(({ url }, response) => {
      response.setHeader("content-type", "text/html; charset=utf-8")
      response.end(url === "/elsewhere" ? "Elsewhere" : `<script type="module">${code}</script>`)
    })
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve))
    return server
  }),
  (server) => Effect.sync(() => server.close().closeAllConnections())
)

/** Controls a page through the DevTools protocol, because Playwright loses track of pages in the back/forward cache. */
const control = async (page: Page) => {
  const session = await page.context().newCDPSession(page)
  const run = async (expression: string): Promise<unknown> => {
    const options = { expression, awaitPromise: true, returnByValue: true, userGesture: true }
    const { exceptionDetails, result } = await session.send("Runtime.evaluate", options)
    if (exceptionDetails !== undefined) throw new Error(exceptionDetails.exception?.description)
    return result.value
  }
  /** Runs an expression that leaves the page, which may be gone before it can answer. */
  const navigate = (expression: string) =>
    run(expression).catch((error) => expect(String(error)).toContain("Inspected target navigated"))
  const shows = (expression: string, value: unknown) =>
    expect.poll(() => run(expression), { timeout: 60_000 }).toEqual(value)
  await shows("typeof tab", "object")
  return { navigate, page, run, session, shows }
}

type Tab = Awaited<ReturnType<typeof control>>

/** Runs a test that opens tabs. `localhost` is a secure context, and other hosts are not. */
const withTabs = (test: (newTab: () => Promise<Tab>) => Promise<void>, { host = "localhost", query = "" } = {}) =>
  Effect.gen(function* () {
    const { port } = (yield* serve).address() as AddressInfo
    const context = (yield* open(`http://${host}:${port}`)).context()
    yield* Effect.promise(() =>
      test(async () => {
        const page = await context.newPage()
        await page.goto(`/${query}`)
        return control(page)
      })
    )
  })

const beginJob = async (tab: Tab) => {
  await tab.run("tab.start('a')")
  await tab.shows("tab.begun", ["a"])
}

const goElsewhere = async (tab: Tab) => {
  await tab.navigate("location.href = '/elsewhere'")
  await tab.shows("document.body.textContent", "Elsewhere")
}

const addSideBySide = (tabs: number, times: number) =>
  withTabs(async (newTab) => {
    const all: Array<Tab> = []
    while (all.length < tabs) all.push(await newTab())
    await Promise.all(all.map(({ run }) => run(`tab.count().then(() => tab.add(${times}))`)))
    for (const tab of all) await tab.shows("tab.total()", tabs * times)
  })

const takeOver = (leave: (tab: Tab) => Promise<unknown>) =>
  withTabs(async (newTab) => {
    const first = await newTab()
    await beginJob(first)
    const second = await newTab()
    await second.run("tab.start('b')")
    await first.shows("tab.begun", ["a", "b"])
    expect(await second.run("tab.begun")).toEqual([])
    await leave(first)
    await second.shows("tab.begun.toSorted()", ["a", "b"])
    await second.run("tab.finish()")
    await second.shows("Promise.all(['a', 'b'].map(tab.status))", ["done", "done"])
  })

const goBack = (options: { host?: string; query?: string }, isCached = true) =>
  withTabs(async (newTab) => {
    const tab = await newTab()
    await tab.run("tab.count().then(() => tab.add(1))")
    // A page that holds a lock is not cached.
    if (!isCached) await tab.run("new Promise((held) => navigator.locks.request('x', () => new Promise(() => held())))")
    await tab.navigate("location.search += '&next'")
    await tab.shows("location.search.includes('next') && typeof tab", "object")
    await tab.run("tab.add(2).then(() => tab.start('a'))")
    await tab.shows("tab.total()", 3)
    await tab.navigate("history.back()")
    await tab.shows("[location.search.includes('next'), tab.isRestored]", [false, isCached])
    await tab.run("tab.finish(), tab.add(4)")
    await tab.shows("Promise.all([tab.total(), tab.status('a')])", [7, "done"])
  }, options)

const openWindow = (host: string, opening: string) =>
  withTabs(
    async (newTab) => {
      const first = await newTab()
      await first.run("tab.count()")
      await beginJob(first)
      const [page] = await Promise.all([first.page.context().waitForEvent("page"), first.run(opening)])
      const copy = await control(page)
      await copy.run("tab.start('a').then(() => tab.start('b')).then(() => tab.add(1))")
      await copy.shows("Promise.all([tab.begun, tab.status('a'), tab.total()])", [["b"], "paused", 1])
      await first.run("tab.finish()")
      await first.shows("Promise.all([tab.begun, tab.status('a'), tab.total()])", [["a"], "done", 0])
    },
    { host, query: "?session" }
  )

layer(Chrome.withPageCache, { excludeTestServices: true })("in Chromium", (it) => {
  it.effect("no signal is lost when two tabs send signals concurrently", () => addSideBySide(2, 30))
  it.effect("another tab takes over the runs when the executing tab closes", () => takeOver(({ page }) => page.close()))
  longOf(it).effect("a page restored from the back/forward cache sees the changes that the following page made", () =>
    goBack({})
  )
  longOf(it).effect(
    "a window opened with a copy of `sessionStorage` does not repeat the original window's running step",
    () => openWindow("localhost", "void window.open(location.href)")
  )
  it.effect("over plain HTTP, `localStorage` is rejected, but keeps its runs for a wrapper to open", () =>
    withTabs(
      async (newTab) => {
        const tab = await newTab()
        await tab.run("tab.count().then(() => tab.add(2))")
        await tab.shows("tab.total()", 2)
        const stored = await tab.run("localStorage.runs")
        await tab.page.goto("/")
        await tab.shows("globalThis.refusal", expect.stringMatching(/over HTTPS, or use `sessionStorage`/))
        const runsIn = (item: unknown) => JSON.parse(String(item)).runs
        expect(runsIn(await tab.run("localStorage.runs"))).toEqual(runsIn(stored))
        await tab.page.goto("/?wrapped")
        await tab.shows("globalThis.tab?.total()", 2)
      },
      { host: "tabs.test", query: "?wrapped" }
    )
  )

  if (!isLong) return
  it.effect("no signal is lost when four tabs send signals concurrently", () => addSideBySide(4, 150))
  it.effect("another tab takes over the runs when the executing tab enters the back/forward cache", () =>
    takeOver(goElsewhere)
  )
  it.effect("a second tab takes over a tab's runs when the browser sends that tab a `freeze` event", () =>
    takeOver(({ run }) => run("document.dispatchEvent(new Event('freeze'))"))
  )
  it.effect("another tab takes over the runs when the executing tab crashes", () =>
    takeOver(({ page, session }) => Promise.any([page.waitForEvent("crash"), session.send("Page.crash")]))
  )
  // The browser restores the page from its back/forward cache.
  it.effect("a page restored by the Back button sees the latest run data in `sessionStorage`", () =>
    goBack({ query: "?session" })
  )
  // The browser restores the page from its back/forward cache.
  it.effect("a page restored by the Back button sees the latest run data in a custom storage", () =>
    goBack({ host: "tabs.test", query: "?wrapped" })
  )
  it.effect("runs continue with their latest data when the Back button causes a full page reload", () =>
    goBack({}, false)
  )
  // The copy's `opener` is null, so the copy has no reference to the original window.
  it.effect("opening a copy of a browser window does not repeat the step that the original window is executing", () =>
    openWindow("localhost", "window.open(location.href).opener = null")
  )
  it.effect(
    "a duplicated window does not repeat the original window's running step, even if Web Locks are unavailable",
    () => openWindow("tabs.test", "void window.open(location.href)")
  )
  it.effect("a reloaded tab resumes its runs instead of being mistaken for a duplicated tab", () =>
    withTabs(
      async (newTab) => {
        const tab = await newTab()
        await beginJob(tab)
        await tab.page.reload()
        await tab.shows("tab.begun", ["a"])
      },
      { query: "?session" }
    )
  )
  it.effect("cancelling a large run frees space when `localStorage` is full", () =>
    withTabs(async (newTab) => {
      const tab = await newTab()
      await tab.run("tab.count(1_000_000).then(() => tab.add(8))")
      await tab.shows("tab.logged.some((line) => line.includes('may be full'))", true)
      await tab.run("tab.cancel()")
      await tab.shows("tab.counterStatus()", "cancelled")
      expect(await tab.run("localStorage.runs.length")).toBeLessThan(3_100_000)
    })
  )
})
