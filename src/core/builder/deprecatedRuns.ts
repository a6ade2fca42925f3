/** The deprecated `runFrom` and `forkFrom`, implemented with the `from` option that replaced them. */
import type { Effect, Scope } from "effect"
import type { Enforce, NeedsJournal } from "../types/internal/DurableRules.ts"
import type { OnePlace } from "../types/OneName.ts"
import type { RunIdInUseOf, RunOptions, RunTimeoutOf, StringId, TimeLimit } from "../types/RunOptions.ts"
import type { AnyDefinition, EntryName, Input, Outcome, Payload } from "../types/Table.ts"
import type { RunHandle } from "./RunHandle.ts"

export interface DeprecatedRuns<D extends AnyDefinition, out E, out R> {
  /**
   * Like `run`, but starts in the state `entry` with the given payload. This is a new run, so the skipped steps are
   * never undone.
   *
   * @deprecated Write `run(input, { from: { Step: payload } })`.
   */
  readonly runFrom: <
    const N extends EntryName<D>,
    const T extends TimeLimit = undefined,
    const I extends StringId = undefined
  >(
    this: Enforce<NeedsJournal<D>>,
    entry: N,
    payload: Payload<D, N> & OnePlace<D, N>,
    input: Input<D>,
    options?: RunOptions<T, I>
  ) => Effect.Effect<Outcome<D>, E | RunTimeoutOf<T> | RunIdInUseOf<I>, R>

  /**
   * Like `fork`, but starts the background run in the state `entry` with the given payload.
   *
   * @deprecated Write `fork(input, { from: { Step: payload } })`.
   */
  readonly forkFrom: <
    const N extends EntryName<D>,
    const T extends TimeLimit = undefined,
    const I extends StringId = undefined
  >(
    this: Enforce<NeedsJournal<D>>,
    entry: N,
    payload: Payload<D, N> & OnePlace<D, N>,
    input: Input<D>,
    options?: RunOptions<T, I>
  ) => Effect.Effect<RunHandle<D, E | RunTimeoutOf<T> | RunIdInUseOf<I>>, never, R | Scope.Scope>
}

interface Runnable {
  readonly run: (input: unknown, options: object) => unknown
  readonly fork: (input: unknown, options: object) => unknown
}

export const makeDeprecatedRunMethods = ({
  fork,
  run
}: Runnable): Readonly<Record<"runFrom" | "forkFrom", RunFromEntry>> => ({
  runFrom: (entry, payload, input, options) => run(input, { ...options, from: { [entry]: payload } }),
  forkFrom: (entry, payload, input, options) => fork(input, { ...options, from: { [entry]: payload } })
})

type RunFromEntry = (entry: string, payload: unknown, input: unknown, options?: RunOptions) => unknown
