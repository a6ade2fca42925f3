/** Records of functions. Their keys are tags of failures, signals, exits of a callee, targets, or branches. */
import type {
  BranchCompensationContext,
  CallContext,
  CatchContext,
  CompensationContext,
  SignalContext,
  Stay
} from "./Context.ts"
import type { Inherited, NameOf } from "./Name.ts"
import type { Misnamed, MisnamedProblem, NoProblem, Problem, Unchecked } from "./Problem.ts"
import type { Refused, Result, ResultProblem, Tagged, TagOf } from "./Result.ts"
import type { AnyDefinition, ExitName, Payload, SignalName, StateName, WorkflowName } from "./Table.ts"
import type { CheckedValue } from "./Value.ts"

/** Results of the functions of a record, as a union. `Refused` after an earlier type error in the record. */
export type CaseResult<Cases> = Cases[keyof Cases] extends infer F
  ? F extends (context: never) => infer Out
    ? unknown extends Out
      ? Refused
      : Out
    : never
  : never

/**
 * `unknown` for a function that returns a transition of `N` or an `Else`, a message for any other function.
 *
 * In a generic helper, the compiler does not know the function yet, and uses `never`. In a tuple, `never` passes as a function, too.
 */
type CheckedCase<D extends AnyDefinition, N extends string, F, Else = never> = [F] extends [
  (context: never) => infer Out
]
  ? unknown extends Out
    ? unknown
    : NoProblem<ResultProblem<D, N, Exclude<Result<Out>["value"], Else>>>
  : unknown

/** One function for each tag that can occur. */
export type CatchCases<D extends AnyDefinition, N extends StateName<D> | "*", E> = Misnamed<TagOf<E>> & {
  readonly [Tag in TagOf<E>]?: ((context: CatchContext<D, N, Tagged<E, Tag>>) => unknown) | Inherited<Tag>
}

/** `unknown` for each valid case. A message if the tag cannot occur, or the result is not a transition. */
export type CheckedCatchCases<D extends AnyDefinition, N extends string, E, Cases> = {
  readonly [Tag in keyof Cases]: NameOf<Tag> extends TagOf<E>
    ? CheckedCase<D, N, Cases[Tag]>
    : MisnamedProblem<
        Tag,
        readonly [`state '${N}' cannot fail with '${NameOf<Tag> & string}' here. Possible errors:`, TagOf<E>]
      >
}

/** Final values of the functions of a record. `any` after an earlier type error in the record. */
export type CaseValue<Cases> = [Refused] extends [CaseResult<Cases>] ? Unchecked : Result<CaseResult<Cases>>["value"]

/** One function for each signal that the state takes. */
export type SignalCases<D extends AnyDefinition, N extends StateName<D> | "*"> = Misnamed<SignalName<D>> & {
  readonly [S in SignalName<D>]?: ((context: SignalContext<D, N, S>) => unknown) | Inherited<S>
}

/** `unknown` for each valid case. A message if the signal is not declared, or the result is not a transition. */
export type CheckedSignalCases<D extends AnyDefinition, N extends string, Cases> = {
  readonly [S in keyof Cases]: NameOf<S> extends SignalName<D>
    ? CheckedCase<D, N, Cases[S], Stay>
    : MisnamedProblem<
        S,
        readonly [`'${NameOf<S> & string}' is not a signal of '${WorkflowName<D>}'. Its signals:`, SignalName<D>]
      >
}

/** One function for each exit of a called workflow. */
export type ExitCases<D extends AnyDefinition, N extends StateName<D>, Callee extends AnyDefinition> = Misnamed<
  ExitName<Callee>
> & {
  readonly [X in ExitName<Callee> as string extends X ? never : X]?: (
    context: CallContext<D, N, Payload<Callee, X>>
  ) => unknown
}

/** Functions that a record lacks. */
export type MissingExitCases<D extends AnyDefinition, N extends StateName<D>, Callee extends AnyDefinition, Cases> = {
  readonly [X in Exclude<ExitName<Callee>, keyof Cases>]: (context: CallContext<D, N, Payload<Callee, X>>) => unknown
}

/** `unknown` for each valid case. A message if the exit does not exist, or the result is not a transition. */
export type CheckedExitCases<D extends AnyDefinition, N extends string, Callee extends AnyDefinition, Cases> = {
  readonly [X in keyof Cases]: NameOf<X> extends ExitName<Callee>
    ? CheckedCase<D, N, Cases[X]>
    : MisnamedProblem<
        X,
        readonly [`'${NameOf<X> & string}' is not an exit of '${WorkflowName<Callee>}'. Its exits:`, ExitName<Callee>]
      >
}

/** Context of a state that calls a workflow. A branch has no `to`, so it cannot have functions for the exits of a call. */
export interface CallerContext {
  readonly to: unknown
}

/** One function for each exit of a called workflow, in the context of the calling state. */
export type ExitFunctions<Callee extends AnyDefinition, Context> = Misnamed<ExitName<Callee>> & {
  readonly [X in ExitName<Callee> as string extends X ? never : X]: (
    context: ExitContext<Callee, X, Context>
  ) => unknown
}

/** `unknown` for each function, a message if the exit does not exist. */
export type CheckedExitFunctions<Callee extends AnyDefinition, Cases> = {
  readonly [X in keyof Cases]: NameOf<X> extends ExitName<Callee>
    ? unknown
    : MisnamedProblem<
        X,
        readonly [`'${NameOf<X> & string}' is not an exit of '${WorkflowName<Callee>}'. Its exits:`, ExitName<Callee>]
      >
}

type ExitContext<Callee extends AnyDefinition, X extends ExitName<Callee>, Context> = Context & {
  /** The payload of the exit. */
  readonly result: Payload<Callee, X>
}

/** One function for each target that needs a compensation. */
export type CompensationCases<D extends AnyDefinition, Taken extends string> = Misnamed<Taken> & {
  readonly [T in Taken as string extends T ? never : T]?:
    | ((context: CompensationContext<D, T>) => unknown)
    | Inherited<T>
}

/** `unknown` for every target of the state, a message for every other name. */
export type CheckedCompensationCases<N extends string, Taken, Cases> = {
  readonly [T in keyof Cases]: NameOf<T> extends Taken
    ? CheckedUndo<N, T, Cases[T]>
    : MisnamedProblem<T, readonly [`state '${N}' never goes to '${NameOf<T> & string}'. Its targets:`, Taken]>
}

/** One function for each branch that needs a compensation. */
export type BranchCompensationCases<D extends AnyDefinition, N extends StateName<D>, Values> = Misnamed<
  keyof Values
> & {
  readonly [K in keyof Values]?: ((context: BranchCompensationContext<D, N, Values[K]>) => unknown) | Inherited<K>
}

/** `unknown` for every branch that has no compensation yet, a message for every other name. */
export type CheckedBranchCompensationCases<N extends string, Values, Cases, Compensated> = {
  readonly [K in keyof Cases]: K extends keyof Values
    ? K extends Compensated
      ? Problem<`state '${N}' compensates '${NameOf<K> & string}' twice`>
      : CheckedUndo<N, K, Cases[K]>
    : MisnamedProblem<K, readonly [`state '${N}' has no branch '${NameOf<K> & string}'. Its branches:`, keyof Values]>
}

/** `unknown` for every branch, a message for every other name. */
export type CheckedBranchNames<N extends string, Branches, Cases> = {
  readonly [K in keyof Cases]: K extends keyof Branches
    ? unknown
    : MisnamedProblem<K, readonly [`state '${N}' has no branch '${NameOf<K> & string}'. Its branches:`, keyof Branches]>
}

type CheckedUndo<N extends string, K, F> = [F] extends [(context: never) => infer Out]
  ? CheckedValue<`state '${N}': the compensation of '${NameOf<K> & string}'`, Out>
  : unknown
