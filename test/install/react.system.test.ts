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
  // Each tab tells its run the width when it mounts. The second tab's run outlives the component.
  "src/Tabs.tsx": `
import { Effect, Schema, Scope } from "effect"
import { Activity, useEffect, useState } from "react"
import { Workflow } from "sluice"
import { useRun } from "./useRun.ts"

class Editor extends Workflow.define("Editor")
  .store({ width: Schema.Int }, { width: 0 })
  .signal("Type", Schema.String)
  .signal("Resize", Schema.Int)
  .signal("Focus", Schema.Void, { early: "drop" })
  .state("Edit", Schema.String, ["Edit"])
  .start("Edit") {}

const editor = Editor.implement({
  Edit: Editor.wait("Edit", {
    Type: ({ signal, to }) => to.Edit(signal),
    Resize: ({ signal, stay, store }) => Effect.as(store.set("width", signal), stay())
  })
})
const lasting = await Effect.runPromise(Scope.provide(editor.fork(""), Scope.makeUnsafe()))

function Tab({ id, width = 640 }: { id: "own" | "lasting"; width?: number }) {
  const current = useRun(id === "own" ? editor.fork("") : Effect.succeed(lasting), editor)
  useEffect(() => current?.send(current.run.signal("Resize", width)), [current?.run, width])
  if (current === undefined) return null
  const { run, send, snapshot } = current
  return (
    <div id={id}>
      <input value={snapshot.payload} onChange={(event) => send(run.signal("Type", event.target.value))} />
      <b>{snapshot.status} at {snapshot.store.width}</b>
    </div>
  )
}

// This effect depends on all of "current", and its signal changes nothing.
function Focused() {
  const current = useRun(editor.fork(""), editor)
  useEffect(() => {
    console.log("focus")
    current?.send(current.run.signal("Focus"))
  }, [current])
  return current && <i>Focused</i>
}

export function Tabs() {
  const [isShown, setShown] = useState(true)
  return (
    <>
      <button onClick={() => setShown(!isShown)}>Toggle</button>
      <Activity mode={isShown ? "visible" : "hidden"}><Tab id="own" /><Tab id="lasting" /></Activity>
      <Focused />
    </>
  )
}`,
  "tabs.html": '<main></main><script type="module" src="/src/tabsMain.tsx"></script>',
  "src/tabsMain.tsx": `
import { StrictMode } from "react"
import { createRoot } from "react-dom/client"
import { Tabs } from "./Tabs.tsx"

createRoot(document.querySelector("main")!).render(<StrictMode><Tabs /></StrictMode>)`,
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

/** Lets the page draw 30 frames, in which React finishes any renders that are due. */
const frames = (page: Page) =>
  page.evaluate("(async () => { for (let n = 0; n < 30; n++) await new Promise(requestAnimationFrame) })()")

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

  it.effect.each(["own", "lasting"])("after an <Activity> was hidden, its field works as before (run: %s)", (id) =>
    inBrowser(async (page) => {
      await page.goto("/tabs.html")
      const [field, status] = [page.locator(`#${id} input`), page.locator(`#${id} b`)]
      await eventually(() => status.textContent()).toBe("waiting at 640")
      await field.fill("Ada Lace")
      for (const state of ["hidden", "visible"] as const) {
        await page.getByText("Toggle").click()
        await field.waitFor({ state })
      }
      await frames(page)
      expect(await status.textContent()).toBe("waiting at 640")

      // If the first key shows late, React restores the old text, and the caret jumps to the end.
      if (id === "own") await field.fill("Ada Lace")
      await field.press("End")
      for (let step = 0; step < 3; step++) await field.press("ArrowLeft")
      await page.keyboard.type("ovel")
      expect(await field.inputValue()).toBe("Ada Lovelace")
    })
  )

  it.effect("an effect that depends on `current` settles if its signal changes nothing", () =>
    inBrowser(async (page, lines) => {
      await page.goto("/tabs.html")
      await page.getByText("Focused").waitFor()
      await frames(page)
      expect(lines.filter((line) => line === "focus").length).toBeLessThan(10)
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
