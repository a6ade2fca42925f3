// @vitest-environment jsdom
/**
 * Renders the generated flowcharts with Mermaid itself. Parsing alone is not enough, because Mermaid's layout looks
 * nodes up in plain objects, where names such as `constructor` collide with inherited properties.
 */
import * as fc from "fast-check"
import mermaid from "mermaid"
import * as Diagram from "sluice/diagram"
import type { Drawable } from "sluice/types"
import { afterEach, beforeAll, describe, expect, it } from "vitest"
import { adExchange } from "../../../examples/ad-exchange/handlers.ts"
import { Flight } from "../../support/travel-booking/flight.ts"
import { Hotel } from "../../support/travel-booking/hotel.ts"
import { trip } from "../../support/travel-booking/trip.ts"
import { Script } from "../timeline/Script.ts"
import { awkward, drawable, graphOf, inherited } from "./arbitrary.ts"
import { diamond, everything, Inner, middle, outer } from "./graphs.ts"

beforeAll(() => {
  // Mermaid works without a canvas, but jsdom logs each request for one.
  HTMLCanvasElement.prototype.getContext = () => null
  mermaid.initialize({ startOnLoad: false })
})

/** Renders a flowchart and returns its visible contents. Rejects if Mermaid cannot draw it. */
const render = async (source: string) => {
  const { svg } = await mermaid.render("picture", source)
  const page = document.createElement("div")
  page.innerHTML = svg
  const textsOf = (selector: string) => [...page.querySelectorAll(selector)].map(({ textContent }) => textContent ?? "")
  return {
    title: textsOf(".flowchartTitleText").join(""),
    nodes: textsOf("g.node").map(collapsed),
    groups: textsOf("g.cluster").map(collapsed),
    edges: textsOf(".flowchart-link").length
  }
}

/** Normalizes whitespace and control characters as a browser displays them. */
const collapsed = (text: string): string =>
  text
    .replace(/[\p{Cc}\p{Cs}\uFFFE\uFFFF]/gu, " ")
    .replace(/\s+/g, " ")
    .trim()

const namesOf = ({ graph }: Drawable): ReadonlyArray<string> => graph.places.map(({ name }) => collapsed(name))

/** Counts all edges, including those that lead to an entry or to a fallback. */
const edgesOf = ({ graph: { entries, fallback, places } }: Drawable): number =>
  places.reduce((sum, { targets }) => sum + new Set(targets).size, entries.length + new Set(fallback).size)

/** The labels of nodes that are neither states nor exits: the entry markers, and "any state". */
const marksOf = ({ graph: { entries, fallback } }: Drawable): ReadonlyArray<string> => [
  ...entries.map(() => ""),
  ...(fallback.length === 0 ? [] : ["any state"])
]

const expectDrawn = async (drawable: Drawable) => {
  const { edges, groups, nodes, title } = await render(Diagram.mermaid(drawable))
  expect(nodes.toSorted()).toEqual([...namesOf(drawable), ...marksOf(drawable)].toSorted())
  expect({ edges, groups }).toEqual({ edges: edgesOf(drawable), groups: [] })
  expect(collapsed(title)).toBe(collapsed(drawable.graph.name))
}

/** A chain through all names. */
const chainOf = (names: ReadonlyArray<string>) => graphOf("Chain", names, (index) => names.slice(index + 1, index + 2))

describe("rendering with Mermaid", () => {
  it("a state is rendered correctly when its name is a Mermaid keyword or looks like Mermaid syntax", () => {
    // Every other one is an exit, and each state leads to the next exit and the next state.
    const targetsOf = (index: number) => (index % 2 === 0 ? awkward.slice(index + 1, index + 3) : [])
    return expectDrawn(graphOf("Names", awkward, targetsOf))
  })

  it("child workflows named after keywords or `Object.prototype` properties are rendered as groups inside their parent", async () => {
    const places = [...inherited, "end", "subgraph", "default"].map((name) => ({
      ...chainOf([`call ${name}`]).graph.places[0]!,
      work: { kind: "call" as const, callee: name, policies: [] }
    }))
    const callees = places.map(({ work }) => ({ graph: { ...chainOf([work.callee]).graph, name: work.callee } }))
    const { groups } = await render(Diagram.mermaid({ graph: { ...chainOf(["First"]).graph, places } }, { callees }))
    expect(groups.toSorted()).toEqual(places.map(({ work }) => work.callee).toSorted())
  })

  it("a diagram shows the time that a run spent in each state, even if the states are named after `Object.prototype` properties", async () => {
    const drawable = chainOf([...inherited, "Last"])
    const run = new Script("Chain", "r-1").start(inherited[0]!)
    for (const name of inherited.slice(1)) run.to(name)
    const { edges, nodes } = await render(Diagram.mermaid(drawable, { run: run.at(5).exit("Last").events }))
    expect(nodes.filter((text) => text.includes("took"))).toHaveLength(inherited.length)
    expect(edges).toBe(edgesOf(drawable))
  })

  it.each([
    ["a definition", diamond, []],
    ["a workflow with every feature", everything, []],
    ["the ad exchange example", adExchange, []],
    ["a workflow with child workflows", trip, [Flight, Hotel]],
    ["a workflow with nested child workflows", outer, [middle, Inner]]
  ])("a diagram shows every state and exit of a workflow (workflow: %s)", async (_, drawable, callees) => {
    const { groups, nodes } = await render(Diagram.mermaid(drawable, { callees, direction: "right" }))
    for (const { name } of drawable.graph.places) {
      expect(nodes.filter((text) => text.startsWith(name)).length).toBeGreaterThanOrEqual(1)
    }
    expect(groups.length).toBeGreaterThanOrEqual(callees.length)
  })

  it("random graphs with random names are rendered with all their nodes and edges", () =>
    fc.assert(fc.property(drawable, expectDrawn), { numRuns: 5 }))
})

describe("flowcharts that exceed Mermaid's limits", () => {
  const states = (count: number) => Array.from({ length: count }, (_, index) => `S${index}`)
  /** A chain has as many edges as nodes, counting the edge from its start marker. */
  const edges = (count: number) => Diagram.mermaid(chainOf(states(count)))
  const notes = (source: string) => source.match(/^%%.*$/gm)
  afterEach(() => mermaid.initialize({ startOnLoad: false }))

  it("a flowchart with more than 5,000 edges contains a comment that explains Mermaid's `maxEdges` limit", async () => {
    mermaid.initialize({ startOnLoad: false, maxTextSize: 1_000_000 })
    const more = edges(5001)
    await expect(mermaid.parse(more)).rejects.toThrow(/5,?000/)
    await expect(mermaid.parse(edges(5000))).resolves.toBeTruthy()
    expect(notes(edges(5000))).toEqual([expect.stringContaining("maxTextSize")])
    expect(notes(more)).toContain(
      "%% 5001 edges: Mermaid refuses more than 5000, unless its page sets maxEdges (see initialize)"
    )
  })

  it("a flowchart longer than 50,000 characters contains a comment that explains Mermaid's `maxTextSize` limit", async () => {
    const long = Diagram.mermaid(chainOf(["First", "x".repeat(50_000)]))
    await expect(render(long)).rejects.toThrow("over the limit of 50000")
    expect(notes(long)).toEqual([
      expect.stringMatching(
        /^%% 150\d\d\d characters: Mermaid refuses more than 50000, unless its page sets maxTextSize/
      )
    ])
  })

  // An oversized flowchart contains a comment that warns about its size. That comment must parse too.
  it("Mermaid parses a flowchart that has too many edges once the `maxEdges` limit is raised", async () => {
    mermaid.initialize({ startOnLoad: false, maxEdges: 5001, maxTextSize: 1_000_000 })
    await expect(mermaid.parse(edges(5001))).resolves.toMatchObject({ diagramType: "flowchart-v2" })
  })
})
