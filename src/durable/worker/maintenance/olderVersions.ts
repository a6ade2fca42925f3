/** Open runs of older versions that this process cannot continue. */
import { Effect } from "effect"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import { openStatuses } from "../../../core/base/status.ts"
import { count } from "../../../core/base/words.ts"
import type { Graph } from "../../../core/graph/Graph.ts"
import type { Journal, VersionCount } from "../../journal/Journal.ts"

/** Number of runs that one transaction reads. */
const page = 1000

/** Warns of open runs of older versions that have no migration. They do not continue until a process has the code for them. */
export const warnOfOlder = (
  journal: Journal,
  { name, version: present }: Graph,
  served: ReadonlyArray<number>
): Effect.Effect<void, JournalUnavailable> =>
  Effect.gen(function* () {
    if (new Set(served.filter((version) => version < present)).size === present - 1) return
    const counts = new Map<number, number>()
    for (const status of openStatuses)
      for (let last = 0, rest = true; rest; ) {
        const found: ReadonlyArray<VersionCount> = yield* journal.versions(name, status, last, page)
        for (const { count, version } of found) counts.set(version, (counts.get(version) ?? 0) + count)
        last = Math.max(...found.map(({ last }) => last))
        rest = found.reduce((sum, { count }) => sum + count, 0) === page
      }
    const left = [...counts]
      .filter(([version]) => version < present && !served.includes(version))
      .sort(([one], [other]) => one - other)
      .map(([version, runs]) => `${count(runs, "run")} of version ${version}`)
    if (left.length > 0)
      yield* Effect.logWarning(
        `This process cannot continue ${left.join(", ")} of workflow '${name}': add a migration to \`migrations\` of \`Durable.layer\`, or run a process with the old version until they end`
      )
  })
