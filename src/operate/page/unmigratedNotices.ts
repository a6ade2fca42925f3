/** Warns on the page if its filter by state may leave out runs, because this process cannot migrate their version. */
import { Array, Effect, Option } from "effect"
import { withClient } from "../../durable/client/service.ts"
import type { CountOptions } from "../../durable/versions/unservedVersions.ts"
import { parseFilter, selectWorkflows } from "./filter.ts"
import { type Html, html } from "./html.ts"
import type { JournalEffect, Site } from "./Site.ts"

/** Unless `options` has statuses, those of the query apply. */
export const readUnmigratedNotices = (
  site: Site,
  query: URLSearchParams,
  options: CountOptions
): JournalEffect<ReadonlyArray<string>> =>
  Effect.gen(function* () {
    const selections = selectWorkflows(site, query).flatMap((workflow) => {
      const filter = Option.getOrUndefined(parseFilter(workflow, query, selectWorkflows(site, query)))
      return filter?.state === undefined ? [] : { workflow, statuses: filter.status && Array.ensure(filter.status) }
    })
    const notices: Array<string> = []
    for (const { statuses, workflow } of selections) {
      const notice = yield* withClient(workflow, ({ unmigrated }) => unmigrated.describe({ statuses, ...options }))
      if (notice !== undefined) notices.push(notice)
    }
    return notices
  })

export const drawUnmigratedNotices = (notices: ReadonlyArray<string>): ReadonlyArray<Html> =>
  notices.map((notice) => html`<p class="warning">${notice}.</p>`)
