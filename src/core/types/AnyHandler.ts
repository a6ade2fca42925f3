/** The base type of all handlers, such as tasks, waits and joins. */
import type { AnyDefinition } from "./Table.ts"

/**
 * The key of the property that carries a handler's type arguments. The actual symbol is created in
 * `builder/Handler.ts`.
 */
export declare const HandlerTypes: unique symbol

/** The type of the `HandlerTypes` symbol. */
export type HandlerTypes = typeof HandlerTypes

/**
 * A handler for state `N` of definition `D`. It can transition to the targets in `Taken`, can fail with `E`, and
 * requires the services `R`.
 */
export interface Handler<out D extends AnyDefinition, out N extends string, out Taken extends string, out E, out R> {
  readonly [HandlerTypes]: {
    readonly definition: D
    readonly state: N
    readonly taken: Taken
    readonly error: E
    readonly services: R
  }
}

/** A handler for any state of any definition. */
export type AnyHandler = Handler<AnyDefinition, string, string, unknown, unknown>
