/** Options for the start of a run, and their effects on its type. */
import type { Duration } from "effect"
import type { RunIdInUse, RunTimeout } from "../base/Errors.ts"
import type { AnyPlaceKey } from "./AnyKey.ts"
import type { AnyDefinition, EntryName, ExitName, Payload, StateName } from "./Table.ts"

/**
 * Type of the option `timeout` of a run. It includes `Uncalled`, which no value has. A generic function that is not called needs this type,
 * as in `ReturnType<typeof workflow.run>`.
 */
export type TimeLimit = Duration.Input | undefined | Uncalled

/** Key of the type `Uncalled`. No value has it. */
export declare const Uncalled: unique symbol

/** Type in place of the options of a call that is not made. */
export type Uncalled = typeof Uncalled

/** Options of a run. */
export interface RunOptions<Timeout = Duration.Input | undefined, Id = string | undefined> {
  /**
   * Id of the run. Default: a UUID of version 7.
   *
   * With an id of your own, a run can fail with `RunIdInUse`. Another run of the workflow in progress has the id then. For durable runs, a
   * second start with the same id and input returns the result of the first run.
   */
  readonly id?: Id | undefined
  /**
   * Timeout of the run, zero or more. After it, the run is interrupted, rolled back, and fails with `RunTimeout`. A run
   * with a timeout that is NaN or less than zero dies with `InvalidLimit`. Default: none.
   */
  readonly timeout?: Timeout | undefined
  /** Timeout of a rollback, whatever its cause: zero or more, as `timeout`. Default: none. */
  readonly compensationTimeout?: Duration.Input | undefined
}

/** The failure that the option `timeout` adds to a run. */
export type RunTimeoutOf<Timeout> = Uncalled extends Timeout ? never : Timeout extends undefined ? never : RunTimeout

/** Type of the option `id` of a run. For a value of another type, the error of the compiler contains this name. */
export type StringId = string | undefined | Uncalled

/** The failure that the option `id` adds to a run. */
export type RunIdInUseOf<Id> = Uncalled extends Id ? never : Id extends undefined ? never : RunIdInUse

/** Options of a run of one definition. */
export interface StartOptions<D extends AnyDefinition, Timeout = Duration.Input | undefined, Id = string | undefined>
  extends RunOptions<Timeout, Id> {
  /**
   * Entry at which the run starts, with its payload: `{ Step: cursor }`. Default: the start state, with the input.
   *
   * It is a new run, which has no earlier steps to undo.
   */
  readonly from?: StartingPoint<D> | undefined
}

/** One entry of a definition, with its payload. */
export type StartingPoint<D extends AnyDefinition> = OneState<D, EntryName<D>>

/** One of several states, as a key with its payload. */
export type OneState<D extends AnyDefinition, Names extends StateName<D> | ExitName<D>> = {
  readonly [N in Names]: Payloads<D, N> & { readonly [K in Exclude<Names, N>]?: never }
}[Names]

/** Payloads by state. */
export type Payloads<D extends AnyDefinition, Names extends AnyPlaceKey<D>> = {
  readonly [N in Names]: Payload<D, N & string>
}

/** Options of a signal. */
export interface SendOptions<Id = string | undefined> {
  /**
   * Idempotency key: a run takes signals with the same name and key once, however often they are sent. With a key, sending can
   * fail with `JournalUnavailable`, because it is safe to send the signal again.
   */
  readonly id?: Id | undefined
}
