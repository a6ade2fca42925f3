/** Statuses and priorities of runs. */

/** The statuses of runs that have not ended. */
export const openStatuses = [
  /** The run executes, or will as soon as a process takes it. */
  "running",
  /** The run is parked: it waits for a time, a signal or another run. */
  "waiting",
  /** The run waits for its turn in its queue. */
  "queued",
  /** The steps of the run are being undone. */
  "undoing",
  /** An operator has stopped the run, and can continue it later. */
  "paused",
  /** The present code cannot continue the run, or the run may be what kills its process. */
  "blocked"
] as const

/** The statuses of runs that have ended. They stay the same unless an operator continues the run. */
export const endedStatuses = ["done", "undone", "failed", "cancelled"] as const

/** Statuses of runs. */
export const runStatuses = [...openStatuses, ...endedStatuses] as const

/** Status of a run. */
export type RunStatus = (typeof runStatuses)[number]

/** Status of an ended run. */
export type EndedStatus = (typeof endedStatuses)[number]

/** Whether a run with this status has ended. */
export const isEnded = (status: RunStatus): status is EndedStatus => endedStatuses.some((ended) => ended === status)

/** Priorities of due runs. Processes take runs of priority 1 first. */
export const priorities = [1, 2, 3, 4, 5] as const

/** Priority among due runs, from 1, the first, to 5. */
export type Priority = (typeof priorities)[number]

/** Default priority of a run. */
export const defaultPriority: Priority = 3
