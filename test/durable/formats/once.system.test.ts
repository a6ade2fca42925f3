import { expect, it } from "@effect/vitest"
import { Effect, Stream } from "effect"
import { SqlClient } from "effect/sql"
import * as Durable from "sluice/durable"
import { serverOfTests } from "../postgres.ts"
import { quietly } from "./continued.ts"
import { copiesFrom } from "./copies.ts"
import { buy, ids, Sale, workers } from "./once/runs.ts"

const server = serverOfTests()

it.live.each(copiesFrom("once", "25 days", server))(
  "a `once` that changed the store keeps its result, reply and events, and counts once (database: %s)",
  ([, copy]) =>
    Effect.gen(function* () {
      const continuing = Effect.gen(function* () {
        const sql = yield* SqlClient.SqlClient
        yield* Durable.retry(Sale, "blocked")
        expect(yield* buy).toBe("old receipt")
        for (const id of ids) {
          const { payload } = yield* Durable.wait(Sale, id)
          const { store } = yield* Durable.get(Sale, id)
          const receipts = new Set(
            JSON.stringify(yield* Stream.runCollect(Durable.stream(Sale, id))).match(/\w+ receipt/g)
          )
          expect([id, payload, store.total, [...receipts]]).toEqual([
            id,
            "old receipt",
            id === "tipped" ? 42 : 40,
            ["old receipt"]
          ])
        }
        expect((yield* sql`select run from sales order by run`.values).flat()).toEqual(ids)
      })
      yield* Effect.provide(Effect.provide(continuing, workers), yield* copy)
    }).pipe(Effect.scoped, quietly)
)
