/**
 * Ties a form to the run that its page showed. An operator who agrees to retry one failure must not retry a later one
 * from an old tab, or cancel another run that has taken over the id.
 */
import { Effect } from "effect"
import { isEnded, openStatuses } from "../../core/base/status.ts"
import { selectRun } from "../../durable/client/bulkOperations.ts"
import type { LoadedRun } from "../../durable/journal/Journal.ts"
import { type Html, html } from "./html.ts"
import { InvalidAction } from "./InvalidAction.ts"

const identityStamp = (run: LoadedRun): number => selectRun(openStatuses, run).stamp

/** A run that works on its own may change its status at any time, and the form still applies. */
const statusStamp = (run: LoadedRun): number =>
  run.status === "blocked" || run.status === "paused" || isEnded(run.status)
    ? selectRun([run.status], run).stamp
    : identityStamp(run)

const drawStamp = (stamp: number): Html => html`<input type="hidden" name="stamp" value="${stamp}">`

/** For an action that applies whatever the run has done since, such as a cancellation. */
export const drawIdentityStamp = (run: LoadedRun): Html => drawStamp(identityStamp(run))

/** For an action that answers the run's current block, pause or end. */
export const drawStatusStamp = (run: LoadedRun): Html => drawStamp(statusStamp(run))

export const rejectIfChanged = (run: LoadedRun, form: URLSearchParams): Effect.Effect<void, InvalidAction> =>
  !form.has("stamp") || [identityStamp(run), statusStamp(run)].includes(Number(form.get("stamp")))
    ? Effect.void
    : Effect.fail(
        new InvalidAction({
          status: 409,
          message: `The run has changed since its page was shown, and is ${run.status}`
        })
      )
