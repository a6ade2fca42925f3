/**
 * Runs that 0.12.0 left in flight, in the forms that have since been removed or changed, open in every kind of journal.
 * They finish with the requests and keys that 0.12.0 would have used, which `inFlight/recorded.json` lists.
 */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { beforeEach, describe, expect, it } from "@effect/vitest"
import { Effect, Record } from "effect"
import { chunksOf } from "effect/Array"
import { serverOfTests } from "../postgres.ts"
import { quietly } from "./continued.ts"
import { inFile, inServer, inStorage, textOf } from "./copies.ts"
import { differences } from "./inFlight/differences.ts"
import { readEveryRun, type Story, service } from "./inFlight/play.ts"
import { needSql } from "./inFlight/situations.ts"
import { finishAll, finishWithoutSql } from "./inFlight/workflows.ts"
import { savedFrom } from "./manifest.ts"
import { startObject } from "./withObject.ts"

const stored = savedFrom("inFlight")[0]!
const age = "25 days"
const server = serverOfTests()

const recorded: Record<string, Record<"before" | "after", Story[string]>> = JSON.parse(
  readFileSync(join(import.meta.dirname, "inFlight/recorded.json"), "utf8")
)

const recordedWithout = (workflows: ReadonlyArray<string>) =>
  Record.filter(recorded, (_, id) => !workflows.includes(id.split("-")[0]!))

const expectOpened = (found: Effect.Success<typeof readEveryRun>, missing: ReadonlyArray<string> = []) => {
  const expected = Record.map(recordedWithout(missing), ({ before }) => ({ requests: [], runs: before.runs }))
  expect(found.story).toEqual(expected)
  expect(found.operators).toEqual(Array(9).fill('"ada"'))
}

const expectFinished = (story: Story, missing: ReadonlyArray<string> = []) =>
  expect(story).toEqual(Record.map(recordedWithout(missing), ({ after }, id) => differences[id]?.(after) ?? after))

beforeEach(() => void service.requests.splice(0))

describe("the runs that 0.12.0 left in flight open, and finish with their keys", () => {
  const inDatabase = Effect.gen(function* () {
    expectOpened(yield* readEveryRun)
    expectFinished(yield* finishAll())
  }).pipe(quietly)

  it.live("in SQLite", () => Effect.flatMap(inFile(stored, age), (copy) => Effect.provide(inDatabase, copy)))

  it.live("in PostgreSQL", () =>
    Effect.flatMap(inServer(stored, age, server().url), (copy) => Effect.provide(inDatabase, copy))
  )

  it.live("in browser storage", () =>
    Effect.gen(function* () {
      expectOpened(yield* readEveryRun, needSql)
      expectFinished(yield* finishWithoutSql(), needSql)
    }).pipe(Effect.provide(inStorage(textOf(stored, age, "storage"))), quietly)
  )

  it("in a Durable Object", async () => {
    await using object = await startObject()
    // An object accepts at most 100 kB of SQL in one call.
    const statements = textOf(stored, age, "object.sql").split(/(?<=;\n)(?=insert into)/)
    for (const chunk of chunksOf(statements, 50)) await object.call("query", chunk.join(""))
    expectOpened(await object.call("readEveryRun"), needSql)
    expectFinished(await object.call("finishInFlight"), needSql)
  })
})
