/** Declares typed accessors for "notes": JSON records that the journal stores by name, separately from any run. */
import { Clock, Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { Journal } from "../journal/Journal.ts"

export type JournalEffect<A> = Effect.Effect<A, JournalUnavailable>

export interface Note<A> {
  readonly read: JournalEffect<A>
  /** Reads the record's raw JSON, to compare it or to pass it to `replace`. */
  readonly text: JournalEffect<string | undefined>
  parse(text: string | undefined): A
  write(value: NonNullable<A>): JournalEffect<unknown>
  /** Compare-and-set: writes `value` only if the stored JSON still equals `before`. Returns whether it did. */
  replace(before: string | undefined, value: A): JournalEffect<boolean>
  /**
   * Atomically applies `change` to the stored value, and returns the new value. Nothing is written if `change` returns
   * its argument. If another process writes first, `change` is called again.
   */
  update(change: (value: A, now: number) => A | JournalEffect<A>): JournalEffect<A>
}

/**
 * Declares a JSON record that is stored outside any run, usually once per workflow. `nameOf` builds the record's name.
 * Reading returns `defaultValue` until the record is first written.
 */
export const declareNote =
  <A, Of extends ReadonlyArray<unknown> = [workflow: string]>(nameOf: (...owner: Of) => string, defaultValue: A) =>
  (journal: Journal, ...owner: Of): Note<A> => {
    const name = nameOf(...owner)
    const text = Effect.suspend(() => journal.note(name))
    const parse: Note<A>["parse"] = (text) => (text === undefined ? defaultValue : JSON.parse(text))
    const write: Note<A>["write"] = (value) => journal.note(name, JSON.stringify(value))
    const replace: Note<A>["replace"] = (before, value) => journal.replaceNote(name, before, JSON.stringify(value))
    const update: Note<A>["update"] = Effect.fnUntraced(function* (change) {
      while (true) {
        const stored = yield* text
        const before = parse(stored)
        const changed = change(before, yield* Clock.currentTimeMillis)
        // The cast is safe because stored values are plain JSON, so any Effect here must be the `JournalEffect<A>` that
        // `change` may return.
        const after = Effect.isEffect(changed) ? yield* changed as JournalEffect<A> : changed
        if (after === before || (yield* replace(stored, after))) return after
      }
    })
    return { read: Effect.map(text, parse), text, parse, write, replace, update }
  }
