/** Starts, stops and redeploys the simulated processes of one scenario: one or two workers, and a client. */
import { Cause, type Context, Effect, Exit, Fiber, Layer, Option, Scope } from "effect"
import type { Act } from "./life/Life.ts"
import { application } from "./program/application.ts"
import { billing } from "./program/billing.ts"
import { defineOrder, tagsOf } from "./program/definitions.ts"
import { objectionsTo } from "./program/deployCheck.ts"
import { deskLayer } from "./program/desk.ts"
import { defineLine, type Line } from "./program/line.ts"
import { type Business, Program } from "./program/Program.ts"
import { nextRelease, type Release } from "./program/releases.ts"
import { type AnyLayer, type Call, type Definition, Durable } from "./program/untyped.ts"
import type { Network } from "./world/Network.ts"
import { clientSlot, type Journal } from "./world/Storage.ts"
import { Process } from "./world/World.ts"

interface Member {
  readonly process: Process
  readonly scope: Scope.Closeable
  readonly Order: Definition
  readonly release: Release
  /** Undefined while the process is starting or stopping, and for a worker that only calls `Durable.work`. */
  services?: Context.Context<never> | undefined
}

/**
 * The result of an API call: `accepted`, the tag of its error, or `unknown` if nobody can tell whether the call took
 * effect.
 */
export type Answer = "accepted" | "unknown" | (string & {})

export type Operation = (Order: Definition, release: Release) => Call

export class Cluster {
  /** The newest release that has been deployed to any process. */
  release: Release
  /** The workflow that receives the scenario's `bursts`, if it has any. */
  readonly line: Line | undefined
  private readonly business: Business
  private readonly network: Network
  private readonly workers: Array<Member> = []
  private client: Member | undefined
  private isChanging = false
  private isEnded = false

  constructor(business: Business, network: Network) {
    this.business = business
    this.network = network
    this.release = { steps: business.world.life.steps, version: 1 }
    this.line = business.world.life.bursts && defineLine(business.world)
  }

  get slots(): ReadonlyArray<number> {
    return this.business.world.life.twoWorkers ? [0, 1] : [0]
  }

  readonly start = Effect.suspend(() => Effect.forEach(this.slots, (slot) => this.boot(slot)))

  /** Stops all fibers and releases their runs, so that the next scenario can reuse the database. */
  readonly end = Effect.suspend(() => {
    this.isEnded = true
    for (const { process } of [...this.workers, ...(this.client ? [this.client] : [])]) process.isAlive = false
    return this.network.releaseAll
  })

  worker(slot: number): Process {
    return (this.workers[slot] ?? this.workers[0]!).process
  }

  /**
   * Kills or stops a worker and starts a new one. A deploy replaces all workers in turn. Returns `false` if another
   * replacement is still in progress.
   */
  replace(act: Act, slot: number): Effect.Effect<boolean> {
    if (this.isChanging) return Effect.succeed(false)
    this.isChanging = true
    const [first, ...others] = act.act === "deploy" ? this.slots : [this.worker(slot).slot]
    // Called outside the Effect so that a kill takes effect synchronously, at the exact point that triggered it.
    const ended = this.stop(first!, act)
    return Effect.gen({ self: this }, function* () {
      yield* ended
      if (act.act === "deploy") this.release = this.releaseToDeploy(nextRelease(this.release, act.change, act.of))
      yield* this.boot(first!)
      for (const slot of others) {
        yield* Effect.sleep("3 seconds")
        yield* this.stop(slot, act)
        yield* this.boot(slot)
      }
      this.isChanging = false
      return true
    })
  }

  /** Calls the API from a worker, from the client, or inside a transaction of the client. */
  call(
    label: string,
    { local, transaction }: Pick<Act, "local" | "transaction">,
    operation: Operation
  ): Effect.Effect<Answer> {
    const { world } = this.business
    return Effect.gen({ self: this }, function* () {
      // If a response from the bank triggered this call, let the handler receive that response first.
      yield* Effect.yieldNow
      const worker =
        (local && !transaction) || world.life.noJournal ? this.workers.find(({ services }) => services) : undefined
      const { Order, process, release, services } = worker ?? this.client!
      const calling = Effect.suspend(() => operation(Order, release))
      const joined =
        transaction &&
        this.network.transaction((journal) => Effect.provide(calling, this.clientOf(Order, journal)), transaction)
      const fiber = joined ? world.fork(joined) : world.fork(Effect.provide(calling, services!), process)
      const exit = Option.getOrUndefined(yield* Effect.timeoutOption(Fiber.await(fiber), "150 seconds"))
      const [answer, message] = answerOf(exit)
      world.log(`${label}${joined ? " in a transaction" : ""}: ${answer} ${message}`)
      if (answer === "defect") world.violate("a call dies", `${label}: ${message}`)
      return answer
    })
  }

  /**
   * Returns `next`, unless the deploy check rejects it. In that case the processes restart with the current release.
   */
  private releaseToDeploy(next: Release): Release {
    const { world } = this.business
    if (world.life.unchecked) return next
    const moduleOf = (release: Release) => application(new Program(this.business, release, new Process(clientSlot)))
    const [objection] = objectionsTo(moduleOf(this.release), moduleOf(next))
    world.log(objection === undefined ? "the check passes" : `the check objects: ${objection}`)
    return objection === undefined ? next : this.release
  }

  private clientOf(Order: Definition, journal: Layer.Layer<Journal>): AnyLayer {
    // Runs in memory have no client, so their calls go to the worker's process.
    if (this.business.world.life.noJournal) return Layer.empty
    const orders = Durable.client(Order, tagsOf(this.business.world.life))
    return Layer.provide(this.line ? Layer.merge(orders, Durable.client(this.line.definition)) : orders, journal)
  }

  private boot(slot: number): Effect.Effect<void> {
    return Effect.gen({ self: this }, function* () {
      const { world } = this.business
      const { job, letters, work } = world.life
      if (this.isEnded) return
      world.log(`worker ${slot} starts with version ${this.release.version}`)
      const process = new Process(slot, world.now)
      const program = new Program(this.business, this.release, process)
      const { layer: orders, Order } = application(program)
      const withDesk = letters ? Layer.merge(orders, deskLayer(world)) : orders
      const layer = this.line ? Layer.merge(withDesk, this.line.layer(process)) : withDesk
      const all = Layer.provide(
        job ? Layer.merge(layer, billing(program, job).layer) : layer,
        this.network.connect(process)
      )
      const worker: Member = { process, scope: Scope.makeUnsafe(), Order, release: this.release }
      this.workers[slot] = worker
      const staying = Effect.map(Layer.buildWithScope(all, worker.scope), (services) => {
        if (this.workers[slot] === worker && process.isAlive) worker.services = services
      })
      const executing = Effect.tapDefect(work ? this.workLoop(all, work) : staying, (defect) =>
        Effect.sync(() => world.violate("a worker dies", String(defect)))
      )
      world.fork(Effect.forkIn(executing, worker.scope), process)

      const client = {
        process: this.client?.process ?? new Process(clientSlot),
        scope: Scope.makeUnsafe(),
        release: this.release,
        Order: defineOrder(world, this.release)
      }
      const services = yield* Effect.orDie(
        Layer.buildWithScope(this.clientOf(client.Order, this.network.connect(client.process)), client.scope)
      )
      this.client = { ...client, services }
    })
  }

  /** Calls `Durable.work` in a loop: at the time that the previous call returned, and at least every 15 seconds. */
  private workLoop(layer: AnyLayer, timeout: number): Effect.Effect<never> {
    const { world } = this.business
    const call = Effect.gen(function* () {
      const cutOffAt = world.now + 0.9 * timeout
      const next = yield* Effect.orElseSucceed(Durable.work(layer, { timeout }), () => undefined)
      world.hasCallTimedOut ||= world.now >= cutOffAt
      return next
    })
    return Effect.forever(
      Effect.flatMap(call, (next) =>
        Effect.sleep(Math.max(200, Math.min(15_000, (next?.epochMilliseconds ?? Number.POSITIVE_INFINITY) - world.now)))
      )
    )
  }

  private stop(slot: number, { act, down = 1000, hard }: Act): Effect.Effect<void> {
    const { world } = this.business
    const worker = this.workers[slot]!
    const { process, scope } = worker
    const die = () => {
      process.isAlive = false
      process.losses.push({ from: this.network.unwrittenSince, to: Number.POSITIVE_INFINITY })
      if (act !== "stop" || hard) world.forget()
      world.log(`worker ${slot} has ended`)
    }
    worker.services = undefined
    if (act === "kill" || hard) {
      world.hasCrashed = true
      die()
    }
    return Effect.gen({ self: this }, function* () {
      if (process.isAlive) {
        process.isClosing = true
        world.shutdownAt = world.now
        const closed = yield* Effect.timeoutOption(
          Fiber.await(world.fork(Scope.close(scope, Exit.void), process)),
          "40 seconds"
        )
        // A process that is killed while it still waits for the journal has crashed.
        if (Option.isNone(closed) && this.network.isStalled) world.forget()
        die()
      }
      yield* Effect.sleep(200)
      yield* this.network.release(process)
      yield* Effect.sleep(down)
    })
  }
}

const answerOf = (exit: Exit.Exit<unknown, unknown> | undefined): readonly [Answer, message: string] => {
  if (exit === undefined || Exit.hasInterrupts(exit)) return ["unknown", ""]
  if (Exit.isSuccess(exit)) return ["accepted", ""]
  // Every error of the API has a `_tag`.
  const { _tag, message = "" } = Cause.squash(exit.cause) as { readonly _tag?: string; readonly message?: string }
  if (_tag === undefined || Exit.hasDies(exit)) return ["defect", Cause.pretty(exit.cause)]
  return [_tag === "JournalUnavailable" ? "unknown" : _tag, message]
}
