/**
 * Tracks the changes of one key that the journal has, although they may still be taken back. A failed branch's changes
 * are written with its failure, before anybody knows whether its own retry, the state's or an operator's will repeat it.
 *
 * A restart loses the `update` callbacks, so this class describes those changes as data. The value without all of them
 * works for every key. Taking back just one of several branches also needs each branch's share of the value, which only
 * sums and appended rows have.
 */
import { absent } from "../../../graph/storeValues.ts"
import { type Change, isRevocable, isSet, isWritten, type Operation, type Use, unset } from "./Change.ts"

/** An amount that was added to a number, or the positions of appended rows as pairs of start and length. */
export type Share = number | ReadonlyArray<readonly [start: number, length: number]>

export interface Revocable {
  /** The value without these changes. It is `unset` for appended rows, and if a callback has thrown, which leaves no shares. */
  readonly kept: unknown
  /** By branch name, where `""` stands for all other work. `null` is the only share, and so needs no description. */
  readonly shares: Readonly<Record<string, Share | null>>
}

/** The members of `KeyLog` that this class needs. We cannot import that class, because it imports this file. */
interface Log {
  readonly written: unknown
  /** Returns `unset` if a callback throws. */
  tryApply(changes: ReadonlyArray<Change>, start: unknown): unknown
  /** Like `tryApply`, for those of the log's written changes that `selects` accepts. */
  replayWritten(selects: (change: Change) => boolean): unknown
}

/** Sums of fractions depend on their order by about this much, relative to their terms. */
const roundingError = 1e-12

/** Each write stores the names again, so only the latest failures keep theirs. Earlier ones have usually ended for good. */
const maxNamedUses = 100

export class RevocableWrites {
  private readonly log: Log
  /** Each use has its amount once that has been computed. */
  private readonly uses = new Map<Use, number | undefined>()
  /** The value without the changes of `uses`, and before those in `unapplied`. If it is `unset`, the log is replayed. */
  private kept: unknown
  private unapplied: Array<Change> = []
  private isAppendOnly = true
  private description: Revocable | undefined = undefined

  constructor(log: Log, kept: unknown) {
    this.log = log
    this.kept = kept
  }

  get isEmpty(): boolean {
    return this.uses.size === 0
  }

  /** `writtenSetAt` is when the key's latest written `set` was made. */
  onWritten(changes: ReadonlyArray<Change>, writtenSetAt: number): void {
    this.description = undefined
    for (const change of changes) {
      this.isAppendOnly &&= change.kind === "append"
      if (isRevocable(change)) this.uses.set(change.use, undefined)
      // The place of a `set` in the log decides which changes it erases.
      else if (isSet(change) || change.at < writtenSetAt) this.kept = unset
      else this.unapplied.push(change)
    }
  }

  /** Returns whether the use had written changes. A restart must no longer take those back. */
  onKept(use: Use, writtenSetAt: number): boolean {
    if (!this.uses.delete(use)) return false
    this.onWritten(use.changes!.filter(isWritten), writtenSetAt)
    return true
  }

  onTakenBack(removed: ReadonlyArray<Change>): void {
    this.description = undefined
    for (const { use } of removed) {
      this.uses.delete(use)
      if (use.isStored) this.kept = unset
    }
  }

  /** Returns the same object until the key is written again. */
  describe(): Revocable {
    let surplus = this.uses.size - maxNamedUses
    for (const use of this.description ? [] : this.uses.keys()) if (surplus-- > 0) use.work = ""
    this.description ??= this.describeRows() ?? this.describeValue()
    return this.description
  }

  /** Positions spare each write of a batch a second copy of its whole list. */
  private describeRows(): Revocable | undefined {
    const { written } = this.log
    if (!this.isAppendOnly || !Array.isArray(written)) return undefined
    const owners = new Map<unknown, Array<string>>()
    let rowsLeft = 0
    for (const { changes, work } of this.uses.keys())
      for (const change of changes!)
        for (const row of change.kind === "append" && isWritten(change) ? change.operand : []) {
          const works = owners.get(row) ?? owners.set(row, []).get(row)!
          works.push(work)
          rowsLeft++
        }
    const shares = new Map<string, Array<[start: number, length: number]>>()
    for (let at = written.length - 1; at >= 0 && rowsLeft > 0; at--) {
      const work = owners.get(written[at])?.pop()
      if (work === undefined) continue
      rowsLeft--
      const ranges = shares.get(work) ?? shares.set(work, []).get(work)!
      const last = ranges.at(-1)
      if (last?.[0] === at + 1) ranges[ranges.length - 1] = [at, last[1] + 1]
      else ranges.push([at, 1])
    }
    if (rowsLeft > 0) return undefined
    const isCreated = this.kept === absent && this.unapplied.length === 0
    return { kept: isCreated ? absent : unset, shares: Object.fromEntries(shares) }
  }

  private describeValue(): Revocable {
    const unapplied = this.unapplied.splice(0)
    this.kept =
      this.kept === unset
        ? this.log.replayWritten(({ use }) => !this.uses.has(use))
        : this.log.tryApply(unapplied, this.kept)
    const works = new Set(Array.from(this.uses.keys(), ({ work }) => work))
    if (this.kept === unset) return { kept: unset, shares: {} }
    return { kept: this.kept, shares: this.findAmounts() ?? { [works.size === 1 ? [...works][0]! : ""]: null } }
  }

  /** Returns what each work has added, provided that this explains the written value. It would not for a maximum. */
  private findAmounts(): Revocable["shares"] | undefined {
    const { kept, log } = this
    const { written } = log
    if (typeof kept !== "number" || typeof written !== "number") return undefined
    const amounts = new Map<string, number>()
    let [sum, magnitude] = [kept, Math.abs(kept)]
    for (const [use, known] of this.uses) {
      const alone = known === undefined ? log.tryApply(use.changes!.filter(isWritten), kept) : undefined
      const amount = known ?? (typeof alone === "number" ? alone - kept : Number.NaN)
      this.uses.set(use, amount)
      amounts.set(use.work, (amounts.get(use.work) ?? 0) + amount)
      sum += amount
      magnitude += Math.abs(amount)
    }
    const tolerance = Number.isInteger(sum) && Number.isInteger(written) ? 0 : roundingError * magnitude
    return Number.isFinite(sum) && Math.abs(sum - written) <= tolerance ? Object.fromEntries(amounts) : undefined
  }
}

/** Turns a description back into a value, and the changes of each work that lead from there to `written`. */
export const toOperations = (
  { kept, shares }: Revocable,
  written: unknown
): { readonly kept: unknown; readonly operations: ReadonlyArray<readonly [work: string, Operation]> } => {
  const rows: ReadonlyArray<unknown> = Array.isArray(written) ? written : []
  const taken = new Set<number>()
  const toOperation = (share: Share | null): Operation => {
    if (share === null) return { kind: "set", operand: written }
    if (typeof share === "number") return { kind: "update", operand: (value) => Number(value) + share }
    const positions = share.toReversed().flatMap(([start, length]) => Array.from({ length }, (_, n) => start + n))
    for (const at of positions) taken.add(at)
    return { kind: "append", operand: positions.map((at) => rows[at]) }
  }
  const operations = Object.entries(shares).map(([work, share]) => [work, toOperation(share)] as const)
  return { kept: kept === unset ? rows.filter((_, at) => !taken.has(at)) : kept, operations }
}
