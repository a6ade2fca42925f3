/** Utility types that extract a workflow's errors and services. */
import type { AnyDefinition, ServiceOf } from "../types/Table.ts"
import type { Workflow } from "./Implementation.ts"

/** The errors that a workflow's runs can fail with. */
export type Error<W> = W extends Workflow<infer _D, infer E, infer _R> ? E : never

/** The services that a workflow's runs need. */
export type Services<W> = W extends Workflow<infer _D, infer _E, infer R> ? R : never

/** The Effect service that gives access to the runs of a definition or workflow. */
export type RunsOf<W> = W extends AnyDefinition
  ? ServiceOf<W>
  : W extends Workflow<infer D, infer _E, infer _R>
    ? ServiceOf<D>
    : never
