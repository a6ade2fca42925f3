/**
 * Changes many runs in one go, for the CLI and the dashboard. Time passes between selecting the runs and
 * confirming the action, so each run is checked again first, and skipped if it has changed.
 */
import { Effect, Hash } from "effect"
import { count } from "../../core/base/displayText.ts"
import { RunNotFound } from "../../core/base/Errors.ts"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { isEnded, type RunStatus } from "../../core/base/status.ts"
import { RunNotReady } from "../journal/durableErrors.ts"
import { CodecNeeded } from "../journal/encodedText.ts"
import type { Journal, LoadedRun } from "../journal/Journal.ts"
import { concurrencyFor, dataLengthOf, maxHeldLength, runsPerPage } from "../journal/runSize.ts"

/** How many runs are changed together, in one transaction if the journal supports it. */
export const batchSize = 100

export interface SelectedRun extends Pick<LoadedRun, "workflow" | "id"> {
  /** A hash of the run as it was when selected, used to detect that it has since changed or been replaced. */
  readonly stamp: number
}

/** A selected run that the bulk operation left unchanged, and why. */
export interface SkippedRun extends Pick<LoadedRun, "workflow" | "id"> {
  readonly why: string
  readonly needsCodec?: boolean
}

/**
 * Selects a run for an operation that applies to `statuses`. The operation later skips the run if its status has
 * changed. For example, `retry` skips a blocked run that has since been cancelled.
 *
 * However, status changes are ignored if `statuses` includes `running`. So `cancel` still cancels a queued run that has
 * since started.
 */
export const selectRun = (statuses: ReadonlyArray<RunStatus>, run: LoadedRun): SelectedRun => {
  const { id, key, origin, since, status, workflow } = run
  const statusFields = statuses.includes("running") ? [] : [status, since]
  return { workflow, id, stamp: Hash.string(JSON.stringify([key, origin, ...statusFields])) }
}

export const applyToSelected = <E = never>(
  journal: Journal,
  statuses: ReadonlyArray<RunStatus>,
  runs: ReadonlyArray<SelectedRun>,
  operation: (run: LoadedRun) => Effect.Effect<void, E | RunNotFound | RunNotReady>
): Effect.Effect<ReadonlyArray<SkippedRun>, E | JournalUnavailable> => {
  const applyToRun = Effect.fnUntraced(function* ({ id, run, stamp, workflow }: Reloaded) {
    const skip = (why: string): ReadonlyArray<SkippedRun> => [{ workflow, id, why }]
    if (run === undefined) return skip("it was deleted")
    if (selectRun(statuses, run).stamp !== stamp)
      return skip(`it has changed or was replaced since it was selected, and is ${run.status}`)
    return yield* Effect.catch(Effect.as(operation(run), []), (error) => {
      if (error instanceof RunNotReady) return Effect.succeed(skip(error.needs ?? `it is ${error.status}`))
      if (!(error instanceof RunNotFound)) return Effect.fail(error)
      return Effect.succeed(skip(isEnded(run.status) ? `it is already ${run.status}` : "it has just ended"))
    }).pipe(
      // Other runs may have been changed already, so this must not end the whole operation.
      Effect.catchDefect((defect) =>
        defect instanceof CodecNeeded
          ? Effect.succeed([{ workflow, id, why: defect.message, needsCodec: true }])
          : Effect.die(defect)
      )
    )
  })
  const applyToBatch = (batch: ReadonlyArray<Reloaded>) =>
    Effect.forEach(batch, applyToRun, { concurrency: concurrencyFor(batch.map(({ length }) => length)) })
  return Effect.gen(function* () {
    const results: Array<ReadonlyArray<SkippedRun>> = []
    while (results.length < runs.length) {
      const next = runs.slice(results.length, results.length + batchSize)
      results.push(...(yield* Effect.flatMap(reloadWhatFits(journal, next), applyToBatch)))
    }
    return results.flat()
  })
}

interface Reloaded extends SelectedRun {
  readonly run: LoadedRun | undefined
  readonly length: number
}

/** Loads the first of `runs`, and then pages of the others for as long as they take little memory. */
const reloadWhatFits = (
  journal: Journal,
  runs: ReadonlyArray<SelectedRun>
): Effect.Effect<ReadonlyArray<Reloaded>, JournalUnavailable> =>
  Effect.gen(function* () {
    const reload = (selected: SelectedRun): Effect.Effect<Reloaded, JournalUnavailable> =>
      Effect.map(journal.find(selected.workflow, selected.id, true), (run) => ({
        ...selected,
        run,
        length: run === undefined ? 0 : dataLengthOf(run)
      }))
    const batch: Array<Reloaded> = []
    while (batch.length < runs.length) {
      const pageLength =
        batch.length === 0 ? 1 : Math.min(runsPerPage, concurrencyFor(batch.map(({ length }) => length)))
      const page = runs.slice(batch.length, batch.length + pageLength)
      batch.push(...(yield* Effect.forEach(page, reload, { concurrency: "unbounded" })))
      if (batch.reduce((sum, { length }) => sum + length, 0) > maxHeldLength) break
    }
    return batch
  })

export const describeChanged = (changedCount: number, total: number): string =>
  `${count(changedCount, "run")} changed${changedCount === total ? "" : `, ${total - changedCount} skipped`}`
