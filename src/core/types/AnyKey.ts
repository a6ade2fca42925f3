/**
 * Type parameter constraints that keep "find references" and "rename" working for state and event names.
 *
 * An editor links a mapped type's keys to their declaration in `.places({ ... })` only if the constraint is a `keyof`.
 * These constraints also accept any string, because a name declared with `.state("Name")` is not an object key.
 */
import type { AnyDefinition, DefinitionTypes } from "./Table.ts"

export type AnyPlaceKey<D extends AnyDefinition> = keyof WithAnyKey<D[typeof DefinitionTypes]["written"]["places"]>

export type AnyEventKey<D extends AnyDefinition> = keyof WithAnyKey<D[typeof DefinitionTypes]["written"]["events"]>

// The condition is always true. Without it, the compiler would expand `keyof` into a union, and editors could no longer
// find the keys' declarations.
type WithAnyKey<Written> = Written extends unknown ? Written & Readonly<Record<PropertyKey, unknown>> : never
