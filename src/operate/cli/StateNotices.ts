/**
 * `--state` matches a run's stored state, because the CLI has neither the migrations nor the phases. This says what that
 * may leave out. It uses stderr and fails nothing, because scripts parse stdout and test the exit code.
 */
import { Console, Effect } from "effect"
import { escapeControlChars } from "../../core/base/escapeControlChars.ts"
import { runStatuses } from "../../core/base/status.ts"
import { UnmigratedRuns } from "../../durable/client/UnmigratedRuns.ts"
import type { Journal, LoadedRun, RunFilter } from "../../durable/journal/Journal.ts"
import type { JournalEffect } from "../../durable/records/declareRecord.ts"
import { type Fingerprint, readFingerprint } from "../../durable/versions/fingerprint.ts"
import { countByVersion, readNewestVersion } from "../../durable/versions/unservedVersions.ts"

export class StateNotices {
  private readonly journal: Journal
  private readonly filter: RunFilter
  /** The highest version that was found in the state, by workflow. Its definition may not be stored yet. */
  private readonly foundVersions = new Map<string, number>()

  constructor(journal: Journal, filter: RunFilter) {
    this.journal = journal
    this.filter = filter
  }

  addFound({ version, workflow }: LoadedRun): void {
    this.foundVersions.set(workflow, Math.max(version, this.foundVersions.get(workflow) ?? 0))
  }

  readonly print: JournalEffect<void> = Effect.gen({ self: this }, function* () {
    const { filter, foundVersions, journal } = this
    const { place, statuses, workflow } = filter
    if (place === undefined) return
    const allNames = yield* journal.shortcuts?.workflowNames ?? Effect.succeed([...foundVersions.keys()])
    const names = allNames.filter((name) => name === (workflow ?? name))
    let isKnown = false
    for (const name of names) {
      const definitions = (yield* readDefinitions(journal, name)).filter(({ places }) => Object.hasOwn(places, place))
      // We take the name to mean the state of the latest version that has it.
      const version = Math.max(foundVersions.get(name) ?? 0, ...definitions.map(({ version }) => version))
      if (version === 0) continue
      isKnown = true
      const notice = yield* new UnmigratedRuns(journal, { name, version }, [version]).describe({ statuses })
      if (notice !== undefined)
        yield* printLine(`${notice}. \`sluice runs serve MODULE\` applies the module's migrations`)
    }
    if (!isKnown && names.length > 0)
      yield* printLine(
        `No stored definition${workflow === undefined ? "" : ` of workflow '${workflow}'`} has a state or exit '${place}'. If it is a phase, repeat the command for each of its states`
      )
  })
}

const printLine = (text: string): Effect.Effect<void> => Console.error(escapeControlChars(text))

/**
 * The journal cannot list a workflow's definitions, and versions need not be consecutive. So this starts from the
 * versions of some runs, and also tries their neighbours, such as a version that has been deployed but has no runs yet.
 */
const readDefinitions = (journal: Journal, workflow: string): JournalEffect<ReadonlyArray<Fingerprint>> =>
  Effect.gen(function* () {
    const counts = yield* countByVersion(journal, workflow, { statuses: runStatuses, isSample: true })
    const versions = new Set([...counts.keys(), (yield* readNewestVersion(journal, workflow)) ?? 1])
    const definitions: Array<Fingerprint> = []
    // The loop also visits the versions that it adds.
    for (const version of versions) {
      const definition = yield* readFingerprint(journal, workflow, version)
      if (definition === undefined) continue
      definitions.push(definition)
      versions.add(version - 1).add(version + 1)
    }
    return definitions
  })
