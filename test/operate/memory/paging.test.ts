/** Reading in pages finds the same runs as one long list, with or without a journal's shortcuts. */
import { expect, it } from "@effect/vitest"
import { Context, Effect, Layer } from "effect"
import { Journal } from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as SqliteJournal from "sluice/durable/sqlite"
import { forEachPage, forEachRun } from "../../../src/durable/journal/forEachPage.ts"
import type { LoadedRun } from "../../../src/durable/journal/Journal.ts"
import { withoutData } from "../../../src/durable/journal/runSize.ts"
import { newFile } from "../../durable/files.ts"
import { newRun } from "../../durable/journal/journal.ts"

const filled = Effect.gen(function* () {
  const journal = Context.get(yield* Layer.build(SqliteJournal.layer({ filename: yield* newFile })), Journal)
  yield* journal.own(() => {})
  const runs = Array.from({ length: 320 }, (_, n) => newRun(`${n}`))
  yield* Effect.forEach(runs, (run) => journal.create(run), { concurrency: "unbounded" })
  return journal
})

it.live("pages leave out no run and repeat none, wherever the limit falls", () =>
  Effect.gen(function* () {
    const inner = yield* filled
    for (const journal of [inner, { ...inner, shortcuts: undefined }])
      for (const limit of [1, 26, 27, 51, 52, 306, 307, 1000]) {
        const keys: Array<number> = []
        const hasMore = yield* forEachRun(journal, {}, ({ key }) => keys.push(key), { before: 315, limit })
        expect(keys).toEqual((yield* inner.list({}, 315, limit)).map(({ key }) => key))
        expect(hasMore).toBe(limit < 1000)
      }
  })
)

it.live("a run that leaves the state while an earlier page is handled is not selected", () =>
  Effect.gen(function* () {
    const journal = yield* filled
    const keys: Array<number> = []
    const move = journal.commit({ run: 280, seq: 0, next: { place: "Ship", payload: "1", at: 2, version: 1 } })
    yield* forEachPage(journal, { place: "Reserve" }, (runs) =>
      keys.push(...runs.map(({ key }) => key)) === runs.length ? Effect.asVoid(move) : Effect.void
    )
    expect(keys).toHaveLength(319)
    expect(keys).not.toContain(280)
  })
)

it.live("a journal without shortcuts gets pages that shrink as its runs grow", () =>
  Effect.gen(function* () {
    for (const [length, expected] of [
      [1, [10, 51]],
      [3_000_000, [10, 3, 3]]
    ] as const) {
      const memory = Context.get(yield* Layer.build(Layer.fresh(MemoryJournal.layer)), Journal)
      const payload = "1".repeat(length)
      for (let n = 0; n < 15; n++) yield* memory.create({ ...newRun(`${n}`), payload })
      const sizes: Array<number> = []
      const list: Journal["list"] = (filter, before, limit) => {
        sizes.push(limit)
        return memory.list(filter, before, limit)
      }
      yield* forEachRun({ ...memory, list }, {}, () => {})
      expect(sizes).toEqual(expected)
    }
  })
)

it.live("runs keep their order if only some of them are loaded with their data", () =>
  Effect.gen(function* () {
    const journal = yield* filled
    const all = yield* journal.list({}, undefined, 1000)
    for (const every of [1, 2, 7, 1000]) {
      const withData = ({ key }: LoadedRun) => key % every === 0
      const runs: Array<LoadedRun> = []
      yield* forEachRun(journal, {}, (run) => runs.push(run), { withData })
      expect(runs).toEqual(all.map((run) => (withData(run) ? run : withoutData(run))))
    }
  })
)
