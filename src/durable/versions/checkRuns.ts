/** Check before a deploy: it finds the runs in flight that new code could not continue, or whose signals it could not read. */
import { Array, Effect, Result } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { openStatuses } from "../../core/base/status.ts"
import type { Graph } from "../../core/graph/Graph.ts"
import { codecsOf } from "../encoding/codecs.ts"
import { forEachPage } from "../journal/forEachPage.ts"
import type { Journal, LoadedRun } from "../journal/Journal.ts"
import type { AnyMigration } from "./Migration.ts"
import { Migrations } from "./Migrations.ts"
import { Reader } from "./Reader.ts"

/** A definition that has to continue runs, with its migrations from older versions. A Layer has the same data. */
export interface Served {
  readonly graph: Graph
  readonly migrations: ReadonlyArray<AnyMigration>
}

/** A run that no definition could continue, with its state and the problem. */
export interface Stranded {
  readonly workflow: string
  readonly id: string
  readonly version: number
  readonly state: string
  readonly problem: string
}

/** Number of runs in flight, and those that could not continue. */
export interface Checked {
  readonly inFlight: number
  readonly stranded: ReadonlyArray<Stranded>
}

/** Checks the runs in flight of one workflow, or of all workflows. It changes none of them. */
export const checkRuns = (
  journal: Journal,
  served: ReadonlyArray<Served>,
  workflow?: string
): Effect.Effect<Checked, JournalUnavailable> =>
  Effect.gen(function* () {
    const readers = served.map(({ graph, migrations }) => {
      const codecs = codecsOf(graph)
      return new Reader(graph, codecs, new Migrations(graph, migrations, codecs))
    })
    const problemOf = (run: LoadedRun): string | undefined => {
      const own = readers.filter(({ workflow }) => workflow === run.workflow)
      const reader = own.find(({ versions }) => versions.includes(run.version)) ?? own[0]
      if (reader === undefined) return `the module exports no workflow '${run.workflow}'`
      const read = reader.read(run)
      return Result.isFailure(read) ? read.failure : reader.problemOfSignals(read.success.run)
    }
    const stranded: Array<Stranded> = []
    let inFlight = 0
    yield* forEachPage(journal, { workflow, statuses: openStatuses }, (runs) =>
      Effect.map(journal.inbox(runs.map(({ key }) => key)), (messages) => {
        inFlight += runs.length
        const inboxes = Array.groupBy(messages, ({ run }) => String(run))
        for (const run of runs) {
          const problem = problemOf({ ...run, inbox: inboxes[run.key] ?? [] })
          const { id, version, visit, workflow } = run
          if (problem !== undefined) stranded.push({ workflow, id, version, state: visit.place, problem })
        }
      })
    )
    return { inFlight, stranded }
  })
