/** Counts the cases that each oracle judged and excused, because an oracle that excuses everything passes too. */
import { row } from "../rows.ts"

/** For each oracle, the number of cases by excuse. */
export type CaseCounts = Record<string, Record<string, number>>

/** Why an oracle does not hold a case to its law, if there is a reason. */
export type Excuse = string | false | undefined

const noExcuse = ""

export class Cases {
  readonly counts: CaseCounts = {}
  private readonly counted = new Set<string>()

  /**
   * Counts one case, and returns whether the oracle has to judge it. Some checks are repeated whenever the runs become
   * idle. They name a `subject`, so that it is counted only once.
   */
  admit(oracle: string, excuse?: Excuse, subject?: string): boolean {
    const name = `${oracle} ${subject}`
    if (subject === undefined || !this.counted.has(name)) this.add(oracle, excuse || noExcuse, 1)
    this.counted.add(name)
    return !excuse
  }

  merge(other: CaseCounts): void {
    for (const [oracle, counts] of Object.entries(other))
      for (const [excuse, count] of Object.entries(counts)) this.add(oracle, excuse, count)
  }

  get summary(): ReadonlyArray<string> {
    return Object.entries(this.counts)
      .sort(([one], [other]) => one.localeCompare(other))
      .flatMap(([oracle, { [noExcuse]: judged = 0, ...excuses }]) => [
        `${oracle}: ${judged} judged, ${Object.values(excuses).reduce((sum, count) => sum + count, 0)} excused`,
        ...Object.entries(excuses).map(([excuse, count]) => row(count, excuse))
      ])
  }

  private add(oracle: string, excuse: string, count: number): void {
    const counts = this.counts[oracle] ?? {}
    this.counts[oracle] = { ...counts, [excuse]: (counts[excuse] ?? 0) + count }
  }
}
