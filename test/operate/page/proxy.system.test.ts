/** Tests the dashboard and the event stream in a browser, behind nginx and over plain HTTP. */
import { readFileSync } from "node:fs"
import { createServer } from "node:http"
import { join } from "node:path"
import * as NodeHttpServer from "@effect/platform-node/NodeHttpServer"
import { assert, it } from "@effect/vitest"
import { Effect, Exit, Layer, Redacted, Scope } from "effect"
import { HttpRouter } from "effect/http"
import { HttpApi, HttpApiBuilder } from "effect/http-api"
import * as Durable from "sluice/durable"
import * as Http from "sluice/http"
import * as Page from "sluice/page"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { Chrome, open } from "../../support/chrome.ts"
import { everything } from "../../support/endpoints.ts"
import { nginx } from "../../support/nginx.ts"
import { freePort } from "../../support/ports.ts"
import { Order, order, ordersIn } from "./shop.ts"

class Api extends HttpApi.make("Shop").add(Http.group(Order, { ...everything, path: "/orders" })) {}

/** The browser example from the HTTP reference in the manual. */
const [, follow = ""] = /```js\n(let from.*?)```/s.exec(
  readFileSync(join(import.meta.dirname, "../../../docs/reference/http.md"), "utf8")
)!

/** The states that the example has received. */
interface Seen {
  readonly seen: Array<string>
}

it.live("behind nginx, dashboard forms and live events work, and keep working after the server restarts", () =>
  Effect.gen(function* () {
    const memory = new MemoryDatabase()
    const port = yield* Effect.promise(freePort)
    const runs = ordersIn(Layer.sync(Durable.Journal, () => make(memory)))
    const routes = Layer.merge(
      Page.layer({ workflows: [order], authorize: () => true }),
      Layer.provide(HttpApiBuilder.layer(Api), Http.layer(Api, Order))
    )
    const server = HttpRouter.serve(routes, { disableLogger: true, disableListenLog: true }).pipe(
      Layer.provide(NodeHttpServer.layer(createServer, { host: "127.0.0.1", port })),
      Layer.provideMerge(runs)
    )
    const start = Effect.gen(function* () {
      const scope = yield* Effect.acquireRelease(Scope.make(), (scope) => Scope.close(scope, Exit.void))
      return { shop: yield* Layer.buildWithScope(server, scope), stop: Scope.close(scope, Exit.void) }
    })

    const url = `http://runs.example:${yield* nginx(port)}`
    const page = yield* open(url)
    const program = yield* open(url)
    const seen = (state: string) =>
      program.waitForFunction((state) => (globalThis as unknown as Seen).seen.includes(state), state)

    const { shop, stop } = yield* start
    const input = { item: "lamp", card: Redacted.make("4111") }
    yield* Effect.provideContext(Durable.start(Order, input, { id: "o-1" }), shop)
    yield* Effect.promise(async () => {
      await page.goto("/runs/Order/o-1")
      await program.goto("/runs")
      await program.evaluate(`globalThis.seen = []; const show = ({ state }) => seen.push(state); ${follow}`)
      await seen("Approve")
    })
    yield* stop
    yield* Effect.promise(() => page.getByRole("status").filter({ hasText: "Reconnecting" }).waitFor())

    const again = yield* start
    yield* Effect.promise(async () => {
      await page.getByRole("status").filter({ hasText: "Live" }).waitFor()
      await page.getByLabel("by").fill("Ada\nLovelace")
      await page.getByLabel("cents").fill("15")
      await page.getByRole("button", { name: "Send Approval", exact: true }).click()
    })
    yield* Effect.promise(() => seen("Shipped"))
    const ended = yield* Effect.provideContext(Durable.get(Order, "o-1"), again.shop)
    assert.deepStrictEqual(ended.outcome, { _tag: "Shipped", payload: "Ada\nLovelace" })
  }).pipe(Effect.provide(Chrome.layer))
)
