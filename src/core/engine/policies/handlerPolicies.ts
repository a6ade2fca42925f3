/**
 * Applies the policies that are chained after an `.on`, `.after` or `.remind` handler to each of its calls.
 *
 * A call has its own timeout and its own attempts, which all send the call's idempotency key. Guards never cover a
 * handler, or a cancellation would wait for the permit that the state's own work holds.
 */
import { Cause, Clock, Duration, Effect, Pull, Record, Schedule } from "effect"
import { isExit } from "../../base/effectInternals.ts"
import type { LimitInput } from "../../base/numericValidation.ts"
import type { AnyEffect, HandlerSpec, PerRun, Policy, RetryOptions } from "../../graph/HandlerSpec.ts"
import { hasTrait } from "../../graph/policyTraits.ts"
import { scheduleWithConditions } from "../../graph/retryConditions.ts"
import { withEndlessRetryWarning } from "../mistakes/endlessRetries.ts"
import { type CallFrame, type CallTries, enclosingUnfinishedWork, type Frame } from "../model/frame.ts"
import { IsCatchingUp } from "../model/waiting.ts"
import { waitDeadlineName } from "../names/storedNames.ts"
import { checkLimit, toDuration } from "../time/time.ts"
import { GaveWay } from "../userCode/contexts.ts"
import { type EffectfulWork, hasSucceeded, resolvePerRun } from "../userCode/handlerResult.ts"
import { failByTimeout } from "../userCode/PromiseAwaiter.ts"
import type { Visit } from "../visit/Visit.ts"
import { timeoutOrElse } from "./inMemoryTiming.ts"
import { type BoundPolicy, recoverable, undoBeforeHandling, withPolicies } from "./policies.ts"

export const coversHandlers = ({ policy }: BoundPolicy): boolean => policy._tag !== "guard"

/**
 * In `wait(…).after("7 days", expire).remind(…).timeout("10 seconds")`, the deadline limits the wait, and the timeout is
 * meant for the calls. If it also limited the time between them, the deadline could never fire.
 */
export const limitsOnlyCalls = ({ policies, work }: HandlerSpec, { layer, policy }: BoundPolicy): boolean => {
  if (work._tag !== "wait" || policy._tag !== "timeout") return false
  const isDeadline = (other: Policy): boolean => other._tag === "after" && !other.isReminder
  const followsHandler = policies.slice(0, layer).some((other) => hasTrait(other, "listens") && !isDeadline(other))
  return followsHandler && (work.limit !== undefined || policies.some(isDeadline))
}

/** A call that succeeds without waiting starts no timer, and builds no schedule. */
export const withCallPolicies = (handler: EffectfulWork, policies: ReadonlyArray<BoundPolicy>): EffectfulWork =>
  policies.reduce((inner, boundPolicy): EffectfulWork => {
    const { policy } = boundPolicy
    if (policy._tag === "timeout") return (visit) => limitCall(inner, visit, policy.duration, boundPolicy)
    if (policy._tag === "retry") return (visit) => retryCall(inner, visit, policy.options, boundPolicy.layer)
    return withPolicies(inner, [boundPolicy])
  }, handler)

const limitCall = (
  inner: EffectfulWork,
  visit: Visit,
  declaredLimit: PerRun<LimitInput>,
  { contextOf, isRetriedBeforeUndo, makeTimeoutError }: BoundPolicy
): AnyEffect => {
  const { runtime: run } = visit
  const retriedTimeout = isRetriedBeforeUndo ? { hasExpired: false } : undefined
  const frame: Frame = { outer: visit.frame, call: visit.frame?.call, retriedTimeout }
  const call = inner(visit.within(frame))
  if (isExit(call)) return call
  return Effect.clockWith((clock) => {
    const limit = Duration.isDuration(declaredLimit)
      ? declaredLimit
      : checkLimit("`timeout`", resolvePerRun(contextOf(visit), declaredLimit), run)
    const duration = toDuration(limit, clock)
    const onExpiry = retriedTimeout && (() => void Object.assign(retriedTimeout, { hasExpired: true }))
    return timeoutOrElse(call, { duration, isDate: false, ...(onExpiry && { onExpiry }) }, () => {
      const cause = Cause.fail(makeTimeoutError(duration))
      return Effect.andThen(run.discardFailed(frame, cause, undefined) ?? Effect.void, failByTimeout(cause))
    })
  })
}

/** A call that a restart has cut off continues with its count, once its delay has ended or a deadline is due. */
const retryCall = (inner: EffectfulWork, visit: Visit, options: RetryOptions, layer: number): AnyEffect => {
  const call = visit.frame!.call!
  const stored = visit.runtime.journal?.visit.notes.retriedCall
  const until = stored !== undefined && stored.name === storedNameOf(call) ? stored.tries[layer]?.until : undefined
  if (until === undefined) return attemptWithRetries(inner, visit, options, layer)
  call.tries = stored!.tries
  const pause = Effect.suspend(() => call.awaitNextAttempt(until))
  return Effect.flatMap(pause, () => attemptWithRetries(inner, visit, options, layer))
}

const storedNameOf = ({ name }: CallFrame): string => name ?? waitDeadlineName

const setTries = ({ frame, runtime: { journal } }: Visit, tries: CallTries): void => {
  const call = frame!.call!
  call.tries = tries
  if (journal !== undefined && !call.isReminder) journal.visit.notes.retriedCall = { name: storedNameOf(call), tries }
}

const attemptWithRetries = (inner: EffectfulWork, visit: Visit, options: RetryOptions, layer: number): AnyEffect => {
  const first = recoverable(inner, visit)
  return hasSucceeded(first)
    ? first
    : Effect.catch(first, (error) => retryAfter(error, () => recoverable(inner, visit), visit, options, layer))
}

/**
 * A reminder gives way between its attempts, so its timer holds the count, and a durable run can be unloaded meanwhile.
 * Any other handler keeps its turn, unless a deadline of the state comes before its next attempt. Its count goes into the
 * checkpoint, or each deploy would give it all its attempts again.
 */
const retryAfter = Effect.fnUntraced(function* (
  firstError: unknown,
  attempt: () => AnyEffect,
  visit: Visit,
  options: RetryOptions,
  layer: number
) {
  const { node, runtime: run } = visit
  const call = visit.frame!.call!
  const warned = withEndlessRetryWarning(run, `A signal or timer handler in state '${node.name}'`, options)
  const step = yield* Schedule.toStep(scheduleWithConditions(warned))
  const { count: earlierCount = 0, since = yield* Clock.currentTimeMillis } = call.tries?.[layer] ?? {}
  const catchUp = Effect.replicateEffect(
    Effect.suspend(() => step(since, firstError)),
    earlierCount,
    { discard: true }
  )
  const giveUp = (error: unknown) => () => {
    if (call.tries !== undefined) setTries(visit, Record.remove(call.tries, String(layer)))
    return Effect.fail(error)
  }
  yield* Pull.catchDone(Effect.provideService(catchUp, IsCatchingUp, true), giveUp(firstError))
  for (let count = earlierCount + 1, error = firstError; ; count++) {
    const [, delay] = yield* Pull.catchDone(step(yield* Clock.currentTimeMillis, error), giveUp(error))
    yield* undoBeforeHandling(visit, layer, error) ?? Effect.void
    const now = yield* Clock.currentTimeMillis
    const retryAt = now + Duration.toMillis(delay)
    setTries(visit, { ...call.tries, [layer]: { count, since, ...(!call.isReminder && { until: retryAt }) } })
    if (!(yield* call.awaitNextAttempt(retryAt))) {
      // The state is about to end, so the call will never finish.
      const unfinished = call.isReminder ? undefined : enclosingUnfinishedWork(visit.frame)?.frame
      yield* (unfinished && run.discard(unfinished, Cause.fail(error))) ?? Effect.void
      return new GaveWay(retryAt, call.isReminder)
    }
    // Without a delay, the attempts must not keep other fibers from running.
    if (retryAt <= now) yield* Effect.yieldNow
    const result = yield* Effect.result(Effect.suspend(attempt))
    if (result._tag === "Success") return result.success
    error = result.failure
  }
})
