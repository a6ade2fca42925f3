/**
 * Finds the policy that was handling a stored failure, after a deploy has added, removed or reordered policies.
 *
 * A failure is stored under its policy's position. If a new `.timeout` moved a `.catch` away from its failure, the
 * refunded charge would be made again.
 */
import { Cause } from "effect"
import type { Layers } from "../../../core/engine/model/waiting.ts"
import {
  branchRecord,
  handlerCatchRecord,
  parseHandlerCatchRecord,
  parsePolicyRecord,
  statePolicyRecord
} from "../../../core/engine/names/storedNames.ts"
import { isWrappingPolicy } from "../../../core/engine/policies/policies.ts"
import { tagOf } from "../../../core/engine/userCode/handlerResult.ts"
import type { Run } from "../../../core/engine/visit/Visit.ts"
import { branchSpec } from "../../../core/graph/branchSpecs.ts"
import type { Policy } from "../../../core/graph/HandlerSpec.ts"
import { hasTrait } from "../../../core/graph/policyTraits.ts"
import type { CheckpointData } from "../../journal/checkpointData.ts"

/** Returns the name under which the current code looks for the failure that `checkpoint` has under `record`. */
export const toCurrentRecord = (
  record: string,
  cause: Cause.Cause<unknown>,
  { layers = {} }: Pick<CheckpointData, "layers">,
  { machine, node }: Pick<Run, "machine" | "node">
): string => {
  const handler = parseHandlerCatchRecord(record)
  if (handler) return handlerCatchRecord(nearest(catchesOf(cause, node.policies), handler.layer), handler.call)
  const parsed = parsePolicyRecord(record)
  if (parsed === undefined) return record
  const { branch, layer } = parsed
  if (branch !== undefined) {
    const policies = branchSpec(machine.specs.get(node.name)?.work, branch)?.policies.filter(isWrappingPolicy) ?? []
    const catches = catchesOf(cause, policies)
    // A failure that has passed through all of a branch's policies has the position after the last.
    const candidates = catches.includes(policies.length) ? catches : [...catches, policies.length + 1]
    return branchRecord(branch, "work", nearest(candidates, layer))
  }
  const retry = Object.keys(layers).find((name) => layers[name] === layer)
  const current =
    node.layers.get(retry ?? "") ?? nearest(catchesOf(cause, node.policies), shift(layer, layers, node.layers))
  return statePolicyRecord(current)
}

/** Returns the positions of the catches that would handle `cause`. */
const catchesOf = (cause: Cause.Cause<unknown>, policies: ReadonlyArray<Policy>): ReadonlyArray<number> =>
  policies.flatMap((policy, index) => {
    if (!hasTrait(policy, "catches") || !Cause.hasFails(cause)) return []
    return policy._tag === "catch" || Object.hasOwn(policy.cases, tagOf(Cause.squash(cause))) ? index + 1 : []
  })

const nearest = (candidates: ReadonlyArray<number>, layer: number): number =>
  candidates.toSorted((a, b) => Math.abs(a - layer) - Math.abs(b - layer))[0] ?? layer

/** Corrects a position for added and removed timeouts and retries, which are the policies that a checkpoint names. */
const shift = (layer: number, stored: Readonly<Record<string, number>>, current: Layers): number => {
  const rank = layer - Object.values(stored).filter((named) => named < layer).length
  return [...current.values()].sort((a, b) => a - b).reduce((moved, named) => moved + Number(named <= moved), rank)
}
