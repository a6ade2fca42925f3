/** Wherever the dashboard is mounted, every link, form and redirect stays inside it, also behind nginx. */
import { createServer } from "node:http"
import * as NodeHttpServer from "@effect/platform-node/NodeHttpServer"
import { expect, layer } from "@effect/vitest"
import { Effect, Layer, Redacted } from "effect"
import { HttpRouter } from "effect/http"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Page from "sluice/page"
import { Chrome, open } from "../../support/chrome.ts"
import { nginx } from "../../support/nginx.ts"
import { freePort } from "../../support/ports.ts"
import { Order, order, ordersIn } from "./shop.ts"

/** Evaluates to the page's addresses as the browser resolves them. */
const addresses = `[...document.querySelectorAll("a, link, script, form, [formaction]")].map(
  (element) => element.href ?? element.src ?? element.formAction ?? element.action
)`

layer(Chrome.layer, { excludeTestServices: true })((it) => {
  it.effect.each([
    { prefix: "", path: "/", base: "" },
    { prefix: "", path: "/shop/runs/", base: "/shop/runs" },
    { prefix: "/shop", path: "/", base: "/shop" }
  ] as const)("the dashboard works at $path in a router with the prefix $prefix", ({ base, path, prefix }) =>
    Effect.gen(function* () {
      const port = yield* Effect.promise(freePort)
      const router = Effect.map(HttpRouter.HttpRouter, (router) => (prefix ? router.prefixed(prefix) : router))
      const routes = Layer.provide(
        Page.layer({ path, workflows: [order], authorize: () => true }),
        Layer.effect(HttpRouter.HttpRouter, router)
      )
      const shop = yield* HttpRouter.serve(routes, { disableLogger: true, disableListenLog: true }).pipe(
        Layer.provide(NodeHttpServer.layer(createServer, { host: "127.0.0.1", port })),
        Layer.provideMerge(ordersIn(MemoryJournal.layer)),
        Layer.build
      )
      for (const id of ["o-1", "o/2"])
        yield* Effect.provideContext(Durable.start(Order, { item: "lamp", card: Redacted.make("4111") }, { id }), shop)
      const home = `http://127.0.0.1:${yield* nginx(port)}${base}`
      const page = yield* open(home)
      yield* Effect.promise(async () => {
        const isInside = (url: string) => url.startsWith(home) && /^($|[?#]|\/(?!\/))/.test(url.slice(home.length))
        await page.route(
          ({ href }) => !isInside(href),
          (route) => route.abort()
        )
        const found = new Set<string>()
        for (const view of [
          "",
          "/Order",
          "/Order/o%2F2",
          "?search=none",
          "?search=o",
          "?search=o&do=cancel",
          "/None"
        ]) {
          await page.goto(home + view)
          for (const url of await page.evaluate<Array<string>>(addresses)) if (!url.includes("#")) found.add(url)
        }
        expect([...found].filter((url) => !isInside(url))).toEqual([])
        for (const url of found) expect((await page.request.get(url)).status(), url).toBe(200)

        await page.goto(`${home}/Order/o-1`)
        await page.getByRole("status").filter({ hasText: "Live" }).waitFor()
        await page.getByLabel("by").fill("Ada")
        await page.getByLabel("cents").fill("15")
        const redirect = page.waitForResponse((response) => response.status() === 303)
        await page.getByRole("button", { name: "Send Approval", exact: true }).click()
        expect((await redirect).headers().location).toBe(`${base}/Order/o-1`)

        await page.goto(`${home}?search=o/`)
        await page.getByRole("button", { name: "Find" }).click()
        await page.getByRole("link", { name: "Cancel all" }).click()
        await page.getByRole("button", { name: "Cancel 1 run" }).click()
        await page.getByText("1 run changed").waitFor()
      })
    })
  )
})
