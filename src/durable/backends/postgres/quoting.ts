/** Quotes identifiers and strings for SQL, and validates strings that PostgreSQL cannot store or index. */
import { Effect } from "effect"
import { InvalidOptions } from "../../../core/base/Errors.ts"
import type { NewRun } from "../../journal/Journal.ts"
import { isTooLong } from "./connection.ts"

/** Quotes an identifier: `My "runs"` becomes `"My ""runs"""`. */
export const quoteIdentifier = (name: string): string => `"${name.replaceAll('"', '""')}"`

export const quoteLiteral = (text: string): string => `'${text.replaceAll("'", "''")}'`

/** PostgreSQL cannot store null characters, so a lookup by a string that contains one can never match. */
export const isStorable = (text: string): boolean => !text.includes("\0")

/** Strings that PostgreSQL will index, such as a run's id and tags, each with a label for error messages. */
type IndexedStrings = ReadonlyArray<readonly [name: string, text: string]>

export const indexedStringsOf = ({ id, tags }: NewRun): IndexedStrings => [
  ["id", id],
  ...Object.entries(tags).map(([name, text]) => [`tag '${name}'`, text] as const)
]

/** Throws `InvalidOptions`, naming each string that PostgreSQL could not store, before anything is sent. */
export const assertStorable = (of: string, strings: IndexedStrings): void => {
  const unstorable = strings.filter(([, text]) => !isStorable(text))
  const problems = unstorable.map(([name]) => `${name} has a null character, which PostgreSQL cannot keep: remove it`)
  if (problems.length > 0) throw new InvalidOptions({ of, problems })
}

const encoder = new TextEncoder()

/** An index entry can be at most 2,704 bytes after compression. This limit leaves room for the other columns. */
const maxIndexedBytes = 2500

/**
 * Returns an error message for each string that may be too long to index. `queue` is the name of the run's queue, which
 * is built from the values of the tags that have concurrency or rate limits.
 */
export const lengthProblems = (strings: IndexedStrings, queue = ""): ReadonlyArray<string> => {
  const problemsOf = (candidates: IndexedStrings): ReadonlyArray<string> =>
    candidates.flatMap(([name, text]) => {
      const { length } = encoder.encode(text)
      return length > maxIndexedBytes
        ? `${name} has ${length} bytes, and the limit in PostgreSQL is ${maxIndexedBytes}: shorten it, or use its hash`
        : []
    })
  const single = problemsOf(strings)
  return single.length > 0 ? single : problemsOf([["the list of the limited tags", queue]])
}

/**
 * Turns PostgreSQL's error for an oversized index entry into `InvalidOptions`. We cannot check this in advance, because
 * the limit applies after compression.
 */
export const explainTooLong =
  (of: string, strings: IndexedStrings, queue = "") =>
  <A, E>(write: Effect.Effect<A, E>): Effect.Effect<A, E> =>
    Effect.catchDefect(write, (defect) => {
      const problems = lengthProblems(strings, queue)
      return Effect.die(isTooLong(defect) && problems.length > 0 ? new InvalidOptions({ of, problems }) : defect)
    })

/**
 * Validates a schema name. PostgreSQL silently truncates names over 63 bytes, which could select another application's
 * schema.
 */
export const schemaProblems = (name: string): ReadonlyArray<string> => {
  const { length } = encoder.encode(name)
  if (length === 0 || length > 63) return [`\`schema\` must have 1 to 63 bytes, not ${length}: '${name}'`]
  const isReserved = name.startsWith("pg_") || name === "$user" || !isStorable(name)
  return isReserved ? [`\`schema\` must be a name that PostgreSQL does not reserve, not '${name}'`] : []
}
