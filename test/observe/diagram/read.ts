/** Parses generated diagrams back into their nodes and edges. */
import type { Drawable } from "sluice/types"
import { type Element, elementsOf, parseXml } from "./xml.ts"

export interface Node {
  readonly id: string
  readonly lines: ReadonlyArray<string>
}

export interface Box {
  readonly id: string
  readonly left: number
  readonly right: number
  readonly top: number
  readonly bottom: number
}

const titleOf = (element: Element): string => element.children.find(({ name }) => name === "title")!.text

/** Decodes the escapes in an SVG title or id. */
export const decodeId = (id: string): string =>
  id.replace(/~(fff[ef]|[0-9a-f]{2})/g, (_, hex) => String.fromCodePoint(Number.parseInt(hex, 16)))

/** Removes the port (the side of the target node) from an edge's title. */
export const withoutPort = (title: string): string => title.replace(/:[nesw]$/, "")

const boxOf = (element: Element): Box => {
  const outlines = elementsOf(element).filter(({ name }) => ["path", "polygon", "polyline", "ellipse"].includes(name))
  const points = outlines.flatMap(({ attributes, name }) => {
    const number = (key: string) => Number(attributes.get(key))
    if (name === "ellipse")
      return [-1, 1].map((side) => [number("cx") + side * number("rx"), number("cy") + side * number("ry")] as const)
    const text = attributes.get("points") ?? attributes.get("d")!
    return [...text.matchAll(/(-?[\d.]+),(-?[\d.]+)/g)].map(([, x, y]) => [Number(x), Number(y)] as const)
  })
  const [xs, ys] = [points.map(([x]) => x), points.map(([, y]) => y)]
  return {
    id: titleOf(element),
    left: Math.min(...xs),
    right: Math.max(...xs),
    top: Math.min(...ys),
    bottom: Math.max(...ys)
  }
}

const overlap = (a: Box, b: Box): boolean =>
  a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom

/** What an SVG shows. */
export const readSvg = (source: string) => {
  const elements = elementsOf(parseXml(source))
  const withClass = (name: string) =>
    elements.filter(({ attributes }) => attributes.get("class")?.split(" ").includes(name))
  const boxes = withClass("node").map(boxOf)
  return {
    nodes: withClass("node").map(
      (element): Node => ({
        id: titleOf(element),
        lines: element.children.filter(({ name }) => name === "text").map(({ text }) => text.replaceAll("\u00a0", " "))
      })
    ),
    edges: withClass("edge").map((element) => ({
      title: withoutPort(titleOf(element)),
      dashed: elementsOf(element).some(({ attributes }) => attributes.has("stroke-dasharray")),
      taken: element.children.some(({ attributes }) => attributes.get("stroke-width") === "2"),
      arrives: element.children.some(({ name }) => name === "polygon"),
      drawn: element.children.some(({ attributes, name }) => name === "path" && attributes.get("d") !== "")
    })),
    groups: withClass("cluster").map((element) => element.children.find(({ name }) => name === "text")!.text),
    overlaps: boxes.flatMap((a, index) =>
      boxes
        .slice(index + 1)
        .filter((b) => overlap(a, b))
        .map((b) => [a.id, b.id])
    )
  }
}

const decodeText = (text: string): string => text.replace(/#(\d+);/g, (_, code) => String.fromCodePoint(Number(code)))

/** Parses a Mermaid flowchart into its nodes and edges. */
export const readMermaid = (source: string) => {
  const nodes = [...source.matchAll(/^ *(?<id>\w+)[([{]{1,2}"(?<text>[^"]*)"[)\]}]{1,2}(?::::(?<kind>\w+))?$/gm)].map(
    ({ groups }) => ({ id: groups!.id!, kind: groups!.kind, lines: groups!.text!.split("<br/>").map(decodeText) })
  )
  const edges = [...source.matchAll(/^ *(?<from>\w+) (?<arrow>-->|-\.->|-\. calls \.->) (?<to>\w+)$/gm)].map(
    ({ groups }) => ({ from: groups!.from!, arrow: groups!.arrow!, to: groups!.to! })
  )
  const statuses = new Map(
    [...source.matchAll(/^ *class (?<ids>[\w,]+) (?<status>\w+)$/gm)].flatMap(({ groups }) =>
      groups!.ids!.split(",").map((id) => [id, groups!.status!] as const)
    )
  )
  const taken = /^ *linkStyle (?<indexes>[\d,]+) stroke:/m.exec(source)?.groups?.indexes?.split(",") ?? []
  const lines = source.trimEnd().split("\n").slice(4)
  const other = lines.filter((line) => !/^ *(subgraph .*|end|classDef .*|class .*|linkStyle .*)$/.test(line)).length
  return {
    nodes,
    edges,
    unread: other - nodes.length - edges.length,
    /** Each node's status in the run, such as "visited" or "missed". */
    statuses,
    /** The edges that a run took. */
    taken: taken.map((index) => edges[Number(index)]!)
  }
}

/** Returns the SVG ids of all states, exits and edges of a graph. */
export const contentsOf = ({ graph }: Drawable, path = "") => ({
  places: graph.places.map(({ name }) => path + name),
  edges: graph.places.flatMap(({ name, targets }) =>
    [...new Set(targets)].map((target) => `${path}${name}->${path}${target}`)
  )
})
