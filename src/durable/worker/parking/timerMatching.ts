/**
 * Which stored timer of a visit is which `.after` of the present code. A timer is known by its limit, and takes its instant, its calls and its
 * keys to wherever a deploy moves it. If the other timers have the positions of stored ones, their limits have changed. Any others are new.
 * From [3, 7] days to [7, 3], both have moved. To [4, 7], the first has another limit. To [1, 3, 7], the first is new.
 */
import { Array, Record } from "effect"
import type { Node } from "../../../core/engine/model.ts"
import {
  type CheckpointData,
  type StoredTimer,
  startLayer,
  type TimerIdentity,
  timerCallFields,
  workLayer
} from "../../../core/engine/parking/checkpointData.ts"
import {
  baseTimerName,
  computedTimerName,
  duplicateTimerPrefix,
  waitDeadlineName
} from "../../../core/engine/storedNames.ts"
import { pendingTimerOf } from "../../records/legacyCheckpoints.ts"

type State = Pick<Node, "timers" | "isWait">

/**
 * Returns notes for the present timers. If a function that has acted may be called again under another key, the timers are `inDoubt`, and
 * the notes stay those of the former timers.
 */
export const forPresentTimers = (
  notes: CheckpointData,
  state: State,
  enteredAt: number
): { readonly notes: CheckpointData; readonly inDoubt: boolean } => {
  const present = state.timers
  const stored = notes.timers?.length ? notes.timers : unlisted(notes, state)
  if (stored.length === 0) return { notes, inDoubt: false }
  const keepPlaces = stored.some((timer) => wasCalled(notes, timer)) && areRescaled(stored, present)
  const formerOf: ReadonlyArray<TimerIdentity | undefined> = keepPlaces ? stored : pairs(stored, present)
  const gone = stored.filter((timer) => !formerOf.includes(timer))
  const inDoubt =
    (formerOf.includes(undefined) && gone.some((timer) => mayHaveActed(notes, timer))) ||
    present.some((timer, index) => losesKeyOfVisit(notes, formerOf[index], timer))
  // An empty list keeps the present timers out of the notes of an earlier release.
  if (inDoubt) return { notes: { ...notes, timers: notes.timers ?? [] }, inDoubt }

  const since = notes.heard?.since ?? notes.began ?? enteredAt
  const isWaiting = notes.limits[startLayer] === undefined
  const keys = new Set(stored.map(keyOf))
  const times = new Map<string, StoredTimer>()
  const names = new Map<string, string>()
  const timers = present.map(({ limit, name }, index): TimerIdentity => {
    const former = formerOf[index]
    const time = former && timeOf(notes, former)
    const staysDeadline = name === waitDeadlineName && former?.name === name
    if (former !== undefined) names.set(former.name, name)
    // Until its first call, a timer follows a new limit. The deadline of a wait does not.
    if (time !== undefined && (staysDeadline || former!.limit === limit || wasCalled(notes, former!)))
      times.set(name, time)
    const key = former === undefined ? claim(keys, limit) : keyOf(former)
    const isUnset = name === waitDeadlineName && !times.has(name) && isWaiting && notes.attempt === 0
    const from = isUnset ? (staysDeadline ? former.since : since) : undefined
    return { limit, name, ...(key !== name && { key }), ...(from !== undefined && { since: from }) }
  })

  const deadline = times.get(waitDeadlineName)
  times.delete(waitDeadlineName)
  const { alarm: _, ...rest } = notes
  const hadDeadline = stored[0]!.name === waitDeadlineName
  const isSameDeadline = names.get(waitDeadlineName) === waitDeadlineName
  const limits = hadDeadline && !isSameDeadline ? Record.remove(notes.limits, String(workLayer)) : notes.limits
  const matched: CheckpointData = {
    ...rest,
    ...timerCallFields(names.get(pendingTimerOf(notes) ?? "")),
    ...(deadline !== undefined && deadline.calls > 0 && { alarm: deadline }),
    timers,
    limits: !isSameDeadline && isWaiting && deadline?.at ? { ...limits, [workLayer]: deadline.at } : limits,
    heard: notes.heard || times.size > 0 ? { since, times: Object.fromEntries(times) } : undefined,
    durations: (notes.durations ?? []).flatMap((name) => names.get(name) ?? [])
  }
  return { notes: matched, inDoubt }
}

/** Whether the longest limit has changed, and neither the number nor the order of the timers. From [3, 7] to [1, 3], the 3 is another timer. */
const areRescaled = (stored: ReadonlyArray<TimerIdentity>, present: ReadonlyArray<TimerIdentity>): boolean => {
  const limitsOf = (timers: ReadonlyArray<TimerIdentity>) => timers.map(({ limit }) => Number.parseFloat(limit))
  const ranksOf = (limits: Array<number>) => limits.map((one) => limits.filter((other) => other < one).length).join()
  const [before, now] = [limitsOf(stored), limitsOf(present)]
  if ([...before, ...now].some(Number.isNaN)) return false
  return Math.max(...before) !== Math.max(...now) && ranksOf(before) === ranksOf(now)
}

/** Returns the stored timer of each present one. Timers with equal limits, or computed ones, are only known while their number stays. */
const pairs = (stored: ReadonlyArray<TimerIdentity>, present: ReadonlyArray<TimerIdentity>) => {
  const like = (timers: ReadonlyArray<TimerIdentity>, { limit }: TimerIdentity) =>
    timers.filter((other) => other.limit === limit)
  const known = present.map((timer) => {
    const [before, now] = [like(stored, timer), like(present, timer)]
    return before.length === now.length ? before[now.indexOf(timer)] : undefined
  })
  const areInPlace = stored.length === present.length && known.every((one, at) => one || !known.includes(stored[at]))
  return areInPlace ? known.map((one, at) => one ?? stored[at]) : known
}

/** Returns the timers of notes that earlier releases have written. These have neither the limit of the deadline, nor the order. */
const unlisted = (notes: CheckpointData, { timers, isWait }: State): ReadonlyArray<TimerIdentity> => {
  const stored = Object.keys(notes.heard?.times ?? {})
  const present = timers.flatMap(({ name }) => (name === waitDeadlineName ? [] : name))
  const isSameNumber = stored.length === present.length
  const gone = Array.difference(stored, present)
  // An object sorts its keys that are numbers. So the shortest new limit replaces the shortest stored one.
  const added = Object.keys(Object.fromEntries(Array.difference(present, stored).map((name) => [name, name])))
  const names = isSameNumber ? present.map((name) => gone[added.indexOf(name)] ?? name) : stored
  const heard = names.map((name) => ({ name, limit: baseTimerName(name) }))
  const mayBeComputed = !isSameNumber && stored.includes(computedTimerName) && timers[0]?.limit === computedTimerName
  const deadline = { name: waitDeadlineName, limit: mayBeComputed ? computedTimerName : "" }
  const isNoted = isWait && (timeOf(notes, deadline) !== undefined || notes.isExpiring === true)
  // No deadline is noted between two attempts.
  const isPresumed = isSameNumber && stored.length > 0 && timers.length > present.length
  return isNoted || isPresumed ? [deadline, ...heard] : heard
}

const keyOf = ({ key, name }: TimerIdentity): string => key ?? name

/** Returns a name for the keys of a new timer that no other one has. */
const claim = (keys: Set<string>, limit: string): string => {
  let key = limit
  for (let count = 2; keys.has(key); count++) key = `${duplicateTimerPrefix(limit)}${count}`
  keys.add(key)
  return key
}

const timeOf = ({ alarm, heard, limits }: CheckpointData, { name }: TimerIdentity): StoredTimer | undefined => {
  if (name !== waitDeadlineName) return heard?.times[name]
  const at = limits[workLayer]
  return alarm ?? (at === undefined ? undefined : { at, calls: 0 })
}

const wasCalled = (notes: CheckpointData, timer: TimerIdentity): boolean => {
  const { firstCall } = notes
  const hasFirstCall = timer.name === waitDeadlineName && keyOf(timer) === waitDeadlineName && firstCall !== undefined
  return (
    (timeOf(notes, timer)?.calls ?? 0) > 0 ||
    pendingTimerOf(notes) === timer.name ||
    (hasFirstCall && firstCall.signal === undefined)
  )
}

const mayHaveActed = (notes: CheckpointData, timer: TimerIdentity): boolean =>
  timeOf(notes, timer)?.isPlain ? pendingTimerOf(notes) === timer.name : wasCalled(notes, timer)

/** Whether a timer has moved during its first call, which has the key of the visit only while the timer is the deadline of its wait. */
const losesKeyOfVisit = (notes: CheckpointData, former: TimerIdentity | undefined, { name }: TimerIdentity): boolean =>
  former !== undefined &&
  keyOf(former) === waitDeadlineName &&
  (former.name === waitDeadlineName) !== (name === waitDeadlineName) &&
  wasCalled(notes, former) &&
  !timeOf(notes, former)?.calls

export const describeMovedTimer = (state: string): string =>
  `an \`.after\` of state '${state}' has been called, and a deploy has moved or replaced it, so it may be called again under a new idempotency key. Deploy the former timers of the state again, and use \`Durable.retry\`. Or check what has taken effect, and continue with \`from\``
