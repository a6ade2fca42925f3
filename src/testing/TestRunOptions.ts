/** The options of `Testing.run`, some of which the test kit's other functions share. */
import type { DateTime, Duration } from "effect"
import type { IsEqual } from "type-fest"
import type { CheckedEach } from "../core/types/CheckedArgument.ts"
import type { StateKeys } from "../core/types/Keys.ts"
import type { Problem } from "../core/types/Problem.ts"
import type { RunOptions, StartingPoint, TimeLimit } from "../core/types/RunOptions.ts"
import type { CheckedStubs } from "../core/types/Stubs.ts"
import type { AnyDefinition, SignalName, SignalPayload, Tags, WorkflowName } from "../core/types/Table.ts"

/** Options for `Testing.run`. */
export interface TestRunOptions<D extends AnyDefinition, E, S, T extends TimeLimit> extends RunOptions<T> {
  /**
   * Stubs that replace the work of states, keyed by state name. Each is a function that takes the state's context and
   * makes the transition, an Effect that never succeeds, or the result of `stub`, `branches` or `items`. States without
   * a stub run their real handlers.
   */
  readonly stubs?: (CheckedEach<S, CheckedStubs<D, E, S>> & StateKeys<D>) | undefined
  /**
   * The entry state at which to start, with its payload, such as `{ Step: cursor }`. Default: the start state, with the
   * input.
   */
  readonly from?: EntryPoint<D> | undefined
  /** Signals to send to the run. Each has a time, `at`, which is measured from the start of the run. */
  readonly signals?: TimedSignals<D> | undefined
  /** Interrupts the run this long after it starts, or cancels it if it is durable. By default, the run is not interrupted. */
  readonly interruptAt?: Duration.Input | undefined
  /** How much virtual time may pass before the run is reported as stuck. Default: 30 days. */
  readonly limit?: Duration.Input | undefined
  /** The virtual date and time at which the run starts. Default: the beginning of 1970. */
  readonly startTime?: DateTime.DateTime.Input | undefined
  /**
   * How long to wait in real time before reporting that a run without a timer hangs. Default: one second while real
   * work is in progress, or a few milliseconds while the run waits only for signals and stubs.
   *
   * This option also limits how long the virtual clock pauses for a pending Promise. Virtual time then goes on without
   * the Promise. If you don't set the option, a Promise that is pending for a second fails the test.
   */
  readonly patience?: Duration.Input | undefined
}

/** A state at which a run may begin, with its payload, such as `{ Step: cursor }`. */
export type EntryPoint<D extends AnyDefinition> = StartingPoint<D>

/**
 * The signals to send in a test. If the definition declares no signals, this type is a compile-time error message
 * instead.
 */
export type TimedSignals<D extends AnyDefinition, Child extends AnyDefinition = never> = [
  SignalName<D> | Child
] extends [never]
  ? Problem<`'${WorkflowName<D>}' declares no signal`>
  : ReadonlyArray<TimedSignal<D> | ChildSignal<Child>>

/**
 * A signal to send in a test: when to send it (measured from the start of the run), its name, and its payload if it has
 * one. Of several signals with the same name and `id`, the run handles only the first.
 */
export type TimedSignal<D extends AnyDefinition> = {
  readonly [S in SignalName<D>]: SignalAt<S, SignalPayload<D, S>>
}[SignalName<D>]

type SignalAt<S, P> =
  IsEqual<P, void> extends true
    ? {
        readonly at: Duration.Input
        readonly signal: S
        readonly payload?: undefined
        readonly id?: string | undefined
        readonly to?: undefined
      }
    : {
        readonly at: Duration.Input
        readonly signal: S
        readonly payload: P
        readonly id?: string | undefined
        readonly to?: undefined
      }

/** A signal for the one unfinished run of `Child` that has these tags. */
type ChildSignal<Child extends AnyDefinition> = Child extends unknown
  ? {
      readonly [S in SignalName<Child>]: Omit<SignalAt<S, SignalPayload<Child, S>>, "to"> & {
        readonly to: {
          readonly workflow: Child
          readonly tags?: ([keyof Tags<Child>] extends [never] ? never : Partial<Tags<Child>>) | undefined
        }
      }
    }[SignalName<Child>]
  : never

/** The definitions that the entries of `signals` name in `to`. */
export type RecipientOf<Sent> = Sent extends { readonly to: { readonly workflow: infer Child extends AnyDefinition } }
  ? Child
  : never
