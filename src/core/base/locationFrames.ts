/** Stack frames that name a place in a workflow rather than in a file, such as `at Order.Quote (branch 'air')`. */
import { escapeControlChars } from "./escapeControlChars.ts"

export const formatLocationFrame = (workflow: string, state: string, branch: string | number | undefined): string => {
  const work = branch === undefined ? "state" : typeof branch === "string" ? `branch '${branch}'` : `item ${branch}`
  return escapeControlChars(`    at ${workflow}.${state} (${work})`)
}

export const isLocationFrame = (frame: string): boolean => /^ {4}at .+ \((state|branch '.*'|item \d+)\)$/.test(frame)
