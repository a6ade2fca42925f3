/** Identifies the built-in rate-limiting guards. Any other guard is an opaque function to Sluice. */
import type { Graph } from "./Graph.ts"

/** The property under which a rate-limiting guard carries its `RateInfo`. */
export const Rate: unique symbol = Symbol.for("sluice/Rate")

interface RateInfo {
  /** The rate-limited service. Only set by `Guard.sharedRate`. */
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
