/** Parses a file or request body as a bid request, and reports every problem in it rather than just the first. */
import { Data, Effect, Predicate, Schema } from "effect"
import { BidRequest } from "./openrtb.ts"

/** The input is not a valid bid request: either it is not JSON, or some fields are wrong. */
export class Malformed extends Data.TaggedError("Malformed")<{ readonly issues: ReadonlyArray<string> }> {
  override get message(): string {
    const shown = this.issues.slice(0, maxIssuesShown)
    const more = this.issues.length - shown.length
    return [...shown, ...(more > 0 ? [`and ${more} more`] : [])].join("; ")
  }
}

const maxIssuesShown = 20

/**
 * Decodes a file as UTF-8, or as UTF-16 if it starts with that byte order mark, as files redirected by PowerShell do.
 */
export const textOf = (bytes: Uint8Array): string =>
  new TextDecoder(bytes[0] === 0xff && bytes[1] === 0xfe ? "utf-16le" : "utf-8").decode(bytes)

export const parseRequest = Effect.fnUntraced(function* (input: string) {
  // Strip the byte order mark that some editors add, because `JSON.parse` rejects it.
  const text = input.replace(/^\uFEFF/, "")
  const json = yield* Effect.try({
    try: (): unknown => JSON.parse(text),
    catch: () => new Malformed({ issues: [jsonIssue(text)] })
  })
  return yield* Schema.decodeUnknownEffect(BidRequest)(json, { errors: "all" }).pipe(
    Effect.mapError(({ message }) => new Malformed({ issues: message.replaceAll(/\n +at /g, " at ").split("\n") }))
  )
})

const jsonIssue = (text: string): string => {
  const index = findSyntaxError(text)
  const lines = text.slice(0, index).split("\n")
  const what =
    index < text.length
      ? `${JSON.stringify(String.fromCodePoint(text.codePointAt(index)!))} is not expected`
      : "it ends too early"
  return `No JSON: ${what} at line ${lines.length}, column ${lines.at(-1)!.length + 1}`
}

/**
 * Finds the position of a syntax error by binary search, because `JSON.parse` reports the position of only some errors.
 */
const findSyntaxError = (text: string): number => {
  let good = 0
  let bad = text.length + 1
  while (bad - good > 1) {
    const length = Math.floor((good + bad) / 2)
    if (isJsonPrefix(text.slice(0, length))) good = length
    else bad = length
  }
  return good
}

const isJsonPrefix = (text: string): boolean => {
  try {
    JSON.parse(text)
    return true
  } catch (error) {
    const message = Predicate.isError(error) ? error.message : ""
    const [, position] = /at position (\d+)/.exec(message) ?? []
    return position === undefined ? message.includes("end of JSON input") : Number(position) >= text.length
  }
}
