/** The playground as a newcomer gets it: started with `npm run playground` in a fresh clone, and used in Chromium. */
import { type ChildProcess, spawn } from "node:child_process"
import { cpSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from "node:fs"
import { tmpdir } from "node:os"
import { basename, delimiter, dirname, join } from "node:path"
import { createInterface } from "node:readline"
import { AxeBuilder } from "@axe-core/playwright"
import { type Browser, chromium, type Page, type Route } from "playwright-core"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { readGuidePrograms } from "../../docs/playground/guide.ts"
import { hasEnded, kill } from "../support/children.ts"
import {
  brokenSource,
  click,
  exampleSource,
  gzippedBytes,
  replaceProgram,
  waitForCompiler,
  waitForRun
} from "../support/playground.ts"
import { findProgram } from "../support/programs.ts"

const root = join(import.meta.dirname, "../..")

let clone: string
let server: ChildProcess
let url: string
let browser: Browser
/** Most tests share this page, because starting the compiler takes seconds. */
let page: Page
const requests: Array<string> = []
const pageErrors: Array<Error> = []

const startPlayground = async (): Promise<string> => {
  clone = realpathSync(mkdtempSync(join(tmpdir(), "sluice-playground-")))
  const filter = (path: string) => !["dist", "node_modules"].includes(basename(path))
  for (const path of [".ci", "docs/guide", "docs/playground", "package.json", "src", "tsconfig.json"])
    cpSync(join(root, path), join(clone, path), { recursive: true, filter })
  // The editor's packages are installed for real. Downloading the repository's tools again would take too long.
  symlinkSync(join(root, "node_modules"), join(clone, "node_modules"), "dir")
  const env = { ...process.env, PATH: [dirname(process.execPath), process.env.PATH].join(delimiter) }
  server = spawn("npm", ["run", "playground"], {
    cwd: clone,
    env,
    detached: true,
    stdio: ["ignore", "pipe", "inherit"]
  })
  for await (const line of createInterface(server.stdout!)) {
    const address = /^The playground is at (\S+)/.exec(line)?.[1]
    if (address !== undefined) return address
  }
  throw new Error("`npm run playground` ended without printing an address")
}

const newPage = async () => {
  const context = await browser.newContext({ viewport: { width: 1400, height: 900 } })
  context.setDefaultTimeout(120_000)
  return context.newPage()
}

beforeAll(async () => {
  url = await startPlayground()
  browser = await chromium.launch({ executablePath: findProgram("chromium") })
  page = await newPage()
  page.context().on("request", (request) => requests.push(request.url()))
  page.on("pageerror", (error) => pageErrors.push(error))
  await page.goto(url)
})

afterAll(async () => {
  await browser?.close()
  if (server !== undefined && !hasEnded(server)) {
    // The server is a grandchild of npm, so the whole process group has to end.
    process.kill(-server.pid!, "SIGKILL")
    await kill(server)
  }
  rmSync(clone, { recursive: true })
})

const textOf = (selector: string) => page.locator(selector).textContent()

const waitForOutput = (text: string) => page.locator("#output", { hasText: text }).waitFor()

const openExample = async (title: string) => {
  await click(page, title)
  await click(page, "Reset")
  await waitForCompiler(page, "No errors")
}

const accessibilityProblems = async () =>
  (await new AxeBuilder({ page }).setLegacyMode().analyze()).violations.map(({ help, nodes }) => [help, nodes[0]?.html])

describe("`npm run playground`", () => {
  it("the server listens on the loopback address, and serves only the site's files", async () => {
    expect(new URL(url).hostname).toBe("127.0.0.1")
    expect((await fetch(`${url}?from=readme`)).status).toBe(200)
    expect((await fetch(`${url}package.json`)).status).toBe(404)
  })

  // This catches a large dependency that is bundled by mistake. If ordinary growth reaches the limit, raise it.
  it("the built site is smaller than 3.5 MB when gzipped", () => {
    expect(gzippedBytes(join(clone, "docs/playground/dist"))).toBeLessThan(3_500_000)
  })
})

describe("loading the playground", () => {
  it("the page shows the progress of the compiler download, and reports when the download fails", async () => {
    const loading = await newPage()
    const heldRequests: Array<Route> = []
    await loading.route("**/compiler.js", (route) => void heldRequests.push(route))
    await loading.goto(url)
    await loading.locator("#progress:not([value='0'])").waitFor()
    expect(Number(await loading.getByRole("progressbar").getAttribute("value"))).toBeLessThan(100)
    expect(await loading.locator("#compiler-status").textContent()).toBe("Downloading the compiler…")
    expect(await loading.getByRole("textbox").textContent()).toContain("Workflow.define")
    await expect.poll(() => heldRequests, { timeout: 120_000 }).toHaveLength(1)
    await heldRequests[0]!.fulfill({ status: 503 })
    await waitForCompiler(loading, /unavailable.*503/)
    await loading.context().close()
  })
})

describe("the playground's examples", () => {
  it("the Race example runs automatically, and its diagram and timeline show the losing branch as interrupted", async () => {
    await waitForRun(page, "Ended at Shipped")
    expect(await textOf("#diagram")).toContain("sea interrupted")
    expect(await page.locator("#timeline .lane", { hasText: "sea" }).locator(".notes").textContent()).toBe(
      "interrupted"
    )
    expect(await textOf("#output")).toBe('{"_tag":"Shipped","payload":700}\n')
    await waitForCompiler(page, "No errors")
    expect(await page.getByRole("progressbar").count()).toBe(0)
  })

  it("the example named 'Rule' compiles, and the page shows that its run ended at `Delivered`", async () => {
    await openExample("Rule")
    await waitForRun(page, "Ended at Delivered")
  })

  it("the Saga example undoes its steps in reverse order", async () => {
    await openExample("Saga")
    await waitForRun(page, "Ended at Cancelled")
    expect(await textOf("#output")).toMatch(
      /^Reserve the piano\nCharge 9900 cents\nRefund 9900 cents\nRelease the piano\n/
    )
    expect(await textOf("#timeline")).toContain("↺ Charge")
    expect(await textOf("#diagram")).not.toContain("unfinished")
  })

  it("the Approve and Reject buttons send their signals to the waiting Approval example", async () => {
    await click(page, "Approval")
    await waitForRun(page, "Waiting in Review")
    await page.locator("#diagram .current", { hasText: "Review" }).waitFor()
    await click(page, "Approve")
    await waitForRun(page, "Ended at Paid")
    expect(await textOf("#output")).toContain("Approved by Ada")
    expect(await page.getByRole("button", { name: "Reject" }).isDisabled()).toBe(true)

    await click(page, "Run")
    await click(page, "Reject")
    await waitForRun(page, "Ended at Rejected")
    expect(await textOf("#output")).toContain("no receipt")
  })

  it.each([
    ["Race", "Property 'Shipped' does not exist on type 'OnlyTo<"],
    ["Rule", "'Delivered' can be reached without 'Charge -> Ship': Pack → Ship → Delivered"],
    ["Saga", "Argument of type 'string' is not assignable"],
    ["Approval", "'name' does not exist in type"]
  ])("making the edit that an example suggests causes a compiler error (example: %s)", async (title, message) => {
    await click(page, title)
    await replaceProgram(page, brokenSource(title))
    await waitForCompiler(page, /\d error/)
    expect(await page.locator("#problems li").first().textContent()).toContain(message)
    if (title === "Rule") expect(await textOf("#compiler-status")).toBe("1 error")
    await page.locator(".cm-lintRange-error").first().waitFor()
    expect(await page.getByRole("button", { name: "Run", exact: true }).isDisabled()).toBe(true)
  })
})

describe("the playground's editor", () => {
  it("edits to an example survive switching to another example, until Reset is pressed", async () => {
    await click(page, "Race")
    await replaceProgram(page, "// my draft")
    await click(page, "Rule")
    await click(page, "Race")
    expect(await page.getByRole("textbox").textContent()).toBe("// my draft")
    await click(page, "Reset")
    expect(await page.getByRole("textbox").textContent()).toContain("Four carriers")
  })

  it("switching to an example that does not compile clears the previous run from the page", async () => {
    await click(page, "Race")
    await replaceProgram(page, brokenSource("Race"))
    await openExample("Approval")
    await waitForRun(page, "Waiting in Review")
    await click(page, "Race")
    await waitForCompiler(page, "1 error")
    expect(await textOf("#run-status")).toBe("Not started")
    expect(await page.locator("#panels svg, #panels button").count()).toBe(0)
    expect(await page.locator("#outdated").isVisible()).toBe(false)
  })

  it("the output panels are marked as out of date while the edited program has compile errors", async () => {
    const opacity = () => page.locator("#panels").evaluate((panels) => Number(getComputedStyle(panels).opacity))
    await openExample("Rule")
    await waitForRun(page, "Ended at Delivered")
    await replaceProgram(page, brokenSource("Rule"))
    await waitForCompiler(page, /\d error/)
    expect(await page.getByText("This run is out of date").isVisible()).toBe(true)
    expect(await opacity()).toBeLessThan(1)

    await replaceProgram(page, exampleSource("Rule"))
    await waitForCompiler(page, "No errors")
    expect(await page.locator("#outdated").isVisible()).toBe(false)
    expect(await opacity()).toBe(1)
  })

  it("hovering over an identifier shows its type and documentation", async () => {
    await openExample("Race")
    await page.getByRole("textbox").getByText("atLeast", { exact: true }).hover()
    expect(await textOf(".hover pre")).toContain("atLeast")
    expect(await textOf(".hover p")).toMatch(/\w+ \w+/)
  })

  it("autocompletion after `to.` offers only the permitted targets of the state", async () => {
    const source = exampleSource("Race")
    await replaceProgram(page, `${source.slice(0, source.indexOf("export const"))}Order.task("Quote", ({ to }) => to`)
    await page.keyboard.type(".")
    const completions = page.locator("#editor").getByRole("option")
    await completions.first().waitFor()
    expect(await completions.allTextContents()).toEqual(["Dropped", "Pay"])
  })

  it("type errors are hidden while the code has a syntax error", async () => {
    await replaceProgram(page, 'const count: number = "one"\nconst half = (')
    await waitForCompiler(page, /\d error/)
    expect(await textOf("#problems")).toBe("Line 2Expression expected.")
  })

  it("the diagram is redrawn after an edit that compiles", async () => {
    await replaceProgram(page, exampleSource("Rule").replaceAll("Pack", "Wrap"))
    await page.locator("#diagram", { hasText: "Wrap" }).waitFor()
  })
})

describe("running the user's code", () => {
  it("console output is shown as plain text, even if it looks like HTML", async () => {
    await replaceProgram(page, 'console.log("<b>bold</b>", await Promise.resolve({ cents: 1 }))')
    await waitForRun(page, "Nothing to run")
    expect(await textOf("#output")).toContain('<b>bold</b> {"cents":1}\nTo run a workflow, export it')
    expect(await page.locator("#output *").count()).toBe(0)
  })

  it("an error thrown by the user's code is shown in the output", async () => {
    await replaceProgram(page, 'throw new RangeError("too far")')
    await waitForRun(page, "Failed")
    expect(await textOf("#output")).toBe("RangeError: too far\n")
    expect(await textOf("#timeline")).toBe("The program has not started a run.")
  })

  const raceWithPay = (code: string) => exampleSource("Race").replace('yield* Effect.sleep("300 millis")', code)

  it("a failure appears beside the status, with its fields", async () => {
    const fail = "if (payload > 0) yield* Effect.die(new Nope({ id: 7 }))"
    const nope = 'class Nope extends Schema.TaggedError<Nope>()("Nope", { id: Schema.Int }) {}\n'
    await replaceProgram(page, raceWithPay(fail).replace("const quote", `${nope}const quote`))
    await waitForRun(page, 'Failed: Nope {"id":7}')
  })

  it("after an endless loop in a handler, no picture shows the run as running, and the page says why", async () => {
    await replaceProgram(page, raceWithPay("while (payload > 0) {}"))
    await waitForRun(page, "Does it have an endless loop?")
    expect(await textOf("#diagram")).toContain("Quote")
    expect(await textOf("#diagram")).not.toContain("running")
    expect(await page.locator("#diagram .current").count()).toBe(0)
    expect(await textOf("#timeline")).toContain("the program stopped responding")
  })

  it("after an endless loop in the first state, the page gives that as the reason for the missing timeline", async () => {
    await replaceProgram(page, exampleSource("Rule").replace('yield* Effect.sleep("300 millis")', "while (payload) {}"))
    await page.locator("#diagram", { hasText: "Pack" }).waitFor()
    await waitForRun(page, "Does it have an endless loop?")
    expect(await textOf("#timeline")).toContain("the program stopped responding")
  })

  it("after Stop, the timeline shows the branches as interrupted", async () => {
    await replaceProgram(page, exampleSource("Race").replace("quote(700, 800)", "quote(700, 800_000)"))
    await page.locator("#timeline svg", { hasText: "in progress" }).waitFor()
    await page.locator("#diagram .current").waitFor()
    await click(page, "Stop")
    expect(await textOf("#timeline")).toContain("interrupted")
    expect(await textOf("#panels")).not.toMatch(/in progress|running/)
  })

  const raceInBackground = exampleSource("Race")
    .replace("quote(700, 800)", "quote(700, 800_000)")
    .replace("export const workflow", "const order")
    .concat('\nEffect.runPromise(order.run(input))\nawait Effect.runPromise(Effect.sleep("300 millis"))\n')

  it("a run that outlives the program's last line can still be stopped", async () => {
    await replaceProgram(page, raceInBackground)
    await page.locator("#run-status", { hasText: /^Running$/ }).waitFor()
    await click(page, "Stop")
    expect(await textOf("#timeline")).toContain("interrupted")
    expect(await textOf("#timeline")).not.toContain("in progress")
  })

  it("a durable run that is blocked ends the program, with the reason beside the status", async () => {
    const fail = 'if (action.startsWith("Charge")) throw new RangeError("no such card")'
    await replaceProgram(page, exampleSource("Saga").replace("console.log(action)", fail))
    await page.locator("#run-status", { hasText: /^Failed: .*blocked.*no such card/s }).waitFor()
    expect(await textOf("#panels")).not.toMatch(/in progress|running/)
  })

  it("a parked run continues after the program's last line, as long as its journal is open", async () => {
    await replaceProgram(
      page,
      `import { Workflow } from "sluice"
      import * as MemoryJournal from "sluice/durable/memory"
      import { open } from "sluice/promise"
      import * as z from "zod"
      class Nap extends Workflow.durable("Nap", { timeout: "7 days" })
        .signal("Wake").state("Sleep", z.null(), ["Awake"]).exit("Awake").start("Sleep") {}
      const nap = Nap.implement({ Sleep: Nap.wait("Sleep", { Wake: ({ to }) => to.Awake() }).after("3 days", ({ to }) => to.Awake()) })
      const naps = await open(nap, { journal: MemoryJournal.layer })
      const id = await naps.start(null)
      await naps.wait(id, { until: "Sleep" })
      setTimeout(() => naps.signal(id, { signal: "Wake" }), 3000)`
    )
    await page.locator("#timeline svg", { hasText: "Awake" }).waitFor()
    await waitForRun(page, "Finished")
    expect(await textOf("#timeline")).not.toMatch(/in progress|interrupted/)
  })

  it("an uncaught error stops the program's runs", async () => {
    await replaceProgram(page, `${raceInBackground}throw new RangeError("too early")`)
    await waitForRun(page, "Failed: RangeError: too early")
    expect(await textOf("#timeline")).toContain("interrupted")
    expect(await textOf("#timeline")).not.toContain("in progress")
  })

  it("code that logs in an endless loop is stopped, and the next program still runs", async () => {
    await replaceProgram(page, 'while (true) console.log("again")')
    await page.locator("#output", { hasText: "again" }).waitFor()
    await waitForRun(page, "Does it have an endless loop?")
    expect((await textOf("#output"))!.match(/again/g)).toHaveLength(500)
    await replaceProgram(page, 'console.log("still here")')
    await waitForOutput("still here")
  })

  it("a workflow that never ends is drawn while it runs, and the Stop button stops it", async () => {
    await replaceProgram(
      page,
      `import { Schema } from "effect"
      import { Workflow } from "sluice"
      class Loop extends Workflow.define("Loop").state("Spin", Schema.Void, ["Spin", "Done"]).exit("Done").start("Spin") {}
      export const workflow = Loop.implement({ Spin: ({ to }) => (Math.random() < 1 ? to.Spin() : to.Done()) })`
    )
    await page.locator("#timeline svg", { hasText: "Spin" }).waitFor()
    await click(page, "Stop")
    await waitForRun(page, "Stopped")
  })
})

describe("the guide's programs in the playground", () => {
  /** The end of each page's output. */
  const outputs: Readonly<Record<string, string>> = {
    agents: "2 Kept",
    "child-workflows": '"signed by Ada"}\n["Delivered"]',
    effect: '{"_tag":"Unpaid","payload":"too much"}',
    money: "/1\nShipped",
    parallel: 'sea: too slow\n{"_tag":"Quoted","payload":700}',
    phases: '{"_tag":"Released","payload":"given up"}',
    retries: '{"_tag":"Paid","payload":"receipt-7"}',
    rules: '"Delivered"',
    sagas: '/0\n{"_tag":"Cancelled","payload":"too heavy"}',
    sharing: '["lamp","box"]',
    signals: "wrong code\nthanks\nConfirmed",
    start: "lamp, approved by Ada",
    states: "Shipped to Ada\nRefused: the cart is empty"
  }
  const programs = readGuidePrograms()

  it("every page that needs no process or test runner is offered, in each of its versions", () => {
    const expected = Object.keys(outputs).flatMap((name) => (name === "effect" ? name : [name, `${name}-effect`]))
    expect(programs.map(({ fragment }) => fragment).sort()).toEqual(expected.map((name) => `#guide=${name}`).sort())
  })

  it.each(programs)("a program compiles, runs and is drawn (program: $fragment)", async (program) => {
    await page.goto(url + program.fragment)
    await page.getByRole("button", { name: program.title, exact: true, pressed: true }).waitFor()
    await waitForCompiler(page, /error/)
    expect(await textOf("#problems")).toBe("")
    if (program.source.includes("export const buttons")) await click(page, "Approve")
    await page.locator("#run-status", { hasText: /Finished|Ended|Failed/ }).waitFor()
    expect(await textOf("#output")).toContain(outputs[basename(program.page)])
    expect(await page.locator("#diagram svg").count()).toBe(1)
    expect(await page.locator("#timeline svg").count()).toBe(1)
    expect(await textOf("#timeline")).not.toContain("in progress")
  })
})

describe("saving and sharing a program", () => {
  const source = 'console.log("Grüße → 世界 ???>>>")'

  const share = async (): Promise<string> => {
    await click(page, "Saga")
    await replaceProgram(page, source)
    await click(page, "Share")
    return (await page.getByRole("link", { name: "link to this program" }).getAttribute("href"))!
  }

  const expectNoRun = async (): Promise<void> => {
    await waitForCompiler(page, "No errors")
    // The compiler answers in order, so a run that the check had requested would start before this hover appears.
    await page.mouse.move(0, 0)
    await page.getByRole("textbox").getByText("log", { exact: true }).hover()
    await page.locator(".hover").waitFor()
    expect([await textOf("#run-status"), await textOf("#output")]).toEqual(["Not started", ""])
  }

  it("an edited example is still open after a reload, and the original is after Reset", async () => {
    await click(page, "Rule")
    await replaceProgram(page, "// my draft")
    await page.reload()
    expect(await page.getByRole("textbox").textContent()).toBe("// my draft")
    await click(page, "Reset")
    await page.reload()
    expect(await page.getByRole("textbox").textContent()).toContain("The compiler checks")
  })

  const versions = (tab: Page) =>
    tab.locator("select option:enabled").evaluateAll((all: Array<HTMLOptionElement>) => all.map(({ value }) => value))

  it("Ctrl+Z takes back a Reset, and the menu of versions does so even after a reload", async () => {
    await click(page, "Rule")
    await replaceProgram(page, "// an hour of work")
    await click(page, "Reset")
    await page.keyboard.press("ControlOrMeta+z")
    expect(await page.getByRole("textbox").textContent()).toBe("// an hour of work")
    await click(page, "Reset")
    await replaceProgram(page, "// something else")
    await page.reload()
    await page.getByRole("combobox").selectOption({ value: "// an hour of work" })
    expect(await page.getByRole("textbox").textContent()).toBe("// an hour of work")
    expect(await versions(page)).toContain("// something else")
    await click(page, "Reset")
  })

  it("two tabs that edit one example each keep their program, and offer the other's", async () => {
    await click(page, "Saga")
    await replaceProgram(page, "// first tab")
    const second = await page.context().newPage()
    // Editing needs no compiler, which takes seconds to start.
    await second.route("**/compiler.js", () => {})
    await second.goto(page.url())
    await replaceProgram(second, "// second tab")
    expect(await versions(second)).toContain("// first tab")
    await second.close()
    await page.reload()
    expect(await page.getByRole("textbox").textContent()).toBe("// first tab")
    expect(await versions(page)).toContain("// second tab")
  })

  it("after Share, the address has the program, until the next edit", async () => {
    const link = await share()
    expect(page.url()).toBe(link)
    await replaceProgram(page, "// later")
    expect(page.url()).toBe(`${url}#example=saga`)
  })

  it("a shared program does not run until Run is pressed, even after an edit, a reload or Reset", async () => {
    await page.context().grantPermissions(["clipboard-read", "clipboard-write"])
    const link = await share()
    expect(await page.evaluate(() => navigator.clipboard.readText())).toBe(link)
    await click(page, "Race")
    await page.goto(link)
    await page.getByText("This program came from a link").waitFor()
    await expectNoRun()
    await replaceProgram(page, `${source} // edited`)
    await expectNoRun()
    await page.reload()
    await expectNoRun()
    expect(await page.getByRole("textbox").textContent()).toBe(`${source} // edited`)
    await click(page, "Reset")
    await expectNoRun()
    await click(page, "Run")
    await waitForOutput("Grüße → 世界 ???>>>")
  })

  it("a link that was cut off opens the first example, and says so", async () => {
    await page.goto((await share()).slice(0, -4))
    await page.getByText("The link is incomplete").waitFor()
    expect(await textOf("[aria-pressed=true]")).toBe("Race")
  })
})

describe("the playground's layout", () => {
  it.each([
    ["light", "rgb(247, 248, 249)", "rgb(24, 28, 32)"],
    ["dark", "rgb(14, 17, 20)", "rgb(231, 234, 237)"]
  ] as const)(
    "the page is accessible in the user's preferred colour scheme (scheme: %s)",
    async (colorScheme, background, text) => {
      await page.emulateMedia({ colorScheme })
      await openExample("Race")
      await waitForRun(page, "Ended at Shipped")
      expect(await page.evaluate(() => getComputedStyle(document.body).backgroundColor)).toBe(background)
      expect(await page.evaluate(() => getComputedStyle(document.querySelector("#timeline .label")!).fill)).toBe(text)
      expect(await accessibilityProblems()).toEqual([])
    }
  )

  it("on a narrow screen, the diagram appears below the editor and the page does not scroll sideways", async () => {
    await page.setViewportSize({ width: 360, height: 740 })
    await openExample("Approval")
    await click(page, "Reject")
    await waitForRun(page, "Ended at Rejected")
    const editor = (await page.locator("#editor").boundingBox())!
    expect((await page.locator("#diagram").boundingBox())!.y).toBeGreaterThan(editor.y + editor.height)
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(360)
  })
})

it("the playground makes no external requests and throws no errors during these tests", () => {
  expect(requests).toContain(`${url}compiler.js`)
  expect(requests.filter((request) => !request.replace(/^blob:/, "").startsWith(url))).toEqual([])
  expect(pageErrors).toEqual([])
})
