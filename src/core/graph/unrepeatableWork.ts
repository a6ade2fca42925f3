/**
 * Some work is never retried as a whole. A call has only one child, which retries and undoes its own states. And retrying
 * a durable join with undos would refund and repeat every branch that had succeeded.
 *
 * So a state's `.retry` around such work is rejected, and a shared `.retry` skips the work. A `.retry` that follows a signal
 * or timer handler is allowed, and skips the work too. `types/UnrepeatableWork.ts` has the same rules for the compiler.
 */
import { Array, Predicate } from "effect"
import { type BranchSpec, branchSpec, branchSpecs, childWorkflowsOf, isCall } from "./branchSpecs.ts"
import type { Graph } from "./Graph.ts"
import type { HandlerSpec, Policy, Work } from "./HandlerSpec.ts"
import { hasTrait } from "./policyTraits.ts"

const retryAdvice = "a call has only one child, so `.retry` cannot repeat it: put `.retry` on the child's states"

const undoAdvice = "a child undoes its own steps, so a call takes no `.undo`: put `.undo` on the child's states"

export const isUnrepeatable = (graph: Graph, work: Work): boolean => findRetryProblem(graph, work) !== undefined

/** The handler must have passed all other checks. */
export const unrepeatableWorkProblems = (graph: Graph, { policies, work }: HandlerSpec): ReadonlyArray<string> => {
  const aroundWorkOnly = Array.takeWhile(policies, (policy) => !hasTrait(policy, "listens"))
  return [
    ...(hasRetry(aroundWorkOnly) ? Array.fromNullishOr(findRetryProblem(graph, work)) : []),
    ...(work._tag === "call" && policies.some(Predicate.isTagged("undo")) ? [undoAdvice] : []),
    ...(work._tag === "forEach" ? branchProblems("each item", work) : []),
    ...(work._tag === "split"
      ? Object.keys(work.branches).flatMap((name) => branchProblems(`branch '${name}'`, branchSpec(work, name)!))
      : [])
  ]
}

const findRetryProblem = (graph: Graph, work: Work): string | undefined => {
  if (work._tag === "call") return retryAdvice
  if (childWorkflowsOf(work).length > 0)
    return "a call has only one child, so `.retry` cannot repeat its join: put `.retry` on the child's states, or on the other branches in `.policy`"
  return graph.durable !== undefined && branchSpecs(work).some(({ compensation }) => compensation !== undefined)
    ? "`.retry` after `.join` undoes and repeats every branch: retry each branch in `.policy`, before `.join`"
    : undefined
}

const branchProblems = (subject: string, { compensation, each, policies }: BranchSpec): ReadonlyArray<string> =>
  isCall(each)
    ? [...(hasRetry(policies) ? [retryAdvice] : []), ...(compensation === undefined ? [] : [undoAdvice])].map(
        (advice) => `${subject}: ${advice}`
      )
    : []

const hasRetry = (policies: ReadonlyArray<Policy>): boolean => policies.some(Predicate.isTagged("retry"))
