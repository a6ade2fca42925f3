/**
 * The journal note through which all processes share the limits of one service. It stores the time until which each limit is used up:
 *
 *     [["1x9f2k", 1700000000450, 1700000000000], ["8c01mq", 1700000060000]]
 *
 * The third number of the first entry is the time of writing. It lets every process adopt the fastest clock that it has seen. Otherwise
 * a process whose clock runs ahead would store times that the others must wait for, and so take every turn. Version 0.3 omits and ignores
 * that number.
 */
import { Clock, Effect } from "effect"
import type { Journal } from "../durable/journal/Journal.ts"
import { retryAfterFailure, retryWhileUnavailable } from "../durable/journal/retryWhileUnavailable.ts"
import { rateNoteName } from "../durable/journal/storedNames.ts"
import type { Charge } from "./charges.ts"

type Entry = readonly [name: string, usedUntil: number, writtenAt?: number]

interface Storage {
  readonly read: Effect.Effect<string | undefined>
  /** Returns `false`, and writes nothing, if the note is no longer `before`. */
  replace(before: string | undefined, text: string): Effect.Effect<boolean>
}

/** The result of one read. Its times are on the fastest clock, in milliseconds since the epoch. */
interface Usage {
  readonly text: string | undefined
  readonly now: number
  readonly usedUntil: Map<string, number>
}

/** A limit closes for this much longer than the service asked, so that calls which are rejected together need only one write. */
const closingMarginMillis = 100

export class RateNote {
  private readonly storage: Storage
  /** How far the fastest clock is ahead of this process's clock. */
  private skewMillis = 0
  /** The limits that this process has closed. They apply here immediately, even if the journal is slow or the write is interrupted. */
  private readonly closed = new Map<string, { readonly reopensAt: number; readonly usedUntil: number }>()

  private constructor(storage: Storage) {
    this.storage = storage
  }

  static inJournal(journal: Journal, service: string): RateNote {
    const name = rateNoteName(service)
    const read = Effect.suspend(() => journal.note(name))
    return new RateNote({
      // Yielding lets calls that arrive together share one reservation, and so one write.
      read: Effect.andThen(Effect.yieldNow, retryWhileUnavailable(journal, name, read)),
      replace: (before, text) => {
        const replace = Effect.suspend(() => journal.replaceNote(name, before, text))
        // A reservation that had to wait out an outage is stale, so it counts as a conflict.
        return Effect.catch(replace, (error) => Effect.as(retryAfterFailure(journal, name, replace, error, {}), false))
      }
    })
  }

  /** This note never yields. If it did, a test could advance its `TestClock` before the first call has begun to sleep. */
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

  readonly read: Effect.Effect<Usage> = Effect.map(this.readStored, (usage) => {
    for (const [name, { reopensAt, usedUntil }] of this.closed) {
      if (reopensAt <= usage.now) this.closed.delete(name)
      else usage.usedUntil.set(name, Math.max(usage.usedUntil.get(name) ?? 0, usedUntil))
    }
    return usage
  })

  /** Stores a usage that the caller has changed. Returns the new text, or `undefined` if someone else has written since it was read. */
  write({ now, text: before, usedUntil }: Usage): Effect.Effect<string | undefined> {
    const current = [...usedUntil].filter(([, until]) => until > now)
    const text = JSON.stringify(current.map((entry, index): Entry => (index === 0 ? [...entry, now] : entry)))
    return Effect.map(this.storage.replace(before, text), (isWritten) => (isWritten ? text : undefined))
  }

  toLocalTime(time: number): number {
    return time - this.skewMillis
  }

  /** Lets no call under a limit start for a while. Other processes still use the turns that they have already reserved. */
  close({ burstMillis, name }: Charge, millis: number): Effect.Effect<void> {
    return Effect.gen({ self: this }, function* () {
      const reopensAt = (yield* Clock.currentTimeMillis) + this.skewMillis + millis
      // A call may start `burstMillis` before its limit is free.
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

  /** Whether this process has closed one of a call's limits after reserving a turn for it. */
  isClosed(charges: () => ReadonlyArray<Charge>, at: number): boolean {
    return this.closed.size > 0 && charges().some(({ name }) => at < (this.closed.get(name)?.reopensAt ?? 0))
  }
}
