/**
 * Constraints for type parameters that hold state or event names. They keep an editor's "find references" and "rename"
 * working.
 *
 * An editor links `to.Paid` to the key `Paid` in `.places({ ... })` only if the constraint is a `keyof` type. However,
 * a state declared with `.state("Paid")` has no such key, so the constraints also accept any other string.
 */
import type { AnyDefinition, DefinitionTypes } from "./Table.ts"

export type AnyPlaceKey<D extends AnyDefinition> = keyof WithAnyKey<D[typeof DefinitionTypes]["written"]["places"]>

export type AnyEventKey<D extends AnyDefinition> = keyof WithAnyKey<D[typeof DefinitionTypes]["written"]["events"]>

// The condition is always true. Without it, the compiler would expand `keyof WithAnyKey<...>` into a union, and editors
// could no longer find the keys' declarations.
type WithAnyKey<Written> = Written extends unknown ? Written & Readonly<Record<PropertyKey, unknown>> : never
