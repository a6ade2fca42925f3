/**
 * Types for generating random test scenarios with fast-check. A generated failure must normally be one of the
 * workflow's errors. To generate an error that a handler catches itself, users pass that handler to `failing`.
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

/** The states and exits that a scenario needs payloads for: the start state, and every target. */
export type ReachedName<D extends AnyDefinition> =
  D[typeof DefinitionTypes]["start"] | Extract<DeclaredTarget<D, StateName<D>>, string>

/**
 * Reports the payloads for which no test data can be generated, because the user gave neither a schema nor a fast-check
 * arbitrary. This is an interface so that compile errors show the messages instead of an alias name.
 */
export interface MissingArbitraries<D extends AnyDefinition, Payloads extends string, Signals extends string> {
  /** An error message for each payload that cannot be generated, or `never`. */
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

/** The stubs that a generated scenario uses, by state name. */
export type ScenarioStubs<D extends AnyDefinition> = { readonly [N in StateName<D>]?: Stub<D, N, never> }

declare const FailureTypes: unique symbol

/** An opaque generator of failures for state `N` of definition `D`. */
export interface Failing<out D extends AnyDefinition, out N extends string> {
  readonly [FailureTypes]: { readonly workflow: WorkflowName<D>; readonly state: N }
}
