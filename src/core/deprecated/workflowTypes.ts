/**
 * Older names of types in `Workflow`.
 *
 * Editors strike out `Workflow.X` in a program only if `X` is declared again. All files of older names do so. Generic type
 * aliases are only exported again. The compiler infers their arguments from the alias itself, and a second one would hide it.
 */
import type { Duration } from "effect"
import type * as Types from "../../types.ts"
import type { AnyDefinition } from "../types/Table.ts"

/** @deprecated Write `import type { BranchCompensationContext } from "sluice/types"`. */
export type BranchCompensationContext<
  D extends AnyDefinition,
  N extends Types.StateName<D>,
  A
> = Types.BranchCompensationContext<D, N, A>
/** @deprecated Write `import type { BranchContext } from "sluice/types"`. */
export type BranchContext<D extends AnyDefinition, N extends Types.AnyState<D>> = Types.BranchContext<D, N>
/** @deprecated Write `import type { Builder } from "sluice/types"`. */
export type Builder<
  Name extends string,
  States extends string,
  Exits extends string,
  Places extends Types.Place,
  Cells extends Types.CellRecord,
  Failures,
  Extras extends Types.Extra
> = Types.Builder<Name, States, Exits, Places, Cells, Failures, Extras>
/** @deprecated Write `import type { CallContext } from "sluice/types"`. */
export type CallContext<D extends AnyDefinition, N extends Types.StateName<D>, Result> = Types.CallContext<D, N, Result>
/** @deprecated Write `import type { CatchContext } from "sluice/types"`. */
export type CatchContext<D extends AnyDefinition, N extends Types.AnyState<D>, E> = Types.CatchContext<D, N, E>
/** @deprecated Write `import type { Cell } from "sluice/types"`. */
export type Cell<S extends Types.CellSchema> = Types.Cell<S>
/** @deprecated Write `import type { CompensationContext } from "sluice/types"`. */
export type CompensationContext<D extends AnyDefinition, Target extends string> = Types.CompensationContext<D, Target>
/** @deprecated Write `import type { Definition } from "sluice/types"`. */
export type Definition<
  Name extends string,
  Places extends Types.Place,
  Start extends string,
  Entries extends string,
  Cells extends Types.CellRecord,
  Failures,
  Extras extends Types.Extra
> = Types.Definition<Name, Places, Start, Entries, Cells, Failures, Extras>
/** @deprecated Write `import type { DefinitionOptions } from "sluice/types"`. */
export type DefinitionOptions<V extends number> = Types.DefinitionOptions<V>
/** @deprecated Write `import type { Exit } from "sluice/types"`. */
export type Exit<Name extends string, Payload> = Types.Exit<Name, Payload>
/** @deprecated Write `import type { ExitOptions } from "sluice/types"`. */
export type ExitOptions = Types.ExitOptions
/** @deprecated Write `import type { FailureContext } from "sluice/types"`. */
export type FailureContext = Types.FailureContext
/** @deprecated Write `import type { Fallback } from "sluice/types"`. */
export type Fallback<Targets extends string> = Types.Fallback<Targets>
/** @deprecated Write `import type { InMemory } from "sluice/types"`. */
export type InMemory<T> = Types.InMemory<T>
/** @deprecated Write `import type { ItemCompensationContext } from "sluice/types"`. */
export type ItemCompensationContext<
  D extends AnyDefinition,
  N extends Types.StateName<D>,
  Item,
  A
> = Types.ItemCompensationContext<D, N, Item, A>
/** @deprecated Write `import type { ItemContext } from "sluice/types"`. */
export type ItemContext<D extends AnyDefinition, N extends Types.StateName<D>, Item> = Types.ItemContext<D, N, Item>
/** @deprecated Write `import type { JoinContext } from "sluice/types"`. */
export type JoinContext<D extends AnyDefinition, N extends Types.AnyState<D>, Results> = Types.JoinContext<
  D,
  N,
  Results
>
/** @deprecated Write `import type { OwnEvent } from "sluice/types"`. */
export type OwnEvent<Name extends string, Payload> = Types.OwnEvent<Name, Payload>
/** @deprecated Write `import type { Pending } from "sluice/types"`. */
export type Pending = Types.Pending
/** @deprecated Write `import type { PollContext } from "sluice/types"`. */
export type PollContext<D extends AnyDefinition, N extends Types.StateName<D>> = Types.PollContext<D, N>
/** @deprecated Write `import type { RunInfo } from "sluice/types"`. */
export type RunInfo = Types.RunInfo
/** @deprecated Write `import type { RunOptions } from "sluice/types"`. */
export type RunOptions<Timeout = Duration.Input | undefined, Id = string | undefined> = Types.RunOptions<Timeout, Id>
/** @deprecated Write `import type { SendOptions } from "sluice/types"`. */
export type SendOptions<Id = string | undefined> = Types.SendOptions<Id>
/** @deprecated Write `import type { Signal } from "sluice/types"`. */
export type Signal<Name extends string, Payload, Reply = never> = Types.Signal<Name, Payload, Reply>
/** @deprecated Write `import type { StartOptions } from "sluice/types"`. */
export type StartOptions<
  D extends AnyDefinition,
  Timeout = Duration.Input | undefined,
  Id = string | undefined
> = Types.StartOptions<D, Timeout, Id>
/** @deprecated Write `import type { State } from "sluice/types"`. */
export type State<Name extends string, Payload, Targets extends string> = Types.State<Name, Payload, Targets>
/** @deprecated Write `import type { Stay } from "sluice/types"`. */
export type Stay = Types.Stay
/** @deprecated Write `import type { StayFor } from "sluice/types"`. */
export type StayFor = Types.StayFor
/** @deprecated Write `import type { StepOptions } from "sluice/types"`. */
export type StepOptions<Input> = Types.StepOptions<Input>
/** @deprecated Write `import type { Store } from "sluice/types"`. */
export type Store<Cells> = Types.Store<Cells>
/** @deprecated Write `import type { Tag } from "sluice/types"`. */
export type Tag<Name extends string, Schema> = Types.Tag<Name, Schema>
/** @deprecated Write `import type { TimeContext } from "sluice/types"`. */
export type TimeContext<D extends AnyDefinition, N extends Types.AnyState<D>> = Types.TimeContext<D, N>
/** @deprecated Write `import type { Transition } from "sluice/types"`. */
export type Transition<D extends AnyDefinition, Target extends string> = Types.Transition<D, Target>
/** @deprecated Write `import type { UndoRunInfo } from "sluice/types"`. */
export type UndoRunInfo = Types.UndoRunInfo
/** @deprecated Write `import type { UnfinishedContext } from "sluice/types"`. */
export type UnfinishedContext<D extends AnyDefinition, N extends Types.AnyState<D>> = Types.UnfinishedContext<D, N>
/** @deprecated Write `import type { UnfinishedItemContext } from "sluice/types"`. */
export type UnfinishedItemContext<
  D extends AnyDefinition,
  N extends Types.StateName<D>,
  Item
> = Types.UnfinishedItemContext<D, N, Item>
/** @deprecated Write `import type { Version } from "sluice/types"`. */
export type Version<V extends number> = Types.Version<V>
/** @deprecated Write `import type { WorkflowOptions } from "sluice/types"`. */
export type WorkflowOptions<
  D extends AnyDefinition,
  E,
  Taken extends string,
  E2,
  R2,
  Except extends string
> = Types.WorkflowOptions<D, E, Taken, E2, R2, Except>
/** @deprecated Write `import type { Written } from "sluice/types"`. */
export type Written<Kind extends "places" | "signals" | "events", T> = Types.Written<Kind, T>

export type {
  /** @deprecated Write `import type { Emit } from "sluice/types"`. */
  Emit,
  /** @deprecated Write `import type { EntryName } from "sluice/types"`. */
  EntryName,
  /** @deprecated Write `import type { ExitName } from "sluice/types"`. */
  ExitName,
  /** @deprecated Write `import type { SignalName } from "sluice/types"`. */
  SignalName,
  /** @deprecated Write `import type { SignalPayload } from "sluice/types"`. */
  SignalPayload,
  /** @deprecated Write `import type { SignalReply } from "sluice/types"`. */
  SignalReply,
  /** @deprecated Write `import type { StartingPoint } from "sluice/types"`. */
  StartingPoint,
  /** @deprecated Write `import type { StateName } from "sluice/types"`. */
  StateName,
  /** @deprecated Write `import type { Step } from "sluice/types"`. */
  Step,
  /** @deprecated Write `import type { TargetName } from "sluice/types"`. */
  TargetName,
  /** @deprecated Write `import type { Targets } from "sluice/types"`. */
  Targets,
  /** @deprecated Write `import type { To } from "sluice/types"`. */
  To,
  /** @deprecated Write `import type { Transitions } from "sluice/types"`. */
  Transitions
} from "../../types.ts"
