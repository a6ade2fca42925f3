/** Times in the format of the page. All are in UTC. */
import { DateTime } from "effect"
import { formatMillis } from "../../observe/history/labels.ts"
import { type Html, html } from "./html.ts"

/** Time since or until a moment. */
export const ago = (time: DateTime.Utc, now: number): Html => {
  const age = now - DateTime.toEpochMillis(time)
  return timeOf(time, age < 0 ? `in ${rounded(-age)}` : `${rounded(age)} ago`)
}

/** Draws the time that has passed since a moment. */
export const since = (time: DateTime.Utc, now: number): Html =>
  timeOf(time, rounded(Math.max(0, now - DateTime.toEpochMillis(time))))

/** A moment, such as `2026-11-28 09:12:04`. */
export const moment = (time: DateTime.Utc): Html =>
  timeOf(time, DateTime.formatIso(time).slice(0, 19).replace("T", " "))

const timeOf = (time: DateTime.Utc, text: string): Html => {
  const iso = DateTime.formatIso(time)
  return html`<time datetime="${iso}" title="${iso}">${text}</time>`
}

/** Rounds a duration to minutes. Users do not need the seconds, and the page would change too often. */
const rounded = (millis: number): string =>
  millis < 60_000 ? "< 1 min" : formatMillis(Math.floor(millis / 60_000) * 60_000)
