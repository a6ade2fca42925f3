/**
 * Pictures of workflows and runs within a page.
 */
import { DateTime, Effect } from "effect"
import type { RunEvent } from "../../core/types/Event.ts"
import { describeAction, type OperatorAction } from "../../durable/encoding/operatorActions.ts"
import { makeDiagramModel } from "../../observe/diagram/DiagramModel.ts"
import { writeDot } from "../../observe/diagram/dot.ts"
import { dotToSvg } from "../../observe/diagram/graphviz.ts"
import type { DiagramOptions, Drawable } from "../../observe/diagram/options.ts"
import { overlayRun } from "../../observe/diagram/runOverlay.ts"
import { readHistory } from "../../observe/history/readHistory.ts"
import { makeTimeline } from "../../observe/timeline/makeTimeline.ts"
import { writeSvg } from "../../observe/timeline/svg.ts"
import { Html, html } from "./html.ts"

/** Largest width of a diagram, in pixels. A wider one is drawn downwards, so that its texts stay readable. */
const widest = 900

/** Largest width of a picture that is still readable if it shrinks to a phone, in pixels. A wider one scrolls. */
const widestSmall = 480

interface Overlay extends Pick<DiagramOptions, "run" | "now" | "notes"> {
  /** States to highlight because runs are blocked in them. */
  readonly blocked?: ReadonlyArray<string>
}

/**
 * Draws a workflow for a wide screen and, if necessary, in another form for a narrow one. Without the package that draws diagrams, it
 * returns a message.
 */
export const drawDiagram = (workflow: Drawable, { blocked = [], notes, now, run }: Overlay): Effect.Effect<Html> =>
  Effect.gen(function* () {
    const plain = makeDiagramModel(workflow.graph, [], notes)
    const nodes = plain.nodes.map((node) =>
      blocked.some((state) => state === node.place) ? { ...node, status: "blocked" as const } : node
    )
    const picture = run === undefined ? { ...plain, nodes } : overlayRun(plain, run, now)
    const right = yield* dotToSvg(() => writeDot(picture, "LR", "right"))
    const down = yield* dotToSvg(() => writeDot(picture, "TB", "down"))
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

/** Draws a run over time, with the actions of operators, for a wide screen and for a narrow one. */
export const drawTimeline = (
  run: ReadonlyArray<RunEvent>,
  actions: ReadonlyArray<OperatorAction>,
  now: number
): Html => {
  const marks = actions.map((action) => ({ time: DateTime.toEpochMillis(action.at), label: describeAction(action) }))
  const timeline = makeTimeline(readHistory(run, now), true, marks)
  const draw = (width: number, id: string) => inline(writeSvg(timeline, width, id), "The run over time")
  return html`<div class="wide">${draw(840, "time")}</div><div class="narrow">${draw(324, "narrow-time")}</div>`
}

/** Embeds a picture in a page, with its size in pixels, and a name for screen readers. */
const inline = (svg: string, name: string): Html => {
  const { height, width } = sizeOf(svg)
  const [, drawn] = /<svg[^>]*>(.*)$/s.exec(svg)!
  const size = `width="${width}" height="${height}" viewBox="0 0 ${width} ${height}"`
  return html`<svg ${new Html(size)}${width <= widestSmall && html` class="small"`} role="img" aria-label="${name}">${new Html(drawn!)}`
}

const sizeOf = (svg: string) => {
  const [, width, height] = /viewBox="0(?:\.00)? 0(?:\.00)? ([\d.]+) ([\d.]+)"/.exec(svg)!
  return { width: Number(width), height: Number(height) }
}
