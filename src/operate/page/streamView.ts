/** Shows the latest events that a run has streamed, grouped by the handler call that emitted them. */
import { Effect } from "effect"
import { type Graph, hasStream } from "../../core/graph/Graph.ts"
import { type AnyEntry, findRunForStream, readPage } from "../../durable/client/readStream.ts"
import { withClient } from "../../durable/client/service.ts"
import { eventWriter, maxListedPayloadLength } from "../../durable/encoding/redaction.ts"
import type { LoadedRun } from "../../durable/journal/Journal.ts"
import { type Html, html } from "./html.ts"
import type { DashboardWorkflow, JournalEffect } from "./Site.ts"

const [maxShownEntries, maxShownGroups] = [500, 20]

/** Returns the number of entries in the run's stream, so that an open page can detect new ones. */
export const streamLength = (workflow: DashboardWorkflow, id: string): JournalEffect<number | undefined> =>
  hasStream(workflow.graph)
    ? withClient(workflow, (client) => Effect.map(findRunForStream(client, id), ({ stream }) => stream?.next))
    : Effect.undefined

export const drawStream = (workflow: DashboardWorkflow, run: LoadedRun): JournalEffect<Html | undefined> => {
  if (!hasStream(workflow.graph)) return Effect.undefined
  const content = Effect.match(readGroups(workflow, run), {
    onFailure: ({ message }) => html`<p class="soft">${message}</p>`,
    onSuccess: (groups) =>
      groups.length === 0
        ? html`<p class="soft">No events.</p>`
        : groups.slice(-maxShownGroups).reverse().map(drawGroup)
  })
  return Effect.map(
    content,
    (
      content
    ) => html`<section class="card" id="stream" data-live aria-labelledby="stream-title"><h2 id="stream-title">Stream</h2>
${content}</section>`
  )
}

interface ShownGroup {
  readonly id: number
  readonly events: Set<string>
  end: "open" | "kept" | "discarded"
  text: string
}

const readGroups = (workflow: DashboardWorkflow, run: LoadedRun): JournalEffect<ReadonlyArray<ShownGroup>> =>
  withClient(workflow, (client) =>
    Effect.gen(function* () {
      const end = run.stream?.next ?? 0
      const groups = new Map<number, ShownGroup>()
      for (let first = Math.max(0, end - maxShownEntries); first < end;) {
        const { entries } = yield* readPage(client, run, { first, from: 0 })
        for (const entry of entries) {
          const { group: id, n } = entry
          const group = groups.get(id) ?? { id, events: new Set(), end: "open", text: id < n ? "…" : "" }
          groups.set(id, group)
          appendEntry(workflow.graph, group, entry)
        }
        first = (entries.at(-1)?.n ?? end) + 1
      }
      return [...groups.values()]
    })
  )

/**
 * String payloads are concatenated, like tokens from a language model. Any other payload becomes a line of redacted
 * JSON.
 */
const appendEntry = (graph: Graph, group: ShownGroup, entry: AnyEntry): void => {
  if (entry._tag !== "Emitted") group.end = entry._tag === "Kept" ? "kept" : "discarded"
  else if (entry.event === undefined) group.events.add(`${entry.stored.event} (unreadable)`)
  else {
    const { event, payload } = entry
    const newLine = group.text === "" || group.text.endsWith("\n") ? "" : "\n"
    const text =
      group.text +
      (typeof payload === "string" ? payload : `${newLine}${event} ${eventWriter(graph)(event, payload)}\n`)
    group.events.add(event)
    group.text = text.length > maxListedPayloadLength ? `…${text.slice(-maxListedPayloadLength)}` : text
  }
}

const drawGroup = ({ end, events, id, text }: ShownGroup): Html =>
  html`<p><b>${[...events].join(", ")}</b> <span class="soft">group ${id}, ${end}</span></p>
${text !== "" && html`<pre tabindex="0">${end === "discarded" ? html`<s>${text}</s>` : text}</pre>`}`
