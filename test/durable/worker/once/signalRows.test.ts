/** How long the table `sluice_once` keeps the row that a signal handler wrote. */
import { expect, it } from "@effect/vitest"
import { Effect, Fiber, Queue, Schema } from "effect"
import { SqlClient } from "effect/sql"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as SqliteJournal from "sluice/durable/sqlite"
import { newFile } from "../../files.ts"

class Payment extends Workflow.define("Payment")
  .failure(Schema.Unknown)
  .signal("Settled")
  .state("Open", Schema.Void, ["Wait"])
  .state("Wait", Schema.Void, ["Paid"])
  .exit("Paid")
  .start("Open") {}

class Order extends Workflow.define("Order")
  .state("Pay", Schema.Void, ["Ship"])
  .state("Ship", Schema.Void, ["Shipped"])
  .exit("Shipped")
  .start("Pay") {}

class Cleaner extends Workflow.define("Cleaner").state("Work", Schema.Void, ["Done"]).exit("Done").start("Work") {}

/** Any call of `Durable.once` deletes the rows that are no longer needed. */
const cleaner = Cleaner.implement({
  Work: Durable.once(({ to }: Workflow.Context<typeof Cleaner, "Work">) => Effect.succeed(to.Done()))
})

const orderRows = SqlClient.SqlClient.use((sql) => sql`select run from sluice_once where run like 'order/%'`)

it.effect("the row of an in-memory child's signal handler is deleted once the parent has left the calling state", () =>
  Effect.gen(function* () {
    const reached = yield* Queue.unbounded<string>()
    const payment = Payment.implement({
      Open: ({ run, to }) => Effect.as(Queue.offer(reached, run.id), to.Wait()),
      // An `.on` handler has the signal's own idempotency key, whereas a `wait` would use the step's key.
      Wait: Payment.task("Wait", ({ to }) => Effect.as(Effect.never, to.Paid())).on({
        Settled: Durable.once(({ to }: Workflow.SignalContext<typeof Payment, "Wait", "Settled">) =>
          Effect.succeed(to.Paid())
        )
      })
    })
    const order = Order.implement({
      Pay: Workflow.call(Payment, () => undefined, { Paid: ({ to }) => to.Ship() }),
      Ship: ({ run, to }) => Queue.offer(reached, run.id).pipe(Effect.andThen(Effect.never), Effect.as(to.Shipped()))
    })
    yield* Effect.gen(function* () {
      const running = yield* Effect.forkChild(order.run(undefined, { id: "order" }))
      yield* Payment.signal(yield* Queue.take(reached), "Settled")
      yield* Queue.take(reached)
      expect(yield* orderRows).toHaveLength(1)
      yield* TestClock.adjust("1 minute")
      yield* cleaner.run()
      expect(yield* orderRows).toEqual([])
      yield* Fiber.interrupt(running)
    }).pipe(
      Effect.provide(Workflow.layer(payment)),
      Effect.provide(SqliteJournal.sqlClient({ filename: yield* newFile }))
    )
  })
)
