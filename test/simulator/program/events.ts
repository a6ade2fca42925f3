/**
 * In a scenario with an event stream, each of the order's handlers emits one event when it starts and another that
 * describes its result.
 */
import { Effect } from "effect"
import type { Context } from "./untyped.ts"

/** A handler's result, as described in its second event. */
export interface Returned {
  readonly target?: string | undefined
  /** For a join, the receipts of the branches that it received. */
  readonly counted: ReadonlyArray<string>
  /** For a branch, the receipt that it returned. */
  readonly receipt?: string | undefined
  readonly signal?: string | undefined
}

export const begins = "begins"

export const say = ({ emit }: Context, text: string): Effect.Effect<void> => emit?.Said?.(text) ?? Effect.void

export const describeResult = ({ results, signal }: Context, result: unknown): string => {
  const { _tag: target, receipt }: { readonly _tag?: string; readonly receipt?: string } = Object(result)
  return JSON.stringify({ target, receipt, signal, counted: receiptsIn(results) } satisfies Returned)
}

/** Collects the receipts in a join's results. Objects with a `_tag` are child outcomes or failures, and are skipped. */
const receiptsIn = (results: unknown): ReadonlyArray<string> => {
  if (typeof results !== "object" || results === null || "_tag" in results) return []
  return "receipt" in results ? [String(results.receipt)] : Object.values(results).flatMap(receiptsIn)
}
