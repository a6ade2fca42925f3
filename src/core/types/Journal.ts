/** Schemas for the values of branches in a journal. */
import type { Schema } from "effect"
import type { Inherited, NameOf } from "./Name.ts"
import type { MisnamedProblem, Problem } from "./Problem.ts"
import type { Fine } from "./Value.ts"

/** Schema of a value in a journal. It needs no service. */
export type JournalSchema = Schema.ConstraintCodec<unknown, unknown>

/** Schemas of the branches whose values a journal stores. */
export type BranchSchemas<Values> = { readonly [K in keyof Values]?: JournalSchema | Inherited<K> } & {
  readonly [key: string]: unknown
}

/** `unknown` for each schema that accepts the value of its branch, a message for any other schema or name. */
export type CheckedBranchSchemas<N extends string, Values, Schemas> = {
  readonly [K in keyof Schemas]: K extends keyof Values
    ? CheckedSchema<`branch '${NameOf<K> & string}'`, Values[K], Schemas[K]>
    : MisnamedProblem<K, readonly [`state '${N}' has no branch '${NameOf<K> & string}'. Its branches:`, keyof Values]>
}

/** `unknown` for a schema that accepts a value, a message for any other. */
export type CheckedSchema<What extends string, A, S> = [Fine<Misfit<A, S>>] extends [never]
  ? Problem<`this schema does not match the value of ${What}`>
  : unknown

// A value that is not a schema has an error of its own.
type Misfit<A, S> = S extends { readonly Type: infer T } ? ([A] extends [T] ? never : "misfit") : never
