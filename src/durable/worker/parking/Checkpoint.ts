/** Notes of the present visit of a durable run. The retries, the poll and the timeouts of its state continue from them after a restart. */
import { Duration, Effect, Function, Record } from "effect"
import type { Limit } from "../../../core/base/numericValidation.ts"
import type { FirstCall, KeyHolder } from "../../../core/engine/idempotency/idempotencyKeys.ts"
import type { Node } from "../../../core/engine/model.ts"
import {
  type AttemptProgress,
  type CheckpointData,
  type Layers,
  Parked,
  type StoredTimer,
  startLayer,
  type TimerCheckpoint,
  type TimerIdentity,
  timerCallFields,
  type VisitCheckpoint,
  workLayer
} from "../../../core/engine/parking/checkpointData.ts"
import { timeoutPolicyName, waitDeadlineName } from "../../../core/engine/storedNames.ts"
import { AbandonedAttempts } from "../../../core/engine/undo/frame.ts"
import type { AnyEffect } from "../../../core/graph/HandlerSpec.ts"
import { keyHolderOf, pendingTimerOf } from "../../records/legacyCheckpoints.ts"

export class Checkpoint implements VisitCheckpoint {
  attempt: number
  begun: number
  parts: number
  readonly over: Map<number, number>
  readonly limits: Map<number, number>
  readonly tries: Map<number, AttemptProgress>
  heard: TimerCheckpoint | undefined
  alarm: StoredTimer | undefined
  keyHolder: KeyHolder | undefined
  firstCall: FirstCall | undefined
  calling: string | undefined
  readonly durations: Set<string>
  /** Last deadline of the work, in milliseconds since the epoch. It stays when the work is interrupted, for a restart of the visit. */
  private deadline: number | undefined
  /** Whether timeouts start again, because they cannot be matched to the timeouts that had started. */
  readonly restartsTimeouts: boolean
  private readonly layers: Layers
  private timers: ReadonlyArray<TimerIdentity>
  readonly left = new Map<number, AbandonedAttempts>()

  /** Reads notes for the present layers of the policies. Notes of a removed policy are dropped. */
  constructor(notes: CheckpointData, { layers, timers }: Pick<Node, "layers" | "timers">) {
    const { layers: noted, limits, over = {} } = notes
    const { layerNow, restartsTimeouts } = noted === undefined ? byPosition : compareLayers(noted, layers, limits)
    this.restartsTimeouts = restartsTimeouts
    this.layers = layers
    this.timers = notes.timers ?? timers
    this.heard = notes.heard
    this.alarm = notes.alarm
    this.keyHolder = keyHolderOf(notes)
    this.firstCall = notes.firstCall
    this.calling = pendingTimerOf(notes)
    this.durations = new Set(notes.durations)
    this.attempt = notes.attempt
    this.begun = notes.begun
    this.parts = notes.parts
    this.over = new Map(Object.entries(over).map(([part, layer]) => [Number(part), layerNow(layer) ?? workLayer]))
    this.limits = numbered(limits, layerNow)
    this.tries = numbered(notes.tries, layerNow)
  }

  get data(): CheckpointData {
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
      ...(this.calling !== undefined && timerCallFields(this.calling)),
      ...(this.layers.size === 0 ? {} : { layers: Object.fromEntries(this.layers) })
    }
  }

  /** Notes of the calls for signals and timers, which hold for all attempts. */
  get ofCalls(): Partial<CheckpointData> {
    const { alarm, durations, firstCall, heard, keyHolder } = this
    const calls: Partial<CheckpointData> = {
      ...(heard && { heard }),
      ...(alarm && { alarm }),
      ...(durations.size > 0 && { durations: [...durations] }),
      ...(keyHolder && { keyHolder }),
      ...(firstCall && { firstCall })
    }
    const hasTimes = Object.keys(calls).length > 0 || this.deadline !== undefined || this.limits.has(workLayer)
    return hasTimes && this.timers.length > 0 ? { ...calls, timers: this.timers } : calls
  }

  /** Returns the notes from which another process restarts the visit: those that the journal has, with the calls and times since. */
  forRestart(written: CheckpointData): CheckpointData {
    const { [startLayer]: _, [workLayer]: before, ...others } = written.limits
    const own = { [startLayer]: this.begins, [workLayer]: this.deadline ?? before }
    const limits = Record.filter(own as Record<string, number | undefined>, (end): end is number =>
      Number.isFinite(end)
    )
    return { ...written, ...this.ofCalls, limits: { ...others, ...limits } }
  }

  setDeadline(until: number): boolean {
    const isFirst = this.deadline === undefined && !this.limits.has(workLayer)
    this.deadline = until
    this.limits.set(workLayer, until)
    this.timers = this.timers.map(({ since: _, ...timer }) => timer)
    return isFirst
  }

  timer(name: string): TimerIdentity {
    return this.timers.find((timer) => timer.name === name)!
  }

  recordLimitKind(name: string, limit: Limit | undefined): void {
    if (Duration.isDuration(limit)) this.durations.add(name)
    else this.durations.delete(name)
  }

  /** Postpones the visit until an instant. */
  postpone(until: number): void {
    this.limits.set(startLayer, until)
  }

  get isPostponed(): boolean {
    return this.limits.has(startLayer)
  }

  /** Whether the visit has to continue now, at its time or at one of its deadlines. Otherwise it was woken too early. */
  isDue(now: number): boolean {
    const isDue = !this.isPostponed || this.end <= now
    if (isDue) this.limits.delete(startLayer)
    return isDue
  }

  /** End of the earliest time limit, in milliseconds since the epoch. */
  get end(): number {
    return Math.min(...this.limits.values())
  }

  /** Time of the next timer of the visit, in milliseconds since the epoch. */
  get hearsAt(): number {
    const times = Object.values(this.heard?.times ?? {})
    return Math.min(...times.map(({ at }) => at ?? Number.POSITIVE_INFINITY))
  }

  /** Whether a deploy has brought a timer whose time is not noted yet. */
  get hasNewTimer(): boolean {
    const { heard, timers } = this
    return heard !== undefined && timers.some(({ name }) => name !== waitDeadlineName && !(name in heard.times))
  }

  /** Start of a postponed visit, in milliseconds since the epoch; `undefined` if the visit is not postponed. */
  get begins(): number | undefined {
    return this.limits.get(startLayer)
  }

  /** Notes that a part of the visit is unfinished work. */
  giveUp(part: number): void {
    this.over.set(part, workLayer)
  }

  /** Returns the frame of the attempts of a retry that ended before the visit restarted. */
  leftBy(layer: number): AbandonedAttempts {
    const left = this.left.get(layer) ?? new AbandonedAttempts()
    this.left.set(layer, left)
    return left
  }

  /** Deletes the notes of a layer as soon as the layer has ended. If the layer has left a wait to the journal, its notes stay. */
  whileParked(layer: number, effect: AnyEffect): AnyEffect {
    return Effect.onExitPrimitive(effect, (exit) => {
      if (exit._tag === "Failure" || !(exit.value instanceof Parked)) this.forget(layer)
      return undefined
    })
  }

  /** Deletes the notes of a layer and of all layers within it, so that they start again. */
  private forget(layer: number): void {
    if (this.calling === waitDeadlineName) this.calling = undefined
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
const compareLayers = (
  before: NonNullable<CheckpointData["layers"]>,
  now: Layers,
  limits: CheckpointData["limits"]
) => {
  const names = new Map(Object.entries(before).map(([name, layer]) => [layer, name]))
  const gone = Object.entries(before).filter(([name, layer]) => !now.has(name) && limits[layer] !== undefined)
  const added = [...now].filter(([name]) => !Object.hasOwn(before, name) && name.startsWith(timeoutPolicyName()))
  const isSame = gone.length === 1 && added.length === 1
  return {
    restartsTimeouts: !isSame && gone.length > 0 && added.length > 0,
    layerNow: (layer: number): number | undefined => {
      if (layer <= workLayer) return layer
      return isSame && layer === gone[0]![1] ? added[0]![1] : now.get(names.get(layer) ?? "")
    }
  }
}
