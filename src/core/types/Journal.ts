/** Schemas for the values of branches in a journal. */
import type { Schema } from "effect"
import type { Inherited, NameOf } from "./Name.ts"
import type { MisnamedProblem, Problem } from "./Problem.ts"
import type { Converted, InputProblem, StandardSchema } from "./Standard.ts"
import type { Fine } from "./Value.ts"

/** Schema of a value in a journal. It needs no service. */
export type JournalSchema = Schema.ConstraintCodec<unknown, unknown>

/** Schemas of the branches whose values a journal stores. */
export type BranchSchemas<Values> = { readonly [K in keyof Values]?: JournalSchema | StandardSchema | Inherited<K> } & {
  readonly [key: string]: unknown
}

/** `unknown` for each schema that accepts the value of its branch, a message for any other schema or name. */
export type CheckedBranchSchemas<N extends string, Values, Schemas> = {
  readonly [K in keyof Schemas]: K extends keyof Values
    ? CheckedSchema<`branch '${NameOf<K> & string}'`, Values[K], Schemas[K]>
    : MisnamedProblem<K, readonly [`state '${N}' has no branch '${NameOf<K> & string}'. Its branches:`, keyof Values]>
}

/** `unknown` for a schema that accepts a value, a message for any other. */
export type CheckedSchema<What extends string, A, S> = [Fine<Misfit<What, A, S>>] extends [never]
  ? Problem<Misfit<What, A, S>>
  : unknown

// A value that is not a schema has an error of its own.
type Misfit<What extends string, A, S> = S extends { readonly Type: infer T }
  ? Mismatch<What, A, T>
  : S extends StandardSchema
    ? Mismatch<What, A, Converted<S>["Type"]> | InputProblem<`${What} has a value`, Converted<S>>
    : never

type Mismatch<What extends string, A, T> = [A] extends [T] ? never : `this schema does not match the value of ${What}`
