/**
 * Deprecated aliases in the `Workflow` namespace, for types that have moved to `sluice/types`.
 *
 * Most are declared as new aliases, because editors do not strike out a deprecated re-export. Generic type aliases are
 * the exception, and are re-exported. Wrapping them in a second alias would stop the compiler from inferring their type
 * arguments.
 */
import type { Duration } from "effect"
import type * as BuilderTypes from "../builder/Builder.ts"
import type * as DefinitionTypes from "../builder/Definition.ts"
import type * as ImplementationTypes from "../builder/Implementation.ts"
import type * as FailurePositionTypes from "../engine/run/failureLocation.ts"
import type * as ContextTypes from "../types/Context.ts"
import type * as PlaceTypes from "../types/Place.ts"
import type * as RunOptionsTypes from "../types/RunOptions.ts"
import type * as StoreTypes from "../types/Store.ts"
import type * as TableTypes from "../types/Table.ts"
import type { AnyDefinition } from "../types/Table.ts"
import type * as TransitionTypes from "../types/Transition.ts"

/** @deprecated Write `import type { BranchCompensationContext } from "sluice/types"`. */
export type BranchCompensationContext<
  D extends AnyDefinition,
  N extends TableTypes.StateName<D>,
  A
> = ContextTypes.BranchCompensationContext<D, N, A>
/** @deprecated Write `import type { BranchContext } from "sluice/types"`. */
export type BranchContext<D extends AnyDefinition, N extends ContextTypes.AnyState<D>> = ContextTypes.BranchContext<
  D,
  N
>
/** @deprecated Write `import type { Builder } from "sluice/types"`. */
export type Builder<
  Name extends string,
  States extends string,
  Exits extends string,
  Places extends PlaceTypes.Place,
  Cells extends StoreTypes.CellRecord,
  Failures,
  Extras extends PlaceTypes.Extra
> = BuilderTypes.Builder<Name, States, Exits, Places, Cells, Failures, Extras>
/** @deprecated Write `import type { CallContext } from "sluice/types"`. */
export type CallContext<D extends AnyDefinition, N extends TableTypes.StateName<D>, Result> = ContextTypes.CallContext<
  D,
  N,
  Result
>
/** @deprecated Write `import type { CatchContext } from "sluice/types"`. */
export type CatchContext<D extends AnyDefinition, N extends ContextTypes.AnyState<D>, E> = ContextTypes.CatchContext<
  D,
  N,
  E
>
/** @deprecated Write `import type { Cell } from "sluice/types"`. */
export type Cell<S extends StoreTypes.CellSchema> = StoreTypes.Cell<S>
/** @deprecated Write `import type { CompensationContext } from "sluice/types"`. */
export type CompensationContext<D extends AnyDefinition, Target extends string> = ContextTypes.CompensationContext<
  D,
  Target
>
/** @deprecated Write `import type { Definition } from "sluice/types"`. */
export type Definition<
  Name extends string,
  Places extends PlaceTypes.Place,
  Start extends string,
  Entries extends string,
  Cells extends StoreTypes.CellRecord,
  Failures,
  Extras extends PlaceTypes.Extra
> = DefinitionTypes.Definition<Name, Places, Start, Entries, Cells, Failures, Extras>
/** @deprecated Write `import type { DefinitionOptions } from "sluice/types"`. */
export type DefinitionOptions<V extends number> = BuilderTypes.DefinitionOptions<V>
/** @deprecated Write `import type { Exit } from "sluice/types"`. */
export type Exit<Name extends string, Payload> = PlaceTypes.Exit<Name, Payload>
/** @deprecated Write `import type { ExitOptions } from "sluice/types"`. */
export type ExitOptions = BuilderTypes.ExitOptions
/** @deprecated Write `import type { FailureContext } from "sluice/types"`. */
export type FailureContext = FailurePositionTypes.FailureContext
/** @deprecated Write `import type { Fallback } from "sluice/types"`. */
export type Fallback<Targets extends string> = PlaceTypes.Fallback<Targets>
/** @deprecated Write `import type { InMemory } from "sluice/types"`. */
export type InMemory<T> = PlaceTypes.InMemory<T>
/** @deprecated Write `import type { ItemCompensationContext } from "sluice/types"`. */
export type ItemCompensationContext<
  D extends AnyDefinition,
  N extends TableTypes.StateName<D>,
  Item,
  A
> = ContextTypes.ItemCompensationContext<D, N, Item, A>
/** @deprecated Write `import type { ItemContext } from "sluice/types"`. */
export type ItemContext<D extends AnyDefinition, N extends TableTypes.StateName<D>, Item> = ContextTypes.ItemContext<
  D,
  N,
  Item
>
/** @deprecated Write `import type { JoinContext } from "sluice/types"`. */
export type JoinContext<
  D extends AnyDefinition,
  N extends ContextTypes.AnyState<D>,
  Results
> = ContextTypes.JoinContext<D, N, Results>
/** @deprecated Write `import type { OwnEvent } from "sluice/types"`. */
export type OwnEvent<Name extends string, Payload> = PlaceTypes.OwnEvent<Name, Payload>
/** @deprecated Write `import type { Pending } from "sluice/types"`. */
export type Pending = ContextTypes.Pending
/** @deprecated Write `import type { PollContext } from "sluice/types"`. */
export type PollContext<D extends AnyDefinition, N extends TableTypes.StateName<D>> = ContextTypes.PollContext<D, N>
/** @deprecated Write `import type { RunInfo } from "sluice/types"`. */
export type RunInfo = ContextTypes.RunInfo
/** @deprecated Write `import type { RunOptions } from "sluice/types"`. */
export type RunOptions<Timeout = Duration.Input | undefined, Id = string | undefined> = RunOptionsTypes.RunOptions<
  Timeout,
  Id
>
/** @deprecated Write `import type { SendOptions } from "sluice/types"`. */
export type SendOptions<Id = string | undefined> = RunOptionsTypes.SendOptions<Id>
/** @deprecated Write `import type { Signal } from "sluice/types"`. */
export type Signal<Name extends string, Payload, Reply = never> = PlaceTypes.Signal<Name, Payload, Reply>
/** @deprecated Write `import type { StartOptions } from "sluice/types"`. */
export type StartOptions<
  D extends AnyDefinition,
  Timeout = Duration.Input | undefined,
  Id = string | undefined
> = RunOptionsTypes.StartOptions<D, Timeout, Id>
/** @deprecated Write `import type { State } from "sluice/types"`. */
export type State<Name extends string, Payload, Targets extends string> = PlaceTypes.State<Name, Payload, Targets>
/** @deprecated Write `import type { Stay } from "sluice/types"`. */
export type Stay = ContextTypes.Stay
/** @deprecated Write `import type { StayFor } from "sluice/types"`. */
export type StayFor = ContextTypes.StayFor
/** @deprecated Write `import type { StepOptions } from "sluice/types"`. */
export type StepOptions<Input> = ImplementationTypes.StepOptions<Input>
/** @deprecated Write `import type { Store } from "sluice/types"`. */
export type Store<Cells> = StoreTypes.Store<Cells>
/** @deprecated Write `import type { Tag } from "sluice/types"`. */
export type Tag<Name extends string, Schema> = PlaceTypes.Tag<Name, Schema>
/** @deprecated Write `import type { TimeContext } from "sluice/types"`. */
export type TimeContext<D extends AnyDefinition, N extends ContextTypes.AnyState<D>> = ContextTypes.TimeContext<D, N>
/** @deprecated Write `import type { Transition } from "sluice/types"`. */
export type Transition<D extends AnyDefinition, Target extends string> = TransitionTypes.Transition<D, Target>
/** @deprecated Write `import type { UndoRunInfo } from "sluice/types"`. */
export type UndoRunInfo = ContextTypes.UndoRunInfo
/** @deprecated Write `import type { UnfinishedContext } from "sluice/types"`. */
export type UnfinishedContext<
  D extends AnyDefinition,
  N extends ContextTypes.AnyState<D>
> = ContextTypes.UnfinishedContext<D, N>
/** @deprecated Write `import type { UnfinishedItemContext } from "sluice/types"`. */
export type UnfinishedItemContext<
  D extends AnyDefinition,
  N extends TableTypes.StateName<D>,
  Item
> = ContextTypes.UnfinishedItemContext<D, N, Item>
/** @deprecated Write `import type { Version } from "sluice/types"`. */
export type Version<V extends number> = PlaceTypes.Version<V>
/** @deprecated Write `import type { WorkflowOptions } from "sluice/types"`. */
export type WorkflowOptions<
  D extends AnyDefinition,
  E,
  Taken extends string,
  E2,
  R2,
  Except extends string
> = ImplementationTypes.WorkflowOptions<D, E, Taken, E2, R2, Except>
/** @deprecated Write `import type { Written } from "sluice/types"`. */
export type Written<Kind extends "places" | "signals" | "events", T> = PlaceTypes.Written<Kind, T>

export type {
  /** @deprecated Write `import type { Step } from "sluice/types"`. */
  Step
} from "../builder/Implementation.ts"
export type {
  /** @deprecated Write `import type { Emit } from "sluice/types"`. */
  Emit
} from "../types/Context.ts"
export type {
  /** @deprecated Write `import type { StartingPoint } from "sluice/types"`. */
  StartingPoint
} from "../types/RunOptions.ts"
export type {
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
  /** @deprecated Write `import type { StateName } from "sluice/types"`. */
  StateName,
  /** @deprecated Write `import type { TargetName } from "sluice/types"`. */
  TargetName
} from "../types/Table.ts"
export type {
  /** @deprecated Write `import type { Targets } from "sluice/types"`. */
  Targets,
  /** @deprecated Write `import type { To } from "sluice/types"`. */
  To,
  /** @deprecated Write `import type { Transitions } from "sluice/types"`. */
  Transitions
} from "../types/Transition.ts"
