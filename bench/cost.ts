/** Helpers that measure and format elapsed time and CPU time. */
import { Array, Effect } from "effect"
import { median } from "./harness.ts"

/** Elapsed time and processor time, in milliseconds. */
export interface Cost {
  readonly wall: number
  readonly processor: number
}

export const costOf = <A, E, R>(work: Effect.Effect<A, E, R>): Effect.Effect<Cost, E, R> =>
  Effect.suspend(() => {
    const start = performance.now()
    const before = process.cpuUsage()
    return Effect.map(work, () => {
      const { system, user } = process.cpuUsage(before)
      return { wall: performance.now() - start, processor: (system + user) / 1000 }
    })
  })

/** Runs `times` copies of `task` concurrently. */
export const runConcurrently = <A, E, R>(times: number, task: (n: number) => Effect.Effect<A, E, R>) =>
  Effect.forEach(
    Array.makeBy(times, (n) => n),
    task,
    { concurrency: "unbounded", discard: true }
  )

/** Formats measurements as "median (worst)". Pass `"lowest"` if higher values are better. */
export const formatSpread = (
  figures: ReadonlyArray<number>,
  worst: "highest" | "lowest" = "highest",
  digits = 0
): string => {
  const worstFigure = worst === "highest" ? Math.max(...figures) : Math.min(...figures)
  const format = (figure: number) => figure.toLocaleString("en", { maximumFractionDigits: digits })
  return `${format(median(figures))} (${format(worstFigure)})`
}
