/**
 * The child process that benchmarks one engine. It imports no package but that engine, because its startup time is
 * measured too.
 */
import { type ChildProcess, fork } from "node:child_process"
import { once } from "node:events"
import type { Parked, Start, Waiters } from "./Engine.ts"

/** The result of a benchmark task: one or more durations, and the number of runs that it executed. */
export interface Measured {
  readonly millis: ReadonlyArray<number>
  readonly runs: number
  /** The process's resident memory at the end of the task, if the task measures it. */
  readonly megabytes?: number
}

const [file, url] = process.argv.slice(2)
const { start }: { readonly start: Start } = await import(`./${file}.js`)

/** Reads a clock that all processes share, in milliseconds. */
const now = (): number => Number(process.hrtime.bigint()) / 1e6

let onStep: ((at: number) => void) | undefined
const engine = await start(url!, async (count) => {
  onStep?.(now())
  return { count: count + 1, receipt: "r-2f6c01d9a4b7e3" }
})

let ids = 0
const nextId = (): string => `${performance.timeOrigin}-${ids++}`

const five = async (): Promise<void> => {
  const count = await engine.five(nextId())
  if (count !== 5) throw new Error(`A run of ${file} has counted ${count} steps, not 5`)
}

/** Executes runs one after another until the time `end`, and returns the duration of each. */
const runUntil = async (end: number): Promise<ReadonlyArray<number>> => {
  const millis: Array<number> = []
  do {
    const began = performance.now()
    await five()
    millis.push(performance.now() - began)
  } while (performance.now() < end)
  return millis
}

let waiters: Waiters | undefined
let sender: ChildProcess | undefined
const parked = new Map<string, Parked>()

/** Signals the waiting runs one after another. `send` returns the time at which it began to send. */
const signalAll = async (send: (id: string, run: Parked) => Promise<number>): Promise<Measured> => {
  const millis: Array<number> = []
  for (const [id, run] of parked) {
    const stepped = new Promise<number>((resolve) => {
      onStep = resolve
    })
    const sent = await send(id, run)
    millis.push((await stepped) - sent)
    await run.wait()
  }
  parked.clear()
  onStep = undefined
  return { millis, runs: millis.length }
}

const tasks = {
  together: async (duration: number): Promise<Measured> => {
    const began = performance.now()
    const all = await Promise.all(Array.from({ length: 100 }, () => runUntil(began + duration)))
    return { millis: [performance.now() - began], runs: all.flat().length, megabytes: process.memoryUsage.rss() / 1e6 }
  },
  alone: async (duration: number): Promise<Measured> => {
    const millis = await runUntil(performance.now() + duration)
    return { millis, runs: millis.length }
  },
  addWorkflows: async (count: number): Promise<Measured> => {
    await engine.addWorkflows?.(count)
    return { millis: [], runs: 0 }
  },
  park: async (runs: number): Promise<Measured> => {
    waiters ??= await engine.waiters()
    for (const id of Array.from({ length: runs }, nextId)) parked.set(id, await waiters.park(id))
    // Give the last runs time to start waiting for their signal.
    await new Promise((resolve) => setTimeout(resolve, 300))
    return { millis: [], runs }
  },
  signal: (): Promise<Measured> =>
    signalAll(async (_, run) => {
      const sent = now()
      await run.signal()
      return sent
    }),
  signalFromAnotherProcess: async (): Promise<Measured> => {
    if (sender === undefined) {
      sender = fork(`${import.meta.dirname}/sender.js`, [file!, url!])
      await once(sender, "message")
    }
    return signalAll(async (id) => {
      sender!.send(id)
      return (await once(sender!, "message"))[0]
    })
  }
}

export type Task = readonly [name: keyof typeof tasks, size: number]

await five()
process.send!({ millis: [performance.now()], runs: 1 } satisfies Measured)
process.on("message", async ([name, size]: Task) => process.send!(await tasks[name](size)))
process.on("disconnect", () => engine.close().then(() => process.exit()))
