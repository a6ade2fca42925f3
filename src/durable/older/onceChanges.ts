/**
 * Up to 0.12.0, the function of `Durable.once` could change the store. The upgraded handler makes that change after `once`
 * instead, so the recorded values are not replayed.
 *
 * But if the step failed after `once` had committed, 0.12.0 also wrote the change to the journal. The next attempt would
 * then add to a total for the second time, so it first takes the old change back.
 */
import { Effect, Option, Record } from "effect"
import { tryOr } from "../../core/base/tryOr.ts"
import type { AnyStore } from "../../core/types/Store.ts"
import type { Codecs } from "../encoding/codecs.ts"
import type { RecordedResult } from "../journal/entryValues.ts"
import { readChanges } from "../records/once.ts"

/** Restores each key that still has the value which the function gave it. */
export const takeBackOnceChanges = (
  { before = {}, stored }: RecordedResult,
  store: AnyStore,
  codecs: Codecs
): Effect.Effect<void> =>
  Effect.forEach(
    Record.toEntries(before),
    Effect.fnUntraced(function* ([key, json]) {
      const codec = tryOr(() => codecs.storeEntry(key), undefined)
      if (codec === undefined || stored === undefined) return
      const current = yield* store.getOption(key)
      const isChanged = () =>
        Option.getOrNull(Option.map(current, codec.encodeLenient)) === readChanges(stored.cells)[key]
      const restore = () => (json === null ? store.remove(key) : store.set(key, codec.decode(json)))
      yield* tryOr(() => (isChanged() ? restore() : Effect.void), Effect.void)
    }),
    { discard: true }
  )
