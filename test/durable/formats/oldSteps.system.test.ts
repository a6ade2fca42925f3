/** Some work has other keys since format 8, so every journal must know which steps an earlier release stored. */
import { expect, it } from "@effect/vitest"
import { Context, Effect, Layer, type Scope, Struct } from "effect"
import * as Durable from "sluice/durable"
import type { LoadedRun } from "../../../src/durable/journal/Journal.ts"
import { statusRecord } from "../../../src/durable/worker/owned/nextStatus.ts"
import { serverOfTests } from "../postgres.ts"
import { quietly } from "./continued.ts"
import { inFile, inServer, inStorage, textOf } from "./copies.ts"
import { savedAs } from "./manifest.ts"

const server = serverOfTests()
const stored = savedAs("format-7-0.12.0-situations")

const copies: Record<string, () => Effect.Effect<Layer.Layer<Durable.Journal, unknown>, unknown, Scope.Scope>> = {
  SQLite: () => inFile(stored, "1 day"),
  PostgreSQL: () => inServer(stored, "1 day", server().url),
  "browser storage": () => Effect.succeed(inStorage(textOf(stored, "1 day", "storage")))
}

it.live.each(Object.keys(copies))("a step of 0.12.0 stays marked until its run leaves it (%s)", (database) =>
  Effect.gen(function* () {
    const journal = Context.get(yield* Layer.build(yield* copies[database]!()), Durable.Journal)
    yield* journal.upgradeTables
    const isOld = ({ id, workflow }: Pick<LoadedRun, "id" | "workflow">) =>
      Effect.map(journal.find(workflow, id), (run) => run!.isInOldStep === true)
    const runs = yield* journal.list({}, undefined, 1000)
    expect(runs.some(({ caller }) => caller !== undefined)).toBe(true)
    expect(yield* Effect.forEach(runs, isOld)).toEqual(runs.map(() => true))

    const run = runs.find(({ status }) => status === "waiting")!
    const change = { run: run.key, seq: run.visit.seq }
    const blocked = statusRecord("blocked", Date.now())
    yield* journal.revise({ ...change, standing: blocked }, ["waiting"])
    expect(yield* journal.find(run.workflow, run.id)).toMatchObject({ status: "blocked", isInOldStep: true })

    yield* journal.revise({ ...change, next: run.visit, standing: blocked }, ["blocked"])
    expect(yield* isOld(run)).toBe(false)
    const lastVisits = yield* journal.visits(run.key, run.visit.seq, 2)
    expect(lastVisits.map(({ isOld }) => isOld)).toEqual([true, undefined])

    const { place, payload } = run.visit
    const record = Struct.pick(run, ["workflow", "version", "input", "startedAt", "tags", "priority"])
    const absent = { deadline: undefined, compensationTimeout: undefined, caller: undefined, queue: undefined }
    const created = { ...record, ...absent, id: "new", origin: "new", trace: undefined, place, payload, wakeAt: 0 }
    yield* journal.create(created)
    expect(yield* isOld(created)).toBe(false)
  }).pipe(Effect.scoped, quietly)
)
