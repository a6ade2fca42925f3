/**
 * Constraints for names that a mapped type turns into keys. They accept every text, because a name from `.state` is the key of no record.
 * They are written with `keyof`, so that an editor still finds and renames the names of `.places`.
 */
import type { AnyDefinition, DefinitionTypes } from "./Table.ts"

/** Name of a state or an exit. */
export type AnyPlaceKey<D extends AnyDefinition> = keyof WithAnyKey<D[typeof DefinitionTypes]["written"]["places"]>

/** Name of an event. */
export type AnyEventKey<D extends AnyDefinition> = keyof WithAnyKey<D[typeof DefinitionTypes]["written"]["events"]>

// The condition is always true. Without it, the compiler splits `keyof` into a union, and loses the declarations of the keys.
type WithAnyKey<Written> = Written extends unknown ? Written & Readonly<Record<PropertyKey, unknown>> : never
