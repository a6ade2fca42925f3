/** Runs the manual's recipe for React with real React, under StrictMode. `install/react.system.test.ts` has a browser. */
import { readFileSync } from "node:fs"
import { createRequire } from "node:module"
import { Effect, Exit, Schema, Scope, Stream } from "effect"
import { act, createElement, type FunctionComponent, StrictMode, useSyncExternalStore } from "react"
import { createRoot } from "react-dom/client"
import { Workflow } from "sluice"
import ts from "typescript59"
import { expect, it, onTestFinished, vi } from "vitest"
import { blocksOf } from "../../../support/blocks.ts"

// jsdom has no types.
const { JSDOM }: { readonly JSDOM: new (html: string) => { readonly window: Window } } = createRequire(import.meta.url)(
  "jsdom"
)

class Cart extends Workflow.define("Cart")
  .store({ count: Schema.Int }, { count: 0 })
  .signal("Add")
  .signal("Pay")
  .state("Open", Schema.Void, ["Paid"])
  .exit("Paid")
  .start("Open") {}

const makeCart = () => {
  const runs = { started: 0, open: 0 }
  const countRun = Effect.acquireRelease(
    Effect.sync(() => [runs.started++, runs.open++]),
    () => Effect.sync(() => runs.open--)
  )
  const cart = Cart.implement({
    Open: Cart.task("Open", () => Effect.andThen(countRun, Effect.never)).on({
      Add: ({ stay, store }) =>
        Effect.as(
          store.update("count", (count) => count + 1),
          stay()
        ),
      Pay: ({ to }) => to.Paid()
    })
  })
  return { cart, runs }
}

/** Evaluates the recipe's blocks, and returns its component. */
const loadRecipe = async (cart: object, edit = (source: string) => source): Promise<FunctionComponent> => {
  const page = readFileSync(new URL("../../../../docs/reference/events.md", import.meta.url), "utf8")
  const [hook, component] = blocksOf("events.md", page.split("\n### In React\n")[1]!)
  const source = [...hook!.code, "export default (cart) => {", ...component!.code, "return CartView }"].join("\n")
  const compilerOptions = { jsx: ts.JsxEmit.ReactJSX, target: ts.ScriptTarget.ESNext }
  const { outputText } = ts.transpileModule(edit(source), { compilerOptions, fileName: "recipe.tsx" })
  const code = outputText.replace(/ from "(.+)"/g, (_, name) => ` from "${import.meta.resolve(name)}"`)
  return (await import(`data:text/javascript,${encodeURIComponent(code)}`)).default(cart)
}

/** Lets React and the run react to `action`. */
const perform = (action: () => unknown) =>
  act(async () => {
    action()
    await Effect.runPromise(Effect.repeat(Effect.yieldNow, { times: 20 }))
  })

const mount = async (component: FunctionComponent) => {
  const { window } = new JSDOM("<main></main>")
  vi.stubGlobal("window", window).stubGlobal("IS_REACT_ACT_ENVIRONMENT", true)
  const errors = vi.spyOn(console, "error")
  onTestFinished(() => {
    const { calls } = errors.mock
    errors.mockRestore()
    vi.unstubAllGlobals()
    expect(calls).toEqual([])
  })
  const main = window.document.querySelector("main")!
  const root = createRoot(main)
  await perform(() => root.render(createElement(StrictMode, null, createElement(component))))
  // React runs the component's effects when `act` ends, so the run starts only then.
  await perform(() => {})
  return { main, unmount: () => perform(() => root.unmount()) }
}

it("the recipe shows each click and the outcome", async () => {
  const { main, unmount } = await mount(await loadRecipe(makeCart().cart))
  const texts = [main.querySelector("p")!.textContent]
  for (const button of [0, 0, 0, 1]) {
    await perform(() => main.querySelectorAll("button")[button]!.click())
    texts.push(main.querySelector("p")!.textContent)
  }
  expect(texts).toEqual(["Items: 0", "Items: 1", "Items: 2", "Items: 3", "Thank you"])
  await unmount()
})

it("StrictMode starts the recipe's run twice, a render starts none, and unmounting ends it", async () => {
  const { cart, runs } = makeCart()
  const { main, unmount } = await mount(await loadRecipe(cart))
  await perform(() => main.querySelector("button")!.click())
  expect(runs).toEqual({ started: 2, open: 1 })
  await unmount()
  expect(runs).toEqual({ started: 2, open: 0 })
})

it("without its second argument, the hook keeps its run even if each render builds the workflow", async () => {
  const withoutWorkflow = (source: string) => source.replace("cart.fork(), cart)", "cart.fork())")
  const { main, unmount } = await mount(await loadRecipe({ fork: () => makeCart().cart.fork() }, withoutWorkflow))
  for (const count of [1, 2, 3]) {
    await perform(() => main.querySelector("button")!.click())
    expect(main.querySelector("p")!.textContent).toBe(`Items: ${count}`)
  }
  await unmount()
})

it("`useSyncExternalStore` can read a handle's snapshot", async () => {
  const scope = Scope.makeUnsafe()
  const run = await Effect.runPromise(Scope.provide(makeCart().cart.fork(), scope))
  const subscribe = (notify: () => void) =>
    Effect.runCallback(Stream.runForEach(run.changes, () => Effect.sync(notify)))
  const { main, unmount } = await mount(
    () => useSyncExternalStore(subscribe, () => Effect.runSync(run.snapshot)).store.count
  )
  for (const count of ["1", "2", "3"]) {
    await perform(() => Effect.runFork(run.signal("Add")))
    expect(main.textContent).toBe(count)
  }
  await unmount()
  await Effect.runPromise(Scope.close(scope, Exit.void))
})
