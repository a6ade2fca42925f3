/** Each message to a durable run is taken, refused or left over, and its sender or an operator can see which. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Latch, Layer, Logger, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Journal } from "../../../src/durable/journal/Journal.ts"
import { memoryJournal, sqliteJournal, storedJournal } from "../kinds.ts"
import { postgresJournal, serverOfTests, until } from "../postgres.ts"

const server = serverOfTests()

class Payment extends Workflow.define("Payment")
  .signal("Settled", Schema.Int, { reply: Schema.Int })
  .signal("Close")
  .state("Create", Schema.Void, ["Pending"])
  .state("Pending", Schema.Void, ["Closed"])
  .exit("Closed")
  .start("Create") {}

describe.each([
  ["memory", memoryJournal],
  ["browser storage", storedJournal],
  ["SQLite", sqliteJournal],
  ["PostgreSQL", postgresJournal(() => server().url)]
])("in %s", (_, journal) => {
  /** Executes a test in a process with a new journal. `warnings` has the log lines of that process. */
  const inProcess = <A, E, R, Failure>(
    layer: Layer.Layer<A, E, Journal>,
    test: (warnings: ReadonlyArray<string>) => Effect.Effect<void, Failure, R>
  ) =>
    Effect.gen(function* () {
      const warnings: Array<string> = []
      const logger = Logger.make(({ logLevel, message }) => logLevel === "Warn" && warnings.push(String(message)))
      const below = Layer.merge(Layer.effect(Durable.Journal, yield* journal), Logger.layer([logger]))
      yield* Effect.provide(test(warnings), Layer.provideMerge(layer, below))
    }).pipe(Effect.scoped)

  it.live("a refused request does not use up its id, and a taken one does", () => {
    const [creating, created] = [Latch.makeUnsafe(), Latch.makeUnsafe()]
    let balance = 0
    const payment = Payment.implement({
      Create: ({ to }) => Effect.as(Effect.andThen(creating.open, created.await), to.Pending()),
      Pending: Payment.wait("Pending", {
        Settled: ({ signal, stay }) => {
          balance += signal
          return stay(balance)
        },
        Close: ({ to }) => to.Closed()
      })
    })
    const webhook = Durable.signal(Payment, "p", { signal: "Settled", payload: 100, id: "event-1" }).pipe(
      Effect.catchTag("NotWaiting", () => Effect.succeed("refused"))
    )
    return inProcess(Durable.layer(payment), () =>
      Effect.gen(function* () {
        yield* Durable.start(Payment, undefined, { id: "p" })
        yield* creating.await
        expect([yield* webhook, yield* webhook]).toEqual(["refused", "refused"])
        yield* created.open
        yield* until(Durable.get(Payment, "p"), ({ status }) => status === "waiting")
        expect(yield* Effect.all([webhook, webhook, webhook], { concurrency: 3 })).toEqual([100, 100, 100])
        yield* Payment.signal("p", "Close")
        yield* Durable.wait(Payment, "p")
        expect([yield* webhook, balance]).toEqual([100, 100])
      })
    )
  })
})
