/** For any names and any connections, a diagram contains each state, exit and edge exactly once. */
import { Effect } from "effect"
import * as fc from "fast-check"
import * as Diagram from "sluice/diagram"
import { expect, it } from "vitest"
import { drawable } from "./arbitrary.ts"
import { contentsOf, decodeId, readMermaid, readSvg, withoutPort } from "./read.ts"

/** Replaces the characters that a diagram cannot display with spaces. */
const shown = (text: string): string => text.replace(/[\p{Cc}\p{Cs}\uFFFE\uFFFF]/gu, " ")
const collapsed = (text: string): string => shown(text).replace(/\s+/g, " ").trim()

it("the Mermaid flowchart of a random graph contains every state, exit and edge exactly once", async () => {
  await fc.assert(
    fc.property(drawable, (drawable) => {
      const { fallback, places, entries } = drawable.graph
      const { edges, nodes, unread } = readMermaid(Diagram.mermaid(drawable))
      const added = new Set(["start", "entry", "anyState"])
      const drawn = nodes.filter(({ kind = "state" }) => !added.has(kind))
      // Characters that cannot be displayed appear as spaces.
      expect(drawn.map(({ lines }) => lines[0])).toEqual(places.map(({ name }) => shown(name) || " "))
      const ids = new Map(places.map(({ name }, index) => [name, drawn[index]!.id]))
      const transitions = places.flatMap(({ name, targets }) =>
        [...new Set(targets)].map((target) => ({ from: ids.get(name), arrow: "-->", to: ids.get(target) }))
      )
      const isAdded = (id: string) => !drawn.some((node) => node.id === id)
      expect(edges.filter(({ from }) => !isAdded(from))).toEqual(transitions)
      expect(edges.filter(({ from }) => isAdded(from)).map(({ to }) => to)).toEqual(
        [...entries, ...fallback].map((name) => ids.get(name))
      )
      expect(new Set(nodes.map(({ id }) => id)).size).toBe(nodes.length)
      expect(nodes.filter(({ id }) => /^(end|graph|subgraph|style|class|click|default|v|TB)$/.test(id))).toEqual([])
      expect(unread).toBe(0)
    })
  )
})

it("the SVG of a random graph contains every state, exit and edge exactly once, with no overlapping nodes", async () => {
  await fc.assert(
    fc.property(drawable, async (drawable) => {
      const diagram = readSvg(await Effect.runPromise(Diagram.svg(drawable)))
      const { edges, places } = contentsOf(drawable)
      const drawn = diagram.nodes.filter(({ id }) => !/^~(to|any)/.test(id))
      expect(drawn.map(({ id }) => decodeId(id)).toSorted()).toEqual(places.toSorted())
      expect(drawn.map(({ lines }) => collapsed(lines.join(" "))).toSorted()).toEqual(places.map(collapsed).toSorted())
      const transitions = diagram.edges.filter(({ title }) => !/^~(to|any)/.test(title))
      expect(transitions.map(({ title }) => decodeId(title)).toSorted()).toEqual(edges.map(withoutPort).toSorted())
      expect(diagram.overlaps).toEqual([])
    })
  )
})
