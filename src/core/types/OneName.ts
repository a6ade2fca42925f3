/**
 * Checks of names that come with a payload. A union of names is valid only if all of them take the same payload. Otherwise, the payload of
 * one name would be accepted for another.
 */
import type { Problem } from "./Problem.ts"
import type { AnyDefinition, Payload, SignalPayload } from "./Table.ts"
import type { Fine } from "./Value.ts"

/** `unknown` for a state or an exit, a message for several whose payloads differ. */
export type OnePlace<D extends AnyDefinition, N extends string> = OneName<
  N,
  Payload<D, N>,
  N extends string ? (payload: Payload<D, N>) => void : never
>

/** `unknown` for a signal, a message for several whose payloads differ. */
export type OneSignal<D extends AnyDefinition, S extends string> = OneName<
  S,
  SignalPayload<D, S>,
  S extends string ? (payload: SignalPayload<D, S>) => void : never
>

/** `unknown` if each function in `Takes` accepts every payload in `Any`, otherwise a message. */
export type OneName<Names, Any, Takes> = [Fine<Differing<Any, Takes>>] extends [never]
  ? Problem<readonly ["these names have different payloads: pass one name, not a union", Names]>
  : unknown

// A union of functions accepts only what each of them accepts: the intersection of their payloads.
type Differing<Any, Takes> = [Takes] extends [(payload: Any) => void] ? never : "differing"
