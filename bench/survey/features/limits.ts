/** Queues, rates and jobs, which decide when work may start. */
import assert from "node:assert/strict"
import { Effect, Exit, Layer } from "effect"
import { Join } from "sluice"
import * as Guard from "sluice/guard"
import * as Scheduler from "sluice/scheduler"
import { childLayer } from "../drivers/serve.ts"
import { allJournals, durableJournals, type Feature, type Setting } from "../Feature.ts"
import { define, implement, type Limits, lineOf } from "../order.ts"
import { call, concurrently, inSequence, manyRuns, oneRun, range } from "../workloads.ts"

const limitedRuns = (limits: Limits) =>
  Effect.fnUntraced(function* (setting: Setting) {
    const { Order, waiting } = define(setting.storage.kind, limits)
    const Work = Order.task("Work", ({ payload, to }) => call(setting, () => to.Done(payload.lines.length)))
    return manyRuns(setting, (yield* setting.serve(Order, implement(Order, { ...waiting, Work }))).runs)
  })

/** Triggers each unit's run, with either one job for all units or a job for each. */
const triggers = (hasManyJobs: boolean) =>
  Effect.fnUntraced(function* ({ size, storage, timed }: Setting) {
    const { Parcel, parcel } = define(storage.kind)
    const job = Scheduler.job(Parcel, { cron: "0 2 29 2 *", input: () => lineOf(0), missed: "last", overlap: "queue" })
    const jobs = Object.fromEntries(range(hasManyJobs ? size : 1).map((n) => [`job-${n}`, job]))
    class Jobs extends Scheduler.define("Jobs", jobs) {}
    const layer = Jobs.layer().pipe(Layer.provide(childLayer(storage, parcel)), Layer.provide(storage.journal))
    const trigger = Effect.fnUntraced(function* (n: number) {
      const run = yield* Jobs.trigger(`job-${hasManyJobs ? n : 0}`, { input: lineOf(n) })
      assert.deepEqual(yield* run.await, Exit.succeed({ _tag: "Packed", payload: lineOf(n).quantity }))
    })
    const round = hasManyJobs ? concurrently(range(size), trigger) : inSequence(size, trigger)
    return Effect.provide(timed<unknown, unknown, Jobs>(round), yield* Layer.build(layer))
  })

export const limits: Readonly<Record<string, Feature>> = {
  "queues: two runs for each customer": {
    journals: durableJournals,
    sizes: { effect: 20, promise: 20, http: 20 },
    open: limitedRuns({ concurrency: 2 })
  },

  "rates: runs under a tag's rate": {
    journals: durableJournals,
    sizes: { effect: 20, promise: 20 },
    open: limitedRuns({ rate: { limit: 5000, window: "1 second" } })
  },

  "rates: calls under a shared rate": {
    journals: durableJournals,
    sizes: { effect: 50 },
    open: Effect.fnUntraced(function* (setting) {
      const { Order, waiting } = define(setting.storage.kind)
      let count = 0
      const Work = Order.forEach(
        "Work",
        ({ payload }) => range(payload.left),
        () => call(setting, () => count++),
        { concurrency: 50 }
      )
        .policy((work) =>
          work.guard(
            Guard.sharedRate("carrier", ({ item }) => ({
              tenant: `tenant-${item % 7}`,
              limits: { calls: { limit: 20_000, window: "1 second" } }
            }))
          )
        )
        .join(Join.all, ({ to }) => to.Done(0))
      const { runs } = yield* setting.serve(Order, implement(Order, { ...waiting, Work }))
      return oneRun(setting, runs, () => count)
    })
  },

  "jobs: triggers of one job": { journals: allJournals, sizes: { effect: 5 }, open: triggers(false) },
  "jobs: a trigger of each job": { journals: allJournals, sizes: { effect: 10 }, open: triggers(true) }
}
