/**
 * Names as keys of the records that declare them. A mapped type over such keys keeps their declarations, so that an editor can find and
 * rename the names. A name that was declared as a text has no such key, and is accepted, too.
 */
import type { AnyDefinition, DefinitionTypes, ExitName, OwnEventName, SignalName, StateName } from "./Table.ts"

type Written<D extends AnyDefinition> = D[typeof DefinitionTypes]["written"]

/** Name of a state or an exit. */
export type PlaceKey<D extends AnyDefinition> = keyof Written<D>["places"] | StateName<D> | ExitName<D>

/** Name of an event. */
export type EventKey<D extends AnyDefinition> = keyof Written<D>["events"] | OwnEventName<D>

/** Keys of a record with an entry for each state. The type accepts every record. */
export type StateKeys<D extends AnyDefinition> = KeysOf<D, "places", StateName<D>>

/** As `StateKeys`, for exits. */
export type ExitKeys<D extends AnyDefinition> = KeysOf<D, "places", ExitName<D>>

/** As `StateKeys`, for some targets. */
export type TargetKeys<D extends AnyDefinition, Names extends string> = KeysOf<D, "places", Names>

/** As `StateKeys`, for signals. */
export type SignalKeys<D extends AnyDefinition> = KeysOf<D, "signals", SignalName<D>>

// A definition without records has no keys. `unknown` keeps the type out of messages.
type KeysOf<D extends AnyDefinition, Kind extends keyof Written<D>, Names extends keyof Written<D>[Kind]> = [
  keyof Written<D>[Kind]
] extends [never]
  ? unknown
  : Keys<D, Kind, Names>

// This alias is necessary: a mapped type within a conditional type loses the declarations of its keys.
type Keys<D extends AnyDefinition, Kind extends keyof Written<D>, Names extends keyof Written<D>[Kind]> = {
  readonly [N in Names]?: unknown
}
