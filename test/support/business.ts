/** The guide's order, which charges and then ships, with a bank and processes that a test can disturb. */
import { Clock, type Duration, Effect, Exit, Layer, Logger, Schema, Scope } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../src/durable/backends/memory/MemoryJournal.ts"
import { withoutEngineBugs } from "./engineDefects.ts"
import { passing } from "./processes.ts"

export class Down extends Schema.TaggedError<Down>()("Down", {}) {}

/** Acts once per idempotency key. Each account can be down, slow, or lose its answers. Refunds use the account "refund". */
export class Bank {
  readonly calls: Array<{ readonly to: string; readonly key: string; readonly at: number }> = []
  readonly down = new Set<string>()
  readonly losing = new Set<string>()
  readonly slow = new Map<string, number>()
  private readonly entries = new Map<string, string>()

  pay(to: string, { idempotencyKey: key }: { readonly idempotencyKey: string }): Effect.Effect<string, Down> {
    return Effect.as(
      this.serve(to, key, () => this.entries.set(key, `+${to}`)),
      to
    )
  }

  readonly refund = ({ run }: { readonly run: { readonly workKey: string; readonly idempotencyKey: string } }) =>
    this.serve("refund", run.idempotencyKey, () => {
      const paid = this.entries.get(run.workKey)
      if (paid !== undefined) this.entries.set(run.idempotencyKey, paid.replace("+", "-"))
    })

  private serve(to: string, key: string, book: () => unknown): Effect.Effect<void, Down> {
    return Effect.gen({ self: this }, function* () {
      this.calls.push({ to, key, at: yield* Clock.currentTimeMillis })
      const [isDown, isLosing] = [this.down.has(to), this.losing.has(to)]
      yield* Effect.sleep(this.slow.get(to) ?? 10)
      if (!isDown) book()
      if (isDown || isLosing) return yield* new Down()
    })
  }

  timesOf(account: string): ReadonlyArray<number> {
    return this.calls.flatMap(({ at, to }) => (to === account ? at : []))
  }

  /** Each booking in order, as "+ada" or "-ada". */
  get statement(): ReadonlyArray<string> {
    return [...this.entries.values()]
  }
}

export class Order extends Workflow.durable("Order", { timeout: "7 days" })
  .signal("Packed")
  .state("Charge", Schema.String, ["Ship", "Declined"])
  .state("Ship", Schema.Void, ["Shipped"])
  .exit("Shipped")
  .exit("Declined")
  .start("Charge") {}

export const chargeOf = (bank: Bank) =>
  Order.task("Charge", ({ payload, run, to }) =>
    Effect.map(bank.pay(payload, run), (receipt) => (receipt ? to.Ship() : to.Declined()))
  )

export const shipOf = (bank: Bank) =>
  Order.task("Ship", ({ run, to }) => Effect.as(bank.pay("parcel", run), to.Shipped()))

export const everySecond = (times: number) => ({ times, delay: 1000, maxDelay: 1000 })

export const orderOf = (bank: Bank) =>
  Order.implement({
    Charge: chargeOf(bank)
      .retry(everySecond(3))
      .undo(bank.refund, { retry: everySecond(1) }),
    Ship: shipOf(bank)
  })

export class Batch extends Workflow.durable("Batch", { timeout: "8 days" })
  .state("All", Schema.Array(Schema.String), ["Done", "Cancelled"])
  .exit("Done")
  .exit("Cancelled", Schema.Void, { rollback: true })
  .start("All") {}

export const orders = Batch.forEach(
  "All",
  ({ payload }) => payload,
  Workflow.call(Order, ({ item }) => item),
  { name: ({ item }) => item }
)

export const allOrders = orders.join(Join.all, ({ results, to }) =>
  results.every(({ _tag }) => _tag === "Shipped") ? to.Done() : to.Cancelled()
)

export const abruptly = { shutdownTimeout: 0 }

/** Starts workers, and returns the Effect that shuts them down. */
export const boot = <A, E, R>(workers: Layer.Layer<A, E, R>) =>
  Effect.gen(function* () {
    const scope = yield* Scope.fork(yield* Effect.scope)
    yield* Layer.buildWithScope(Layer.fresh(workers), scope)
    return Scope.close(scope, Exit.void)
  })

/** The journal of another process, for a test that wraps it. The client would not wake a worker that wrapped its own. */
export const connectTo = (memory: MemoryDatabase): Durable.Journal => make(memory)

export const orderAfter = (delay: Duration.Input, id = "o") => Effect.delay(Durable.get(Order, id), delay)
export const batchAfter = (delay: Duration.Input) => Effect.delay(Durable.get(Batch, "b"), delay)

export interface World {
  readonly bank: Bank
  readonly memory: MemoryDatabase
  readonly warnings: ReadonlyArray<string>
}

export type Scenario<A, R, W = World> = (world: W) => Effect.fn.Return<A, unknown, R | Durable.Journal | Scope.Scope>

/** Makes a `play` with other services, such as the clients of a test's own workflows, or with another limit of virtual time. */
export const playWith =
  <R>(services: Layer.Layer<R, unknown, Durable.Journal>, timeout: Duration.Input = "2 hours") =>
  <A>(scenario: Scenario<A, R>) => {
    const [memory, warnings] = [new MemoryDatabase(), [] as Array<string>]
    const logger = Logger.make(({ logLevel, message }) => logLevel === "Warn" && warnings.push(String(message)))
    const all = Layer.provideMerge(services, Layer.succeed(Durable.Journal, make(memory)))
    const playing = Effect.scoped(Effect.gen(() => scenario({ bank: new Bank(), memory, warnings })))
    return withoutEngineBugs(passing(Effect.provide(Effect.timeout(playing, timeout), all)), [logger])
  }

export const play = playWith(Layer.merge(Durable.client(Batch), Durable.client(Order)))
