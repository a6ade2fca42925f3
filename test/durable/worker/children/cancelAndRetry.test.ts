/**
 * A child that an operator has cancelled stays cancelled when its parent is retried, unless the cancellation itself
 * made the retried run fail.
 */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schedule, Schema } from "effect"
import { CompensationFailed, Join, RunCancelled, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { untyped } from "../../../support/loose.ts"
import { passing } from "../../../support/processes.ts"
import { Bank } from "../../Bank.ts"
import { type DurableHost, durableHosts, serve } from "../../hosts.ts"

class Payout extends Workflow.define("Payout")
  .failure(CompensationFailed)
  .failure(RunCancelled)
  .failure(Schema.String)
  .state("Send", Schema.String, ["Clear"])
  .state("Clear", Schema.String, ["Paid"])
  .exit("Paid")
  .start("Send") {}

const define = <const Name extends string>(name: Name) =>
  Workflow.define(name)
    .failure(Schema.Unknown)
    .state("Pay", Schema.Int, ["Book"])
    .state("Book", Schema.Void, ["Done"])
    .exit("Done")

class Batch extends define("Batch").start("Pay") {}

class Month extends define("Month").start("Pay") {}

interface Story {
  /** The workflow that is started. `down` names what fails for the first two hours. */
  readonly top: "Batch" | "Month"
  readonly down?: "join" | "Batch" | "Month" | "b"
  readonly rule?: object
  /** The policy of `Month` that calls `Batch` again after two hours. */
  readonly again?: "retry" | "guard"
  /** Number of times that an operator retries the failed run. Only the last retry comes after the two-hour outage. */
  readonly retries?: number
  readonly hasOtherInput?: true
  /** Whether the operator cancels `b`, too, and the join fails with that cancellation. */
  readonly failsOfSecond?: true
}

const hour = 3_600_000

/** Cancels the payout `stuck` after a minute. Returns the final status of the top-level run and of all `Batch` runs. */
const play = (host: DurableHost, bank: Bank, story: Story) =>
  Effect.gen(function* () {
    const { again, down, failsOfSecond, hasOtherInput, retries = 0, rule = Join.allSettled, top } = story
    const unlessDown = (place: Story["down"]) =>
      Effect.clockWith((clock) =>
        place === down && clock.currentTimeMillisUnsafe() < 2 * hour ? Effect.fail("down") : Effect.void
      )
    const payout = Payout.implement({
      Send: Payout.task("Send", (c) =>
        Effect.as(bank.pay(c.payload, c), c.to.Clear.after("10 minutes", c.payload))
      ).compensate({ Clear: bank.refund }),
      Clear: ({ payload, to }) => (payload === "b" ? Effect.as(unlessDown("b"), to.Paid()) : Effect.succeed(to.Paid()))
    })
    const batch = Batch.implement({
      Pay: Batch.forEach(
        "Pay",
        () => ["a", "stuck", "b"],
        Workflow.call(Payout, ({ item }) => item)
      ).join(untyped<typeof Join.allSettled>(rule), ({ results, to }) => {
        const second = failsOfSecond && results.failures.find(({ item }) => item === "b")
        return second ? Effect.fail(second.error) : Effect.as(unlessDown("join"), to.Book())
      }),
      Book: ({ to }) => Effect.as(unlessDown("Batch"), to.Done())
    })
    let input = 0
    const call = Month.task(
      "Pay",
      Workflow.call(Batch, () => input, { Done: ({ to }) => to.Book() })
    )
    const later = <A, E, R>(work: Effect.Effect<A, E, R>) => Effect.catch(work, () => Effect.delay(work, 2 * hour))
    const month = Month.implement({
      Pay: untyped<typeof call>(
        again === "retry"
          ? call.retry({ times: 1, schedule: Schedule.spaced(2 * hour) })
          : again
            ? call.guard(later)
            : call
      ),
      Book: ({ to }) => Effect.as(unlessDown("Month"), to.Done())
    })
    const batches = Layer.provide(Durable.layer(batch), Durable.layer(payout))
    const journal = yield* serve(host, Layer.provide(Durable.layer(month), batches))
    const Top = top === "Month" ? Month : untyped<typeof Month>(Batch)
    const scenario = Effect.gen(function* () {
      const id = yield* Durable.start(Top, 0)
      yield* Effect.sleep("1 minute")
      for (const { id } of yield* Durable.list(Payout))
        if (id.endsWith("stuck") || (failsOfSecond && id.endsWith("b"))) yield* Durable.cancel(Payout, id)
      for (let left = retries; left > 0; left--) {
        yield* Effect.sleep(left === retries && retries > 1 ? hour : 2 * hour)
        if (hasOtherInput) input++
        yield* Durable.retry(Top, id)
      }
      yield* Effect.sleep(5 * hour)
      return [yield* Durable.get(Top, id), ...(yield* Durable.list(Batch))] as const
    })
    const clients = Layer.mergeAll(Durable.client(Month), Durable.client(Batch), Durable.client(Payout))
    return yield* Effect.provide(scenario, Layer.provide(clients, journal))
  }).pipe(passing)

const [two, all] = [
  ["a", "b"],
  ["a", "b", "stuck"]
]

const stories: ReadonlyArray<readonly [what: string, story: Story, status: string, kept: ReadonlyArray<string>]> = [
  [
    "the child stays cancelled if its parent is retried in the state that called it",
    { top: "Batch", down: "join", retries: 1 },
    "done",
    two
  ],
  [
    "the child stays cancelled if its parent is rolled back and retried",
    { top: "Batch", down: "Batch", retries: 1 },
    "done",
    two
  ],
  [
    "the child stays cancelled if its grandparent is rolled back and retried",
    { top: "Month", down: "Month", retries: 1 },
    "done",
    two
  ],
  [
    "the child stays cancelled if its grandparent is rolled back and retried twice",
    { top: "Month", down: "Month", retries: 2 },
    "done",
    two
  ],
  [
    "the child stays cancelled if its grandparent is retried in the state that called the parent",
    { top: "Month", down: "join", retries: 1 },
    "done",
    two
  ],
  [
    "the child stays cancelled if a `.retry` policy of its grandparent calls the parent again",
    { top: "Month", down: "Batch", again: "retry" },
    "done",
    two
  ],
  [
    "the child stays cancelled if its cancellation failed the parent and a guard calls the parent again",
    { top: "Month", rule: Join.all, again: "guard" },
    "failed",
    []
  ],
  [
    "the child runs again if its cancellation failed the parent and an operator retries the parent",
    { top: "Batch", rule: Join.all, retries: 1 },
    "done",
    all
  ],
  [
    "the child runs again if its cancellation failed the grandparent and an operator retries the grandparent",
    { top: "Month", rule: Join.all, retries: 1 },
    "done",
    all
  ],
  [
    "the child stays cancelled on retry even if `Join.atLeast` cannot succeed without it",
    { top: "Month", rule: Join.atLeast(3), retries: 1 },
    "failed",
    []
  ],
  [
    "the child stays cancelled on retry if it was another child's cancellation that failed the parent",
    { top: "Batch", failsOfSecond: true, retries: 1 },
    "done",
    two
  ],
  ...(["Batch", "Month"] as const).flatMap((top) =>
    Object.entries({ tolerance: Join.allSettled({ failures: 1 }), quorum: Join.atLeast(2) }).map(
      ([name, rule]) =>
        [
          `the child stays cancelled when workflow ${top} is retried, if a ${name} join failed because another child also failed`,
          { top, rule, down: "b", retries: 1 },
          "done",
          two
        ] as const
    )
  )
]

describe.each(durableHosts)("retries after a child's cancellation (host: %s)", (host) => {
  it.effect.each(stories)(
    "rerunning a cancelled child requires an operator to retry a failure that the cancellation caused (expected: %s)",
    ([, story, status, kept]) =>
      Effect.gen(function* () {
        const bank = new Bank()
        const [run] = (yield* play(host, bank, story))!
        bank.check(...kept)
        assert.strictEqual(run.status, status)
      })
  )

  // An operator retries the grandparent, which then passes the parent a different input than the first time.
  it.effect("a parent becomes blocked if it is rerun with a different input", () =>
    Effect.gen(function* () {
      const bank = new Bank()
      const [, batch] = (yield* play(host, bank, { top: "Month", down: "Month", retries: 1, hasOtherInput: true }))!
      assert.strictEqual(batch!.status, "blocked")
      assert.include(batch!.reason, "is about to call a child workflow whose earlier run")
    })
  )
})
