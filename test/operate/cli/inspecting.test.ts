/**
 * A command that only inspects never calls a handler. Nobody can tell from outside whether a function has side effects,
 * so a check that called one could repeat a payment.
 */
import { readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { Console, Deferred, Effect } from "effect"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { open } from "sluice/promise"
import { afterAll, beforeAll, beforeEach, expect, it, vi } from "vitest"
import { sluice } from "../../../src/operate/cli/command.ts"
import { patiently } from "../outage.ts"
import { makeSourceProject, runHere } from "./project.ts"
import { calls, label, shipment } from "./shipment.ts"

const project = makeSourceProject()
const database = join(project, "runs.db")
const source = join(import.meta.dirname, "shipment.ts")
// The CLI loads its module in this process, so it gets the same handlers as the worker, and they record in `calls`.
Reflect.set(globalThis, Symbol.for("shipment"), { label, shipment })
writeFileSync(join(project, "shipment.ts"), 'export const { label, shipment } = globalThis[Symbol.for("shipment")]')

const statuses = { ship: "done", wait: "waiting", expire: "undone", break: "blocked" } as const
const ids = ["ship", "wait", "expire", "break"] as const

let calledByWorker: ReadonlySet<string>

beforeAll(async () => {
  const journal = SqliteJournal.layer({ filename: database })
  await using shipments = await open(shipment, { journal, provide: [Durable.layer(label)], logger: false })
  for (const id of ids) {
    await shipments.start(id, { id })
    if (id === "ship" || id === "break") await shipments.signal(id, { signal: "Go" })
    await vi.waitUntil(async () => (await shipments.get(id)).status === statuses[id], patiently)
  }
  calledByWorker = new Set(calls)
  await cli("publish shipment.ts")
})
beforeEach(() => void calls.splice(0))
afterAll(() => rmSync(project, { recursive: true }))

const cli = (line: string, command = sluice) =>
  runHere(project, line.replace("PUBLISHED", join(project, "shipment.published.ts")).split(" "), command)

const inspecting = [
  ...["mermaid", "dot", "svg", "json"].map((format) => `diagram shipment.ts --export shipment --format ${format}`),
  "check shipment.ts",
  "publish shipment.ts",
  "check shipment.ts --against PUBLISHED",
  "check shipment.ts --against PUBLISHED --db runs.db",
  "check shipment.ts --against PUBLISHED --db runs.db --markdown",
  "runs check shipment.ts --db runs.db",
  "runs list --db runs.db",
  ...ids.map((id) => `runs show ${id} --db runs.db`),
  "runs retry break --dry-run --db runs.db",
  "runs purge ship --descendants --dry-run --db runs.db"
]

it("the stored runs have called every handler of the module", () => {
  const recorded = readFileSync(source, "utf8").matchAll(/record\("([^"]+)"/g)
  expect(calledByWorker).toEqual(new Set(Array.from(recorded, ([, handler]) => handler)))
})

it.each(inspecting)("`sluice %s` calls no handler", async (line) => {
  const { code, stderr } = await cli(line)
  expect(code, stderr).toBe(0)
  expect(calls).toEqual([])
})

it("the pages of `sluice runs serve` call no handler", async () => {
  const url = Deferred.makeUnsafe<string>()
  const log = (line: string) => Deferred.doneUnsafe(url, Effect.succeed(line))
  const pages = ["", "/Shipment", ...ids.map((id) => `/Shipment/${id}`)]
  const responses: Array<number> = []
  const browse = Effect.flatMap(Deferred.await(url), (url) =>
    Effect.promise(async () => {
      for (const page of pages) responses.push((await fetch(url + page)).status)
    })
  )
  await cli("runs serve shipment.ts --db runs.db", (args) =>
    Console.consoleWith((console) =>
      Effect.raceFirst(Effect.provideService(sluice(args), Console.Console, { ...console, log }), browse)
    )
  )
  expect(responses).toEqual(pages.map(() => 200))
  expect(calls).toEqual([])
})

it("`sluice runs serve` shows runs only at the URL that it prints, whose token changes with each start", async () => {
  const printed: Array<string> = []
  const tryWithoutToken = async (url: string) => {
    const { origin, pathname } = new URL(url)
    const earlierPaths = printed.map((earlier) => new URL(earlier).pathname)
    for (const path of [
      "/",
      "/runs",
      `/runs/Shipment/${ids[0]}`,
      pathname.replace(/.\/runs/, "/runs"),
      ...earlierPaths
    ])
      for (const init of [{}, { method: "POST", body: "do=cancel" }]) {
        const response = await fetch(origin + path, init)
        expect([response.status, await response.text()]).toEqual([403, expect.stringContaining("Open the URL")])
      }
    expect(await (await fetch(url)).text()).toContain(`href="${pathname}/Shipment/${ids[0]}"`)
    printed.push(url)
  }
  for (const line of ["runs serve --db runs.db", "runs serve shipment.ts --db runs.db"]) {
    const url = Deferred.makeUnsafe<string>()
    const log = (line: string) => Deferred.doneUnsafe(url, Effect.succeed(line))
    const browse = Effect.flatMap(Deferred.await(url), (url) => Effect.promise(() => tryWithoutToken(url)))
    await cli(line, (args) =>
      Console.consoleWith((console) =>
        Effect.raceFirst(Effect.provideService(sluice(args), Console.Console, { ...console, log }), browse)
      )
    )
  }
  expect(printed).toHaveLength(2)
})

it("this file tests every command, except those that exist to change a journal", async () => {
  const changing = "start signal cancel terminate pause resume undo-again resolve skip-signal fork upgrade move"
  const subcommandsOf = async (line: string) =>
    (await cli(line)).stdout.split("SUBCOMMANDS")[1]!.match(/(?<=^ {2})[a-z-]+/gm)!
  const listed = [
    ...(await subcommandsOf("--help")),
    ...(await subcommandsOf("runs --help")).map((name) => `runs ${name}`)
  ]
  expect(listed.filter((name) => ![...inspecting, "runs serve "].some((line) => line.startsWith(`${name} `)))).toEqual(
    changing.split(" ").map((name) => `runs ${name}`)
  )
})

it.each(["runs compare shipment.ts --db runs.db", "runs test shipment.ts break --db runs.db --with-texts"])(
  "the removed command `sluice %s` fails, and names its replacement",
  async (line) => {
    expect(await cli(line)).toMatchObject({
      code: 2,
      stdout: "",
      stderr: expect.stringContaining("use `sluice runs check`")
    })
    expect(calls).toEqual([])
  }
)
