/**
 * Records the externally visible behaviour of one test execution: the idempotency keys sent to the external service,
 * and the writes to the journal.
 */
import { Effect } from "effect"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import type { Journal } from "../journals.ts"
import { memories } from "../Replica.ts"
import type { World } from "../World.ts"

export interface Recorded {
  readonly keys: string
  readonly writes: string
}

export interface Judged extends Recorded {
  /** The laws or invariants that the execution violated. */
  readonly breaches: ReadonlyArray<string>
}

type Write = "create" | "commit" | "revise" | "send"

export class Recording {
  private readonly writes: Array<string> = []

  /** Creates an empty in-memory journal whose writes are recorded. */
  journal(writing: ReadonlyArray<Write> = ["create", "commit", "revise"]): Journal {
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
    return this.withKeys(ledger.map(({ key, kind, piece }) => `${kind} ${piece} ${key}`))
  }

  withKeys(keys: ReadonlyArray<string>): Recorded {
    return { keys: normalize(keys.join("\n")), writes: normalize(this.writes.join("\n")) }
  }
}

const uuids = /[0-9a-f]{8}-[0-9a-f-]{27}/g

/**
 * Matches the eight random characters that follow a run id in a key. The lookahead excludes fixed words of the same
 * length.
 */
const origins = /(?<=\/)(?!overtake|recorded|unclaime|continue)[0-9a-z]{8}(?![0-9a-z])/g

/** Matches an error's `stack` field, even in nested JSON. Stack traces differ between processes. */
const stacks = /,(\\*)"stack\1":\1".*?(?<!\\)\1"/g

const fibers = /(?<=fiberId\\*":)\d+/g

/**
 * Makes a recording deterministic: numbers the random parts of ids in order of appearance, and removes stack traces and
 * fiber ids.
 */
const normalize = (text: string): string => {
  const numbers = new Map<string, number>()
  const numbered = (part: string) => {
    if (!numbers.has(part)) numbers.set(part, numbers.size)
    return `#${numbers.get(part)}`
  }
  return text.replace(stacks, "").replace(fibers, "0").replace(uuids, numbered).replace(origins, numbered)
}
