/**
 * Declares typed accessors for the JSON records that Sluice stores by name. An "entry" belongs to one run and is stored
 * alongside its store values. A "note" is stored in the journal separately from any run.
 */
import { Clock, Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { Journal, LoadedRun } from "../journal/Journal.ts"

/** A run's encoded store values and Sluice's own records for that run, by name. */
export type Entries = Readonly<Record<string, string>>

export interface Entry<A> {
  read(cells: Entries): A
  /** Returns what to add to `Change.cells` in order to store `value`. */
  write(value: NonNullable<A>): Entries
}

const parseOr = <A>(text: string | undefined, defaultValue: A): A =>
  text === undefined ? defaultValue : JSON.parse(text)

/** Declares a per-run record. Reading it returns `defaultValue` if the run has never written it. */
export const declareEntry = <A>(name: string, defaultValue: NoInfer<A>): Entry<A> => ({
  read: (cells) => parseOr(cells[name], defaultValue),
  write: (value) => ({ [name]: JSON.stringify(value) })
})

export interface OwnEntry<Fields extends ReadonlyArray<unknown>> {
  read(run: Pick<LoadedRun, "cells" | "key">): Fields | readonly []
  write(run: number, ...fields: Fields): Entries
}

/**
 * Declares a per-run record that a fork does not inherit. The record starts with the run's key: run 7 stores
 * `[7, ...fields]`. A fork with key 9 gets a copy, but reads it as empty because the keys differ.
 */
export const declareOwnEntry = <Fields extends ReadonlyArray<unknown>>(name: string): OwnEntry<Fields> => {
  const entry = declareEntry<readonly [run: number, ...Fields] | undefined>(name, undefined)
  return {
    read: ({ cells, key }) => {
      const stored = entry.read(cells)
      if (stored === undefined) return []
      const [run, ...fields] = stored
      return run === key ? fields : []
    },
    write: (run, ...fields) => entry.write([run, ...fields])
  }
}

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
    const parse: Note<A>["parse"] = (text) => parseOr(text, defaultValue)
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
