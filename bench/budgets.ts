/**
 * A benchmark that only printed its budget could miss it unnoticed. So these functions are the only way to print one:
 * they return the text for a table, and make the command fail if the figure misses the budget or is not a number.
 */

const judge = (isMet: boolean, budget: string): string => {
  if (isMet) return budget
  process.exitCode = 1
  return `${budget}: missed`
}

export const atMost = (limit: number, figure: number): string => judge(figure <= limit, `at most ${limit}`)

export const atLeast = (limit: number, figure: number): string => judge(figure >= limit, `at least ${limit}`)
