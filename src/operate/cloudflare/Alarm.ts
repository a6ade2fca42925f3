/**
 * Executes a Durable Object's runs from its alarm handler. No timers are left running between alarms, so the object can
 * hibernate.
 */
import { Effect } from "effect"
import type { ObjectStorage } from "../../durable/backends/cloudflare/storage.ts"

/**
 * How long one alarm invocation waits for runs to execute. Cloudflare's limits apply per invocation, so longer work
 * continues under a new alarm.
 */
const maxAlarmMillis = 5000

/** Cloudflare rejects an alarm that is centuries in the future, so we never schedule more than ten years ahead. */
const maxSleepMillis = 10 * 365 * 86_400_000

export class Alarm {
  private readonly storage: ObjectStorage
  private readonly work: Effect.Effect<number | undefined>
  private readonly isDeleted: () => boolean
  /**
   * Whether a client has written to the journal since the object last looked for due runs. If so, the object will look
   * again, either at the next alarm or in the current `workLoop`.
   */
  private hasPendingWrites = false
  /** Whether the current alarm is only a watchdog, set to restart the work in case the object crashes. */
  private hasWatchdogAlarm = false
  private workLoop: Promise<void> | undefined

  /**
   * `work` executes everything that is due, and returns the next due time in epoch milliseconds. Once `isDeleted` is
   * true, no more alarms are set, because an alarm would bring the deleted object back.
   */
  constructor(storage: ObjectStorage, work: Effect.Effect<number | undefined>, isDeleted: () => boolean) {
    this.storage = storage
    this.work = work
    this.isDeleted = isDeleted
  }

  /**
   * Makes the object look for due runs. If the object is already going to look, the alarm is not set again, because
   * that would postpone it.
   */
  wake(): void {
    if (!this.hasPendingWrites && this.workLoop === undefined) void this.storage.setAlarm(Date.now())
    this.hasPendingWrites = true
  }

  /**
   * Handles an alarm. If the object crashes during an alarm, Cloudflare retries the alarm only six times. However, a
   * run may crash more often than that (`maxRecoveries`) before Sluice stops executing it.
   *
   * So each retry starts by setting a new alarm, which wakes the object even if Cloudflare gives up. The first attempt
   * skips this, because setting an alarm costs money.
   */
  async handleAlarm(isRetry: boolean): Promise<void> {
    if (this.isDeleted()) return
    this.hasWatchdogAlarm = false
    if (isRetry) await this.setWatchdog(maxAlarmMillis)
    this.workLoop ??= this.workUntilIdle()
    const { workLoop } = this
    await Effect.runPromise(
      Effect.timeoutOption(
        Effect.promise(() => workLoop),
        maxAlarmMillis
      )
    )
    if (this.workLoop !== undefined && !this.isDeleted()) await this.setWatchdog(0)
  }

  private setWatchdog(delayMillis: number): Promise<void> {
    this.hasWatchdogAlarm = true
    return this.storage.setAlarm(Date.now() + delayMillis)
  }

  private async workUntilIdle(): Promise<void> {
    let nextDueAt: number | undefined
    do {
      this.hasPendingWrites = false
      nextDueAt = await Effect.runPromise(this.work)
      if (this.isDeleted()) return
    } while (this.hasPendingWrites)
    this.workLoop = undefined
    if (nextDueAt !== undefined)
      await this.storage.setAlarm(Math.min(Math.max(nextDueAt, Date.now()), Date.now() + maxSleepMillis))
    else if (this.hasWatchdogAlarm) await this.storage.deleteAlarm()
  }
}
