/** Changes that a function of `once` makes to the store of its run. They take effect only with its transaction. */
import { Effect } from "effect"
import { identityOf } from "../../../core/base/sameValue.ts"
import { valuesOf } from "../../../core/graph/Store.ts"
import type { AnyStore } from "../../../core/types/Store.ts"
import type { Codecs } from "../../encoding/codecs.ts"

type Values = ReadonlyMap<string, unknown>

/** Whether a key of the store has another value than before. The store of a durable run gives copies, so these are compared as they are stored. */
export const isChanged = (codecs: Codecs, name: string, before: Values, now: Values): boolean => {
  const [one, other] = [before.get(name), now.get(name)]
  if (one === other) return false
  try {
    return codecs.cell(name).encode(one) !== codecs.cell(name).encode(other)
  } catch {
    return identityOf(one) !== identityOf(other)
  }
}

/** Takes back the changes of a function to the store, after its transaction was rolled back. */
export const restore = (store: AnyStore, before: Values, codecs: Codecs): Effect.Effect<void> =>
  Effect.gen(function* () {
    const values = yield* valuesOf(store)
    for (const name of values.keys()) if (!before.has(name)) yield* store.remove(name)
    for (const [name, value] of before) if (isChanged(codecs, name, before, values)) yield* store.set(name, value)
  })
