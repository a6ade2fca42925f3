/** The two places for a stored record with a name: an entry beside the store of a run, and a note of the journal. Both hold JSON. */
import { Clock, Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { Journal, LoadedRun } from "../journal/Journal.ts"

/** Texts of the store of a run and of the records beside it, by name. */
export type Entries = Readonly<Record<string, string>>

export interface Entry<A> {
  read(cells: Entries): A
  /** Returns the `cells` of a change that stores a value. */
  write(value: NonNullable<A>): Entries
}

const parseOr = <A>(text: string | undefined, absent: A): A => (text === undefined ? absent : JSON.parse(text))

/** Declares an entry. `absent` is its value in a run that has never written it. */
export const declareEntry = <A>(name: string, absent: NoInfer<A>): Entry<A> => ({
  read: (cells) => parseOr(cells[name], absent),
  write: (value) => ({ [name]: JSON.stringify(value) })
})

export interface OwnEntry<Fields extends ReadonlyArray<unknown>> {
  read(run: Pick<LoadedRun, "cells" | "key">): Fields | readonly []
  write(run: number, ...fields: Fields): Entries
}

/** Declares an entry that holds only for the run that has written it. Run 7 stores `[7, ...fields]`, and its fork 9 reads the copy as empty. */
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

/** Answer of a journal. */
export type Answer<A> = Effect.Effect<A, JournalUnavailable>

export interface Note<A> {
  readonly read: Answer<A>
  /** The stored text, for a comparison or for `replace`. */
  readonly text: Answer<string | undefined>
  parse(text: string | undefined): A
  write(value: NonNullable<A>): Answer<unknown>
  /** Writes a value if the note still has the text `before`. Returns whether it had. */
  replace(before: string | undefined, value: A): Answer<boolean>
  /** Writes the result of `change`, unless that is its argument, and returns it. If another process writes first, `change` is called again. */
  update(change: (value: A, now: number) => A | Answer<A>): Answer<A>
}

/** Declares a note for each owner, such as a workflow. `absent` is its value until it is written. */
export const declareNote =
  <A, Of extends ReadonlyArray<unknown> = [workflow: string]>(nameOf: (...owner: Of) => string, absent: A) =>
  (journal: Journal, ...owner: Of): Note<A> => {
    const name = nameOf(...owner)
    const text = Effect.suspend(() => journal.note(name))
    const parse: Note<A>["parse"] = (text) => parseOr(text, absent)
    const write: Note<A>["write"] = (value) => journal.note(name, JSON.stringify(value))
    const replace: Note<A>["replace"] = (before, value) => journal.replaceNote(name, before, JSON.stringify(value))
    const update: Note<A>["update"] = Effect.fnUntraced(function* (change) {
      while (true) {
        const stored = yield* text
        const before = parse(stored)
        const changed = change(before, yield* Clock.currentTimeMillis)
        // A stored value is JSON, and so no Effect.
        const after = Effect.isEffect(changed) ? yield* changed as Answer<A> : changed
        if (after === before || (yield* replace(stored, after))) return after
      }
    })
    return { read: Effect.map(text, parse), text, parse, write, replace, update }
  }
