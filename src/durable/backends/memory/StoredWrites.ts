/** Store of a run in memory: for each key, the last value that each visit has written. */
import { firstWhere } from "./firstWhere.ts"

/** Value that a visit wrote into the store; `null` if it emptied the key. */
export interface Write {
  readonly seq: number
  readonly name: string
  readonly value: string | null
}

export class StoredWrites {
  /** Writes by key, in order of their visits. */
  private readonly byName = new Map<string, Array<Write>>()

  constructor(writes: ReadonlyArray<Write>) {
    for (const write of writes) this.add(write)
  }

  /** All writes, for the text of a memory. */
  toJSON(): ReadonlyArray<Write> {
    return [...this.byName.values()].flat()
  }

  get isEmpty(): boolean {
    return this.byName.size === 0
  }

  add(write: Write): void {
    const writes = this.byName.get(write.name) ?? []
    if (writes.at(-1)?.seq === write.seq) writes.pop()
    writes.push(write)
    this.byName.set(write.name, writes)
  }

  /** Returns the values of the store at the start of a visit. */
  before(seq: number): Readonly<Record<string, string>> {
    const cells = [...this.byName].flatMap(([name, writes]) => {
      const { value = null } = writes[firstWhere(writes, (write) => write.seq >= seq) - 1] ?? {}
      return value === null ? [] : [[name, value] as const]
    })
    return Object.fromEntries(cells)
  }

  /** Deletes each value after which another one was written before the next of the remaining `visits`. */
  trim(visits: ReadonlyArray<{ readonly seq: number }>): void {
    for (const [name, writes] of this.byName) {
      const isRead = ({ seq }: Write, index: number): boolean => {
        const next = writes[index + 1]
        const visit = visits[firstWhere(visits, (visit) => visit.seq > seq)]
        return next === undefined || (visit !== undefined && visit.seq <= next.seq)
      }
      this.byName.set(name, writes.filter(isRead))
    }
  }
}
