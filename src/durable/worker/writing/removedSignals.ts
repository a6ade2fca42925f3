/** A migration may remove a signal that a run has accepted. The signal is then consumed, so that no later version handles it. */
import type { Effect } from "effect"
import { logLeftOver } from "../../../core/engine/signals/leftOver.ts"
import type { Change, LoadedRun, Part } from "../../journal/Journal.ts"
import { leftOverMarker, toLeftOverPart } from "../../journal/leftOverSignals.ts"
import type { Migrations } from "../../versions/Migrations.ts"

/** Returns what to write for the signals of `loaded` that are missing from `migrated`. */
export const removeSignals = (
  migrations: Migrations,
  loaded: LoadedRun,
  migrated: LoadedRun
): Pick<Change, "cells" | "parts" | "taken"> => {
  const remaining = new Set(migrated.inbox.map(({ n }) => n))
  const removed = loaded.inbox.filter(({ n }) => !remaining.has(n))
  if (removed.length === 0) return { taken: [] }
  const { seq } = loaded.visit
  const parts = removed.map((signal) =>
    toLeftOverPart({ ...signal, reason: "removed", seq, isSecret: migrations.hadSecrets(signal.name) })
  )
  return { taken: removed.map(({ n }) => n), parts, cells: leftOverMarker }
}

export const warnOfRemovedSignals = (
  { id, workflow }: LoadedRun,
  parts: ReadonlyArray<Part> = []
): Effect.Effect<void> =>
  logLeftOver(
    { id, workflow },
    "removed",
    parts.map(({ name }) => name)
  )
