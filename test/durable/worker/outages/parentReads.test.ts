/** A parent's row grows with its items, so the children that park on a full worker must share their reads of it. */

import { expect, it } from "@effect/vitest"
import { Array, Effect, Layer } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot } from "../../../support/business.ts"
import { forms, Parcel, playWithCarriers, Shipment, send, workerOf } from "./parcels.ts"

it.live("fifty children that park within a second share the reads of a parent in another process", () =>
  playWithCarriers(function* ({ carriers }) {
    const journal = yield* Durable.Journal
    let reads = 0
    // Workers know each other's runs only if they have the same journal object.
    const ofChildren = Layer.succeed(Durable.Journal, {
      ...journal,
      list: (...query) =>
        Effect.map(journal.list(...query), (runs) => {
          reads += runs.filter(({ workflow }) => workflow === "Shipment").length
          return runs
        })
    })
    const Book = Shipment.forEach(
      "Book",
      () => Array.range(1, 50),
      Workflow.call(Parcel, () => "down"),
      { concurrency: 50 }
    ).join(Join.all, send)
    yield* boot(workerOf(Book, undefined, Shipment))
    yield* Durable.start(Shipment, "")
    yield* Effect.delay(boot(Layer.provide(workerOf(forms["an activity"](carriers), 1), ofChildren)), "10 seconds")
    const children = yield* Effect.delay(Durable.list(Parcel), "1 minute")
    expect(children.map(({ status }) => status)).toEqual(Array.replicate("waiting", 50))
    expect(reads).toBeGreaterThan(0)
    expect(reads).toBeLessThan(10)
  })
)
