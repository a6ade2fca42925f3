/**
 * Reads data of releases up to 0.12.0, which let a retried run or a repeated child reuse the idempotency keys of work
 * that was already done. No new run has such data.
 *
 * When a retry took a run back to an earlier state, it saved the visits (executions of a state) that the run had made
 * from there on. A new visit to the same state with the same payload "repeats" a saved one, and its work gets the same
 * keys unless that work was undone. The run's metadata records which new visit repeats which earlier one.
 */
import { usageName, workUnitName } from "../../../core/engine/idempotency/keyUsage.ts"
import { detectFormat } from "../../../core/engine/idempotency/RunFormat.ts"
import {
  firstGeneration,
  formatChildId,
  Generations,
  isFirstGeneration,
  type Named,
  type WorkId
} from "../../../core/engine/names/idempotencyKeys.ts"
import { metadataNames, type RunMetadata } from "../../../core/engine/names/runMetadata.ts"
import { isSignalCall, usageEntry } from "../../../core/engine/names/storedNames.ts"
import type { EarlierVisit, EarlierWork } from "../../journal/entryValues.ts"
import type { RunRecord } from "../../journal/Journal.ts"
import { runEntries } from "../../journal/runEntries.ts"
import { newWorkMarker, workGroups } from "../../journal/storedNames.ts"

/**
 * Reads the saved visits (executions of a state) that a retried run may repeat. Returns `undefined` if there are none.
 * Older releases copied saved visits into forks, so we ignore another run's visits.
 *
 * `isWait` says whether a visit's state waits for signals. Answering that needs migrations, which clients may lack, so
 * clients omit `isWait`.
 */
export const readEarlierVisits = (
  { cells, id, origin = id }: Pick<RunRecord, "id" | "origin"> & { readonly cells: Readonly<Record<string, string>> },
  store: { readonly metadata: RunMetadata },
  isWait?: (visit: EarlierVisit) => boolean
): EarlierVisits | undefined => {
  const stored = runEntries.earlierVisits.read(cells)
  if (stored?.origin !== origin) return undefined
  const resolveUnknownSignal = (visit: EarlierVisit, work: EarlierWork): EarlierWork => ({
    ...work,
    ...(work.signal === "unknown" && { signal: isWait!(visit) ? "taken" : undefined }),
    before: work.before && resolveUnknownSignal(visit, work.before)
  })
  const visits = isWait && stored.visits.map((visit) => ({ ...visit, work: resolveUnknownSignal(visit, visit.work) }))
  return new EarlierVisits(visits ?? stored.visits, store.metadata)
}

interface RepeatRange {
  readonly seq: number
  readonly index: number
  count: number
}

interface EarlierKey {
  readonly work: EarlierWork
  readonly generation: WorkId
}

const formatEarlierKey = ({ generation, work: { id, origin, seq } }: EarlierKey): string =>
  detectFormat(origin).workKey(origin ?? id, seq, generation)

/**
 * Looks up the idempotency keys that work had before a retry. In all methods, `seq` is the number of the new visit that
 * repeats the work.
 */
export class EarlierVisits {
  private readonly visits: ReadonlyArray<EarlierVisit>
  private readonly metadata: RunMetadata
  private readonly ranges: Array<RepeatRange>
  private readonly repeated = new Set<number>()
  private readonly generations = new Map<EarlierWork, Generations>()
  private readonly sets = new Map<ReadonlyArray<string>, ReadonlySet<string>>()

  constructor(visits: ReadonlyArray<EarlierVisit>, metadata: RunMetadata) {
    this.visits = visits
    this.metadata = metadata
    this.ranges = [...metadata].flatMap(([name, count]) => {
      const [, seq, index] = metadataNames.repeatRange.pattern.exec(name) ?? []
      return seq === undefined ? [] : { seq: Number(seq), index: Number(index), count }
    })
    for (const { count, index } of this.ranges) for (let n = 0; n < count; n++) this.repeated.add(index + n)
  }

  /** The visits from before the retry that have not been repeated yet, and still could be. */
  get unrepeated(): ReadonlyArray<EarlierVisit> {
    return this.metadata.has(metadataNames.noMoreRepeats())
      ? []
      : this.visits.filter((_, index) => !this.repeated.has(index))
  }

  workOf(seq: number): EarlierWork | undefined {
    const range = this.ranges.findLast((range) => range.seq <= seq)
    return range && seq < range.seq + range.count ? this.visits[range.index + seq - range.seq]?.work : undefined
  }

  /**
   * Records that the upcoming visit `seq` (an execution of a state) repeats a visit from before the retry. Picks the
   * first earlier visit that matches `isSame` and has not been repeated yet.
   */
  repeat(seq: number, isSame: (visit: EarlierVisit) => boolean): void {
    if (this.metadata.has(metadataNames.noMoreRepeats()) || this.repeated.size === this.visits.length) return
    const index = this.visits.findIndex((visit, index) => !this.repeated.has(index) && isSame(visit))
    if (index < 0) return
    let range = this.ranges.at(-1)
    if (range === undefined || range.seq + range.count !== seq || range.index + range.count !== index) {
      range = { seq, index, count: 0 }
      this.ranges.push(range)
    }
    this.repeated.add(index)
    this.metadata.set(metadataNames.repeatRange(range.seq, range.index), ++range.count)
  }

  /** Reverts any `repeat` call for the upcoming visit `seq`, because the transition to that visit was never written. */
  cancelRepeat(seq: number): void {
    const range = this.ranges.at(-1)
    if (range === undefined || range.seq + range.count <= seq) return
    this.repeated.delete(range.index + --range.count)
    const name = metadataNames.repeatRange(range.seq, range.index)
    if (range.count > 0) this.metadata.set(name, range.count)
    else {
      this.metadata.delete(name)
      this.ranges.pop()
    }
  }

  /**
   * Returns the executions of `state` from before the retry that have not been repeated yet. The new visit `seq` might
   * duplicate one of them. Returns `[]` if that visit already has a match, or an operator has declared it new.
   */
  unmatchedVisitsAt(seq: number, state: string, stateOf: (visit: EarlierVisit) => string): ReadonlyArray<EarlierVisit> {
    if (this.workOf(seq) !== undefined || this.metadata.has(newWorkMarker(seq))) return []
    return this.unrepeated.filter((visit) => stateOf(visit) === state)
  }

  reusesKey(work: EarlierWork, workId: WorkId): boolean {
    return this.findEarlierKey(work, workId, () => true) !== undefined
  }

  /**
   * Whether the state's join (or its handler for a child's outcome) already used its idempotency key before the retry,
   * but for different results. `input` is the hash of the current results.
   */
  hadOtherInput(seq: number, input: number): boolean {
    const inputs = this.usagesAt(seq).filter(([name]) => name === usageName("input"))
    return inputs.length > 0 && inputs.every(([, earlier]) => earlier !== input)
  }

  /** Returns the idempotency key from before the retry that this work reuses, or `undefined` if it gets a new one. */
  keyAt(seq: number, generation: WorkId = firstGeneration): string | undefined {
    const isStateWork = workUnitName(generation) === workGroups.state
    const input = isStateWork ? this.metadata.get(usageEntry(seq, usageName("input"))) : undefined
    const isCatchHandler = this.metadata.has(usageEntry(seq, usageName("caught", generation)))
    const found = this.findEarlierKey(
      this.workFor(seq, generation),
      generation,
      ({ generation: last, work: { isRenewed, uses } }) => {
        if (isStateWork && isRenewed) return false
        if (uses?.[usageName("catch", last)] === last.number) return isCatchHandler
        return input === undefined || (uses?.[usageName("input")] ?? input) === input
      }
    )
    return found && formatEarlierKey(found)
  }

  /** Returns the ids that the state's or branch's child run may have had before the retry, newest first. */
  childIdsAt(seq: number, branch: Named | undefined): Iterable<string> {
    return this.childIdsOf(this.workOf(seq), { ...firstGeneration, branch })
  }

  usagesAt(seq: number): ReadonlyArray<readonly [string, number]> {
    return usagesOf(this.workOf(seq))
  }

  /**
   * Whether the handler for `signal` (or for the deadline, if `undefined`) may use the waiting state's idempotency key.
   * After a retry, the key is reserved for the handler that had it before.
   */
  mayClaimKey(seq: number, signal: number | undefined): boolean {
    const work = this.workOf(seq)
    return work === undefined || signalOf(work) === signal
  }

  /**
   * Returns the record of the earlier visit that visit `seq` repeats. Returns `undefined` if the work has been undone
   * since the retry, and so needs a new idempotency key. Also returns `undefined` for signal handlers, whose keys a
   * retry does not change.
   */
  private workFor(seq: number, generation: WorkId): EarlierWork | undefined {
    const { call } = generation
    return isFirstGeneration(generation) && (call === undefined || !isSignalCall(call)) ? this.workOf(seq) : undefined
  }

  /**
   * Finds the earlier idempotency key that this work should reuse, or `undefined` if it needs a new one. `isSameUsage`
   * checks that the key was used for the same purpose.
   */
  private findEarlierKey(
    work: EarlierWork | undefined,
    workId: WorkId,
    isSameUsage: (found: EarlierKey) => boolean
  ): EarlierKey | undefined {
    if (work === undefined || this.isAmong(work.undone, workId)) return undefined
    if (work.signal === "taken" && workId.call === undefined) return undefined
    const generation = this.generationsOf(work).keyGeneration(this.lastGenerationOf(work, workId))
    const before = isFirstGeneration(generation) ? this.findEarlierKey(work.before, workId, isSameUsage) : undefined
    return before ?? (isSameUsage({ work, generation }) ? { work, generation } : undefined)
  }

  *childIdsOf(work: EarlierWork | undefined, workId: WorkId): Generator<string> {
    if (work === undefined || this.isAmong(work.undone, workId)) return
    const last = this.lastGenerationOf(work, workId)
    let generation = last
    yield childIdFor({ work, generation })
    for (generation of this.generationsOf(work).repeatedGenerations(last, this.isAmong(work.compensated, workId)))
      yield childIdFor({ work, generation })
    if (isFirstGeneration(generation)) yield* this.childIdsOf(work.before, workId)
  }

  private generationsOf(work: EarlierWork): Generations {
    const generations = this.generations.get(work) ?? new Generations(work.lives)
    this.generations.set(work, generations)
    return generations
  }

  private lastGenerationOf(work: EarlierWork, workId: WorkId): WorkId {
    const generations = this.generationsOf(work)
    if (workId.call === undefined) return generations.current(workId.branch, undefined)
    const call = `${work.seq}${workUnitName(workId)}`
    return { state: 1, call, number: generations.currentCallNumber(call) }
  }

  private setOf(names: ReadonlyArray<string>): ReadonlySet<string> {
    const set = this.sets.get(names) ?? new Set(names)
    this.sets.set(names, set)
    return set
  }

  private isAmong(names: ReadonlyArray<string> | undefined, workId: WorkId): boolean {
    if (names === undefined) return false
    const set = this.setOf(names)
    if (set.has(workUnitName(workId))) return true
    if (workId.call !== undefined) return set.has(workGroups.times)
    return set.has(workGroups.state) || (workId.branch !== undefined && set.has(workGroups.branches))
  }
}

const childIdFor = ({ generation, work: { id, origin = id, seq } }: EarlierKey): string =>
  formatChildId(origin, seq, generation)

/** Returns what each idempotency key was used for, oldest first. Includes the older visits that `work` repeated. */
export const usagesOf = (work: EarlierWork | undefined): ReadonlyArray<readonly [string, number]> =>
  work === undefined ? [] : [...usagesOf(work.before), ...Object.entries(work.uses ?? {})]

const signalOf = ({ before, signal }: EarlierWork): EarlierWork["signal"] => signal ?? (before && signalOf(before))
