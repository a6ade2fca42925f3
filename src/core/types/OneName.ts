/**
 * Keeps calls like `signal(name, payload)` type-safe when `name` is a union such as `"A" | "B"`. Without these checks,
 * the payload of `A` could be sent with the name `B`.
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
 * Rejects a union of `Names` whose payloads differ. For names with payloads `A` and `B`, pass `A | B` as `Any`, and
 * `((payload: A) => void) | ((payload: B) => void)` as `Takes`.
 */
export type OneName<Names, Any, Takes> = [Fine<Differing<Any, Takes>>] extends [never]
  ? Problem<readonly ["these names have different payloads: pass one name, not a union", Names]>
  : unknown

// Detects whether several names have different payload types. `Takes` is a union with one function per payload type,
// and `Any` is the union of those types. Every function accepts `Any` only if the types are all the same.
type Differing<Any, Takes> = [Takes] extends [(payload: Any) => void] ? never : "differing"
