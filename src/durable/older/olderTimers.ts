/**
 * Releases up to 0.12.0 stored timers without their identities. When such a run is first loaded, this file works out
 * which of the state's timers they are.
 *
 * We match timers by duration. If the leftover timers have the same positions in both lists, we assume that their
 * durations changed. Otherwise they are new. For example, starting from timers of [3, 7] days:
 *
 * - [7, 3]: both timers have moved.
 * - [4, 7]: the first timer has a new duration.
 * - [1, 3, 7]: the first timer is new.
 *
 * Timers whose limit is a function are recognized by their dates (see `computedTimers.ts`).
 */

import { Array } from "effect"
import type { TimerIdentity } from "../../core/engine/model/waiting.ts"
import { baseTimerName, computedTimerName, waitDeadlineName } from "../../core/engine/names/storedNames.ts"
import { askDate } from "../../core/engine/userCode/timerDates.ts"
import type { Node } from "../../core/engine/visit/Visit.ts"
import { isReminderId } from "../../core/graph/timerIds.ts"
import type { CheckpointData } from "../journal/checkpointData.ts"
import type { LoadedRun } from "../journal/Journal.ts"
import type { WorkerHost } from "../worker/host/WorkerHost.ts"
import { keyOf, progressOf, type TimerMatches, timersStartOf, wasCalled } from "../worker/owned/storedTimers.ts"
import { applyMatches } from "../worker/owned/timerMatching.ts"
import { inputReader } from "../worker/values/DecodedValues.ts"
import { type Recognized, recognizeComputed } from "./computedTimers.ts"

/** The moment at which a run is loaded. */
interface TimerLoad {
  readonly now: number
  /** Makes the context for a timer's function. */
  readonly timerContext: () => object
}

/** Gives the checkpoint the state's current timers, unless it is unknown which of them has been called. */
export const convertTimers = (
  checkpoint: CheckpointData,
  { id, input, visit }: LoadedRun,
  host: WorkerHost
): { readonly checkpoint: CheckpointData; readonly areUnknown: boolean } => {
  const { codecs, graph, machine } = host.code
  const state = machine.nodes.get(visit.place)!
  const stored = checkpoint.timers?.length ? checkpoint.timers : inferOlderTimers(checkpoint, state)
  if (stored.length === 0 || stored[0]!.id !== undefined) return { checkpoint, areUnknown: false }
  // The engine's run does not exist yet, so a timer whose function needs the store or a key is not recognized.
  const timerContext = () => ({
    run: { id },
    state: visit.place,
    payload: codecs.payload(visit.place).decode(visit.payload),
    input: inputReader(codecs, graph.start, input)(),
    attempt: 1,
    store: {}
  })
  const since = timersStartOf(checkpoint, visit.at)
  const matches = matchOlderTimers(checkpoint, stored, state, since, { now: host.now(), timerContext })
  const { isAmbiguous, notes } = applyMatches(checkpoint, stored, matches, state, visit.at)
  // Without a list, the next write would fill in the current timers, and hide that a deploy has changed them.
  return { checkpoint: isAmbiguous ? { ...notes, timers: notes.timers ?? [] } : notes, areUnknown: isAmbiguous }
}

const matchOlderTimers = (
  checkpoint: CheckpointData,
  stored: ReadonlyArray<TimerIdentity>,
  state: Node,
  since: number,
  load: TimerLoad
): TimerMatches => {
  const current = state.timers
  // A timer whose handler has stayed is a reminder. As a deadline, it would count as fired, and never end the state.
  const mayBeSame = (former: TimerIdentity, { id }: TimerIdentity): boolean =>
    isReminderId(id) || !progressOf(checkpoint, former)?.calls
  const matchesByPosition = stored.some((timer) => wasCalled(checkpoint, timer)) && areRescaled(stored, current)
  const guesses = matchesByPosition
    ? stored
    : pairTimers(stored, current, recognize(checkpoint, stored, state, since, load), mayBeSame)
  const matches = current.map((timer, index) => {
    const former = guesses[index]
    return former && mayBeSame(former, timer) ? former : undefined
  })
  const added = current.filter((_, index) => matches[index] === undefined)
  const mayRepeat = (former: TimerIdentity): boolean =>
    matches.includes(former)
      ? // An earlier deploy has moved a wait's own deadline. Its first call then had its own key, but now gets the state's.
        keyOf(former) === waitDeadlineName && former.name !== waitDeadlineName && !progressOf(checkpoint, former)?.calls
      : added.some((timer) => mayBeSame(former, timer))
  return { matches, isAmbiguous: stored.some((former) => wasCalled(checkpoint, former) && mayRepeat(former)) }
}

/**
 * Whether a deploy rescaled the timers, such as from [3, 7] days to [1, 3]. The longest duration must have changed. The
 * number of timers and their ranking by duration must be the same. Rescaled timers match by position.
 */
const areRescaled = (stored: ReadonlyArray<TimerIdentity>, current: ReadonlyArray<TimerIdentity>): boolean => {
  const limitsOf = (timers: ReadonlyArray<TimerIdentity>) => timers.map(({ limit }) => Number.parseFloat(limit))
  const ranksOf = (limits: Array<number>) =>
    limits.map((limit) => limits.filter((other) => other < limit).length).join()
  const [before, now] = [limitsOf(stored), limitsOf(current)]
  if ([...before, ...now].some(Number.isNaN)) return false
  return Math.max(...before) !== Math.max(...now) && ranksOf(before) === ranksOf(now)
}

const recognize = (
  checkpoint: CheckpointData,
  stored: ReadonlyArray<TimerIdentity>,
  state: Node,
  since: number,
  { now, timerContext }: TimerLoad
): Recognized | undefined => {
  const isComputed = ({ limit }: TimerIdentity) => limit === computedTimerName
  const before = stored.filter(isComputed).map((timer) => ({ timer, progress: progressOf(checkpoint, timer) }))
  const current = state.timers.filter(isComputed).map((timer) => ({
    timer,
    isOfPhase: state.phaseTimers.has(timer.name),
    askDate: () => askDate(state, timer.name, timerContext, since)
  }))
  return recognizeComputed(before, current, now)
}

/**
 * Returns the matching stored timer for each current timer. Timers with the same duration match in order, but only if
 * there are as many of them as before. Without `recognized`, all computed durations count as the same.
 */
const pairTimers = (
  stored: ReadonlyArray<TimerIdentity>,
  current: ReadonlyArray<TimerIdentity>,
  recognized: Recognized | undefined,
  mayBeSame: (former: TimerIdentity, timer: TimerIdentity) => boolean
) => {
  const withSameLimit = (timers: ReadonlyArray<TimerIdentity>, { limit }: TimerIdentity) =>
    timers.filter((other) => other.limit === limit)
  const matches = current.map((timer) => {
    if (recognized?.has(timer)) return recognized.get(timer)
    const [before, now] = [withSameLimit(stored, timer), withSameLimit(current, timer)]
    return before.length === now.length ? before[now.indexOf(timer)] : undefined
  })
  const areInPlace =
    stored.length === current.length && matches.every((match, at) => match || !matches.includes(stored[at]))
  if (!areInPlace) return matches
  return matches.map((match, at) => match ?? (mayBeSame(stored[at]!, current[at]!) ? stored[at] : undefined))
}

/**
 * Reconstructs the timers for a checkpoint from an earlier release, which stored neither their order nor how long the
 * state waits for a signal.
 */
const inferOlderTimers = (checkpoint: CheckpointData, { timers, isWait }: Node): ReadonlyArray<TimerIdentity> => {
  const stored = Object.keys(checkpoint.heard?.times ?? {})
  const current = timers.flatMap(({ name }) => (name === waitDeadlineName ? [] : name))
  const isSameNumber = stored.length === current.length
  const removed = Array.difference(stored, current)
  // Pair the new durations with the removed ones, shortest first. `Object.keys` does the sorting, because it returns
  // numeric keys in ascending order.
  const added = Object.keys(Object.fromEntries(Array.difference(current, stored).map((name) => [name, name])))
  const names = isSameNumber ? current.map((name) => removed[added.indexOf(name)] ?? name) : stored
  const afterTimers = names.map((name) => ({ name, limit: baseTimerName(name) }))
  const mayBeComputed = !isSameNumber && stored.includes(computedTimerName) && timers[0]?.limit === computedTimerName
  const deadline = { name: waitDeadlineName, limit: mayBeComputed ? computedTimerName : "" }
  const hasStoredDeadline = isWait && (progressOf(checkpoint, deadline) !== undefined || checkpoint.isExpiring === true)
  // A `wait` state may have a deadline, but a checkpoint written between two attempts does not show it. If the current
  // code has a deadline, assume that the old code did too.
  const isPresumed = isSameNumber && stored.length > 0 && timers.length > current.length
  return hasStoredDeadline || isPresumed ? [deadline, ...afterTimers] : afterTimers
}
