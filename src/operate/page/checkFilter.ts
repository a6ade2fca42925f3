/**
 * Rejects a filter that the dashboard would otherwise misread. It would ignore an unknown status or a second value, and
 * so select more runs than the operator meant. A misspelt name would select none, as if the customer had no runs.
 *
 * A name that only old runs have is no mistake, so we look in the journal before we reject one.
 */
import { Effect } from "effect"
import { runStatuses } from "../../core/base/status.ts"
import type { Client } from "../../durable/client/Client.ts"
import { withClient } from "../../durable/client/service.ts"
import { forEachRun } from "../../durable/journal/forEachPage.ts"
import type { RunFilter } from "../../durable/journal/Journal.ts"
import { type Fingerprint, readFingerprint } from "../../durable/versions/fingerprint.ts"
import { countByVersion, readNewestVersion } from "../../durable/versions/unservedVersions.ts"
import { findUndeclaredTag, selectWorkflows, stateChoices } from "./filter.ts"
import { InvalidAction } from "./InvalidAction.ts"
import type { JournalEffect, Site } from "./Site.ts"

const parameters = ["workflow", "status", "state", "search", "reason", "since", "until"]

export const checkFilter = (site: Site, query: URLSearchParams): JournalEffect<void, InvalidAction> =>
  Effect.gen(function* () {
    const repeated = parameters.find((name) => new Set(query.getAll(name)).size > 1)
    if (repeated !== undefined) return yield* reject(`The filter has several values for '${repeated}'`)
    // The HTTP API has such parameters. Ignoring one here would list other customers' runs.
    if ([...query.keys()].some((name) => name.startsWith("tag.")))
      return yield* reject("To filter by a tag, write search=customer:c-7")
    const [status, workflow, state] = [query.get("status"), query.get("workflow"), query.get("state")]
    if (status && !runStatuses.some((known) => known === status))
      return yield* rejectName("status", status, runStatuses)
    if (workflow && !site.workflows.has(workflow))
      return yield* rejectName("workflow", workflow, [...site.workflows.keys()])

    const workflows = selectWorkflows(site, query)
    const inAnyWorkflow = (filter: RunFilter, isDeclaredIn: (definition: Fingerprint) => boolean) =>
      Effect.map(
        Effect.forEach(workflows, (workflow) =>
          withClient(workflow, (client) => isStored(client, filter, isDeclaredIn))
        ),
        (found) => found.includes(true)
      )
    const states = workflows.flatMap(({ graph }) => stateChoices(graph))
    if (
      state &&
      !states.includes(state) &&
      !(yield* inAnyWorkflow({ place: state }, ({ places }) => Object.hasOwn(places, state)))
    )
      return yield* rejectName("state", state, states)
    // An id may contain a colon too.
    const tag = findUndeclaredTag(workflows, query)
    if (
      tag !== undefined &&
      !(yield* inAnyWorkflow({ idPrefix: `${tag}:` }, ({ tags }) => Object.hasOwn(tags ?? {}, tag)))
    )
      return yield* rejectName(
        "tag",
        tag,
        workflows.flatMap(({ graph }) => graph.tags.map(({ name }) => name))
      )
  })

const reject = (message: string): InvalidAction => new InvalidAction({ status: 400, message })

const rejectName = (kind: string, name: string, known: ReadonlyArray<string>): InvalidAction =>
  reject(`There is no ${kind} '${name}'${known.length === 0 ? "" : ` (only ${[...new Set(known)].join(", ")})`}`)

/**
 * Whether a run matches `filter`, or a stored definition declares the name. Not every journal can list its definitions,
 * so this tries the versions of some runs, and their neighbours.
 */
const isStored = ({ graph, journal }: Client, filter: RunFilter, isDeclaredIn: (definition: Fingerprint) => boolean) =>
  Effect.gen(function* () {
    const workflow = graph.name
    const counts = yield* countByVersion(journal, workflow, { statuses: runStatuses, isSample: true })
    const versions = new Set([...counts.keys(), graph.version, (yield* readNewestVersion(journal, workflow)) ?? 1])
    // The loop also visits the versions that it adds.
    for (const version of versions) {
      const definition = yield* readFingerprint(journal, workflow, version)
      if (definition === undefined) continue
      if (isDeclaredIn(definition)) return true
      versions.add(version - 1).add(version + 1)
    }
    let hasMatch = false
    yield* forEachRun(
      journal,
      { ...filter, workflow },
      () => {
        hasMatch = true
      },
      { limit: 1, withData: false }
    )
    return hasMatch
  })
