/**
 * Pictures of workflows and runs within a page.
 */
import { DateTime, Effect } from "effect"
import type { RunEvent } from "../../core/types/Event.ts"
import { describeAction, type OperatorAction } from "../../durable/encoding/actions.ts"
import * as Diagram from "../../observe/diagram/index.ts"
import type { DiagramOptions, Drawable } from "../../observe/diagram/options.ts"
import * as Timeline from "../../observe/timeline/index.ts"
import { Html, html } from "./html.ts"

/** Largest width of a diagram, in pixels. A wider one is drawn downwards, so that its texts stay readable. */
const widest = 900

/**
 * Draws a workflow for a wide screen and, if necessary, in another form for a narrow one. Without the package that draws diagrams, it
 * returns a message.
 */
export const drawDiagram = (
  workflow: Drawable,
  options: Pick<DiagramOptions, "run" | "now" | "notes">
): Effect.Effect<Html> =>
  Effect.gen(function* () {
    const right = yield* Diagram.svg(workflow, { ...options, direction: "right", id: "right" })
    const down = yield* Diagram.svg(workflow, { ...options, direction: "down", id: "down" })
    const name = `Diagram of ${workflow.graph.name}`
    const isWide = sizeOf(right).width > widest
    return isWide
      ? inline(down, name)
      : html`<div class="wide">${inline(right, name)}</div><div class="narrow">${inline(down, name)}</div>`
  }).pipe(
    Effect.catchTag("GraphvizUnavailable", ({ message }) =>
      Effect.succeed(html`<p class="soft">There is no diagram: ${message}</p>`)
    )
  )

/** Draws a run over time, with the actions of operators. */
export const drawTimeline = (
  run: ReadonlyArray<RunEvent>,
  actions: ReadonlyArray<OperatorAction>,
  now: number
): Html => {
  const marks = actions.map((action) => ({ time: DateTime.toEpochMillis(action.at), label: describeAction(action) }))
  return inline(Timeline.svg(run, { cutWaits: true, marks, now, id: "time", width: 840 }), "The run over time")
}

/** Embeds a picture in a page, with its size in pixels, and a name for screen readers. */
const inline = (svg: string, name: string): Html => {
  const { height, width } = sizeOf(svg)
  const [, drawn] = /<svg[^>]*>(.*)$/s.exec(svg)!
  const size = `width="${width}" height="${height}" viewBox="0 0 ${width} ${height}"`
  return html`<svg ${new Html(size)} role="img" aria-label="${name}">${new Html(drawn!)}`
}

const sizeOf = (svg: string) => {
  const [, width, height] = /viewBox="0(?:\.00)? 0(?:\.00)? ([\d.]+) ([\d.]+)"/.exec(svg)!
  return { width: Number(width), height: Number(height) }
}
