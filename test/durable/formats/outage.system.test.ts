import { expect, it } from "@effect/vitest"
import { Effect } from "effect"
import * as Durable from "sluice/durable"
import { serverOfTests } from "../postgres.ts"
import { quietly } from "./continued.ts"
import { copiesFrom } from "./copies.ts"
import { Batch, Notice, Parcel, workersWith } from "./outage/runs.ts"

const server = serverOfTests()

it.live.each(copiesFrom("outage", "25 days", server))(
  "runs saved in an outage keep their keys, a parked split its attempts, and a catch its child's failure (database: %s)",
  ([, copy, , format]) =>
    Effect.gen(function* () {
      const requests: Array<string> = []
      const workers = workersWith((what, key) =>
        Effect.suspend(() => {
          requests.push(`${what}: ${key}`)
          return what === "book" ? Effect.fail("down" as const) : Effect.void
        })
      )
      const continuing = Effect.gen(function* () {
        const saved = yield* (yield* Durable.Journal).list({}, undefined, 10)
        const { b, n, p, q } = Object.fromEntries(saved.map(({ id, origin }) => [id, origin]))
        const outcomes = yield* Effect.provide(
          Effect.all([
            Durable.wait(Parcel, "p"),
            Durable.wait(Parcel, "q"),
            Durable.wait(Notice, "n"),
            Durable.wait(Batch, "b")
          ]),
          workers
        )
        expect(outcomes.map(({ _tag }) => _tag)).toEqual(["Unbooked", "Unbooked", "Sent", "Billed"])
        expect(requests.toSorted()).toEqual([
          `book: ${p}/0/1.carrier`,
          `book: ${q}/0/1.carrier`,
          `remind: ${b}/0/1.ada${format < 8 ? "" : "/catch"}`,
          `send: ${n}/0`
        ])
      })
      yield* Effect.provide(continuing, yield* copy)
    }).pipe(Effect.scoped, quietly)
)
