/**
 * A `forEach` over the unpaid rows restarts. The paid rows have left the list, and the journal has no results for them.
 */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Logger, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { minute, Office, options } from "../office.ts"

class Payout extends Workflow.define("Payout")
  .failure(Schema.String)
  .state("Pay", Schema.Void, ["Paid"])
  .exit("Paid", Schema.Int)
  .start("Pay") {}

const lists = [
  ["a", "c"],
  ["b", "c", "d"],
  ["c", "b", "a"],
  ["a", "b", "c", "d"]
]
const cases = lists.flatMap((later, at) => ["park", "stream", "stop"].map((how) => ({ later, how, hasLost: at < 2 })))

it.effect.each(cases)(
  "a restarted `forEach` warns about lost results only if its recomputed list lacks a completed item (restart and new list: $how with $later)",
  ({ hasLost, how, later }) => {
    const warnings: Array<string> = []
    let rows = ["a", "b", "c"]
    const payout = Payout.implement({
      Pay: Payout.forEach(
        "Pay",
        (): Iterable<string> => (how === "stream" ? rows.values() : rows),
        ({ item, run }) => {
          if (item !== "c" || rows === later) return Effect.succeed(run.idempotencyKey)
          return how === "stop" ? Effect.never : Effect.fail("busy")
        }
      )
        .join(Join.all, ({ results, to }) => to.Paid(results.length))
        .retry({ times: 1, delay: "1 minute" })
    })
    const worker = () => Effect.provide(Durable.layer(payout, { shutdownTimeout: 0 }))
    const logger = Logger.make(({ message }) => void warnings.push(String(message)))
    return Effect.gen(function* () {
      const id = yield* Durable.start(Payout, undefined).pipe(Effect.tap(TestClock.adjust("10 seconds")), worker())
      rows = later
      yield* TestClock.adjust("1 minute").pipe(Effect.andThen(Durable.wait(Payout, id)), worker())
      expect(warnings.some((text) => text.includes("may have lost results"))).toBe(hasLost)
    }).pipe(Effect.provide(Layer.merge(MemoryJournal.layer, Logger.layer([logger]))))
  }
)

class Batch extends Workflow.define("Batch")
  .failure(Schema.Unknown)
  .store({ paid: Schema.Int }, { paid: 0 })
  .state("Lock", Schema.Void, ["Pay"])
  .state("Pay", Schema.Void, ["Paid"])
  .exit("Paid", Schema.Int)
  .start("Lock") {}

it.effect.each([
  { how: "stop", reads: "store", paid: 1 },
  { how: "rollback", reads: "results", paid: 1 },
  { how: "attempt", reads: "store", paid: 2 }
])(
  "a `forEach` warns if it starts over with a list that lacks an already completed item (cause of the new start: $how)",
  ({ how, paid, reads }) => {
    const warnings: Array<string> = []
    const unpaid = new Set(["a", "b"])
    let calls = 0
    const rows = Batch.forEach(
      "Pay",
      () => unpaid,
      function* ({ item, store }) {
        if (++calls === 2) yield* how === "stop" ? Effect.never : Effect.fail("busy")
        unpaid.delete(item)
        yield* store.update("paid", (paid) => paid + 1)
      },
      { concurrency: 1 }
    )
    const Pay =
      reads === "store"
        ? rows.join(Join.all, ({ store, to }) => Effect.map(store.get("paid"), to.Paid)).retry({ times: 1 })
        : rows.join(Join.all, ({ results, to }) => to.Paid(results.length))
    const Lock = Batch.task("Lock", ({ to }) => to.Pay()).compensate({ Pay: () => Effect.void })
    const worker = () => Effect.provide(Durable.layer(Batch.implement({ Lock, Pay }), { shutdownTimeout: 0 }))
    const logger = Logger.make(({ message }) => void warnings.push(String(message)))
    return Effect.gen(function* () {
      const id = yield* Durable.start(Batch, undefined).pipe(
        Effect.tap((id) => (how === "stop" ? TestClock.adjust("10 seconds") : Effect.ignore(Durable.wait(Batch, id)))),
        worker()
      )
      const { payload } = yield* Effect.gen(function* () {
        if (how === "rollback") yield* Durable.retry(Batch, id)
        return yield* Durable.wait(Batch, id)
      }).pipe(worker())
      expect(payload).toBe(paid)
      expect(warnings.some((text) => text.includes("may have lost"))).toBe(true)
    }).pipe(Effect.provide(Layer.merge(MemoryJournal.layer, Logger.layer([logger]))))
  }
)

// The item that made the change has completed and left the list.
// The item passes the store to a helper function, which makes the change.
it.effect("a `forEach` warns about lost store writes if a completed item is missing from its list after a crash", () =>
  Effect.gen(function* () {
    const office = new Office()
    const unpaid = new Set(["a", "b"])
    let calls = 0
    const add = (values: Workflow.Context<typeof Batch, "Pay">["store"]) => values.update("paid", (paid) => paid + 1)
    const Pay = Batch.forEach(
      "Pay",
      () => unpaid,
      function* ({ item, store }) {
        if (++calls === 2) yield* Effect.never
        unpaid.delete(item)
        yield* add(store)
      },
      { concurrency: 1 }
    ).join(Join.all, ({ store, to }) => Effect.map(store.get("paid"), to.Paid))
    const layer = Durable.layer(Batch.implement({ Lock: ({ to }) => to.Pay(), Pay }), options)
    const id = yield* office.process(layer, Durable.start(Batch, undefined), "crash")
    yield* office.process(layer, Effect.andThen(minute, Durable.wait(Batch, id)))
    expect(office.warnings).toContainEqual(expect.stringContaining("may have lost"))
  })
)
