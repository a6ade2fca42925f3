/** Parts of a started job that never change. */
import type { Effect } from "effect"
import type { HasGraph } from "../core/graph/Graph.ts"
import type { RunOptions } from "../core/types/RunOptions.ts"
import type { DurableJob } from "./DurableJob.ts"
import type { JobValue } from "./Job.ts"
import type { Timetable } from "./Trigger.ts"

/** Definition, with the parts that a scheduler uses. */
export interface Runnable extends HasGraph {
  readonly run: (input: unknown, options: RunOptions) => Effect.Effect<unknown, unknown>
}

export interface JobSetup {
  readonly scheduler: string
  readonly id: string
  readonly definition: Runnable
  readonly options: JobValue["options"]
  readonly timetable: Timetable
  /** Returns the time, in milliseconds since the epoch. */
  readonly now: () => number
  readonly historyLength: number
  /** `undefined` if the runs of the job are in memory. */
  readonly durable: DurableJob | undefined
}
