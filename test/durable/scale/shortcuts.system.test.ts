/** Each shortcut must give the same answer as the journal's ordinary methods, also through a codec. */
import { expect, it } from "@effect/vitest"
import { Context, Effect, Layer, Struct } from "effect"
import * as PostgresJournal from "sluice/durable/postgres"
import * as SqliteJournal from "sluice/durable/sqlite"
import { Journal } from "../../../src/durable/journal/Journal.ts"
import { runEntries } from "../../../src/durable/journal/runEntries.ts"
import { withoutData } from "../../../src/durable/journal/runSize.ts"
import { currentUndoRecord, undoingParts } from "../../../src/durable/records/parts.ts"
import { newFile } from "../files.ts"
import { newRun } from "../journal/journal.ts"
import { newSchema, serverOfTests } from "../postgres.ts"

const server = serverOfTests()

const codec = { encode: btoa, decode: atob }

it.live.each(["SQLite", "PostgreSQL"])("the shortcuts agree with the ordinary methods (journal: %s)", (kind) =>
  Effect.gen(function* () {
    const layer =
      kind === "SQLite"
        ? SqliteJournal.layer({ filename: yield* newFile, codec })
        : PostgresJournal.layer({ url: server().url, schema: newSchema(), codec })
    const journal = Context.get(yield* Layer.build(layer), Journal)
    const shortcuts = journal.shortcuts!
    yield* journal.own(() => {})
    const cells = runEntries.finalVisit.write(1, 3)
    yield* journal.create({ ...newRun("a"), workflow: "A", cells })
    yield* journal.create({ ...newRun("a/1"), workflow: "B", caller: 1, wakeAt: 9_000_000, priority: 1 })
    yield* journal.create({ ...newRun("a/1/1"), workflow: "B", caller: 2, wakeAt: 7_000_000, priority: 5 })
    yield* journal.create({ ...newRun("c"), workflow: "C", wakeAt: 8_000_000 })
    const row = { seq: 0, state: "Call", undo: true }
    const parts = [
      { ...row, n: 0, kind: "run", name: "a/1", value: '"B"' },
      {
        ...row,
        n: 1,
        kind: "over",
        name: "",
        undo: false,
        value: JSON.stringify({ lives: {}, parts: [0], from: 0, cause: "[]", stoppedAt: 5 })
      }
    ] as const
    yield* journal.commit({ run: 1, seq: 0, parts })
    yield* journal.send({ workflow: "A", id: "a" }, { kind: "cancel", name: "", payload: "null", at: 4 })
    const family = (yield* journal.list({}, undefined, 10, true)).slice(1)

    const keys = yield* shortcuts.listKeys({ workflows: ["A", "B"] }, undefined, 10)
    expect(yield* shortcuts.loadRuns(keys, true)).toEqual(family)
    expect(yield* shortcuts.loadWithoutData([99, ...keys])).toEqual({
      runs: family.map((run) => ({ ...withoutData(run), notes: run.notes, reason: run.reason })),
      remaining: []
    })
    expect(yield* shortcuts.findKeys(["a", "a/1", "\0"].map((id) => ({ workflow: "A", id })))).toEqual([1])
    expect(yield* shortcuts.visitTimes(1, 0, 10)).toEqual(
      (yield* journal.visits(1, 0, 10)).map(Struct.pick(["seq", "place", "at"]))
    )
    expect(yield* shortcuts.countAcross(["A", "B"], 10)).toEqual({ running: 1, waiting: 2 })
    expect(yield* shortcuts.countAcross(["B", "C"], 2)).toEqual({ waiting: 2 })
    expect(yield* shortcuts.originsWithDescendants(["a/1", "a/1/1", "c"])).toEqual(["a/1"])
    expect(yield* shortcuts.runsWithSteps([1, 2, 99])).toEqual([{ key: 1, hasOwnStep: false, hasFinishedStep: false }])
    const dueTimes = yield* shortcuts.dueTimes({ A: [1], B: [1], C: [1] })
    expect(Object.fromEntries(dueTimes)).toEqual({ B: 7_000_000, C: 8_000_000 })

    const chain = yield* shortcuts.ancestry(3, true)
    expect(chain).toMatchObject(
      family.map((run) => Struct.pick(run, ["caller", "cells", "id", "notes", "status", "wakeAt", "workflow"]))
    )
    expect(chain[2]!.inbox).toEqual(yield* journal.inbox([1]))
    expect(undoingParts(chain[2]!)).toMatchObject([{ name: "a/1" }])
    expect(currentUndoRecord(chain[2]!)?.stoppedAt).toBe(5)
    expect(yield* shortcuts.ancestry(3, false)).toHaveLength(1)
  })
)

it.live("PostgreSQL calls a run small only if its input, payload, store and results all are", () =>
  Effect.gen(function* () {
    const layer = PostgresJournal.layer({ url: server().url, schema: newSchema() })
    const journal = Context.get(yield* Layer.build(layer), Journal)
    yield* journal.own(() => {})
    const value = JSON.stringify("a".repeat(20_000))
    for (const [n, fields] of [{}, { input: value }, { payload: value }, { cells: { value } }, {}].entries())
      yield* journal.create(newRun(`${n}`, fields))
    yield* journal.commit({
      run: 5,
      seq: 0,
      parts: [{ seq: 0, n: 0, state: "Reserve", kind: "item", name: "0", value, undo: false }]
    })
    const answers = yield* Effect.forEach([1, 2, 3, 4, 5], (key) => journal.shortcuts!.areSmall!([1, key], 16_000))
    expect(answers).toEqual([true, false, false, false, false])
  })
)
