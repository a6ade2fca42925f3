import { expect, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import * as Durable from "sluice/durable"
import { serverOfTests } from "../postgres.ts"
import { Sale, salesWith } from "./catches/runs.ts"
import { quietly } from "./continued.ts"
import { copiesFrom } from "./copies.ts"

const server = serverOfTests()

it.live.each(copiesFrom("catches", "25 days", server))(
  "a saved run finishes its refund and calls its catch, without charging again (database: %s)",
  ([, copy]) =>
    Effect.gen(function* () {
      const keys: Array<string> = []
      const sales = salesWith((key) => Effect.sync(() => void keys.push(key)))
      const outcome = yield* Effect.provide(Durable.wait(Sale, "s"), Layer.provide(sales, yield* copy))
      expect([outcome, keys]).toEqual([
        { _tag: "Unpaid", payload: "no answer" },
        [expect.stringMatching(/\/0\/refund$/)]
      ])
    }).pipe(Effect.scoped, quietly)
)
