/** Fits a lane's notes into their column without cutting through a timestamp, which would make it unreadable. */
import { type Measure, measureText, truncateToWidth } from "./textWidth.ts"

const throughTimestamp = /^(.*)until \S+T[\d:.]+Z/

/** Returns the width that shows the notes up to the end of their timestamp, or 0 if they have none. */
export const widthForTimestamp = (notes: string, measure: Measure): number => {
  const start = throughTimestamp.exec(notes)?.[0]
  return start === undefined ? 0 : measureText(start === notes ? start : `${start}…`, measure)
}

/** Truncates the notes. A timestamp that does not fit loses its milliseconds, and if that is not enough, is left out. */
export const fitNotes = (notes: string, maxWidth: number, measure: Measure): string => {
  const fitting = [notes, notes.replace(/\.\d{3}Z/, "Z")].find((text) => widthForTimestamp(text, measure) <= maxWidth)
  return truncateToWidth(fitting ?? `${throughTimestamp.exec(notes)?.[1] ?? notes}…`, maxWidth, measure)
}
