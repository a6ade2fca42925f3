/** `sluice check --against`: finds the runs of published definitions that the code of a module could not continue. */
import { existsSync } from "node:fs"
import { Console, Effect, Option } from "effect"
import { openStatuses } from "../../core/base/status.ts"
import { visible } from "../../core/base/visible.ts"
import { forEachPage } from "../../durable/journal/forEachPage.ts"
import { compareDecisions } from "../deploy/compareDecisions.ts"
import { compareWith, type Deployed } from "../deploy/compareDefinition.ts"
import type { Published } from "../deploy/publishedDefinitions.ts"
import { hasProblems, type Reported, writeMarkdown, writeReport } from "../deploy/report.ts"
import type { Place } from "./journal.ts"
import type { Source } from "./loadModule.ts"
import type { Exports, Found } from "./moduleExports.ts"
import { definitionsToPublish, isSameDefinition } from "./publish.ts"
import { publishedAt, publishedIn, publishedPath } from "./publishedFile.ts"
import { servedBy } from "./servedWorkflows.ts"
import { refusal, refusing } from "./userErrors.ts"

/** Published definitions to compare a module with. */
export interface Against {
  /** Git revisions, or files with published definitions. */
  readonly sources: ReadonlyArray<string>
  readonly isMarkdown: boolean
  /** Journal whose runs are counted. */
  readonly place: Option.Option<Place>
}

/** Compares the workflows of a module with published definitions, and fails if runs could not continue. */
export const checkAgainst = Effect.fnUntraced(function* (
  source: Source,
  exports: Exports,
  { isMarkdown, place, sources }: Against
) {
  const served = yield* servedBy(exports)
  const reports = yield* Effect.forEach(sources, (from) =>
    Effect.gen(function* () {
      const definitions = yield* existsSync(from) ? publishedIn({ ...source, file: from }) : publishedAt(source, from)
      if (definitions.length === 0) {
        const problem = `'${visible(from)}' has no published definitions of this module`
        yield* Console.error(`${problem}, so nothing is compared. \`sluice publish\` writes them`)
      }
      return yield* Effect.forEach(definitions, (definition) =>
        reportOn(definition, from, served, exports.found, place)
      )
    })
  )
  const all = reports.flat(2)
  if (all.length > 0) yield* Console.log(all.map(isMarkdown ? writeMarkdown : writeReport).join("\n\n"))
  const workflows = new Set(all.filter(hasProblems).map(({ before }) => before.name))
  if (workflows.size > 0) return yield* refusal.runsWouldStop(exports.file, [...workflows])
  const path = publishedPath(source.file)
  const published = yield* publishedIn({ ...source, file: path })
  const expected = definitionsToPublish(served, published)
  const isCurrent =
    published.length === expected.length &&
    expected.every((definition) => published.some((one) => isSameDefinition(one, definition)))
  if (!isCurrent) return yield* refusal.publishedOutdated(path, exports.file)
})

/** Returns the report on a definition, if the module has a workflow with the same name. */
const reportOn = Effect.fnUntraced(function* (
  published: Published,
  source: string,
  served: ReadonlyArray<Deployed>,
  found: ReadonlyArray<Found>,
  place: Option.Option<Place>
) {
  const { name, version } = published.graph
  const deployed = served.find(({ graph }) => graph.name === name)
  if (deployed === undefined) return []
  const { graph, migrations } = deployed
  const definition = found.find((one) => one.kind === "definition" && one.graph.entries === graph.entries)
  const asked = Option.isNone(place) ? {} : yield* askJournal(place.value, deployed)
  return [
    {
      source,
      before: published.graph,
      now: graph,
      definition: definition?.name ?? name,
      compared: compareWith(published, deployed),
      isCovered: version === graph.version || migrations.some(({ from }) => from.version === version),
      ...asked
    } satisfies Reported
  ]
})

/** Returns the number of runs in progress by state, and the past decisions that the present code would take differently. */
const askJournal = (place: Place, { specs, ...deployed }: Deployed) =>
  Effect.scoped(
    Effect.gen(function* () {
      const runs = new Map<string, number>()
      const journal = yield* place.open
      yield* refusing(
        forEachPage(journal, { workflow: deployed.graph.name, statuses: openStatuses }, (page) =>
          Effect.sync(() => {
            for (const { visit } of page) runs.set(visit.place, (runs.get(visit.place) ?? 0) + 1)
          })
        )
      )
      if (specs === undefined) return { runs }
      return { runs, decisions: yield* refusing(compareDecisions(journal, { ...deployed, specs }, lastRuns)) }
    })
  )

/** Number of ended runs whose decisions are compared. */
const lastRuns = 1000
