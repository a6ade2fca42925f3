/** The guards that limit a rate. Of any other guard, Sluice knows only that it is a function. */
import type { Graph } from "./Graph.ts"

/** Key of the description of such a guard. */
export const Rate: unique symbol = Symbol.for("sluice/Rate")

interface RateInfo {
  /** Name of the service, if the rate is shared. */
  readonly service?: string
}

export const rateOf = (guard: object & { readonly [Rate]?: RateInfo }): RateInfo | undefined => guard[Rate]

export const hasSharedRate = ({ places, policies = [] }: Graph): boolean =>
  places
    .flatMap(({ work }) =>
      work ? [work.policies, work.itemPolicies ?? [], ...Object.values(work.branchPolicies ?? {})] : []
    )
    .flat()
    .concat(policies)
    .some((policy) => policy.kind === "guard" && policy.service !== undefined)
