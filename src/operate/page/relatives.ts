/** Links from a run to its parent, and from its steps to their children. The id of a child begins with the key of its step. */
import { Effect } from "effect"
import { callerIdsOf, keyOf } from "../../core/engine/keys/idempotencyKeys.ts"
import type { RunStatus } from "../../core/base/status.ts"
import { using } from "../../durable/client/service.ts"
import type { LoadedRun } from "../../durable/journal/Journal.ts"
import { type Html, html } from "./html.ts"
import { statusOf } from "./runTexts.ts"
import { type Asking, addressOf, linkToRun, type Shown, type Site } from "./Site.ts"

export interface Relatives {
  readonly callers: ReadonlyArray<Html>
  readonly callees: ReadonlyArray<Html>
  readonly ofStep: (seq: number) => ReadonlyArray<Html>
}

interface Child {
  readonly workflow: string
  readonly id: string
  readonly status: RunStatus
}

/** Number of children shown, the last ones of each workflow: for the run, and for each step. */
const mostShown = 10

/** Finds the relatives of a run, for its steps from the number `from` on. */
export const relativesOf = (site: Site, { id, origin = id, visit }: LoadedRun, from: number): Asking<Relatives> =>
  Effect.gen(function* () {
    const callers: Array<Html> = []
    const newest: Array<Child> = []
    const all = new Map<string, Child>()
    for (const [name, workflow] of site.workflows) {
      for (const caller of callerIdsOf(id))
        if (yield* using(workflow, ({ journal }) => journal.find(name, caller, true)))
          callers.push(linkToRun(site, name, caller))
      const found = [...(yield* below(workflow, `${origin}/`))]
      newest.push(...found)
      // The children of later steps hide those of earlier ones.
      if (found.length === mostShown)
        for (let seq = from; seq <= visit.seq; seq++) found.push(...(yield* below(workflow, `${keyOf(origin, seq)}/`)))
      for (const child of found) all.set(addressOf(site, [name, child.id]), child)
    }
    const stepOf = (child: Child): number => Number(/^\/(\d+)[^/]*(\/[^/]+)?$/.exec(child.id.slice(origin.length))?.[1])
    return {
      callers,
      callees: newest.map((child) => html`${linkToRun(site, child.workflow, child.id)} ${statusOf(child.status)}`),
      ofStep: (seq) =>
        [...all]
          .filter(([, child]) => stepOf(child) === seq)
          .map(
            ([address, child]) =>
              html`<p><a href="${address}" title="${child.id}">${child.workflow}</a> ${statusOf(child.status)}</p>`
          )
    }
  })

const below = (workflow: Shown, idPrefix: string): Asking<ReadonlyArray<Child>> =>
  using(workflow, (client) => client.list({ idPrefix, limit: mostShown }, true))
