/** The playground's download size, its start-up time, and the time from an edit to its error: `npm run bench -- playground`. */
import {
  brokenSource,
  click,
  exampleSource,
  exampleTitles,
  gzippedBytes,
  replaceProgram,
  waitForCompiler,
  withPlayground
} from "../test/support/playground.ts"

const rounds = 5

/** Runs in the page. Returns the milliseconds from the next paste until an error is listed. */
const timeNextError = (): { readonly millis: Promise<number> } => ({
  millis: new Promise((resolve) => {
    const onPaste = (): void => {
      const start = performance.now()
      const problems = document.getElementById("problems")!
      new MutationObserver(() => resolve(performance.now() - start)).observe(problems, { childList: true })
    }
    document.addEventListener("paste", onPaste, { capture: true, once: true })
  })
})

await withPlayground(async (page, url, folder) => {
  console.log(`download: ${(gzippedBytes(folder) / 1e6).toFixed(2)} MB gzipped`)
  const start = performance.now()
  await page.goto(url)
  await waitForCompiler(page, "No errors")
  console.log(`first check: ${Math.round(performance.now() - start)} ms after opening the page`)

  for (const title of exampleTitles) {
    await click(page, title)
    const times: Array<number> = []
    for (let round = 0; round < rounds; round++) {
      await waitForCompiler(page, "No errors")
      const timer = await page.evaluateHandle(timeNextError)
      await replaceProgram(page, brokenSource(title))
      times.push(Math.round(await timer.evaluate(({ millis }) => millis)))
      await replaceProgram(page, exampleSource(title))
    }
    times.sort((a, b) => a - b)
    console.log(`${title}: from edit to error in ${times[Math.floor(rounds / 2)]} ms (worst: ${times.at(-1)} ms)`)
  }
})
