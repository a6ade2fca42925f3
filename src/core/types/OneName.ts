/**
 * Keeps calls like `signal(name, payload)` sound when `name` is a union. Unless all its members take the same payload,
 * one name's payload would be accepted for another.
 */
import type { Problem } from "./Problem.ts"
import type { AnyDefinition, Payload, SignalPayload } from "./Table.ts"
import type { Fine } from "./Value.ts"

/** Rejects a union of state or exit names whose payloads differ. */
export type OnePlace<D extends AnyDefinition, N extends string> = OneName<
  N,
  Payload<D, N>,
  N extends string ? (payload: Payload<D, N>) => void : never
>

/** Rejects a union of signal names whose payloads differ. */
export type OneSignal<D extends AnyDefinition, S extends string> = OneName<
  S,
  SignalPayload<D, S>,
  S extends string ? (payload: SignalPayload<D, S>) => void : never
>

/**
 * Rejects a union of `Names` whose payloads differ. `Any` is the union of their payloads, and `Takes` is a union with
 * one function per name, which takes that name's payload.
 */
export type OneName<Names, Any, Takes> = [Fine<Differing<Any, Takes>>] extends [never]
  ? Problem<readonly ["these names have different payloads: pass one name, not a union", Names]>
  : unknown

// A union of functions only accepts the intersection of their parameters, so it accepts every payload in `Any` only if
// they are all alike.
type Differing<Any, Takes> = [Takes] extends [(payload: Any) => void] ? never : "differing"
