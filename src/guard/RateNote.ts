/**
 * Lets all processes share the rate limits of one external service, through a single JSON record in the journal. The
 * record has one entry per limit:
 *
 *     [name, time when the limit is free again, time when the record was written]
 *
 * Only the first entry has the write time, and records from older releases have none.
 *
 * The write time corrects for clock skew. A process with a fast clock would always be the first to see a limit become
 * free, and would starve the others. So a process that reads a write time in its own future adds the difference to its
 * clock.
 */

import { Clock, Effect } from "effect"
import type { Journal } from "../durable/journal/Journal.ts"
import { retryAfterFailure, retryWhileUnavailable } from "../durable/journal/retryWhileUnavailable.ts"
import { rateNoteName } from "../durable/journal/storedNames.ts"
import { offTheClock, TimedWork } from "../durable/journal/TimedWork.ts"
import type { Charge } from "./charges.ts"
import { SharedDelay } from "./SharedDelay.ts"

type Entry = readonly [name: string, usedUntil: number, writtenAt?: number]

interface Storage {
  readonly read: Effect.Effect<string | undefined>
  /** Compare-and-set: returns `false` without writing if the stored value is no longer `before`. */
  replace(before: string | undefined, text: string): Effect.Effect<boolean>
}

/**
 * A snapshot of the shared limits. Times are epoch milliseconds on the clock of whichever process is furthest ahead.
 */
interface Usage {
  readonly text: string | undefined
  readonly now: number
  readonly usedUntil: Map<string, number>
}

/** When each limit is free again: as a reservation stored it, and counting only the calls that then started. */
export interface ReservationUsage {
  readonly reservedUntil: ReadonlyMap<string, number>
  readonly usedUntil: Map<string, number>
}

/**
 * Extra time that we add when we store a `Retry-After` delay. Suppose ten calls get a 429 within a few milliseconds.
 * The first call stores its delay plus this margin. The other nine find a later end time already stored, so they skip
 * the journal write.
 */
const closingMarginMillis = 100

export class RateNote {
  private readonly storage: Storage
  /** The time that the waiting calls have lost to the journal. */
  readonly delay: SharedDelay
  /** How far this process's clock is behind the clock of the process that is furthest ahead. */
  private skewMillis = 0
  /**
   * The limits that this process has paused because of a `Retry-After` response, by name. Keeping them in memory makes
   * a pause apply immediately, even if the journal write is slow or interrupted.
   */
  private readonly closed = new Map<string, { readonly reopensAt: number; readonly usedUntil: number }>()

  private constructor(storage: Storage, delay: SharedDelay = new SharedDelay()) {
    this.delay = delay
    this.storage = storage
  }

  static inJournal(journal: Journal, service: string): RateNote {
    const name = rateNoteName(service)
    const read = Effect.suspend(() => journal.note(name))
    const delay = new SharedDelay()
    const holdingUpCalls = <A>(operation: Effect.Effect<A>): Effect.Effect<A> =>
      Clock.clockWith((clock) => delay.hold(new TimedWork(clock, undefined), offTheClock(operation)))
    const storage: Storage = {
      // Yield before reading, so that calls which arrive together get their start times in a single journal write.
      read: Effect.andThen(Effect.yieldNow, holdingUpCalls(retryWhileUnavailable(journal, name, read))),
      replace: (before, text) => {
        const replace = Effect.suspend(() => journal.replaceNote(name, before, text))
        // If the write fails, wait for the journal to recover, and then return `false`. The start times in `text` are
        // out of date by then, so the caller must compute new ones.
        return holdingUpCalls(
          Effect.catch(replace, (error) => Effect.as(retryAfterFailure(journal, name, replace, error, {}), false))
        )
      }
    }
    return new RateNote(storage, delay)
  }

  /**
   * Keeps the rate limits in memory. Reads and writes are synchronous for the sake of tests. Otherwise, a test could
   * advance its `TestClock` while a call is still reading. The call would then start sleeping too late, and never wake
   * up.
   */
  static inMemory(): RateNote {
    let stored: string | undefined
    return new RateNote({
      read: Effect.sync(() => stored),
      replace: (before, text) =>
        Effect.sync(() => {
          if (stored !== before) return false
          stored = text
          return true
        })
    })
  }

  private readonly readStored: Effect.Effect<Usage> = Effect.gen({ self: this }, function* () {
    const text = yield* this.storage.read
    const localNow = yield* Clock.currentTimeMillis
    const entries: ReadonlyArray<Entry> = JSON.parse(text ?? "[]")
    this.skewMillis = Math.max(this.skewMillis, (entries[0]?.[2] ?? localNow) - localNow)
    return { text, now: localNow + this.skewMillis, usedUntil: new Map(entries.map(([name, until]) => [name, until])) }
  })

  /**
   * Reads the limits, and frees whatever the caller's last reservation left unused. That is safe only if nobody has
   * reserved the limit since, because later start times are already fixed.
   */
  read({ reservedUntil, usedUntil: actual }: ReservationUsage): Effect.Effect<Usage> {
    return Effect.map(this.readStored, (usage) => {
      for (const [name, until] of reservedUntil)
        if (usage.usedUntil.get(name) === until) usage.usedUntil.set(name, actual.get(name) ?? usage.now)
      for (const [name, { reopensAt, usedUntil }] of this.closed) {
        if (reopensAt <= usage.now) this.closed.delete(name)
        else usage.usedUntil.set(name, Math.max(usage.usedUntil.get(name) ?? 0, usedUntil))
      }
      return usage
    })
  }

  /**
   * Writes back a modified snapshot of the limits. Returns the stored JSON, or `undefined` if the record has changed
   * since the snapshot was read.
   */
  write({ now, text: before, usedUntil }: Usage): Effect.Effect<string | undefined> {
    const current = [...usedUntil].filter(([, until]) => until > now)
    const text = JSON.stringify(current.map((entry, index): Entry => (index === 0 ? [...entry, now] : entry)))
    return Effect.map(this.storage.replace(before, text), (isWritten) => (isWritten ? text : undefined))
  }

  toLocalTime(time: number): number {
    return time - this.skewMillis
  }

  /**
   * Pauses all calls under the given limit for `millis` milliseconds. Calls that other processes have already scheduled
   * still start.
   */
  close({ burstMillis, name }: Charge, millis: number): Effect.Effect<void> {
    return Effect.gen({ self: this }, function* () {
      const reopensAt = (yield* Clock.currentTimeMillis) + this.skewMillis + millis
      // A call may start up to `burstMillis` before `usedUntil`. Add `burstMillis`, so that no call starts before
      // `reopensAt`.
      const usedUntil = reopensAt + burstMillis
      if (reopensAt > (this.closed.get(name)?.reopensAt ?? 0)) this.closed.set(name, { reopensAt, usedUntil })
      while (true) {
        const usage = yield* this.readStored
        if ((usage.usedUntil.get(name) ?? 0) >= usedUntil) return
        usage.usedUntil.set(name, usedUntil + closingMarginMillis)
        if ((yield* this.write(usage)) !== undefined) return
      }
    })
  }

  /** Whether a `Retry-After` delay is still in effect for a call at the time `at`. */
  isClosed(charges: () => ReadonlyArray<Charge>, at: number): boolean {
    return this.closed.size > 0 && charges().some(({ name }) => at < (this.closed.get(name)?.reopensAt ?? 0))
  }
}
