import { expect, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import * as Durable from "sluice/durable"
import { serverOfTests } from "../postgres.ts"
import { quietly } from "./continued.ts"
import { copiesFrom } from "./copies.ts"
import { Sale, salesWith } from "./late/runs.ts"

const server = serverOfTests()

it.live.each(copiesFrom("late", "25 days", server))(
  "a saved run that times out refunds the charge that a shutdown left pending, and keeps it in `toUndo` (database: %s)",
  ([, copy]) =>
    Effect.gen(function* () {
      const keys: Array<string> = []
      const sales = salesWith(async (key) => keys.push(key))
      const ended = Effect.andThen(Effect.exit(Durable.wait(Sale, "s")), Durable.toUndo(Sale, "s"))
      const toUndo = yield* Effect.provide(ended, Layer.provide(sales, yield* copy))
      expect(keys).toEqual([expect.stringMatching(/\/0\/refund$/)])
      expect(toUndo).toMatchObject([{ state: "Charge" }])
    }).pipe(Effect.scoped, quietly)
)
