import { readFileSync } from "node:fs"
import { expect, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import * as Durable from "sluice/durable"
import { serverOfTests } from "../postgres.ts"
import { Sale, salesWith } from "./activities/runs.ts"
import { quietly } from "./continued.ts"
import { copiesFrom } from "./copies.ts"

const server = serverOfTests()

it.live.each(copiesFrom("activities", "25 days", server))(
  "a saved run repeats only its item's catch, and then undoes its activity, with unchanged keys (database: %s)",
  ([, copy, file, format]) =>
    Effect.gen(function* () {
      // The origin is random. It is taken from the file's bytes, so that the expected keys do not depend on the code under test.
      const [origin] = readFileSync(file, "latin1").match(/s\/[0-9a-z]{8}/)!
      const requests: Array<string> = []
      const sales = salesWith((what, key) => Effect.sync(() => String(requests.push(`${what}: ${key}`))))
      const outcome = yield* Effect.provide(Durable.wait(Sale, "s"), Layer.provide(sales, yield* copy))
      expect(outcome._tag).toBe("Unpaid")
      const catchKey = format < 8 ? "1/1.card.2" : "1/1.card/catch"
      expect(requests).toEqual([`voucher for no answer: ${origin}/${catchKey}`, `release lamp: ${origin}/0/1.item`])
    }).pipe(Effect.scoped, quietly)
)
