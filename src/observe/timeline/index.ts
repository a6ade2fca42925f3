/**
 * Diagrams of runs over time, made from their events. They show the time of each state and branch, the waits, and all failures,
 * interruptions, retries and compensations.
 *
 * The events may belong to several runs. A child workflow is drawn below the state that called it. The events may be incomplete. Unfinished
 * work has an open end. If the oldest events of a run are missing, the rest is drawn.
 *
 * If there are more than twenty equal steps, branches, attempts or runs, only some of them are drawn. These are the first, the last, the
 * longest and the failed ones, three of each. For the others, one line gives their number and their results.
 */
import type { RunEvent } from "../../core/types/Event.ts"
import { readHistory } from "../history/readHistory.ts"
import type { Timeline } from "./Lane.ts"
import { makeTimeline } from "./makeTimeline.ts"
import type { TimelineOptions, TimelineSvgOptions } from "./options.ts"
import { writeSvg } from "./svg.ts"
import { writeText } from "./text.ts"

export * from "./deprecated.ts"

/**
 * Draws runs over time for a terminal. Each run, state and branch has a line with a bar drawn to scale, its duration, and its result. Each
 * attempt has a line of its own, unless the first one succeeded.
 *
 * ```ts
 * import { Console, Effect, Schema, Stream } from "effect"
 * import { Workflow } from "sluice"
 * import * as Timeline from "sluice/timeline"
 *
 * class Greeting extends Workflow.define("Greeting")
 *   .state("Greet", Schema.String, ["Done"])
 *   .exit("Done", Schema.String)
 *   .start("Greet") {}
 *
 * const greeting = Greeting.implement({ Greet: ({ payload, to }) => to.Done(`Hello, ${payload}`) })
 *
 * const program = Effect.gen(function* () {
 *   const { events } = yield* greeting.fork("Ada")
 *   yield* Console.log(Timeline.text(yield* Stream.runCollect(events)))
 * })
 * ```
 */
export const text = (events: ReadonlyArray<RunEvent>, { width = 100, ...options }: TimelineOptions = {}): string =>
  writeText(timelineOf(events, options), between(width, 60, 1000))

/**
 * Draws runs over time as the text of an SVG file, as `text` does. Each colour also has a pattern, and each bar has a title with more
 * details. Everything with a colour also has a class, for pages with their own colours.
 */
export const svg = (
  events: ReadonlyArray<RunEvent>,
  { id = "timeline", width = 960, ...options }: TimelineSvgOptions = {}
): string => writeSvg(timelineOf(events, options), between(width, 600, 10_000), id)

const timelineOf = (
  events: ReadonlyArray<RunEvent>,
  { cutWaits = false, marks = [], now }: TimelineOptions
): Timeline => makeTimeline(readHistory(events, now), cutWaits, marks)

/** Returns a whole number within limits. If the value is not a number, this is the lower limit. */
const between = (value: number, least: number, most: number): number =>
  Math.min(most, Math.max(least, Math.floor(value) || least))
