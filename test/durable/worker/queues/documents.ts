/** Documents whose pages are read at a shared rate, or by child workflows. */
import { it } from "@effect/vitest"
import { Array, Clock, type Duration, Effect, Layer, Random, Schema } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Guard from "sluice/guard"
import type { Guard as AnyGuard, BranchContext } from "sluice/types"
import { type MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { Journal } from "../../../../src/durable/journal/Journal.ts"
import { playWith, type Scenario } from "../../../support/business.ts"

export class Document extends Workflow.durable("Document", { timeout: Infinity })
  .state("Read", Schema.Struct({ tenant: Schema.String, pages: Schema.Int }), ["Done"])
  .exit("Done")
  .failure(Schema.Unknown)
  .start("Read") {}

export class Page extends Workflow.durable("Page", { timeout: Infinity })
  .state("Ask", Schema.Int, ["Read"])
  .exit("Read")
  .failure(CompensationFailed)
  .start("Ask") {}

type Reading = Pick<BranchContext<typeof Document, "Read">, "payload">

export const pagesOf = ({ payload }: Reading) => Array.range(1, payload.pages)
export const oneEach = (window: Duration.Input) =>
  Guard.sharedRate("model", ({ payload }: Reading) => ({
    tenant: payload.tenant,
    limits: { calls: { limit: 1, window } }
  }))

export class World {
  readonly memory: MemoryDatabase
  readonly calls: Array<number> = []
  readonly undone: Array<number> = []

  constructor(memory: MemoryDatabase) {
    this.memory = memory
  }

  /** Returns the services of a new simulated process. */
  process<A, E, R>(layer: Layer.Layer<A, E, R>) {
    return Layer.provideMerge(Layer.fresh(layer), Layer.succeed(Journal, make(this.memory)))
  }

  pages<E, R>(guard: AnyGuard<E, R, [Reading]>) {
    const read = (page: number) =>
      Effect.delay(
        Effect.sync(() => this.calls.push(page)),
        100
      )
    return Document.forEach("Read", pagesOf, ({ item }) => read(item), { concurrency: 1 }).policy((page) =>
      page.guard(guard)
    )
  }

  stored<E, R>(guard: AnyGuard<E, R, [Reading]>) {
    return this.pages(guard).journal(Schema.Int)
  }
}

const playWithDocuments = playWith(Durable.client(Document), "60 days")

export const itSeeded = (name: string, scenario: Scenario<void, Document, World>) =>
  it.live(name, () => playWithDocuments(({ memory }) => scenario(new World(memory))).pipe(Random.withSeed(1)))

export const start = (id: string, pages: number, tenant = "big") => Durable.start(Document, { tenant, pages }, { id })
export const get = (id: string) => Durable.get(Document, id)

/** Runs a process for `millis`, and returns how many milliseconds its shutdown then takes. */
export const upFor = <A, E, R>(millis: number, process: Layer.Layer<A, E, R>) =>
  Effect.flatMap(Effect.provide(Effect.delay(Clock.currentTimeMillis, millis), process), (since) =>
    Effect.map(Clock.currentTimeMillis, (now) => now - since)
  )

export const page = Page.implement({ Ask: ({ payload, to }) => Effect.as(Effect.sleep(payload), to.Read()) })
export const children = Document.forEach(
  "Read",
  pagesOf,
  Workflow.call(Page, ({ payload }) => (payload.tenant === "big" ? 20_000 : 1))
)
export const document = Document.implement({ Read: children.join(Join.all, ({ to }) => to.Done()) })
/** Starts a worker for the children, which runs until the scenario ends. */
export const withPages = (world: World) =>
  Effect.map(Layer.build(world.process(Durable.layer(page, { concurrency: 2000 }))), Layer.succeedContext)
