/** The branches of a split and the items of a forEach in one form, so that other code need not tell the two apart. */
import type {
  BranchCall,
  BranchSignal,
  BranchWork,
  Cases,
  ChildWorkflow,
  ForEachWork,
  Work
} from "../../graph/HandlerSpec.ts"

export type BranchSpec = Pick<ForEachWork, "compensation" | "each" | "journal" | "policies">

/** Returns the branch with a name; `undefined` if there is none. All items of a forEach have one spec. */
export const branchSpec = (work: Work | undefined, name: string): BranchSpec | undefined => {
  if (work?._tag !== "split") return work?._tag === "forEach" ? work : undefined
  // A branch may be called `constructor`.
  const own = <A>(cases: Cases<A>) => (Object.hasOwn(cases, name) ? cases[name] : undefined)
  const [each, policies = []] = [own(work.branches), own(work.policies)]
  return each && { each, policies, compensation: own(work.compensations), journal: own(work.journal) }
}

/** Returns all branches, or only the one with a name. */
export const branchSpecs = (work: Work, name?: string): ReadonlyArray<BranchSpec> => {
  if (work._tag !== "split") return work._tag === "forEach" ? [work] : []
  return (name === undefined ? Object.keys(work.branches) : [name]).flatMap((name) => branchSpec(work, name) ?? [])
}

export const isCall = (work: BranchWork): work is BranchCall => typeof work !== "function" && work._tag === "call"

export const signalOf = ({ each }: BranchSpec): BranchSignal | undefined =>
  typeof each !== "function" && each._tag === "signal" ? each : undefined

/** Workflows that a state or its branches call. With the name of a branch of a split, only the workflow of that branch. */
export const calleesOf = (work: Work, name?: string): ReadonlyArray<ChildWorkflow> =>
  work._tag === "call"
    ? [work.callee]
    : branchSpecs(work, name).flatMap(({ each }) => (isCall(each) ? [each.callee] : []))
