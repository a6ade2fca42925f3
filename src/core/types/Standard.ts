/**
 * Standard Schemas in the types of a definition.
 *
 * A method of the builder infers `P` from a schema of Effect, and `S` from a Standard Schema. A condition on `P` itself would stay
 * undecided in a function that is generic in its schema.
 */
import type { Schema } from "effect"
import type { PayloadSchema, TagSchema } from "./Place.ts"
import type { Problem } from "./Problem.ts"
import type { CellRecord } from "./Store.ts"

/** Types that a Standard Schema reads and returns. */
interface StandardTypes<out Input = unknown> {
  readonly input: Input
  readonly output: unknown
}

/** Schema of Zod, Valibot, ArkType, or any other library that implements Standard Schema. */
export interface StandardSchema<out S = StandardTypes> {
  readonly "~standard": { readonly version: 1; readonly types?: S | undefined }
}

/** A Standard Schema within a definition. Payloads have the type of its output. */
export interface Standard<out Type, out Input> extends Schema.ConstraintCodec<Type, Input> {
  readonly "~input": Input
}

/** Parameter that takes a schema of either kind. */
export type GivenSchema<P, S> = unknown extends S ? P : StandardSchema<S>

/** Last parameters of an overload for Standard Schemas. For other schemas their number is wrong, so no error mentions this overload. */
export type IfStandard<S, Rest extends ReadonlyArray<unknown>> = unknown extends S ? [never, never, never] : Rest

/** Parameter that takes the schema of a tag. */
export type GivenTag<P, S> = unknown extends S
  ? P
  : S extends StandardTypes<string | number | boolean>
    ? StandardSchema<S>
    : Problem<"the schema of a tag must accept only strings, numbers or booleans">

/** Schema that the definition has for a `GivenSchema`. */
export type TakenSchema<P, S> = unknown extends S ? P : Preferred<P, S>

// If the argument is not a schema of Effect, `P` is its constraint. A schema that is of both kinds stays as it is.
type Preferred<P, S> = [TagSchema] extends [P] ? StandardOf<S> : P

/** Schema that the definition has for the types of a Standard Schema. */
export type StandardOf<S> = S extends StandardTypes ? Standard<S["output"], S["input"]> : never

/** Schema that the definition has for a schema in a record. */
export type Converted<P> = P extends PayloadSchema ? P : P extends StandardSchema<infer S> ? StandardOf<S> : never

/** Parameter that takes the keys of a store. If one key has a Standard Schema, `V` is inferred, and `Mixed` is the record. */
export type GivenCells<C, Mixed, V> = [V] extends [never]
  ? C
  : Mixed & Readonly<Record<string, CellRecord[string] | { readonly "~standard": { readonly version: V } }>>

/** Keys that the definition has for `GivenCells`. */
export type TakenCells<C, Mixed, V> = [V] extends [never]
  ? C
  : {
        readonly [K in keyof Mixed]: Mixed[K] extends CellRecord[string] ? Mixed[K] : Converted<Mixed[K]>
      } extends infer Taken extends CellRecord
    ? Taken
    : never

/** Names of the values in the input of a Standard Schema that JSON does not have, or `never`. */
type NotInJson<T, Depth extends ReadonlyArray<0> = []> = unknown extends T
  ? never
  : Depth["length"] extends 6
    ? never
    : T extends string | number | boolean | null | undefined
      ? never
      : T extends Date
        ? "a Date"
        : T extends bigint
          ? "a bigint"
          : T extends ReadonlyMap<unknown, unknown> | ReadonlySet<unknown>
            ? "a Map or a Set"
            : T extends ReadonlyArray<infer Item>
              ? Wanted<Item, [...Depth, 0]>
              : { [K in keyof T]-?: Wanted<T[K], [...Depth, 0]> }[keyof T]

// A schema that also accepts a string can read the stored form of a Date or a bigint.
type Wanted<T, Depth extends ReadonlyArray<0> = []> = NotInJson<string extends T ? Exclude<T, Date | bigint> : T, Depth>

/** Message for a Standard Schema that cannot read JSON, or `never`. */
export type InputProblem<What extends string, S> = S extends { readonly "~input": infer Input }
  ? `${What} whose schema wants ${Wanted<Input> & string}, which JSON does not have: convert a string, as z.codec(z.iso.datetime(), z.date(), ...) does; Zod 3 needs .transform, not z.coerce`
  : never
