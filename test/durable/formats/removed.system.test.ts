/** Runs that 0.12.0 left inside forms that have since been removed continue under the replacements that the changelog names. */
import { readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterAll, beforeEach, expect, it } from "@effect/vitest"
import { Array, Console, Deferred, Effect, Layer, Record } from "effect"
import { Join } from "sluice"
import * as Durable from "sluice/durable"
import { sluice } from "../../../src/operate/cli/command.ts"
import { makeSourceProject, runHere } from "../../operate/cli/project.ts"
import { untyped } from "../../support/loose.ts"
import { serverOfTests } from "../postgres.ts"
import { continuedBy, quietly } from "./continued.ts"
import { copiesFrom, upgradedCopyOf } from "./copies.ts"
import { savedAs } from "./manifest.ts"
import { service } from "./names/service.ts"
import { call, ruleNames, situations, workflowsWith } from "./removed/workflows.ts"

const { Order, Survey, trips, workers, workflows } = workflowsWith({
  rules: untyped({
    quorum: Join.atLeast(3),
    percentage: Join.atLeast("70%"),
    partialResults: Join.atLeast(3),
    tolerate: Join.allSettled({ failures: 1 }),
    settled: Join.allSettled,
    partialTimeout: Join.allSettled({ within: "50 days" })
  }),
  briefRule: untyped(Join.allSettled({ within: "10 seconds" })),
  route: (_definition, _state, choose) => choose,
  pause: (definition, state, limit, then) => call(call(definition, "wait", state, {}), "after", limit, then),
  waitOptions: [],
  signalOptions: { early: "drop" }
})

const server = serverOfTests()

beforeEach(() => void service.requests.splice(0))

const finishRuns = Effect.gen(function* () {
  for (const [rule, Trip] of Object.entries(trips))
    for (const situation of situations) {
      const id = `${rule}-${situation}`
      if (situation !== "joined") yield* Trip.signal(id, "Vote")
      yield* Trip.signal(id, "Confirm")
      yield* Durable.wait(Trip, id)
    }
  yield* Durable.retry(Order, "route")
  yield* Durable.wait(Order, "route", { until: "Review" })
  for (const id of ["route", "wait"]) yield* Order.signal(id, "Approve")
  for (const id of ["route", "pause", "wait"]) yield* Durable.wait(Order, id)
  expect((yield* Durable.get(Survey, "survey")).reason).toContain("NoBranchCompleted")
  yield* Durable.retry(Survey, "survey")
  yield* Durable.wait(Survey, "survey")
})

const ended = (id: string, exit: string, ...requests: Array<string>) =>
  [id, [`${id}: done at ${exit} null`, ...requests.map((request) => `  ~/${request}`)]] as const

// The failure of `rail` is not stored, so that branch is called again whenever its join is loaded, as it was in 0.12.0.
const expected = Object.fromEntries([
  ...ruleNames.flatMap((rule) => [
    ended(`${rule}-killed`, "Booked", "0/1.rail rail", "0/1.road road"),
    ended(`${rule}-parked`, "Booked", "0/1.rail rail"),
    ended(`${rule}-joined`, "Booked")
  ]),
  ...["route", "pause", "wait"].map((id) => ended(id, "Shipped", "3 ship")),
  ended("survey", "Asked", "0/1.ada ask")
])

it.live.each(copiesFrom("removed", "25 days", server))(
  "the runs finish with their idempotency keys, and repeat only the requests that had no result (database: %s)",
  ([, copy]) =>
    Effect.gen(function* () {
      const lines = yield* Effect.provide(continuedBy(finishRuns), Layer.provideMerge(workers, yield* copy))
      expect(Array.dedupeAdjacent(lines)).toEqual(
        Object.keys(expected)
          .sort()
          .flatMap((id) => expected[id]!)
      )
    }).pipe(Effect.scoped, quietly)
)

const journal = savedAs("format-7-0.12.0-removed")
const project = makeSourceProject()
afterAll(() => rmSync(project, { recursive: true }))
// The CLI loads its module in this process.
Reflect.set(globalThis, Symbol.for("ported"), workflows)
writeFileSync(
  join(project, "ported.ts"),
  `export const { ${Object.keys(workflows)} } = globalThis[Symbol.for("ported")]`
)

/** Passes a copy of the journal that no worker has opened, so that it still describes the old handlers. */
const withCli = (use: (cli: (line: string, command?: typeof sluice) => ReturnType<typeof runHere>) => Promise<void>) =>
  Effect.flatMap(upgradedCopyOf(journal, "1 day"), (file) =>
    Effect.promise(() => use((line, command) => runHere(project, [...line.split(" "), "--db", file], command)))
  ).pipe(Effect.scoped)

const ids = {
  Order: ["route", "pause", "wait"],
  Survey: ["survey"],
  ...Record.map(trips, (_, rule) => situations.map((situation) => `${rule}-${situation}`))
}

it.live("`runs show` shows every run, and the rule that a finished join had", () =>
  withCli(async (cli) => {
    for (const id of Object.values(ids).flat())
      expect(await cli(`runs show ${id}`), id).toMatchObject({ code: 0, stderr: "" })
    for (const rule of ruleNames)
      expect(JSON.parse((await cli(`runs show ${rule}-joined --json`)).stdout).path[0].join).toMatchObject({ rule })
  })
)

it.live.each(["runs serve", "runs serve ported.ts"])("`%s` draws every workflow and run", (line) =>
  withCli(async (cli) => {
    const url = Deferred.makeUnsafe<string>()
    const log = (line: string) => Deferred.doneUnsafe(url, Effect.succeed(line))
    const paths = Object.entries(ids).flatMap(([name, ids]) => [`/${name}`, ...ids.map((id) => `/${name}/${id}`)])
    const drawn: Array<string> = []
    const browse = Effect.flatMap(Deferred.await(url), (url) =>
      Effect.promise(async () => {
        for (const path of paths) {
          const response = await fetch(url + path)
          if (response.ok && (await response.text()).includes("<svg")) drawn.push(path)
        }
      })
    )
    await cli(line, (args) =>
      Console.consoleWith((console) =>
        Effect.raceFirst(Effect.provideService(sluice(args), Console.Console, { ...console, log }), browse)
      )
    )
    expect(drawn).toEqual(paths)
  })
)

it.live("the deploy checks accept the replacements without a new version", () =>
  withCli(async (cli) => {
    const published = join(project, "old.published.ts")
    writeFileSync(published, readFileSync(join(import.meta.dirname, "removed/published.txt")))
    await runHere(project, ["publish", "ported.ts"])
    for (const line of [
      "runs check ported.ts",
      `check ported.ts --against ${published}`,
      `check ported.ts --against ${published} --markdown`
    ]) {
      const { code, stderr, stdout } = await cli(line)
      expect({ code, stderr }, stdout).toEqual({ code: 0, stderr: "" })
      expect(stdout).not.toContain("warning")
    }
  })
)

it.live("moving a run back to a stored route does not warn of repeated work, because a route did none", () =>
  withCli(async (cli) => {
    const { code, stderr } = await cli("runs retry route --module ported.ts --from Choose --payload null")
    expect({ code, stderr }).toEqual({
      code: 0,
      stderr: "route: Retried the run, which was blocked at 'Choose'. It moves to 'Choose'.\n"
    })
  })
)
