import type { Primitive } from "type-fest"
import type { Standard } from "../types/Standard.ts"
import type { Cell } from "../types/Store.ts"

/**
 * The store of a durable definition. Assigning to a property of a value that was read can silently lose data, so the values of Standard
 * Schemas get readonly properties. Effect's schemas have them already.
 */
export type ReadonlyCells<Cells> = {
  readonly [K in keyof Cells]: Cells[K] extends Cell<Standard<infer T, infer Input>>
    ? Cell<Standard<ReadonlyFields<T>, Input>>
    : Cells[K] extends Standard<infer T, infer Input>
      ? Standard<ReadonlyFields<T>, Input>
      : Cells[K]
}

/**
 * `T` with readonly properties. Arrays, Dates, Maps and classes keep their types, so the value can be passed wherever `T` can. The conditions
 * are not distributive, because a generic `T` could otherwise not be written to the store.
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
