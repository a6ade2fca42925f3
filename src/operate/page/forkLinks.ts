/** Links a fork to its original, and a run to its forks. */
import { Effect } from "effect"
import type { Journal, LoadedRun } from "../../durable/journal/Journal.ts"
import { readForkOrigin } from "../../durable/records/entries.ts"
import { relativesNote } from "../../durable/records/journalNotes.ts"
import { type Html, html, truncate } from "./html.ts"
import { type JournalEffect, linkToRun, type Site } from "./Site.ts"

const maxShownForks = 10

export interface ForkLinks {
  readonly original: ReadonlyArray<Html>
  readonly forks: ReadonlyArray<Html>
}

export const findForkLinks = (site: Site, journal: Journal, run: LoadedRun): JournalEffect<ForkLinks> =>
  Effect.gen(function* () {
    const { workflow } = run
    const drawLink = (id: string, seq: number, exists: boolean): Html =>
      html`${exists ? linkToRun(site, workflow, id) : `${truncate(id)} (deleted)`}, at step ${seq}`
    const origin = readForkOrigin(run)
    const original = origin && (yield* journal.find(workflow, origin.id, true))
    const relatives = (yield* relativesNote(journal, run).read).filter(({ kind }) => kind === "fork")
    const forks = yield* Effect.forEach(relatives.slice(-maxShownForks), ({ id, seq }) =>
      Effect.map(journal.find(workflow, id, true), (fork) => drawLink(id, seq, fork !== undefined))
    )
    return {
      original: origin ? [drawLink(origin.id, origin.seq, original?.startedAt === origin.startedAt)] : [],
      forks
    }
  })
