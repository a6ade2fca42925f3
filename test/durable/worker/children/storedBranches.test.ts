/**
 * A branch whose result is stored does not call its child again after a restart, but remains responsible for undoing
 * that child's steps.
 */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Handler, ServiceOf } from "sluice/types"
import { make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { passing } from "../../../support/processes.ts"
import { Bank } from "../../Bank.ts"

class Booking extends Workflow.durable("Booking", { timeout: Infinity })
  .failure(CompensationFailed)
  .state("Send", Schema.String, ["Hold"])
  .state("Hold", Schema.String, ["Booked", "Settled"])
  .exit("Booked")
  .exit("Settled", Schema.Void, { final: true })
  .start("Send") {}

class Trip extends Workflow.durable("Trip", { timeout: Infinity })
  .failure(Schema.Unknown)
  .state("Book", Schema.Void, ["Done", "Dropped"])
  .exit("Done", Schema.Void, { final: true })
  .exit("Dropped", Schema.Void, { rollback: true })
  .start("Book") {}

type Book = Handler<typeof Trip, "Book", "Done" | "Dropped", unknown, ServiceOf<typeof Booking>>

/** A new process takes over after 40 and 80 minutes. `slow` ends after 100 minutes. */
const booked = (bank: Bank, Book: Book) => {
  const booking = Booking.implement({
    Send: Booking.task("Send", (context) =>
      Effect.as(bank.pay(context.payload, context), context.to.Hold(context.payload))
    ).undo(bank.refund),
    Hold: ({ payload, to }) =>
      payload === "final" ? to.Settled() : Effect.as(payload === "slow" ? until(100) : Effect.void, to.Booked())
  })
  const process = Durable.layer(Trip.implement({ Book }), { shutdownTimeout: 0 }).pipe(
    Layer.provide(Durable.layer(booking, { shutdownTimeout: 0 })),
    Layer.provide(Layer.succeed(Durable.Journal, make()))
  )
  const within = <A, E>(effect: Effect.Effect<A, E, ServiceOf<typeof Trip>>) => Effect.provide(effect, process)
  return passing(
    Effect.gen(function* () {
      const id = yield* within(Effect.tap(Durable.start(Trip, undefined), until(40)))
      yield* within(until(80))
      return (yield* within(Durable.wait(Trip, id)))._tag
    })
  )
}

const until = (minute: number) =>
  Effect.clockWith((clock) => Effect.sleep(Math.max(0, minute * 60_000 - clock.currentTimeMillisUnsafe())))

const each = (...items: ReadonlyArray<string>) =>
  Trip.forEach(
    "Book",
    () => items,
    Workflow.call(Booking, ({ item }) => item)
  ).journal(Schema.Any)

const beside = (item: string, other: Effect.Effect<void, string> = Effect.void) =>
  Trip.split("Book", {
    flight: Workflow.call(Booking, () => item),
    other: () => Effect.andThen(until(100), other)
  }).journal({ flight: Schema.Any })

const done = ({ to }: Pick<Workflow.Context<typeof Trip, "Book">, "to">) => to.Done()
const dropped = ({ to }: Pick<Workflow.Context<typeof Trip, "Book">, "to">) => to.Dropped()

const cases: ReadonlyArray<readonly [what: string, book: Book, exit: string, kept: ReadonlyArray<string>]> = [
  [
    "the join uses the results of all `forEach` items",
    each("a", "slow", "final").join(Join.all, done),
    "Done",
    ["a", "slow", "final"]
  ],
  ["the join uses the result of a `split` branch", beside("a").join(Join.all, done), "Done", ["a"]],
  ["one child loses a race", each("a", "b", "slow").join(Join.atLeast(2), done), "Done", ["a", "b"]],
  [
    "another branch fails under `Join.allSettled`",
    beside("a", Effect.fail("no")).join(Join.allSettled, done),
    "Done",
    ["a"]
  ],
  ["the join fails", beside("a", Effect.fail("no")).join(Join.all, done).catch(done), "Done", []]
]

// The process restarts after the parent has stored the result of a branch that called a child workflow.
describe("completed children across worker restarts", () => {
  // The steps of the other children are neither repeated nor compensated.
  it.effect.each(cases)(
    "a restarted parent compensates just the children whose results it discards (events at the join: %s)",
    ([, book, exit, kept]) =>
      Effect.gen(function* () {
        const bank = new Bank()
        assert.strictEqual(yield* booked(bank, book), exit)
        bank.check(...kept)
      })
  )

  // A child that ends at an exit marked `final` can no longer be compensated.
  it.effect("a parent's rollback skips a child that ended in a state marked `final` (irreversible)", () =>
    Effect.gen(function* () {
      const bank = new Bank()
      const book = Trip.split("Book", {
        a: Workflow.call(Booking, () => "a"),
        final: Workflow.call(Booking, () => "final"),
        other: () => until(100)
      }).journal({ a: Schema.Any, final: Schema.Any })
      assert.strictEqual(yield* booked(bank, book.join(Join.all, dropped)), "Dropped")
      bank.check("final")
    })
  )
})
