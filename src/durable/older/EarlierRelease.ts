/** Answers the worker's questions about what an earlier release did in a run. See `OlderRun`. */

import { Effect } from "effect"
import type { AnyStore } from "../../core/types/Store.ts"
import type { EarlierWork, RecordedResult } from "../journal/entryValues.ts"
import type { Change, LoadedRun, Over, PartKey } from "../journal/Journal.ts"
import { usedPartCountName } from "../journal/storedNames.ts"
import { readMetadata } from "../records/metadata.ts"
import { readAddedCompensations } from "../versions/addedCompensations.ts"
import type { WorkerHost } from "../worker/host/WorkerHost.ts"
import type { OlderRun } from "../worker/owned/OlderRun.ts"
import { inheritKeys } from "./inheritedKeys.ts"
import { wasUndoingInMemory } from "./inMemoryCalls.ts"
import { takeBackOnceChanges } from "./onceChanges.ts"
import type { EarlierVisits } from "./stored/earlierVisits.ts"
import { findOlderRollback, olderRollbackOf } from "./stored/olderRollbacks.ts"

export class EarlierRelease implements OlderRun {
  private readonly host: WorkerHost
  private readonly run: LoadedRun
  /** The steps that the run or its parent executed before a retry, and whose keys the run may inherit. */
  readonly earlier: EarlierVisits | undefined
  readonly hasUnknownTimers: boolean
  readonly addedRows: OlderRun["addedRows"]
  readonly outdatedRows: ReadonlyArray<PartKey>
  readonly usedRowCount: number
  readonly interruptedUndos: ReadonlySet<number>

  constructor(
    host: WorkerHost,
    run: LoadedRun,
    earlier: EarlierVisits | undefined,
    { addedRows, hasUnknownTimers, outdatedRows }: Pick<OlderRun, "addedRows" | "hasUnknownTimers" | "outdatedRows">
  ) {
    this.host = host
    this.run = run
    this.earlier = earlier
    this.hasUnknownTimers = hasUnknownTimers
    this.addedRows = addedRows
    this.outdatedRows = outdatedRows
    const usedByChildren = readMetadata(run.cells)[usedPartCountName(run.visit.seq)] ?? 0
    this.usedRowCount = outdatedRows.reduce((count, { n }) => Math.max(count, n + 1), usedByChildren)
    this.interruptedUndos = new Set(run.parts.flatMap((part) => (wasUndoingInMemory(run, part) ? part.n : [])))
  }

  hasBegunStep(seq: number): boolean {
    return this.run.isInOldStep === true && this.run.visit.seq === seq
  }

  repeatedWork(seq: number): EarlierWork | undefined {
    return this.earlier?.workOf(seq)
  }

  get mayRepeatSteps(): boolean {
    return (this.earlier?.unrepeated.length ?? 0) > 0
  }

  beforeWrite(seq: number, next: Change["next"]): void {
    if (this.earlier === undefined) return
    // The journal may have rejected an earlier transition.
    this.earlier.cancelRepeat(seq + 1)
    if (next !== undefined) inheritKeys(this.host.code, this.earlier, seq + 1, next)
  }

  undoRecordFields(seq: number): Pick<Over, "older"> {
    return this.hasBegunStep(seq) ? { older: olderRollbackOf(this.run) } : {}
  }

  takeBackOnceChanges(result: RecordedResult, store: AnyStore): Effect.Effect<void> {
    return takeBackOnceChanges(result, store, this.host.code.codecs)
  }

  get readNumberedKeys(): OlderRun["readNumberedKeys"] {
    const { host } = this
    const hasNumberedKey = findOlderRollback(this.run)
    if (hasNumberedKey === undefined) return Effect.undefined
    return Effect.map(
      host.waitFor(readAddedCompensations(host.journal, host.code.graph.name, host.code)),
      (added) => (step, branch) => hasNumberedKey(step, branch, added?.former ?? [])
    )
  }
}
