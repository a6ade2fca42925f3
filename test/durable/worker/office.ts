/** A test fixture that runs one process after another on the same journal, with a fake bank for their payments. */
import { assert } from "@effect/vitest"
import { Effect, Layer, Logger, Schema } from "effect"
import { TestClock } from "effect/testing"
import { CompensationFailed, Rejected, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { Bank } from "../Bank.ts"

export const Failure = Schema.Union([CompensationFailed, Rejected, Schema.String])

export const options = { shutdownTimeout: 0 }

/** A child workflow that pays a non-refundable fee, and then the amount itself. */
export class Transfer extends Workflow.durable("Transfer", { timeout: Infinity })
  .failure(Failure)
  .state("Fee", Schema.Struct({ to: Schema.String, readAt: Schema.optional(Schema.Int) }), ["Send"])
  .state("Send", Schema.String, ["Sent"])
  .exit("Sent", Schema.String)
  .start("Fee") {}

export type End = "stop" | "crash"

export const ends: ReadonlyArray<End> = ["stop", "crash"]

export class Office {
  readonly bank = new Bank()
  readonly warnings: Array<string> = []
  private readonly memory = new MemoryDatabase()
  /** Names of the payments that never get a response (`hanging`) or that fail (`failing`). */
  readonly hanging = new Set<string>()
  readonly failing = new Set<string>()
  readonly paid = new Set<string>()

  pay(name: string, context: Parameters<Bank["pay"]>[1]): Effect.Effect<string, string> {
    return Effect.flatMap(this.bank.pay(name, context), () => {
      this.paid.add(name)
      if (this.hanging.has(name)) return Effect.never
      return this.failing.has(name) ? Effect.fail("down") : Effect.succeed(name)
    })
  }

  transfer() {
    return Transfer.implement({
      Fee: (c) => Effect.as(this.pay(`fee ${c.payload.to}`, c), c.to.Send(c.payload.to)),
      Send: Transfer.task("Send", (c) => Effect.map(this.pay(c.payload, c), c.to.Sent)).undo(this.bank.refund, {
        grace: 0
      })
    })
  }

  /**
   * Runs an Effect in a new process, and then lets a minute pass. Hanging payments get a response in the next process.
   */
  process<S, A, E, F>(
    layer: Layer.Layer<S, F, Durable.Journal>,
    effect: Effect.Effect<A, E, NoInfer<S>>,
    end: End = "stop"
  ): Effect.Effect<A, E | F> {
    const journal = make(this.memory)
    let isDead = false
    const commit: Durable.Journal["commit"] = (change) => (isDead ? Effect.succeed("Lost") : journal.commit(change))
    const logger = Logger.make(({ logLevel, message }) => logLevel === "Warn" && this.warnings.push(String(message)))
    const services = Layer.merge(Layer.succeed(Durable.Journal, { ...journal, commit }), Logger.layer([logger]))
    const last = Effect.sync(() => {
      isDead = end === "crash"
      this.hanging.clear()
    })
    return Effect.provide(
      Effect.tap(effect, Effect.andThen(minute, last)),
      Layer.fresh(Layer.provideMerge(layer, services))
    )
  }
}

export const minute = Effect.repeat(TestClock.adjust("10 seconds"), { times: 5 })

export const assertBlocked = (run: { readonly status: string; readonly reason?: string | undefined }, why: RegExp) => {
  assert.strictEqual(run.status, "blocked")
  assert.match(run.reason ?? "", why)
}
