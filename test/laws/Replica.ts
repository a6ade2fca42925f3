/**
 * Simulates a lagging replica of the in-memory journal, which lacks the worker's most recent writes. It has every write
 * by senders and operators, because no law defines what happens to a lost start or signal.
 */
import type { MemoryDatabase } from "../../src/durable/backends/memory/MemoryJournal.ts"
import type { Journal } from "./journals.ts"
import type { Simulation } from "./Simulation.ts"

/** The `MemoryDatabase` behind each in-memory journal. */
export const memories = new WeakMap<Journal, MemoryDatabase>()

/** How far the replica lags. This is long enough to cover one external request and the journal writes around it. */
const lagSeconds = 2.5

export class Replica {
  private readonly memory: MemoryDatabase
  private readonly time: Simulation
  /** A snapshot of the journal from before each write that the replica may lack. */
  private missing: ReadonlyArray<{ readonly at: number; readonly text: string }> = []

  constructor(memory: MemoryDatabase, time: Simulation) {
    this.memory = memory
    this.time = time
  }

  private get recent() {
    return this.missing.filter(({ at }) => at >= this.time.now - lagSeconds)
  }

  beforeWrite(isByWorker: boolean): void {
    this.missing = isByWorker ? [...this.recent, { at: this.time.now, text: this.memory.json }] : []
  }

  /**
   * Reverts the journal to the replica's state, and returns the time of the first lost write. Sequence numbers are not
   * reused.
   */
  promote(): number | undefined {
    const [first] = this.recent
    if (first === undefined) return undefined
    this.memory.loadJson(JSON.stringify({ ...JSON.parse(first.text), count: this.memory.nextSequenceNumber() }))
    this.missing = []
    return first.at
  }
}
