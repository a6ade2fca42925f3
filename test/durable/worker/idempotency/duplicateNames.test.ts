/**
 * Several `forEach` items have the same name. If some of them leave the list, the others must not inherit their
 * idempotency keys or results.
 */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schedule, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { boot, playWith } from "../../../support/business.ts"
import { Bank } from "../../Bank.ts"
import { counting, Tally } from "../writing/wrappedJournals.ts"

class Payout extends Workflow.define("Payout")
  .failure(Schema.Unknown)
  .state("Pay", Schema.Void, ["Paid"])
  .exit("Paid")
  .start("Pay") {}

// The `name` option gives all three items the same name, so the engine cannot tell which one is missing.
it.effect.each([false, true])(
  "a restarted run becomes `blocked` if its recomputed `forEach` list lacks one of several items with the same name (results saved: %s)",
  (isStored) => {
    const bank = new Bank()
    const all = ["may", "june", "july"]
    let rows = all
    const each = Payout.forEach(
      "Pay",
      () => rows,
      ({ index, item, run }) => (bank.isDown && index === 1 ? Effect.never : bank.pay(item, { run })),
      { concurrency: 1, name: () => "rent" }
    )
    const Pay = (isStored ? each.journal(Schema.Void) : each).join(Join.all, ({ to }) => to.Paid())
    const worker = () => Effect.provide(Durable.layer(Payout.implement({ Pay }), { shutdownTimeout: 0 }))
    return Effect.gen(function* () {
      const id = yield* Durable.start(Payout, undefined).pipe(Effect.tap(TestClock.adjust("10 seconds")), worker())
      rows = all.slice(1)
      bank.isDown = false
      const run = yield* TestClock.adjust("1 minute").pipe(Effect.andThen(Durable.get(Payout, id)), worker())
      expect(run).toMatchObject({
        status: "blocked",
        reason: expect.stringContaining("had 3 items with the name 'rent'")
      })
      bank.check("may")
      rows = all
      yield* Durable.retry(Payout, id).pipe(Effect.andThen(Durable.wait(Payout, id)), worker())
      bank.check(...all)
    }).pipe(Effect.provide(MemoryJournal.layer))
  }
)

// The retry's list has fewer copies of an item. The run is blocked if the side effects of those copies remain.
it.effect.each([
  ["not started", [7, 50, 50], "kept", "done"],
  ["compensated", [50, 50, 7], "undone", "done"],
  ["compensated before the run parked", [50, 50, 7], "parked", "done"],
  ["completed and not compensated", [50, 50, 7], "kept", "blocked"]
] as const)(
  "a retried `forEach` may drop duplicate items from its list only if they left no side effects (status of the duplicates: %s)",
  ([, before, kind, status]) => {
    const bank = new Bank()
    const each = Payout.forEach(
      "Pay",
      ({ attempt }): ReadonlyArray<number> => (attempt === 1 ? before : [50]),
      ({ item, run }) => (item === 7 ? Effect.fail("sold out") : bank.pay("fifty", { run })),
      { concurrency: 1 }
    ).journal(Schema.Void)
    const refund = (context: Parameters<Bank["refund"]>[0] & { readonly item: number }) =>
      context.item === 7 ? Effect.void : bank.refund(context)
    const join = ({ to }: Workflow.Context<typeof Payout, "Pay">) => to.Paid()
    const Pay = {
      kept: each.join(Join.all, join).retry({ times: 1 }),
      undone: each.compensate(refund).join(Join.all, join).retry({ times: 1 }),
      parked: each
        .compensate(refund, { unfinished: true })
        .join(Join.all, join)
        .retry({ schedule: Schedule.spaced("5 minutes") })
    }[kind]
    return Effect.gen(function* () {
      const id = yield* Durable.start(Payout, undefined)
      yield* TestClock.adjust("6 minutes")
      expect((yield* Durable.get(Payout, id)).status).toBe(status)
      bank.check(...(status === "done" ? ["fifty"] : ["fifty", "fifty"]))
    }).pipe(Effect.provide(Durable.layer(Payout.implement({ Pay }))), Effect.provide(MemoryJournal.layer))
  }
)

it.live.each([
  ["stays the same", [2, 2, 2], "2 commit, 1 entry"],
  ["grows", [2, 3, 4], "4 commit, 1 entry"]
] as const)("a retried `forEach` writes the number of equal items only when it is new: the number %s", (row) =>
  playWith(Durable.client(Payout))(function* () {
    const [[, counts, expected], calls] = [row, new Tally()]
    const Pay = Payout.forEach(
      "Pay",
      ({ attempt }) => Array<number>(counts[attempt - 1]!).fill(50),
      ({ run }) => Effect.succeed(run.idempotencyKey)
    )
      .join(Join.all, ({ attempt, to }) => (attempt < 3 ? Effect.fail("busy") : Effect.succeed(to.Paid())))
      .retry({ times: 2 })
    const id = yield* Durable.start(Payout, undefined)
    yield* boot(Layer.provide(Durable.layer(Payout.implement({ Pay })), counting(calls)))
    expect([(yield* Durable.wait(Payout, id))._tag, calls.take()]).toEqual(["Paid", expected])
  })
)
