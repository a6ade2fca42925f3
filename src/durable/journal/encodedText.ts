/**
 * Recognises data that a journal's codec has encoded, by its stored prefix. A process sees such data if it lacks the
 * codec or the right key, as the CLI does without `--codec`.
 */
import type { LoadedRun } from "./Journal.ts"
import { encodedChunksPrefix } from "./storeLists.ts"

/** JSON cannot start with this prefix, so no schema mistakes such a string for a value. */
export const encodedPrefix = "encoded:"

export const isEncoded = (text: string): boolean =>
  text.startsWith(encodedPrefix) || text.startsWith(encodedChunksPrefix)

/** Returns one of the run's JSON values that is encoded. It prefers the payload, which usually has the newest key. */
export const findEncodedValue = ({ cells, input, visit }: LoadedRun): string | undefined =>
  [visit.payload, ...Object.values(cells), input].find(isEncoded)

export const codecAdvice =
  "Give the journal's `codec`, with all its keys, to this process. The CLI takes it with `--codec MODULE`"

/** An operation needs data that no codec of this process can decode. */
export class CodecNeeded extends Error {
  constructor(problem = "The run's data is encoded, and cannot be read") {
    super(`${problem}. ${codecAdvice}`)
  }
}

/** The request has taken effect, so an operator must not see this as a failure and send it again. */
export class ReplyEncoded extends CodecNeeded {
  constructor(signal: string) {
    super(`The run has handled the signal '${signal}', but its reply is encoded`)
  }
}

/** `JSON.parse` for anything that a codec may have encoded. */
export const parseStored: typeof JSON.parse = (text) => {
  try {
    return JSON.parse(text)
  } catch (error) {
    throw isEncoded(text) ? new CodecNeeded() : error
  }
}
