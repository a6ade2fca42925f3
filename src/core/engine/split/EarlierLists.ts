/**
 * What the earlier attempts of a forEach have read in this process. Each attempt calls `items` again. A source that is used up would skip
 * work, and a row with other content would repeat it under another key.
 */
import { Effect, Exit, Predicate } from "effect"
import type { Run } from "../model.ts"

/** What one attempt has read. */
export interface Reading {
  /** Number of items from a source whose size was not known; `undefined` for a list. */
  readonly pulled: number | undefined
  /** Names that objects have got from their content, if their work may remain. */
  readonly contents: ReadonlySet<string> | undefined
  /** Given names, and items that are no objects, if the join reads the results of all items and no failure undoes them. */
  readonly counted: ReadonlySet<unknown> | undefined
}

/** Lists by the `itemTexts` of a visit, which its repeated children in memory share, and by the place within these. */
const lists = new WeakMap<object, Map<string, EarlierLists>>()

export class EarlierLists {
  private readonly sources = new WeakSet<object>()
  private readonly contents = new Set<string>()
  private readonly counted = new Set<unknown>()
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

  /** Notes the end of an attempt. Returns a warning if its items do not fit the earlier ones. */
  static compare(run: Run, reading: Reading, exit: Exit.Exit<unknown, unknown>): Effect.Effect<void> | undefined {
    if (reading.pulled === undefined && reading.contents === undefined && reading.counted === undefined)
      return undefined
    const earlier = EarlierLists.of(run)
    if (earlier.hasWarned) return undefined
    const problem = earlier.add(run.state, reading, Exit.isSuccess(exit))
    if (problem === undefined) return undefined
    earlier.hasWarned = true
    return Effect.logWarning(`Run '${run.id}' of workflow '${run.workflow}' ${problem}`)
  }

  private add(
    state: string,
    { contents = new Set(), counted, pulled }: Reading,
    hasJoined: boolean
  ): string | undefined {
    if (pulled === 0 && this.hasPulled && hasJoined)
      return `may have skipped work: state '${state}' had items in an earlier attempt, and continues without any. ${openAgain}`
    this.hasPulled ||= pulled !== undefined && pulled > 0
    const before = this.contents.size
    for (const name of contents) this.contents.add(name)
    const [hasNew, lacksEarlier] = [this.contents.size > before, this.contents.size > contents.size]
    if (hasNew && lacksEarlier)
      return `may have repeated work under a new idempotency key: state '${state}' has items with other content than in an earlier attempt. Give them a unique name, such as \`{ name: ({ item }) => item.id }\``
    if (counted === undefined) return undefined
    for (const name of counted) this.counted.add(name)
    return hasJoined && (lacksEarlier || this.counted.size > counted.size)
      ? `may have lost results: state '${state}' had items in an earlier attempt that have left its list, so \`results\` lacks them. Retry single items by \`.policy\` before the join`
      : undefined
  }
}

const openAgain = "Open the source within `items`, or retry single items by `.policy` before the join"

/** Whether a source is a generator, the iterator of a collection, a web stream, or a stream of Node. */
const isReadOnce = (source: unknown): source is object =>
  !Array.isArray(source) &&
  (/(?:Generator|Iterator|Iterator Helper|ReadableStream)\]$/.test(Object.prototype.toString.call(source)) ||
    Predicate.hasProperty(source, "readableEnded"))
