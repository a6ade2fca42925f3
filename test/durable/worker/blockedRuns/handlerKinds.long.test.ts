/**
 * Tests each kind of handler. The run is blocked twice and then retried or cancelled, with a crash at every possible
 * moment.
 */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Logger, Schedule, Schema, Semaphore } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Testing from "sluice/testing"
import type { Handler, ServiceOf } from "sluice/types"

class Job extends Workflow.durable("Job", { timeout: Infinity })
  .failure(Schema.Unknown)
  .store({ count: Schema.Int }, { count: 0 })
  .signal("Pay", Schema.String)
  .state("Work", Schema.Void, ["Count"])
  .state("Count", Schema.Void, ["Done"])
  .exit("Done", Schema.Int)
  .start("Work") {}

class Child extends Workflow.durable("Child", { timeout: Infinity })
  .failure(Schema.Unknown)
  .state("Pay", Schema.Void, ["Paid"])
  .exit("Paid")
  .start("Pay") {}

const paid = new Map<string, string>()
const refunded = new Set<string>()
let blocks = 0

const ledger = () => [...paid].flatMap(([key, name]) => (refunded.has(key) ? [] : name)).sort()

type Keyed = { readonly run: { readonly idempotencyKey: string } }

/**
 * Records a payment. The response to "late" is lost until the run has been blocked twice, and the response to "bad" is
 * always lost.
 */
const pay = (name: string, { run }: Keyed) =>
  Effect.suspend(() => {
    if (!paid.has(run.idempotencyKey)) paid.set(run.idempotencyKey, name)
    return name === "bad" || (name === "late" && blocks < 2) ? Effect.fail("down") : Effect.void
  })

const refund = ({ run }: { readonly run: { readonly workKey: string } }) =>
  Effect.sync(() => void refunded.add(run.workKey))

type Context = Keyed & Pick<Workflow.Context<typeof Job, "Work">, "store" | "to">

const count = ({ store, to }: Context) =>
  Effect.as(
    store.update("count", (n) => n + 1),
    to.Count()
  )
const work = (c: Context, name = "late") => Effect.tap(count(c), pay(name, c))

const child = Child.implement({
  Pay: Child.task("Pay", (c) => Effect.as(pay("late", c), c.to.Paid())).undo(refund, { grace: 0 })
})

type Work = Handler<typeof Job, "Work", "Count", unknown, ServiceOf<typeof Child>>

const crashAndUnblock = Effect.fnUntraced(
  function* (Work: Work, last: "retry" | "cancel" | "skipSignal", signals: ReadonlyArray<string>) {
    const Count = Job.task("Count", ({ store, to }) => Effect.map(store.get("count"), to.Done))
    const report = yield* Testing.crashes(Job.implement({ Work, Count }), undefined, {
      process: Durable.layer(child),
      limit: "25 minutes",
      signals: signals.map((payload) => ({ at: "1 second", signal: "Pay", payload }) as const),
      reset: () => {
        paid.clear()
        refunded.clear()
        blocks = 0
      },
      effects: ledger,
      onBlocked: () => (++blocks < 2 ? "retry" : last)
    })
    Testing.assertSurvives(report)
    expect(blocks).toBeGreaterThan(1)
    return [report.run.state === "Done" ? report.run.payload : report.run.status, ...report.effects]
  },
  Effect.provide(Logger.layer([]))
)

const task = Job.task("Work", (c) => work(c))
const wait = Job.wait("Work", { Pay: (c) => work(c, c.signal) })
const beside = Job.task("Work", ({ to }) => Effect.delay(Effect.succeed(to.Count()), "10 minutes")).on({
  Pay: (c) => Effect.as(work(c, c.signal), c.stay())
})

// The payment step fails and blocks its run twice, while the process keeps crashing.
describe.each<[string, Work, string?]>([
  ["a task", task.undo(refund, { grace: 0 })],
  [
    "a task with `retry` applied after `undo`",
    Job.task("Work", (c) => Effect.andThen(pay("late", c), count(c)))
      .undo(refund, { grace: 0 })
      .retry({ times: 1, delay: "1 minute" })
  ],
  [
    "a task that times out",
    Job.task("Work", (c) => Effect.catch(work(c), () => Effect.never))
      .timeout("1 minute")
      .undo(refund, { grace: 0 })
  ],
  ["a guarded task", task.undo(refund, { grace: 0 }).guard((work) => Semaphore.makeUnsafe(1).withPermit(work))],
  ["a poll", Job.poll("Work", (c) => work(c), { schedule: Schedule.spaced("1 minute") }).undo(refund, { grace: 0 })],
  ["a signal handler", wait.undo(refund, { grace: 0 }), "late"],
  ["a timer handler", wait.after("1 minute", (c) => work(c)).undo(refund, { grace: 0 })],
  [
    "a child workflow",
    Job.task(
      "Work",
      Workflow.call(Child, () => undefined, { Paid: (c) => count(c) })
    )
  ]
])("runs blocked by a failed step (step: %s)", (_, Work, signal) => {
  const signals = signal === undefined ? [] : [signal]

  it.live("retrying the run completes it without repeating a side effect or a store change", () =>
    Effect.map(crashAndUnblock(Work, "retry", signals), (end) => expect(end).toEqual([1, "late"]))
  )

  it.live("cancelling the run compensates the side effect that the failed step left behind", () =>
    Effect.map(crashAndUnblock(Work, "cancel", signals), (end) => expect(end).toEqual(["cancelled"]))
  )
})

it.live("retrying a blocked `split` does not repeat the effects of a successful branch", () => {
  const split = Job.split("Work", {
    first: (c) =>
      Effect.andThen(
        c.store.update("count", (n) => n + 1),
        pay("good", c)
      ),
    second: (c) => Effect.delay(pay("late", c), "1 second")
  }).join(Join.all, (c) => count(c))
  return Effect.map(crashAndUnblock(split, "retry", []), (end) => expect(end).toEqual([2, "good", "late"]))
})

const accepts = (signal: string) => {
  if (signal === "bad") throw new Error("unreadable")
  return true
}

const twoSignals = Job.wait("Work", { Pay: (c) => (c.signal === "stay" ? c.stay() : work(c, c.signal)) }).undo(refund, {
  grace: 0
})

it.live.each<readonly [string, Work, ReadonlyArray<string>, ReadonlyArray<string>]>([
  ["a wait", wait, [], ["bad", "good"]],
  ["a wait that undoes the failed handler's payment", twoSignals, [], ["good"]],
  ["a wait that has handled an earlier signal and undoes the failed payment", twoSignals, ["stay"], ["good"]],
  [
    "a signal handler that times out",
    Job.wait("Work", { Pay: (c) => Effect.catch(work(c, c.signal), () => Effect.never) }).timeout("1 minute"),
    [],
    ["bad", "good"]
  ],
  ["an `.on` handler of a running task", beside, [], ["bad", "good"]],
  [
    "a branch",
    Job.split("Work", { paid: Workflow.signal("Pay", ({ signal }) => accepts(signal)) }).join(Join.all, (c) =>
      work(c, c.results.paid)
    ),
    [],
    ["good"]
  ]
])(
  "retrying with `skipSignal` lets a run continue past a signal that it failed to handle (kind of handler: %s)",
  ([, Work, before, expected]) =>
    Effect.map(crashAndUnblock(Work, "skipSignal", [...before, "bad", "good"]), (end) =>
      expect(end).toEqual([1, ...expected])
    )
)
