/** Decides what becomes of a run that this process has taken from its journal. */
import { Result } from "effect"
import { type Migrated, migratedCells } from "../encoding/migratedRun.ts"
import type { Change, LoadedRun } from "../journal/Journal.ts"
import { hasToQueue, plannedStart } from "../journal/runStatus.ts"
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
  const isToEnd = status === "blocked" && inbox.some(({ kind }) => kind === "cancel" || kind === "terminate")
  if (recoveries > options.maxRecoveries && !isToEnd) return { _tag: "Block", reason: describePoison(loaded) }
  const result = code.reader.read(loaded, given)
  if (Result.isFailure(result)) return { _tag: "Block", reason: result.failure }
  const read = result.success
  const { hasMoreSignals, run } = read
  if (run.version === loaded.version) return { _tag: "Execute", read }
  const cells = migratedCells(loaded.cells, run.cells, code.graph)
  if (code.machine.nodes.get(run.visit.place)!.edges === undefined) return { _tag: "MoveToExit", read, cells }
  if (hasMoreSignals && !isWhole) return { _tag: "LoadSignals" }
  const left = new Set(run.inbox.map(({ n }) => n))
  // The migration has dropped these signals, so no later version may take them.
  const taken = inbox.flatMap(({ n }) => (left.has(n) ? [] : n))
  const separateKeys = code.migrations.separateKeys(loaded.version)
  return { _tag: "Execute", read, migrated: { input: run.input, cells, taken, separateKeys } }
}
