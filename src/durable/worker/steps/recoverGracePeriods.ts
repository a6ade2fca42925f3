/** A request of a process that crashed may still be in flight, so the undo of its work waits out a grace period. */
import { findUndo, graceOf } from "../../../core/engine/undo/compensations.ts"
import { graceEndAfter } from "../../../core/engine/visit/GracePeriods.ts"
import { metadataEntryName } from "../../journal/storedNames.ts"
import { readCrash } from "../../records/crashes.ts"
import { readGeneration } from "../../versions/completedParts.ts"
import type { OwnedRun } from "../owned/OwnedRun.ts"
import type { UndoProgress } from "../writing/UndoProgress.ts"

/** The period begins when the crash was noticed, because we do not know when it happened. */
export const recoverGracePeriods = (owned: OwnedRun, undoProgress: UndoProgress): void => {
  const { crashNoticedAt, host, loaded, run } = owned
  const now = host.now()
  // The metadata may list thousands of items, so it is parsed only if it mentions a period.
  if (loaded.cells[metadataEntryName]?.includes("grace")) owned.gracePeriods.forgetEnded(now)
  if (crashNoticedAt === undefined) return
  const undoing = new Set(undoProgress.value?.parts)
  for (const part of loaded.parts) {
    const { kind, n, name, seq, state } = part
    const spec = kind === "unfinished" ? run.machine.specs.get(state) : undefined
    const grace = spec && graceOf(findUndo(state, spec, "unfinished", name === "" ? undefined : name))
    // Work whose undo had begun was no longer running, so only an earlier crash counts for it.
    const cutOffAt = loaded.status === "undoing" || undoing.has(n) ? readCrash(loaded) : crashNoticedAt
    if (grace !== undefined && cutOffAt !== undefined)
      owned.gracePeriods.record(
        run.keys.keyAt(seq, readGeneration(part)),
        "crashed",
        graceEndAfter(cutOffAt, grace),
        now
      )
  }
}
