/**
 * Queries the public API for the state of each order, so that the simulator can check it. These reads bypass the
 * simulated outages.
 */
import { Effect, Fiber, Layer, Stream } from "effect"
import { Journal as Service } from "sluice/durable"
import type { LoadedRun } from "../../src/durable/journal/Journal.ts"
import { untyped } from "../support/loose.ts"
import type { Entry } from "../support/streams.ts"
import type { Cluster } from "./Cluster.ts"
import { allSteps } from "./life/Life.ts"
import type { Order } from "./oracle/Order.ts"
import { billing, defineBill } from "./program/billing.ts"
import { defineChild, defineOrder, tagsOf } from "./program/definitions.ts"
import { type Business, Program } from "./program/Program.ts"
import { type Call, type Definition, Durable, type Run, type StepToUndo, type Visit } from "./program/untyped.ts"
import type { Network } from "./world/Network.ts"
import type { Journal } from "./world/Storage.ts"
import { Process } from "./world/World.ts"

export interface Statement {
  readonly definition: Definition
  readonly run: Run
  readonly toUndo: ReadonlyArray<StepToUndo>
}

/** The status of an order's run and of its durable child runs. */
export interface Report extends Statement {
  readonly children: ReadonlyArray<Statement>
}

export interface StreamReport {
  readonly entries: ReadonlyArray<Entry>
  /** The states and exits in the run's history, under the names they had at the time. */
  readonly states: ReadonlyArray<string>
}

export interface JobReport {
  readonly runs: ReadonlyArray<Run>
  readonly missed: number
}

export class Auditor {
  private readonly business: Business
  private readonly cluster: Cluster
  private readonly network: Network
  private readonly journal: Layer.Layer<Journal>
  private readonly definitions = new Map<object, Definition>()

  constructor(business: Business, cluster: Cluster, network: Network) {
    this.business = business
    this.cluster = cluster
    this.network = network
    this.journal = network.connect()
  }

  /** Returns `undefined` if the order has no run. */
  run({ runId }: Order): Effect.Effect<Run | undefined> {
    return Effect.suspend(() =>
      this.ask(
        this.root,
        Effect.orElseSucceed(this.business.api.get(this.root, runId), () => undefined)
      )
    )
  }

  report(order: Order): Effect.Effect<Report | undefined> {
    return Effect.gen({ self: this }, function* () {
      const run = yield* this.run(order)
      return run && { ...(yield* this.statement(this.root, run)), children: yield* this.children(order) }
    })
  }

  /**
   * Reads the whole event stream of an idle run. The stream may still be open, so reading stops at the last entry that
   * the journal has stored.
   */
  stream({ id }: Run): Effect.Effect<StreamReport> {
    const reading = Effect.gen({ self: this }, function* () {
      const finding = Service.use((journal) => journal.find(`Order${this.business.world.suffix}`, id))
      const next = (yield* Effect.provide(finding, this.journal))?.stream?.next ?? 0
      const stored = Stream.takeUntil(Durable.stream(this.root, id), ({ n }) => n + 1 >= next)
      const entries = next === 0 ? [] : yield* Stream.runCollect(stored)
      const visits = yield* Durable.history(this.root, id)
      return { entries, states: visits.map((visit) => (visit.state === undefined ? visit.stored : visit).state) }
    })
    return this.ask(this.root, reading)
  }

  /** Returns the steps of an order's run and of its children. */
  history(report: Report): Effect.Effect<ReadonlyArray<Visit>> {
    const read = ({ definition, run }: Statement) => this.ask(definition, Durable.history(definition, run.id))
    return Effect.map(Effect.forEach([report, ...report.children], read), (histories) => histories.flat())
  }

  storedRuns(workflow: string): Effect.Effect<ReadonlyArray<LoadedRun>> {
    const listing = Service.use((journal) => journal.list({ workflow }, undefined, 10_000, true))
    return Effect.orDie(Effect.provide(listing, this.journal))
  }

  /** Returns how many operator actions are recorded for a run, or -1 if the run does not exist. */
  actions(runId: string): Effect.Effect<number> {
    const counting = Effect.map(Durable.actions(this.root, runId), ({ length }) => length)
    return this.ask(
      this.root,
      Effect.orElseSucceed(counting, () => -1)
    )
  }

  children({ id }: Order): Effect.Effect<ReadonlyArray<Statement>> {
    return Effect.gen({ self: this }, function* () {
      const { world } = this.business
      const all: Array<Statement> = []
      if (world.life.noJournal) return all
      for (const step of allSteps(world.life.steps).filter(({ child }) => child)) {
        const definition = this.cachedDefinition(step, () => defineChild(world, step))
        for (const run of yield* this.ask(definition, Durable.list(definition, { limit: 10_000 })))
          if (run.input?.path.startsWith(`${id}/`)) all.push(yield* this.statement(definition, run))
      }
      return all
    })
  }

  /**
   * Reads the scheduled job's runs and missed ticks. Only a scheduler can report a job's status, so this starts an
   * extra worker.
   */
  readonly job = Effect.gen({ self: this }, function* () {
    const { world } = this.business
    if (world.life.job === undefined) return undefined
    const process = new Process(this.cluster.slots.length - 1)
    const { Jobs, layer } = billing(new Program(this.business, this.cluster.release, process), world.life.job)
    const status = Effect.provide(
      Effect.delay(Jobs.status("bill"), "1 second"),
      Layer.provide(layer, this.network.connect(process))
    )
    const { missed } = yield* Fiber.join(world.fork(status, process))
    // This definition has the same name as the workers' definition, so it finds their runs. The cast only removes
    // types.
    const Bill = defineBill(world.suffix) as unknown as Definition
    return { missed, runs: yield* this.ask(Bill, Durable.list(Bill)) }
  })

  /** Runs an API call with a client for the given definition. */
  ask<A>(definition: Definition, call: Call<A>): Effect.Effect<A> {
    const { life } = this.business.world
    // Without a journal, `business.api` answers the call, and needs no client.
    const client = life.noJournal
      ? untyped<never>(Layer.empty)
      : Durable.client(definition, definition === this.root ? tagsOf(life) : {})
    return Effect.orDie(Effect.provide(call, Layer.provide(client, this.journal)))
  }

  private get root(): Definition {
    const { release } = this.cluster
    return this.cachedDefinition(release, () => defineOrder(this.business.world, release))
  }

  private cachedDefinition(by: object, define: () => Definition): Definition {
    if (!this.definitions.has(by)) this.definitions.set(by, define())
    return this.definitions.get(by)!
  }

  private statement(definition: Definition, run: Run): Effect.Effect<Statement> {
    return Effect.map(this.ask(definition, this.business.api.toUndo(definition, run.id)), (toUndo) => ({
      definition,
      run,
      toUndo
    }))
  }
}
