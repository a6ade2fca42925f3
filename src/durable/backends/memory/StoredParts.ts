/** Parts of a run in memory. No operation but `trim` reads the parts that it does not return. */

import type { Part, PartKey, Step } from "../../journal/Journal.ts"
import { afterVisitsKey, toStoredPart, visitOfReply } from "../../journal/replies.ts"
import { firstWhere } from "./binarySearch.ts"

export class StoredParts {
  /** Parts of visits, in order of their keys. Most are added and removed at the end. */
  private ordered: Array<Part> = []
  /** Replies, by the numbers of their messages. */
  readonly replies = new Map<number, Part>()

  constructor(parts: ReadonlyArray<Part> = []) {
    for (const part of parts) this.add(part)
  }

  /** All parts, for the text of a memory. */
  toJSON(): ReadonlyArray<Part> {
    return [...this.ordered, ...this.replies.values()]
  }

  add(part: Part): void {
    if (part.kind === "aside") this.remove(part)
    if (part.kind !== "reply") this.ordered.splice(this.indexOf(part), 0, part)
    else if (!this.replies.has(Number(part.name))) this.replies.set(Number(part.name), toStoredPart(part))
  }

  /** Removes a part, and returns whether it was there. */
  remove(key: PartKey): boolean {
    const index = this.indexOf(key)
    const part = this.ordered[index]
    return part !== undefined && compare(part, key) === 0 && this.ordered.splice(index, 1).length === 1
  }

  /** Returns the parts of a visit, without its replies. */
  ofVisit(seq: number): ReadonlyArray<Part> {
    const at = (seq: number) => firstWhere(this.ordered, (part) => part.seq >= seq)
    return this.ordered.slice(at(seq), at(seq + 1))
  }

  /** Parts of the signals that are set aside. */
  get aside(): ReadonlyArray<Part> {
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

  /** Numbers of the visits that have a step to undo. */
  get visitsToUndo(): ReadonlySet<number> {
    return new Set(this.ordered.flatMap(({ seq, undo }) => (undo ? seq : [])))
  }

  /** Deletes the parts of deleted visits, except the replies to `messages`. */
  trim(isDeleted: (seq: number) => boolean, messages: ReadonlySet<number>): void {
    this.ordered = this.ordered.filter(({ seq }) => !isDeleted(seq))
    for (const [message, reply] of this.replies)
      if (isDeleted(visitOfReply(reply)) && !messages.has(message)) this.replies.delete(message)
  }

  private indexOf(key: PartKey): number {
    return firstWhere(this.ordered, (part) => compare(part, key) >= 0)
  }
}

const isStep = (part: Part): part is Step => part.undo

/** Compares two parts by the order of their completion. */
const compare = (one: PartKey, other: PartKey): number => one.seq - other.seq || one.n - other.n
