/** Formats times for the dashboard, always in UTC. */
import { DateTime } from "effect"
import { formatMillis } from "../../observe/history/labels.ts"
import { type Html, html } from "./html.ts"

export const drawRelativeTime = (time: DateTime.Utc, now: number): Html => {
  const age = now - DateTime.toEpochMillis(time)
  return timeElement(time, age < 0 ? `in ${formatMinutes(-age)}` : `${formatMinutes(age)} ago`)
}

export const drawElapsedTime = (time: DateTime.Utc, now: number): Html =>
  timeElement(time, formatMinutes(Math.max(0, now - DateTime.toEpochMillis(time))))

/** Draws a time such as `2026-11-28 09:12:04`. */
export const drawTimestamp = (time: DateTime.Utc): Html =>
  timeElement(time, DateTime.formatIso(time).slice(0, 19).replace("T", " "))

const timeElement = (time: DateTime.Utc, text: string): Html => {
  const iso = DateTime.formatIso(time)
  return html`<time datetime="${iso}" title="${iso}">${text}</time>`
}

/** Rounds down to minutes, because showing seconds would make the page update constantly. */
const formatMinutes = (millis: number): string =>
  millis < 60_000 ? "< 1 min" : formatMillis(Math.floor(millis / 60_000) * 60_000)
