/** How a join's rule and policies combine with those of its branches when a run is retried, paused or unloaded. */
import { expect, it } from "@effect/vitest"
import { Duration, Effect, Layer, Random, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Guard from "sluice/guard"
import { playInMemory, workFor } from "../../scenario.ts"

class Batch extends Workflow.durable("Batch", { timeout: Infinity })
  .failure(Schema.Unknown)
  .state("All", Schema.Void, ["Done"])
  .exit("Done")
  .start("All") {}

class Parcel extends Workflow.durable("Parcel", { timeout: Infinity })
  .state("Send", Schema.String, ["Track"])
  .state("Track", Schema.Void, ["Arrived"])
  .exit("Arrived")
  .start("Send") {}

const parcels = (sent: Array<string>) =>
  Durable.layer(
    Parcel.implement({
      Send: ({ payload, to }) => {
        sent.push(payload)
        return to.Track()
      },
      Track: Parcel.wait("Track", {}).after("10 minutes", ({ to }) => to.Arrived())
    })
  )

const start = Durable.start(Batch, undefined, { id: "b" })
const status = Effect.map(Durable.get(Batch, "b"), ({ status }) => status)

// The state's delay is too short to park the run, so the shutdown stores the progress of its branches.
it.live("a branch gets all its retries again if the worker restarts between two attempts of the state", () =>
  playInMemory(Durable.client(Batch), function* () {
    const calls = { card: 0, wallet: 0 }
    const All = Batch.split("All", { card: () => Effect.fail(++calls.card), wallet: () => Effect.fail(++calls.wallet) })
      .policy({ card: (branch) => branch.retry({ times: 2, delay: 10 }) })
      .journal({ card: Schema.Never, wallet: Schema.Never })
      .join(Join.any, ({ to }) => to.Done())
      .retry({ times: 1, delay: 900 })
    const worker = Durable.layer(Batch.implement({ All }), { shutdownTimeout: 0 })
    yield* workFor(500, worker, start)
    expect(calls).toEqual({ card: 3, wallet: 1 })
    yield* workFor("1 hour", worker)
    expect([yield* status, calls]).toEqual(["blocked", { card: 6, wallet: 2 }])
  })
)

it.live("a rate-limited `forEach` under `Join.atLeast` starts no more items while its run is paused", () =>
  playInMemory(Durable.client(Batch), function* () {
    const calls: Array<number> = []
    const rate = Guard.sharedRate("model", () => ({ limits: { calls: { limit: 1, window: "1 second" } } }))
    const All = Batch.forEach(
      "All",
      () => [1, 2, 3, 4, 5],
      ({ item }) => Effect.sync(() => calls.push(item))
    )
      .policy((item) => item.guard(rate))
      .journal(Schema.Int)
      .join(Join.atLeast(5), ({ to }) => to.Done())
    const worker = Durable.layer(Batch.implement({ All }))
    yield* workFor("1 minute", worker, Effect.andThen(start, Effect.delay(Durable.pause(Batch, "b"), 500)))
    expect([yield* status, calls]).toEqual(["paused", [1]])
    yield* workFor("1 minute", worker, Durable.resume(Batch, "b"))
    expect([yield* status, calls]).toEqual(["done", [1, 2, 3, 4, 5]])
  }).pipe(Random.withSeed(1))
)

// The content of an unnamed object identifies its child, and may differ when an unloaded run reads its list again.
it.live.each([{ items: ["ada", "bob"] }, { items: [{ customer: "ada" }, { customer: "bob" }] }])(
  "`work` unloads a rate-limited `forEach` of children early (items: $items)",
  ({ items }) =>
    playInMemory(Durable.client(Batch), function* () {
      const sent: Array<string> = []
      const rate = Guard.sharedRate("post", () => ({ limits: { calls: { limit: 1, window: "5 minutes" } } }))
      const All = Batch.forEach(
        "All",
        () => [...items],
        Workflow.call(Parcel, ({ item }) => (typeof item === "string" ? item : item.customer))
      )
        .policy((item) => item.guard(rate))
        .join(Join.all, ({ to }) => to.Done())
      const workers = Layer.provide(Durable.layer(Batch.implement({ All })), parcels(sent))
      yield* start
      const [duration] = yield* Effect.timed(Durable.work(workers, { timeout: "1 minute" }))
      expect(Duration.toSeconds(duration)).toBeLessThan(30)
      yield* workFor("1 hour", workers)
      expect([yield* status, sent]).toEqual(["done", ["ada", "bob"]])
    }).pipe(Random.withSeed(1))
)
