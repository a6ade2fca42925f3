/**
 * Keeps a signal that a wait's own handler cannot handle from holding the run.
 *
 * Those handlers are the state's work, so a failed attempt puts its signal back for the next one. That signal is then
 * ahead of every deadline, and would also reach the next state that waits for it, under a new idempotency key. So if a
 * deadline or a catch takes over, the signal is left over instead, as that of an `.on` handler is.
 */
import { Duration, Effect, Schedule } from "effect"
import { none } from "../../base/smallLists.ts"
import type { AnyEffect, RetryOptions } from "../../graph/HandlerSpec.ts"
import { scheduleWithConditions } from "../../graph/retryConditions.ts"
import { isReminderId } from "../../graph/timerIds.ts"
import { IsCatchingUp } from "../model/waiting.ts"
import { logLeftOver } from "../signals/leftOver.ts"
import { currentClock } from "../time/time.ts"
import type { Node, Run, Visit } from "../visit/Visit.ts"

export const isWaitWithDeadline = ({ isWait, timers }: Node): boolean =>
  isWait && timers.some(({ id }) => !isReminderId(id))

const ownDeadlineOf = ({ signals }: Run): number => signals.waitCheckpointIfAny.alarm?.at ?? Infinity

const firstDeadlineOf = (run: Run): number => {
  const timers = run.signals.queue.receivers.flatMap(({ timers }) => timers)
  const deadlines = timers.filter((timer) => "isReminder" in timer && !timer.isReminder)
  return Math.min(ownDeadlineOf(run), ...deadlines.map(({ at }) => at))
}

/** Ends a retry's delay at the deadline, because only an attempt can let that deadline fire. */
export const withDelaysUpToDeadline = (run: Run, options: RetryOptions): RetryOptions => ({
  schedule: Schedule.modifyDelay(scheduleWithConditions(options), ({ duration }) =>
    IsCatchingUp.useSync((isCatchingUp) => (isCatchingUp ? duration : shortenDelay(run, duration)))
  )
})

const shortenDelay = (run: Run, delay: Duration.Duration): Duration.Duration => {
  const signal = run.signals.failedSignal
  const millisLeft = (signal ? firstDeadlineOf(run) : ownDeadlineOf(run)) - currentClock().currentTimeMillisUnsafe()
  // If the deadline's own handler has failed, its attempts keep their delays.
  if (millisLeft > Duration.toMillis(delay) || (signal === undefined && millisLeft <= 0)) return delay
  if (signal !== undefined) run.signals.waitCheckpoint.failedCall = { signal: signal.number, givesWay: true }
  return Duration.millis(Math.max(0, Math.ceil(millisLeft)))
}

/** Call this before each attempt. An attempt that was due before the deadline keeps its signal, even if it is late. */
export const giveWayToDeadline = (run: Run): Effect.Effect<void> => {
  const { journal, machine, signals } = run
  const signal = signals.waitCheckpointIfAny.failedCall?.givesWay && signals.failedSignal
  if (!signal || firstDeadlineOf(run) > currentClock().currentTimeMillisUnsafe()) return Effect.void
  const expectsReply = machine.signalsWithReply.has(signal.name)
  signals.mailbox.take(run.node.waitsFor)
  if (expectsReply) signals.drop(signal)
  else journal?.inbox.leaveOver(signal, "failed")
  signals.queue.suspectSignal = undefined
  const logging = logLeftOver(run, "failed", expectsReply ? [] : [signal.name])
  return Effect.andThen(
    logging,
    Effect.sync(() => signals.queue.notify())
  )
}

/** Call this once a catch of a wait has chosen a transition. The signal is consumed only if the run takes it. */
export const takeFailedSignal = ({ frame, runtime: run }: Visit): AnyEffect => {
  const signal = run.signals.failedSignal
  if (signal === undefined) return Effect.void
  const receiver = { signalNames: run.node.waitsFor, timers: none, clock: currentClock() }
  const turn = run.signals.queue.beginTurn(receiver, { signal }, frame)
  turn.isCalling = false
  // The sender of a request learns from `NotWaiting` that it was not handled.
  turn.isLeftOver = !run.machine.signalsWithReply.has(signal.name)
  return logLeftOver(run, "failed", turn.isLeftOver ? [signal.name] : [])
}
