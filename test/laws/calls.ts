/** Simulates a worker that only executes runs through repeated calls to `Durable.work`, as in a Durable Object. */
import { Clock, Effect, type Latch, type Layer } from "effect"
import * as Durable from "sluice/durable"

const journals = new WeakSet<object>()

/** Marks a journal so that its runs are executed only by `Durable.work`. */
export const inCalls = <Journal extends object>(journal: Journal): Journal => {
  journals.add(journal)
  return journal
}

export const isInCalls = (journal: object): boolean => journals.has(journal)

/**
 * Calls `Durable.work` in a loop: at the time that the previous call returned, and whenever another process writes to
 * the journal.
 */
export const workInCalls = <A, E>(layer: Layer.Layer<A, E>, news: Latch.Latch) =>
  Effect.forever(
    Effect.gen(function* () {
      news.closeUnsafe()
      const next = yield* Durable.work(layer)
      const now = yield* Clock.currentTimeMillis
      yield* next === undefined
        ? news.await
        : Effect.timeoutOption(news.await, Math.max(0, next.epochMilliseconds - now))
    })
  )
