/** Draws the timeline of a program's runs, both as they are and as they would be if the program were stopped now. */
import { Exit } from "effect"
import type { RunEvent } from "sluice/types"
import { readHistory } from "../../../src/observe/history/readHistory.ts"
import { makeTimeline } from "../../../src/observe/timeline/makeTimeline.ts"
import { writeSvg } from "../../../src/observe/timeline/svg.ts"
import { type FromRunner, showsOpenWork } from "./protocol.ts"

export const latestEventsOfOpenRuns = (events: ReadonlyArray<RunEvent>): ReadonlyArray<RunEvent> => {
  const latest = new Map(events.map((event) => [`${event.workflow} ${event.runId}`, event]))
  return [...latest.values()].filter(({ _tag }) => _tag !== "RunFinished")
}

const interruptOpenRuns = (events: ReadonlyArray<RunEvent>, time: number): ReadonlyArray<RunEvent> =>
  latestEventsOfOpenRuns(events).map(({ runId, state, workflow }) => {
    return { _tag: "RunFinished", workflow, runId, state, time, duration: 0, exit: Exit.interrupt() }
  })

/** `Timeline.svg` is at least 600 pixels wide, which hides the outcomes on a phone. So this draws as the dashboard does. */
export const drawTimeline = (
  events: ReadonlyArray<RunEvent>,
  now: number,
  widthPixels: number
): Extract<FromRunner, { svg: string }> => {
  const draw = (events: ReadonlyArray<RunEvent>) =>
    writeSvg(makeTimeline(readHistory(events, now), false, []), widthPixels, "timeline")
  const stopped = draw([...events, ...interruptOpenRuns(events, now)])
  // The end of a run does not end an undo that is in progress.
  return { _tag: "Timeline", svg: draw(events), svgIfStopped: showsOpenWork(stopped) ? undefined : stopped }
}
