/**
 * Makes a join, or the end of a called child, take its turn behind the `.on` signals that have already arrived.
 *
 * Suppose each child sends its parent a credit, and then ends. If the join function ran as soon as the last child had
 * ended, it would refund a total that lacks the last credits.
 */
import { type Clock, Effect, Exit } from "effect"
import type { AnyEffect } from "../../graph/HandlerSpec.ts"
import { type Frame, reportJoinDecision, reportJoinFunction } from "../model/frame.ts"
import type { Cutoff, SignalQueue } from "../signals/SignalQueue.ts"
import type { Visit } from "../visit/Visit.ts"

/**
 * Calls `conclude` once the earlier signals have been handled. If a handler leaves the state, that interrupts the wait.
 * Only call this in a state with `.on`. `storingMillis` is how long the results have waited for the journal, which must
 * not cost the join its place ahead of a timer.
 */
export const joinInTurn = ({ frame, runtime: run }: Visit, conclude: () => AnyEffect, storingMillis = 0): AnyEffect => {
  const { journal, signals } = run
  const { queue } = signals
  const handlers = queue.handlersAheadOfJoin
  if (handlers === undefined) return conclude()
  const isCalling = queue.hasOpenTurn(handlers)
  if (journal === undefined && !isCalling && !queue.mailbox.has(handlers.signalNames)) return conclude()
  const { clock } = handlers
  const decidedAt = clock.currentTimeMillisUnsafe()
  // If no handler has kept an overdue timer waiting, the journal has, because it was storing results that came in time.
  const cutoff = { signalNumber: Infinity, at: isCalling ? decidedAt - storingMillis : -Infinity }
  const inTurn = Effect.suspend(() => {
    queue.setCutoff(cutoff)
    return Effect.flatMap(journal?.inbox.loadAllSignals ?? Effect.void, () => {
      cutoff.signalNumber = queue.mailbox.lastNumber
      const begin = () =>
        Effect.flatMap(
          Effect.forkDetach(liftAfter(queue, cutoff, clock.currentTimeMillisUnsafe() - decidedAt)),
          conclude
        )
      return queue.hasHandledUpTo(cutoff) ? begin() : withoutTimeouts(frame, clock, queue, cutoff, begin)
    })
  })
  return Effect.onInterrupt(inTurn, () => Effect.sync(() => queue.liftCutoff(cutoff)))
}

const withoutTimeouts = (
  frame: Frame | undefined,
  clock: Clock.Clock,
  queue: SignalQueue,
  cutoff: Cutoff,
  begin: () => AnyEffect
): AnyEffect => {
  reportJoinDecision(frame, true)
  const concluding = Effect.flatMap(
    queue.waitUntil(() => queue.hasHandledUpTo(cutoff)),
    () => {
      reportJoinFunction(frame, clock.currentTimeMillisUnsafe())
      return begin()
    }
  )
  // A timeout may also cover a retry or a catch, so it applies again after a failure.
  return Effect.onExitPrimitive(concluding, (exit) => void (Exit.isFailure(exit) && reportJoinDecision(frame, false)))
}

/**
 * Gives the join function a head start as long as its wait was. Otherwise a deadline that has passed during that wait
 * would interrupt the function immediately. Without any limit, nothing could end a function that hangs.
 */
const liftAfter = (queue: SignalQueue, cutoff: Cutoff, waitedMillis: number): Effect.Effect<void> => {
  const lifted = queue.waitUntil(() => queue.cutoff !== cutoff)
  return Effect.map(Effect.timeoutOption(lifted, Math.max(0, waitedMillis)), () => queue.liftCutoff(cutoff))
}
