/**
 * Tests the warnings that operators see before they act, how the run list shows exits and child runs, and the history
 * of a migrated run.
 */
import { createRequire } from "node:module"
import { assert, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import { HttpClient, HttpClientRequest, UrlParams } from "effect/http"
import { HttpApi, HttpApiBuilder } from "effect/http-api"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Http from "sluice/http"
import * as Page from "sluice/page"
import { until } from "../../durable/postgres.ts"
import { served } from "../http/shop.ts"
import { asked, Batch, batch, migrations, Old, old, Payout, payout, unbooked } from "./payouts.ts"

/** jsdom ships no type declarations. */
const { JSDOM }: { readonly JSDOM: new (html: string) => { readonly window: { readonly document: Document } } } =
  createRequire(import.meta.url)("jsdom")

const textOf = (path: string) => Effect.flatMap(HttpClient.get(path), ({ text }) => text)
const get = (path: string) => Effect.map(textOf(path), (text) => new JSDOM(text).window.document)
const post = (path: string, form: Record<string, string>) =>
  HttpClient.execute(HttpClientRequest.bodyUrlParams(HttpClientRequest.post(path), UrlParams.fromInput(form)))
const textsIn = (document: Document, selector: string) =>
  [...document.querySelectorAll(selector)].map(({ textContent }) => textContent)

const site = (options: { readonly fork?: boolean } = {}) =>
  served(Page.layer({ authorize: () => true, workflows: [batch, payout], ...options })).pipe(
    Layer.provideMerge(Durable.layer(batch)),
    Layer.provideMerge(Durable.layer(payout)),
    Layer.provide(MemoryJournal.layer)
  )

const waiting = (id: string, cents: number) =>
  Effect.andThen(
    Durable.start(Payout, asked(cents), { id }),
    until(Durable.get(Payout, id), ({ status }) => status === "waiting")
  )

it.live("the dashboard can end a run with or without rollback", () =>
  Effect.gen(function* () {
    yield* waiting("kept", 100)
    yield* waiting("undone", 200)
    const page = yield* get("/runs/Payout/kept")
    assert.deepStrictEqual(textsIn(page, "#cancel li"), ["Book"])
    assert.include(textsIn(page, "#diagram .wide .current text"), "wait: Approval, at most 1 h 30 min")
    assert.deepStrictEqual(textsIn(page, "#cancel [value=terminate]"), ["End without undoing"])
    yield* post("/runs/Payout/kept", { do: "terminate" })
    yield* post("/runs/Payout/undone", { do: "cancel" })
    for (const id of ["kept", "undone"]) yield* until(Durable.get(Payout, id), ({ status }) => status === "cancelled")
    assert.deepStrictEqual(unbooked, [200])
  }).pipe(Effect.provide(site()))
)

it.live("the dashboard offers a fork only for an ended run, and not after an undone step", () =>
  Effect.gen(function* () {
    const stepsWith = (text: string) =>
      Effect.map(get("/runs/Payout/p"), (page) =>
        [0, 1, 2, 3, 4].filter((seq) => textsIn(page, `#fork-${seq}`)[0]?.includes(text))
      )
    yield* waiting("p", 100)
    assert.isEmpty(yield* stepsWith("A new run starts"))
    yield* Effect.andThen(Durable.cancel(Payout, "p"), Effect.exit(Durable.wait(Payout, "p")))
    assert.deepStrictEqual(yield* stepsWith("A new run starts"), [0, 1])
    assert.deepStrictEqual(yield* stepsWith("Repeat this work"), [0])
  }).pipe(Effect.provide(site()))
)

it.live(
  "with `fork: false`, the dashboard hides the fork button and rejects fork requests, but still offers to cancel the run",
  () =>
    Effect.gen(function* () {
      yield* waiting("p", 100)
      const page = yield* get("/runs/Payout/p")
      assert.deepStrictEqual(textsIn(page, "[value=fork], [value=cancel]"), ["Cancel the run"])
      yield* Effect.andThen(Durable.cancel(Payout, "p"), Effect.exit(Durable.wait(Payout, "p")))
      assert.isEmpty(textsIn(yield* get("/runs/Payout/p"), "[value=fork]"))
      assert.strictEqual((yield* post("/runs/Payout/p", { do: "fork", from: "0" })).status, 403)
      assert.lengthOf(yield* Durable.list(Payout), 1)
    }).pipe(Effect.provide(site({ fork: false })))
)

it.live("the run list shows each run once, with child runs grouped under their parent", () =>
  Effect.gen(function* () {
    const ids = Array.from({ length: 55 }, (_, n) => `p-${n}`)
    for (const id of ids) yield* Durable.start(Payout, asked(id === "p-54" ? -1 : 1), { id })
    for (const id of ids) yield* Durable.wait(Payout, id)
    yield* Durable.start(Batch, 60, { id: "b" })
    yield* Durable.wait(Batch, "b")
    const first = yield* get("/runs")
    const second = yield* get(first.querySelector("[rel=next]")!.getAttribute("href")!)
    const rows = [first, second].map((page) => textsIn(page, ".runs td > .id"))
    assert.lengthOf(rows[0]!, 50)
    assert.sameMembers(rows.flat(), ["b", ...ids])
    const fold = first.querySelector("[title=b]")!.closest("tr")!.nextElementSibling!
    assert.strictEqual(fold.querySelector("summary")!.textContent, "60 called runs Done 60")
    assert.isNull(second.querySelector("[rel=next], .callees"))
    assert.deepStrictEqual([textsIn(first, ".exit-1"), textsIn(second, ".exit-0")[0]], [["Failed"], "Paid"])
    assert.lengthOf(textsIn(yield* get(fold.querySelector("li:last-child a")!.getAttribute("href")!), "td > .id"), 50)
  }).pipe(Effect.provide(site()))
)

class Api extends HttpApi.make("Payouts").add(
  Http.group(Payout, { path: "/payouts", endpoints: ["history"], showData: true }),
  Http.group(Payout, { name: "Bare", path: "/bare", endpoints: ["history"], showData: false })
) {}

const routes = Layer.merge(
  Page.layer({ workflows: [payout], authorize: () => true }),
  Layer.provide(HttpApiBuilder.layer(Api), [Http.layer(Api, Payout), Http.layer(Api, Payout, { name: "Bare" })])
)

// This holds for both the dashboard and the HTTP API.
it.live.each([
  {
    has: "the migration",
    runs: Durable.layer(payout, { migrations }),
    payloads: [{ cents: 987654, pin: "<redacted>" }, { cents: 987654, iban: "<redacted>" }, 987654],
    missed: ["Failed"],
    note: undefined
  },
  {
    has: "no migration",
    runs: Durable.client(Payout),
    payloads: ["<redacted>", "<redacted>", 987654],
    missed: ["Review", "Failed"],
    note: "In another version, the run has also been at Approve"
  }
])("a run's history hides secrets in steps from an earlier workflow version (server has: $has)", (given) =>
  Effect.gen(function* () {
    yield* Durable.start(Old, asked(987654), { id: "p" }).pipe(
      Effect.andThen(Durable.wait(Old, "p", { until: "Approve" })),
      Effect.provide(Durable.layer(old))
    )
    yield* Payout.signal("p", "Approval").pipe(
      Effect.andThen(Durable.wait(Payout, "p")),
      Effect.provide(Durable.layer(payout, { migrations }))
    )
    yield* Effect.gen(function* () {
      const stored = ["Check", "Book", "Approve"].map((state, index) => ({ state, payload: given.payloads[index] }))
      const storedIn = (visits: ReadonlyArray<Durable.Visit<typeof Payout>>) =>
        visits.flatMap((visit) => ("stored" in visit ? visit.stored : []))
      assert.deepStrictEqual(storedIn(yield* Durable.history(Payout, "p")), stored)
      assert.deepStrictEqual(storedIn(JSON.parse(yield* textOf("/payouts/p/history"))), stored)
      for (const path of ["/bare/p/history", "/bare/p/history/2"]) {
        assert.include(yield* textOf(path), '"stored":{"state":"Approve"}')
        assert.notInclude(yield* textOf(path), "987654")
      }
      assert.deepStrictEqual(JSON.parse(yield* textOf("/runs/Payout/p/1")), given.payloads[1])
      const page = yield* get("/runs/Payout/p")
      assert.notMatch(page.body.innerHTML, /hunter2|DE89/)
      assert.deepStrictEqual(textsIn(page, "#visit-2 pre"), ["987654"])
      assert.sameMembers(textsIn(page, "#diagram svg:not(.narrow *) .node.missed text:first-of-type"), given.missed)
      assert.strictEqual(textsIn(page, "#diagram p")[0]?.split(".")[0], given.note)
    }).pipe(Effect.provide(Layer.provideMerge(served(routes), given.runs)))
  }).pipe(Effect.provide(MemoryJournal.layer))
)
