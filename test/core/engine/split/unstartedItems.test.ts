/** Edge cases of a join: items that were read but never started, and invalid results from a branch. */
import { Effect, Layer, Queue, Schema, Stream } from "effect"
import { Join } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { expect, it } from "vitest"
import { declare, inMemoryLayer } from "../../../support/bothWays.ts"
import { done, Job, runLogged } from "../../../support/job.ts"

it.each(["in memory", "durable"])(
  "a `forEach` lists items as interrupted if it read them from their source but never started them (kind of run: %s)",
  async (how) => {
    const Job = declare("Job", how === "durable")
      .state("Work", Schema.Void, ["Done"])
      .exit("Done", Schema.Unknown)
      .start("Work")
    const queue = Effect.runSync(Queue.unbounded<number>())
    Queue.offerAllUnsafe(queue, [1, 2, 3, 4, 5, 6])
    const job = Job.implement({
      Work: Job.forEach(
        "Work",
        () => Stream.fromQueue(queue),
        ({ item }) => (item === 1 ? Effect.never : Effect.void),
        { concurrency: 2 }
      ).join(Join.atLeast(2), ({ results, to }) => to.Done(results.interrupted))
    })
    const layer = how === "durable" ? Layer.provide(Durable.layer(job), MemoryJournal.layer) : inMemoryLayer(job)
    const { result } = await runLogged(Effect.provide(Job.run(), layer))
    expect(result).toEqual([1, 4, 5, 6].map((item) => ({ item, index: item - 1 })))
  }
)

// The item handler is an async function that resolves at once.
it.each(["generator", "async generator"])(
  "a `forEach` does not block the event loop while reading many items (source of items: %s)",
  async (source) => {
    let hasTurned = false
    function* numbers() {
      setImmediate(() => {
        hasTurned = true
      })
      for (let n = 0; n < 10_000 && !hasTurned; n++) yield n
    }
    async function* later() {
      yield* numbers()
    }
    const items: () => Iterable<number> | AsyncIterable<number> = source === "generator" ? numbers : later
    const Work = Job.forEach("Work", items, async () => 1, { concurrency: 2 }).join(Join.all, ({ to }) =>
      to.Done(hasTurned)
    )
    expect((await runLogged(Job.implement({ Work }).run(0))).result).toBe(true)
  }
)

it("returning an array of Promises from a branch causes an error that recommends `Promise.all`", async () => {
  const Work = Job.split("Work", { pay: (): unknown => [Promise.resolve(), Promise.reject("declined")] }).join(
    Join.all,
    done
  )
  await expect(runLogged(Job.implement({ Work }).run(0))).rejects.toThrow("use `Promise.all`")
})

it("a `forEach` still succeeds if its `name` function throws for an item that never starts", async () => {
  const Work = Job.forEach(
    "Work",
    () => Stream.make('"a"', "{"),
    () => 1,
    { concurrency: 1, name: ({ item }) => String(JSON.parse(item)) }
  ).join(Join.atLeast(1), ({ results, to }) => to.Done(results.interrupted))
  expect((await runLogged(Job.implement({ Work }).run(0))).result).toEqual([{ index: 1, item: "{" }])
})
