import type { Primitive } from "type-fest"
import type { Standard } from "../types/Standard.ts"
import type { Cell } from "../types/Store.ts"

/**
 * Makes the store values of a durable definition readonly, because mutating a value in place would not save the change.
 * Only Standard Schemas, such as Zod's, need this. Effect schemas already have readonly types.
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
 * to `T`. We write `[T]` so that the conditions do not distribute over unions. If they did, generic code could not
 * write a `T` to the store.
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
