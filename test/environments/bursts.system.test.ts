/** Tests `early: "drop"` in Chromium, whose scheduler differs from Node's. */
import { fileURLToPath } from "node:url"
import { expect, it } from "@effect/vitest"
import { Effect } from "effect"
import { bundleForBrowser, Chrome, open } from "../support/chrome.ts"

it.live("in a browser, a request waits for its turn, and is refused unless the state then handles it", () =>
  Effect.gen(function* () {
    const page = yield* open("http://localhost")
    const replies = yield* Effect.promise(async () => {
      const { code } = await bundleForBrowser(fileURLToPath(new URL("burstPage.ts", import.meta.url)))
      const body = `<script type="module">${code}</script>`
      await page.route("**/*", (route) => route.fulfill({ contentType: "text/html; charset=utf-8", body }))
      await page.goto("/")
      return [await page.evaluate("submitAll(false)"), await page.evaluate("submitAll(true)")]
    })
    const expected = ["NotWaiting", "saved", "NotWaiting"]
    expect(replies).toEqual([expected, expected])
  }).pipe(Effect.provide(Chrome.layer))
)
