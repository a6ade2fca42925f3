/** Quotes identifiers and strings for SQL, and validates strings that PostgreSQL cannot store or index. */
import { Effect } from "effect"
import { InvalidOptions } from "../../../core/base/Errors.ts"
import { type IndexedStrings, lengthProblems } from "../../journal/keyLengths.ts"
import { isTooLong } from "./connection.ts"

/** Quotes an identifier: `My "runs"` becomes `"My ""runs"""`. */
export const quoteIdentifier = (name: string): string => `"${name.replaceAll('"', '""')}"`

export const quoteLiteral = (text: string): string => `'${text.replaceAll("'", "''")}'`

/** PostgreSQL cannot store null characters, so a lookup by a string that contains one can never match. */
export const isStorable = (text: string): boolean => !text.includes("\0")

/** Throws `InvalidOptions`, naming each string that PostgreSQL could not store, before anything is sent. */
export const assertStorable = (of: string, strings: IndexedStrings): void => {
  const unstorable = strings.filter(([, text]) => !isStorable(text))
  const problems = unstorable.map(([name]) => `${name} has a null character, which PostgreSQL cannot keep: remove it`)
  if (problems.length > 0) throw new InvalidOptions({ of, problems })
}

const encoder = new TextEncoder()

/**
 * Turns PostgreSQL's error for an oversized index entry into `InvalidOptions`. The client has checked most
 * lengths, but not those of a child run, whose id Sluice has built. Such an id may fit after compression.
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
