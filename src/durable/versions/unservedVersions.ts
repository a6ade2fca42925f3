/**
 * Finds the runs of versions for which a process has no code: newer ones, and older ones without a migration. A worker
 * cannot continue such runs, and a reader cannot tell which of its states they are in.
 */
import { Effect } from "effect"
import { openStatuses, type RunStatus } from "../../core/base/status.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import { forEachRun } from "../journal/forEachPage.ts"
import type { Journal, VersionCount } from "../journal/Journal.ts"
import type { JournalEffect } from "../records/declareRecord.ts"
import { fingerprintNote } from "./fingerprint.ts"

const pageSize = 1000

export type WorkflowVersion = Pick<Graph, "name" | "version">

export interface CountOptions {
  /** Default: the statuses of unfinished runs. */
  readonly statuses?: ReadonlyArray<RunStatus> | undefined
  /**
   * Counts only the oldest 1,000 runs of each status and the newest run, so that the cost does not grow with the
   * journal. Those are the most likely to have an older or a newer version.
   */
  readonly isSample?: boolean | undefined
}

export const servesAllOlder = ({ version }: WorkflowVersion, served: ReadonlyArray<number>): boolean =>
  new Set(served.filter((other) => other < version)).size === version - 1

/** Counts the runs of each version that is not in `served`, lowest version first. */
export const countUnserved = (
  journal: Journal,
  workflow: WorkflowVersion,
  served: ReadonlyArray<number>,
  options: CountOptions = {}
): JournalEffect<ReadonlyArray<readonly [version: number, runs: number]>> =>
  Effect.gen(function* () {
    const { name, version: currentVersion } = workflow
    const { isSample = false, statuses = openStatuses } = options
    if (statuses.length === 0) return []
    // Counting runs by version is expensive, so skip it if all older versions are served and there is no sign of a newer
    // version. A sign would be a stored fingerprint for the next version, or a higher version on the newest run.
    const mustCount =
      !servesAllOlder(workflow, served) ||
      (yield* fingerprintNote(journal, name, currentVersion + 1).text) !== undefined
    // Without shortcuts, the newest run comes with all its data, which is too much for a sample.
    const needsNewest = isSample ? journal.shortcuts !== undefined : !mustCount
    const newest = needsNewest ? yield* readNewestVersion(journal, name, statuses) : undefined
    if (!mustCount && (newest ?? currentVersion) <= currentVersion) return []
    const counts = yield* countByVersion(journal, name, options)
    if (isSample && newest !== undefined && !counts.has(newest)) counts.set(newest, 1)
    return [...counts].filter(([version]) => !served.includes(version)).sort(([a], [b]) => a - b)
  })

export const readNewestVersion = (
  journal: Journal,
  workflow: string,
  statuses?: ReadonlyArray<RunStatus>
): JournalEffect<number | undefined> =>
  Effect.gen(function* () {
    const versions: Array<number> = []
    yield* forEachRun(journal, { workflow, statuses }, (run) => versions.push(run.version), {
      limit: 1,
      withData: false
    })
    return versions[0]
  })

export const countByVersion = (
  journal: Journal,
  workflow: string,
  { isSample = false, statuses = openStatuses }: CountOptions
): JournalEffect<Map<number, number>> =>
  Effect.gen(function* () {
    const counts = new Map<number, number>()
    for (const status of statuses)
      for (let last = 0, hasMore = true; hasMore;) {
        const found: ReadonlyArray<VersionCount> = yield* journal.versions(workflow, status, last, pageSize)
        for (const { count, version } of found) counts.set(version, (counts.get(version) ?? 0) + count)
        last = Math.max(...found.map(({ last }) => last))
        hasMore = !isSample && found.reduce((sum, { count }) => sum + count, 0) === pageSize
      }
    return counts
  })
