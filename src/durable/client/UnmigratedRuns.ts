/**
 * Says when an answer about states may be incomplete.
 *
 * Suppose version 2 renames `Approve` to `Review`. A reader without the migration finds no run of version 1 in `Review`,
 * and a reader of version 1 finds no newer run in `Approve`. Comparing the definitions' names would not reveal that
 * reliably, because a migration may move a run between any two states. So any version that the reader cannot migrate
 * counts. We only warn, because refusing would break the readers whose states have not changed.
 */
import { Clock, Effect } from "effect"
import { openStatuses, type RunStatus } from "../../core/base/status.ts"
import { warnOnce } from "../../core/engine/logging/warnOnce.ts"
import type { Journal, LoadedRun, RunFilter } from "../journal/Journal.ts"
import type { JournalEffect } from "../records/declareRecord.ts"
import { type CountOptions, countUnserved, servesAllOlder, type WorkflowVersion } from "../versions/unservedVersions.ts"

const checkIntervalMillis = 60_000

export class UnmigratedRuns {
  private readonly journal: Journal
  private readonly workflow: WorkflowVersion
  /** The versions that the reader can migrate, and its own. */
  private readonly versions: ReadonlyArray<number>
  /** When a list last checked the runs of each status. */
  private readonly checkedAt = new Map<RunStatus, number>()

  constructor(journal: Journal, workflow: WorkflowVersion, versions: ReadonlyArray<number>) {
    this.journal = journal
    this.workflow = workflow
    this.versions = versions
  }

  /** Returns a notice if a filter by state, with these statuses, may leave out runs. */
  describe({ statuses, ...options }: CountOptions): JournalEffect<string | undefined> {
    const { journal, versions, workflow } = this
    const counting = countUnserved(journal, workflow, versions, { ...options, statuses: statusesToCheck(statuses) })
    return Effect.map(counting, (counts) =>
      counts.length === 0
        ? undefined
        : `Workflow '${workflow.name}' has runs of version ${counts.map(([version]) => version).join(" and ")}. They match only by their stored state, which may have another name in version ${workflow.version}`
    )
  }

  /** The check is repeated, because a process may be older than the deploy that makes its lists incomplete. */
  warnForList({ place, statuses }: RunFilter): JournalEffect<void> {
    if (place === undefined) return Effect.void
    return Effect.gen({ self: this }, function* () {
      const now = yield* Clock.currentTimeMillis
      const due = statusesToCheck(statuses).filter(
        (status) => Math.abs(now - (this.checkedAt.get(status) ?? -Infinity)) >= checkIntervalMillis
      )
      const notice = yield* this.describe({ statuses: due, isSample: true })
      for (const status of due) this.checkedAt.set(status, now)
      if (notice !== undefined) yield* this.warn(notice)
    })
  }

  /** Warns if `wait` with `until` has met a run or a step of a version that it cannot migrate. */
  warnForWait(version: number): Effect.Effect<void> {
    return this.versions.includes(version) ? Effect.void : this.warnOfUnconverted(version)
  }

  /** A run keeps the steps that it made before it was migrated. Its oldest step has its lowest version. */
  warnForHistory({ key }: LoadedRun): JournalEffect<void> {
    if (servesAllOlder(this.workflow, this.versions)) return Effect.void
    return Effect.flatMap(this.journal.visits(key, 0, 1), ([oldest]) =>
      oldest === undefined ? Effect.void : this.warnForWait(oldest.version)
    )
  }

  warnOfUnconverted(version: number): Effect.Effect<void> {
    return this.warn(
      `\`wait\` with \`until\` cannot convert a step of version ${version} of workflow '${this.workflow.name}', so it may miss a renamed state, or return a payload of that version`
    )
  }

  private warn(notice: string): Effect.Effect<void> {
    const message = `${notice}. Give this process the latest definition and its \`migrations\``
    return Effect.suspend(() => warnOnce(this, "version-not-read", undefined, message) ?? Effect.void)
  }
}

/**
 * Ended runs count only if the filter asks for their status, or the notice would last until they are deleted. A run
 * that is `done` never counts, because it is at an exit, which no migration renames.
 */
const statusesToCheck = (statuses: ReadonlyArray<RunStatus> = openStatuses): ReadonlyArray<RunStatus> =>
  statuses.filter((status) => status !== "done")
