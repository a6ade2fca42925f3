/** The fixed configuration of a started job. */
import type { Effect } from "effect"
import type { HasGraph } from "../core/graph/Graph.ts"
import type { RunOptions } from "../core/types/RunOptions.ts"
import type { DurableJob } from "./DurableJob.ts"
import type { JobValue } from "./Job.ts"
import type { Timetable } from "./Trigger.ts"

/** The part of a workflow definition that the scheduler uses. */
export interface Runnable extends HasGraph {
  readonly run: (input: unknown, options: RunOptions) => Effect.Effect<unknown, unknown>
}

export interface JobSetup {
  readonly scheduler: string
  readonly id: string
  readonly definition: Runnable
  readonly options: JobValue["options"]
  readonly timetable: Timetable
  /** Returns the current time in epoch milliseconds. */
  readonly now: () => number
  readonly historyLength: number
  /** `undefined` if the job's workflow runs in memory. */
  readonly durable: DurableJob | undefined
}
