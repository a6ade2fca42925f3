/** Rejects reading a durable run's payload without checking its state. */
import type { Workflow } from "sluice"
import type * as Durable from "sluice/durable"
import { match } from "ts-pattern"
import type { Parcel } from "../right/parcels.ts"

declare const run: Durable.Run<typeof Parcel>
declare const visit: Durable.Visit<typeof Parcel>

export const payload = run.payload // expect: "'payload'"
export const grams = run.state === "Approve" ? run.payload.grams : 0 // expect: "'grams'"
export const outcome = run.outcome._tag // expect: "'run.outcome' is possibly 'undefined'"
export const typo = run.state === "Wiegh" // expect: '"Wiegh"'
export const ofAVisit = visit.payload // expect: "'payload'"
export const incomplete = match(run)
  .with({ state: "Weigh" }, { state: "Quote" }, { state: "Approve" }, ({ id }) => id)
  .with({ state: "Sent" }, ({ payload }) => payload.by)
  .with({ state: undefined }, ({ stored }) => stored.state)
  .exhaustive() // expect: 'NonExhaustiveError'

declare const snapshot: Workflow.Snapshot<typeof Parcel>
export const gramsOfASnapshot = snapshot.payload.grams // expect: "'grams'"
export const unknownState = snapshot.state === "Wiegh" // expect: '"Wiegh"'
