/**
 * Work whose Promise was open when its process stopped, and which has `unfinished`. For example, the next process refunds at once, and the
 * bank books the charge later. The record only shows such work to an operator, so it is in the metadata, and no rollback sees it.
 */
import { lateWorkPrefix } from "../journal/names.ts"
import type { Unsettled } from "./unsettledWork.ts"

export interface LateWork extends Unsettled {
  readonly seq: number
  readonly state: string
  /** Name of the branch; empty for the work of the state. */
  readonly name: string
}

export const lateWorkName = ({ isCatch, name, state, workKey }: LateWork): string =>
  lateWorkPrefix + JSON.stringify({ state, name, workKey, isCatch })

export const isLateWork = (name: string): boolean => name.startsWith(lateWorkPrefix)

export const lateWorkIn = (metadata: Iterable<readonly [string, number]>): ReadonlyArray<LateWork> =>
  [...metadata].flatMap(([name, seq]) =>
    isLateWork(name) ? { ...JSON.parse(name.slice(lateWorkPrefix.length)), seq } : []
  )
