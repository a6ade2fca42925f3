/** Decides what becomes of a run that this process has taken from its journal. */
import { Result } from "effect"
import { type Migrated, migratedCells } from "../encoding/migratedRun.ts"
import type { Change, LoadedRun, Message } from "../journal/Journal.ts"
import { hasToQueue, plannedStart } from "../journal/runStatus.ts"
import { undoingParts } from "../encoding/overPart.ts"
import type { DecodedRun, ReadableRun } from "../versions/Reader.ts"
import type { Host } from "./Host.ts"
import { describePoison } from "./PoisonRuns.ts"

export type Admission =
  /** The run waits for other runs of its queue. */
  | { readonly _tag: "Queue" }
  /** The run was woken before the time at which it joins its queue. */
  | { readonly _tag: "Delay"; readonly until: number }
  /** The present code cannot continue the run, or the run may kill its process. */
  | { readonly _tag: "Block"; readonly reason: string }
  /** A migration has to see all signals of the run. */
  | { readonly _tag: "LoadSignals" }
  /** A migration has changed the state of the run into an exit. */
  | { readonly _tag: "MoveToExit"; readonly read: ReadableRun; readonly cells: Change["cells"] }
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
  if (recoveries > options.maxRecoveries && !isToEnd) return { _tag: "Block", reason: describePoison(loaded) }
  const result = code.reader.read(loaded, given)
  if (Result.isFailure(result)) return { _tag: "Block", reason: result.failure }
  const read = result.success
  const { hasMoreSignals, run } = read
  if (run.version === loaded.version) return { _tag: "Execute", read }
  const cells = migratedCells(loaded.cells, run.cells, code.graph)
  const { edges, rollsBack } = code.machine.nodes.get(run.visit.place)!
  if (edges === undefined)
    return rollsBack || status === "undoing" || inbox.some(endsRun) || !hasWorkToUndo(loaded)
      ? { _tag: "MoveToExit", read, cells }
      : { _tag: "Block", reason: describeOwed(loaded, run.visit.place) }
  if (hasMoreSignals && !isWhole) return { _tag: "LoadSignals" }
  const left = new Set(run.inbox.map(({ n }) => n))
  // The migration has dropped these signals, so no later version may take them.
  const taken = inbox.flatMap(({ n }) => (left.has(n) ? [] : n))
  const separateKeys = code.migrations.separateKeys(loaded.version)
  return { _tag: "Execute", read, migrated: { input: run.input, cells, taken, separateKeys } }
}

const endsRun = ({ kind }: Message): boolean => kind === "cancel" || kind === "terminate"

/** Whether the present visit has work that is undone unless the visit continues it. */
const hasWorkToUndo = (run: LoadedRun): boolean =>
  run.parts.some(({ kind }) => kind === "unfinished") || undoingParts(run).length > 0

const describeOwed = ({ visit }: LoadedRun, exit: string): string =>
  `A migration would end the run at '${exit}', but state '${visit.place}' has work that is unfinished or not undone yet. Cancel the run, which undoes all its steps, or migrate it to a state`
