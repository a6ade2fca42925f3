/**
 * The `items` function of a `forEach`: what happens if it returns different items on a retry, and how it can use its
 * context.
 */
import { Readable } from "node:stream"
import { Effect, Stream } from "effect"
import { Join } from "sluice"
import { describe, expect, it } from "vitest"
import { done, Job, runLogged } from "../../../support/job.ts"

type Items = Iterable<unknown> | AsyncIterable<unknown>

function* numbers() {
  yield* [1, 2, 3]
}

describe("retrying a `forEach`", () => {
  it.each<[string, () => Items]>([
    ["a generator", numbers],
    ["an async generator", () => Readable.from(numbers())[Symbol.asyncIterator]()],
    ["the values of a Set", () => new Set(numbers()).values()],
    ["a stream of Node", () => Readable.from(numbers())],
    ["a web stream", () => Readable.toWeb(Readable.from(numbers()))]
  ])("a retry gets all items if `items` opens the source again (source: %s)", async (_, open) => {
    const reading = (items: () => Items) =>
      Job.implement({
        Work: Job.forEach("Work", items, ({ attempt, item }) =>
          attempt === 1 ? Effect.fail("busy") : Effect.succeed(item)
        )
          .join(Join.all, done)
          .retry({ times: 1 })
      }).run(0)
    expect(await runLogged(reading(open))).toEqual({ result: [1, 2, 3], warnings: [] })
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

  describe("item lists across attempts", () => {
    const paying = (keys: Array<string>) => {
      let calls = 0
      return Job.forEach(
        "Work",
        () => [50, 50],
        ({ index, run }) => {
          if (++calls === 2) return Effect.fail("busy")
          keys[index] ??= run.idempotencyKey
          return Effect.succeed("paid")
        }
      ).join(Join.all, done)
    }

    // One item succeeds in the first attempt, and the other in the second.
    it("two equal items in a list do not share an idempotency key after a retry", async () => {
      const keys: Array<string> = []
      const Work = paying(keys).retry({ times: 1 })
      expect((await runLogged(Job.implement({ Work }).run(0))).warnings).toEqual([])
      expect(new Set(keys).size).toBe(2)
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

it("a `forEach` that cannot be retried reads an item only once, for its key", async () => {
  let reads = 0
  const item = {
    get id() {
      return String(++reads)
    }
  }
  const Work = Job.forEach(
    "Work",
    () => [item],
    ({ run }) => run.idempotencyKey
  ).join(Join.all, ({ to }) => to.Done(reads))
  expect(await runLogged(Job.implement({ Work }).run(0))).toEqual({ result: 1, warnings: [] })
})

it("a join that succeeds in its first attempt does not call `name` for the items that never start", async () => {
  const named: Array<string> = []
  const name = ({ item }: { readonly item: string }) => String(named.push(item))
  const Work = Job.forEach(
    "Work",
    () => [..."abc"],
    ({ run }) => run.idempotencyKey,
    { concurrency: 1, name }
  )
    .join(Join.any, ({ to }) => to.Done(named))
    .retry({ times: 1 })
  expect(await runLogged(Job.implement({ Work }).run(0))).toEqual({ result: ["a"], warnings: [] })
})
