/**
 * Compares two implementations by alternating between them, so that changes in the machine's speed affect both equally.
 * It measures the thread's CPU time, which excludes other work on the machine.
 */

/** Code to measure. One call of `run` does `operations` operations, and may return a Promise. */
export interface Subject {
  readonly operations: number
  readonly run: () => unknown
}

/** One row of the table. Times are medians of the rounds, in nanoseconds for one operation. */
export interface Comparison {
  readonly name: string
  readonly ours: number
  readonly theirs: number
  /** Median of the ratios of the single rounds. */
  readonly ratio: number
  readonly budget: number
}

const defaultRounds = Number(process.env.BENCH_ROUNDS ?? 15)

/** A garbage collection can take 30 ms. A round must span several, or its ratio shows only which side was hit. */
const roundNanos = 300e6

/** Returns the processor time that the thread has used, in nanoseconds. */
export const cpuNanos = (): number => {
  // Linux only updates a thread's CPU time at each scheduler tick, milliseconds apart. Reading the process's CPU time
  // forces an update.
  process.cpuUsage()
  const { system, user } = process.threadCpuUsage()
  return (system + user) * 1000
}

const time = async ({ operations, run }: Subject, repeat: number): Promise<number> => {
  const start = cpuNanos()
  for (let i = 0; i < repeat; i++) {
    const result = run()
    if (result instanceof Promise) await result
  }
  return (cpuNanos() - start) / (operations * repeat)
}

/** Runs the code until the JIT compiler has settled. Returns how many repetitions make a round long enough to time. */
const warmUp = async (subject: Subject): Promise<number> => {
  let repeat = 1
  for (let rounds = 0; rounds < 5;) {
    const nanos = (await time(subject, repeat)) * subject.operations * repeat
    if (nanos < roundNanos / 2) repeat *= 2
    else rounds++
  }
  return repeat
}

export const median = (values: ReadonlyArray<number>): number => {
  const sorted = [...values].sort((a, b) => a - b)
  return sorted[Math.floor(sorted.length / 2)]!
}

/** Prints one line of a table. */
export const columns = (name: string, ...values: ReadonlyArray<string>) =>
  console.log(name.padEnd(72) + values.map((cell) => cell.padStart(9)).join(""))

/** Times Sluice (`ours`) against an alternative (`theirs`). `budget` is the highest acceptable ratio between them. */
export const compare = async (
  name: string,
  budget: number,
  ours: Subject,
  theirs: Subject,
  rounds: number = defaultRounds
): Promise<Comparison> => {
  const [ourRepeat, theirRepeat] = [await warmUp(ours), await warmUp(theirs)]
  const pairs: Array<readonly [number, number]> = []
  // Alternate the order, because whichever runs second may pay for collecting the other's garbage.
  for (let i = 0; i < rounds; i++) {
    if (i % 2 === 0) {
      const our = await time(ours, ourRepeat)
      pairs.push([our, await time(theirs, theirRepeat)])
    } else {
      const their = await time(theirs, theirRepeat)
      pairs.push([await time(ours, ourRepeat), their])
    }
  }
  return {
    name,
    ours: median(pairs.map(([a]) => a)),
    theirs: median(pairs.map(([, b]) => b)),
    ratio: median(pairs.map(([a, b]) => a / b)),
    budget
  }
}
