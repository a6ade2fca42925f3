/** Decides which repeats of a unit of work are explained by the end of a process, or by the loss of its runs. */
import type { Eviction } from "./evictions.ts"
import { type Entry, type Event, processOf } from "./ledger.ts"
import { nameOf } from "./storage.ts"

/** A ledger entry and its line number. */
export interface NumberedEntry extends Entry {
  readonly at: number
}

export class Ends {
  /** The line at which each process was killed. */
  private readonly killed = new Map<number, number>()
  /** When each process that never registered again was declared dead, by its name. */
  private readonly evicted = new Map<string, number>()
  /** The lives that ended because their process learned that it was declared dead. */
  readonly lost = new Set<number>()

  constructor(lines: ReadonlyArray<Entry | Event>, evictions: ReadonlyArray<Eviction>) {
    for (const [at, { kind, life }] of lines.entries()) {
      if (kind === "killed" && !this.killed.has(processOf(life))) this.killed.set(processOf(life), at)
      if (kind === "lost") this.lost.add(life)
    }
    for (const { isLast, name, time } of evictions) if (isLast) this.evicted.set(name, time)
  }

  /**
   * Returns the executions of one unit of work that no failure explains. `counted` is the execution whose result was
   * stored. Any other is excused only if its process died or lost the run, and nothing excuses a repeat within one life.
   */
  unexplained(entries: ReadonlyArray<NumberedEntry>, counted: NumberedEntry | undefined): ReadonlyArray<NumberedEntry> {
    return entries.filter((entry, i) => {
      if (entries.slice(0, i).some(({ life }) => life === entry.life)) return true
      const process = processOf(entry.life)
      const next = entries[i + 1]
      const isKilled = next !== undefined && (this.killed.get(process) ?? next.at) < next.at
      // A process that was declared dead does not find out immediately, so it may even work after its successor.
      const isEvicted = (this.evicted.get(nameOf(process)) ?? Infinity) <= (next ?? entry).time
      return entry !== counted && !isKilled && !isEvicted && !this.lost.has(entry.life)
    })
  }

  /** Picks the execution that counts when no result was stored. */
  last(entries: ReadonlyArray<NumberedEntry>): NumberedEntry | undefined {
    const wasOwner = ({ life, time }: Entry) =>
      !this.lost.has(life) && time < (this.evicted.get(nameOf(processOf(life))) ?? Infinity)
    return entries.findLast(wasOwner) ?? entries.at(-1)
  }
}
