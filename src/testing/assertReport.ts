/** Assertion on a report, with the differences in its message. */
import { Duration, type Exit, Predicate, TextDiff } from "effect"
import type { RunEvent } from "../core/types/Event.ts"
import type { EventOf } from "../core/types/EventOf.ts"
import type { AnyDefinition, ExitName, Outcome, StateName } from "../core/types/Table.ts"
import { AssertionError } from "./AssertionError.ts"
import { isSame, show, showEvent } from "./compareValues.ts"
import type { Compensation, Report } from "./Report.ts"

/** Parts of a report that a test expects. A part that is absent may have any value. */
export interface Expected<D extends AnyDefinition, E> {
  /** States that the run entered, in order, and the exit that it reached. */
  readonly path?: ReadonlyArray<StateName<D> | ExitName<D>> | undefined
  /** Exit that the run reached, with its payload or by its name. */
  readonly outcome?: Outcome<D> | ExitName<D> | undefined
  /** Result of the run: `Exit.fail(error)`, `Exit.die(defect)`, `Exit.interrupt()`, or a success. */
  readonly exit?: Exit.Exit<Outcome<D>, E> | undefined
  /** State of a run that has not ended. */
  readonly stuck?: StateName<D> | undefined
  /** Duration of the run, in virtual time. */
  readonly duration?: Duration.Input | undefined
  /** Compensations that ran, in order: by their states, or by some of their properties. */
  readonly compensations?: ReadonlyArray<StateName<D> | Partial<Compensation>> | undefined
  /** Events that happened in this order, by their tags and some of their properties. Other events may come between them. */
  readonly events?: ReadonlyArray<EventPattern<EventOf<D, E>>> | undefined
}

/** Tag of an event, with some of its properties. */
export type EventPattern<Event extends RunEvent> = Event extends RunEvent
  ? Pick<Event, "_tag"> & Partial<Omit<Event, "_tag">>
  : never

/**
 * Throws an `AssertionError` if a report differs from what is expected. In its message, `-` marks an expected line, and `+` a line of the
 * report.
 *
 * ```ts
 * import { Effect, Schema } from "effect"
 * import { Workflow } from "sluice"
 * import * as Testing from "sluice/testing"
 *
 * class Greeting extends Workflow.define("Greeting")
 *   .state("Greet", Schema.String, ["Done"])
 *   .exit("Done", Schema.String)
 *   .start("Greet") {}
 *
 * const greeting = Greeting.implement({ Greet: ({ payload, to }) => to.Done(`Hello, ${payload}`) })
 *
 * const test = Effect.map(Testing.run(greeting, "Ada"), (report) =>
 *   Testing.assertReport(report, {
 *     path: ["Greet", "Done"],
 *     outcome: { _tag: "Done", payload: "Hello, Ada" },
 *     events: [{ _tag: "TransitionTaken", state: "Greet", target: "Done" }]
 *   })
 * )
 * ```
 */
export const assertReport = <D extends AnyDefinition, E>(report: Report<D, E>, expected: Expected<D, E>): void => {
  // Names of states are ordinary texts here, and payloads are ordinary values.
  const reported = report as object as AnyReport
  const parts = partsOf(reported, expected as object as AnyExpected)
  const wrong = parts.filter(({ difference }) => difference.length > 0)
  if (wrong.length === 0) return
  const lines = [
    `The run of ${report.workflow} is not as expected (- expected, + reported):`,
    ...wrong.flatMap(({ difference, name }) => [`  ${name}:`, ...difference.map((line) => `    ${line}`)]),
    ...(wrong.some(({ name }) => showsEnding.has(name)) ? [] : [`  It ${describeEnd(reported)}.`])
  ]
  throw new AssertionError(
    lines.join("\n"),
    Object.fromEntries(parts.map(({ actual, name }) => [name, actual])),
    Object.fromEntries(parts.map(({ expected, name }) => [name, expected]))
  )
}

type AnyReport = Report<AnyDefinition, unknown>
type AnyExpected = Expected<AnyDefinition, unknown>

/** Part of a report, and the expected value. `difference` is empty if they are equal. */
interface ReportPart {
  readonly name: keyof AnyExpected
  readonly actual: unknown
  readonly expected: unknown
  readonly difference: ReadonlyArray<string>
}

/** Parts whose difference shows how the run ended. */
const showsEnding: ReadonlySet<keyof AnyExpected> = new Set(["outcome", "exit", "stuck"])

const partsOf = (report: AnyReport, expected: AnyExpected): ReadonlyArray<ReportPart> => {
  const { compensations, duration, events, exit, outcome, path, stuck } = expected
  const ending = describeEnd(report)
  return [
    ...(path === undefined ? [] : [listPart("path", report.path, path)]),
    ...(outcome === undefined
      ? []
      : [valuePart("outcome", Predicate.isString(outcome) ? report.outcome?._tag : report.outcome, outcome, ending)]),
    ...(exit === undefined ? [] : [valuePart("exit", report.exit, exit, ending)]),
    ...(stuck === undefined ? [] : [valuePart("stuck", report.stuck?.state, stuck, ending)]),
    ...(duration === undefined ? [] : [valuePart("duration", millis(report.duration), millis(duration))]),
    ...(compensations === undefined ? [] : [compensationsPart(report.compensations, compensations)]),
    ...(events === undefined ? [] : [eventsPart(report.events, events)])
  ]
}

const millis = (duration: Duration.Input): string => `${Duration.toMillis(Duration.fromInputUnsafe(duration))} ms`

const listPart = (
  name: ReportPart["name"],
  actual: ReadonlyArray<unknown>,
  expected: ReadonlyArray<unknown>
): ReportPart => ({
  name,
  actual,
  expected,
  difference:
    actual.length === expected.length && actual.every((value, index) => isSame(value, expected[index]))
      ? []
      : differenceOf(expected.map(showItem), actual.map(showItem))
})

const valuePart = (name: ReportPart["name"], actual: unknown, expected: unknown, absent = "nothing"): ReportPart => ({
  name,
  actual: actual ?? absent,
  expected,
  difference: isSame(actual, expected)
    ? []
    : differenceOf(showItem(expected).split("\n"), (actual === undefined ? absent : showItem(actual)).split("\n"))
})

/** Shows a value as text. A text is shown as it is. */
const showItem = (value: unknown): string => (Predicate.isString(value) ? value : show(value))

/** Returns the lines of the expected and of the reported text. A line that both have appears once. */
const differenceOf = (expected: ReadonlyArray<string>, actual: ReadonlyArray<string>): ReadonlyArray<string> =>
  TextDiff.diff(expected, actual).flatMap(({ _tag, items }) =>
    items.map((line) => `${{ Equal: " ", Delete: "-", Insert: "+" }[_tag]} ${line}`)
  )

/** Compares compensations. Each one is compared only by the fields of the expected one at its position. */
const compensationsPart = (
  reported: ReadonlyArray<Compensation>,
  expected: ReadonlyArray<string | Partial<Compensation>>
): ReportPart =>
  listPart(
    "compensations",
    reported.map((compensation, index) => {
      const pattern = expected[index]
      return typeof pattern === "object" ? pick(compensation, pattern) : compensation.state
    }),
    expected
  )

const pick = (value: object, pattern: object): object =>
  Object.fromEntries(Object.entries(value).filter(([key]) => Object.hasOwn(pattern, key)))

const eventsPart = (
  events: ReadonlyArray<RunEvent>,
  expected: ReadonlyArray<{ readonly _tag: RunEvent["_tag"] }>
): ReportPart => {
  const tags = new Set(expected.map(({ _tag }) => _tag))
  const keys = expected.reduce((keys, pattern) => Object.assign(keys, pattern), {})
  const actual = events.filter(({ _tag }) => tags.has(_tag)).map((event) => pick(event, keys))
  let from = 0
  for (const pattern of expected) {
    const index = events.findIndex((event, index) => index >= from && matches(event, pattern))
    if (index >= 0) {
      from = index + 1
      continue
    }
    const difference = [
      ...events.slice(from - 1, from).map((event) => `  ${showEvent(event)}`),
      `- ${showEvent(pattern)}`,
      ...events.slice(from).map((event) => `+ ${showEvent(event)}`)
    ]
    return { name: "events", actual, expected, difference }
  }
  return { name: "events", actual, expected, difference: [] }
}

const matches = (event: RunEvent, pattern: object): boolean =>
  Object.entries(pattern).every(([key, value]) => isSame(event[key as keyof RunEvent], value))

/** Description of the end of a run, or of its position. */
const describeEnd = ({ exit, outcome, stuck }: AnyReport): string => {
  if (stuck !== undefined) {
    const remedy =
      stuck.reason === "limit" ? ". If the run needs more virtual time, raise `limit` of `Testing.run`" : ""
    return `has not ended (${stuck.reason}): ${stuck.detail}${remedy}`
  }
  return exit === undefined || outcome !== undefined ? `ended at ${outcome?._tag}` : show(exit)
}
