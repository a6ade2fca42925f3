/** The circuit breakers, bulkheads and rate limiters of one process. Each step has its own. */
import { Context, Layer, Semaphore } from "effect"
import * as Guard from "sluice/guard"
import { allSteps, type Life, type Step } from "../life/Life.ts"
import type { AnyLayer, Handler } from "./untyped.ts"

export const bulkheadPermits = 2

const permitsOf = (step: string) => Context.Service<Semaphore.Semaphore>(`simulator/permits/${step}`)

const guards = {
  breaker: (key: string) => Guard.circuitBreaker({ key }),
  bulkhead: (key: string) => Guard.bulkhead(permitsOf(key)),
  limiter: (key: string) => Guard.rateLimiter({ key, limit: 1, window: 500, onExceeded: "delay" })
}

export const guarded = ({ guardedBy, id }: Step, work: Handler): Handler =>
  guardedBy ? work.guard(guards[guardedBy](id)) : work

export const provideGuards = ({ steps }: Life, layer: AnyLayer): AnyLayer => {
  const permits = allSteps(steps).flatMap(({ guardedBy, id }) =>
    guardedBy ? [Layer.effect(permitsOf(id), Semaphore.make(bulkheadPermits))] : []
  )
  return permits.length === 0
    ? layer
    : Layer.provide(layer, [Guard.layer({ failures: 2, openDuration: "5 seconds" }), ...permits])
}
