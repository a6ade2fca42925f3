/**
 * Replica of a journal in memory. It lacks the worker's writes of the last seconds. It has all that senders and operators have written, as
 * no law says what becomes of a start or a signal that is forgotten.
 */
import type { MemoryDatabase } from "../../src/durable/backends/memory/MemoryJournal.ts"
import type { Simulation } from "./Simulation.ts"

/** Seconds by which it is behind. A request to the partner and the writes around it fit into them. */
const lag = 2.5

export class Replica {
  private readonly memory: MemoryDatabase
  private readonly time: Simulation
  /** Content of the journal before each write that the replica may lack. */
  private missing: ReadonlyArray<{ readonly at: number; readonly text: string }> = []

  constructor(memory: MemoryDatabase, time: Simulation) {
    this.memory = memory
    this.time = time
  }

  private get recent() {
    return this.missing.filter(({ at }) => at >= this.time.now - lag)
  }

  beforeWrite(isByWorker: boolean): void {
    this.missing = isByWorker ? [...this.recent, { at: this.time.now, text: this.memory.json }] : []
  }

  /** Lets the journal go back, and returns the time of the first write that it has lost. No number is used again. */
  promote(): number | undefined {
    const [first] = this.recent
    if (first === undefined) return undefined
    this.memory.loadJson(JSON.stringify({ ...JSON.parse(first.text), count: this.memory.nextSequenceNumber() }))
    this.missing = []
    return first.at
  }
}
