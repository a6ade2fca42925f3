/** The items that one attempt of a forEach reads, to be compared with those of other attempts. */
import { type Effect, Predicate, Result } from "effect"
import type { ItemLog, Label, Run } from "../model.ts"
import { EarlierLists } from "./EarlierLists.ts"
import type { FanOut } from "./FanOut.ts"
import type { Branches, Streamed } from "./items.ts"

/** What a forEach needs of its items. */
export interface Needs {
  readonly mayUseKey: boolean
  /** Whether the join reads the results of all items, and no failure undoes them. */
  readonly needsAll: boolean
  /** Whether the items change the store, and a crash loses these changes. */
  readonly needsChanges: boolean
  /** Whether the rule takes any items that succeed, and fails without them. */
  readonly takesAny: boolean
  /** Whether an attempt needs the finished items of an earlier one again: for their results, or because they were undone. */
  readonly needsFinished: boolean
}

/** How an attempt has ended. */
interface Ending {
  readonly hasJoined: boolean
  readonly branches: Branches | Streamed
  readonly fan: FanOut | undefined
  readonly log: ItemLog | undefined
  readonly contents: ReadonlySet<string> | undefined
}

export class ListReading {
  private readonly run: Run
  private readonly needs: Needs
  private readonly source: unknown
  /** Given names, and items that are no objects, by index. */
  private readonly names = new Map<number, unknown>()
  private count = 0

  constructor(run: Run, needs: Needs, source: unknown) {
    this.run = run
    this.needs = needs
    this.source = source
    if (!needs.takesAny) EarlierLists.checkSource(run, source)
  }

  add({ item, name }: Label, index: number): void {
    this.count++
    if (!this.needs.mayUseKey && !this.needs.needsAll) return
    if (name !== undefined || !Predicate.isObjectKeyword(item)) this.names.set(index, name ?? item)
  }

  /** Returns a warning if the items do not fit those of earlier attempts. */
  end({ branches, contents, fan, hasJoined, log }: Ending): Effect.Effect<void> | undefined {
    const { count, needs, run } = this
    const isFinished = fan?.decision === "proceed" && fan.tally.settled === count && !needs.needsFinished
    if (isFinished || (count === 0 && fan?.tally.total === 0)) EarlierLists.release(run, this.source)
    const counted = needs.needsAll ? this.effective(hasJoined ? undefined : fan) : undefined
    // An item that has not started may have the name of one that has.
    if (needs.mayUseKey && log === undefined && this.names.size > 0 && count !== branches.size)
      Result.try(() => branches.rest())
    return EarlierLists.compare(run, {
      hasJoined,
      pulled: branches.size === undefined && !(isFinished && count > 0) ? count : undefined,
      contents,
      counts: needs.mayUseKey ? this.counts : undefined,
      counted,
      needsChanges: needs.needsChanges && log !== undefined,
      lacksStored: log?.lacksEarlier === true
    })
  }

  /** An item that has failed without a key may leave the list, as a host does that is down. */
  private effective(failed: FanOut | undefined): ReadonlySet<unknown> {
    const failures = new Set(this.needs.mayUseKey ? [] : failed?.tally.failures.map(({ index }) => index))
    const names = new Set<unknown>()
    for (const [index, name] of this.names) if (!failures.has(index)) names.add(name)
    return names
  }

  private get counts(): ReadonlyMap<unknown, number> {
    const counts = new Map<unknown, number>()
    for (const name of this.names.values()) counts.set(name, (counts.get(name) ?? 0) + 1)
    return counts
  }
}
