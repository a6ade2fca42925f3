/**
 * Types for arbitraries of scenarios. They come from the workflow, or from a handler. A handler also knows the failures that its own
 * policies catch.
 */
import type { InMemory } from "./Place.ts"
import type { Stub } from "./Stubs.ts"
import type {
  AnyDefinition,
  DeclaredTarget,
  DefinitionTypes,
  PayloadSchemaOf,
  SignalName,
  StateName,
  WorkflowName
} from "./Table.ts"

/** Places whose payloads are in a scenario: the start state, and the targets of the states. */
export type ReachedName<D extends AnyDefinition> =
  | D[typeof DefinitionTypes]["start"]
  | Extract<DeclaredTarget<D, StateName<D>>, string>

/** Payloads that have neither a schema nor a given arbitrary. It is an interface for the same reason as `Result`. */
export interface MissingArbitraries<D extends AnyDefinition, Payloads extends string, Signals extends string> {
  /** Messages for these payloads, or `never`. */
  readonly problem:
    | NoArbitrary<"payload", Exclude<WithoutSchema<D, ReachedName<D>>, Payloads>>
    | NoArbitrary<"signal", Exclude<SignalWithoutSchema<D, SignalName<D>>, Signals>>
}

type NoArbitrary<What extends "payload" | "signal", N extends string> = N extends string
  ? `the payload of '${N}' has no schema: add an arbitrary for '${N}' to the option '${What}s'`
  : never

type WithoutSchema<D extends AnyDefinition, N extends string> = N extends string
  ? PayloadSchemaOf<D, N> extends InMemory<unknown>
    ? N
    : never
  : never

type SignalWithoutSchema<D extends AnyDefinition, S extends string> = S extends string
  ? D[typeof DefinitionTypes]["signals"][S] extends InMemory<unknown>
    ? S
    : never
  : never

/** Stubs for the states of a run. */
export type ScenarioStubs<D extends AnyDefinition> = { readonly [N in StateName<D>]?: Stub<D, N, never> }

/** Key for the types of a failure. */
declare const FailureTypes: unique symbol

/** Failures that the work of state `N` of the definition `D` can have. */
export interface Failing<out D extends AnyDefinition, out N extends string> {
  readonly [FailureTypes]: { readonly workflow: WorkflowName<D>; readonly state: N }
}
