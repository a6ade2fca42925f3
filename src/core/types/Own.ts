/** Work inside the policies of a handler: a single piece, branches, or items. */
import type { Effect } from "effect"
import type { JoinTimeout, StateTimeout } from "../base/Errors.ts"

/** Key for the type of the work inside the policies of a handler. No value has it. */
export declare const OwnTypes: unique symbol

/** A single piece of work, which fails with `E` before any policy. */
export interface OwnWork<out E> {
  readonly timeout: StateTimeout
  readonly work: Effect.Effect<unknown, E>
}

/** A branch of a split. */
export interface OwnBranch<out Name, out A, out E> {
  readonly timeout: JoinTimeout
  readonly branch: Name
  readonly work: Effect.Effect<A, E>
}

/** Items of a forEach, and the work for each of them. */
export interface OwnItems<out Item, out A, out E> {
  readonly timeout: JoinTimeout
  readonly item: Item
  readonly work: Effect.Effect<A, E>
}

/** Value of the work for each item, before any policy. */
export type ValueOf<Own> = Own extends OwnItems<unknown, infer A, unknown> ? A : never

/** Failure of `.timeout`, by the kind of its work. */
export type TimeoutOf<Own> = Own extends { readonly timeout: infer T } ? T : never
