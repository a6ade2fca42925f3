/** The types of values that the store has frozen. They mirror `graph/frozenValues.ts`. */

import type { Primitive } from "type-fest"

type Method = (...args: never) => unknown

/**
 * `T` with readonly objects and lists at every depth. Maps and Sets stay mutable, because each reader gets a copy. An
 * object with methods or private members keeps its type.
 */
export type Frozen<T> = unknown extends T
  ? T
  : T extends Primitive | Method
    ? T
    : T extends ReadonlyArray<infer Row>
      ? // Unlike a mapped type, `ReadonlyArray` is evaluated lazily, which a recursive type such as JSON needs.
        Array<Row> extends T
        ? ReadonlyArray<Frozen<Row>>
        : FrozenList<T>
      : T extends Map<infer K, infer V>
        ? Map<K, Frozen<V>>
        : T extends Set<infer Row>
          ? Set<Frozen<Row>>
          : [Extract<T[keyof T], Method>, { [K in keyof T]: T[K] }] extends [never, T]
            ? { readonly [K in keyof T]: Frozen<T[K]> }
            : T

/** A tuple, or a list with a brand. */
type FrozenList<T> = keyof T extends keyof Array<unknown> | `${number}` ? { readonly [K in keyof T]: Frozen<T[K]> } : T

/** Like `Frozen`, but a top-level list stays as mutable as its schema declares. */
export type FrozenRows<T> = unknown extends T
  ? T
  : T extends Array<infer Row>
    ? Array<Row> extends T
      ? Array<Frozen<Row>>
      : keyof T extends keyof Array<unknown> | `${number}`
        ? { [K in keyof T]: Frozen<T[K]> }
        : T
    : Frozen<T>
