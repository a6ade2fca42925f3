/**
 * Values of a published definition whose successor has Standard Schemas. The file describes their input with schemas of Effect. So it has
 * `null` for `void`, a text for a Date, readonly lists, and `Json` for a part that it cannot describe.
 */
import type { Schema } from "effect"

interface Standard<Input = unknown> {
  readonly "~input": Input
}

/** Whether the schema `Now` takes the stored values of the schema `Before`, which have the type `Value`. */
export type ReadsStored<Now, Before, Value> = [Before] extends [Standard]
  ? false
  : [Now] extends [Standard<infer Input>]
    ? [Value] extends [Schema.Json]
      ? [Writable<Value, never>] extends [Widened<Input> | (undefined extends Input ? null : never)]
        ? true
        : false
      : false
    : false

/** Old value as a migration gets it. It has just been read, so it may be passed on to a Standard Schema, whose lists are not readonly. */
export type Passed<Value, Schemas> = [Extract<Schemas, Standard>] extends [never]
  ? Value
  : [Value] extends [Schema.Json]
    ? Writable<Value, Schema.MutableJson>
    : Value

/** A type without `readonly`. It has `Undescribed` for each part that may be any JSON. */
type Writable<T, Undescribed, Depth extends ReadonlyArray<0> = []> = Schema.Json extends T
  ? Undescribed
  : Depth["length"] extends 12
    ? T
    : T extends string | number | boolean | ((...args: never) => unknown)
      ? T
      : { -readonly [K in keyof T]: Writable<T[K], Undescribed, [...Depth, 0]> }

/** A type with `string` for each pattern, as the file has it. */
type Widened<T, Depth extends ReadonlyArray<0> = []> = Depth["length"] extends 12
  ? T
  : T extends string
    ? {} extends Record<T, 0>
      ? string
      : T
    : T extends object
      ? { [K in keyof T]: Widened<T[K], [...Depth, 0]> }
      : T
