/**
 * Remembers, for each idempotency key, how long its undo must wait.
 *
 * Suppose that a request for a hold is slow, and its attempt times out. The retry succeeds, and the run soon rolls back.
 * If the hold were released now, the first request could still arrive and make it again. So the undo waits until `grace`
 * after the last attempt that was cut off, even though a later attempt succeeded.
 */
import { Duration } from "effect"
import { metadataNames, type RunMetadata } from "../names/runMetadata.ts"
import { lastInstant } from "../time/time.ts"

/** `aborted`: this run stopped waiting for an answer. `crashed`: the process ended, by a crash or at a shutdown's timeout. */
export type CutOff = "aborted" | "crashed"

interface Period {
  readonly cutOff: CutOff
  /** In epoch milliseconds. */
  readonly end: number
}

/** An infinite grace period waits for the work to end, but nobody sees the end of work whose process is gone. */
const infiniteGraceAfterCrashMillis = 30_000

/** An undo that begins this long after the end of a period no longer warns, so the period can be forgotten. */
const retentionMillis = 300_000

export class GracePeriods {
  /** Oldest record first, so that forgetting need not visit the periods of a thousand items each time. */
  private readonly periods = new Map<string, Period>()
  private readonly metadata: RunMetadata | undefined
  /** When the last period ends, in epoch milliseconds. */
  latestEnd = 0
  private isUnwritten = false

  /** A durable run passes its `metadata`, which then holds a copy of each period. */
  constructor(metadata?: RunMetadata) {
    this.metadata = metadata
    for (const [name, end] of metadata ?? []) {
      const [, cutOff, workKey] = metadataNames.graceEnd.pattern.exec(name) ?? []
      // The cast is safe because the pattern allows only these two words.
      if (workKey !== undefined) this.add(workKey, { cutOff: cutOff as CutOff, end })
    }
  }

  /** Records that the work under `workKey` may take effect until `end`. */
  record(workKey: string, cutOff: CutOff, end: number, now: number): void {
    this.forgetEnded(now)
    if (end <= this.endOf(workKey) || end + retentionMillis < now) return
    this.forget(workKey)
    this.add(workKey, { cutOff, end })
    this.metadata?.set(metadataNames.graceEnd(cutOff, workKey), end)
    this.isUnwritten = true
  }

  /** Returns when the undo of the work under `workKey` may begin, in epoch milliseconds. */
  endOf(workKey: string): number {
    return this.periods.get(workKey)?.end ?? 0
  }

  /** Forgets the period of work whose undo begins. Returns whether that work was aborted only recently. */
  close(workKey: string, now: number): boolean {
    const period = this.periods.get(workKey)
    this.forget(workKey)
    return period?.cutOff === "aborted" && now <= period.end + retentionMillis
  }

  /** Whether a period has been recorded since the last call. The caller must then write the run's metadata. */
  takeUnwritten(): boolean {
    const { isUnwritten } = this
    this.isUnwritten = false
    return isUnwritten
  }

  onWriteRejected(): void {
    this.isUnwritten = this.periods.size > 0
  }

  forgetEnded(now: number): void {
    for (const [workKey, { end }] of this.periods) {
      if (now <= end + retentionMillis) return
      this.forget(workKey)
    }
  }

  private add(workKey: string, period: Period): void {
    this.periods.set(workKey, period)
    this.latestEnd = Math.max(this.latestEnd, period.end)
  }

  private forget(workKey: string): void {
    const period = this.periods.get(workKey)
    if (period === undefined) return
    this.periods.delete(workKey)
    this.metadata?.delete(metadataNames.graceEnd(period.cutOff, workKey))
  }
}

/** Returns when the grace period ends for work that is cut off at `at`, in epoch milliseconds. */
export const graceEndAfter = (at: number, grace: Duration.Duration): number =>
  Math.min(at + (Duration.isFinite(grace) ? Duration.toMillis(grace) : infiniteGraceAfterCrashMillis), lastInstant)
