/**
 * Runs the manual's hook and component as a reader would: in Chromium, under StrictMode, and served by Vite. Only a real
 * browser has a caret, and only a real Fast Refresh decides which effects run again.
 */
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, layer } from "@effect/vitest"
import react from "@vitejs/plugin-react"
import { Context, Effect, Layer } from "effect"
import type { Page } from "playwright-core"
import { createServer } from "vite"
import { blocksOf } from "../support/blocks.ts"
import { Chrome, open } from "../support/chrome.ts"
import { compile, installed, makeProject, newest } from "../types/project.ts"

const manual = readFileSync(new URL("../../docs/reference/events.md", import.meta.url), "utf8")
const [hook, component] = blocksOf("events.md", manual.split("\n### In React\n")[1]!).map(({ code }) => code.join("\n"))

/** A click on Add adds `step`. The name "boom" makes its handler throw. */
const cartAdding = (step: number): string => `
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"

class Cart extends Workflow.define("Cart")
  .store({ count: Schema.Int, name: Schema.String }, { count: 0, name: "" })
  .signal("Add")
  .signal("Rename", Schema.String)
  .signal("Pay")
  .state("Open", Schema.Void, ["Paid"])
  .exit("Paid")
  .start("Open") {}

function checkName(name: string) {
  if (name === "boom") throw new Error("That name is taken")
  return name
}

export const cart = Cart.implement({
  Open: Cart.wait("Open", { Pay: ({ to }) => to.Paid() }).on({
    Add: ({ stay, store }) => Effect.as(store.update("count", (count) => count + ${step}), stay()),
    Rename: ({ signal, stay, store }) => Effect.as(store.set("name", checkName(signal)), stay())
  })
})`

const files = {
  "index.html": '<main></main><script type="module" src="/src/main.tsx"></script>',
  "src/useRun.ts": hook!,
  "src/cart.ts": cartAdding(1),
  "src/CartView.tsx": `import { cart } from "./cart.ts"\nimport { useRun } from "./useRun.ts"\nexport ${component}`,
  // This form keeps its text in the payload, so that each key is a transition.
  "src/FormView.tsx": `
import { Schema } from "effect"
import { Workflow } from "sluice"
import { useRun } from "./useRun.ts"

class Form extends Workflow.define("Form").signal("Name", Schema.String).state("Edit", Schema.String, ["Edit"]).start("Edit") {}
const form = Form.implement({ Edit: Form.wait("Edit", { Name: ({ signal, to }) => to.Edit(signal) }) })

export function FormView() {
  const current = useRun(form.fork(""), form)
  if (current === undefined) return null
  const { run, send, snapshot } = current
  return <textarea value={snapshot.payload} onChange={(event) => send(run.signal("Name", event.target.value))} />
}`,
  "src/main.tsx": `
import { StrictMode } from "react"
import { createRoot } from "react-dom/client"
import { CartView } from "./CartView.tsx"
import { FormView } from "./FormView.tsx"

createRoot(document.querySelector("main")!).render(<StrictMode><CartView /><FormView /></StrictMode>)`
}

const writeProject = (): string => {
  const root = makeProject()
  for (const folder of ["src", "node_modules/@types"]) mkdirSync(join(root, folder))
  for (const name of ["react", "react-dom", "@types/react", "@types/react-dom"])
    symlinkSync(installed(name), join(root, "node_modules", name), "dir")
  for (const [name, text] of Object.entries(files)) writeFileSync(join(root, name), text)
  return root
}

class App extends Context.Service<App, { readonly root: string; readonly url: string }>()("App") {
  static readonly layer = Layer.effect(
    App,
    Effect.gen(function* () {
      const root = yield* Effect.acquireRelease(Effect.sync(writeProject), (root) =>
        Effect.sync(() => rmSync(root, { recursive: true }))
      )
      const server = { host: "127.0.0.1", port: 0 }
      const vite = yield* Effect.acquireRelease(
        Effect.promise(() => createServer({ root, configFile: false, logLevel: "error", plugins: [react()], server })),
        (vite) => Effect.promise(() => vite.close())
      )
      yield* Effect.promise(() => vite.listen())
      return { root, url: vite.resolvedUrls!.local[0]! }
    })
  )
}

const eventually = <A>(read: () => A | Promise<A>) => expect.poll(read, { timeout: 120_000 })

/** Opens the app. `lines` collects what reaches the browser's console. */
const inBrowser = (test: (page: Page, lines: ReadonlyArray<string>, root: string) => Promise<void>) =>
  Effect.gen(function* () {
    const { root, url } = yield* App
    const page = yield* open(url)
    const lines: Array<string> = []
    page.on("console", (message) => lines.push(message.text()))
    yield* Effect.promise(async () => {
      await page.goto("/")
      await page.getByText("Items: 0").waitFor()
      await test(page, lines, root)
    })
  })

layer(Layer.merge(Chrome.layer, App.layer), { excludeTestServices: true })("the manual's React hook", (it) => {
  it.effect.each(newest)("compiles with its component (TypeScript: %s)", (compiler) =>
    Effect.gen(function* () {
      const { root } = yield* App
      const options = { noEmit: true, jsx: "react-jsx" }
      expect(yield* Effect.promise(() => compile(compiler, root, ["src"], options))).toEqual([])
    })
  )

  it.effect.each([
    ["the store", "input"],
    ["a payload", "textarea"]
  ])("a controlled field keeps its caret, and every key of a fast typist (text in: %s)", ([_, selector]) =>
    inBrowser(async (page) => {
      const field = page.locator(selector!)
      await field.fill("Ada Lace")
      for (let step = 0; step < 3; step++) await field.press("ArrowLeft")
      await page.keyboard.type("ovel", { delay: 20 })
      expect(await field.inputValue()).toBe("Ada Lovelace")

      // Like a barcode scanner, this does not wait until the page has handled a key.
      const code = "0123456789".repeat(10)
      const session = await page.context().newCDPSession(page)
      await field.fill("")
      await Promise.all([...code].map((text) => session.send("Input.dispatchKeyEvent", { type: "char", text })))
      expect(await field.inputValue()).toBe(code)
    })
  )

  it.effect("a handler's error reaches the console once, with its stack", () =>
    inBrowser(async (page, lines) => {
      const errors = () => lines.filter((line) => line.includes("That name is taken"))
      await page.locator("input").fill("boom")
      await eventually(errors).toEqual([expect.stringMatching(/at checkName \(.*\/src\/cart\.ts/)])
    })
  )

  it.effect("after an edit to a handler, Fast Refresh starts a run with the new code", () =>
    inBrowser(async (page, _, root) => {
      const items = () => page.locator("p").textContent()
      await page.locator("textarea").fill("not reloaded")
      await page.getByText("Add").click()
      await eventually(items).toBe("Items: 1")

      writeFileSync(join(root, "src/cart.ts"), cartAdding(10))
      await eventually(items).toBe("Items: 0")
      await page.getByText("Add").click()
      await eventually(items).toBe("Items: 10")
      expect(await page.locator("textarea").inputValue()).toBe("not reloaded")

      await page.getByText("Pay").click()
      await eventually(items).toBe("Thank you")
    })
  )
})
