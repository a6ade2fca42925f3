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
import { hasLocal, shareOf } from "../../../support/shares.ts"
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
const cancelStuck = (host: DurableHost, bank: Bank, story: Story) =>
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
    "an operator retries the parent after an unrelated failure in the calling step",
    { top: "Batch", down: "join", retries: 1 },
    "done",
    two
  ],
  [
    "an operator retries the parent after an unrelated rollback",
    { top: "Batch", down: "Batch", retries: 1 },
    "done",
    two
  ],
  [
    "an operator retries the grandparent after an unrelated rollback",
    { top: "Month", down: "Month", retries: 1 },
    "done",
    two
  ],
  [
    "an operator retries the grandparent twice after unrelated rollbacks",
    { top: "Month", down: "Month", retries: 2 },
    "done",
    two
  ],
  [
    "an operator retries the grandparent after an unrelated failure in the calling step",
    { top: "Month", down: "join", retries: 1 },
    "done",
    two
  ],
  [
    "the grandparent's `.retry` policy calls the parent again",
    { top: "Month", down: "Batch", again: "retry" },
    "done",
    two
  ],
  [
    "a guard calls the parent again after the cancellation failed the parent",
    { top: "Month", rule: Join.all, again: "guard" },
    "failed",
    []
  ],
  [
    "an operator retries a parent that failed with the cancellation",
    { top: "Batch", rule: Join.all, retries: 1 },
    "done",
    all
  ],
  [
    "an operator retries a grandparent that failed with the cancellation",
    { top: "Month", rule: Join.all, retries: 1 },
    "done",
    all
  ],
  [
    "an operator retries after `Join.atLeast` failed with too few successes",
    { top: "Month", rule: Join.atLeast(3), retries: 1 },
    "failed",
    []
  ],
  [
    "an operator retries a parent that failed with another child's cancellation",
    { top: "Batch", failsOfSecond: true, retries: 1 },
    "done",
    two
  ],
  ...(["Batch", "Month"] as const).flatMap((top) =>
    Object.entries({ tolerance: Join.allSettled({ failures: 1 }), quorum: Join.atLeast(2) }).map(
      ([name, rule]) =>
        [
          `an operator retries workflow ${top} after another child's failure made a ${name} join fail`,
          { top, rule, down: "b", retries: 1 },
          "done",
          two
        ] as const
    )
  )
]

describe.each(durableHosts)("retries after a child's cancellation (worker setup: %s)", (host) => {
  it.effect.each(shareOf(stories))(
    "a cancelled child executes again only when an operator retries a run that failed with that child's cancellation (kind of retry: %s)",
    ([, story, status, kept]) =>
      Effect.gen(function* () {
        const bank = new Bank()
        const [run] = (yield* cancelStuck(host, bank, story))!
        bank.check(...kept)
        assert.strictEqual(run.status, status)
      })
  )

  // An operator retries the grandparent, which then passes the parent a different input than the first time.
  if (hasLocal)
    it.effect("a parent becomes blocked if a retry of the grandparent changes the parent's input", () =>
      Effect.gen(function* () {
        const bank = new Bank()
        const [, batch] = (yield* cancelStuck(host, bank, {
          top: "Month",
          down: "Month",
          retries: 1,
          hasOtherInput: true
        }))!
        assert.strictEqual(batch!.status, "blocked")
        assert.include(batch!.reason, "is about to call a child workflow whose earlier run")
      })
    )
})
