/** Utility types that extract a workflow's errors and services. */
import type { AnyDefinition, ServiceOf } from "../types/Table.ts"
import type { Workflow } from "./Implementation.ts"

/** The errors that a workflow's runs can fail with. */
export type Error<W> = W extends Workflow<infer _D, infer E, infer _R> ? E : NotAWorkflow<W>

/** The services that a workflow's runs need. */
export type Services<W> = W extends Workflow<infer _D, infer _E, infer R> ? R : NotAWorkflow<W>

// The intersection is `never`, but the compiler prints the conflicting property's name when it rejects a value.
type NotAWorkflow<W> = W extends AnyDefinition ? Hint<true> & Hint<false> : never

type Hint<Value> = { readonly "this is a definition: pass the type of the workflow that .implement returns": Value }

/** The Effect service that gives access to the runs of a definition or workflow. */
export type RunsOf<W> = W extends AnyDefinition
  ? ServiceOf<W>
  : W extends Workflow<infer D, infer _E, infer _R>
    ? ServiceOf<D>
    : never
