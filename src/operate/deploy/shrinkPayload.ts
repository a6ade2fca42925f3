/**
 * For `sluice runs test`, shrinks a failed run's payload as far as possible while still causing the same error. Real
 * strings may be personal data, so each is replaced with a placeholder, unless that would change the error or violate a
 * schema.
 */

import { Array, Effect, RegExp as EffectRegExp, Option, Predicate, Result } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { type Codecs, codecsOf } from "../../durable/encoding/codecs.ts"
import { CodecNeeded, isEncoded } from "../../durable/journal/encodedText.ts"
import type { Journal, LoadedRun } from "../../durable/journal/Journal.ts"
import { fingerprint } from "../../durable/versions/fingerprint.ts"
import { readRunHistory } from "./compareDecisions.ts"
import { DecisionReplayer, type ImplementedWorkflow } from "./DecisionReplayer.ts"

/** A minimal reproduction of a run's failure. */
export interface Reproduction {
  readonly state: string
  readonly error: string
  readonly payload: unknown
  /** The run's input, also shrunk. `None` if the failure does not depend on it. */
  readonly input: Option.Option<unknown>
  /** Paths in the payload and input that still contain real strings from the run, which may be personal data. */
  readonly realStringPaths: ReadonlyArray<string>
  /**
   * Whether the error message might contain real data from the run's store or branch results, which are not anonymized.
   */
  readonly mayLeakRunData: boolean
}

/**
 * Shrinks the payload of the run's last step. Fails with `needsWorld` if the error cannot be reproduced without I/O, or
 * `notCalled` if the handler is not safe to call.
 */
export const shrinkFailure = (
  journal: Journal,
  deployed: ImplementedWorkflow,
  run: LoadedRun
): Effect.Effect<Result.Result<Reproduction, "needsWorld" | "notCalled">, JournalUnavailable> =>
  Effect.gen(function* () {
    const replayer = new DecisionReplayer(deployed)
    const codecs = codecsOf(deployed.graph)
    const { visit } = run
    const { parts } = yield* readRunHistory(journal, run)
    const recorded = {
      cells: yield* journal.cellsAt(run.key, visit.seq),
      parts: parts.filter(({ seq }) => seq === visit.seq),
      // Replay no signals or timers, because the generated test will only supply the payload.
      signals: [],
      end: undefined
    }
    const values = [
      visit.payload,
      run.input,
      ...Object.values(recorded.cells),
      ...recorded.parts.map(({ value }) => value)
    ]
    if (values.some(isEncoded)) return yield* Effect.die(new CodecNeeded())
    const replayWith = (payload: unknown, input: unknown, hasInput: boolean) =>
      replayer.replayFailure(
        { ...run, input: JSON.stringify(input) },
        { ...visit, payload: JSON.stringify(payload) },
        recorded,
        hasInput
      )
    const [payload, input]: ReadonlyArray<unknown> = [JSON.parse(visit.payload), JSON.parse(run.input)]
    const error = yield* replayWith(payload, input, true)
    if (error === undefined) return Result.fail(replayer.skippedUnsafeFunction ? "notCalled" : "needsWorld")
    const needsInput = (yield* replayWith(payload, input, false)) !== error
    const { start } = deployed.graph
    const pattern = makeErrorPattern(error, [payload, input])
    const isSameError = (newError: string | undefined) => newError !== undefined && pattern.test(newError)
    const smallest = yield* shrink(payload, (candidate) =>
      isValidPayload(codecs, visit.place, candidate)
        ? Effect.map(replayWith(candidate, input, needsInput), isSameError)
        : succeedFalse
    )
    const smallestInput = needsInput
      ? Option.some(
          yield* shrink(input, (candidate) =>
            isValidPayload(codecs, start, candidate)
              ? Effect.map(replayWith(smallest, candidate, true), isSameError)
              : succeedFalse
          )
        )
      : Option.none()
    const { places } = fingerprint(deployed.graph)
    const schemaStrings = new Set(findStrings([places[visit.place], places[start]], "", true).map(({ text }) => text))
    const remainingStrings = [
      ...findStrings(smallest, "payload", true),
      ...findStrings(Option.getOrUndefined(smallestInput), "input", true)
    ]
    return Result.succeed({
      state: visit.place,
      error:
        (yield* replayWith(
          smallest,
          Option.getOrElse(smallestInput, () => input),
          needsInput
        )) ?? error,
      payload: smallest,
      input: smallestInput,
      realStringPaths: Array.dedupe(
        remainingStrings
          .filter(({ text }) => !isPlaceholder(text) && !schemaStrings.has(text))
          .map(({ path }) =>
            path
              .split(".")
              .map((key, index) => (index === 0 || schemaStrings.has(key) ? key : "*"))
              .join(".")
          )
      ),
      mayLeakRunData:
        recorded.parts.length > 0 || Object.keys(recorded.cells).some((key) => Object.hasOwn(deployed.graph.cells, key))
    })
  })

const findStrings = (json: unknown, path: string, withKeys: boolean): ReadonlyArray<{ path: string; text: string }> => {
  if (typeof json === "string") return [{ path, text: json }]
  if (Array.isArray(json)) return json.flatMap((item) => findStrings(item, path, withKeys))
  return Object.entries(Predicate.isObject(json) ? json : {}).flatMap(([key, child]) => [
    ...(withKeys ? [{ path, text: key }] : []),
    ...findStrings(child, `${path}.${key}`, withKeys)
  ])
}

/**
 * Builds a regular expression that matches the same error with different data. Each string from `data` that appears in
 * the message becomes a wildcard.
 */
const makeErrorPattern = (error: string, data: unknown): RegExp => {
  // Ignore very short strings, because they may appear in the message by coincidence.
  const strings = findStrings(data, "", false).flatMap(({ text }) => (text.length > 2 ? text : []))
  const sortedByLength = strings.toSorted((a, b) => b.length - a.length)
  const fragments = sortedByLength.reduce((parts, text) => parts.flatMap((part) => part.split(text)), [error])
  // If the whole message came from `data`, the pattern would be all wildcards and match any error. Require an exact
  // match instead.
  if (!/\w/.test(fragments.join(""))) return new RegExp(`^${EffectRegExp.escape(error)}$`)
  return new RegExp(`^${fragments.map((part) => EffectRegExp.escape(part).trim()).join(".*")}$`, "s")
}

/** Placeholders for formats such as dates and emails, which reject a string made of just `a` and `0`. */
const formatPlaceholders = [
  "1970-01-01T00:00:00.000Z",
  "1970-01-01",
  "00000000-0000-4000-8000-000000000000",
  "a@example.com",
  "https://example.com/"
]

const isPlaceholder = (text: string): boolean => formatPlaceholders.includes(text) || /^[aA0\s.,:@/_+-]*$/.test(text)

const succeedFalse = Effect.succeed(false)

const isValidPayload = (codecs: Codecs, place: string, json: unknown): boolean =>
  Result.isSuccess(Result.try(() => codecs.payload(place).decodeStrict(JSON.stringify(json))))

/** Repeatedly replaces the value with its first smaller variant that still fails. Stops when no variant fails. */
const shrink = (value: unknown, stillFails: (value: unknown) => Effect.Effect<boolean>): Effect.Effect<unknown> =>
  Effect.gen(function* () {
    let smallest = value
    search: while (true) {
      for (const candidate of shrinkCandidates(smallest)) {
        if (!(yield* stillFails(candidate))) continue
        smallest = candidate
        continue search
      }
      return smallest
    }
  })

/**
 * Yields simpler variants of a JSON value, most aggressive first. In strings, letters become `a` and digits become `0`.
 */
const shrinkCandidates = function* (value: unknown): Generator<unknown> {
  if (typeof value === "string") yield* shrinkString(value)
  else if (typeof value === "number") {
    for (const candidate of [0, 1, Math.trunc(value / 2), Math.trunc(value)])
      if (Math.abs(candidate) < Math.abs(value)) yield candidate
  } else if (value === true) yield false
  else if (Array.isArray(value)) {
    for (const index of value.keys()) yield value.toSpliced(index, 1)
    for (const [index, item] of value.entries())
      for (const candidate of shrinkCandidates(item)) yield value.with(index, candidate)
  } else if (Predicate.isObject(value)) {
    const properties = Object.entries(value)
    for (const index of properties.keys()) yield Object.fromEntries(properties.toSpliced(index, 1))
    for (const [key, child] of properties)
      for (const candidate of shrinkCandidates(child)) yield { ...value, [key]: candidate }
  }
}

const shrinkString = function* (text: string): Generator<string> {
  if (formatPlaceholders.includes(text)) return
  if (text !== "") yield ""
  if (!isPlaceholder(text))
    yield* [
      text
        .replace(/\p{Lu}/gu, "A")
        .replace(/\p{Ll}|\p{Lo}/gu, "a")
        .replace(/\d/g, "0"),
      ...formatPlaceholders
    ].filter((candidate) => candidate !== text)
  for (let size = Math.ceil(text.length / 2); size > 0; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let index = 0; index < text.length; index += size) yield text.slice(0, index) + text.slice(index + size)
  }
  for (const [index, letter] of [...text].entries()) {
    const plain = /\p{L}/u.test(letter) ? "a" : /\d/.test(letter) ? "0" : letter
    if (plain !== letter) yield [...text].with(index, plain).join("")
  }
}
