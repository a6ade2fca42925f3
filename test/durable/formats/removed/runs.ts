/**
 * Leaves runs inside forms that were removed after 0.12.0, so it works only in a checkout of that release. There,
 * `sluice publish` also wrote `published.txt` from this module.
 */
import { Effect, Layer } from "effect"
import { Join } from "sluice"
import * as Durable from "sluice/durable"
import { untyped } from "../../../support/loose.ts"
import { service } from "../names/service.ts"
import { call, type Forms, situations, workflowsWith } from "./workflows.ts"

const forms: Forms = {
  rules: {
    quorum: call(Join, "quorum", 3),
    percentage: call(Join, "percentage", 0.7),
    partialResults: call(Join, "partialResults", 3),
    tolerate: call(Join, "tolerate", { failures: 1 }),
    settled: Reflect.get(Join, "settled"),
    partialTimeout: call(Join, "partialTimeout", "50 days")
  },
  briefRule: call(Join, "partialTimeout", "300 millis"),
  route: (definition, ...args) => call(definition, "route", ...args),
  pause: (definition, ...args) => call(definition, "pause", ...args),
  waitOptions: untyped([{ early: "drop" }]),
  signalOptions: {}
}

const { Order, Survey, trips, workers, workflows } = workflowsWith(forms)

export const { order, partialResults, partialTimeout, percentage, quorum, settled, survey, tolerate } = workflows

const startRuns = Effect.gen(function* () {
  service.isLeaving = true
  for (const [rule, Trip] of Object.entries(trips)) {
    for (const situation of situations) yield* Durable.start(Trip, situation, { id: `${rule}-${situation}` })
    yield* Effect.delay(Trip.signal(`${rule}-joined`, "Vote"), "200 millis")
  }
  for (const id of ["route", "pause", "wait"] as const) yield* Durable.start(Order, id, { id })
  yield* Durable.start(Survey, undefined, { id: "survey" })
  // A join parks only after it has waited for five seconds.
  yield* Effect.sleep("8 seconds")
})

export const leave = Effect.flatMap(Layer.build(workers), (services) => Effect.provide(startRuns, services))
