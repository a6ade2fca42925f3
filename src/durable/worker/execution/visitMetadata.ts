/** Updates a run's metadata at a transition, so that it describes the visit that ends, and no older one. */
import { usageName } from "../../../core/engine/idempotency/keyUsage.ts"
import { metadataNames } from "../../../core/engine/names/runMetadata.ts"
import { parseUsageEntry } from "../../../core/engine/names/storedNames.ts"
import { compensatedBranchesHash } from "../../versions/addedCompensations.ts"
import type { OwnedRun } from "../owned/OwnedRun.ts"

export const recordVisitEnd = (owned: OwnedRun): void => {
  const { host, run } = owned
  dropOldUsages(owned)
  const mark = run.node.compensates ? compensatedBranchesHash(host.code.graph, run.state, run.seq) : undefined
  if (mark !== undefined) run.metadata.set(metadataNames.compensatedVisit(), mark)
}

/** A visit with an inherited key keeps the entries that are needed to compute that key again, for `run.workKey`. */
const dropOldUsages = ({ cells: { metadata }, older, run }: OwnedRun): void => {
  for (const name of metadata.keys()) {
    const usage = parseUsageEntry(name)
    if (usage === undefined || usage.seq === run.seq) continue
    const decidesKey = usage.name === usageName("input") || usage.name.startsWith(usageName("caught"))
    if (!decidesKey || older?.repeatedWork(usage.seq) === undefined) metadata.delete(name)
  }
}
