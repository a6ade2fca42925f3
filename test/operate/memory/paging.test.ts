/** Reading in pages finds the same runs as one long list, with or without a journal's shortcuts. */
import { expect, it } from "@effect/vitest"
import { Context, Effect, Layer } from "effect"
import { Journal } from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as SqliteJournal from "sluice/durable/sqlite"
import { forEachPage, forEachRun } from "../../../src/durable/journal/forEachPage.ts"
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
    for (const journal of [inner, { ...inner, list: (...query) => inner.list(...query) } satisfies Journal])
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

it.live("a wrapped journal gets large pages only if its payloads are in memory anyway", () =>
  Effect.gen(function* () {
    const memory = Context.get(yield* Layer.build(MemoryJournal.layer), Journal)
    const decoding: Journal = { ...memory, find: (...query) => memory.find(...query) }
    const sizes: Array<number> = []
    const list: Journal["list"] = (_filter, _before, limit) => {
      sizes.push(limit)
      return Effect.succeed([])
    }
    for (const inner of [memory, decoding, yield* filled]) yield* forEachRun({ ...inner, list }, {}, () => {})
    expect(sizes).toEqual([200, 51, 51])
  })
)
