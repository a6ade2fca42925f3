/** Decides what becomes of a run that this process has taken from its journal. */
import { Result } from "effect"
import { identityOf } from "../../core/base/sameValue.ts"
import { readNotes } from "../../core/engine/waits/notes.ts"
import { calledRunOf, isCalledRun, readCalleeStep } from "../encoding/calleeSteps.ts"
import { type Migrated, migratedCells, separateOf } from "../encoding/migratedRun.ts"
import type { Change, LoadedRun, Part, Step } from "../journal/Journal.ts"
import { endsRun, hasToQueue, mayHaveWorked, plannedStart, woken } from "../journal/runStatus.ts"
import { undoingParts } from "../records/parts.ts"
import type { DecodedRun, ReadableRun } from "../versions/Reader.ts"
import { metadataFor } from "./execution/repeatedVisits.ts"
import type { Host } from "./Host.ts"

export type Admission =
  /** The run waits for other runs of its queue. */
  | { readonly _tag: "Queue" }
  /** The run was woken before the time at which it joins its queue. */
  | { readonly _tag: "Delay"; readonly until: number }
  /** The present code cannot continue the run, or the run may kill its process. */
  | { readonly _tag: "Block"; readonly reason: string; readonly needsDecision?: true }
  /** A migration has to see all signals of the run. */
  | { readonly _tag: "LoadSignals" }
  /** A migration has moved the run to another state while none of its work was in progress. `change` begins the visit to that state. */
  | { readonly _tag: "Move"; readonly change: Omit<Change, "run" | "seq"> }
  /** A migration has changed the state of the run into an exit. The runs of `calls` must have ended: nothing else would end them. */
  | {
      readonly _tag: "MoveToExit"
      readonly read: ReadableRun
      readonly cells: Change["cells"]
      readonly calls: ReadonlyArray<Step>
    }
  /** The run has had more than `maxRecoveries` recoveries. */
  | { readonly _tag: "Poison" }
  | { readonly _tag: "Execute"; readonly read: ReadableRun; readonly migrated?: Migrated }

/** `given` is the data of a run that this process has just started. `isWhole` says whether the run was loaded with all its signals. */
export const decide = (
  { code, options }: Pick<Host, "code" | "options">,
  loaded: LoadedRun,
  now: number,
  given: DecodedRun | undefined,
  isWhole: boolean
): Admission => {
  const { inbox, recoveries, status } = loaded
  if (hasToQueue(loaded, now)) {
    const until = plannedStart(loaded) ?? now
    return until > now ? { _tag: "Delay", until } : { _tag: "Queue" }
  }
  // A run that was cancelled or terminated does not restart its visit.
  const isToEnd = status === "blocked" && inbox.some(endsRun)
  if (recoveries > options.maxRecoveries && !isToEnd) return { _tag: "Poison" }
  const result = code.reader.read(loaded, given)
  if (Result.isFailure(result)) return { _tag: "Block", reason: result.failure }
  const read = result.success
  const { hasMoreSignals, run } = read
  if (run.version === loaded.version) return { _tag: "Execute", read }
  const cells = migratedCells(loaded.cells, run.cells, code.graph)
  const { edges, rollsBack } = code.machine.nodes.get(run.visit.place)!
  if (edges === undefined) {
    if (rollsBack || status === "undoing" || inbox.some(endsRun)) return { _tag: "MoveToExit", read, cells, calls: [] }
    return hasWorkToUndo(loaded)
      ? { _tag: "Block", reason: describeOwed(loaded, run.visit.place), needsDecision: true }
      : { _tag: "MoveToExit", read, cells, calls: callsOf(loaded) }
  }
  if (hasMoreSignals && !isWhole) return { _tag: "LoadSignals" }
  const left = new Set(run.inbox.map(({ n }) => n))
  // The migration has dropped these signals, so no later version may take them.
  const taken = inbox.flatMap(({ n }) => (left.has(n) ? [] : n))
  const { input, visit } = run
  const isMoved = status !== "undoing" && code.migrations.moves(loaded.visit)
  if (isMoved && !mayHaveWorked(loaded)) {
    const next = { ...visit, at: now }
    const all = { ...cells, ...metadataFor(code, run, next, "migration") }
    const notes = readNotes(loaded.notes)
    // A delay stays. The deadline of a wait means nothing to other work.
    const keepsTimes = notes.begun === 0 || code.machine.specs.get(visit.place)!.work._tag === "wait"
    const times = { ...notes, parts: 0, firstCall: undefined, keyHolder: undefined, hasRefused: undefined }
    const standing = { ...woken(loaded, now), notes: loaded.notes && keepsTimes ? JSON.stringify(times) : undefined }
    return { _tag: "Move", change: { next, input, cells: all, taken, standing } }
  }
  const { inputVersion, keys = [] } = separateOf(loaded) ?? {}
  const separateKeys = new Set([...code.migrations.separateKeys(loaded.version), ...keys])
  const isShared: Migrated["isShared"] = (key, text) => {
    const again = code.migrations.value(loaded.version, key, text)
    return again !== undefined && isSameJson(again, text)
  }
  const movedFrom = isMoved ? loaded.visit.place : undefined
  const hasOtherPayload = !isSameJson(visit.payload, loaded.visit.payload) || !isSameJson(input, loaded.input)
  return {
    _tag: "Execute",
    read,
    migrated: {
      input,
      cells,
      taken,
      version: loaded.visit.version,
      separateKeys,
      isShared,
      inputVersion,
      hasOtherPayload,
      movedFrom
    }
  }
}

const isSameJson = (one: string, other: string): boolean =>
  one === other || identityOf(JSON.parse(one)) === identityOf(JSON.parse(other))

/** Whether the present visit has work that is undone unless the visit continues it. */
const hasWorkToUndo = (run: LoadedRun): boolean => run.parts.some(isOpen) || undoingParts(run).length > 0

/** Whether a part is unfinished work, also of a child in memory, or a step whose transition was not written. */
const isOpen = (part: Part): boolean =>
  part.kind === "run"
    ? !isCalledRun(part) && readCalleeStep(part).kind === "unfinished"
    : part.kind === "unfinished" || (part.kind === "target" && part.undo)

/** Returns the calls of durable runs in the present visit. */
const callsOf = ({ parts }: LoadedRun): ReadonlyArray<Step> =>
  parts.flatMap((part) => (part.kind === "run" ? calledRunOf({ ...part, kind: part.kind }) : []))

export const describeWorkingChild = ({ name, state }: Step, exit: string): string =>
  `A migration would end the run at '${exit}', but the child workflow '${name}' of state '${state}' has not ended. Retry the run when the child has ended`

const describeOwed = ({ visit }: LoadedRun, exit: string): string =>
  `A migration would end the run at '${exit}', but state '${visit.place}' has work that is unfinished or not undone yet. Migrate the run to a state, then retry it`
