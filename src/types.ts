/**
 * Types of the package, for signatures in your modules, and for the declaration files that a compiler writes of them.
 */

// Types for signatures of your own. The reference has them.

export type { Builder, DefinitionOptions, ExitOptions } from "./definition/Builder.ts"
export type { Definition } from "./definition/Definition.ts"
export type { DiagramOptions, DiagramSvgOptions, Drawable } from "./diagram/options.ts"
export type { OperatorAction, OperatorActionName } from "./durable/client/actions.ts"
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
export type { Counts, EndedStatus, Journal, Priority, RunStatus } from "./durable/contract/Journal.ts"
export type { PostgresOptions, SqliteOptions } from "./durable/journals/journalOptions.ts"
export type { Migration } from "./durable/versions/Migration.ts"
export type { DurableOptions, TagOptions as DurableTagOptions } from "./durable/worker/DurableOptions.ts"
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
} from "./Event.ts"
export type { FailureContext } from "./engine/run/failurePosition.ts"
export type { CircuitBreakerOptions, Guard, RateLimiterOptions } from "./guard/options.ts"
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
} from "./handler/Handler.ts"
export type {
  HistoryQuery,
  HttpEvent,
  ListedRun,
  ListedVisit,
  ListQuery,
  RunPage,
  StartRequest
} from "./http/HttpData.ts"
export type { ObserverOptions } from "./observer/options.ts"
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
export type { TimelineOptions, TimelineSvgOptions } from "./timeline/options.ts"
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
} from "./types/Context.ts"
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
} from "./types/JoinRule.ts"
export type { Exit, Fallback, InMemory, OwnEvent, Signal, State, Tag, Version, Written } from "./types/Place.ts"
export type { RunOptions, SendOptions, StartingPoint, StartOptions } from "./types/RunOptions.ts"
export type { Cell, Store } from "./types/Store.ts"
export type { AnyStub, StateOutcome, Stub, Stubbable, Stubs } from "./types/Stubs.ts"
export type {
  EntryName,
  ExitName,
  SignalName,
  SignalPayload,
  SignalReply,
  StateName,
  TargetName
} from "./types/Table.ts"
export type { Targets, To, Transition, Transitions } from "./types/Transition.ts"
export type { RunsOf } from "./workflow/errorsAndServices.ts"
export type { Step, StepOptions, WorkflowOptions } from "./workflow/Implementation.ts"

// Types that only declaration files need.

export type * from "./definition/Builder.ts"
// Two files have a type of this name.
export type { RateOptions, TagOptions } from "./definition/Builder.ts"
export type * from "./durable/client/DurableRun.ts"
export type * from "./durable/worker/DurableOptions.ts"
export type * from "./Event.ts"
export type * from "./handler/Handler.ts"
export type * from "./scheduler/Job.ts"
export type * from "./scheduler/Scheduler.ts"
export type * from "./scheduler/Status.ts"
export type * from "./scheduler/Trigger.ts"
export type * from "./types/Branches.ts"
export type * from "./types/Cases.ts"
export type * from "./types/Context.ts"
export type * from "./types/EventOf.ts"
export type * from "./types/Handlers.ts"
export type * from "./types/Journal.ts"
export type * from "./types/Keys.ts"
export type * from "./types/KnownStrategy.ts"
export type * from "./types/Literal.ts"
export type * from "./types/Migration.ts"
export type * from "./types/Name.ts"
export type * from "./types/OneName.ts"
export type * from "./types/Own.ts"
export type * from "./types/Place.ts"
export type * from "./types/Places.ts"
export type * from "./types/Policy.ts"
export type * from "./types/Problem.ts"
export type * from "./types/Result.ts"
export type * from "./types/RunOptions.ts"
export type * from "./types/Scenarios.ts"
export type * from "./types/Soundness.ts"
export type * from "./types/Storable.ts"
export type * from "./types/Store.ts"
export type * from "./types/Stubs.ts"
export type * from "./types/Table.ts"
export type * from "./types/Transition.ts"
export type * from "./types/Value.ts"
export type * from "./workflow/errorsAndServices.ts"
export type * from "./workflow/Implementation.ts"
export type * from "./workflow/RunHandle.ts"
