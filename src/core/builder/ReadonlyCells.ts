import type { Primitive } from "type-fest"
import type { Standard } from "../types/Standard.ts"
import type { Cell } from "../types/Store.ts"

/**
 * Makes a durable definition's store values readonly, because mutating a value after reading it would silently lose the
 * change. Only Standard Schemas need this, as Effect's schema types are already readonly.
 */
export type ReadonlyCells<Cells> = {
  readonly [K in keyof Cells]: Cells[K] extends Cell<Standard<infer T, infer Input>>
    ? Cell<Standard<ReadonlyFields<T>, Input>>
    : Cells[K] extends Standard<infer T, infer Input>
      ? Standard<ReadonlyFields<T>, Input>
      : Cells[K]
}

/**
 * `T` with deeply readonly properties. Arrays, Dates, Maps and classes keep their types, so the value stays assignable
 * to `T`. The conditions are non-distributive, because a generic `T` could otherwise not be written to the store.
 */
export type ReadonlyFields<T, Depth extends ReadonlyArray<0> = []> = Depth["length"] extends 6
  ? T
  : [T] extends [Primitive]
    ? T
    : [T] extends [ReadonlyArray<unknown> | Primitive]
      ? { [K in keyof T]: ReadonlyFields<T[K], [...Depth, 0]> }
      : [T] extends [Readonly<Record<string, unknown>> | Primitive]
        ? { readonly [K in keyof T]: ReadonlyFields<T[K], [...Depth, 0]> }
        : T
