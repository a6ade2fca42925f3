/** What one play shows to others: the keys that the external service gets, and the writes that the journal gets. */
import { Effect } from "effect"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { type Journal, memories } from "../journals.ts"
import type { World } from "../World.ts"

export interface Recorded {
  readonly keys: string
  readonly writes: string
}

const writing = ["create", "commit", "revise"] as const

export class Recording {
  private readonly writes: Array<string> = []

  /** Makes an empty journal in memory whose writes are recorded. */
  journal(): Journal {
    const memory = new MemoryDatabase()
    const real = make(memory)
    const recorded = writing.map((name) => [
      name,
      (...args: ReadonlyArray<unknown>) =>
        Effect.suspend(() => {
          this.note(name, args)
          return Reflect.apply(real[name], real, args)
        })
    ])
    const journal: Journal = { ...real, ...Object.fromEntries(recorded) }
    memories.set(journal, memory)
    return journal
  }

  note(name: string, value: unknown): void {
    this.writes.push(`${name} ${JSON.stringify(value)}`)
  }

  of({ ledger }: World): Recorded {
    const keys = ledger.map(({ key, kind, piece }) => `${kind} ${piece} ${key}`)
    return { keys: withoutChance(keys.join("\n")), writes: withoutChance(this.writes.join("\n")) }
  }
}

const uuids = /[0-9a-f]{8}-[0-9a-f-]{27}/g

/** The eight random characters after the id of a run. Stored words of that length are none. */
const origins = /(?<=\/)(?!overtake|recorded|unclaime|continue)[0-9a-z]{8}(?![0-9a-z])/g

/** The field `stack` of an error, also in JSON within JSON. It depends on the process that has made the error. */
const stacks = /,(\\*)"stack\1":\1".*?(?<!\\)\1"/g

const fibers = /(?<=fiberId\\*":)\d+/g

/** Numbers the random parts of ids in the order of their appearance, and removes stack traces and the numbers of fibers. */
const withoutChance = (text: string): string => {
  const numbers = new Map<string, number>()
  const numbered = (part: string) => {
    if (!numbers.has(part)) numbers.set(part, numbers.size)
    return `#${numbers.get(part)}`
  }
  return text.replace(stacks, "").replace(fibers, "0").replace(uuids, numbered).replace(origins, numbered)
}
