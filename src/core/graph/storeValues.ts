/** The values behind a store, and how they are copied on their way in and out. */

import { Option, Result, Schema } from "effect"
import { deepCopy } from "../base/deepCopy.ts"

/** Stands for the value of a key that has none. */
export const absent: unique symbol = Symbol("absent")

/** What a store needs from the log of changes. It reads and writes stored values, which user code never gets to mutate. */
export interface StoreAccess {
  /** A branch must not build on a result, which may include a change of another branch that is taken back later. */
  readonly isBranch: boolean
  /** Returns the key's value, or `absent`. */
  peek(key: string): unknown
  /** Like `peek`, for a value that user code gets. */
  read(key: string): unknown
  /** Throws `StoreConflict` if this would erase a change that the function has not seen. */
  set(key: string, value: unknown): void
  /** Like `set`, but never conflicts, and accepts `absent`. */
  reset(key: string, value: unknown): void
  /** `replay` applies the same update to another value. */
  update(key: string, next: unknown, replay: (value: unknown) => unknown): void
  /**
   * Like `update`, for a caller that gets no result, so that the exact value need not be worked out first. Changes nothing
   * and returns false if the key is missing or `update` throws, because only the exact value can confirm that.
   */
  tryUpdateUnseen(key: string, update: (value: unknown) => unknown): boolean
  append(key: string, rows: ReadonlyArray<unknown>): void
}

/** Copies one store key's values on their way in and out, so that user code never holds a stored value that it can mutate. */
export interface ValueCopier {
  /** Returns the copy that the store holds. `previous` is the stored value that it replaces. */
  keep(value: unknown, previous?: unknown): unknown
  read(stored: unknown): unknown
}

export type CopierOf = (key: string) => ValueCopier

/** The data behind a store. A key without a value is absent. */
export interface Values {
  has(key: string): boolean
  get(key: string): unknown
  set(key: string, value: unknown): unknown
  delete(key: string): unknown
}

/** Copies a store key's initial value, so that no two runs share the same object. */
export const copyInitialValue = ({ initial }: { readonly initial: unknown }): unknown => copyWithInstances(initial)

export const copyWithInstances = (value: unknown): unknown => deepCopy(value, copyOfInstance)

/**
 * Rebuilds Options and `Schema.Class` instances. Other class instances cannot be copied safely, and are returned as
 * they are.
 */
const copyOfInstance = (value: object): unknown => {
  if (Option.isOption(value)) return Option.map(value, copyWithInstances)
  const { constructor } = value
  if (!Schema.isSchema(constructor)) return value
  const copy = Result.try(() => Reflect.construct(constructor, [copyWithInstances({ ...value })]))
  return Result.getOrElse(copy, () => value)
}

export const getValue = (values: Values, key: string): unknown => {
  const value = values.get(key)
  return value !== undefined || values.has(key) ? value : absent
}

export const putValue = (values: Values, key: string, value: unknown): void =>
  void (value === absent ? values.delete(key) : values.set(key, value))
