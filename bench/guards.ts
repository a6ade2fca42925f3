/** A search that asks 50 suppliers, with what a service in production adds: guards, metrics and tracing. */
import { Effect, Layer, Metric, Schema, Semaphore, Tracer } from "effect"
import { CircuitBreaker } from "effect/persistence"
import { Join, Workflow } from "sluice"
import * as Guard from "sluice/guard"
import * as Metrics from "sluice/metrics"
import type { Subject } from "./harness.ts"

type Pair = readonly [ours: Subject, theirs: Subject]

class Search extends Workflow.define("Search").state("Ask", Schema.Void, ["Done"]).exit("Done").start("Ask") {}

const suppliers = Array.from({ length: 50 }, (_, index) => String(index))
const searchCount = 100
const price = Effect.sleep(1)
const rule = Join.allSettled({ within: 9000 })

const askAll = (ask: Effect.Effect<void>) =>
  Search.forEach(
    "Ask",
    () => suppliers,
    () => ask
  )

const search = (ask: Effect.Effect<void>): Effect.Effect<unknown> =>
  Search.implement({ Ask: askAll(ask).join(rule, ({ to }) => to.Done()) }).run()

const searchByHand = <E, R>(ask: (supplier: string) => Effect.Effect<void, E, R>): Effect.Effect<unknown, never, R> =>
  Effect.timeoutOption(
    Effect.forEach(suppliers, (supplier) => Effect.result(ask(supplier)), { concurrency: "unbounded" }),
    9000
  )

const perBranch = <R>(search: Effect.Effect<unknown, never, R>, layer: Layer.Layer<R>): Subject => ({
  operations: searchCount * suppliers.length,
  run: () =>
    Effect.replicateEffect(search, searchCount, { concurrency: 4, discard: true }).pipe(
      Effect.provide(layer),
      Effect.runPromise
    )
})

/** Each branch has a hedge, a timeout, a circuit breaker and a bulkhead. */
export const guardedSearches = (): Pair => {
  const bulkhead = Semaphore.makeUnsafe(1000).withPermits(1)
  const hedge = <A, E, R>(work: Effect.Effect<A, E, R>) => Effect.race(work, Effect.delay(work, 5000))
  const Ask = askAll(price)
    .policy((branch) =>
      branch
        .guard(hedge)
        .timeout(8000)
        .guard(Guard.circuitBreaker({ key: ({ item }) => item }))
        .guard(bulkhead)
    )
    .join(rule, ({ to }) => to.Done())
  const byHand = searchByHand((key) =>
    CircuitBreaker.CircuitBreaker.use(({ execute }) => bulkhead(execute(Effect.timeout(hedge(price), 8000), { key })))
  )
  return [perBranch(Search.implement({ Ask }).run(), Guard.layer()), perBranch(byHand, Guard.layer())]
}

/** All of Sluice's metrics, against the same workflow with one counter in each branch. */
export const measuredSearches = (): Pair => {
  const counter = Metric.counter("branches", { attributes: { workflow: "Search", state: "Ask", status: "succeeded" } })
  const counted = search(Effect.tap(price, Metric.update(counter, 1)))
  return [perBranch(search(price), Metrics.layer), perBranch(counted, Layer.empty)]
}

/** The hand-written search has a span for itself and one for each branch, with as many attributes as Sluice's. */
export const tracedSearches = (): Pair => {
  const tracer = Layer.succeed(Tracer.Tracer, Tracer.make({ span: (options) => new Tracer.NativeSpan(options) }))
  const withSpan = <A>(work: Effect.Effect<A>, name: string, attributes: Record<string, string>) =>
    Effect.withSpan(work, name, { attributes, captureStackTrace: false })
  const byHand = searchByHand((branch) =>
    withSpan(price, "branch Ask", { workflow: "Search", id: "1", state: "Ask", branch })
  )
  return [
    perBranch(search(price), tracer),
    perBranch(withSpan(byHand, "run Search", { workflow: "Search", id: "1" }), tracer)
  ]
}
