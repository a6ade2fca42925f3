/** Shows a cancellation and the signals that a run has not acted on. */
import { count } from "../../core/base/displayText.ts"
import { describePendingCancellation, type PendingMessages } from "../../durable/client/pendingMessages.ts"
import { drawRelativeTime } from "./formatTime.ts"
import { type Html, html, truncate } from "./html.ts"

const maxShownSignals = 20

/** The outer `div` is rendered even if nothing is pending, so that a live update can fill it later. */
export const drawPending = (
  { pendingCancellation: cancellation, pendingSignals = [] }: PendingMessages,
  leftOverCount: number,
  now: number
): Html => {
  const omitted = pendingSignals.length - maxShownSignals
  const signals = pendingSignals
    .slice(0, maxShownSignals)
    .map(
      ({ at, payload, signal }) =>
        html`<li><b>${signal}</b> ${payload !== null && `${truncate(JSON.stringify(payload))} `}${drawRelativeTime(at, now)}</li>`
    )
  return html`<div id="pending" data-live>${
    cancellation &&
    html`<p class="warning"><b>A cancellation is pending,</b> sent ${drawRelativeTime(cancellation.at, now)}. ${describePendingCancellation(cancellation)}</p>`
  }${
    signals.length > 0 &&
    html`<div class="warning"><b>These signals are pending.</b> They have had no effect so far, and will have none unless a state handles them.
<ul>${signals}${omitted > 0 && html`<li>and ${omitted} more</li>`}</ul></div>`
  }${
    leftOverCount > 0 &&
    html`<p class="warning"><b>${count(leftOverCount, "signal")} left over.</b> <a href="#facts">Details</a> shows what the run has accepted, but will never handle.</p>`
  }</div>`
}
