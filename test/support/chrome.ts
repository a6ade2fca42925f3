/** Launches Chromium for the browser tests. */
import { fileURLToPath } from "node:url"
import { Context, Effect, Layer } from "effect"
import { type Browser, chromium } from "playwright-core"
import { rolldown } from "rolldown"
import { findProgram } from "./programs.ts"

/** Resolves every host name to this machine, so that Chromium cannot reach the network. */
const offline = "--host-resolver-rules=MAP * 127.0.0.1"

const launch = (ignoreDefaultArgs: Array<string>) =>
  Effect.acquireRelease(
    Effect.promise(() =>
      chromium.launch({ args: [offline], ignoreDefaultArgs, executablePath: findProgram("chromium"), timeout })
    ),
    (browser) => Effect.promise(() => browser.close())
  )

export class Chrome extends Context.Service<Chrome, Browser>()("Chrome") {
  static readonly layer = Layer.effect(Chrome, launch([]))
  /** Chromium with its back/forward cache, which Playwright turns off. */
  static readonly withPageCache = Layer.effect(Chrome, launch(["--disable-back-forward-cache"]))
}

/** The timeout for browser operations, in milliseconds. It is generous because the machine may be busy. */
const timeout = 120_000

/** Opens a page in a new browser context, which resolves relative URLs against `baseURL`. */
export const open = (baseURL: string, { javaScriptEnabled = true } = {}) =>
  Effect.gen(function* () {
    const chrome = yield* Chrome
    const context = yield* Effect.acquireRelease(
      Effect.promise(() => chrome.newContext({ baseURL, javaScriptEnabled })),
      (context) => Effect.promise(() => context.close())
    )
    context.setDefaultTimeout(timeout)
    return yield* Effect.promise(() => context.newPage())
  })

/** Bundles a script with the sources of the package. */
export const bundleForBrowser = async (input: string) => {
  const source = (path: string) => fileURLToPath(new URL(`../../src/${path}`, import.meta.url))
  const alias = {
    "sluice/durable/memory": source("durable/backends/memory/index.ts"),
    "sluice/durable": source("durable/index.ts"),
    sluice: source("index.ts")
  }
  const bundle = await rolldown({ input, platform: "browser", resolve: { alias } })
  return (await bundle.generate({ format: "esm" })).output[0]
}
