/**
 * Some of Sluice's errors carry a run's data: `CompensationFailed` has the payloads that it could not undo, and the
 * errors of joins have items and results. A journal may encrypt that data, so a log must not copy it. We work on an
 * error's JSON, because one that was read from a journal may have lost its class.
 */
import { Record, type Schema } from "effect"
import { isJsonObject } from "./errorJson.ts"
import { redactedPlaceholder } from "./secrets.ts"

/** The fields with run data in each entry of an aggregate error's `failures`, `successes` and `untried`. */
const entryDataFields: ReadonlyArray<string> = ["item", "value", "payload"]

/** These errors have what a function returned in `received`, and quote it if it is a string or a number. */
const invalidResultTags: ReadonlyArray<unknown> = ["InvalidTransition", "InvalidResult", "InvalidYield"]

/**
 * How each of these errors begins, after its tag. The tag alone is not enough, because an application may have an
 * `InvalidTransition` of its own. Journals keep these messages, so a new wording needs a further pattern.
 */
const invalidResultHeadline =
  /Invalid(Transition|Result): State '.*' of workflow '|InvalidYield: A handler's generator /
const aggregateHeadline =
  /^(AllBranchesFailed: All \d+ branches of state '|(QuorumNotReached|ToleranceExceeded): State '.*' (needs|allows) \d|CompensationFailed: Run ')/s

const quotedResult = / (returned|yielded) (?:the text '|-?\d).*?(?=: use `yield\*` with an Effect$|$)/

/** Leaves the fields of the application's own errors alone, even those named `item`. */
export const withoutRunData = (json: Schema.Json, omitted: ReadonlyArray<string> = []): Schema.Json => {
  if (Array.isArray(json)) return json.map((element) => withoutRunData(element, omitted))
  if (!isJsonObject(json)) return json
  const headline = `${json._tag}: ${json.message}`
  const isInvalidResult = invalidResultTags.includes(json._tag) && invalidResultHeadline.test(headline)
  const isAggregate = aggregateHeadline.test(headline)
  const fields = Record.filter(json, (_, name) => !omitted.includes(name) && !(isInvalidResult && name === "received"))
  return Record.map(fields, (field, name) =>
    name === "message" && typeof field === "string"
      ? withoutQuotedResults(field, isInvalidResult)
      : withoutRunData(field, isAggregate && name !== "cause" ? entryDataFields : [])
  )
}

/** The message of an aggregate error repeats each nested error in a line of its own, after its tag. */
const withoutQuotedResults = (message: string, isInvalidResult: boolean): string =>
  message.replace(/.+/g, (line) =>
    isInvalidResult || invalidResultHeadline.test(line)
      ? line.replace(quotedResult, ` $1 ${redactedPlaceholder}`)
      : line
  )
