/** Common needs that are not among the 43 patterns. */
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import { toPromise } from "sluice/promise"
import * as Testing from "sluice/testing"
import { beforeEach, expect, it } from "vitest"
import { assertSurvives, effects, reset, trace, undoWork, work } from "./work.ts"

beforeEach(reset)

it("the first price under 10 wins if dearer branches fail", async () => {
  class Shop extends Workflow.durable("Shop", { timeout: "1 day" })
    .state("Ask", Schema.Array(Schema.Int), ["Found", "TooDear"])
    .exit("Found", Schema.Int)
    .exit("TooDear")
    .start("Ask") {}
  const shop = Shop.implement({
    Ask: Shop.forEach(
      "Ask",
      ({ payload }) => payload,
      ({ index, item, run }) =>
        Effect.as(work(`hold${item}`, 1 + 2 * index, run), item).pipe(Effect.filterOrFail((price) => price < 10))
    )
      .undo(({ run }) => undoWork(run))
      .journal(Schema.Int)
      .join(Join.any, ({ results, to }) => to.Found(results.value))
      .catchTag("AllBranchesFailed", ({ to }) => to.TooDear())
  })
  const report = await toPromise(Testing.crashes(shop, [12, 8, 3], { reset, effects }))
  expect(report).toMatchObject({ run: { payload: 8 }, effects: ["hold8"] })
  assertSurvives(report)
})

it("two of three votes decide a motion, for or against", async () => {
  class Motion extends Workflow.durable("Motion", { timeout: "1 day" })
    .signal("Vote", Schema.Struct({ by: Schema.Literals(["a", "b", "c"]), yes: Schema.Boolean }))
    .state("Count", Schema.Record(Schema.String, Schema.Boolean), ["Count", "Decided"])
    .exit("Decided", Schema.Boolean)
    .start("Count") {}
  const motion = Motion.implement({
    Count: Motion.wait("Count", {
      Vote: ({ payload, signal, to }) => {
        const votes = { ...payload, [signal.by]: signal.yes }
        return Object.values(votes).filter((yes) => yes === signal.yes).length >= 2
          ? to.Decided(signal.yes)
          : to.Count(votes)
      }
    }).after("1 hour", ({ to }) => to.Decided(false), { since: "first" })
  })
  const signals = (["a", "b", "c"] as const).map((by, index) => ({
    at: 1000 * (index + 1),
    signal: "Vote" as const,
    payload: { by, yes: by !== "b" }
  }))
  const report = await toPromise(Testing.crashes(motion, {}, { signals }))
  expect(report.run).toMatchObject({ payload: true })
  assertSurvives(report)
})

it("each item of a dependency graph waits until the store lists what it needs", async () => {
  const steps = [
    { id: "a", seconds: 1, needs: [] },
    { id: "b", seconds: 5, needs: [] },
    { id: "c", seconds: 2, needs: ["a"] },
    { id: "d", seconds: 1, needs: ["a", "b"] }
  ]
  class Build extends Workflow.durable("Build", { timeout: "1 day" })
    .store({ done: Schema.Array(Schema.String) }, { done: [] })
    .state("Make", Schema.Boolean, ["Done", "Undone"])
    .exit("Done")
    .exit("Undone", Schema.Void, { rollback: true })
    .start("Make") {}
  const build = Build.implement({
    Make: Build.forEach(
      "Make",
      () => steps,
      function* ({ item, run, store }) {
        for (const need of item.needs)
          while (!(yield* store.get("done")).includes(need)) yield* Effect.sleep("400 millis")
        yield* work(item.id, item.seconds, run)
        yield* store.append("done", item.id)
      },
      { name: ({ item }) => item.id }
    )
      .undo(({ run }) => undoWork(run))
      .journal(Schema.Void)
      .join(Join.all, ({ payload, to }) => (payload ? to.Done() : to.Undone()))
  })
  await toPromise(Testing.runDurable(build, true))
  expect(trace).toEqual(["a 0-1", "c 1-3", "b 0-5", "d 5-6"])
  for (const keep of [true, false]) {
    const report = await toPromise(Testing.crashes(build, keep, { reset, effects }))
    expect(report.effects).toEqual(keep ? ["a", "b", "c", "d"] : [])
    assertSurvives(report)
  }
})

it("items that other items discover run in the next round", async () => {
  const links: Record<string, Array<string>> = { a: ["b", "c"], b: ["d", "a"], c: ["d"] }
  class Crawl extends Workflow.durable("Crawl", { timeout: "1 day" })
    .state("Fetch", Schema.Struct({ next: Schema.Array(Schema.String), seen: Schema.Array(Schema.String) }), [
      "Fetch",
      "Done"
    ])
    .exit("Done")
    .start("Fetch") {}
  const crawl = Crawl.implement({
    Fetch: Crawl.forEach(
      "Fetch",
      ({ payload }) => payload.next,
      ({ item, run }) => Effect.as(work(item, 1, run), links[item] ?? [])
    )
      .journal(Schema.Array(Schema.String))
      .join(Join.all, ({ payload, results, to }) => {
        const seen = [...payload.seen, ...payload.next]
        const next = [...new Set(results.flat())].filter((page) => !seen.includes(page))
        return next.length > 0 ? to.Fetch({ next, seen }) : to.Done()
      })
  })
  const report = await toPromise(Testing.crashes(crawl, { next: ["a"], seen: [] }, { reset, effects }))
  expect(report.effects).toEqual(["a", "b", "c", "d"])
  assertSurvives(report)
})
