/** In a life with a stream, each function of the order emits that it begins, and what it returns. */
import { Effect } from "effect"
import type { Context } from "./untyped.ts"

/** Result of a function. */
export interface Returned {
  readonly target?: string | undefined
  /** Receipts of the branches that a join has counted. */
  readonly counted: ReadonlyArray<string>
  /** Receipt that a branch returns. */
  readonly receipt?: string | undefined
  readonly signal?: string | undefined
}

export const begins = "begins"

export const say = ({ emit }: Context, text: string): Effect.Effect<void> => emit?.Said?.(text) ?? Effect.void

export const describeResult = ({ results, signal }: Context, result: unknown): string => {
  const { _tag: target, receipt }: { readonly _tag?: string; readonly receipt?: string } = Object(result)
  return JSON.stringify({ target, receipt, signal, counted: receiptsIn(results) } satisfies Returned)
}

/** The outcomes of children have a tag, and so have failures. */
const receiptsIn = (results: unknown): ReadonlyArray<string> => {
  if (typeof results !== "object" || results === null || "_tag" in results) return []
  return "receipt" in results ? [String(results.receipt)] : Object.values(results).flatMap(receiptsIn)
}
