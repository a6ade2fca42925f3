/**
 * Keeps a picture with many similar lanes readable. It shows a few of them, and replaces the others by a line with their number and their
 * outcomes.
 */

import { tally } from "../history/labels.ts"
import type { Lane } from "./Lane.ts"

/** Largest number of similar lanes that are all shown. */
const many = 20

/** If there are more lanes, the number shown of the first, the last, the longest and the failed ones. */
const shown = 3

/** Folds lanes if there are too many to show each of them. `plural` is the word for the folded lanes. */
export const fold = (lanes: ReadonlyArray<Lane>, plural: string): ReadonlyArray<Lane> => {
  if (lanes.length <= many) return lanes
  const kept = new Set([
    ...lanes.slice(0, shown),
    ...lanes.slice(-shown),
    ...lanes.toSorted((a, b) => b.duration - a.duration).slice(0, shown),
    ...lanes.filter(({ spans }) => spans.some(({ kind }) => kind === "failed")).slice(0, shown)
  ])
  const folded: Array<Lane> = []
  let between: Array<Lane> = []
  const foldBetween = () => {
    if (between.length === 1) folded.push(...between)
    if (between.length > 1) folded.push(foldedLane(between, plural))
    between = []
  }
  for (const lane of lanes) {
    if (!kept.has(lane)) between.push(lane)
    else {
      foldBetween()
      folded.push(lane)
    }
  }
  foldBetween()
  return folded
}

const foldedLane = (lanes: ReadonlyArray<Lane>, plural: string): Lane => {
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
