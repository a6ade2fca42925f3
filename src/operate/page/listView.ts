/** List of runs: those that match a filter, the newest first, and the number of runs by status. */
import { Clock, DateTime, Effect, Option } from "effect"
import { type RunStatus, runStatuses } from "../../core/base/status.ts"
import type { AnyDefinition } from "../../core/types/Table.ts"
import type { Run } from "../../durable/client/DurableRun.ts"
import { using } from "../../durable/client/service.ts"
import * as Durable from "../../durable/index.ts"
import type { Counts } from "../../durable/journal/Journal.ts"
import type { Served } from "../http/readRuns.ts"
import { filterOf, findRuns, reasonIn, workflowsOf } from "./filter.ts"
import { type Html, html, table, typed } from "./html.ts"
import { drawActions } from "./listActions.ts"
import { countOf, placeOf, statusOf, tagsOf, whyOf } from "./runTexts.ts"
import { type Asking, addressOf, linkToRun, type Site, type View, versionOf } from "./Site.ts"
import { ago } from "./times.ts"

const pageSize = 50

/** Largest number of runs that are counted for each status, so that the count is always fast. */
const mostCounted = 10_000

/** Number of runs of each workflow whose reasons are searched for one page. An open page repeats its search every second. */
const mostSearched = 1000

/** Run in a list with runs of several workflows. */
interface Listed {
  readonly workflow: string
  readonly run: Run<AnyDefinition>
}

/** Runs of one workflow for a page. */
interface OfWorkflow {
  readonly workflow: string
  readonly listed: ReadonlyArray<Listed>
  /** Id of the run at which a search by reason has stopped before the page was full. */
  readonly searchedTo?: string | undefined
}

export const listView = (site: Site, query: URLSearchParams): Asking<View> =>
  Effect.gen(function* () {
    const workflows = workflowsOf(site, query)
    const lists = yield* Effect.forEach(workflows, (workflow) => runsOf(workflow, query))
    const found = newest(lists.map(({ listed }) => listed))
    const counts = yield* Effect.forEach(workflows, (workflow) => Durable.counts(workflow, { limit: mostCounted }))
    const now = yield* Clock.currentTimeMillis
    const runs = found.slice(0, pageSize)
    const hasOlder = found.length > pageSize || lists.some(({ searchedTo }) => searchedTo !== undefined)
    const next = hasOlder ? addressOf(site, [], nextPage(query, runs, lists)) : undefined
    const stands = runs.map(({ run }) => [run.id, run.status, run.seq, DateTime.toEpochMillis(run.since)])
    return {
      title: "Runs",
      version: versionOf(now, stands, counts),
      content: Effect.succeed(
        html`<h1>Runs</h1>
${drawCounts(site, query, counts)}
${drawSearch(site, query, workflows)}
${!site.isReadOnly && (runs.length > 0 || hasOlder) && drawActions(site, query)}
<section class="card" id="runs" data-live>
${runs.length === 0 ? nothingFound(site, query, hasOlder) : drawRuns(site, runs, now)}
${next !== undefined && html`<nav class="pager" aria-label="Pages"><a class="button" rel="next" href="${next}">Older</a></nav>`}
</section>`
      )
    }
  })

/** Returns the runs of one workflow for a page, and one more if there are more. */
const runsOf = (definition: Served, query: URLSearchParams): Asking<OfWorkflow> => {
  const { name: workflow } = definition.graph
  const filter = Option.getOrUndefined(filterOf(definition, query))
  if (filter === undefined) return Effect.succeed({ workflow, listed: [] })
  const after = query.get(cursorOf(workflow)) ?? undefined
  const limit = reasonIn(query) === "" ? pageSize + 1 : mostSearched
  return using(definition, (client) =>
    Effect.gen(function* () {
      const { last, runs } = yield* findRuns(client, { ...filter, after, limit }, query).pipe(
        // The last run of the previous page may have been deleted in the meantime.
        Effect.catchTag("RunNotFound", () => findRuns(client, { ...filter, limit }, query))
      )
      const views = yield* client.view<AnyDefinition>(runs.slice(0, pageSize + 1))
      const searchedTo = runs.length > pageSize ? undefined : last
      return { workflow, listed: views.map((run) => ({ workflow, run })), searchedTo }
    })
  )
}

/** Merges several lists, each with its newest run first. Returns the newest runs. */
const newest = (lists: ReadonlyArray<ReadonlyArray<Listed>>): ReadonlyArray<Listed> => {
  const rest = lists.map((list) => list.values())
  const heads = rest.map((list) => list.next().value)
  const found: Array<Listed> = []
  while (found.length <= pageSize) {
    const times = heads.map((head) =>
      head === undefined ? Number.NEGATIVE_INFINITY : DateTime.toEpochMillis(head.run.startedAt)
    )
    const first = times.indexOf(Math.max(...times))
    const head = heads[first]
    if (head === undefined) break
    found.push(head)
    heads[first] = rest[first]!.next().value
  }
  return found
}

/** Returns the name of the parameter with the last shown run of a workflow. */
const cursorOf = (workflow: string): string => `after.${workflow}`

const nextPage = (
  query: URLSearchParams,
  shown: ReadonlyArray<Listed>,
  lists: ReadonlyArray<OfWorkflow>
): URLSearchParams => {
  const next = new URLSearchParams(query)
  for (const { run, workflow } of shown) next.set(cursorOf(workflow), run.id)
  for (const { listed, searchedTo, workflow } of lists)
    if (searchedTo !== undefined && listed.every((one) => shown.includes(one))) next.set(cursorOf(workflow), searchedTo)
  return next
}

/** Returns the query for the first page of the same list, with another filter. */
const filteredBy = (query: URLSearchParams, name: string, value: string | undefined): URLSearchParams => {
  const other = new URLSearchParams([...query].filter(([key]) => key !== name && !key.startsWith(cursorOf(""))))
  if (value !== undefined) other.set(name, value)
  return other
}

const drawCounts = (site: Site, query: URLSearchParams, counts: ReadonlyArray<Counts>): Html => {
  const chosen = query.get("status") ?? undefined
  const link = (status: RunStatus | undefined, text: Html) =>
    html`<a href="${addressOf(site, [], filteredBy(query, "status", status))}"${
      status === chosen && html` aria-current="true"`
    }>${text}</a>`
  const sums = runStatuses.map((status) => [status, counts.reduce((sum, of) => sum + (of[status] ?? 0), 0)] as const)
  return html`<nav class="counts" id="counts" data-live aria-label="By status">${link(undefined, html`All`)}${sums.flatMap(
    ([status, sum]) =>
      sum === 0 && status !== chosen ? [] : link(status, html`${statusOf(status)} ${countOf(sum, mostCounted)}`)
  )}</nav>`
}

const drawSearch = (site: Site, query: URLSearchParams, workflows: ReadonlyArray<Served>): Html => {
  const status = query.get("status")
  const places = new Set(workflows.flatMap(({ graph }) => graph.places.map(({ name }) => name)))
  return html`<form class="search" role="search" action="${site.path}">
${status !== null && html`<input type="hidden" name="status" value="${typed(status)}">`}
<label><span>Id, or a tag as customer:c-7</span><input type="search" name="search" value="${typed(query.get("search") ?? "")}"></label>
<label><span>Words of the reason</span><input type="search" name="reason" value="${typed(reasonIn(query))}"></label>
${site.workflows.size > 1 && drawChoice("Workflow", "workflow", [...site.workflows.keys()], query)}
${drawChoice("State", "state", [...places], query)}
<button>Find</button>
</form>`
}

const drawChoice = (label: string, name: string, values: ReadonlyArray<string>, query: URLSearchParams): Html =>
  html`<label><span>${label}</span><select name="${name}"><option value="">Any</option>${values.map(
    (value) => html`<option value="${typed(value)}"${query.get(name) === value && html` selected`}>${value}</option>`
  )}</select></label>`

const nothingFound = (site: Site, query: URLSearchParams, hasOlder: boolean): Html =>
  query.size === 0
    ? html`<p class="empty">There are no runs yet.</p>`
    : html`<p class="empty">${hasOlder ? "No runs match this filter so far: older ones may." : "No runs match this filter."} <a href="${site.path}">Show all</a></p>`

const drawRuns = (site: Site, runs: ReadonlyArray<Listed>, now: number): Html =>
  table(
    "runs",
    "Runs, the newest first",
    ["Run", "Workflow", "Status", "Tags", "Started", "Continues"],
    runs.map(({ run, workflow }) => {
      const why = whyOf(site.workflows.get(workflow)!, run)
      return [
        linkToRun(site, workflow, run.id),
        html`<a class="quiet" href="${addressOf(site, [workflow])}">${workflow}</a>`,
        html`${statusOf(run.status)} at ${placeOf(run)}${why !== undefined && html` <span class="why" title="${why}">${why}</span>`}`,
        tagsOf(run),
        ago(run.startedAt, now),
        run.wakeAt !== undefined && ago(run.wakeAt, now)
      ]
    })
  )
