/**
 * Name of the operator who sends a request.
 */
import { Effect } from "effect"
import type { HttpServerRequest } from "effect/http"
import { Operator } from "../../durable/journal/Operator.ts"

/** Returns the name of the person or program that has sent a request. */
export type OperatorOf = (request: HttpServerRequest.HttpServerRequest) => string | undefined

/** Runs the effect of a request with the name of its operator. */
export const namingOperator = <A, E, R>(
  operatorOf: OperatorOf | undefined,
  request: HttpServerRequest.HttpServerRequest,
  effect: Effect.Effect<A, E, R>
): Effect.Effect<A, E, R> =>
  operatorOf === undefined ? effect : Effect.suspend(() => Effect.provideService(effect, Operator, operatorOf(request)))
