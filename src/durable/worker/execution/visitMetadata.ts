/** Updates a run's metadata at a transition, so that it describes the visit that ends, and no older one. */
import { usageName } from "../../../core/engine/idempotency/keyUsage.ts"
import { metadataNames } from "../../../core/engine/names/runMetadata.ts"
import { parseUsageEntry } from "../../../core/engine/names/storedNames.ts"
import type { Change } from "../../journal/Journal.ts"
import { compensatedBranchesHash } from "../../versions/addedCompensations.ts"
import { inheritKeys } from "../idempotency/inheritedKeys.ts"
import type { OwnedRun } from "../owned/OwnedRun.ts"

export const recordVisitEnd = (owned: OwnedRun, next: NonNullable<Change["next"]>): void => {
  const { earlier, host, run } = owned
  dropOldUsages(owned)
  const mark = run.node.compensates ? compensatedBranchesHash(host.code.graph, run.state, run.seq) : undefined
  if (mark !== undefined) run.metadata.set(metadataNames.compensatedVisit(), mark)
  if (earlier !== undefined) inheritKeys(host.code, earlier, run.seq + 1, next)
}

/** A visit with an inherited key keeps the entries that are needed to compute that key again, for `run.workKey`. */
const dropOldUsages = ({ cells: { metadata }, earlier, run }: OwnedRun): void => {
  for (const name of metadata.keys()) {
    const usage = parseUsageEntry(name)
    if (usage === undefined || usage.seq === run.seq) continue
    const decidesKey = usage.name === usageName("input") || usage.name.startsWith(usageName("caught"))
    if (!decidesKey || earlier?.workOf(usage.seq) === undefined) metadata.delete(name)
  }
}
