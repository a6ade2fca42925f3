/**
 * `storageProblems` reports everything in a workflow that a journal could not store, including branch results without a
 * schema.
 */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import { storageProblems } from "../../../src/durable/versions/storageProblems.ts"

class Trip extends Workflow.define("Trip")
  .state("Book", Schema.String, ["Pack"])
  .state("Pack", Schema.Array(Schema.String), ["Done"])
  .exit("Done", Schema.Number)
  .start("Book") {}

const rooms = Trip.split("Book", { hotel: () => "h-1", flight: () => 7 }).undo({
  hotel: () => Effect.void,
  flight: () => Effect.void
})
const bags = Trip.forEach(
  "Pack",
  ({ payload }) => payload,
  ({ item }) => item.length
).undo(() => Effect.void)

describe("checking a workflow for storage problems", () => {
  it("`storageProblems` reports each payload, signal, store key and failure that lacks a schema", () => {
    class Upload extends Workflow.define("Upload")
      .store({ seen: Workflow.type<Date>(), count: Schema.Number }, { seen: new Date(0) })
      .signal("More", Workflow.type<Blob>())
      .failure(Workflow.type<Error>())
      .state("Send", Workflow.type<Blob>(), ["Done"])
      .exit("Done", Schema.Void)
      .start("Send") {}
    expect(storageProblems(Upload.graph)).toEqual([
      "'Send' has a payload without a schema: replace `Workflow.type` by one, so that durable runs can store it",
      "the signal 'More' has a payload without a schema: replace `Workflow.type` by one, so that durable runs can store it",
      "store key 'seen' has a value without a schema: replace `Workflow.type` by one, so that durable runs can store it",
      "the workflow has a failure without a schema: replace `Workflow.type` by one, so that durable runs can store it"
    ])
  })

  it("`storageProblems` lists branches that have a compensation but no `.journal` schema", () => {
    const forgetful = Trip.implement({
      Book: rooms.journal({ hotel: Schema.String }).join(Join.all, ({ results, to }) => to.Pack([results.hotel])),
      Pack: bags.join(Join.all, ({ to }) => to.Done(1))
    })
    expect(storageProblems(forgetful.graph)).toEqual([
      "state 'Book' compensates 'flight', but does not store it: add `.journal({ flight: schema })`",
      "state 'Pack' compensates its items, but does not store them: add `.journal(schema)`"
    ])
  })

  // The schemas are passed to the `.journal` method of a `split` or a `forEach`.
  it("`storageProblems` finds branch results that have no valid schema", () => {
    // The cast imitates untyped JavaScript.
    const notSchemas = { hotel: Workflow.type<string>(), flight: Workflow.type<number>() } as never
    const untyped = Trip.implement({
      Book: rooms.journal(notSchemas).join(Join.all, ({ to }) => to.Pack([])),
      Pack: bags.journal(Workflow.type<number>() as never).join(Join.all, ({ to }) => to.Done(1))
    })
    expect(storageProblems(untyped.graph)).toEqual([
      "state 'Book': `.journal` has no schema for branch 'hotel': add one",
      "state 'Book': `.journal` has no schema for branch 'flight': add one",
      "state 'Pack': `.journal` has no schema for its items: add one"
    ])
  })

  it.effect("`storageProblems` finds nothing if every branch result has a schema", () =>
    Effect.gen(function* () {
      const trip = Trip.implement({
        Book: rooms
          .journal({ hotel: Schema.String })
          .journal({ flight: Schema.Number })
          .join(Join.all, ({ results, to }) => to.Pack([results.hotel, `${results.flight}`])),
        Pack: bags
          .journal(Schema.Number)
          .join(Join.all, ({ results, to }) => to.Done(results.reduce((sum, length) => sum + length)))
      })
      expect(storageProblems(trip.graph)).toEqual([])
      expect(yield* trip.run("Rome")).toEqual({ _tag: "Done", payload: 4 })
    })
  )
})
