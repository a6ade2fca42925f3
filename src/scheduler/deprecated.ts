/** Deprecated exports of `sluice/scheduler`. */
import type { Duration } from "effect"
import type { IsEqual } from "type-fest"
import type { CronText } from "../core/types/CronText.ts"
import type { AnyDefinition, Input } from "../core/types/Table.ts"
import type * as CronTypes from "./cron.ts"
import type * as JobTypes from "./Job.ts"
import type { Job, JobOptions, JobRecord, JobValue } from "./Job.ts"
import type * as SchedulerTypes from "./Scheduler.ts"
import type * as StatusTypes from "./Status.ts"
import type * as TriggerTypes from "./Trigger.ts"

/**
 * Makes a job for `Scheduler.define`.
 *
 * @deprecated Write `Scheduler.job(Report, { cron, zone, input })`.
 */
export const entry = <
  D extends AnyDefinition,
  Given,
  const Trip extends number = number,
  const Queue extends number = number
>(
  definition: D,
  trigger: TriggerTypes.Trigger,
  ...[options]: EntryArguments<D, Trip, Queue, Given>
): Job<D> => {
  // The cast only erases type parameters.
  const value: Job<D> & JobValue = { definition, trigger, options: (options ?? {}) as JobValue["options"] }
  return value
}

/**
 * Starts runs on a cron schedule.
 *
 * @deprecated Write `Scheduler.job(Report, { cron, zone })`.
 */
export const cron = <const Text extends string>(
  text: CronText<Text>,
  zone = "UTC",
  options: CronTypes.CronOptions = {}
): TriggerTypes.Trigger => ({
  _tag: "cron",
  // The cast is safe, because `text` is a string in any call that compiles.
  text: text as string,
  zone,
  options
})

/**
 * Starts a run at intervals.
 *
 * @deprecated Write `Scheduler.job(Report, { every })`.
 */
export const interval = (every: Duration.Input): TriggerTypes.Trigger => ({ _tag: "interval", every })

/**
 * Starts a run only when `trigger` is called.
 *
 * @deprecated Write `Scheduler.job(Report, {})`.
 */
export const manual: TriggerTypes.Trigger = { _tag: "manual" }

/** @deprecated Write `Parameters<typeof Scheduler.job>`. */
export type EntryArguments<D extends AnyDefinition, Trip extends number, Queue extends number, Given = unknown> =
  IsEqual<Input<D>, void> extends true
    ? readonly [options?: JobOptions<D, Trip, Queue>]
    : readonly [options: JobOptions<D, Trip, Queue> & JobTypes.InputOptions<Input<D>, Given>]

/** @deprecated Write `import type { Job } from "sluice/types"`. */
export type Entry<D extends AnyDefinition> = Job<D>
/** @deprecated Write `import type { Scheduler } from "sluice/types"`. */
export type Scheduler<Name extends string, Jobs extends JobRecord> = SchedulerTypes.Scheduler<Name, Jobs>

/** @deprecated Write `import type { AnyScheduler } from "sluice/types"`. */
export type AnyScheduler = SchedulerTypes.AnyScheduler
/** @deprecated Write `import type { CompletedRun } from "sluice/types"`. */
export type CompletedRun<D extends AnyDefinition> = StatusTypes.CompletedRun<D>
/** @deprecated Write `import type { CronOptions } from "sluice/types"`. */
export type CronOptions = CronTypes.CronOptions
/** @deprecated Write `import type { JobOptions } from "sluice/types"`. */
export type EntryOptions<D extends AnyDefinition, Trip extends number, Queue extends number> = JobTypes.JobOptions<
  D,
  Trip,
  Queue
>
/** @deprecated Write `import type { JobRecord } from "sluice/types"`. */
export type EntryRecord = JobTypes.JobRecord
/** @deprecated Write `import type { InputOptions } from "sluice/types"`. */
export type InputOptions<Input, Given = unknown> = JobTypes.InputOptions<Input, Given>
/** @deprecated Write `import type { SchedulerOptions } from "sluice/types"`. */
export type LayerOptions<History extends number> = SchedulerTypes.SchedulerOptions<History>
/** @deprecated Write `import type { RunInProgress } from "sluice/types"`. */
export type RunInProgress = StatusTypes.RunInProgress
/** @deprecated Write `import type { StopOptions } from "sluice/types"`. */
export type StopOptions = SchedulerTypes.StopOptions
/** @deprecated Write `import type { Trigger } from "sluice/types"`. */
export type Trigger = TriggerTypes.Trigger
/** @deprecated Write `import type { TriggeredRun } from "sluice/types"`. */
export type TriggeredRun<D extends AnyDefinition> = StatusTypes.TriggeredRun<D>
/** @deprecated Write `import type { TriggerOptions } from "sluice/types"`. */
export type TriggerOptions<Input> = StatusTypes.TriggerOptions<Input>

export type {
  /** @deprecated Write `import type { Overlap } from "sluice/types"`. */
  Overlap
} from "./Job.ts"
export type {
  /** @deprecated Write `import type { DefinitionOf } from "sluice/types"`. */
  DefinitionOf,
  /** @deprecated Write `import type { JobId } from "sluice/types"`. */
  JobId as EntryId,
  /** @deprecated Write `import type { OneJob } from "sluice/types"`. */
  OneJob as OneEntry,
  /** @deprecated Write `import type { SchedulerServiceOf } from "sluice/types"`. */
  SchedulerServiceOf as ServiceOf,
  /** @deprecated Write `import type { SchedulerTypes } from "sluice/types"`. */
  SchedulerTypes,
  /** @deprecated Write `import type { WorkflowsOf } from "sluice/types"`. */
  WorkflowsOf
} from "./Scheduler.ts"
