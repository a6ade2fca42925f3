import { expect, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import * as Durable from "sluice/durable"
import { serverOfTests } from "../postgres.ts"
import { quietly } from "./continued.ts"
import { copiesFrom } from "./copies.ts"
import { service } from "./names/service.ts"
import { Sale, sales, states } from "./reasons/runs.ts"

const server = serverOfTests()

it.live.each(copiesFrom("reasons", "25 days", server))(
  "saved runs that were killed after a decision keep it, and finish their refunds (database: %s)",
  ([, copy]) =>
    Effect.gen(function* () {
      // Test files share this module, and an earlier one may have left the service hanging.
      service.isLeaving = false
      service.down.clear()
      service.requests = []
      const waiting = Effect.forEach(states, (id) => Durable.wait(Sale, id))
      const outcomes = yield* Effect.provide(waiting, Layer.provide(sales, yield* copy))
      expect(outcomes.map(({ payload }) => payload)).toEqual(["refused", "b", "cancelled", "b"])
      expect(service.requests.map((request) => request.replace(/\/\S*| of .*/g, "")).sort()).toEqual([
        "Cancelled refund",
        "Caught refund",
        "Late charge b",
        "Late refund",
        "Raced refund"
      ])
    }).pipe(Effect.scoped, quietly)
)
