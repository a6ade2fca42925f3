/**
 * Enforces concurrency and rate limits on tags. Runs of a workflow that have the same values for all limited tags form
 * a queue, for example one queue per customer. All journal backends use these rules to decide which queued runs may
 * begin.
 */
import { Duration, Record } from "effect"
import { count } from "../../core/base/displayText.ts"
import { type GraphTag, isLimited } from "../../core/graph/Graph.ts"
import type { LoadedRun, Move, RunFilter } from "./Journal.ts"
import { hasBegun } from "./runStatus.ts"

/** The limits that apply to each of a workflow's queues. The journal stores them as JSON. */
export interface QueueLimits {
  /** The names of the limited tags. Runs with the same values for these tags share a queue. */
  readonly tags: ReadonlyArray<string>
  /** How many runs of one queue may execute at the same time. Absent if there is no limit. */
  readonly concurrency?: number | undefined
  readonly rate?: Rate | undefined
  /**
   * Set if runs must execute in order, so that the newest input takes effect last. A run then never overtakes an older
   * run that is paused.
   */
  readonly keepsOrder?: true | undefined
}

/** At most `limit` runs of a queue may begin within any period of `window` milliseconds. */
export interface Rate {
  readonly limit: number
  readonly window: number
}

/**
 * The default if the journal has no stored limits. Older releases stored none, and allowed one active run per queue.
 */
const oneAtATime: QueueLimits = { tags: [], concurrency: 1 }

export const readLimits = (note: string | undefined): QueueLimits =>
  note === undefined ? oneAtATime : JSON.parse(note)

/** Returns the queue limits that a definition's tags declare, or `undefined` if no tag is limited. */
export const limitsOf = (tags: ReadonlyArray<GraphTag>): QueueLimits | undefined => {
  const limited = tags.filter(isLimited)
  const [first] = limited
  if (first === undefined) return undefined
  const { concurrency, latest, rate } = first
  return {
    tags: limited.map(({ name }) => name),
    concurrency,
    rate: rate && { limit: rate.limit, window: Duration.toMillis(rate.window) },
    keepsOrder: latest === true && concurrency === 1 ? true : undefined
  }
}

/**
 * Returns the name of the queue for a run with these encoded tags. `names` lists the limited tags in declaration order.
 */
export const queueOf = (names: ReadonlyArray<string>, tags: Readonly<Record<string, string>>): string =>
  JSON.stringify(names.map((name) => tags[name]))

export const sameQueueFilter = ({ tags: names }: QueueLimits, { tags, workflow }: LoadedRun): RunFilter => ({
  workflow,
  tags: Record.filter(tags, (_, name) => names.includes(name))
})

export const waitsForSlot = ({ isFirst, queue }: LoadedRun): boolean => queue !== undefined && !isFirst

/**
 * Returns the move that puts a run into the right queue, or `undefined` if it is already there. A run without any
 * limited tag is not moved. Otherwise, adding a tag would put all existing runs into one queue.
 */
export const requiredQueueMove = ({ tags: names }: QueueLimits, run: LoadedRun): Move | undefined => {
  const queue = queueOf(names, run.tags)
  return queue === run.queue || !names.some((name) => Object.hasOwn(run.tags, name))
    ? undefined
    : { run: run.key, queue, hasBegun: run.queue === undefined && hasBegun(run) }
}

/** The operations on one queue that a backend provides within a transaction. */
export interface Queue {
  /** An upper bound on the number of runs in the queue, which is available without counting them. */
  readonly maxRuns: number
  readonly usedSlots: () => number
  /** Returns the key of the next run in start order, or `undefined` if that run's status is not `queued`. */
  readonly next: () => number | undefined
  /** Counts the runs that have been given a slot, but that no process has claimed yet. */
  readonly due: () => number
  /**
   * Returns the time at which the `n`th most recent run began, counting from 1. Returns `undefined` if fewer than `n`
   * runs began later than the time `after`.
   */
  readonly begun: (n: number, after: number) => number | undefined
  /**
   * Gives a run a slot and makes it due. Under a rate limit, the run stays `queued` until a process claims it, and only
   * then counts as begun.
   */
  readonly admit: (run: number) => void
  /** Postpones a run until the time `until`, when the limits are checked again. */
  readonly putOff: (run: number, until: number) => void
  /** Sets the status `queued` on all due, unclaimed runs that now have to wait for a slot. */
  readonly queueDue: () => void
}

/**
 * The latest time that a `Date` can represent, in milliseconds since the epoch. The end of a very long rate limit
 * window is capped at this time.
 */
export const maxDateMillis = 8.64e15

/**
 * Gives slots to the next runs in a queue, as far as the limits allow. Due runs that get no slot are marked `queued`.
 * Otherwise a worker would have to claim them all before it reached another queue.
 */
export const admitQueuedRuns = ({ concurrency, rate }: QueueLimits, queue: Queue, now: number): void => {
  // Skip counting runs if the queue is too short to reach the limit. The factor is 2 because a rate limit can count a
  // retried run twice: once as begun and once as due.
  const isReachable = (limit: number) => limit <= 2 * queue.maxRuns
  const freeSlots =
    concurrency !== undefined && isReachable(concurrency) ? concurrency - queue.usedSlots() : Number.POSITIVE_INFINITY
  for (let admitted = 0; admitted < freeSlots; admitted++) {
    const next = queue.next()
    if (next === undefined) return
    const at = rate !== undefined && isReachable(rate.limit) ? earliestStartTime(rate, queue, now) : now
    if (at > now) {
      queue.putOff(next, Math.min(at, maxDateMillis))
      break
    }
    queue.admit(next)
  }
  queue.queueDue()
}

/**
 * Returns the earliest time at which the rate limit could let another run begin. The real time may be later, because a
 * run that has a slot only starts to count against the limit once it begins.
 */
const earliestStartTime = ({ limit, window }: Rate, queue: Queue, now: number): number => {
  const remainingStarts = limit - queue.due()
  return remainingStarts <= 0
    ? now + window
    : (queue.begun(remainingStarts, now - window) ?? Number.NEGATIVE_INFINITY) + window
}

/** Explains to a person what a queued run is waiting for. `tags` are the run's encoded tags. */
export const describeQueue = (
  { concurrency, rate, tags: names }: QueueLimits,
  tags: Readonly<Record<string, string>>,
  isPutOff: boolean
): string => {
  const sharedTags = names.map((name) => `${name} ${tags[name]}`).join(" and ")
  const queueDescription = sharedTags === "" ? "of its queue" : `with ${sharedTags}`
  if (rate !== undefined && (isPutOff || concurrency === undefined)) {
    const window = Duration.format(Duration.millis(rate.window))
    return `its turn: at most ${count(rate.limit, "run")} ${queueDescription} can start within ${window}`
  }
  return `other runs ${queueDescription}${concurrency === undefined ? "" : `: at most ${concurrency} at a time`}`
}
