/**
 * Limits of queues. A queue has the runs of a workflow with equal values of all limited tags. All journals use the rules of this file.
 */
import { Duration, Record } from "effect"
import { count } from "../../core/base/displayText.ts"
import { type GraphTag, isLimited } from "../../core/graph/Graph.ts"
import type { LoadedRun, Move, RunFilter } from "./Journal.ts"
import { hasBegun } from "./runStatus.ts"

/** Limits for each queue of a workflow. A note in the journal stores them. */
export interface QueueLimits {
  /** Names of the tags in which the runs of a queue are equal. */
  readonly tags: ReadonlyArray<string>
  /** Number of runs of a queue that execute at once; absent if there is no such limit. */
  readonly concurrency?: number | undefined
  readonly rate?: Rate | undefined
  /** Present if the newest input has to be executed last. No run then begins before an older one that is paused. */
  readonly keepsOrder?: true | undefined
}

/** Largest number of runs of a queue that begin within any window, and the length of the window in milliseconds. */
export interface Rate {
  readonly limit: number
  readonly window: number
}

/** Limits of a workflow without a note. Releases that do not write the note have no other limits. */
const oneAtATime: QueueLimits = { tags: [], concurrency: 1 }

export const readLimits = (note: string | undefined): QueueLimits =>
  note === undefined ? oneAtATime : JSON.parse(note)

/** Limits of a definition; `undefined` if its tags have none. */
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

/** Returns the queue of a run with these stored tags. `names` are the limited tags, in the order of their declaration. */
export const queueOf = (names: ReadonlyArray<string>, tags: Readonly<Record<string, string>>): string =>
  JSON.stringify(names.map((name) => tags[name]))

/** Returns the filter for the runs with the limited tags of a run. */
export const withEqualTags = ({ tags: names }: QueueLimits, { tags, workflow }: LoadedRun): RunFilter => ({
  workflow,
  tags: Record.filter(tags, (_, name) => names.includes(name))
})

/** Whether a run has a queue, and no slot of it. */
export const waitsForSlot = ({ isFirst, queue }: LoadedRun): boolean => queue !== undefined && !isFirst

/**
 * Returns the move of a run to the queue that these limits give it; `undefined` if it is there. A run without any of the limited tags stays
 * where it is. Otherwise all runs from before a new tag would wait for each other.
 */
export const moveOf = ({ tags: names }: QueueLimits, run: LoadedRun): Move | undefined => {
  const queue = queueOf(names, run.tags)
  return queue === run.queue || !names.some((name) => Object.hasOwn(run.tags, name))
    ? undefined
    : { run: run.key, queue, hasBegun: run.queue === undefined && hasBegun(run) }
}

/** Access to a queue within a transaction of a journal. */
export interface Queue {
  /** Upper bound of the number of its runs, which is known without counting them. */
  readonly mostRuns: number
  /** Number of runs that have a slot. */
  readonly usedSlots: () => number
  /** Key of the next run in the order of the starts; `undefined` if that run is not queued. */
  readonly next: () => number | undefined
  /** Number of runs that have a slot, but have not been taken by a process since. */
  readonly due: () => number
  /** Time at which the `n`th last run has begun, from 1; `undefined` if fewer runs have begun after the time `after`. */
  readonly begun: (n: number, after: number) => number | undefined
  /**
   * Gives a run a slot, and makes it due. In a queue with a rate, the run stays `queued` until a process takes it, which is when it begins.
   */
  readonly admit: (run: number) => void
  /** Makes a run due at `until`, so that it checks the limits again. */
  readonly putOff: (run: number, until: number) => void
  /** Gives the status `queued` to all due runs without an owner that have to queue now. */
  readonly queueDue: () => void
}

/** Last instant that a date can have, in milliseconds since the epoch. A long window may end after it. */
export const lastInstant = 8.64e15

/**
 * Lets the next runs of a queue begin, as far as its limits allow. If the queue is then full, its other due runs are queued at once.
 * Otherwise a process would have to take each of them before it reaches the runs of other queues.
 */
export const admit = ({ concurrency, rate }: QueueLimits, queue: Queue, now: number): void => {
  // Runs are not counted for a limit that they cannot reach. A retried run counts twice for a rate: as begun, and as due.
  const isInReach = (limit: number) => limit <= 2 * queue.mostRuns
  const free =
    concurrency !== undefined && isInReach(concurrency) ? concurrency - queue.usedSlots() : Number.POSITIVE_INFINITY
  for (let admitted = 0; admitted < free; admitted++) {
    const next = queue.next()
    if (next === undefined) return
    const at = rate !== undefined && isInReach(rate.limit) ? mayBeginAt(rate, queue, now) : now
    if (at > now) {
      queue.putOff(next, Math.min(at, lastInstant))
      break
    }
    queue.admit(next)
  }
  queue.queueDue()
}

/** Time from which another run may begin. It may be later, as runs that are due have not begun yet. */
const mayBeginAt = ({ limit, window }: Rate, queue: Queue, now: number): number => {
  const free = limit - queue.due()
  return free <= 0 ? now + window : (queue.begun(free, now - window) ?? Number.NEGATIVE_INFINITY) + window
}

/** Describes what a queued run waits for. `tags` are the stored tags of the run. */
export const describeQueue = (
  { concurrency, rate, tags: names }: QueueLimits,
  tags: Readonly<Record<string, string>>,
  isPutOff: boolean
): string => {
  const shared = names.map((name) => `${name} ${tags[name]}`).join(" and ")
  const alike = shared === "" ? "of its queue" : `with ${shared}`
  if (rate !== undefined && (isPutOff || concurrency === undefined)) {
    const window = Duration.format(Duration.millis(rate.window))
    return `its turn: at most ${count(rate.limit, "run")} ${alike} can start within ${window}`
  }
  return `other runs ${alike}${concurrency === undefined ? "" : `: at most ${concurrency} at a time`}`
}
