/**
 * Holds the records ("parts") that a run writes while it is in a state: branch results, replies to requests, and notes
 * of what a rollback must undo. The records are sorted so that common operations need not scan a long history.
 */

import type { Part, PartKey, Step } from "../../journal/Journal.ts"
import { afterVisitsKey, toStoredPart, visitOfReply } from "../../journal/replies.ts"
import { undoneStepKeyOf } from "../../journal/undoKeys.ts"
import { binarySearch } from "./binarySearch.ts"

export class StoredParts {
  /**
   * Branch results and records of what to undo, sorted by step number and then by completion order. Most insertions and
   * removals happen at the end.
   */
  private ordered: Array<Part> = []
  /** Replies to requests, keyed by the request's message number. */
  readonly replies = new Map<number, Part>()
  /** The results of undos, by their keys. A rollback would insert each of them at the start of `ordered`. */
  private undoResults: Map<string, Part> | undefined

  constructor(parts: ReadonlyArray<Part> = []) {
    for (const part of parts) this.add(part)
  }

  toJSON(): ReadonlyArray<Part> {
    return [...this.ordered, ...this.replies.values(), ...(this.undoResults?.values() ?? [])]
  }

  add(part: Part): void {
    if (part.kind === "aside" || part.kind === "left") this.remove(part)
    if (part.kind === "undo") this.undoResults = (this.undoResults ?? new Map()).set(`${part.seq}/${part.n}`, part)
    else if (part.kind !== "reply") this.ordered.splice(this.indexOf(part), 0, part)
    else if (!this.replies.has(Number(part.name))) this.replies.set(Number(part.name), toStoredPart(part))
  }

  remove(key: PartKey): boolean {
    const index = this.indexOf(key)
    const part = this.ordered[index]
    return part !== undefined && compare(part, key) === 0 && this.ordered.splice(index, 1).length === 1
  }

  /** Returns the results that were recorded during step number `seq`. Replies to requests are not included. */
  inVisit(seq: number): ReadonlyArray<Part> {
    const firstIndexAt = (seq: number) => binarySearch(this.ordered, (part) => part.seq >= seq)
    return this.ordered.slice(firstIndexAt(seq), firstIndexAt(seq + 1))
  }

  /** The signals that were set aside or are left over. They sort after all other records. */
  get deadLetters(): ReadonlyArray<Part> {
    return this.ordered.slice(this.indexOf(afterVisitsKey))
  }

  get branches(): ReadonlyArray<Part> {
    return this.ordered.filter(({ kind }) => kind === "branch" || kind === "item")
  }

  get over(): ReadonlyArray<Part> {
    return this.ordered.filter(({ kind }) => kind === "over")
  }

  toUndo(before: PartKey, limit: number, from: number): ReadonlyArray<Step> {
    const steps: Array<Step> = []
    for (let index = this.indexOf(before) - 1; index >= 0 && steps.length < limit; index--) {
      const part = this.ordered[index]!
      if (part.seq < from) break
      if (isStep(part)) steps.push(part)
    }
    return steps
  }

  undos(after: PartKey, limit: number, lastSeq: number): ReadonlyArray<Part> {
    return [...(this.undoResults?.values() ?? [])]
      .filter((part) => compare(part, after) > 0 && part.seq <= lastSeq)
      .sort(compare)
      .slice(0, limit)
  }

  /** The numbers of the steps whose work a rollback would have to undo. */
  get visitsToUndo(): ReadonlySet<number> {
    return new Set(this.ordered.flatMap(({ seq, undo }) => (undo ? seq : [])))
  }

  /**
   * Called when old steps are deleted from the history. Deletes their results, undos and replies too, but keeps the
   * replies to `keptMessages`.
   */
  trim(isDeleted: (seq: number) => boolean, keptMessages: ReadonlySet<number>): void {
    this.ordered = this.ordered.filter(({ seq }) => !isDeleted(seq))
    for (const [name, part] of this.undoResults ?? [])
      if (isDeleted(undoneStepKeyOf(part).seq)) this.undoResults?.delete(name)
    for (const [message, reply] of this.replies)
      if (isDeleted(visitOfReply(reply)) && !keptMessages.has(message)) this.replies.delete(message)
  }

  private indexOf(key: PartKey): number {
    return binarySearch(this.ordered, (part) => compare(part, key) >= 0)
  }
}

const isStep = (part: Part): part is Step => part.undo

const compare = (a: PartKey, b: PartKey): number => a.seq - b.seq || a.n - b.n
