/** The ways in which a handler, branch or run can end in the reference interpreter. */
import { show } from "./observation.ts"

export interface Failure {
  readonly _tag: string
}

export type Result =
  | { readonly _tag: "done"; readonly value: unknown }
  /** `late` is set if the work was interrupted before its finalizers or compensations had finished. */
  | { readonly _tag: "failed"; readonly error: Failure; readonly late?: true }
  /**
   * `late` is set if the work died and was then interrupted during its finalizers. `interrupted` is set if one of its
   * branches also interrupted itself.
   */
  | {
      readonly _tag: "died"
      readonly defects: ReadonlyArray<string>
      readonly late?: true
      readonly interrupted?: boolean
    }
  /** The work interrupted itself, or was interrupted at its time limit. */
  | { readonly _tag: "interrupted"; readonly by: "itself" | "limit" }
  /** A compensation of failed work has failed. No retry or catch handles this result. */
  | {
      readonly _tag: "notUndone"
      readonly late?: true
      /** The errors of a signal or timer handler that failed as well. An interrupted run reports them as defects. */
      readonly beside?: ReadonlyArray<string>
    }
  /** Neither a value nor a failure, such as the cause of a rollback at a rollback exit. */
  | { readonly _tag: "nothing" }

export interface Ended {
  readonly at: number
  readonly result: Result
}

export const interrupted: Result = { _tag: "interrupted", by: "limit" }

export const failed = (error: Failure & Record<string, unknown>): Result => ({ _tag: "failed", error })

export const died = (who: string): Result => ({ _tag: "died", defects: [`defect of ${who}`] })

/** A result's errors, formatted as defects. */
export const defectsOf = (result: Result): ReadonlyArray<string> => {
  if (result._tag === "failed") return [result.error._tag]
  return result._tag === "died" ? result.defects : []
}

/**
 * Treats work that ends after `limit` as interrupted. Failures, defects and failed compensations are kept, and marked
 * `late`.
 */
export const within = (limit: number, { at, result }: Ended): Ended => {
  if (at <= limit) return { at, result }
  const stays = result._tag === "failed" || result._tag === "died" || result._tag === "notUndone"
  return { at, result: stays ? { ...result, late: true } : interrupted }
}

/**
 * Retries and catches do not handle a failure that was also interrupted. Once past them, it counts as a plain
 * interruption.
 */
export const pastHandler = ({ at, result }: Ended): Ended =>
  result._tag === "failed" && result.late ? { at, result: interrupted } : { at, result }

/** Whether the work was interrupted at its time limit. */
export const isCutOff = (result: Result): boolean =>
  result._tag === "interrupted" ? result.by === "limit" : "late" in result && result.late === true

export const describeResult = (result: Result): string => {
  switch (result._tag) {
    case "done":
      return `ended in ${show(result.value)}`
    case "failed":
      return `failed with ${show(result.error)}`
    case "died":
      return describeDefects(result.defects)
    default:
      return result._tag
  }
}

/**
 * Like `describeResult`, but for the cause in an event. It omits the list of failed compensations, which may still
 * grow.
 */
export const describeCause = (result: Result): string => {
  if (result._tag === "notUndone") return "died of CompensationFailed"
  return result._tag === "failed" && result.late ? "interrupted" : describeResult(result)
}

export const describeDefects = (defects: ReadonlyArray<string>): string => `died of ${defects.toSorted().join(", ")}`
