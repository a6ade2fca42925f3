/** Store of a run in memory. */
import { Effect, Option } from "effect"
import { StoreKeyMissing } from "../base/Errors.ts"
import type { AnyStore, Cell, CellRecord, CellSchema } from "../types/Store.ts"

// Declaration files of earlier releases name these types by this file.
export type * from "../types/Store.ts"

/** Whether a store key has an initial value. */
export const isCell = (cell: CellRecord[string]): cell is Cell<CellSchema> => "_tag" in cell && cell._tag === "Cell"

/** Returns the schema of the value of a store key. */
export const schemaOf = (cell: CellRecord[string]): CellSchema => (isCell(cell) ? cell.schema : cell)

/** Returns the present values of a store, without empty keys. */
export const valuesOf = (store: AnyStore): Effect.Effect<ReadonlyMap<string, unknown>> =>
  Effect.gen(function* () {
    const values = new Map<string, unknown>()
    for (const name of yield* store.keys) values.set(name, Option.getOrUndefined(yield* store.getOption(name)))
    return values
  })

/**
 * Returns a store that also makes every change in `other`. The functions of `update` and `modify` are called for both stores. The result
 * comes from the first store.
 */
export const mirrored = (store: AnyStore, other: AnyStore): AnyStore => ({
  ...store,
  set: (key, value) => Effect.andThen(other.set(key, value), store.set(key, value)),
  update: (key, f) => Effect.andThen(Effect.ignore(other.update(key, f)), store.update(key, f)),
  modify: (key, f) => Effect.andThen(Effect.ignore(other.modify(key, f)), store.modify(key, f)),
  append: (key, ...items) => Effect.andThen(other.append(key, ...items), store.append(key, ...items)),
  remove: (key) => Effect.andThen(other.remove(key), store.remove(key)),
  clear: Effect.andThen(other.clear, store.clear)
})

/** Makes the store of a run from the keys of its definition. `kept` has the values from before a restart. */
export const makeStore = (cells: CellRecord, kept?: Map<string, unknown>): AnyStore => {
  const initialValues = () =>
    Object.entries(cells).flatMap(
      ([key, cell]): Array<[string, unknown]> => (isCell(cell) ? [[key, cell.initial]] : [])
    )
  const initial: ReadonlyMap<string, unknown> = new Map(initialValues())
  const values = kept ?? new Map(initial)
  const modify = <B>(key: string, f: (value: unknown) => readonly [B, unknown]): Effect.Effect<B, StoreKeyMissing> =>
    Effect.suspend(() => {
      if (!values.has(key)) return Effect.fail(new StoreKeyMissing({ key }))
      const [result, value] = f(values.get(key))
      values.set(key, value)
      return Effect.succeed(result)
    })
  return {
    get: (key) =>
      Effect.suspend(() =>
        values.has(key) ? Effect.succeed(values.get(key)) : Effect.fail(new StoreKeyMissing({ key }))
      ),
    getOption: (key) => Effect.sync(() => (values.has(key) ? Option.some(values.get(key)) : Option.none())),
    set: (key, value) => Effect.sync(() => void values.set(key, value)),
    update: (key, f) =>
      modify(key, (value) => {
        const next = f(value)
        return [next, next]
      }),
    modify,
    append: (key, ...items) =>
      Effect.sync(() => {
        const list = values.get(key)
        values.set(key, Array.isArray(list) ? [...list, ...items] : items)
      }),
    remove: (key) =>
      Effect.sync(() => {
        if (initial.has(key)) values.set(key, initial.get(key))
        else values.delete(key)
      }),
    has: (key) => Effect.sync(() => values.has(key)),
    keys: Effect.sync(() => Object.keys(cells).filter((key) => values.has(key))),
    clear: Effect.sync(() => {
      values.clear()
      for (const [key, value] of initial) values.set(key, value)
    })
  }
}
