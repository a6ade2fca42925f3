/** The manual's site, started with `npm run docs` in a fresh clone under a sub-path, and used in Chromium. */
import { type ChildProcess, spawn } from "node:child_process"
import { cpSync, globSync, mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync } from "node:fs"
import { createRequire } from "node:module"
import { tmpdir } from "node:os"
import { basename, delimiter, dirname, join } from "node:path"
import { createInterface } from "node:readline"
import { AxeBuilder } from "@axe-core/playwright"
import { type Browser, chromium, type Page } from "playwright-core"
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest"
import { readGuidePrograms } from "../../docs/playground/guide.ts"
import { apiPages } from "../../docs/site/apiPages.ts"
import { allPages, chapters } from "../../docs/site/contents.ts"
import { siteFileOf } from "../../docs/site/manual.ts"
import { miniSearch } from "../../docs/site/search.ts"
import { hasEnded, kill } from "../support/children.ts"
import { waitForRun } from "../support/playground.ts"
import { findProgram } from "../support/programs.ts"
import { controlQuestions, tuningQuestions } from "./searchQuestions.ts"

const root = join(import.meta.dirname, "../..")

const laptop = { width: 1366, height: 768 }
const phone = { width: 390, height: 780 }

let clone: string
let server: ChildProcess
let url: string
let browser: Browser
let page: Page
const problems: Array<string> = []

const startSite = async (): Promise<string> => {
  clone = realpathSync(mkdtempSync(join(tmpdir(), "sluice-manual-")))
  const filter = (path: string) => ![".cache", "dist", "node_modules"].includes(basename(path))
  const rootPages = globSync("*.md", { cwd: root })
  for (const path of [".ci", "docs", "examples", "LICENSE", "package.json", "src", "tsconfig.json", ...rootPages])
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
  page = await (await browser.newContext({ baseURL: url, viewport: laptop })).newPage()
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

beforeEach(() => page.setViewportSize(laptop))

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
  await page.getByRole("link", { name: "Policies > Hedges", exact: true }).click()
  await page.locator("main h2#hedges").waitFor()
  expect(page.url()).toBe(`${url}docs/reference/policies.html#hedges`)
})

it("a Mermaid block is drawn as a diagram after following a link in the sidebar", async () => {
  await openGuide()
  await page.locator("aside").getByRole("heading", { name: "Reference" }).click()
  await page.locator("aside").getByRole("link", { name: "Runs", exact: true }).click()
  const states = page.locator(".diagram svg .node")
  await states.getByText("blocked").waitFor()
  expect(await states.allTextContents()).toEqual(expect.arrayContaining(["running", "blocked", "done"]))
})

it("the sidebar lists every page of the manual once", async () => {
  await openGuide()
  const links = await page.locator("aside a").evaluateAll((all) => all.map((link) => link.getAttribute("href")))
  const written = globSync("{docs,examples}/**/*.md", { cwd: clone, exclude: ["**/node_modules", "docs/site"] })
  const pages = [...written, ...apiPages.keys(), "CHANGELOG.md", "CONTRIBUTING.md"]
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
  const programs = readGuidePrograms().map(({ fragment }) => fragment)
  const isBroken = (link: string): boolean => {
    const [address, anchor] = link.split("#")
    if (address === `${url}playground/` && anchor !== undefined) return !programs.includes(`#${anchor}`)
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

it("the manual's dark mode carries into the playground", async () => {
  const context = await browser.newContext({ baseURL: url, colorScheme: "light", viewport: laptop })
  const tab = await context.newPage()
  await tab.goto("")
  await tab.locator(".VPNavBarAppearance [title^=Switch]").click()
  await tab.getByRole("banner").getByRole("link", { name: "Playground" }).click()
  await tab.getByRole("textbox").waitFor()
  expect(await tab.evaluate(() => getComputedStyle(document.body).backgroundColor)).toBe("rgb(14, 17, 20)")
  await context.close()
})

it("copying a terminal session takes its commands, without the prompts and the output", async () => {
  await page.context().grantPermissions(["clipboard-read", "clipboard-write"])
  await openGuide()
  const session = page.locator(".language-console").first()
  const lines = (await session.locator("code").textContent())!.split("\n")
  const commands = lines.filter((line) => line.startsWith("$ ")).map((line) => line.slice(2))
  expect(commands.length).toBeLessThan(lines.length)
  await session.hover()
  await session.locator(".copy").click()
  expect((await page.evaluate(() => navigator.clipboard.readText())).trimEnd()).toBe(commands.join("\n"))
})

it("the server redirects a folder's address without a slash", async () => {
  expect((await fetch(`${url}playground?from=readme`)).url).toBe(`${url}playground/?from=readme`)
})

it.each([laptop, phone])(
  "the landing page's first screen shows a mistake, its message and two links (width: $width)",
  async (size) => {
    await page.setViewportSize(size)
    await page.goto("")
    const parts = [
      page.locator(".wrong .squiggle", { hasText: "Shipped" }),
      page.locator(".message", { hasText: "Property 'Shipped' does not exist" }),
      page.getByRole("link", { name: "Read the guide" }),
      page.getByRole("link", { name: "Try the playground" })
    ]
    for (const part of parts) {
      const { height, width, x, y } = (await part.boundingBox())!
      expect(x + width).toBeLessThan(size.width)
      expect(y + height).toBeLessThan(size.height)
    }
    expect(await page.locator(".timeline").textContent()).toContain("Slowpoke aborted")
  }
)

it("the landing page has the split beside its log, the README's installation, the version and the licence", async () => {
  await page.goto("")
  const split = (await page.locator("pre", { hasText: ".split(" }).boundingBox())!
  const log = (await page.locator(".timeline pre").boundingBox())!
  expect(log.y).toBe(split.y)
  expect(log.x).toBeGreaterThan(split.x + split.width)

  const install = page.locator("section", { hasText: "not on npm yet" })
  const { version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"))
  expect(await install.textContent()).toContain(`Sluice ${version} has the MIT licence`)
  const commands = await install.locator("pre").textContent()
  const firstProgram = await page.locator(".VPHero pre").first().textContent()
  for (const [, name] of firstProgram!.matchAll(/from "(\w+)"/g))
    expect(commands).toMatch(new RegExp(`npm install .*\\b${name}\\b`))
  expect(readFileSync(join(root, "README.md"), "utf8")).toContain(commands)
})

it.each([
  ["docs/guide/parallel.html", ".timeline .row", "sea"],
  ["docs/reference/diagrams.html", ".timeline .row", "west"],
  ["playground/", "#timeline .lane", "sea"]
])("on a phone, a timeline shows the losing branch's outcome in legible type (page: %s)", async (path, rows, loser) => {
  await page.setViewportSize(phone)
  await page.goto(path)
  const outcome = page.locator(rows, { hasText: loser }).locator(".outcome, .notes").filter({ hasText: "interrupted" })
  if (path === "playground/") await waitForRun(page, "Ended at Shipped")
  const { height, width, x } = (await outcome.boundingBox())!
  expect(x + width).toBeLessThanOrEqual(phone.width)
  expect(height).toBeGreaterThan(12)
})

it("no code scrolls sideways on a laptop, and no page, compiler message or timeline does on a phone", async () => {
  const context = await browser.newContext({ baseURL: url, javaScriptEnabled: false })
  const tab = await context.newPage()
  await tab.goto("docs/guide/start.html")
  const articles = allPages.map((path) => {
    const html = readFileSync(join(clone, "docs/site/dist", siteFileOf(path).replace(/md$/, "html")), "utf8")
    return { path, html: /<main.*?>(.*)<\/main>/s.exec(html)![1]!.replaceAll("data-variant", "data-visible") }
  })
  // Showing each article in one page is much faster than loading them all.
  const overflowing = (selector: string): Promise<ReadonlyArray<string>> =>
    tab.evaluate(
      ({ articles, selector }) =>
        articles.flatMap(({ html, path }) => {
          document.querySelector("main")!.innerHTML = html
          return [...document.querySelectorAll(selector)].some((box) => box.scrollWidth > box.clientWidth) ? path : []
        }),
      { articles, selector }
    )
  // A headless browser has no scroll bar, which takes up to 17 pixels.
  await tab.setViewportSize({ ...laptop, width: laptop.width - 17 })
  expect(await overflowing("html, pre")).toEqual([])
  await tab.setViewportSize(phone)
  expect(await overflowing("html, .message pre, .timeline pre")).toEqual([])
  await context.close()
})

it("the choice of Effect applies to every tab, to later pages and to the playground, which links back", async () => {
  const visibleCode = async () => (await page.getByRole("tabpanel").allTextContents()).join()
  await openGuide()
  expect(await visibleCode()).not.toContain('from "effect"')
  await page.getByRole("tab", { name: "Effect" }).last().click()
  expect(await visibleCode()).toMatch(/Schema\.Struct.*Durable\.layer/s)
  expect(await visibleCode()).not.toContain('from "zod"')

  await page.goto("docs/guide/retries.html")
  expect(await visibleCode()).toContain("class BankDown")
  await page.getByRole("link", { name: "Open in playground" }).click()
  expect(await page.getByRole("textbox").textContent()).toContain("class BankDown")
  await page.getByRole("link", { name: "Back to the guide" }).click()
  await page.getByRole("tab", { name: "Effect", selected: true }).press("ArrowLeft")
  expect(page.url()).toBe(`${url}docs/guide/retries.html`)
  expect(await visibleCode()).toContain('from "zod"')
})

it("the sidebar scrolls to the current page", async () => {
  await page.goto("docs/reference/platforms.html")
  await page.waitForFunction(() => document.querySelector(".VPSidebar")!.scrollTop > 0)
  expect((await page.locator("aside .is-active").boundingBox())!.y).toBeLessThan(laptop.height)
})

it("the checklist has boxes to tick", async () => {
  await page.goto("docs/production/checklist.html")
  await page.getByRole("checkbox", { name: "Each wait has a deadline" }).check()
  expect(await page.locator("main").textContent()).not.toContain("[ ]")
})

it("on a phone, the search button has a name although it shows only an icon", async () => {
  await page.setViewportSize(phone)
  await openGuide()
  expect(await page.getByRole("button", { name: "Search", exact: true }).count()).toBe(1)
})

it("on a phone, a wide diagram has a name and keeps its labels legible", async () => {
  await page.setViewportSize(phone)
  await page.goto("docs/guide/rules.html")
  const label = page.getByRole("figure", { name: "Diagram: Order" }).locator(".node text", { hasText: "Pack" })
  const pixels = await label.evaluate(
    (text: SVGTextElement) => Number.parseFloat(getComputedStyle(text).fontSize) * text.getScreenCTM()!.a
  )
  expect(pixels).toBeGreaterThan(11.5)
})

it.each(["light", "dark"] as const)(
  "the landing page and the guide meet WCAG 2.1 AA (scheme: %s)",
  async (colorScheme) => {
    await page.emulateMedia({ colorScheme, reducedMotion: "reduce" })
    for (const path of ["", "docs/guide/states.html"]) {
      await page.goto(path)
      await page.locator(path === "" ? ".VPNavBarAppearance [title^=Switch]" : ".diagram svg").waitFor()
      const { violations } = await new AxeBuilder({ page })
        .setLegacyMode()
        .withTags(["wcag2a", "wcag2aa", "wcag21a", "wcag21aa"])
        .analyze()
      expect(violations.map(({ help, nodes }) => [path, help, nodes[0]?.html, nodes[0]?.failureSummary])).toEqual([])
    }
  }
)

it("`llms.txt` links to every page as Markdown, and `llms-full.txt` has the users' pages", async () => {
  const get = async (path: string) => (await fetch(new URL(path, url))).text()
  const links = Array.from((await get("llms.txt")).matchAll(/\]\((.+?\.md)\)/g), ([, link]) => link!)
  expect(new Set(links)).toEqual(new Set(allPages.map((path) => `/sub/path/${path}`)))
  for (const link of links) expect(await get(link)).toMatch(/^# /)
  const full = await get("llms-full.txt")
  for (const path of chapters.flatMap(({ pages }) => pages)) expect(full.includes(await get(path)), path).toBe(true)
  expect(full).not.toContain("# Contributing")
})

describe("the built search index", () => {
  let index: { search(query: string): ReadonlyArray<{ readonly id: string }> }
  beforeAll(() => {
    const require = createRequire(join(clone, "docs/site/main.ts"))
    const [file] = globSync(join(clone, "docs/site/dist/assets/chunks/@localSearchIndexroot.*"))
    index = require("minisearch").loadJSON(require(file!).default, {
      ...miniSearch.options,
      searchOptions: miniSearch.searchOptions
    })
  })

  it.each([
    { set: "tuning", questions: tuningQuestions, percent: 85 },
    { set: "control", questions: controlQuestions, percent: 70 }
  ])(
    "the first three hits answer at least $percent percent of the questions, as keywords and as sentences (set: $set)",
    ({ percent, questions }) => {
      for (const form of [0, 1] as const) {
        const missed = questions.filter(
          (question) =>
            !index
              .search(question[form])
              .slice(0, 3)
              .some(({ id }) => question[2].test(id))
        )
        expect(missed.length, missed.map((question) => question[form]).join("; ")).toBeLessThanOrEqual(
          questions.length * (1 - percent / 100)
        )
      }
    }
  )

  it.each([
    ["retry", /guide\/retries/],
    ["how do I retry a failed step", /guide\/retries/],
    ["refund", /guide\/(sagas|money)/],
    ["refund a payment", /guide\/(sagas|money)/],
    ["undo", /guide\/sagas/],
    ["crash", /guide\/crashes/],
    ["timer", /guide\/signals/],
    ["child workflow", /guide\/child-workflows/]
  ])("the first hit for a topic of the guide is on the page that teaches it (query: %s)", (query, pages) => {
    expect(index.search(query)[0]!.id).toMatch(pages)
  })

  it.each([
    ["interrupt losing branches", "docs/guide/parallel.html#branches-are-fibers"],
    ["changelog", "CHANGELOG.html#changelog"]
  ])("the first hit for a synonym is the section that it stands for (query: %s)", (query, section) => {
    expect(index.search(query)[0]!.id).toBe(`/sub/path/${section}`)
  })

  it.each([
    ["singleton", "docs/recipes.html#one-run-for-each-key"],
    ["signal-with-start", "docs/guide/service.html#2-let-a-signal-start-the-run"]
  ])("another engine's term finds its explanation, and the right recipe in five hits (query: %s)", (query, section) => {
    const hits = index.search(query).map(({ id }) => id.replace("/sub/path/", ""))
    expect(hits[0]).toBe(section)
    expect(hits.slice(0, 5).find((id) => id.includes("recipes"))).toBe("docs/recipes.html#one-run-for-each-key")
  })

  it.each([
    ["implement", "definitionimplement"],
    [".state", "builderstate"],
    [".retry", "taskretry"],
    ["orders.start", "runsstart"]
  ])("the first hit for a method is its section of the API reference (method: %s)", (query, anchor) => {
    expect(index.search(query)[0]!.id.split("#")[1]).toBe(anchor)
  })
})
