/**
 * Types of migrations between two versions of a definition. Everything that does not match the new version requires a case. Other cases are
 * optional.
 */
import type { Effect } from "effect"
import type { GreaterThan } from "type-fest"
import type { AnyPlaceKey } from "./AnyKey.ts"
import type { CompensationContext } from "./Context.ts"
import type { StateKeys } from "./Keys.ts"
import type { NameOf } from "./Name.ts"
import type { CheckedOptions, Misnamed, MisnamedProblem, Problem } from "./Problem.ts"
import type { Passed, ReadsStored } from "./PublishedValue.ts"
import type { Cell, CellSchema, ValueIn } from "./Store.ts"
import type {
  AnyDefinition,
  Cells,
  DefinitionTypes,
  ExitName,
  Input,
  Payload,
  PayloadSchemaOf,
  SignalName,
  SignalPayload,
  StateName,
  TargetName,
  VersionOf,
  WorkflowName
} from "./Table.ts"
import type { To, Transition } from "./Transition.ts"

/** `unknown` for a later version of the same workflow, a message for every other definition. */
export type Successor<Old extends AnyDefinition, New extends AnyDefinition> =
  WorkflowName<New> extends WorkflowName<Old>
    ? GreaterThan<VersionOf<New>, VersionOf<Old>> extends true
      ? unknown
      : Problem<`a migration must go to a later version, not from ${VersionOf<Old>} to ${VersionOf<New>}`>
    : Problem<`both definitions need the same name, not '${WorkflowName<Old>}' and '${WorkflowName<New>}'`>

/** Cases of a migration as arguments. None are needed if everything fits, or if an earlier argument is an error. */
export type MigrationArguments<Old extends AnyDefinition, New extends AnyDefinition, Given> = {} extends (
  unknown extends Successor<Old, New>
    ? MigrationCases<Old, New>
    : {}
)
  ? readonly [cases?: Given & CheckedCases<Old, Given>]
  : readonly [cases: Given & CheckedCases<Old, Given>]

/** Cases of a migration. */
export type MigrationCases<Old extends AnyDefinition, New extends AnyDefinition> = Section<Old, New, "states"> &
  Section<Old, New, "cells"> &
  Section<Old, New, "signals"> &
  ([Misfit<"input", StartSchema<Old>, StartSchema<New>>] extends [never]
    ? Partial<InputCase<Old, New>>
    : InputCase<Old, New>) &
  UndoCases<Old, New>

/** `unknown` for cases of the old definition, a message for any other key. */
export type CheckedCases<Old extends AnyDefinition, Given> = CheckedOptions<
  Given,
  Record<"states" | "input" | "cells" | "signals" | "undo" | "undoBranches", unknown>
> & {
  readonly [Kind in keyof Given]: Kind extends "states" | "undo" | "undoBranches"
    ? {
        readonly [N in keyof Given[Kind]]: NameOf<N> extends StateName<Old>
          ? unknown
          : MisnamedProblem<N, `'${NameOf<N> & string}' is not a state`>
      } & StateKeys<Old>
    : unknown
}

/** Functions by name, for one section of the cases. A section is required if one of its functions is. */
type Section<
  Old extends AnyDefinition,
  New extends AnyDefinition,
  Kind extends keyof Converted<Old, New>,
  Changed = Unfit<Old, New>[Kind]
> = [Changed] extends [never]
  ? { readonly [K in Kind]?: Cases<Old, New, Kind, never> }
  : { readonly [K in Kind]: Cases<Old, New, Kind, Changed> }

/**
 * Functions of a section: required for changed names, optional for the others. Because of the mapped type, the compiler prints only the
 * name of this type, with the changed names.
 */
type Cases<Old extends AnyDefinition, New extends AnyDefinition, Kind extends keyof Converted<Old, New>, Changed> = {
  readonly [N in keyof Functions<Old, New, Kind, Changed>]: Functions<Old, New, Kind, Changed>[N]
}

type Functions<
  Old extends AnyDefinition,
  New extends AnyDefinition,
  Kind extends keyof Converted<Old, New>,
  Changed
> = Misnamed<keyof Converted<Old, New>[Kind]> & {
  readonly [N in Changed & keyof Converted<Old, New>[Kind]]: Converted<Old, New>[Kind][N]
} & {
  readonly [N in Exclude<keyof Converted<Old, New>[Kind], Changed>]?: Converted<Old, New>[Kind][N]
}

/** Conversions by name. Removed store keys and signals need none. */
interface Converted<Old extends AnyDefinition, New extends AnyDefinition> {
  readonly states: {
    readonly [N in StateName<Old>]: (
      context: ArrivalContext<New, Passed<Payload<Old, N>, PayloadSchemaOf<New, StateName<New> | ExitName<New>>>>
    ) => Arrival<New>
  }
  readonly cells: {
    readonly [K in keyof Cells<Old> & keyof Cells<New>]: (context: {
      readonly value: Passed<ValueIn<Cells<Old>, K>, KeySchema<Cells<New>[K]>>
    }) => ValueIn<Cells<New>, K>
  }
  readonly signals: {
    readonly [S in SignalName<Old> & SignalName<New>]: (context: {
      readonly payload: Passed<SignalPayload<Old, S>, SignalSchema<New, S>>
    }) => SignalPayload<New, S>
  }
}

/** Names of removed states, and names whose type does not match the new version. */
interface Unfit<Old extends AnyDefinition, New extends AnyDefinition> {
  readonly states: {
    [N in StateName<Old>]: N extends StateName<New> ? Misfit<N, PayloadSchemaOf<Old, N>, PayloadSchemaOf<New, N>> : N
  }[StateName<Old>]
  readonly cells: {
    [K in keyof Cells<Old> & keyof Cells<New>]: Misfit<K, KeySchema<Cells<Old>[K]>, KeySchema<Cells<New>[K]>>
  }[keyof Cells<Old> & keyof Cells<New>]
  readonly signals: {
    [S in SignalName<Old> & SignalName<New>]: Misfit<S, SignalSchema<Old, S>, SignalSchema<New, S>>
  }[SignalName<Old> & SignalName<New>]
}

/** `Name` if the values of one schema do not fit another one, or else `never`. */
type Misfit<Name, Before extends Typed, Now extends Typed> = [Before["Type"]] extends [Now["Type"]]
  ? never
  : ReadsStored<Now, Before, Before["Type"]> extends true
    ? never
    : Name

interface Typed {
  readonly Type: unknown
}

type StartSchema<D extends AnyDefinition> = PayloadSchemaOf<D, D[typeof DefinitionTypes]["start"]>

type SignalSchema<D extends AnyDefinition, S extends string> = D[typeof DefinitionTypes]["signals"][S]

type KeySchema<Key> = Key extends Cell<infer S extends CellSchema> ? S : Key extends Typed ? Key : never

/** Context of the function for a state. */
export interface ArrivalContext<New extends AnyDefinition, Payload> {
  /** The payload that the run has in the old state. */
  readonly payload: Payload
  /** The states and exits of the new definition: `to.State(payload)`. */
  readonly to: Arrivals<New, StateName<New> | ExitName<New>>
}

/** Functions that make a transition to any place. The transition takes effect at once. */
type Arrivals<New extends AnyDefinition, Names extends AnyPlaceKey<New>> = {
  readonly [N in Names]: (...payload: Parameters<To<New, N & string>>) => Transition<New, N & string>
}

type Arrival<New extends AnyDefinition> = {
  [N in StateName<New> | ExitName<New>]: Transition<New, N>
}[StateName<New> | ExitName<New>]

interface InputCase<Old extends AnyDefinition, New extends AnyDefinition> {
  readonly input: (context: { readonly input: Passed<Input<Old>, StartSchema<New>> }) => Input<New>
}

interface UndoCases<Old extends AnyDefinition, New extends AnyDefinition> {
  readonly undo?: Misnamed<StateName<Old>> & {
    readonly [N in StateName<Old>]?: (context: UndoContext<Old, New, N>) => Undoing
  }
  readonly undoBranches?: Misnamed<StateName<Old>> & {
    readonly [N in StateName<Old>]?: (context: BranchUndoContext<Old, New, N>) => Undoing
  }
}

type Undoing = Effect.Effect<unknown, unknown, unknown> | PromiseLike<unknown>

/** The services that the functions of a migration need. */
export type MigrationServices<Given> = {
  [Kind in keyof Given & ("undo" | "undoBranches")]: Given[Kind][keyof Given[Kind]] extends (
    context: never
  ) => infer Result
    ? Result extends Effect.Effect<unknown, unknown, infer R>
      ? unknown extends R
        ? never
        : R
      : never
    : never
}[keyof Given & ("undo" | "undoBranches")]

/** Context of the compensation for a step of an old state. It also has the target of the step. */
type UndoContext<Old extends AnyDefinition, New extends AnyDefinition, N extends StateName<Old>> = {
  [T in TargetName<Old, N>]: Omit<CompensationContext<New, never>, "payload"> & {
    readonly target: T
    readonly payload: Payload<Old, T>
  }
}[TargetName<Old, N>]

/** Context of the compensation for branches of an old state. */
interface BranchUndoContext<Old extends AnyDefinition, New extends AnyDefinition, N extends StateName<Old>>
  extends Omit<CompensationContext<New, never>, "payload"> {
  /** The payload of the state. */
  readonly payload: Payload<Old, N>
  /** The name of the branch, or the index of the item. */
  readonly branch: string
  /** Value of the branch, as it is stored. Only the old handler knew its schema. */
  readonly value: unknown
}
