/** The manual's site, started with `npm run docs` in a fresh clone under a sub-path, and used in Chromium. */
import { type ChildProcess, spawn } from "node:child_process"
import { cpSync, globSync, mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync } from "node:fs"
import { tmpdir } from "node:os"
import { basename, delimiter, dirname, join } from "node:path"
import { createInterface } from "node:readline"
import { type Browser, chromium, type Page } from "playwright-core"
import { afterAll, afterEach, beforeAll, expect, it } from "vitest"
import { hasEnded, kill } from "../support/children.ts"
import { waitForRun } from "../support/playground.ts"
import { findProgram } from "../support/programs.ts"

const root = join(import.meta.dirname, "../..")

let clone: string
let server: ChildProcess
let url: string
let browser: Browser
let page: Page
const problems: Array<string> = []

const startSite = async (): Promise<string> => {
  clone = realpathSync(mkdtempSync(join(tmpdir(), "sluice-manual-")))
  const filter = (path: string) => ![".cache", "dist", "node_modules"].includes(basename(path))
  for (const path of [".ci", "docs", "examples", "LICENSE", "package.json", "README.md", "src", "tsconfig.json"])
    cpSync(join(root, path), join(clone, path), { recursive: true, filter })
  symlinkSync(join(root, "node_modules"), join(clone, "node_modules"), "dir")
  server = spawn("npm", ["run", "docs", "--", "--base", "/sub/path"], {
    cwd: clone,
    env: { ...process.env, PATH: [dirname(process.execPath), process.env.PATH].join(delimiter) },
    detached: true,
    stdio: ["ignore", "pipe", "inherit"]
  })
  for await (const line of createInterface(server.stdout!)) {
    const address = /^The manual is at (\S+\/sub\/path\/) /.exec(line)?.[1]
    if (address !== undefined) return address
  }
  throw new Error("`npm run docs` ended without printing an address")
}

beforeAll(async () => {
  url = await startSite()
  browser = await chromium.launch({ executablePath: findProgram("chromium") })
  page = await browser.newPage({ baseURL: url, viewport: { width: 1400, height: 900 } })
  page.setDefaultTimeout(120_000)
  page.on("pageerror", (error) => problems.push(error.message))
  page.on("response", (response) => response.ok() || problems.push(`${response.status()}: ${response.url()}`))
  await page.route(
    ({ href }) => !href.startsWith(url),
    (route) => {
      problems.push(`outside the site: ${route.request().url()}`)
      return route.abort()
    }
  )
})

afterEach(() => expect(problems.splice(0)).toEqual([]))

afterAll(async () => {
  await browser?.close()
  if (server !== undefined && !hasEnded(server)) {
    // The server is a grandchild of npm, so the whole process group has to end.
    process.kill(-server.pid!, "SIGKILL")
    await kill(server)
  }
  rmSync(clone, { recursive: true })
})

/** Opens a page and waits for its diagram, which also shows that the page's scripts have started. */
const openGuide = async (): Promise<void> => {
  await page.goto("docs/guide/start.html")
  await page.locator(".diagram svg").waitFor()
}

it("a search leads to the matching section without a request outside the site", async () => {
  await openGuide()
  await page.getByRole("button", { name: "Search" }).click()
  await page.getByRole("searchbox").fill("hedges")
  await page.getByRole("link", { name: "Policies > Hedges" }).click()
  await page.locator("main h2#hedges").waitFor()
  expect(page.url()).toBe(`${url}docs/reference/policies.html#hedges`)
})

it("a Mermaid block is drawn as a diagram after following a link in the sidebar", async () => {
  await openGuide()
  await page.locator("aside").getByRole("heading", { name: "Reference" }).click()
  await page.locator("aside").getByRole("link", { name: "Runs", exact: true }).click()
  const states = page.locator(".diagram svg .node")
  await states.getByText("undoing").waitFor()
  expect(await states.allTextContents()).toEqual(expect.arrayContaining(["running", "blocked", "done"]))
})

it("the sidebar lists every page of the manual once", async () => {
  await openGuide()
  const links = await page.locator("aside a").evaluateAll((all) => all.map((link) => link.getAttribute("href")))
  const pages = globSync("{docs,examples}/**/*.md", { cwd: clone, exclude: ["**/node_modules"] })
  const expected = pages.map((path) => `/sub/path/${path.replace("README", "index").replace(/\.md$/, ".html")}`)
  expect(links.sort()).toEqual(expected.sort())
})

it("every link on the site leads to an existing page and heading", () => {
  const cwd = join(clone, "docs/site/dist")
  const pages = new Map(
    globSync("**/*.html", { cwd }).map((path) => [url + path, readFileSync(join(cwd, path), "utf8")])
  )
  const links = [...pages].flatMap(([address, html]) =>
    Array.from(html.matchAll(/<a [^>]*?href="(?!https?:)([^"]+)"/g), ([, href]) => new URL(href!, address).href)
  )
  const isBroken = (link: string): boolean => {
    const [address, anchor] = link.split("#")
    const html = pages.get(address!.replace(/\/$/, "/index.html"))
    return html === undefined || (anchor !== undefined && !html.includes(`id="${decodeURIComponent(anchor)}"`))
  }
  expect(links).toContain(`${url}examples/ad-exchange/auction-ts.html`)
  expect([...new Set(links)].filter(isBroken)).toEqual([])
})

it("the navigation bar opens the playground, which runs its first example", async () => {
  await openGuide()
  await page.getByRole("banner").getByRole("link", { name: "Playground" }).click()
  await waitForRun(page, "Ended at Shipped")
  expect(page.url()).toContain(`${url}playground/`)
})
