/**
 * Calls of a visit that have failed because an operator has cancelled a run. A new callee would do the cancelled work, so they fail again.
 * A durable run has them among its uses, which a visit hands on to those that repeat it.
 */
import { type Cause, Predicate, Record } from "effect"
import { cancelledFates, cancelledPrefix, readUse } from "../storedNames.ts"
import type { Named } from "./idempotencyKeys.ts"

export type Fate = keyof typeof cancelledFates

export interface CancelledCall {
  /** Id of the callee. */
  readonly id: string
  readonly fate: Exclude<Fate, "over">
}

export class CancelledCalls {
  /** The calls by the name of their branch. That of the state itself has none. */
  private readonly calls = new Map<string | null, CancelledCall>()

  /** `uses` has the latest last. */
  constructor(uses: Iterable<readonly [string, number]> = []) {
    for (const [use, value] of uses) {
      if (!use.startsWith(cancelledPrefix)) continue
      const [branch, id]: [string | null, string] = JSON.parse(use.slice(cancelledPrefix.length))
      this.set(branch, id, Record.keys(cancelledFates).find((fate) => cancelledFates[fate] === value)!)
    }
  }

  of(branch: Named | undefined): CancelledCall | undefined {
    return this.calls.size === 0 ? undefined : this.calls.get(branch?.name ?? null)
  }

  /** Notes the fate of a call, and returns its use. */
  set(branch: string | null, id: string, fate: Fate): readonly [string, number] {
    if (fate === "over") this.calls.delete(branch)
    else this.calls.set(branch, { id, fate })
    return [cancelledPrefix + JSON.stringify([branch, id]), cancelledFates[fate]]
  }
}

/** Returns metadata in which the cancelled calls of a visit may be repeated. */
export const withoutCancelled = (
  metadata: Readonly<Record<string, number>>,
  seq: number
): Readonly<Record<string, number>> =>
  Record.map(metadata, (value, name) => {
    const use = readUse(name)
    return use?.seq === seq && use.name.startsWith(cancelledPrefix) ? cancelledFates.over : value
  })

/** Whether a cause is `RunCancelled`, or the failure of a join with one. Read from a journal, the latter is no instance of its class. */
export const hasCancellation = ({ reasons }: Cause.Cause<unknown>): boolean =>
  reasons.some((reason) => reason._tag === "Fail" && isCancellation(reason.error))

const isCancellation = (error: unknown): boolean =>
  Predicate.isTagged(error, "RunCancelled") ||
  (Predicate.hasProperty(error, "failures") &&
    Array.isArray(error.failures) &&
    error.failures.some((one) => Predicate.hasProperty(one, "error") && isCancellation(one.error)))
