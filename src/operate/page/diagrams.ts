/** Embeds diagrams and timelines in the dashboard as inline SVG. */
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

/** Diagrams wider than this are laid out top to bottom, so that their labels stay readable. */
const maxHorizontalWidthPx = 900

/** Images up to this width shrink to fit a phone. Wider ones would become unreadable, so they scroll. */
const maxShrinkableWidthPx = 480

interface Overlay extends Pick<DiagramOptions, "run" | "now" | "notes"> {
  /** States to highlight because runs are blocked in them. */
  readonly blocked?: ReadonlyArray<string>
}

/** Draws a workflow for both wide and narrow screens. Returns a message instead if Graphviz is not installed. */
export const drawDiagram = (workflow: Drawable, { blocked = [], notes, now, run }: Overlay): Effect.Effect<Html> =>
  Effect.gen(function* () {
    const plain = makeDiagramModel(workflow.graph, [], notes)
    const nodes = plain.nodes.map((node) =>
      blocked.some((state) => state === node.place) ? { ...node, status: "blocked" as const } : node
    )
    const model = run === undefined ? { ...plain, nodes } : overlayRun(plain, run, now)
    const horizontal = yield* dotToSvg(() => writeDot(model, "LR", "right"))
    const vertical = yield* dotToSvg(() => writeDot(model, "TB", "down"))
    const accessibleName = `Diagram of ${workflow.graph.name}`
    const isWide = sizeOf(horizontal).width > maxHorizontalWidthPx
    return isWide
      ? inlineSvg(vertical, accessibleName)
      : html`<div class="wide">${inlineSvg(horizontal, accessibleName)}</div><div class="narrow">${inlineSvg(vertical, accessibleName)}</div>`
  }).pipe(
    Effect.catchTag("GraphvizUnavailable", ({ message }) =>
      Effect.succeed(html`<p class="soft">There is no diagram: ${message}</p>`)
    )
  )

/** Draws a run's timeline, with markers for operator actions, for both wide and narrow screens. */
export const drawTimeline = (
  run: ReadonlyArray<RunEvent>,
  actions: ReadonlyArray<OperatorAction>,
  now: number
): Html => {
  const marks = actions.map((action) => ({ time: DateTime.toEpochMillis(action.at), label: describeAction(action) }))
  const timeline = makeTimeline(readHistory(run, now), true, marks)
  const draw = (width: number, id: string) => inlineSvg(writeSvg(timeline, width, id), "Timeline of the run")
  return html`<div class="wide">${draw(840, "time")}</div><div class="narrow">${draw(324, "narrow-time")}</div>`
}

const inlineSvg = (svg: string, accessibleName: string): Html => {
  const { height, width } = sizeOf(svg)
  const [, svgContent] = /<svg[^>]*>(.*)$/s.exec(svg)!
  const size = `width="${width}" height="${height}" viewBox="0 0 ${width} ${height}"`
  return html`<svg ${new Html(size)}${width <= maxShrinkableWidthPx && html` class="small"`} role="img" aria-label="${accessibleName}">${new Html(svgContent!)}`
}

const sizeOf = (svg: string) => {
  const [, width, height] = /viewBox="0(?:\.00)? 0(?:\.00)? ([\d.]+) ([\d.]+)"/.exec(svg)!
  return { width: Number(width), height: Number(height) }
}
