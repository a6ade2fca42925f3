/** Quotes names and texts for SQL statements, whatever characters they contain. */
import { Effect } from "effect"
import { InvalidOptions } from "../../../core/base/Errors.ts"
import type { NewRun } from "../../journal/Journal.ts"
import { isTooLong } from "./connection.ts"

/** Returns a name as an identifier: `My "runs"` is `"My ""runs"""`. */
export const identifier = (name: string): string => `"${name.replaceAll('"', '""')}"`

/** Returns a text as a constant. */
export const constant = (text: string): string => `'${text.replaceAll("'", "''")}'`

/** Whether the server can store a text. It cannot store null characters, so it has no data under such a name. */
export const canBeKept = (text: string): boolean => !text.includes("\0")

/** Texts that the server indexes, each with its name for messages. */
type Texts = ReadonlyArray<readonly [name: string, text: string]>

export const textsOf = ({ id, tags }: NewRun): Texts => [
  ["id", id],
  ...Object.entries(tags).map(([name, text]) => [`tag '${name}'`, text] as const)
]

/** Throws if the server cannot store some texts, before anything is sent. The error has the name of each text. */
export const checkTexts = (of: string, texts: Texts): void => {
  const refused = texts.filter(([, text]) => !canBeKept(text))
  const problems = refused.map(([name]) => `${name} has a null character, which PostgreSQL cannot keep: remove it`)
  if (problems.length > 0) throw new InvalidOptions({ of, problems })
}

const encoder = new TextEncoder()

/** Size of a text that fits into an index beside the other columns, in bytes. An entry has at most 2,704 bytes after compression. */
const longestText = 2500

/** Returns the problems of texts that may be too long for an index. `queue` has the limited tags of a run. */
export const lengthProblems = (texts: Texts, queue = ""): ReadonlyArray<string> => {
  const problemsOf = (some: Texts): ReadonlyArray<string> =>
    some.flatMap(([name, text]) => {
      const { length } = encoder.encode(text)
      return length > longestText
        ? `${name} has ${length} bytes, and the limit in PostgreSQL is ${longestText}: shorten it, or use its hash`
        : []
    })
  const single = problemsOf(texts)
  return single.length > 0 ? single : problemsOf([["the list of the limited tags", queue]])
}

/**
 * Turns the defect of a text that is too long for an index into `InvalidOptions`. Only the server knows which texts are, as it compresses
 * them.
 */
export const explainLong =
  (of: string, texts: Texts, queue = "") =>
  <A, E>(writing: Effect.Effect<A, E>): Effect.Effect<A, E> =>
    Effect.catchDefect(writing, (defect) => {
      const problems = lengthProblems(texts, queue)
      return Effect.die(isTooLong(defect) && problems.length > 0 ? new InvalidOptions({ of, problems }) : defect)
    })

/** Returns the problems of a name for a schema. PostgreSQL would shorten a longer name, and could find the schema of another program. */
export const schemaProblems = (name: string): ReadonlyArray<string> => {
  const { length } = encoder.encode(name)
  if (length === 0 || length > 63) return [`\`schema\` must have 1 to 63 bytes, not ${length}: '${name}'`]
  const isReserved = name.startsWith("pg_") || name === "$user" || !canBeKept(name)
  return isReserved ? [`\`schema\` must be a name that PostgreSQL does not reserve, not '${name}'`] : []
}
