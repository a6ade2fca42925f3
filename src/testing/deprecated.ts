/** Deprecated exports of `sluice/testing`, kept so that existing imports still work. */
import type { Effect } from "effect"
import type { Workflow } from "../core/builder/Implementation.ts"
import type { OnePlace } from "../core/types/OneName.ts"
import type * as RunOptionsTypes from "../core/types/RunOptions.ts"
import type { RunTimeoutOf, TimeLimit } from "../core/types/RunOptions.ts"
import type * as StubsTypes from "../core/types/Stubs.ts"
import type { StubServices, Stubs } from "../core/types/Stubs.ts"
import type { AnyDefinition, EntryName, Input, Payload } from "../core/types/Table.ts"
import type * as AssertReportTypes from "./assertReport.ts"
import type * as CoverageTypes from "./coverage.ts"
import type * as CrashesTypes from "./crashes.ts"
import type * as ExploreTypes from "./explore.ts"
import type * as PathsTypes from "./paths.ts"
import type * as ReportTypes from "./Report.ts"
import type { Report } from "./Report.ts"
import type * as RecordStepsTypes from "./recordSteps.ts"
import type * as RunTypes from "./run.ts"
import { type TestRunOptions, typed } from "./run.ts"
import type * as StubLayerTypes from "./stubLayer.ts"
import { runAndReport } from "./TestRun.ts"

/**
 * Runs a workflow as `run` does, but from an entry with its payload.
 *
 * @deprecated Write `Testing.run(workflow, input, { from: { Step: cursor } })`.
 */
export const runFrom = <
  D extends AnyDefinition,
  E,
  R,
  const N extends EntryName<D>,
  S extends Stubs<D>,
  const T extends TimeLimit = undefined
>(
  workflow: Workflow<D, E, R>,
  entry: N,
  payload: Payload<D, N> & OnePlace<D, N>,
  input: Input<D>,
  options?: TestRunOptions<D, E, S, T>
): Effect.Effect<Report<D, E | RunTimeoutOf<T>>, never, R | StubServices<S>> =>
  typed(runAndReport(workflow, input, { ...options, from: { [entry]: payload } }))

/** @deprecated Write `import type { AnyStub } from "sluice/types"`. */
export type AnyStub = StubsTypes.AnyStub
/** @deprecated Write `import type { BranchEnd } from "sluice/types"`. */
export type BranchEnd = CoverageTypes.BranchEnd
/** @deprecated Write `import type { CalleeContext } from "sluice/types"`. */
export type CalleeContext<D extends AnyDefinition> = StubLayerTypes.CalleeContext<D>
/** @deprecated Write `import type { Compensation } from "sluice/types"`. */
export type Compensation = ReportTypes.Compensation
/** @deprecated Write `import type { Coverage } from "sluice/types"`. */
export type Coverage<D extends AnyDefinition> = CoverageTypes.Coverage<D>
/** @deprecated Write `import type { CoverageData } from "sluice/types"`. */
export type CoverageData = CoverageTypes.CoverageData
/** @deprecated Write `import type { CoverageFigures } from "sluice/types"`. */
export type CoverageFigures = CoverageTypes.CoverageFigures
/** @deprecated Write `import type { CoverageKind } from "sluice/types"`. */
export type CoverageKind = CoverageTypes.CoverageKind
/** @deprecated Write `import type { CoverageOptions } from "sluice/types"`. */
export type CoverageOptions<Part extends string> = CoverageTypes.CoverageOptions<Part>
/** @deprecated Write `import type { Crash } from "sluice/types"`. */
export type Crash<D extends AnyDefinition, Effects> = CrashesTypes.Crash<D, Effects>
/** @deprecated Write `import type { CrashOptions } from "sluice/types"`. */
export type CrashOptions<D extends AnyDefinition, E, S, World, Process, Effects> = CrashesTypes.CrashOptions<
  D,
  E,
  S,
  World,
  Process,
  Effects
>
/** @deprecated Write `import type { CrashReport } from "sluice/types"`. */
export type CrashReport<D extends AnyDefinition, Effects> = CrashesTypes.CrashReport<D, Effects>
/** @deprecated Write `import type { End } from "sluice/types"`. */
export type End<D extends AnyDefinition> = ExploreTypes.End<D>
/** @deprecated Write `import type { Expected } from "sluice/types"`. */
export type Expected<D extends AnyDefinition, E> = AssertReportTypes.Expected<D, E>
/** @deprecated Write `import type { Explored } from "sluice/types"`. */
export type Explored = ExploreTypes.Explored
/** @deprecated Write `import type { ExploreOptions } from "sluice/types"`. */
export type ExploreOptions<D extends AnyDefinition, W extends object, S> = ExploreTypes.ExploreOptions<D, W, S>
/** @deprecated Write `import type { Observed } from "sluice/types"`. */
export type Observed = CoverageTypes.Observed
/** @deprecated Write `import type { PathOptions } from "sluice/types"`. */
export type PathOptions<D extends AnyDefinition> = PathsTypes.PathOptions<D>
/** @deprecated Write `import type { TestRunOptions } from "sluice/types"`. */
export type RunOptions<D extends AnyDefinition, E, S, T extends RunOptionsTypes.TimeLimit> = RunTypes.TestRunOptions<
  D,
  E,
  S,
  T
>
/** @deprecated Write `import type { RecordedStep } from "sluice/types"`. */
export type Step = RecordStepsTypes.RecordedStep
/** @deprecated Write `import type { Stub } from "sluice/types"`. */
export type Stub<D extends AnyDefinition, N extends string, R> = StubsTypes.Stub<D, N, R>
/** @deprecated Write `import type { Stubbable } from "sluice/types"`. */
export type Stubbable<D extends AnyDefinition, N extends string, Own> = StubsTypes.Stubbable<D, N, Own>
/** @deprecated Write `import type { Stuck } from "sluice/types"`. */
export type Stuck<State extends string> = ReportTypes.Stuck<State>

export type {
  /** @deprecated Write `import type { StateOutcome } from "sluice/types"`. */
  StateOutcome,
  /** @deprecated Write `import type { Stubs } from "sluice/types"`. */
  Stubs
} from "../core/types/Stubs.ts"
export type {
  /** @deprecated Write `import type { EventPattern } from "sluice/types"`. */
  EventPattern
} from "./assertReport.ts"
export type {
  /** @deprecated Write `import type { CoveragePart } from "sluice/types"`. */
  CoveragePart
} from "./coverage.ts"
export type {
  /** @deprecated Write `import type { Replies } from "sluice/types"`. */
  Replies
} from "./crashes.ts"
export type {
  /** @deprecated Write `import type { Answers } from "sluice/types"`. */
  Answers,
  /** @deprecated Write `import type { ExploredSignal } from "sluice/types"`. */
  ExploredSignal as SentSignal,
  /** @deprecated Write `import type { World } from "sluice/types"`. */
  World
} from "./explore.ts"
export type {
  /** @deprecated Write `import type { EntryPoint } from "sluice/types"`. */
  EntryPoint,
  /** @deprecated Write `import type { TimedSignal } from "sluice/types"`. */
  TimedSignal
} from "./run.ts"
