import { expect, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import * as Durable from "sluice/durable"
import { serverOfTests } from "../postgres.ts"
import { Sale, salesWith } from "./activities/runs.ts"
import { quietly } from "./continued.ts"
import { inFile, inServer } from "./copies.ts"

const stored = { name: "format-7-0.6.0-activities", written: "2026-12-31T12:46:06Z" }
const storedBy070 = { name: "format-7-0.7.0-activities", written: "2027-01-01T07:50:02Z" }
const storedBy080 = { name: "format-7-0.8.0-activities", written: "2027-01-01T21:35:33Z" }
const storedBy090 = { name: "format-7-0.9.0-activities", written: "2027-01-02T12:14:56Z" }
const storedBy0100 = { name: "format-7-0.10.0-activities", written: "2027-01-03T06:05:40Z" }
const storedBy0110 = { name: "format-7-0.11.0-activities", written: "2027-01-04T06:37:02Z" }
const server = serverOfTests()

it.live.each([
  ["SQLite", "s/w7qq19cc", inFile(stored, "25 days")],
  ["PostgreSQL", "s/fce2fdig", Effect.suspend(() => inServer(stored, "25 days", server().url))],
  ["SQLite, from 0.7.0", "s/zqsq1ssp", inFile(storedBy070, "25 days")],
  ["PostgreSQL, from 0.7.0", "s/ev6s868k", Effect.suspend(() => inServer(storedBy070, "25 days", server().url))],
  ["SQLite, from 0.8.0", "s/buf2dfd6", inFile(storedBy080, "25 days")],
  ["PostgreSQL, from 0.8.0", "s/g9c6uq4s", Effect.suspend(() => inServer(storedBy080, "25 days", server().url))],
  ["SQLite, from 0.9.0", "s/nq7u1ckd", inFile(storedBy090, "25 days")],
  ["PostgreSQL, from 0.9.0", "s/u47l9qzn", Effect.suspend(() => inServer(storedBy090, "25 days", server().url))],
  ["SQLite, from 0.10.0", "s/hqjhgokk", inFile(storedBy0100, "25 days")],
  ["PostgreSQL, from 0.10.0", "s/vx9q3x48", Effect.suspend(() => inServer(storedBy0100, "25 days", server().url))],
  ["SQLite, from 0.11.0", "s/p2nvi60x", inFile(storedBy0110, "25 days")],
  ["PostgreSQL, from 0.11.0", "s/iydofvs7", Effect.suspend(() => inServer(storedBy0110, "25 days", server().url))]
] as const)(
  "a saved run repeats only its item's catch, and then undoes its activity, with unchanged keys (database: %s)",
  ([, origin, copy]) =>
    Effect.gen(function* () {
      const requests: Array<string> = []
      const sales = salesWith((what, key) => Effect.sync(() => String(requests.push(`${what}: ${key}`))))
      const outcome = yield* Effect.provide(Durable.wait(Sale, "s"), Layer.provide(sales, yield* copy))
      expect(outcome._tag).toBe("Unpaid")
      expect(requests).toEqual([`voucher for no answer: ${origin}/1/1.card.2`, `release lamp: ${origin}/0/1.item`])
    }).pipe(Effect.scoped, quietly)
)
