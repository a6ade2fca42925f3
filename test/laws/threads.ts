/**
 * Checks one journal's test cases in several worker threads. Each thread has its own database, and takes the next case
 * from a shared counter.
 */
import { once } from "node:events"
import { inspect } from "node:util"
import { parentPort, Worker, workerData } from "node:worker_threads"
import type { Cell } from "./cells.ts"
import { check, type Options, type Result } from "./check.ts"

export interface Job extends Pick<Options, "moments" | "seed"> {
  readonly journal: Cell["journal"]
  readonly cells: ReadonlyArray<Cell>
  /** Executions are printed if the name of their injection point contains this text. */
  readonly show: string | undefined
}

/** An extra thread is only worth starting for this many test cases. */
const minCasesPerThread = 20

export const checkInThreads = async (job: Job, maxThreads: number, onCell: (result: Result) => void): Promise<void> => {
  const taken = new Int32Array(new SharedArrayBuffer(4))
  const start = () => new Worker(import.meta.filename, { workerData: { job, taken } }).on("message", onCell)
  const length = Math.min(maxThreads, Math.ceil(job.cells.length / minCasesPerThread))
  await Promise.all(Array.from({ length }, () => once(start(), "exit")))
}

function* take(cells: ReadonlyArray<Cell>, taken: Int32Array): Iterable<Cell> {
  for (let n = Atomics.add(taken, 0, 1); n < cells.length; n = Atomics.add(taken, 0, 1)) yield cells[n]!
}

const work = ({ cells, journal, moments, seed, show }: Job, taken: Int32Array, onCell: (result: Result) => void) => {
  const onPlay: Options["onPlay"] = ({ end, world: { calls, facts, ledger, sent } }, moment = "") => {
    if (show !== undefined && moment.includes(show))
      console.log(inspect({ moment, facts, sent, calls, ledger, end }, { depth: 4, breakLength: 200 }))
  }
  return check(journal, take(cells, taken), { moments, seed, onCell, onPlay })
}

if (parentPort !== null) await work(workerData.job, workerData.taken, (result) => parentPort!.postMessage(result))
