/** Tests how diagrams draw phases. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Diagram from "sluice/diagram"
import { expect, it } from "vitest"
import { drawChange } from "../../../src/observe/diagram/changeDiagram.ts"
import { Booking, makeBooking } from "../../core/phases/booking.ts"
import { Script } from "../timeline/Script.ts"
import { readMermaid, readSvg } from "./read.ts"

const { booking } = makeBooking()

it("nested phases are nested boxes, and what a phase's states share is drawn once", () => {
  expect(Diagram.mermaid(booking)).toMatchInlineSnapshot(`
    "---
    title: "Booking"
    ---
    flowchart TB
      to_Details((" ")):::start
      subgraph phase_Holding["Holding"]
        subgraph phase_Editing["Editing"]
          Details("Details<br/>wait: Submit")
          Review("Review<br/>wait: Extend, Pay")
          in_Editing("any state in Editing<br/>on Where"):::anyState
        end
        Charge("Charge ↺<br/>undo")
        in_Holding("any state in Holding<br/>on Release, on Where,<br/>after a computed time"):::anyState
      end
      Booked(["Booked"]):::exit
      Released(["Released<br/>↺ rolls back"]):::exit
      to_Details --> Details
      Details --> Review
      Review --> Review
      Review --> Charge
      Charge --> Booked
      Charge --> Released
      in_Holding -.-> Released
      classDef start fill:#888,stroke:#888
      classDef exit stroke-width:4px
      classDef anyState stroke-dasharray:4
    "
  `)
})

it("Graphviz draws a box for each phase", async () => {
  const { groups, overlaps } = readSvg(await Effect.runPromise(Diagram.svg(booking)))
  expect({ groups, overlaps }).toEqual({ groups: ["Holding", "Editing"], overlaps: [] })
})

class Overlap extends Workflow.define("Overlap")
  .state("A", Schema.Void, ["B"])
  .state("B", Schema.Void, ["C"])
  .state("C", Schema.Void, ["Done"])
  .exit("Done")
  .exit("Lost")
  .fallback(["Lost"])
  .phase("end", ["A", "B"], ["Lost"])
  .phase("Last", ["B", "C"], ["Done"])
  .start("A") {}

it("a phase that partly overlaps another has no box, and lists its states instead", () => {
  const chart = Diagram.mermaid(Overlap)
  expect(chart.match(/subgraph .*/g)).toEqual(['subgraph phase_end["end"]'])
  expect(readMermaid(chart).nodes.find(({ id }) => id === "in_Last")?.lines).toEqual([
    "any state in Last",
    "states: B, C"
  ])
})

it.each([
  [["A"], "Lost", "in_end Lost"],
  [["A", "B"], "Done", "in_Last Done"],
  [["A", "B", "C"], "Done", "C Done"],
  [["A", "B", "C"], "Lost", "any Lost"]
])("a run from %j to %s highlights only the edge that it took there", ([start, ...states], exit, edge) => {
  const run = states.reduce((script, state) => script.to(state), new Script("Overlap", "r").start(start!)).exit(exit)
  const { taken } = readMermaid(Diagram.mermaid(Overlap, { run: run.events }))
  expect(taken.filter(({ to }) => to === exit).map(({ from, to }) => `${from} ${to}`)).toEqual([edge])
})

it("the diagram of a change gives each member its phases' targets and handlers", () => {
  const { edges, nodes } = readMermaid(drawChange(Booking.graph, booking.graph, {}))
  expect(edges.filter(({ to }) => to === "Released").map(({ from }) => from)).toEqual(["Details", "Review", "Charge"])
  expect(nodes.find(({ id }) => id === "Details")?.lines.join()).toContain("Release")
})
