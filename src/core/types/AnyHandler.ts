/** Types that every handler value has, whatever its kind. */
import type { AnyDefinition } from "./Table.ts"

/** Key for the types of a handler. `handler/Handler` has the symbol itself. */
export declare const HandlerTypes: unique symbol

/** Type of the key `HandlerTypes`. */
export type HandlerTypes = typeof HandlerTypes

/** A handler of state `N` of the definition `D`. It goes to the places `Taken`, fails with `E` and needs the services `R`. */
export interface Handler<out D extends AnyDefinition, out N extends string, out Taken extends string, out E, out R> {
  readonly [HandlerTypes]: {
    readonly definition: D
    readonly state: N
    readonly taken: Taken
    readonly error: E
    readonly services: R
  }
}

/** Any handler of any definition. */
export type AnyHandler = Handler<AnyDefinition, string, string, unknown, unknown>
