/**
 * Keeps a timeline with many similar lanes readable, by showing a few and replacing the rest with rows that count their
 * outcomes.
 */

import { tally } from "../history/labels.ts"
import type { Lane } from "./Lane.ts"

const maxUncollapsedLanes = 20

/** How many of the first, last, longest and failed lanes stay visible. */
const shownPerCategory = 3

/** `plural` names the hidden lanes in their summary row, as in "… 40 items". */
export const collapseLanes = (lanes: ReadonlyArray<Lane>, plural: string): ReadonlyArray<Lane> => {
  if (lanes.length <= maxUncollapsedLanes) return lanes
  const visible = new Set([
    ...lanes.slice(0, shownPerCategory),
    ...lanes.slice(-shownPerCategory),
    ...lanes.toSorted((a, b) => b.duration - a.duration).slice(0, shownPerCategory),
    ...lanes.filter(({ spans }) => spans.some(({ kind }) => kind === "failed")).slice(0, shownPerCategory)
  ])
  const result: Array<Lane> = []
  let hidden: Array<Lane> = []
  const flushHidden = () => {
    if (hidden.length === 1) result.push(...hidden)
    if (hidden.length > 1) result.push(makeSummaryLane(hidden, plural))
    hidden = []
  }
  for (const lane of lanes) {
    if (!visible.has(lane)) hidden.push(lane)
    else {
      flushHidden()
      result.push(lane)
    }
  }
  flushHidden()
  return result
}

const makeSummaryLane = (lanes: ReadonlyArray<Lane>, plural: string): Lane => {
  const start = lanes.reduce((start, lane) => Math.min(start, lane.start), Number.POSITIVE_INFINITY)
  return {
    kind: "fold",
    label: `… ${lanes.length} ${plural}`,
    start,
    duration: lanes.reduce((end, lane) => Math.max(end, lane.start + lane.duration), start) - start,
    isOpen: lanes.some(({ isOpen }) => isOpen),
    spans: lanes.flatMap(({ spans }) => spans),
    marks: lanes.flatMap(({ marks }) => marks),
    notes: [...tally(lanes.map(({ countedAs }) => countedAs))].map(([word, count]) => `${count} ${word}`),
    details: [],
    lanes: [],
    countedAs: plural
  }
}
