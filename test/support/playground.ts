/** Drives the playground in a browser, for its tests, its benchmark and its screenshot. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { gzipSync } from "node:zlib"
import { chromium, type Page } from "playwright-core"
import { buildSite } from "../../docs/playground/build.ts"
import { serveSite } from "../../docs/playground/serve.ts"
import { executeSync } from "./children.ts"
import { findProgram } from "./programs.ts"

const playground = join(import.meta.dirname, "../../docs/playground")

export const exampleTitles = ["Race", "Rule", "Saga", "Approval"] as const

export const exampleSource = (title: string): string =>
  readFileSync(join(playground, "examples", `${title.toLowerCase()}.ts`), "utf8")

/** Returns an example after the edit that its "Try it" comment suggests. */
export const brokenSource = (title: string): string => {
  const source = exampleSource(title)
  const [, before, after] = /Try it: change `(.+?)` to `(.+?)`/.exec(source)!
  const codeStart = source.indexOf("\nimport ")
  return source.slice(0, codeStart) + source.slice(codeStart).replace(before!, after!)
}

export const gzippedBytes = (folder: string): number =>
  readdirSync(folder).reduce((sum, name) => sum + gzipSync(readFileSync(join(folder, name))).length, 0)

export const click = (page: Page, name: string): Promise<void> =>
  page.getByRole("button", { name, exact: true }).click()

/** Pastes a program over the one in the editor. */
export const replaceProgram = async (page: Page, source: string): Promise<void> => {
  const editor = page.getByRole("textbox", { name: "Program" })
  await editor.press("ControlOrMeta+a")
  await editor.evaluate((element, text) => {
    const clipboardData = new DataTransfer()
    clipboardData.setData("text/plain", text)
    element.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }))
  }, source)
}

export const waitForCompiler = (page: Page, status: string | RegExp): Promise<void> =>
  page.locator("#compiler-status", { hasText: status }).waitFor()

export const waitForRun = (page: Page, status: string): Promise<void> =>
  page.locator("#run-status", { hasText: status }).waitFor()

/** Builds and serves the site, and passes a blank page to `use`. The library must have been built. */
export const withPlayground = async (
  use: (page: Page, url: string, folder: string) => Promise<void>
): Promise<void> => {
  executeSync(process.execPath, [join(playground, "../../.ci/install.mjs"), playground])
  const folder = mkdtempSync(join(tmpdir(), "sluice-playground-"))
  await buildSite(folder)
  // Without subpixel antialiasing, a screenshot is smaller and scales without coloured fringes.
  const browser = await chromium.launch({ args: ["--disable-lcd-text"], executablePath: findProgram("chromium") })
  const site = await serveSite(folder, 0)
  try {
    await use(await browser.newPage(), site.url, folder)
  } finally {
    await browser.close()
    site.close()
    rmSync(folder, { recursive: true })
  }
}
