/** Executes the runs of an object under its alarm. Between two alarms, no timer is left, so the object may hibernate. */
import { Effect } from "effect"
import type { ObjectStorage } from "../../durable/backends/cloudflare/storage.ts"

/** Longest time of one alarm, in milliseconds. The limits of the platform are for one alarm, so longer work goes on from one to the next. */
const longestAlarm = 5000

/** Longest time until an alarm, in milliseconds. The platform refuses one that is centuries ahead. */
const longestSleep = 10 * 365 * 86_400_000

export class Alarm {
  private readonly storage: ObjectStorage
  private readonly work: Effect.Effect<number | undefined>
  private readonly isDeleted: () => boolean
  /** Whether a caller has written something that no work has begun after. The alarm is then set, or the work goes on. */
  private hasNews = false
  /** Whether an alarm is set only in case that the object dies. */
  private isWatched = false
  private working: Promise<void> | undefined

  /** `work` does what is due, and returns when something is due again. A deleted tenant sets no alarm, which would bring it back. */
  constructor(storage: ObjectStorage, work: Effect.Effect<number | undefined>, isDeleted: () => boolean) {
    this.storage = storage
    this.work = work
    this.isDeleted = isDeleted
  }

  /** Records that something may be due. The alarm is set only once, as each later time would put it off. */
  wake(): void {
    if (!this.hasNews && this.working === undefined) void this.storage.setAlarm(Date.now())
    this.hasNews = true
  }

  /**
   * The platform repeats an alarm in which the object dies, but only six times, which is less than `maxRecoveries`. One poison run would
   * put all runs of its object to sleep. So each repetition sets a new alarm first. A first alarm does not, as that row is billed.
   */
  async ring(isRetry: boolean): Promise<void> {
    if (this.isDeleted()) return
    this.isWatched = false
    if (isRetry) await this.watch(longestAlarm)
    this.working ??= this.workUntilIdle()
    const { working } = this
    await Effect.runPromise(
      Effect.timeoutOption(
        Effect.promise(() => working),
        longestAlarm
      )
    )
    if (this.working !== undefined && !this.isDeleted()) await this.watch(0)
  }

  private watch(after: number): Promise<void> {
    this.isWatched = true
    return this.storage.setAlarm(Date.now() + after)
  }

  private async workUntilIdle(): Promise<void> {
    let next: number | undefined
    do {
      this.hasNews = false
      next = await Effect.runPromise(this.work)
      if (this.isDeleted()) return
    } while (this.hasNews)
    this.working = undefined
    if (next !== undefined) await this.storage.setAlarm(Math.min(Math.max(next, Date.now()), Date.now() + longestSleep))
    else if (this.isWatched) await this.storage.deleteAlarm()
  }
}
