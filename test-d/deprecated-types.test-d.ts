/**
 * Checks that each deprecated type is identical to its replacement. The few without a direct replacement are at the
 * end.
 */
import type { Schema } from "effect"
import { type Event, type Handler, Join, type Workflow } from "sluice"
import type * as Diagram from "sluice/diagram"
import type * as Durable from "sluice/durable"
import type * as PostgresJournal from "sluice/durable/postgres"
import type * as SqliteJournal from "sluice/durable/sqlite"
import type * as Guard from "sluice/guard"
import type * as Http from "sluice/http"
import type * as Observer from "sluice/observer"
import type * as Page from "sluice/page"
import type * as Scheduler from "sluice/scheduler"
import type * as Testing from "sluice/testing"
import type * as Timeline from "sluice/timeline"
import type * as Types from "sluice/types"
import { expectType } from "tsd"
import type { Busy, Declined, Order, Sale, Shelves } from "./shop.ts"

/** Produces a value for `expectType` to check. The tuple lets it compare types such as `never` and `void` too. */
declare const typeOf: <T>() => [T]

type D = typeof Sale
type Sized = { readonly size: number }
type Jobs = { readonly sale: Types.Job<D> }
type Nightly = Types.Scheduler<"Nightly", Jobs>

// The namespaces of `sluice` that contain only types.
expectType<[Types.RunEvent]>(typeOf<Event.RunEvent>())
expectType<[Types.AnyHandler]>(typeOf<Handler.AnyHandler>())

// The deprecated types in `Workflow`.
expectType<[Types.BranchCompensationContext<D, "Reserve", number>]>(
  typeOf<Workflow.BranchCompensationContext<D, "Reserve", number>>()
)
expectType<[Types.BranchContext<D, "Reserve">]>(typeOf<Workflow.BranchContext<D, "Reserve">>())
expectType<
  [
    Types.Builder<
      "Name",
      "Begin",
      "End",
      Types.State<"Begin", typeof Schema.String, "End">,
      { readonly total: Types.Cell<typeof Schema.Int> },
      1,
      Types.Version<2>
    >
  ]
>(
  typeOf<
    Workflow.Builder<
      "Name",
      "Begin",
      "End",
      Types.State<"Begin", typeof Schema.String, "End">,
      { readonly total: Types.Cell<typeof Schema.Int> },
      1,
      Types.Version<2>
    >
  >()
)
expectType<[Types.CallContext<D, "Reserve", number>]>(typeOf<Workflow.CallContext<D, "Reserve", number>>())
expectType<[Types.CatchContext<D, "Reserve", Declined>]>(typeOf<Workflow.CatchContext<D, "Reserve", Declined>>())
expectType<[Types.Cell<typeof Schema.Int>]>(typeOf<Workflow.Cell<typeof Schema.Int>>())
expectType<[Types.CompensationContext<D, "Review">]>(typeOf<Workflow.CompensationContext<D, "Review">>())
expectType<
  [
    Types.Definition<
      "Name",
      Types.State<"Begin", typeof Schema.String, "End">,
      "Begin",
      "Begin",
      { readonly total: Types.Cell<typeof Schema.Int> },
      1,
      Types.Version<2>
    >
  ]
>(
  typeOf<
    Workflow.Definition<
      "Name",
      Types.State<"Begin", typeof Schema.String, "End">,
      "Begin",
      "Begin",
      { readonly total: Types.Cell<typeof Schema.Int> },
      1,
      Types.Version<2>
    >
  >()
)
expectType<[Types.DefinitionOptions<2>]>(typeOf<Workflow.DefinitionOptions<2>>())
expectType<[Types.Exit<"Name", string>]>(typeOf<Workflow.Exit<"Name", string>>())
expectType<[Types.ExitOptions]>(typeOf<Workflow.ExitOptions>())
expectType<[Types.FailureContext]>(typeOf<Workflow.FailureContext>())
expectType<[Types.Fallback<"End">]>(typeOf<Workflow.Fallback<"End">>())
expectType<[Types.InMemory<string>]>(typeOf<Workflow.InMemory<string>>())
expectType<[Types.ItemCompensationContext<D, "Reserve", string, number>]>(
  typeOf<Workflow.ItemCompensationContext<D, "Reserve", string, number>>()
)
expectType<[Types.ItemContext<D, "Reserve", string>]>(typeOf<Workflow.ItemContext<D, "Reserve", string>>())
expectType<[Types.JoinContext<D, "Reserve", number>]>(typeOf<Workflow.JoinContext<D, "Reserve", number>>())
expectType<[Types.OwnEvent<"Name", string>]>(typeOf<Workflow.OwnEvent<"Name", string>>())
expectType<[Types.Pending]>(typeOf<Workflow.Pending>())
expectType<[Types.PollContext<D, "Reserve">]>(typeOf<Workflow.PollContext<D, "Reserve">>())
expectType<[Types.RunInfo]>(typeOf<Workflow.RunInfo>())
expectType<[Types.RunOptions<"1 second", string>]>(typeOf<Workflow.RunOptions<"1 second", string>>())
expectType<[Types.SendOptions<string>]>(typeOf<Workflow.SendOptions<string>>())
expectType<[Types.Signal<"Name", string, number>]>(typeOf<Workflow.Signal<"Name", string, number>>())
expectType<[Types.StartOptions<D, "1 second", string>]>(typeOf<Workflow.StartOptions<D, "1 second", string>>())
expectType<[Types.State<"Name", string, "End">]>(typeOf<Workflow.State<"Name", string, "End">>())
expectType<[Types.Stay]>(typeOf<Workflow.Stay>())
expectType<[Types.StayFor]>(typeOf<Workflow.StayFor>())
expectType<[Types.StepOptions<string>]>(typeOf<Workflow.StepOptions<string>>())
expectType<[Types.Store<{ readonly total: Types.Cell<typeof Schema.Int> }>]>(
  typeOf<Workflow.Store<{ readonly total: Types.Cell<typeof Schema.Int> }>>()
)
expectType<[Types.Tag<"Name", typeof Schema.String>]>(typeOf<Workflow.Tag<"Name", typeof Schema.String>>())
expectType<[Types.TimeContext<D, "Reserve">]>(typeOf<Workflow.TimeContext<D, "Reserve">>())
expectType<[Types.Transition<D, "Review">]>(typeOf<Workflow.Transition<D, "Review">>())
expectType<[Types.UndoRunInfo]>(typeOf<Workflow.UndoRunInfo>())
expectType<[Types.UnfinishedContext<D, "Reserve">]>(typeOf<Workflow.UnfinishedContext<D, "Reserve">>())
expectType<[Types.UnfinishedItemContext<D, "Reserve", string>]>(
  typeOf<Workflow.UnfinishedItemContext<D, "Reserve", string>>()
)
expectType<[Types.Version<2>]>(typeOf<Workflow.Version<2>>())
expectType<[Types.WorkflowOptions<D, Declined, "Review", Busy, Shelves, "Pay">]>(
  typeOf<Workflow.WorkflowOptions<D, Declined, "Review", Busy, Shelves, "Pay">>()
)
expectType<[Types.Written<"places", string>]>(typeOf<Workflow.Written<"places", string>>())
expectType<[Types.Step<D, "Reserve">]>(typeOf<Workflow.Step<D, "Reserve">>())
expectType<[Types.Emit<D, never>]>(typeOf<Workflow.Emit<D, never>>())
expectType<[Types.StartingPoint<D>]>(typeOf<Workflow.StartingPoint<D>>())
expectType<[Types.EntryName<D>]>(typeOf<Workflow.EntryName<D>>())
expectType<[Types.ExitName<D>]>(typeOf<Workflow.ExitName<D>>())
expectType<[Types.SignalName<D>]>(typeOf<Workflow.SignalName<D>>())
expectType<[Types.SignalPayload<D, "Approve">]>(typeOf<Workflow.SignalPayload<D, "Approve">>())
expectType<[Types.SignalReply<D, "Approve">]>(typeOf<Workflow.SignalReply<D, "Approve">>())
expectType<[Types.StateName<D>]>(typeOf<Workflow.StateName<D>>())
expectType<[Types.TargetName<D, "Reserve">]>(typeOf<Workflow.TargetName<D, "Reserve">>())
expectType<[Types.Targets<D, "first">]>(typeOf<Workflow.Targets<D, "first">>())
expectType<[Types.To<D, "Review">]>(typeOf<Workflow.To<D, "Review">>())
expectType<[Types.Transitions<D, "Reserve">]>(typeOf<Workflow.Transitions<D, "Reserve">>())

// The deprecated types in `Join`.
expectType<[Types.All]>(typeOf<Join.All>())
expectType<[Types.AllSettled<Sized>]>(typeOf<Join.AllSettled<Sized>>())
expectType<[Types.AllSettledRule]>(typeOf<Join.AllSettledRule>())
expectType<[Types.Amount]>(typeOf<Join.Amount>())
expectType<[Types.Any]>(typeOf<Join.Any>())
expectType<[Types.AtLeast<2, Sized>]>(typeOf<Join.AtLeast<2, Sized>>())
expectType<[Types.FewFailed<Sized>]>(typeOf<Join.FewFailed<Sized>>())
expectType<[Types.RuleName]>(typeOf<Join.RuleName>())
expectType<[Types.SettledOptions<Sized, 1>]>(typeOf<Join.SettledOptions<Sized, 1>>())
expectType<[Types.Computed<Sized, number>]>(typeOf<Join.Computed<Sized, number>>())
expectType<[Types.Strategy<Sized, 2>]>(typeOf<Join.Strategy<Sized, 2>>())
expectType<[Types.Tolerated<Sized>]>(typeOf<Join.Tolerated<Sized>>())

// The deprecated types in `Durable`.
expectType<[Types.CompletedStep]>(typeOf<Durable.CompletedStep>())
expectType<[Types.Counts]>(typeOf<Durable.Counts>())
expectType<[Types.DurableOptions<readonly []>]>(typeOf<Durable.DurableOptions<readonly []>>())
expectType<[Types.EndedStatus]>(typeOf<Durable.EndedStatus>())
expectType<[Types.Migration<"Name", 1, 2, Shelves>]>(typeOf<Durable.Migration<"Name", 1, 2, Shelves>>())
expectType<[Types.Priority]>(typeOf<Durable.Priority>())
expectType<[Types.RunEndedIn<D, "Sold">]>(typeOf<Durable.RunEndedIn<D, "Sold">>())
expectType<[Types.RunFilter<D>]>(typeOf<Durable.RunFilter<D>>())
expectType<[Types.RunIn<D, "Reserve">]>(typeOf<Durable.RunIn<D, "Reserve">>())
expectType<[Types.RunUnread<D>]>(typeOf<Durable.RunUnread<D>>())
expectType<[Types.DurableStartOptions]>(typeOf<Durable.StartOptions>())
expectType<[Types.StateSummary<"Name">]>(typeOf<Durable.StateSummary<"Name">>())
expectType<[Types.Summary<D>]>(typeOf<Durable.Summary<D>>())
expectType<[Types.DurableTagOptions<D>]>(typeOf<Durable.TagOptions<D>>())
expectType<[Types.VisitIn<D, "Reserve">]>(typeOf<Durable.VisitIn<D, "Reserve">>())
expectType<[Types.VisitUnread]>(typeOf<Durable.VisitUnread>())
expectType<[Types.Entry<D>]>(typeOf<Durable.Entry<D>>())
expectType<[Types.RunAt<D>]>(typeOf<Durable.RunAt<D>>())
expectType<[Types.RunEnded<D>]>(typeOf<Durable.RunEnded<D>>())
expectType<[Types.SentSignal<D>]>(typeOf<Durable.Signal<D>>())

// The deprecated types in `PostgresJournal`.
expectType<[Types.PostgresOptions]>(typeOf<PostgresJournal.Options>())

// The deprecated types in `SqliteJournal`.
expectType<[Types.SqliteOptions]>(typeOf<SqliteJournal.Options>())

// The deprecated types in `Guard`.
expectType<[Types.CircuitBreakerOptions<string, string>]>(typeOf<Guard.CircuitBreakerOptions<string, string>>())
expectType<[Types.RateLimiterOptions<string, 2>]>(typeOf<Guard.RateLimiterOptions<string, 2>>())
expectType<[Types.Guard<Declined, Shelves, [string]>]>(typeOf<Guard.Guard<Declined, Shelves, [string]>>())

// The deprecated types in `Scheduler`.
expectType<[Types.Job<D>]>(typeOf<Scheduler.Entry<D>>())
expectType<[Types.Scheduler<"Name", Jobs>]>(typeOf<Scheduler.Scheduler<"Name", Jobs>>())
expectType<[Types.AnyScheduler]>(typeOf<Scheduler.AnyScheduler>())
expectType<[Types.CompletedRun<D>]>(typeOf<Scheduler.CompletedRun<D>>())
expectType<[Types.CronOptions]>(typeOf<Scheduler.CronOptions>())
expectType<[Types.JobOptions<D, 3, 4>]>(typeOf<Scheduler.EntryOptions<D, 3, 4>>())
expectType<[Types.JobRecord]>(typeOf<Scheduler.EntryRecord>())
expectType<[Types.InputOptions<string, string>]>(typeOf<Scheduler.InputOptions<string, string>>())
expectType<[Types.SchedulerOptions<5>]>(typeOf<Scheduler.LayerOptions<5>>())
expectType<[Types.RunInProgress]>(typeOf<Scheduler.RunInProgress>())
expectType<[Types.StopOptions]>(typeOf<Scheduler.StopOptions>())
expectType<[Types.Trigger]>(typeOf<Scheduler.Trigger>())
expectType<[Types.TriggeredRun<D>]>(typeOf<Scheduler.TriggeredRun<D>>())
expectType<[Types.TriggerOptions<string>]>(typeOf<Scheduler.TriggerOptions<string>>())
expectType<[Types.Overlap<4>]>(typeOf<Scheduler.Overlap<4>>())
expectType<[Types.DefinitionOf<Nightly, "sale">]>(typeOf<Scheduler.DefinitionOf<Nightly, "sale">>())
expectType<[Types.JobId<Nightly>]>(typeOf<Scheduler.EntryId<Nightly>>())
expectType<[Types.OneJob<Nightly, "sale">]>(typeOf<Scheduler.OneEntry<Nightly, "sale">>())
expectType<[Types.SchedulerServiceOf<Nightly>]>(typeOf<Scheduler.ServiceOf<Nightly>>())
expectType<[typeof Types.SchedulerTypes]>(typeOf<typeof Scheduler.SchedulerTypes>())
expectType<[Types.WorkflowsOf<Nightly>]>(typeOf<Scheduler.WorkflowsOf<Nightly>>())

// The deprecated types in `Testing`.
expectType<[Types.AnyStub]>(typeOf<Testing.AnyStub>())
expectType<[Types.BranchEnd]>(typeOf<Testing.BranchEnd>())
expectType<[Types.CalleeContext<D>]>(typeOf<Testing.CalleeContext<D>>())
expectType<[Types.Compensation]>(typeOf<Testing.Compensation>())
expectType<[Types.Coverage<D>]>(typeOf<Testing.Coverage<D>>())
expectType<[Types.CoverageData]>(typeOf<Testing.CoverageData>())
expectType<[Types.CoverageFigures]>(typeOf<Testing.CoverageFigures>())
expectType<[Types.CoverageKind]>(typeOf<Testing.CoverageKind>())
expectType<[Types.CoverageOptions<"states">]>(typeOf<Testing.CoverageOptions<"states">>())
expectType<[Types.Crash<D, number>]>(typeOf<Testing.Crash<D, number>>())
expectType<[Types.CrashOptions<D, Declined, Types.Stubs<D>, Shelves, Busy, number>]>(
  typeOf<Testing.CrashOptions<D, Declined, Types.Stubs<D>, Shelves, Busy, number>>()
)
expectType<[Types.CrashReport<D, number>]>(typeOf<Testing.CrashReport<D, number>>())
expectType<[Types.End<D>]>(typeOf<Testing.End<D>>())
expectType<[Types.Expected<D, Declined>]>(typeOf<Testing.Expected<D, Declined>>())
expectType<[Types.Explored]>(typeOf<Testing.Explored>())
expectType<[Types.ExploreOptions<D, Sized, Types.Stubs<D>>]>(typeOf<Testing.ExploreOptions<D, Sized, Types.Stubs<D>>>())
expectType<[Types.Observed]>(typeOf<Testing.Observed>())
expectType<[Types.PathOptions<D>]>(typeOf<Testing.PathOptions<D>>())
expectType<[Types.TestRunOptions<D, Declined, Types.Stubs<D>, "1 second">]>(
  typeOf<Testing.RunOptions<D, Declined, Types.Stubs<D>, "1 second">>()
)
expectType<[Types.RecordedStep]>(typeOf<Testing.Step>())
expectType<[Types.Stub<D, "Reserve", Shelves>]>(typeOf<Testing.Stub<D, "Reserve", Shelves>>())
expectType<[Types.Stubbable<D, "Reserve", number>]>(typeOf<Testing.Stubbable<D, "Reserve", number>>())
expectType<[Types.Stuck<"Reserve">]>(typeOf<Testing.Stuck<"Reserve">>())
expectType<[Types.StateOutcome<D, "Reserve">]>(typeOf<Testing.StateOutcome<D, "Reserve">>())
expectType<[Types.Stubs<D>]>(typeOf<Testing.Stubs<D>>())
expectType<[Types.EventPattern<Types.RunStarted>]>(typeOf<Testing.EventPattern<Types.RunStarted>>())
expectType<[Types.CoveragePart<D>]>(typeOf<Testing.CoveragePart<D>>())
expectType<[Types.Replies<D>]>(typeOf<Testing.Replies<D>>())
expectType<[Types.Answers<Sized>]>(typeOf<Testing.Answers<Sized>>())
expectType<[Types.ExploredSignal<D>]>(typeOf<Testing.SentSignal<D>>())
expectType<[Types.World<Sized>]>(typeOf<Testing.World<Sized>>())
expectType<[Types.EntryPoint<D>]>(typeOf<Testing.EntryPoint<D>>())
expectType<[Types.TimedSignal<D>]>(typeOf<Testing.TimedSignal<D>>())

// The deprecated types in `Diagram`.
expectType<[Types.DiagramOptions]>(typeOf<Diagram.DiagramOptions>())
expectType<[Types.Drawable]>(typeOf<Diagram.Drawable>())
expectType<[Types.DiagramSvgOptions]>(typeOf<Diagram.SvgOptions>())

// The deprecated types in `Observer`.
expectType<[Types.ObserverOptions]>(typeOf<Observer.ObserverOptions>())

// The deprecated types in `Timeline`.
expectType<[Types.TimelineSvgOptions]>(typeOf<Timeline.SvgOptions>())
expectType<[Types.TimelineOptions]>(typeOf<Timeline.TimelineOptions>())

// The deprecated types in `Http`.
expectType<[Types.HistoryQuery]>(typeOf<Http.HistoryQuery>())
expectType<[Types.ListedRun<D>]>(typeOf<Http.ListedRun<D>>())
expectType<[Types.RunPage<D>]>(typeOf<Http.RunPage<D>>())
expectType<[Types.StartRequest<string>]>(typeOf<Http.StartRequest<string>>())
expectType<[Types.HttpEvent<D>]>(typeOf<Http.HttpEvent<D>>())
expectType<[Types.ListedVisit<D>]>(typeOf<Http.ListedVisit<D>>())
expectType<[Types.ListQuery<D>]>(typeOf<Http.ListQuery<D>>())

// The deprecated types in `Page`.
expectType<[Types.RunsOf<Sized>]>(typeOf<Page.RunsOf<Sized>>())

// `EntryArguments` has no replacement of its own. It lists the arguments of `entry` that follow the trigger.
expectType<[Types.JobOptions<D, 3, 4> & Types.InputOptions<Order>]>(typeOf<Scheduler.EntryArguments<D, 3, 4>[0]>())

// The types of the old join rules still describe those rules.
expectType<Join.PartialResults<2>>(Join.partialResults(2))
expectType<Join.PartialTimeout>(Join.partialTimeout("1 second"))
expectType<Join.Percentage>(Join.percentage(0.5))
expectType<Join.Quorum<2>>(Join.quorum(2))
expectType<Join.Settled>(Join.settled)
expectType<Join.Tolerate>(Join.tolerate({ failures: 1 }))
expectType<[{ readonly failures: number } | { readonly rate: number }]>(typeOf<Join.Tolerance>())
