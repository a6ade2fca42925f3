/**
 * The durable implementation of `Service`. It runs one worker at a time, plus a client process that sends signals and
 * operator commands.
 */
import { type Context, Effect, Exit, Fiber, Layer, Scope } from "effect"
import * as Durable from "sluice/durable"
import type { ServiceOf } from "sluice/types"
import { type Catalog, catalogFor } from "./Catalog.ts"
import { isInCalls, workInCalls } from "./calls.ts"
import type { Cell } from "./cells.ts"
import { beginningOf, type Circumstance, circumstances, isRequest, type Sending } from "./circumstances.ts"
import type { Order } from "./definitions.ts"
import { type Disturbance, disturbances } from "./disturbances.ts"
import { implement } from "./implement.ts"
import type { Journal } from "./journals.ts"
import { memories, Replica } from "./Replica.ts"
import { SharedJournal } from "./SharedJournal.ts"
import type { Service } from "./services.ts"
import type { World } from "./World.ts"

interface Process {
  readonly Order: Order
  readonly scope: Scope.Closeable
  readonly death: AbortController
  /** Set once the process has started. */
  services?: Context.Context<ServiceOf<Order>>
}

const isAlive = ({ death }: Process) => !death.signal.aborted

const tags = () => ({ account: "Ada" })

export class DurableService implements Service {
  private readonly world: World
  private readonly scenario: Cell
  private readonly circumstance: Circumstance
  private readonly journal: SharedJournal
  private readonly catalog: Catalog
  private readonly isInCalls: boolean
  private readonly Order: Order
  private client!: Context.Context<ServiceOf<Order>>
  private process: Process | undefined
  private id = "order"

  constructor(world: World, scenario: Cell, journal: Journal) {
    this.world = world
    this.scenario = scenario
    this.circumstance = circumstances[scenario.circumstance]
    const { needsReplica }: Disturbance = disturbances[scenario.disturbance]
    const replica = needsReplica && new Replica(memories.get(journal)!, world.time)
    this.journal = new SharedJournal(journal, world, replica)
    this.catalog = catalogFor(journal)
    this.isInCalls = isInCalls(journal)
    this.Order = this.catalog.order(1, this.circumstance.isQueued === true)
  }

  /** Starts the run. The first worker starts a second later, as it might during a deploy. */
  readonly start: Effect.Effect<Service, never, Scope.Scope> = Effect.gen({ self: this }, function* () {
    const { Order, circumstance, journal, world } = this
    const client = Layer.provide(
      Durable.client(Order, { tags }),
      Layer.succeed(Durable.Journal, journal.connect(false))
    )
    this.client = yield* Layer.build(client)
    if (circumstance.isQueued) {
      yield* this.begin("ahead", { Hold: beginningOf(circumstance) })
      this.id = yield* this.operate(Durable.start(Order, 1))
    } else yield* this.begin(this.id, { Open: undefined })
    world.time.fork(Effect.delay(this.boot(1), "1 second"))
    yield* Effect.addFinalizer(() => this.end)
    return this
  })

  /**
   * Sends a plain signal through the worker, if one is running. A request goes through the client, which survives the
   * worker and so can receive the reply.
   */
  send(sending: Sending) {
    const { process } = this
    const isOwn = process?.services !== undefined && isAlive(process) && !isRequest(sending)
    const [Order, services] = isOwn ? [process.Order, process.services!] : [this.Order, this.client]
    // All signals have the same payload type.
    return Effect.provide(Order.signal(this.id, sending.signal as "Tip", sending.id), services)
  }

  readonly ended: Effect.Effect<void> = Effect.gen({ self: this }, function* () {
    const { fails }: Disturbance = disturbances[this.scenario.disturbance]
    if (fails) yield* this.unblock
    yield* this.operate(Effect.exit(Durable.wait(this.Order, this.id)))
  })

  readonly read = Effect.gen({ self: this }, function* () {
    const { version } = yield* this.operate(Durable.get(this.Order, this.id))
    // `Durable.work` does not migrate a run that ended before the deploy, so read such a run with the old definition.
    const { Order, services = this.client } = this.isInCalls && version === 1 ? { Order: this.Order } : this.process!
    const { outcome, reason, status, store } = yield* Effect.provide(Durable.get(Order, this.id), services)
    return { result: outcome?._tag ?? status, reason, booked: store.booked ?? [] }
  }).pipe(Effect.orDie)

  readonly cancel = Effect.suspend(() => this.operate(Effect.ignore(Durable.cancel(this.Order, this.id))))

  readonly failOver = Effect.suspend(() => this.journal.failOver)

  pause(seconds: number) {
    const { Order, id, world } = this
    // A pause only takes effect once the current state ends or waits, and `resume` fails until then, so keep retrying.
    const resume = Effect.retry(Effect.delay(Durable.resume(Order, id), "1 second"), { times: 300 })
    world.facts.gap = { from: world.time.now, to: world.time.now + seconds }
    world.time.fork(this.operate(Effect.ignore(Effect.delay(resume, (seconds - 1) * 1000))))
    return this.operate(Effect.ignore(Durable.pause(Order, id)))
  }

  kill(seconds: number, meanwhile: Effect.Effect<void> = Effect.void) {
    this.process!.death.abort()
    this.world.time.fork(this.restart(1, Effect.andThen(meanwhile, Effect.sleep(seconds * 1000))))
    return Effect.never
  }

  replace(version: number) {
    const process = this.process!
    const stopping = this.world.time.fork(Scope.close(process.scope, Exit.void), () => isAlive(process))
    this.world.time.fork(this.restart(version, Effect.andThen(Fiber.await(stopping), Effect.sleep("1 second"))))
    return Effect.void
  }

  /**
   * Waits until the run ends or is blocked. If it is blocked, retries it. A disturbance with `skipsSignal` skips the signal
   * whose handler has failed.
   */
  private readonly unblock = Effect.gen({ self: this }, function* () {
    const { Order, id, world } = this
    yield* this.operate(Effect.exit(Durable.wait(Order, id, { unlessBlocked: true })))
    const { reason = "", status } = yield* Effect.delay(this.operate(Durable.get(Order, id)), "3 seconds")
    if (status !== "blocked") return
    const at = world.time.now
    world.facts.retriedAt = at
    const skipSignal = "skipsSignal" in disturbances[this.scenario.disturbance] && reason.includes("at signal")
    if (skipSignal) world.facts.skipped = { id: world.calls.at(-1)!.id, at }
    yield* this.operate(Durable.retry(Order, id, { skipSignal }))
  })

  private readonly end = Effect.suspend(() => {
    this.process?.death.abort()
    this.world.executing.clear()
    // The delay lets the process's pending queries finish first.
    return Effect.delay(this.journal.release, 1)
  })

  private restart(version: number, pause: Effect.Effect<void>) {
    const gap = { from: this.world.time.now, to: Number.POSITIVE_INFINITY }
    this.world.facts.gap = gap
    return Effect.gen({ self: this }, function* () {
      yield* Effect.andThen(pause, this.end)
      gap.to = this.world.time.now
      yield* this.boot(version)
    })
  }

  private boot(version: number) {
    return Effect.sync(() => {
      const { catalog, circumstance, journal, scenario, world } = this
      const Order = catalog.order(version, circumstance.isQueued === true)
      const death = new AbortController()
      const { callee, order } = implement(world, scenario, Order, catalog.callee, death.signal)
      const options = { shutdownTimeout: "500 millis" } as const
      const layer = Durable.layer(order, { ...options, tags, migrations: migrationsTo(this.Order, Order) }).pipe(
        Layer.provide(Durable.layer(callee, options)),
        Layer.provide(Layer.succeed(Durable.Journal, journal.connect(true)))
      )
      const process: Process = { Order, scope: Scope.makeUnsafe(), death }
      this.process = process
      const client = Layer.provide(
        Durable.client(Order, { tags }),
        Layer.succeed(Durable.Journal, journal.connect(false))
      )
      const starting = Effect.map(Layer.buildWithScope(this.isInCalls ? client : layer, process.scope), (services) => {
        process.services = services
      })
      const calls = this.isInCalls ? Effect.forkIn(workInCalls(layer, journal.news), process.scope) : Effect.void
      world.time.fork(Effect.andThen(starting, calls), () => isAlive(process))
    })
  }

  /** Starts a run in the given entry state. */
  private begin(id: string, from: { readonly Open: undefined } | { readonly Hold: number }) {
    this.world.time.fork(this.operate(Effect.exit(this.Order.run(1, { id, from }))))
    return Effect.sleep(1)
  }

  private operate<A, E>(effect: Effect.Effect<A, E, ServiceOf<Order>>): Effect.Effect<A> {
    return Effect.orDie(Effect.provide(effect, this.client))
  }
}

const migrationsTo = (Old: Order, New: Order): readonly [] => {
  const cases = {
    input: () => 2,
    states: { Pay: ({ to }: { readonly to: { readonly Pay: (payload: number) => unknown } }) => to.Pay(2) }
  }
  // Both versions have the same type, so the compiler cannot check this migration.
  return (Old === New ? [] : [Durable.migrate(Old, New as never, cases as never)]) as never
}
