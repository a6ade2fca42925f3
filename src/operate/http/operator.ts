/** Identifies who sent a request, so that a run's history can record who changed it. */
import { Effect } from "effect"
import type { HttpServerRequest } from "effect/http"
import { rejectPromise } from "../../core/base/synchronous.ts"
import { Operator } from "../../durable/journal/Operator.ts"

export type GetOperatorName = (request: HttpServerRequest.HttpServerRequest) => string | undefined

export const provideOperator = <A, E, R>(
  getOperatorName: GetOperatorName | undefined,
  request: HttpServerRequest.HttpServerRequest,
  effect: Effect.Effect<A, E, R>
): Effect.Effect<A, E, R> =>
  getOperatorName === undefined
    ? effect
    : Effect.suspend(() =>
        Effect.provideService(effect, Operator, rejectPromise("`operator`", getOperatorName(request)))
      )
