/** Counts the bytes that pages, commands and scans read: on the wire for PostgreSQL, and in the codec for SQLite. */
import { once } from "node:events"
import { mkdtempSync, rmSync } from "node:fs"
import { type AddressInfo, connect, createServer } from "node:net"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Effect, Layer } from "effect"
import { HttpRouter } from "effect/http"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"
import * as Page from "sluice/page"
import { open } from "sluice/promise"
import { describe, expect, it, onTestFinished } from "vitest"
import * as z from "zod"
import { forEachPage } from "../../../src/durable/journal/forEachPage.ts"
import { publishLimits } from "../../../src/durable/worker/maintenance/tagLimits.ts"
import { newRun } from "../../durable/journal/journal.ts"
import { newSchema, serverOfTests } from "../../durable/postgres.ts"
import { runHere } from "../cli/project.ts"
import { patiently } from "../outage.ts"

const server = serverOfTests()

const document = "page ".repeat(40_000)

const define = (limit: { readonly concurrency?: number } = {}) =>
  Workflow.durable("Doc", { timeout: "7 days" })
    .tag("team", z.string(), limit)
    .store({ copy: z.string() })
    .state("Copy", z.string(), ["Parse"])
    .state("Parse", z.string(), ["Done"])
    .exit("Done", z.string())
    .start("Copy")

class V2 extends Workflow.durable("Doc", { timeout: "7 days", version: 2 })
  .tag("team", z.string(), { concurrency: 5 })
  .store({ copy: z.string() })
  .state("Copy", z.string(), ["Parse"])
  .state("Parse", z.string(), ["Done"])
  .exit("Done", z.string())
  .start("Copy") {}

const v2 = V2.implement({ Copy: ({ to }) => to.Parse(""), Parse: ({ to }) => to.Done("") })

/** Each run has the document as its input, payload, store value and result. */
const implement = (Doc: ReturnType<typeof define>) =>
  Doc.implement({
    Copy: async ({ payload, store, to }) => {
      await store.set("copy", payload)
      return to.Parse(payload)
    },
    Parse: Doc.forEach(
      "Parse",
      () => [1, 2],
      async ({ item, payload, run }) => {
        if (item === 2 && run.id.startsWith("blocked")) throw new TypeError("down")
        return payload
      },
      { concurrency: 1 }
    )
      .journal(z.string())
      .join(Join.all, ({ payload, run, to }) =>
        run.id.startsWith("done") ? to.Done(payload) : to.Done.after("1 day", payload)
      )
  })

const newDatabase = async (kind: string) => {
  let bytes = 0
  const measure = async (work: () => Promise<unknown>): Promise<number> => {
    bytes = 0
    await work()
    return bytes
  }
  if (kind === "SQLite") {
    const folder = mkdtempSync(join(tmpdir(), "sluice-bytes-"))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    const decode = (text: string): string => {
      bytes += text.length
      return text
    }
    return {
      measure,
      journal: SqliteJournal.layer({ filename: join(folder, "runs.db"), codec: { encode: String, decode } })
    }
  }
  const url = new URL(`${server().url}?sluice_schema=${encodeURIComponent(newSchema())}`)
  const { hostname, port } = url
  const proxy = createServer({ noDelay: true }, (client) => {
    const upstream = connect({ host: hostname, port: Number(port), noDelay: true }).on("error", () => client.destroy())
    upstream.on("data", ({ length }) => {
      bytes += length
    })
    client
      .on("error", () => upstream.destroy())
      .pipe(upstream)
      .pipe(client)
  }).listen(0, hostname)
  await once(proxy, "listening")
  onTestFinished(() => void proxy.close())
  // The cast is sound because the proxy listens on a TCP port.
  url.port = String((proxy.address() as AddressInfo).port)
  return { measure, journal: PostgresJournal.layer({ url: url.href }), url: url.href }
}

const filled = async (kind: string) => {
  const db = await newDatabase(kind)
  const options = { journal: db.journal, logger: false, tags: () => ({ team: "a" }) } as const
  await using docs = await open(implement(define()), options)
  for (const status of ["done", "blocked", "waiting"])
    for (let n = 0; n < 6; n++) await docs.start(document, { id: `${status}-${n}` })
  await expect.poll(() => docs.counts(), patiently).toEqual({ done: 6, blocked: 6, waiting: 6 })
  return { ...db, options }
}

const pages = {
  "": "waiting-5",
  "?after.Doc=key-10": "done-0",
  "?state=Parse": "blocked-0",
  "?search=team:a": "done-0",
  "?reason=TypeError": "blocked-0",
  "?since=2h": "done-0",
  "?workflow=Doc&status=blocked&do=retry": "6 runs",
  "/Doc": "6 blocked"
}

const visit = async (handler: (request: Request) => Promise<Response>, path: string): Promise<string> =>
  (await handler(new Request(`http://localhost/runs${path}`))).text()

describe.each(["SQLite", "PostgreSQL"])("with %s", (kind) => {
  it("no list, search or summary reads a single document, unless a migration may move its run", async () => {
    const { measure, options, url } = await filled(kind)
    const V1 = define()
    await using docs = await open.client(V1, options)
    const dashboard = (migration: typeof moving) => {
      const { client } = Durable.group().add(v2, { migrations: [migration], tags: options.tags })
      const page = Page.layer({ workflows: [V2], authorize: () => true }).pipe(
        Layer.provide(client),
        Layer.provide(options.journal)
      )
      const { dispose, handler } = HttpRouter.toWebHandler(page, { disableLogger: true })
      onTestFinished(dispose)
      return handler
    }
    for (const handler of [
      docs.handler({ page: "/runs", authorize: () => true }),
      dashboard(Durable.migrate(V1, V2, {}))
    ]) {
      for (const [path, text] of Object.entries(pages))
        expect(await measure(async () => expect(await visit(handler, path)).toContain(text)), path).toBeLessThan(
          document.length
        )
    }
    if (url !== undefined)
      for (const line of [
        "list",
        "list --tag team=a",
        "cancel --reason down --dry-run",
        "purge --status done --keep 0s --dry-run"
      ]) {
        const list = async () =>
          expect((await runHere(".", ["runs", ...line.split(" "), "--url", url])).stdout).toContain("-5 (Doc")
        expect(await measure(list), line).toBeLessThan(document.length)
      }
    const moving = Durable.migrate(V1, V2, {
      states: { Parse: ({ payload, to }) => (payload === document ? to.Copy("") : to.Parse("")) }
    })
    const handler = dashboard(moving)
    expect(await visit(handler, "?state=Copy")).toContain("blocked-0")
    expect(await measure(() => visit(handler, "?status=done"))).toBeLessThan(document.length)
  })

  it("adding a tag's limit reads no document", async () => {
    const { journal, measure } = await filled(kind)
    const adding = Effect.gen(function* () {
      const opened = yield* Durable.Journal
      const bytes = yield* Effect.promise(() =>
        measure(() => Effect.runPromise(publishLimits(opened, define({ concurrency: 5 }).graph)))
      )
      expect(bytes).toBeLessThan(document.length)
      expect((yield* opened.find("Doc", "waiting-0"))?.queue).toBeDefined()
    })
    await Effect.runPromise(Effect.provide(adding, journal))
  })

  it("a page has few runs if their results or failures take megabytes", async () => {
    const scanning = Effect.gen(function* () {
      const journal = yield* Durable.Journal
      yield* journal.own(() => {})
      const value = JSON.stringify("a".repeat(3_000_000))
      for (let run = 1; run <= 5; run++) {
        yield* journal.create(newRun(`${run}`))
        yield* journal.commit({
          run,
          seq: 0,
          parts: [{ seq: 0, n: 0, state: "Reserve", kind: "item", name: "0", value, undo: false }],
          standing: { status: "blocked", since: 1, wakeAt: undefined, waitsFor: [], notes: undefined, reason: value }
        })
      }
      for (const withData of [true, false]) {
        const lengths: Array<number> = []
        yield* forEachPage(journal, {}, ({ length }) => Effect.sync(() => void lengths.push(length)), { withData })
        expect(lengths).toEqual(withData ? [2, 2, 1] : [3, 2])
      }
    })
    await Effect.runPromise(Effect.provide(Effect.scoped(scanning), (await newDatabase(kind)).journal))
  })
})
