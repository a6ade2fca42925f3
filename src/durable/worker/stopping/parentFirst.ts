/**
 * The rule that lets a parent catch up before its children start more work.
 *
 * Suppose a customer sends `Cancel` to a parent while no process is running, and its child becomes due later. The next
 * process finds both runs due. If it started them together, the child would ship while the parent was cancelling it.
 * So the child is deferred. Its wait is limited, because the parent may have no process, or its handler may need the
 * child.
 */
import { type Invocation, lastStepStart } from "../host/Invocation.ts"

/** The longest wait for a parent whose workflow this process executes. */
export const maxWaitMillis = 30_000

/** The longest wait for any other parent. An application opens a child's workflow shortly before its parent's. */
const maxWaitForOthersMillis = 5000

/** A parent that is loaded this soon after a signal or timer is on time, and handles it concurrently with its work. */
export const onTimeMillis = 1000

/** What a run has yet to handle. Times are in epoch milliseconds. */
export interface PendingEvents {
  readonly workflow: string
  readonly version: number
  /** When this process loaded the run. A run that is `elsewhere` belongs to another process, which may have died. */
  readonly loadedAt: number | "elsewhere" | "unloaded"
  /** When the signals were sent that the run's state listens for. */
  readonly signalTimes: ReadonlyArray<number>
  /** The times of everything else that could make the run give up this child, such as its timers. */
  otherTimes(childId: string): ReadonlyArray<number>
}

/** A child that wants to start a step. */
export interface StepRequest {
  readonly askedAt: number
  /** When the child times out. */
  readonly deadline: number | undefined
  /** If the child has passed its point of no return, when its step became due. */
  readonly finalStepDueAt?: number | undefined
  /** Whether the step was interrupted before, and so may need all the time that a call of `work` has. */
  readonly wasInterrupted?: boolean
  /** When the child's latest signal was sent. */
  signalledAt: number | undefined
}

export interface ChildWorker {
  /** When the worker began to execute runs. */
  readonly startedAt: number
  readonly shutdown: { readonly hasBegun: boolean }
  readonly invocation: Invocation | undefined
  now(): number
  /**
   * Whether this process has a worker that could load the run now. With `needsOurSlot`, the run shares the child's
   * worker, which is full. A child that waited would then keep its own parent from being loaded.
   */
  workerFor(run: Pick<PendingEvents, "version" | "workflow">): "available" | "full" | "needsOurSlot" | "none"
}

/** Returns for how many more milliseconds, if any, the child waits in memory, or that it waits in the journal. */
export const waitForParent = (
  pendingEvents: PendingEvents,
  childId: string,
  request: StepRequest,
  worker: ChildWorker
): number | "inJournal" => {
  const { loadedAt, signalTimes } = pendingEvents
  const { askedAt, deadline = Infinity, finalStepDueAt = Infinity, signalledAt = -Infinity } = request
  const times = [...signalTimes, ...pendingEvents.otherTimes(childId)]
  const overdue = times.filter((at) => at <= askedAt)
  // If an event after its point of no return stopped the child, it would keep the money and ship nothing.
  if (overdue.length === 0 || overdue.some((at) => at > finalStepDueAt)) return 0
  // The parent's handler may have sent that signal, and may be waiting for the reply.
  if (typeof loadedAt === "number" && signalledAt >= loadedAt) return 0
  if (worker.shutdown.hasBegun) return "inJournal"
  const [dueAt, parentWorker] = [Math.min(...overdue), worker.workerFor(pendingEvents)]
  const isBehind =
    loadedAt === "unloaded"
      ? parentWorker !== "needsOurSlot"
      : dueAt <= worker.startedAt || (loadedAt !== "elsewhere" && dueAt < loadedAt - onTimeMillis)
  if (!isBehind) return 0
  const since = typeof loadedAt === "number" ? loadedAt : Math.max(worker.startedAt, dueAt)
  const nextDeadline = Math.min(deadline, ...times.filter((at) => at > askedAt))
  const maxMillis = parentWorker === "none" ? maxWaitForOthersMillis : maxWaitMillis
  const end = since + Math.min(maxMillis, Math.max(onTimeMillis, (nextDeadline - since) / 4))
  const [{ invocation }, now] = [worker, worker.now()]
  if (end <= now) return 0
  if (invocation === undefined) return loadedAt === "unloaded" && parentWorker === "full" ? "inJournal" : end - now
  // A signal is handled only once, so the child can afford to wait for a later call of `work`.
  if (signalTimes.length > 0 && parentWorker !== "none") {
    const millis = Math.min(end, since + invocation.timeout / 4) - now
    return millis <= 0 && typeof loadedAt !== "number" ? "inJournal" : millis
  }
  // A timer may be due in every call, so the child must get its turn in this one. It waits for half of the time in
  // which steps may start. A step that was cut off before waits only long enough for a quick handler.
  const share = request.wasInterrupted && signalTimes.length === 0 ? 1 / 25 : 1 / 2
  return Math.min(end, since + share * (lastStepStart(invocation) - since)) - now
}
