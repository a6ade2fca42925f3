import {
  brokenSource,
  replaceProgram,
  waitForCompiler,
  waitForRun,
  withPlayground
} from "../test/support/playground.ts"

/** Takes a screenshot of the race example's run, next to the error from the edit that the example suggests. */
export const takePlaygroundScreenshot = (path: string): Promise<void> =>
  withPlayground(async (page, url) => {
    await page.setViewportSize({ width: 1400, height: 710 })
    await page.goto(url)
    await waitForCompiler(page, "No errors")
    await waitForRun(page, "Ended at Shipped")
    await replaceProgram(page, brokenSource("Race"))
    await waitForCompiler(page, "1 error")
    // The page fades a run that is out of date, which would make it hard to read in the README.
    await page.locator("#panels").evaluate((panels) => panels.style.setProperty("opacity", "1"))
    await page.screenshot({ path })
  })
