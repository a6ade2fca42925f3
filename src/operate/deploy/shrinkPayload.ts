/**
 * Finds the smallest payload with which a state still fails as it did for a run. Texts of the run are replaced by made-up ones, as far
 * as the failure and the schemas allow.
 */

import { Array, Effect, RegExp as EffectRegExp, Option, Predicate, Result } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { type Codecs, codecsOf } from "../../durable/encoding/codecs.ts"
import type { Journal, LoadedRun } from "../../durable/journal/Journal.ts"
import { fingerprint } from "../../durable/versions/fingerprint.ts"
import { pastOf } from "./compareDecisions.ts"
import { Decider, type Deciding } from "./DecisionReplayer.ts"

/** State that fails with a payload. */
export interface Failing {
  readonly state: string
  readonly error: string
  readonly payload: unknown
  /** Input of the run, if the state reads it. */
  readonly input: Option.Option<unknown>
  /** Places in the payload and the input that still have a text of the run. */
  readonly texts: ReadonlyArray<string>
  /** Whether the error may quote data of the run that the test does not have: its store, or the values of its branches. */
  readonly mayQuote: boolean
}

/** Finds the smallest payload for the last visit of a run. It finds none if the state fails only in the world, or was not called. */
export const smallestFailure = (
  journal: Journal,
  deployed: Deciding,
  run: LoadedRun
): Effect.Effect<Result.Result<Failing, "needsWorld" | "notCalled">, JournalUnavailable> =>
  Effect.gen(function* () {
    const decider = new Decider(deployed)
    const codecs = codecsOf(deployed.graph)
    const { visit } = run
    const { parts } = yield* pastOf(journal, run)
    const stored = {
      cells: yield* journal.cellsAt(run.key, visit.seq),
      parts: parts.filter(({ seq }) => seq === visit.seq),
      // The test contains only the payload.
      signals: [],
      end: undefined
    }
    const failure = (payload: unknown, input: unknown, hasInput: boolean) =>
      decider.failure(
        { ...run, input: JSON.stringify(input) },
        { ...visit, payload: JSON.stringify(payload) },
        stored,
        hasInput
      )
    const [payload, input]: ReadonlyArray<unknown> = [JSON.parse(visit.payload), JSON.parse(run.input)]
    const error = yield* failure(payload, input, true)
    if (error === undefined) return Result.fail(decider.hasLeftOut ? "notCalled" : "needsWorld")
    const needsInput = (yield* failure(payload, input, false)) !== error
    const { start } = deployed.graph
    const pattern = patternOf(error, [payload, input])
    const isSameError = (now: string | undefined) => now !== undefined && pattern.test(now)
    const smallest = yield* shrink(payload, (less) =>
      isOf(codecs, visit.place, less) ? Effect.map(failure(less, input, needsInput), isSameError) : no
    )
    const smallestInput = needsInput
      ? Option.some(
          yield* shrink(input, (less) =>
            isOf(codecs, start, less) ? Effect.map(failure(smallest, less, true), isSameError) : no
          )
        )
      : Option.none()
    const { places } = fingerprint(deployed.graph)
    const declared = new Set(textsIn([places[visit.place], places[start]], "", true).map(({ text }) => text))
    const kept = [
      ...textsIn(smallest, "payload", true),
      ...textsIn(Option.getOrUndefined(smallestInput), "input", true)
    ]
    return Result.succeed({
      state: visit.place,
      error:
        (yield* failure(
          smallest,
          Option.getOrElse(smallestInput, () => input),
          needsInput
        )) ?? error,
      payload: smallest,
      input: smallestInput,
      texts: Array.dedupe(
        kept
          .filter(({ text }) => !isMadeUp(text) && !declared.has(text))
          .map(({ path }) =>
            path
              .split(".")
              .map((key, at) => (at === 0 || declared.has(key) ? key : "*"))
              .join(".")
          )
      ),
      mayQuote:
        stored.parts.length > 0 || Object.keys(stored.cells).some((key) => Object.hasOwn(deployed.graph.cells, key))
    })
  })

/** Returns the texts in JSON, each with its path. */
const textsIn = (json: unknown, path: string, withKeys: boolean): ReadonlyArray<{ path: string; text: string }> => {
  if (typeof json === "string") return [{ path, text: json }]
  if (Array.isArray(json)) return json.flatMap((item) => textsIn(item, path, withKeys))
  return Object.entries(Predicate.isObject(json) ? json : {}).flatMap(([key, part]) => [
    ...(withKeys ? [{ path, text: key }] : []),
    ...textsIn(part, `${path}.${key}`, withKeys)
  ])
}

/** Returns a pattern for the same error about other data. */
const patternOf = (error: string, data: unknown): RegExp => {
  // A very short text is more likely part of a word than a quotation.
  const texts = textsIn(data, "", false).flatMap(({ text }) => (text.length > 2 ? text : []))
  const longestFirst = texts.toSorted((one, other) => other.length - one.length)
  const rest = longestFirst.reduce((parts, text) => parts.flatMap((part) => part.split(text)), [error])
  // An error that is only a quotation would match any other one.
  if (!/\w/.test(rest.join(""))) return new RegExp(`^${EffectRegExp.escape(error)}$`)
  return new RegExp(`^${rest.map((part) => EffectRegExp.escape(part).trim()).join(".*")}$`, "s")
}

/** Texts for schemas that accept no text of `a` and `0`. */
const stock = [
  "1970-01-01T00:00:00.000Z",
  "1970-01-01",
  "00000000-0000-4000-8000-000000000000",
  "a@example.com",
  "https://example.com/"
]

const isMadeUp = (text: string): boolean => stock.includes(text) || /^[aA0\s.,:@/_+-]*$/.test(text)

const no = Effect.succeed(false)

const isOf = (codecs: Codecs, place: string, json: unknown): boolean =>
  Result.isSuccess(Result.try(() => codecs.payload(place).decodeStrict(JSON.stringify(json))))

/** Replaces a value by smaller ones, as long as a condition holds for one of them. */
const shrink = (value: unknown, holds: (value: unknown) => Effect.Effect<boolean>): Effect.Effect<unknown> =>
  Effect.gen(function* () {
    let smallest = value
    search: while (true) {
      for (const less of smallerThan(smallest)) {
        if (!(yield* holds(less))) continue
        smallest = less
        continue search
      }
      return smallest
    }
  })

/** Returns smaller values for a value, the smallest first. Letters become `a`, and digits `0`. */
const smallerThan = function* (value: unknown): Generator<unknown> {
  if (typeof value === "string") yield* shorterThan(value)
  else if (typeof value === "number") {
    for (const less of [0, 1, Math.trunc(value / 2), Math.trunc(value)])
      if (Math.abs(less) < Math.abs(value)) yield less
  } else if (value === true) yield false
  else if (Array.isArray(value)) {
    for (const at of value.keys()) yield value.toSpliced(at, 1)
    for (const [at, item] of value.entries()) for (const less of smallerThan(item)) yield value.with(at, less)
  } else if (Predicate.isObject(value)) {
    const properties = Object.entries(value)
    for (const at of properties.keys()) yield Object.fromEntries(properties.toSpliced(at, 1))
    for (const [key, part] of properties) for (const less of smallerThan(part)) yield { ...value, [key]: less }
  }
}

const shorterThan = function* (text: string): Generator<string> {
  if (stock.includes(text)) return
  if (text !== "") yield ""
  if (!isMadeUp(text))
    yield* [
      text
        .replace(/\p{Lu}/gu, "A")
        .replace(/\p{Ll}|\p{Lo}/gu, "a")
        .replace(/\d/g, "0"),
      ...stock
    ].filter((other) => other !== text)
  for (let size = Math.ceil(text.length / 2); size > 0; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let at = 0; at < text.length; at += size) yield text.slice(0, at) + text.slice(at + size)
  }
  for (const [at, letter] of [...text].entries()) {
    const plain = /\p{L}/u.test(letter) ? "a" : /\d/.test(letter) ? "0" : letter
    if (plain !== letter) yield [...text].with(at, plain).join("")
  }
}
