/** Formats a run for the console: its live events, its result, and its row in the summary table. */
import { Cause, Schema } from "effect"
import type { Workflow } from "sluice"
import { match, P } from "ts-pattern"
import type { Notice, Settled } from "./bidders.ts"
import { type AdExchange, Bids, type PartnerBid } from "./definition.ts"
import { describeLossCode } from "./losses.ts"

const maxColumns = 120

export type ExchangeEvent = Workflow.EventOf<typeof AdExchange>
export type Outcome = Workflow.Outcome<typeof AdExchange>

export interface Row {
  readonly request: string
  readonly outcome: Outcome["_tag"] | "malformed"
  readonly result: string
  readonly bids?: string
  readonly declined?: string
  readonly aborted?: string
  readonly ms?: number
}

/**
 * Formats an event as timestamped lines. Only state changes, partners' answers, and failed or interrupted branches are
 * shown.
 */
export const linesOf = (event: ExchangeEvent, start: number): ReadonlyArray<string> =>
  match(event)
    .with({ _tag: "StateEntered" }, ({ state }) => [state])
    .with({ _tag: "BranchSucceeded", state: "RequestBids" }, ({ branch }) => [`  ${branch} answered`])
    .with({ _tag: "BranchFailed" }, ({ branch, cause }) => [
      `  ${branch} failed: ${Cause.prettyErrors(cause)[0]?.message}`
    ])
    .with({ _tag: "BranchInterrupted" }, ({ branch }) => [`  ${branch} aborted`])
    .otherwise(() => [])
    .flatMap((line) => wrap(`${String(Math.round(event.time - start)).padStart(6)} ms  ${line}`))

const resultOf = (outcome: Outcome): string =>
  match(outcome)
    .with({ _tag: "Filled" }, ({ payload }) =>
      list(payload.seatbid.flatMap(({ bid, seat = "somebody" }) => bid.map(({ price }) => `${seat} pays ${price}`)))
    )
    .with({ _tag: "NoFill" }, ({ payload }) => payload.cause)
    .with({ _tag: "Invalid" }, ({ payload }) => payload.reason)
    .exhaustive()

const isBids = Schema.is(Bids)

/** Returns the bids that arrived in time, by reading the payload with which the run entered `ScoreBids`. */
const bidsOf = (events: ReadonlyArray<ExchangeEvent>) =>
  events.flatMap((event) =>
    match(event)
      .with({ _tag: "StateEntered", state: "ScoreBids", payload: P.when(isBids) }, ({ payload }) => payload.bids)
      .otherwise(() => [])
  )

const offerOf = ({ bid, cur, partner, seatbid }: PartnerBid) =>
  `${seatbid.seat ?? partner} ${bid.price}${cur === "USD" ? "" : ` ${cur}`}`

/** Summarises a run. `settled` says how each bid request ended from the bidder's point of view. */
export const rowOf = (
  request: string,
  outcome: Outcome,
  events: ReadonlyArray<ExchangeEvent>,
  settled: ReadonlyArray<Settled>,
  ms: number
): Required<Row> => ({
  request,
  outcome: outcome._tag,
  result: resultOf(outcome),
  bids: list(bidsOf(events).map(offerOf)),
  declined: bidders(settled, "declined"),
  aborted: bidders(settled, "aborted"),
  ms
})

export const malformedRow = (request: string, result: string): Row => ({ request, outcome: "malformed", result })

const bidders = (settled: ReadonlyArray<Settled>, as: Settled["as"]): string =>
  list(settled.filter((request) => request.as === as).map(({ bidder }) => bidder))

/** Formats the full report that is printed after each run. */
export const accountOf = (row: Required<Row>, notices: ReadonlyArray<Notice>): string =>
  [
    `${String(row.ms).padStart(6)} ms  ${row.outcome}: ${row.result}`,
    `  bids: ${row.bids}`,
    `  declined: ${row.declined}`,
    `  aborted (seen by the bidder): ${row.aborted}`,
    `  notices (seen by the bidder):${notices.length === 0 ? " none" : ""}`,
    ...notices.map((notice) => `    ${noticeOf(notice)}`)
  ]
    .flatMap(wrap)
    .join("\n")

const noticeOf = ({ bidder, of, price, reason }: Notice): string => {
  const atPrice = price === "" ? "" : ` at ${price}`
  return of === "loss" ? `${bidder} lost${atPrice}: ${describeLossCode(reason)}` : `${bidder} won${atPrice}`
}

/** Shortens a row for the summary table. Truncating is fine, because each run's own report has the full values. */
export const summaryOf = ({ ms, outcome, request, result }: Row): Row => ({
  request: truncate(request, 36),
  outcome,
  result: truncate(result, 40),
  ...(ms === undefined ? {} : { ms })
})

const truncate = (text: string, maxLength: number): string =>
  text.length > maxLength ? `${text.slice(0, maxLength - 1)}…` : text

/** Breaks a long line at a space if it can, and indents the continuation. */
const wrap = (line: string): ReadonlyArray<string> => {
  if (line.length <= maxColumns) return [line]
  const space = line.lastIndexOf(" ", maxColumns)
  const end = space > maxColumns / 2 ? space : maxColumns
  return [line.slice(0, end), ...wrap(`      ${line.slice(end).trimStart()}`)]
}

const list = (items: ReadonlyArray<string>): string => items.join(", ") || "none"
