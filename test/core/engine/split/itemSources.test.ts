/**
 * The `items` function of a `forEach`: what happens if it returns different items on a retry, and how it can use its
 * context.
 */
import { Readable } from "node:stream"
import { Effect, Stream } from "effect"
import { Join, Workflow } from "sluice"
import { describe, expect, it } from "vitest"
import { done, Job, leftList, runLogged } from "../../../support/job.ts"

type Items = Iterable<unknown> | AsyncIterable<unknown>

/** A forEach whose second item fails once. */
const flaky = (items: () => Items, name?: (context: { readonly index: number }) => string) => {
  let calls = 0
  return Job.forEach(
    "Work",
    async function* () {
      yield* items()
    },
    ({ run }) => (++calls === 2 ? Effect.fail("busy") : Effect.succeed(run.idempotencyKey)),
    { name }
  ).join(Join.all, done)
}

function* numbers() {
  yield* [1, 2, 3]
}

describe("retrying a `forEach`", () => {
  // A Node stream fails the run. Every other source causes a warning.
  it.each<[string, () => Items]>([
    ["a generator", numbers],
    ["an async generator", () => Readable.from(numbers())[Symbol.asyncIterator]()],
    ["the values of a Set", () => new Set(numbers()).values()],
    ["a stream of Node", () => Readable.from(numbers())],
    ["a web stream", () => Readable.toWeb(Readable.from(numbers()))]
  ])("a retry warns or fails if the first attempt used up the source of items (source: %s)", async (kind, open) => {
    const reading = (items: () => Items) =>
      Job.implement({
        Work: Job.forEach("Work", items, ({ attempt, item }) =>
          attempt === 1 ? Effect.fail("busy") : Effect.succeed(item)
        )
          .join(Join.all, done)
          .retry({ times: 1 })
      }).run(0)
    const source = open()
    const again = runLogged(reading(() => source))
    if (kind === "a stream of Node") await expect(again).rejects.toThrow("aborted")
    else expect((await again).warnings).toEqual([expect.stringContaining(leftList)])
    expect(await runLogged(reading(open))).toEqual({ result: [1, 2, 3], warnings: [] })
  })

  // The first attempt reads from the iterator, and the retry gets the same iterator.
  // `Join.all` needs every item, so it does warn.
  it("`Join.any` does not warn when a retry continues reading the first attempt's iterator", async () => {
    const [rows, mirrors] = [numbers(), [1, 2].values()]
    const commit = ({ attempt, to }: Workflow.Context<typeof Job, "Work">) =>
      attempt === 1 ? Effect.fail("busy") : Effect.succeed(to.Done(attempt))
    const all = Job.forEach(
      "Work",
      () => rows,
      () => 1
    ).join(Join.all, commit)
    const any = Job.forEach(
      "Work",
      () => mirrors,
      () => 1
    ).join(Join.any, commit)
    expect(await runLogged(Job.implement({ Work: all.retry({ times: 1 }) }).run(0))).toEqual({
      result: 2,
      warnings: [expect.stringContaining(leftList)]
    })
    expect(await runLogged(Job.implement({ Work: any.retry({ times: 1 }) }).run(0))).toEqual({
      result: 2,
      warnings: []
    })
  })

  it("if the items come from a queue that redelivers a failed message, the second attempt starts with that message", async () => {
    const queue = ["a", "b", "c"]
    const subscription = Object.assign(queue.values(), { next: () => ({ done: queue.length === 0, value: queue[0] }) })
    const Work = Job.forEach(
      "Work",
      () => subscription,
      ({ attempt, item }) => (attempt === 1 && item === "b" ? Effect.fail("busy") : Effect.succeed(queue.shift())),
      { concurrency: 1 }
    )
      .join(Join.all, done)
      .retry({ times: 1 })
    expect((await runLogged(Job.implement({ Work }).run(0))).result).toEqual(["b", "c"])
  })

  it("under `Join.atLeast`, a warning is logged if the second attempt gets its items from a generator that the first attempt consumed", async () => {
    const source = numbers()
    const Work = Job.forEach(
      "Work",
      () => source,
      () => Effect.fail("busy")
    )
      .join(Join.atLeast("50%"), done)
      .retry({ times: 1 })
    expect((await runLogged(Job.implement({ Work }).run(0))).warnings).toEqual([expect.stringContaining(leftList)])
  })

  // The warning is logged even though no handler reads an idempotency key.
  it.each(["up", "down"])(
    "a retry warns if its list lacks an item that the first attempt had (name of the item: '%s')",
    async (gone) => {
      const Work = Job.forEach(
        "Work",
        ({ attempt }) => ["up", "down"].filter((host) => attempt === 1 || host !== gone),
        ({ attempt, item }) => (attempt === 1 && item === "down" ? Effect.fail("busy") : Effect.succeed(item))
      )
        .join(Join.allSettled({ failures: 0 }), done)
        .retry({ times: 1 })
      expect((await runLogged(Job.implement({ Work }).run(0))).warnings).toEqual([expect.stringContaining(leftList)])
    }
  )

  describe.each(["by itself", "by its parent"])("item lists across attempts (workflow retried: %s)", (by) => {
    class Parent extends Workflow.define("Parent")
      .state("Call", Workflow.type<void>(), ["Done"])
      .exit("Done")
      .start("Call") {}
    const Call = Parent.task(
      "Call",
      Workflow.call(Job, () => 0, { Done: ({ to }) => to.Done() })
    ).retry({ times: 1 })
    const warningsOf = async (Work: ReturnType<typeof flaky>) => {
      const called = Effect.provide(Parent.implement({ Call }).run(), Workflow.layer(Job.implement({ Work })))
      return (await runLogged(by === "by itself" ? Job.implement({ Work: Work.retry({ times: 1 }) }).run(0) : called))
        .warnings
    }

    it("a retry warns about skipped work if the first attempt used up the generator of items", async () => {
      const source = numbers()
      expect(await warningsOf(flaky(() => source))).toEqual([expect.stringContaining("may have skipped work")])
    })

    it.each([
      ["a", "b", "c"],
      [{ id: 1 }, { id: 2 }, { id: 3 }]
    ])("a retry warns if its list lacks an item that the first attempt completed (item: %j)", async (...rows) => {
      let reads = 0
      expect(await warningsOf(flaky(() => rows.slice(reads++)))).toEqual([
        expect.stringMatching(/may have (lost results|repeated work)/)
      ])
    })

    it("a retry warns if an item was listed twice in the first attempt but is now listed once", async () => {
      let [reads, calls] = [0, 0]
      const Work = Job.forEach(
        "Work",
        () => ["a", "b", "a"].slice(reads++),
        ({ run }) => (++calls === 2 ? Effect.fail("busy") : Effect.succeed(run.idempotencyKey))
      ).join(Join.all, done)
      expect(await warningsOf(Work)).toEqual([expect.stringContaining(leftList)])
    })

    // One item succeeds in the first attempt, and the other in the second.
    it("two equal items in a list do not share an idempotency key after a retry", async () => {
      const keys: Array<string> = []
      let calls = 0
      const Work = Job.forEach(
        "Work",
        () => [50, 50],
        ({ index, run }) => {
          if (++calls === 2) return Effect.fail("busy")
          keys[index] ??= run.idempotencyKey
          return Effect.succeed("paid")
        }
      ).join(Join.all, done)
      expect(await warningsOf(Work)).toEqual([])
      expect(new Set(keys).size).toBe(2)
    })

    // There is no warning if the `name` option identifies the items, or if the contents stay the same.
    it("a retry warns if a change to an item's fields gives the item a new idempotency key", async () => {
      let reads = 0
      const rows = () => [1, 2, 3].map((id) => ({ id, readAt: reads++ }))
      expect(await warningsOf(flaky(rows))).toEqual([expect.stringContaining("under a new idempotency key")])
      expect(await warningsOf(flaky(rows, ({ index }) => `${index}`))).toEqual([])
      expect(await warningsOf(flaky(() => [1, 2, 3].map((id) => ({ id }))))).toEqual([])
    })
  })
})

// Duplicates get a suffix such as `~2`, which must not collide with an item that is really named `a~2`.
it("every `forEach` item gets its own idempotency key, even if some items are equal", async () => {
  const Work = Job.forEach(
    "Work",
    () => ["a", "a", "a~2", "b~2", "b", "b"],
    ({ run }) => run.idempotencyKey
  ).join(Join.all, ({ results, to }) => to.Done(new Set(results).size))
  expect((await runLogged(Job.implement({ Work }).run(0))).result).toBe(6)
})

describe("`forEach` items from an async generator", () => {
  const counting = (key: "sum" | "unset") =>
    Job.implement({
      Work: Job.forEach(
        "Work",
        async function* ({ store }) {
          if (key === "sum") store.update(key, (sum) => sum + 1)
          else store.get(key)
          yield await store.update("sum", (sum) => sum + 10)
        },
        ({ item }) => item
      ).join(Join.all, done)
    }).run(0)

  // A failing `store.get` that is not awaited still fails the run.
  it("the generator can update the run's store without awaiting the update", async () => {
    expect((await runLogged(counting("sum"))).result).toEqual([11])
    await expect(runLogged(counting("unset"))).rejects.toMatchObject({ cause: { _tag: "StoreKeyMissing" } })
  })

  it.each([true, false])(
    "the `abortSignal` passed to the generator fires if the `forEach` stops reading early (stops early: %s)",
    async (hangs) => {
      let signal: AbortSignal | undefined
      const Work = Job.forEach(
        "Work",
        async function* ({ abortSignal }) {
          signal = abortSignal
          yield 1
          if (hangs) await new Promise(() => {})
        },
        () => new Promise<void>((resolve) => setImmediate(resolve))
      ).join(
        Join.atLeast(() => (hangs ? 1 : "100%")),
        done
      )
      await runLogged(Job.implement({ Work }).run(0))
      expect(signal?.aborted).toBe(hangs)
    }
  )
})

it("calling `store.update` in the `items` function changes nothing unless the returned Effect is run", async () => {
  const Work = Job.forEach(
    "Work",
    ({ store }) => {
      const countBad = store.update("sum", (sum) => sum + 1)
      return Stream.tap(Stream.make(1, 2), (row) => (row < 0 ? countBad : Effect.void))
    },
    ({ item }) => item
  ).join(Join.all, ({ store, to }) => Effect.map(store.get("sum"), to.Done))
  expect((await runLogged(Job.implement({ Work }).run(0))).result).toBe(0)
})
