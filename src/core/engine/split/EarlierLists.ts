/**
 * What the earlier attempts of a forEach have read in this process. Each attempt calls `items` again. A source that is used up would skip
 * work, a row with other content would repeat it under another key, and the second of two equal items would get the key of the first.
 */
import { Effect, Predicate } from "effect"
import type { Run } from "../model.ts"

/** What one attempt has read. The name of an item is its given one, or the item itself if it is no object. */
export interface Reading {
  readonly hasJoined: boolean
  /** Number of items from a source whose size was not known; `undefined` for a list, or if no attempt needs them again. */
  readonly pulled: number | undefined
  /** Names that objects have got from their content, if their work may remain. */
  readonly contents: ReadonlySet<string> | undefined
  /** Number of the items with each name, if they may use keys. */
  readonly counts: ReadonlyMap<unknown, number> | undefined
  /** Names of the items that may have taken effect, if the join reads the results of all items and no failure undoes them. */
  readonly counted: ReadonlySet<unknown> | undefined
  /** Whether the journal knows of further items. */
  readonly lacksStored: boolean
  /** Whether a restart loses what the items have changed in the store. */
  readonly needsChanges: boolean
}

/** Lists by the `itemTexts` of a visit, which its repeated children in memory share, and by the place within these. */
const lists = new WeakMap<object, Map<string, EarlierLists>>()

export class EarlierLists {
  private readonly sources = new WeakSet<object>()
  private readonly contents = new Set<string>()
  private readonly counted = new Set<unknown>()
  /** Number of the items with each name that several have had. */
  private readonly equals = new Map<unknown, number>()
  private isFirst = true
  private hasPulled = false
  private hasWarned = false

  private static of({ keys: { itemTexts, place } }: Run): EarlierLists {
    const places = lists.get(itemTexts) ?? new Map<string, EarlierLists>()
    const earlier = places.get(place) ?? new EarlierLists()
    lists.set(itemTexts, places.set(place, earlier))
    return earlier
  }

  /** Throws if an earlier attempt has read the same source, and that cannot begin again. */
  static checkSource(run: Run, source: unknown): void {
    if (!isReadOnce(source)) return
    const earlier = EarlierLists.of(run)
    if (earlier.sources.has(source))
      throw new Error(
        `State '${run.state}' of workflow '${run.workflow}' cannot be repeated: \`items\` returns the iterator or stream that an earlier attempt has read. ${openAgain}`
      )
    earlier.sources.add(source)
  }

  /** Lets the next attempt have the same source, because it needs none of the items that were read. */
  static release(run: Run, source: unknown): void {
    if (isReadOnce(source)) EarlierLists.of(run).sources.delete(source)
  }

  /** Notes the end of an attempt. Returns a warning if its items do not fit the earlier ones. */
  static compare(run: Run, reading: Reading): Effect.Effect<void> | undefined {
    if (
      (reading.pulled ?? reading.contents ?? reading.counted ?? reading.counts) === undefined &&
      !reading.needsChanges
    )
      return undefined
    const earlier = EarlierLists.of(run)
    if (earlier.hasWarned) return undefined
    const problem = earlier.addCounts(run.state, reading) ?? earlier.add(run.state, reading)
    earlier.isFirst = false
    if (problem === undefined) return undefined
    earlier.hasWarned = true
    return Effect.logWarning(`Run '${run.id}' of workflow '${run.workflow}' ${problem}`)
  }

  private addCounts(state: string, { counts, hasJoined }: Reading): string | undefined {
    for (const [name, count] of counts ?? []) {
      const before = this.equals.get(name) ?? 1
      if (count > before) this.equals.set(name, count)
      if (count < before && hasJoined)
        return `may have skipped work: state '${state}' had ${before} items with one name in an earlier attempt, and has ${count} now, so an item may have got the idempotency key of another one. ${nameThem}`
    }
    return undefined
  }

  private add(
    state: string,
    { contents = new Set(), counted, counts, hasJoined, lacksStored, needsChanges, pulled }: Reading
  ): string | undefined {
    if (pulled === 0 && this.hasPulled && hasJoined)
      return `may have skipped work: state '${state}' had items in an earlier attempt, and continues without any. ${openAgain}`
    this.hasPulled ||= pulled !== undefined && pulled > 0
    const before = this.contents.size
    for (const name of contents) this.contents.add(name)
    const [hasNew, lacksEarlier] = [this.contents.size > before, this.contents.size > contents.size]
    if (hasNew && lacksEarlier)
      return `may have repeated work under a new idempotency key: state '${state}' has items with other content than in an earlier attempt. ${nameThem}`
    if (counted === undefined)
      return needsChanges && lacksStored && hasJoined && this.isFirst
        ? `may have lost changes of the store: state '${state}' had items before its restart that have left its list. Store each item with its changes by \`.journal\` before the join`
        : undefined
    for (const name of counted) this.counted.add(name)
    // The journal also counts the items that have failed without using a key.
    const hasShrunk = lacksStored && (this.isFirst || counts !== undefined)
    return hasJoined && (hasShrunk || lacksEarlier || this.counted.size > counted.size)
      ? `may have lost results: state '${state}' had items in an earlier attempt that have left its list, so \`results\` lacks them. Retry single items by \`.policy\` before the join, and store them by \`.journal\` in a durable run`
      : undefined
  }
}

const nameThem = "Give the items unique names, such as `{ name: ({ item }) => item.id }`"

const openAgain = "Open the source within `items`, or retry single items by `.policy` before the join"

/** Whether a source is a generator, the iterator of a collection, a web stream, or a stream of Node. */
const isReadOnce = (source: unknown): source is object =>
  !Array.isArray(source) &&
  (/(?:Generator|Iterator|Iterator Helper|ReadableStream)\]$/.test(Object.prototype.toString.call(source)) ||
    Predicate.hasProperty(source, "readableEnded"))
