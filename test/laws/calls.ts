/** A worker that consists of calls of `Durable.work`, as in a Durable Object. */
import { Clock, Effect, type Latch, type Layer } from "effect"
import * as Durable from "sluice/durable"

const journals = new WeakSet<object>()

/** Lets only calls execute the runs of a journal. */
export const inCalls = <Journal extends object>(journal: Journal): Journal => {
  journals.add(journal)
  return journal
}

export const isInCalls = (journal: object): boolean => journals.has(journal)

/** Calls `work` at each time that it returns, and whenever another process has written something. */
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
