import { expect, it } from "@effect/vitest"
import { Effect } from "effect"
import * as Durable from "sluice/durable"
import { serverOfTests } from "../postgres.ts"
import { quietly } from "./continued.ts"
import { inFile, inServer } from "./copies.ts"
import { Batch, Notice, Parcel, workersWith } from "./outage/runs.ts"

const stored = { name: "format-7-0.7.0-outage", written: "2027-01-01T07:39:52Z" }
const storedBy080 = { name: "format-7-0.8.0-outage", written: "2027-01-01T21:37:33Z" }
const storedBy090 = { name: "format-7-0.9.0-outage", written: "2027-01-02T12:16:55Z" }
const storedBy0100 = { name: "format-7-0.10.0-outage", written: "2027-01-03T06:08:16Z" }
const storedBy0110 = { name: "format-7-0.11.0-outage", written: "2027-01-04T06:38:50Z" }
const server = serverOfTests()

it.live.each([
  ["SQLite", inFile(stored, "25 days")],
  ["PostgreSQL", Effect.suspend(() => inServer(stored, "25 days", server().url))],
  ["SQLite, from 0.8.0", inFile(storedBy080, "25 days")],
  ["PostgreSQL, from 0.8.0", Effect.suspend(() => inServer(storedBy080, "25 days", server().url))],
  ["SQLite, from 0.9.0", inFile(storedBy090, "25 days")],
  ["PostgreSQL, from 0.9.0", Effect.suspend(() => inServer(storedBy090, "25 days", server().url))],
  ["SQLite, from 0.10.0", inFile(storedBy0100, "25 days")],
  ["PostgreSQL, from 0.10.0", Effect.suspend(() => inServer(storedBy0100, "25 days", server().url))],
  ["SQLite, from 0.11.0", inFile(storedBy0110, "25 days")],
  ["PostgreSQL, from 0.11.0", Effect.suspend(() => inServer(storedBy0110, "25 days", server().url))]
] as const)(
  "runs saved in an outage keep their keys, a parked split its attempts, and a catch its child's failure (database: %s)",
  ([, copy]) =>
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
          `remind: ${b}/0/1.ada`,
          `send: ${n}/0`
        ])
      })
      yield* Effect.provide(continuing, yield* copy)
    }).pipe(Effect.scoped, quietly)
)
