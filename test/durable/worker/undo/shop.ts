/**
 * An order workflow that pays and then waits for an approval. Each test supplies the `Pay` handler, and can deploy
 * several versions on one journal.
 */
import { assert } from "@effect/vitest"
import { Effect, Layer, Logger, Schema, type Scope } from "effect"
import { CompensationFailed, type Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { isEnded } from "../../../../src/core/base/status.ts"
import { declare } from "../../../support/bothWays.ts"
import { type LooseDefinition, untyped } from "../../../support/loose.ts"
import { Bank } from "../../Bank.ts"
import { memoryJournal, type Open } from "../../kinds.ts"

export class Down extends Schema.TaggedError<Down>()("Down", {}) {}

export const Receipt = Schema.Struct({ cents: Schema.Int })

export const define = <const Name extends string>(name: Name, isDurable = true) =>
  declare(name, isDurable)
    .signal("Approval")
    .store({ total: Schema.Int })
    .state("Pay", Schema.Int, ["Approve"])
    .state("Approve", Receipt, ["Done"])
    .exit("Done")
    .failure(CompensationFailed)
    .failure(Down)

export class Order extends define("Order").start("Pay") {}

export const Approve = Order.wait("Approve", { Approval: ({ to }) => to.Done() })

/** The order's Layer, with the given `Pay` handler. */
export const layerOf = (Pay: object, options?: object) =>
  untyped<Layer.Layer<Order, never, Durable.Journal>>(
    Durable.layer(
      untyped<Workflow.Workflow<typeof Order, never, never>>(
        untyped<LooseDefinition>(Order).implement({ Pay, Approve }, options)
      )
    )
  )

export class Shop {
  readonly bank = new Bank()
  /** What the compensations have read. */
  readonly seen: Array<unknown> = []
  private readonly open: Open

  constructor(open: Open) {
    this.open = open
    this.bank.isDown = false
  }

  /** Refunds the payment, and records what `read` returns. */
  refund(context: Parameters<Bank["refund"]>[0], read: () => unknown = () => "refund"): Effect.Effect<void, Down> {
    return Effect.suspend(() => {
      if (this.bank.isDown) return Effect.fail(new Down())
      this.seen.push(read())
      return this.bank.refund(context)
    })
  }

  /** Executes an Effect in a process of its own. */
  process<S, A, E, F>(
    layer: Layer.Layer<S, F, Durable.Journal>,
    effect: Effect.Effect<A, E, NoInfer<S> | Durable.Journal>
  ) {
    const journal = Layer.merge(Layer.effect(Durable.Journal, this.open), Logger.layer([]))
    return Effect.provide(effect, Layer.fresh(Layer.provideMerge(layer, journal)))
  }
}

export const openShop = (journal: Effect.Effect<Open, never, Scope.Scope> = memoryJournal) =>
  Effect.map(journal, (open) => new Shop(open))

/** Waits for the end of the order "o", and returns its status and the number of its steps to undo. */
export const ended = Effect.gen(function* () {
  yield* Effect.exit(Durable.wait(Order, "o"))
  const { status } = yield* Durable.get(Order, "o")
  assert.isTrue(isEnded(status))
  return [status, (yield* Durable.toUndo(Order, "o")).length]
})

export const start = Durable.start(Order, 100, { id: "o" })

/** Starts the order, and waits until it has paid. */
export const payOrder = Effect.andThen(start, Durable.wait(Order, "o", { until: "Approve" }))

export const cancelled = Effect.andThen(Durable.cancel(Order, "o"), ended)

/** Starts the order, and waits until a failure has blocked it or its child. */
export const blockOrder = Effect.gen(function* () {
  yield* start
  const { message } = yield* Effect.flip(Durable.wait(Order, "o", { unlessBlocked: true }))
  assert.include(message, "is blocked")
})

export const blockAndCancel = Effect.andThen(blockOrder, cancelled)

/** Options for an undo that starts immediately and is not retried, because these tests run in real time. */
export const promptly = { grace: 0, retry: { times: 0 } } as const
