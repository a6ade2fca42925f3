/**
 * Types of the package, for signatures in your modules, and for the declaration files that a compiler writes of them.
 */

// Types for signatures of your own. The reference has them.

export type { Builder, DefinitionOptions, ExitOptions } from "./core/builder/Builder.ts"
export type { Definition } from "./core/builder/Definition.ts"
export type { RunsOf } from "./core/builder/errorsAndServices.ts"
export type {
  AfterOptions,
  AnyHandler,
  Branch,
  CompensationOptions,
  ForEach,
  Guarded,
  Handler,
  Limit,
  RetryPolicy,
  Split,
  Task,
  UndoableForEach,
  UnfinishedOptions,
  Wait
} from "./core/builder/Handler.ts"
export type { Step, StepOptions, WorkflowOptions } from "./core/builder/Implementation.ts"
export type { FailureContext } from "./core/engine/run/failurePosition.ts"
export type {
  BranchCompensationContext,
  BranchContext,
  CallContext,
  CatchContext,
  CompensationContext,
  Emit,
  ItemCompensationContext,
  ItemContext,
  JoinContext,
  Pending,
  PollContext,
  RunInfo,
  Stay,
  StayFor,
  TimeContext,
  UndoRunInfo,
  UnfinishedContext,
  UnfinishedItemContext
} from "./core/types/Context.ts"
export type {
  AttemptFailed,
  AttemptInterrupted,
  AttemptStarted,
  BranchFailed,
  BranchInterrupted,
  BranchRecovered,
  BranchRetried,
  BranchStarted,
  BranchSucceeded,
  Caller,
  Compensated,
  Compensating,
  CompensationFailed,
  Emitted,
  Ended,
  Heard,
  InBranch,
  InRun,
  InVisit,
  Joined,
  Occurrence,
  Retried,
  RunEvent,
  RunFinished,
  RunParked,
  RunResumed,
  RunStalled,
  RunStarted,
  Signalled,
  StateEntered,
  TransitionTaken,
  Waiting
} from "./core/types/Event.ts"
export type {
  All,
  AllSettled,
  AllSettledRule,
  Amount,
  Any,
  AtLeast,
  Computed,
  FewFailed,
  RuleName,
  SettledOptions,
  Strategy,
  Tolerated
} from "./core/types/JoinRule.ts"
export type { Exit, Fallback, InMemory, OwnEvent, Signal, State, Tag, Version, Written } from "./core/types/Place.ts"
export type { RunOptions, SendOptions, StartingPoint, StartOptions } from "./core/types/RunOptions.ts"
export type { Cell, Store } from "./core/types/Store.ts"
export type { AnyStub, StateOutcome, Stub, Stubbable, Stubs } from "./core/types/Stubs.ts"
export type {
  EntryName,
  ExitName,
  SignalName,
  SignalPayload,
  SignalReply,
  StateName,
  TargetName
} from "./core/types/Table.ts"
export type { Targets, To, Transition, Transitions } from "./core/types/Transition.ts"
export type { PostgresOptions, SqliteOptions } from "./durable/backends/journalOptions.ts"
export type {
  CancelOptions,
  CompletedStep,
  DurableStartOptions,
  Reached,
  RetryOptions,
  RetryPoint,
  Run,
  RunAt,
  RunEnded,
  RunEndedIn,
  RunFilter,
  RunIn,
  RunUnread,
  SentSignal,
  StateSummary,
  Summary,
  Visit,
  VisitIn,
  VisitUnread,
  WaitOptions
} from "./durable/client/DurableRun.ts"
export type { OperatorAction, OperatorActionName } from "./durable/encoding/actions.ts"
export type { Counts, EndedStatus, Journal, Priority, RunStatus } from "./durable/journal/Journal.ts"
export type { Migration } from "./durable/versions/Migration.ts"
export type { DurableOptions, TagOptions as DurableTagOptions } from "./durable/worker/DurableOptions.ts"
export type { CircuitBreakerOptions, Guard, RateLimiterOptions } from "./guard/options.ts"
export type { DiagramOptions, DiagramSvgOptions, Drawable } from "./observe/diagram/options.ts"
export type { ObserverOptions } from "./observe/observer/options.ts"
export type { TimelineOptions, TimelineSvgOptions } from "./observe/timeline/options.ts"
export type {
  HistoryQuery,
  HttpEvent,
  ListedRun,
  ListedVisit,
  ListQuery,
  RunPage,
  StartRequest
} from "./operate/http/HttpData.ts"
export type { CronOptions } from "./scheduler/cron.ts"
export type { InputOptions, Job, JobOptions, JobRecord, Overlap, TimeOptions } from "./scheduler/Job.ts"
export type {
  AnyScheduler,
  DefinitionOf,
  JobId,
  Scheduler,
  SchedulerOptions,
  SchedulerServiceOf,
  StopOptions,
  WorkflowsOf
} from "./scheduler/Scheduler.ts"
export type { CompletedRun, RunInProgress, TriggeredRun, TriggerOptions } from "./scheduler/Status.ts"
export type { Trigger } from "./scheduler/Trigger.ts"
export type { EventPattern, Expected } from "./testing/assertReport.ts"
export type {
  BranchEnd,
  Coverage,
  CoverageData,
  CoverageFigures,
  CoverageKind,
  CoverageOptions,
  CoveragePart,
  Observed
} from "./testing/coverage.ts"
export type { Crash, CrashOptions, CrashReport, Replies } from "./testing/crashes.ts"
export type { Answers, End, Explored, ExploredSignal, ExploreOptions, World } from "./testing/explore.ts"
export type { PathOptions } from "./testing/paths.ts"
export type { Compensation, Stuck } from "./testing/Report.ts"
export type { RecordedStep } from "./testing/recordSteps.ts"
export type { EntryPoint, TestRunOptions, TimedSignal } from "./testing/run.ts"
export type { CalleeContext } from "./testing/stubLayer.ts"

// Types that only declaration files need.

export type * from "./core/builder/Builder.ts"
// Two files have a type of this name.
export type { RateOptions, TagOptions } from "./core/builder/Builder.ts"
export type * from "./core/builder/errorsAndServices.ts"
export type * from "./core/builder/Handler.ts"
export type * from "./core/builder/Implementation.ts"
export type * from "./core/builder/RunHandle.ts"
export type * from "./core/types/Branches.ts"
export type * from "./core/types/Cases.ts"
export type * from "./core/types/Context.ts"
export type * from "./core/types/Event.ts"
export type * from "./core/types/EventOf.ts"
export type * from "./core/types/Handlers.ts"
export type * from "./core/types/Journal.ts"
export type * from "./core/types/Keys.ts"
export type * from "./core/types/KnownStrategy.ts"
export type * from "./core/types/Literal.ts"
export type * from "./core/types/Migration.ts"
export type * from "./core/types/Name.ts"
export type * from "./core/types/OneName.ts"
export type * from "./core/types/Own.ts"
export type * from "./core/types/Place.ts"
export type * from "./core/types/Places.ts"
export type * from "./core/types/Policy.ts"
export type * from "./core/types/Problem.ts"
export type * from "./core/types/Result.ts"
export type * from "./core/types/RunOptions.ts"
export type * from "./core/types/Scenarios.ts"
export type * from "./core/types/Soundness.ts"
export type * from "./core/types/Storable.ts"
export type * from "./core/types/Store.ts"
export type * from "./core/types/Stubs.ts"
export type * from "./core/types/Table.ts"
export type * from "./core/types/Transition.ts"
export type * from "./core/types/Value.ts"
export type * from "./durable/client/DurableRun.ts"
export type * from "./durable/worker/DurableOptions.ts"
export type * from "./scheduler/Job.ts"
export type * from "./scheduler/Scheduler.ts"
export type * from "./scheduler/Status.ts"
export type * from "./scheduler/Trigger.ts"
