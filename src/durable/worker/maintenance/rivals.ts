/**
 * Handlers that execute a workflow at the same time, as they do during a deploy. A killed process cannot say that it has ended. So while
 * there are several, each notes that it is still there.
 */
import { Clock, Effect, Record } from "effect"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import type { Journal } from "../../journal/Journal.ts"
import { rivalsName } from "../../journal/names.ts"

/** Time between two signs of life, in milliseconds. */
export const attendEvery = 60_000

const goneAfter = 5 * attendEvery

/** Time of the last sign of life, by the text of the handlers. */
type Rivals = Readonly<Record<string, number>>

const update = Effect.fnUntraced(function* (
  journal: Journal,
  workflow: string,
  change: (rivals: Rivals, now: number) => Rivals
): Effect.fn.Return<ReadonlyArray<string>, JournalUnavailable> {
  while (true) {
    const kept = yield* journal.note(rivalsName(workflow))
    const now = yield* Clock.currentTimeMillis
    const before: Rivals = JSON.parse(kept ?? "{}")
    const next = change(before, now)
    if (next === before) return []
    if (yield* journal.replaceNote(rivalsName(workflow), kept, JSON.stringify(next)))
      return Object.keys(Record.filter(next, (seen) => now - seen >= goneAfter))
  }
})

export const noteRivals = (
  journal: Journal,
  workflow: string,
  one: string,
  other: string
): Effect.Effect<unknown, JournalUnavailable> =>
  update(journal, workflow, (rivals, now) => ({ ...rivals, [one]: now, [other]: now }))

/** Gives a sign of life if there are other handlers, and returns those that are gone. Handlers that were alone have had to give none. */
export const attend = (
  journal: Journal,
  workflow: string,
  own: string
): Effect.Effect<ReadonlyArray<string>, JournalUnavailable> =>
  update(journal, workflow, (rivals, now) => {
    if (Object.keys(rivals).every((text) => text === own)) return rivals
    return { ...(own in rivals ? rivals : Record.map(rivals, () => now)), [own]: now }
  })

export const forgetRivals = (
  journal: Journal,
  workflow: string,
  gone: ReadonlyArray<string>
): Effect.Effect<unknown, JournalUnavailable> =>
  update(journal, workflow, (rivals, now) =>
    Record.filter(rivals, (seen, text) => !gone.includes(text) || now - seen < goneAfter)
  )
