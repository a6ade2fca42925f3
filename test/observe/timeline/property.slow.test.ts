/**
 * Any sequence of events can be drawn as a timeline: as text that fits its width, and as well-formed SVG without
 * overlaps.
 */
import * as fc from "fast-check"
import * as Timeline from "sluice/timeline"
import { describe, expect, it } from "vitest"
import { anything, runs } from "./arbitrary.ts"
import { readTimeline } from "./read.ts"
import type { RunEvent } from "./Script.ts"

const isWide = (character: string): boolean => /\p{Script=Han}/u.test(character)

const columns = (line: string): number => [...line].reduce((sum, character) => sum + (isWide(character) ? 2 : 1), 0)

const widths = fc.constantFrom(60, 61, 80, 100, 173)

const idsOf = (events: ReadonlyArray<RunEvent>) => new Set(events.map(({ runId, workflow }) => `${workflow} ${runId}`))

describe.each([
  ["realistic random runs", runs],
  ["randomly shuffled events", anything]
] as const)("generated timelines (input: %s)", (_, arbitrary) => {
  it("no line of a text timeline exceeds the requested width", async () => {
    await fc.assert(
      fc.property(arbitrary, widths, (events, width) => {
        const lines = Timeline.text(events, { width }).split("\n")
        expect(Math.max(...lines.map(columns))).toBeLessThanOrEqual(width)
      })
    )
  })

  // The text version of the timeline gives the expected number of rows.
  it("an SVG timeline fits all its rows inside the image without overlaps", async () => {
    await fc.assert(
      fc.property(arbitrary, (events) => {
        const timeline = readTimeline(Timeline.svg(events))
        const lines = Timeline.text(events).split("\n").slice(1, -1)
        expect(timeline.lanes).toHaveLength(lines.length)
        expect(timeline.overlaps).toEqual([])
        expect(timeline.outside).toEqual([])
      }),
      { numRuns: 25 }
    )
  })

  // A collapsed timeline may leave runs out.
  it("every run is drawn, and every row has a bar", async () => {
    await fc.assert(
      fc.property(arbitrary, (events) => {
        const { lanes } = readTimeline(Timeline.svg(events))
        expect(lanes.filter(({ bars }) => bars.length === 0)).toEqual([])
        const drawn = lanes.flatMap(({ title }) => title.filter((line) => line.startsWith("run ")))
        const isFolded = /^ *… \d+ /m.test(Timeline.text(events))
        if (!isFolded) expect(new Set(drawn).size).toBe(idsOf(events).size)
      }),
      { numRuns: 25 }
    )
  })
})

it("a timeline shows work in progress if a run is unfinished, and none if all runs have finished", async () => {
  await fc.assert(
    fc.property(runs, (events) => {
      const ended = new Set(events.filter(({ _tag }) => _tag === "RunFinished").map(({ runId }) => runId))
      const open = [...idsOf(events)].filter((id) => !ended.has(id.split(" ")[1]!))
      const { lanes } = readTimeline(Timeline.svg(events))
      if (open.length === 0) expect(lanes.filter((lane) => lane.isOpen)).toEqual([])
      else expect(lanes.some((lane) => lane.isOpen)).toBe(true)
    }),
    { numRuns: 25 }
  )
})
