/**
 * Checks the names in a command's filters against the journal, because the CLI has no definition.
 *
 * A misspelt name matches no run, so `purge --tag Customer=c-7` would erase nobody and succeed. But a name is correct if
 * only old runs have it, or if no run has it yet. So it is rejected only if no run and no stored definition has it.
 */
import { Array, Console, Effect } from "effect"
import { escapeControlChars } from "../../core/base/escapeControlChars.ts"
import { UnmigratedRuns } from "../../durable/client/UnmigratedRuns.ts"
import type { Journal, LoadedRun, RunFilter } from "../../durable/journal/Journal.ts"
import type { JournalEffect } from "../../durable/records/declareRecord.ts"
import type { Fingerprint } from "../../durable/versions/fingerprint.ts"
import { listDefinitions, readDefinitions } from "./storedDefinitions.ts"
import { cliErrors, mapToUserError, type UserError } from "./userErrors.ts"

export class FilterNames {
  private readonly journal: Journal
  private readonly filter: RunFilter
  /** The tags of the filter that no run has had so far. */
  private readonly unseenTags: Set<string>
  /** The highest version that was found, by workflow. Its definition may not be stored yet. */
  private readonly foundVersions = new Map<string, number>()

  constructor(journal: Journal, filter: RunFilter, tags: ReadonlyArray<readonly [name: string, value: string]> = []) {
    this.journal = journal
    this.filter = filter
    this.unseenTags = new Set(tags.map(([name]) => name))
  }

  /** Takes each run that the journal returns for the filter, whether or not its tags match. */
  addFound({ tags, version, workflow }: LoadedRun): void {
    this.foundVersions.set(workflow, Math.max(version, this.foundVersions.get(workflow) ?? 0))
    for (const name of this.unseenTags) if (Object.hasOwn(tags, name)) this.unseenTags.delete(name)
  }

  /** Call this after the search, and before changing any run. */
  readonly check: Effect.Effect<void, UserError> = Effect.gen({ self: this }, function* () {
    const { filter, journal, unseenTags } = this
    const { place, workflow } = filter
    const hasFound = this.foundVersions.size > 0
    if (workflow !== undefined && !hasFound) {
      const workflows = yield* mapToUserError(listWorkflows(journal))
      if (!workflows.includes(workflow)) return yield* cliErrors.unknownName("workflow", workflow, workflows)
    }
    if (place === undefined && unseenTags.size === 0) return
    const definitions = yield* mapToUserError(readDefinitions(journal, workflow))
    const places = definitions.flatMap(({ places }) => Object.keys(places))
    if (place !== undefined && !hasFound && !places.includes(place))
      return yield* cliErrors.unknownName(
        "state or exit",
        place,
        places,
        "For a phase, repeat the command for each of its states"
      )
    const tags = definitions.flatMap(({ tags }) => Object.keys(tags ?? {}))
    for (const name of unseenTags) if (!tags.includes(name)) return yield* cliErrors.unknownName("tag", name, tags)
    if (place !== undefined) yield* mapToUserError(this.printUnmigrated(place, definitions))
  })

  /**
   * `--state` matches a run's stored state, because the CLI has no migrations. This says what that may leave out. It
   * uses stderr and fails nothing, because scripts parse stdout and test the exit code.
   */
  private printUnmigrated(place: string, definitions: ReadonlyArray<Fingerprint>): JournalEffect<void> {
    return Effect.gen({ self: this }, function* () {
      // We take the name to mean the state of the latest version that has it.
      const versions = new Map(this.foundVersions)
      for (const { name, places, version } of definitions)
        if (Object.hasOwn(places, place)) versions.set(name, Math.max(version, versions.get(name) ?? 0))
      for (const [name, version] of versions) {
        const unmigrated = new UnmigratedRuns(this.journal, { name, version }, [version])
        const notice = yield* unmigrated.describe({ statuses: this.filter.statuses })
        if (notice !== undefined)
          yield* Console.error(
            escapeControlChars(`${notice}. \`sluice runs serve MODULE\` applies the module's migrations`)
          )
      }
    })
  }
}

const listWorkflows = (journal: Journal): JournalEffect<ReadonlyArray<string>> =>
  Effect.zipWith(journal.shortcuts?.workflowNames ?? Effect.succeed([]), listDefinitions(journal), (withRuns, stored) =>
    Array.union(
      withRuns,
      stored.map(({ workflow }) => workflow)
    )
  )
