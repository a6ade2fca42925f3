/**
 * Notes of a visit whose run is parked in a journal: deadlines, and numbers of attempts. When the run continues, the visit restarts, and
 * its notes show what has happened before.
 *
 * A run in memory has no notes: it waits in its fiber.
 */

import { Duration, Effect, Function, Record } from "effect"
import type { Limit } from "../../base/numbersAndTimes.ts"
import type { AnyEffect, RetryOptions } from "../../graph/Spec.ts"
import type { Waiting } from "../../types/Event.ts"
import { deadlineOfWait, timeoutLayer } from "../storedNames.ts"
import type { Frame } from "../undo/frame.ts"
import { AbandonedAttempts } from "../undo/frame.ts"
import type { FirstCall, KeyHolder } from "../keys/idempotencyKeys.ts"
import type { Position } from "./RestNotes.ts"
import { type AnySchedule, continued, type ScheduleProgress, withConditions } from "./schedules.ts"

/** Reason why a run waits, and its deadline in milliseconds since the epoch. */
export interface Park extends Pick<Waiting<string>, "for" | "signals" | "cause" | "until"> {
  /** Id of the run whose end this run waits for. */
  readonly run?: string
  /** Present if branches wait. The values of the other branches still count when the run continues. */
  readonly hasBranches?: true
  /** Present if the run was woken only for a signal or a time that it hears, and continues its former wait. */
  readonly isWoken?: true
}

/**
 * Result in place of a transition: the run waits in its journal, and its fiber ends. For the policies around the work, this result is a
 * success.
 */
export class Parked {
  readonly park: Park

  constructor(park: Park) {
    this.park = park
  }
}

/** Attempts that follow a schedule. */
export interface Tries extends ScheduleProgress {
  /** Number of failures in a row, if failures are tolerated. */
  readonly failed: number
}

/** Describes a wait until an instant, with the number of attempts in a row that had failed before it. */
type Parking = (until: number) => Park & { readonly failed?: number }

/**
 * Leaves a long wait to the journal. If a guard has to see the end of the wait, the run waits in its fiber instead. Returns `undefined` if
 * the wait is too short for that.
 */
export type Leave = (park: Park, millis: number) => Effect.Effect<void, Parked> | undefined

/** Layers of the timeouts and retries around the work of a state, by descriptive names. */
export type Layers = ReadonlyMap<string, number>

/** The notes of one visit, as data. */
export interface NotesData {
  /** Number of ended attempts. */
  readonly attempt: number
  /** Number of started attempts. The last one may be waiting. */
  readonly begun: number
  /** Start of the work, in milliseconds since the epoch, if it was later than the transition to the visit. */
  readonly began?: number | undefined
  /** Number of parts in the journal that belong to ended attempts of the visit. */
  readonly parts: number
  /** Those parts that are unfinished work and were not undone, each with the layer that has retried the work since. */
  readonly over?: Readonly<Record<string, number>>
  /**
   * End of each time limit, in milliseconds since the epoch, by layer. The layers around the work are numbered from 1, the innermost first.
   */
  readonly limits: Readonly<Record<string, number>>
  readonly tries: Readonly<Record<string, Tries>>
  /** Layer of each policy when the notes were written. Notes without `layers` belong to the present policies. */
  readonly layers?: Readonly<Record<string, number>>
  /** Times that the visit hears during its work, if there are any. */
  readonly heard?: HeardNotes | undefined
  /** Present if the function for the deadline of a wait has let the wait continue. */
  readonly alarm?: StoredTimer
  /** Present if a function has the idempotency key of the visit. Earlier releases read and write this without `keyHolder`. */
  readonly hasRefused?: true
  readonly keyHolder?: KeyHolder
  readonly firstCall?: FirstCall | undefined
  /** Present if a wait may have called the function for its deadline, and the journal has no result of that call. */
  readonly isExpiring?: true | undefined
  /** The same for a time that the visit hears during its work: the name of that time. */
  readonly calling?: string | undefined
  /** Names of the times that are durations, and so do not count while the run is paused. */
  readonly durations?: ReadonlyArray<string>
  /** Time at which the run had ended before an operator retried it. Durations do not count from then until its work continues. */
  readonly endedAt?: number | undefined
  /** Retries and timeouts of branches and compensations, by name. Present if the run has rested in the visit. */
  readonly positions?: Readonly<Record<string, Position>>
  /** Failures that a restart does not repeat, as JSON: the text of each cause by name. */
  readonly failures?: string | undefined
  /** Present if the run has parked in its rollback, and has taken its cancellation. */
  readonly isCancelled?: true | undefined
  /** Present if the run was being undone when it was blocked, with the reason of the rollback. */
  readonly undoing?: { readonly reason?: string | undefined }
  /** Present if the run is blocked for a function of `Durable.once`. */
  readonly undecided?: Undecided | undefined
}

/** Function of which only an operator can say whether it has written its SQL. */
export interface Undecided {
  readonly key: string
  /** Whether the function executes beside the work of its state. */
  readonly isBeside: boolean
}

/** Notes of the times that a visit hears during its work. */
export interface HeardNotes {
  /** Start of the work of the visit, in milliseconds since the epoch. */
  readonly since: number
  /** Times by name. */
  readonly times: Readonly<Record<string, StoredTimer>>
}

/** A time that a visit hears. */
export interface StoredTimer {
  /** Instant at which the time comes, in milliseconds since the epoch; `null` if it does not come again. */
  readonly at: number | null
  /** Number of calls of its function. */
  readonly calls: number
}

/** Data of a wait that lasts through all attempts of its visit. */
export interface WaitNotes {
  /** Next call of the function for the deadline, if that function has let the wait continue. */
  alarm?: StoredTimer | undefined
  keyHolder?: KeyHolder | undefined
  firstCall?: FirstCall | undefined
}

/** The layer of the work itself. */
export const work = 0

/** Layer for the time at which a visit starts, or continues with its next attempt. */
const beginning = -1

/** Notes of a visit that has not started. */
export const noNotes: NotesData = { attempt: 0, begun: 0, parts: 0, limits: {}, tries: {} }

/** Reads the notes of a visit as a journal stores them. A run without notes has `noNotes`. */
export const readNotes = (text: string | undefined): NotesData => (text === undefined ? noNotes : JSON.parse(text))

/** Notes of a visit that starts at an instant, as a journal stores them. */
export const beginningAt = (instant: number): string =>
  JSON.stringify({ ...noNotes, limits: { [beginning]: instant } } satisfies NotesData)

/** Returns the notes which say that the function for a time is being called; `undefined` for none. */
export const callingNotes = (time: string | undefined): Pick<NotesData, "isExpiring" | "calling"> =>
  time === deadlineOfWait ? { isExpiring: true, calling: undefined } : { isExpiring: undefined, calling: time }

/** Returns notes whose times do not count a pause. A point in time stays, and so does a time that had come before the pause. */
export const afterPause = (notes: NotesData, since: number, now: number): NotesData => {
  const { alarm, durations = [], heard, limits } = notes
  const later = <At extends number | null>(name: string, at: At): At | number =>
    at !== null && at > since && durations.includes(name) ? at + now - since : at
  const moved = (time: StoredTimer, name: string): StoredTimer => ({ ...time, at: later(name, time.at) })
  return {
    ...notes,
    limits: Record.map(limits, (end, layer) => (Number(layer) === work ? later(deadlineOfWait, end) : end)),
    ...(alarm && { alarm: moved(alarm, deadlineOfWait) }),
    ...(heard && { heard: { ...heard, times: Record.map(heard.times, moved) } })
  }
}

/** The notes of one visit. */
export class Checkpoint implements WaitNotes {
  attempt: number
  begun: number
  parts: number
  readonly over: Map<number, number>
  readonly limits: Map<number, number>
  readonly tries: Map<number, Tries>
  heard: HeardNotes | undefined
  alarm: StoredTimer | undefined
  keyHolder: KeyHolder | undefined
  firstCall: FirstCall | undefined
  /** Name of the time whose function an earlier process has called, until this process calls it again. */
  calling: string | undefined
  readonly durations: Set<string>
  /** Last deadline of the work, in milliseconds since the epoch. It stays when the work is interrupted, for a restart of the visit. */
  private deadline: number | undefined
  /** Whether timeouts start again, because they cannot be matched to the timeouts that had started. */
  readonly restartsTimeouts: boolean
  private readonly layers: Layers
  private readonly left = new Map<number, AbandonedAttempts>()

  /** Reads notes for the present layers of the policies. Notes of a removed policy are dropped. */
  constructor(
    {
      alarm,
      attempt,
      begun,
      calling,
      durations,
      firstCall,
      hasRefused,
      heard,
      isExpiring,
      keyHolder,
      layers: noted,
      limits,
      over = {},
      parts,
      tries
    }: NotesData = noNotes,
    layers: Layers
  ) {
    const { layerNow, restartsTimeouts } = noted === undefined ? byPosition : compareLayers(noted, layers, limits)
    this.restartsTimeouts = restartsTimeouts
    this.layers = layers
    this.heard = heard
    this.alarm = alarm
    const isForEarlier = keyHolder === "time" && firstCall !== undefined && alarm === undefined
    this.keyHolder = isForEarlier ? undefined : (keyHolder ?? (hasRefused ? "both" : undefined))
    this.firstCall = firstCall
    this.calling = isExpiring ? deadlineOfWait : calling
    this.durations = new Set(durations)
    this.attempt = attempt
    this.begun = begun
    this.parts = parts
    this.over = new Map(Object.entries(over).map(([part, layer]) => [Number(part), layerNow(layer) ?? work]))
    this.limits = numbered(limits, layerNow)
    this.tries = numbered(tries, layerNow)
  }

  get data(): NotesData {
    const { attempt, begun, limits, over, parts, tries } = this
    // Infinite limits need not be stored, and JSON cannot represent them.
    const ends = [...limits].filter(([, end]) => Number.isFinite(end))
    return {
      attempt,
      begun,
      parts,
      over: Object.fromEntries(over),
      limits: Object.fromEntries(ends),
      tries: Object.fromEntries(tries),
      ...this.ofCalls,
      ...(this.calling !== undefined && callingNotes(this.calling)),
      ...(this.layers.size === 0 ? {} : { layers: Object.fromEntries(this.layers) })
    }
  }

  /**
   * Notes of the calls for signals and times, which hold for all attempts. Earlier releases do not read `firstCall`, and get a key holder in
   * its place.
   */
  get ofCalls(): Partial<NotesData> {
    const { alarm, durations, firstCall, heard } = this
    const keyHolder = this.keyHolder ?? (firstCall !== undefined && firstCall.signal === undefined ? "time" : undefined)
    return {
      ...(heard && { heard }),
      ...(alarm && { alarm }),
      ...(durations.size > 0 && { durations: [...durations] }),
      ...(keyHolder && { hasRefused: true, keyHolder }),
      ...(firstCall && { firstCall })
    }
  }

  /** Returns the notes from which another process restarts the visit: those that the journal has, with the calls and times since. */
  forRestart(written: NotesData): NotesData {
    const { [beginning]: _, [work]: before, ...others } = written.limits
    const own = { [beginning]: this.begins, [work]: this.deadline ?? before }
    const limits = Record.filter(own as Record<string, number | undefined>, (end): end is number =>
      Number.isFinite(end)
    )
    return { ...written, ...this.ofCalls, limits: { ...others, ...limits } }
  }

  /** Notes the deadline of a wait or of a join. Returns whether a restart of the visit would have had none before. */
  setDeadline(until: number): boolean {
    const isFirst = this.deadline === undefined && !this.limits.has(work)
    this.deadline = until
    this.limits.set(work, until)
    return isFirst
  }

  /** Notes whether a time is a duration. */
  noteLimit(name: string, limit: Limit | undefined): void {
    if (Duration.isDuration(limit)) this.durations.add(name)
    else this.durations.delete(name)
  }

  /** Postpones the visit until an instant. */
  postpone(until: number): void {
    this.limits.set(beginning, until)
  }

  /** Whether the visit is postponed, and has not continued since. */
  get isPostponed(): boolean {
    return this.limits.has(beginning)
  }

  /** Whether the visit has to continue now, at its time or at one of its deadlines. Otherwise it was woken too early. */
  isDue(now: number): boolean {
    const isDue = !this.isPostponed || this.end <= now
    if (isDue) this.limits.delete(beginning)
    return isDue
  }

  /** End of the earliest time limit, in milliseconds since the epoch. */
  get end(): number {
    return Math.min(...this.limits.values())
  }

  /** Earliest time that the visit hears, in milliseconds since the epoch. */
  get hearsAt(): number {
    return Math.min(...Object.values(this.heard?.times ?? {}).map(({ at }) => at ?? Number.POSITIVE_INFINITY))
  }

  /** Start of a postponed visit, in milliseconds since the epoch; `undefined` if the visit is not postponed. */
  get begins(): number | undefined {
    return this.limits.get(beginning)
  }

  /** Executes work within the rest of its time limit. `left` is `undefined` if the limit has passed. */
  limited(
    layer: number,
    duration: Duration.Duration,
    work: (left: Duration.Duration | undefined) => AnyEffect
  ): AnyEffect {
    return Effect.clockWith((clock) => {
      const now = clock.currentTimeMillisUnsafe()
      const end = this.limits.get(layer) ?? now + Duration.toMillis(duration)
      this.limits.set(layer, end)
      return this.whileParked(layer, work(end > now ? Duration.millis(end - now) : undefined))
    })
  }

  /** Notes that a part of the visit is unfinished work. */
  giveUp(part: number): void {
    this.over.set(part, work)
  }

  /** Returns the frame of the attempts of a retry that ended before the visit restarted. */
  leftBy(layer: number): AbandonedAttempts {
    const left = this.left.get(layer) ?? new AbandonedAttempts()
    this.left.set(layer, left)
    return left
  }

  /** Retries attempts by a schedule, within a frame of the visit. */
  retried(
    layer: number,
    options: RetryOptions,
    attempts: AnyEffect,
    frame: Frame | undefined,
    leave: Leave
  ): AnyEffect {
    this.left.get(layer)?.place(frame)
    const schedule = this.scheduled(layer, withConditions(options), (until) => ({ for: "retry", until }), leave)
    return this.leaving(layer, Effect.retry(attempts, schedule))
  }

  /** Repeats the function of a poll by a schedule. */
  repeated(schedule: AnySchedule, park: Parking, asking: AnyEffect, leave: Leave): AnyEffect {
    return this.leaving(work, Effect.repeat(asking, this.scheduled(work, schedule, park, leave)))
  }

  /** Returns a schedule that continues from its position before the restart. It leaves long waits to the journal. */
  private scheduled(layer: number, schedule: AnySchedule, park: Parking, leave: Leave): AnySchedule {
    return continued(
      schedule,
      () => this.tries.get(layer),
      (steps, until, millis) => {
        for (const [part, by] of this.over) this.over.set(part, Math.max(by, layer))
        const { failed = 0, ...rest } = park(until)
        // The next attempt may leave a wait to the journal, too.
        this.tries.set(layer, { ...steps, failed })
        return leave(rest, millis)
      }
    )
  }

  private leaving(layer: number, effect: AnyEffect): AnyEffect {
    const left = Effect.catchIf(
      effect,
      (error) => error instanceof Parked,
      (parked) => Effect.succeed(parked)
    )
    return this.whileParked(layer, left)
  }

  /** Deletes the notes of a layer as soon as the layer has ended. If the layer has left a wait to the journal, its notes stay. */
  private whileParked(layer: number, effect: AnyEffect): AnyEffect {
    return Effect.onExitPrimitive(effect, (exit) => {
      if (exit._tag === "Failure" || !(exit.value instanceof Parked)) this.forget(layer)
      return undefined
    })
  }

  /** Deletes the notes of a layer and of all layers within it, so that they start again. */
  private forget(layer: number): void {
    if (this.calling === deadlineOfWait) this.calling = undefined
    for (const notes of [this.limits, this.tries]) {
      for (const inner of notes.keys()) if (inner <= layer) notes.delete(inner)
    }
  }
}

/** Converts notes by layer from JSON, which has layers as texts. */
const numbered = <A>(
  notes: Readonly<Record<string, A>>,
  layerNow: (layer: number) => number | undefined
): Map<number, A> => {
  const all = new Map<number, A>()
  for (const [layer, noted] of Object.entries(notes)) {
    const now = layerNow(Number(layer))
    if (now !== undefined) all.set(now, noted)
  }
  return all
}

/** Mapping for notes that name no policies: each layer keeps its number. */
const byPosition = { restartsTimeouts: false, layerNow: Function.identity<number> }

/**
 * Finds the present layers of policies by their former names. If one timeout with a limit in `limits` is gone, and one timeout is new, they
 * are the same timeout. A deploy has changed its duration.
 */
const compareLayers = (before: NonNullable<NotesData["layers"]>, now: Layers, limits: NotesData["limits"]) => {
  const names = new Map(Object.entries(before).map(([name, layer]) => [layer, name]))
  const gone = Object.entries(before).filter(([name, layer]) => !now.has(name) && limits[layer] !== undefined)
  const added = [...now].filter(([name]) => !Object.hasOwn(before, name) && name.startsWith(timeoutLayer()))
  const isSame = gone.length === 1 && added.length === 1
  return {
    restartsTimeouts: !isSame && gone.length > 0 && added.length > 0,
    layerNow: (layer: number): number | undefined => {
      if (layer <= work) return layer
      return isSame && layer === gone[0]![1] ? added[0]![1] : now.get(names.get(layer) ?? "")
    }
  }
}
