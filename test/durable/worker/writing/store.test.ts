/**
 * The store changes of a failed task or branch count once, or not at all if that work is repeated or undone, even if the run
 * parks or moves to another process afterwards.
 */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Logger, Schema } from "effect"
import { TestClock } from "effect/testing"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import type { BranchContext } from "sluice/types"
import { beside } from "../beside.ts"

class Payout extends Workflow.durable("Payout", { timeout: Infinity })
  .failure(Schema.Union([Schema.String, CompensationFailed]))
  .store({ lines: Schema.Array(Schema.String) }, { lines: [] })
  .state("Pay", Schema.Void, ["Done"])
  .exit("Done")
  .start("Pay") {}

type Context = Workflow.Context<typeof Payout, "Pay">

const appendLine =
  (line: string, then: Effect.Effect<void, string> = Effect.void) =>
  ({ store }: Pick<BranchContext<typeof Payout, "Pay">, "store">) =>
    Effect.andThen(store.append("lines", line), then)

const downAtFirst = Effect.clockWith((clock) =>
  clock.currentTimeMillisUnsafe() < 3_600_000 ? Effect.fail("down") : Effect.void
)
const retry = { times: 1, delay: "1 hour" } as const
const done = ({ to }: Pick<Context, "to">) => to.Done()
const declined = Effect.fail("declined")

const split = (end: Effect.Effect<void, string>) =>
  Payout.split("Pay", { card: appendLine("card", end), mail: appendLine("mail"), slow: () => downAtFirst }).policy({
    slow: (branch) => branch.retry(retry)
  })

const task = (end: Effect.Effect<void, string>) =>
  Payout.task("Pay", (context) => Effect.as(appendLine("card", end)(context), done(context)))
    .undo(() => downAtFirst, { retry, grace: 0 })
    .timeout("1 second")
    .catch(done)

const failed = split(declined).join(Join.allSettled, done)

const downForAMoment = Effect.clockWith((clock) => (clock.currentTimeMillisUnsafe() < 500 ? declined : Effect.void))
const quickly = { times: 1, delay: "1 second" } as const

const cases = [
  ["a failed branch", failed, ["card", "mail"]],
  [
    "a branch whose `catch` also fails",
    split(declined)
      .policy({ card: (branch) => branch.catch(appendLine("catch", declined)) })
      .join(Join.allSettled, done),
    ["card", "catch", "mail"]
  ],
  [
    "a failing `catch` inside a retry",
    split(downAtFirst)
      .policy({ card: (branch) => branch.catch(appendLine("catch", declined)).retry(retry) })
      .join(Join.allSettled, done),
    ["card", "mail"]
  ],
  [
    "a branch that has timed out",
    split(Effect.never)
      .policy({ card: (branch) => branch.timeout("1 second") })
      .join(Join.allSettled, done),
    ["card", "mail"]
  ],
  [
    "each attempt of a branch whose result is stored",
    split(downAtFirst)
      .journal({ card: Schema.Void })
      .policy({ card: (branch) => branch.retry(retry) })
      .join(Join.allSettled, done),
    ["card", "mail"]
  ],
  [
    "all branches of a state that is retried after a short delay",
    split(Effect.delay(downForAMoment, 1)).join(Join.all, done).retry(quickly),
    ["card", "mail"]
  ],
  [
    "a read-then-set branch and a join whose state is retried",
    Payout.split("Pay", {
      mail: ({ store }) => Effect.flatMap(store.get("lines"), (lines) => store.set("lines", [...lines, "mail"])),
      slow: () => Effect.matchEffect(downForAMoment, { onFailure: () => Effect.void, onSuccess: () => downAtFirst })
    })
      .policy({ slow: (branch) => branch.retry(retry) })
      .join(Join.all, (context) => Effect.as(appendLine("join", downForAMoment)(context), done(context)))
      .retry(quickly),
    ["join", "mail"]
  ],
  [
    "a branch whose failure is written before the state is retried",
    split(downAtFirst)
      .join(Join.allSettled, (context) =>
        (context.attempt === 1 ? declined : Effect.void).pipe(Effect.as(done(context)))
      )
      .retry(quickly),
    ["card", "mail"]
  ],
  ["a failed task whose compensation waits for a retry", task(declined), []],
  ["a timed-out task whose compensation waits for a retry", task(Effect.never), []]
] as const

const lines = Effect.map(Durable.get(Payout, "p"), ({ status, store }) => [status, store.lines?.toSorted()])

describe.each(["one process", "processes that stop", "calls of work"] as const)(
  "the store after failed attempts (executor of the run: %s)",
  (executor) => {
    it.effect.each(cases)(
      "the store has the changes of the work that is in effect (source of the change: %s)",
      ([, Pay, expected]) =>
        Effect.gen(function* () {
          const layer = Durable.layer(Payout.implement({ Pay }), { shutdownTimeout: 0 })
          yield* Durable.start(Payout, undefined, { id: "p" })
          if (executor === "one process") yield* Layer.build(layer)
          for (let round = 0; round < 3; round++) {
            if (executor === "calls of work") yield* Effect.forkChild(Durable.work(layer))
            if (executor === "processes that stop")
              yield* Effect.forkChild(Effect.provide(Effect.sleep("1 minute"), Layer.fresh(layer)))
            yield* TestClock.adjust("40 minutes")
          }
          expect(yield* lines).toEqual(["done", expected])
        }).pipe(Effect.provide([Layer.provideMerge(Durable.client(Payout), MemoryJournal.layer), Logger.layer([])]))
    )
  }
)

it.effect("a restart does not repeat the change that a failed branch made to the run's store", () =>
  beside(Durable.client(Payout), Durable.layer(Payout.implement({ Pay: failed })), (up) =>
    Effect.gen(function* () {
      yield* Durable.start(Payout, undefined, { id: "p" })
      for (let round = 0; round < 2; round++) yield* Effect.scoped(Effect.andThen(up, Effect.sleep("40 minutes")))
      return yield* lines
    })
  ).pipe(Effect.map((found) => expect(found).toEqual(["done", ["card", "mail"]])))
)

const fallingBack = split(downAtFirst)
  .policy({ card: (branch) => branch.catch(appendLine("cheque")) })
  .join(Join.all, done)

it.effect.each([
  ...cases.slice(1, -2),
  ["a branch whose `catch` succeeds", fallingBack, ["card", "cheque", "mail"]] as const
])(
  "a crash neither repeats nor loses changes to the store while a branch waits for a retry (source of the change: %s)",
  ([, Pay, expected]) =>
    beside(Durable.client(Payout), Durable.layer(Payout.implement({ Pay })), (up) =>
      Effect.gen(function* () {
        yield* Durable.start(Payout, undefined, { id: "p" })
        yield* Effect.scoped(Effect.andThen(up, Effect.sleep("1 minute")))
        yield* Effect.andThen(Effect.delay(up, "2 hours"), Effect.sleep("5 minutes"))
        expect(yield* lines).toEqual(["done", expected])
      })
    )
)
