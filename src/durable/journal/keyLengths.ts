/**
 * The length limit for the strings that a journal indexes: the ids of runs and signals, and tags. It is the same for all
 * journals, so that a program which is tested with SQLite also works with PostgreSQL.
 */
import { maxIdBytes } from "../../core/base/idLength.ts"
import { sizeIfOverLimit } from "./payloadLimit.ts"

/** Strings that the journal will index, each with a label for error messages. */
export type IndexedStrings = ReadonlyArray<readonly [name: string, text: string]>

export const indexedStringsOf = (run: {
  readonly id: string
  readonly tags: Readonly<Record<string, string>>
}): IndexedStrings => [
  ["id", run.id],
  ...Object.entries(run.tags).map(([name, text]) => [`tag '${name}'`, text] as const)
]

/**
 * Returns an error message for each string that is too long. `queue` is the name of the run's queue, which is built from
 * the values of the tags that have concurrency or rate limits.
 */
export const lengthProblems = (strings: IndexedStrings, queue = ""): ReadonlyArray<string> => {
  const problemsOf = (candidates: IndexedStrings): ReadonlyArray<string> =>
    candidates.flatMap(([name, text]) => {
      const size = sizeIfOverLimit(text, maxIdBytes)
      return size === undefined
        ? []
        : `${name} has ${size} bytes, and the limit is ${maxIdBytes}: shorten it, or use its hash`
    })
  const single = problemsOf(strings)
  return single.length > 0 ? single : problemsOf([["the list of the limited tags", queue]])
}
