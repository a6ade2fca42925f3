/** Statuses and priorities of runs. */

/** The statuses of runs that have not ended. */
export const openStatuses = [
  /** The run is executing, or will be as soon as a process claims it. */
  "running",
  /** The run is unloaded from memory (parked) until a timer fires, a signal arrives or another run ends. */
  "waiting",
  /** The run is waiting for its turn in a queue. */
  "queued",
  /** The run is being rolled back. */
  "undoing",
  /** An operator has paused the run, and can resume it later. */
  "paused",
  /**
   * The run needs an operator or a deploy. For example, a step has failed, the run might repeat
   * earlier work, the deployed code cannot continue it, or it is suspected of crashing its process.
   */
  "blocked"
] as const

/** The statuses of runs that have ended. An ended run's status only changes if an operator continues the run. */
export const endedStatuses = ["done", "undone", "failed", "cancelled"] as const

/** Every status that a run can have. */
export const runStatuses = [...openStatuses, ...endedStatuses] as const

/** The status of a run. */
export type RunStatus = (typeof runStatuses)[number]

/** The status of a run that has ended. */
export type EndedStatus = (typeof endedStatuses)[number]

/** Whether a run with this status has ended. */
export const isEnded = (status: RunStatus): status is EndedStatus => endedStatuses.some((ended) => ended === status)

/** The valid priorities. When several runs are ready to execute, those with priority 1 are claimed first. */
export const priorities = [1, 2, 3, 4, 5] as const

/** Decides which runs execute first when several are ready: from 1 (highest) to 5 (lowest). */
export type Priority = (typeof priorities)[number]

/** The priority of a run that does not specify one. */
export const defaultPriority: Priority = 3
