/**
 * Reserved names in a journal: entries beside the values of a run's store, and notes. They are stored, so none of them may change. No key
 * of a store has one of these names, and releases that do not know an entry leave it as it is.
 */

/** Entry with the numbers that a run carries from visit to visit, such as the deadlines that count from the first visit of a state. */
export const carriedCell = ""

/**
 * Entry with the values that a migrated run has stored before its next transition. Until then, the run has its old version, whose processes
 * could not read these values.
 */
export const separateCell = "migrated store"

/**
 * Entry with the key of a run, and the number of its last visit to a final place. No earlier visit has a step to undo, so the next search
 * for such steps ends there.
 */
export const finalCell = "final visit"

/** Entry with the visits that a retry has gone behind, and the keys of their work. */
export const earlierCell = "earlier visits"

/** Entry with the results of `Durable.once` in the last visit that has had any. */
export const onceCell = "once results"

/** Entry for a callee that has final steps, with the key of its caller. */
export const finalCallCell = (id: string): string => `final call ${id}`

/** Entry that a run has if a signal to it was set aside. Its value changes with each such signal. */
export const setAsideCell = "signals set aside"

/** Entry with the last payload of a kept event. */
export const eventCell = (name: string): string => `event ${name}`

/** Entry with the name of the operator of an action. */
export const actionCell = (at: number, action: string): string => `action ${at} ${action}`

/** Pattern of `actionCell`, with groups for the time and the action. */
export const actionCellPattern = /^action (\d+) (\w+)$/

/** Name of the note with the limit. Processes that execute the runs of a workflow write it, and processes that start runs read it. */
export const limitName = (workflow: string): string => `payload limit of ${workflow}`

/** Name of the note with the limits of a workflow. The processes that execute its runs write it. */
export const limitsName = (workflow: string): string => `limits of ${workflow}`

/** Name of the note that says whether open runs may be in other queues than the limits of their workflow give them. */
export const queuesName = (workflow: string): string => `queues of ${workflow}`

/** Name of the note with the fingerprint of a version. */
export const fingerprintName = (workflow: string, version: number): string => `version ${version} of ${workflow}`

/** Name of the note with the handlers of a workflow, as its last process to start had them. */
export const handlersName = (workflow: string): string => `handlers of ${workflow}`

/** Name of the note with the searches for runs that wait for signals of older versions. */
export const removedSignalsName = (workflow: string): string => `removed signals of ${workflow}`

/** Name of the note that a workflow has if a signal to one of its runs was set aside. */
export const setAsideName = (workflow: string): string => `signals set aside of ${workflow}`

/** Name of the note with the last runs that have set a signal aside, for processes that get no notifications. */
export const lastAsideName = "last signals set aside"

/** Name of the note with the runs whose old visits a later call of `work` deletes. */
export const oldVisitsName = (workflow: string): string => `old visits of ${workflow}`

/** Name of the note with the state of a scheduler's job. */
export const jobName = (scheduler: string, id: string): string => `entry ${id} of scheduler ${scheduler}`
