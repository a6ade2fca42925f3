/** Cost of durable runs: time, and processor time. */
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

/** Runs `one` concurrently, `times` times. */
export const all = <A, E, R>(times: number, one: (n: number) => Effect.Effect<A, E, R>) =>
  Effect.forEach(
    Array.makeBy(times, (n) => n),
    one,
    { concurrency: "unbounded", discard: true }
  )

/** Formats the median of figures, with the worst figure in brackets: the highest, or the lowest where more is better. */
export const spread = (figures: ReadonlyArray<number>, worst: "highest" | "lowest" = "highest", digits = 0): string => {
  const bad = worst === "highest" ? Math.max(...figures) : Math.min(...figures)
  const format = (figure: number) => figure.toLocaleString("en", { maximumFractionDigits: digits })
  return `${format(median(figures))} (${format(bad)})`
}
