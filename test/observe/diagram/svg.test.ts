/** An SVG diagram shows every state and edge once, and no nodes overlap. */
import { describe, expect, it } from "@effect/vitest"
import { Effect } from "effect"
import * as Diagram from "sluice/diagram"
import type { DiagramOptions, Drawable } from "sluice/types"
import { adExchange } from "../../../examples/ad-exchange/handlers.ts"
import { Flight } from "../../support/travel-booking/flight.ts"
import { Hotel } from "../../support/travel-booking/hotel.ts"
import { trip } from "../../support/travel-booking/trip.ts"
import { chain, countdown, diamond, everything, Inner, middle, outer, sixty } from "./graphs.ts"
import { contentsOf, decodeId, readSvg } from "./read.ts"

const draw = (drawable: Drawable, options?: DiagramOptions) => Effect.map(Diagram.svg(drawable, options), readSvg)

const placesIn = ({ nodes }: ReturnType<typeof readSvg>) =>
  nodes.map(({ id }) => id).filter((id) => !/(^|\/)~(to|any)/.test(id))

const transitionsIn = ({ edges }: ReturnType<typeof readSvg>) =>
  edges.map(({ title }) => title).filter((title) => !/(^|\/)~(to|any)/.test(title))

const graphs = { chain, diamond, "ad exchange": adExchange, "sixty states": sixty(), everything } as const

describe.each(["down", "right"] as const)("SVG diagrams with direction '%s'", (direction) => {
  it.effect.each(Object.entries(graphs))(
    "the diagram shows each state and edge once, and no nodes overlap (workflow: %s)",
    ([, drawable]) =>
      Effect.gen(function* () {
        const diagram = yield* draw(drawable, { direction })
        const { edges, places } = contentsOf(drawable)
        expect(placesIn(diagram).toSorted()).toEqual(places.toSorted())
        expect(transitionsIn(diagram).toSorted()).toEqual(edges.toSorted())
        expect(diagram.edges.filter(({ drawn }) => !drawn)).toEqual([])
        expect(diagram.overlaps).toEqual([])
      })
  )

  it.effect("a workflow's two child workflows are drawn as groups, with all their states and edges", () =>
    Effect.gen(function* () {
      const diagram = yield* draw(trip, { direction, callees: [Hotel, Flight] })
      const contents = [contentsOf(trip), contentsOf(Flight, "BookFlight/"), contentsOf(Hotel, "BookHotel/")]
      expect(placesIn(diagram).toSorted()).toEqual(contents.flatMap(({ places }) => places).toSorted())
      expect(transitionsIn(diagram).toSorted()).toEqual(
        [
          ...contents.flatMap(({ edges }) => edges),
          "BookFlight->BookFlight/Hold",
          "BookHotel->BookHotel/Room"
        ].toSorted()
      )
      expect(diagram.groups).toEqual(["Flight", "Hotel"])
      expect(diagram.overlaps).toEqual([])
    })
  )
})

describe("SVG diagrams", () => {
  it.effect("a workflow that can start in either of two states gets a start marker on each of them", () =>
    Effect.gen(function* () {
      const { edges } = yield* draw(sixty())
      expect(edges.map(({ title }) => title).filter((title) => title.startsWith("~to"))).toEqual([
        "~to Step 0->Step 0",
        "~to Step 30->Step 30"
      ])
    })
  )

  it.effect("a single dashed edge is drawn when many states share the same error transition", () =>
    Effect.gen(function* () {
      const { edges } = yield* draw(sixty())
      expect(edges.filter(({ dashed }) => dashed).map(({ title }) => title)).toEqual(["~any->Failed"])
    })
  )

  it.effect("the diagram stays narrow when many states lead to the same terminal state", () =>
    Effect.gen(function* () {
      const [, width] = /<svg width="(\d+)pt"/.exec(yield* Diagram.svg(sixty()))!
      expect(Number(width)).toBeLessThan(600)
    })
  )

  it.effect("a node lists its state's policies and marks its compensation", () =>
    Effect.gen(function* () {
      const { nodes } = yield* draw(everything)
      expect(nodes.find(({ id }) => id === "Book")!.lines).toEqual(["Book ↺", "retry, guard, undo"])
    })
  )

  it.effect("a child workflow is drawn separately, with its own children, for each state that calls it", () =>
    Effect.gen(function* () {
      const diagram = yield* draw(outer, { callees: [middle, Inner] })
      const called = (path: string) => ["Call", "Done", "Call/Work", "Call/Done", "Call/Failed"].map((id) => path + id)
      expect(placesIn(diagram).toSorted()).toEqual(
        ["Call", "Again", "Done", ...called("Call/"), ...called("Again/")].toSorted()
      )
      expect(diagram.groups.toSorted()).toEqual(["Inner", "Inner", "Middle", "Middle"])
      expect(diagram.edges.filter(({ dashed }) => dashed).map(({ title }) => title)).toEqual(
        expect.arrayContaining(["Call/Call/~any->Call/Call/Failed", "Again/Call/~any->Again/Call/Failed"])
      )
      expect(diagram.overlaps).toEqual([])
    })
  )

  it.effect("a workflow that calls itself is drawn only once", () =>
    Effect.gen(function* () {
      const diagram = yield* draw(countdown, { callees: [countdown] })
      expect(placesIn(diagram)).toEqual(["Check", "Again", "Done"])
    })
  )

  it.effect("a state named 'BookFlight/Hold' is not confused with the state 'Hold' of a child workflow", () =>
    Effect.gen(function* () {
      const nested = {
        graph: { ...trip.graph, places: [...trip.graph.places, place("BookFlight/Hold"), place("~any")] }
      }
      const diagram = yield* draw(nested, { callees: [Flight] })
      expect(diagram.nodes.map(({ id }) => id).filter((id) => decodeId(id) === "BookFlight/Hold")).toHaveLength(2)
      expect(diagram.overlaps).toEqual([])
    })
  )
})

const place = (name: string) => ({ ...trip.graph.places[0]!, kind: "exit" as const, name, targets: [] })
