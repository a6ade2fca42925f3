/**
 * Finds a timer that its run's timeout can never let fire, such as a 45-day dispute window in a run of 30 days. Such a
 * timer comes from a function, a date or `to.X.after`, because `implement` rejects a constant one.
 */
import { Effect } from "effect"
import { workLayer } from "../../../core/engine/model/waiting.ts"
import { metadataNames } from "../../../core/engine/names/runMetadata.ts"
import { waitDeadlineName } from "../../../core/engine/names/storedNames.ts"
import { runningTimers } from "../../../core/engine/time/runningTimers.ts"
import { timeoutMillisOf } from "../../records/metadata.ts"
import type { OwnedRun } from "../owned/OwnedRun.ts"

interface PendingTimer {
  readonly at: number
  /** When the timer started, unless an earlier visit to one of `earlierStates` started it. */
  readonly since: number
  readonly earlierStates: ReadonlyArray<string>
}

/** Needs no read, and so also holds for a timer whose start is not known. */
export const mayHaveLongTimer = (owned: OwnedRun): boolean =>
  timersPastDeadline(owned).some((timer) => timer.earlierStates.length > 0 || isLong(owned, timer))

/** Returns when the first timer that is at least as long as the run's whole timeout is due. */
export const readLongTimer = Effect.fnUntraced(function* (owned: OwnedRun): Effect.fn.Return<number | undefined> {
  const { host, key } = owned
  for (const timer of timersPastDeadline(owned)) {
    const { earlierStates } = timer
    const first =
      earlierStates.length === 0 ? undefined : yield* host.waitFor(host.journal.firstVisit(key, earlierStates, 0))
    // The current visit may have begun long after its transition.
    const since = first === undefined || first.seq === owned.seq ? timer.since : first.at
    if (isLong(owned, { ...timer, since })) return timer.at
  }
  return undefined
})

const isLong = ({ loaded }: OwnedRun, { at, since }: PendingTimer): boolean => at - since >= timeoutMillisOf(loaded)!

/** Whoever starts a run with its own timeout may well mean to cut a wait short. */
const timersPastDeadline = (owned: OwnedRun): ReadonlyArray<PendingTimer> =>
  owned.cells.metadata.has(metadataNames.ownTimeout())
    ? []
    : pendingTimers(owned)
        .filter(({ at }) => Number.isFinite(at) && at >= owned.loaded.deadline!)
        .sort((a, b) => a.at - b.at)

/** Leaves out a timer that has fired before, because it has shown that it can. */
const pendingTimers = ({ host, run, visit }: OwnedRun): ReadonlyArray<PendingTimer> => {
  const { checkpointIfAny: checkpoint, seq, transition } = visit
  if (checkpoint === undefined) return []
  const { node } = run
  const { alarm, begins, heard, isDelayed, limits } = checkpoint
  const { graph, machine } = host.code
  const work = machine.specs.get(node.name)?.work
  const earlierStatesOf = (name: string): ReadonlyArray<string> => {
    if (node.phaseTimers.has(name))
      return (graph.phases ?? []).flatMap(({ states }) => (states.includes(node.name) ? states : []))
    const isOwnDeadline = name === waitDeadlineName && work?._tag === "wait" && work.limit?.since === "first"
    return isOwnDeadline || node.firstVisitTimers.some((timer) => timer.name === name) ? [node.name] : []
  }
  const waitDeadline = node.isWait && !alarm?.calls ? limits.get(workLayer) : undefined
  const timers = [
    ...(waitDeadline === undefined ? [] : [{ name: waitDeadlineName, at: waitDeadline }]),
    ...Object.entries(heard?.times ?? {}).flatMap(([name, { at, calls }]) =>
      at === null || calls > 0 ? [] : { name, at }
    ),
    ...(isDelayed ? runningTimers(node.firstVisitTimers, run, transition.at) : [])
  ]
  const since = heard?.since ?? visit.began ?? transition.at
  return [
    ...(isDelayed && seq > 0 ? [{ at: begins!, since: transition.at, earlierStates: [] }] : []),
    ...timers.map(({ at, name }) => ({ at, since, earlierStates: earlierStatesOf(name) }))
  ]
}
