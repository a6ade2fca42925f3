/** What a large batch that keeps a total costs, counted in calls. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { BranchContext } from "sluice/types"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { runEntries } from "../../../../src/durable/journal/runEntries.ts"
import { passing } from "../../../support/processes.ts"

class Import extends Workflow.durable("Import", { timeout: "1 day" })
  .store({ total: Schema.Int }, { total: 0 })
  .state("Copy", Schema.Int, ["Done"])
  .exit("Done")
  .start("Copy") {}

type Item = Pick<BranchContext<typeof Import, "Copy">, "attempt" | "store"> & { readonly item: number }

/** Returns the total, and how often the run was read. */
const importItems = (count: number, concurrency: number, copy: (context: Item) => Effect.Effect<void, string>) => {
  const Copy = Import.forEach("Copy", ({ payload }) => Array.from({ length: payload }, (_, n) => n), copy, {
    concurrency
  })
    .policy((item) => item.retry({ times: 1, delay: 0 }))
    .journal(Schema.Void)
    .join(Join.all, ({ to }) => to.Done())
  const journal = make(new MemoryDatabase())
  let reads = 0
  const find: Durable.Journal["find"] = (...args) =>
    Effect.suspend(() => {
      reads++
      return journal.find(...args)
    })
  const workers = Layer.provide(
    Durable.layer(Import.implement({ Copy })),
    Layer.succeed(Durable.Journal, { ...journal, find })
  )
  return Effect.gen(function* () {
    const id = yield* Durable.start(Import, count)
    yield* Durable.wait(Import, id, { unlessBlocked: true })
    return { total: (yield* Durable.get(Import, id)).store.total, reads }
  }).pipe(Effect.provide(workers), passing)
}

it.live("retried items count once, and do not each repeat the callbacks of all others", () =>
  Effect.gen(function* () {
    let calls = 0
    const { total } = yield* importItems(1000, 1000, ({ attempt, item, store }) =>
      Effect.andThen(
        store.update("total", (total) => total + Math.sign(++calls)),
        Effect.delay(attempt === 1 && item % 10 === 0 ? Effect.fail("down") : Effect.void, 10)
      )
    )
    expect(total).toBe(1000)
    expect(calls).toBeLessThan(4000)
  })
)

it.live("`unlessBlocked` does not read the run again after each stored item", () =>
  Effect.gen(function* () {
    const { reads } = yield* importItems(200, 1, () => Effect.sleep(1))
    expect(reads).toBeLessThan(20)
  })
)

it.live("failed items make the later writes of their batch neither repeat callbacks nor store its list again", () => {
  class Report extends Workflow.durable("Report", { timeout: "1 day" })
    .store({ total: Schema.Int, lines: Schema.Array(Schema.String) }, { total: 0, lines: [] })
    .state("Copy", Schema.Void, ["Done"])
    .exit("Done")
    .start("Copy") {}
  let [calls, maxLength] = [0, 0]
  const Copy = Report.forEach(
    "Copy",
    () => Array.from({ length: 600 }, (_, n) => n),
    function* ({ item, store }) {
      yield* store.update("total", (total) => total + Math.sign(++calls))
      yield* store.append("lines", `${item}`.repeat(100))
      yield* item < 300 ? Effect.fail("down") : Effect.sleep(1)
    },
    { concurrency: 1 }
  )
    .journal(Schema.Void)
    .join(Join.allSettled, ({ to }) => to.Done())
  const journal = make(new MemoryDatabase())
  const commit: Durable.Journal["commit"] = (change) => {
    maxLength = Math.max(maxLength, change.cells?.[runEntries.revocableChanges.name]?.length ?? 0)
    return journal.commit(change)
  }
  const workers = Layer.provide(
    Durable.layer(Report.implement({ Copy })),
    Layer.succeed(Durable.Journal, { ...journal, commit })
  )
  return Effect.gen(function* () {
    yield* Durable.wait(Report, yield* Durable.start(Report, undefined))
    expect(calls).toBeLessThan(2000)
    expect(maxLength).toBeGreaterThan(0)
    expect(maxLength).toBeLessThan(5000)
  }).pipe(Effect.provide(workers), passing)
})
