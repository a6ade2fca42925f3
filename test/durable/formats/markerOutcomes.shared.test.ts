/** Tests runs stored by 0.2.0 and 0.3.0 in every kind of journal. Each run's outcome depends on one stored marker. */
import { describe, expect, it } from "@effect/vitest"
import { Effect } from "effect"
import { hasSystem, local, system } from "../../support/shares.ts"
import { serverOfTests } from "../postgres.ts"
import { inFile, inServer, inStorage, type Stored, textOf } from "./copies.ts"
import { outcomes } from "./situations/outcomes.ts"
import { outcomeOf, situations } from "./situations/runs.ts"
import { startObject } from "./withObject.ts"

const stored: Stored = { name: "format-7-situations", written: "2026-12-28T23:33:08Z" }
const storedBy030: Stored = { name: "format-7-0.3.0-situations", written: "2026-12-29T10:17:15Z" }
const storedBy040: Stored = { name: "format-7-0.4.0-situations", written: "2026-12-30T01:02:04Z" }
const storedBy050: Stored = { name: "format-7-0.5.0-situations", written: "2026-12-30T10:46:00Z" }
const storedBy060: Stored = { name: "format-7-0.6.0-situations", written: "2026-12-31T12:45:42Z" }
const storedBy070: Stored = { name: "format-7-0.7.0-situations", written: "2027-01-01T07:52:07Z" }
const storedBy080: Stored = { name: "format-7-0.8.0-situations", written: "2027-01-01T21:36:55Z" }
const storedBy090: Stored = { name: "format-7-0.9.0-situations", written: "2027-01-02T12:17:17Z" }
const storedBy0100: Stored = { name: "format-7-0.10.0-situations", written: "2027-01-03T06:09:01Z" }
const storedBy0110: Stored = { name: "format-7-0.11.0-situations", written: "2027-01-04T06:39:25Z" }
const fixtures = [
  stored,
  storedBy030,
  storedBy040,
  storedBy050,
  storedBy060,
  storedBy070,
  storedBy080,
  storedBy090,
  storedBy0100,
  storedBy0110
]
const age = "25 days"

const expectOutcomes = Effect.gen(function* () {
  for (const { name } of situations) expect.soft(yield* outcomeOf(name), name).toEqual(outcomes[name])
})

// `npm test` runs only the newest fixture.
describe.each(hasSystem ? fixtures : [storedBy0110])(
  "runs from an earlier Sluice release (fixture: $name)",
  (stored) => {
    const share = stored === storedBy0110 ? local : system

    share.it.live(
      "in SQLite, the runs resume with the same requests, keys and outcomes as in the release that stored them",
      () => Effect.flatMap(inFile(stored, age), (copy) => Effect.provide(expectOutcomes, copy))
    )

    system.describe("in PostgreSQL", () => {
      const server = serverOfTests()
      it.live("the runs resume with the same outcomes as in the release that stored them", () =>
        Effect.flatMap(inServer(stored, age, server().url), (copy) => Effect.provide(expectOutcomes, copy))
      )
    })

    share.it.live(
      "in browser storage, the runs resume with the same requests, keys and outcomes as in the release that stored them",
      () => Effect.provide(expectOutcomes, inStorage(textOf(stored, age, "storage")))
    )

    system.it(
      "in a Durable Object, the runs resume with the same requests, keys and outcomes as in the release that stored them",
      async () => {
        await using object = await startObject()
        await object.call("query", textOf(stored, age, "object.sql"))
        for (const { name } of situations)
          expect.soft(await object.call("outcomeOf", name), name).toEqual(outcomes[name])
      }
    )
  }
)

local.it.live.each(situations)(
  "the stored run $name ends differently if its marker $mark is removed, which shows that the fixture covers the marker",
  ({ mark, name }) =>
    Effect.gen(function* () {
      const text = textOf(stored, age, "storage").replaceAll(mark, "/unknown")
      expect(yield* Effect.provide(outcomeOf(name), inStorage(text))).not.toEqual(outcomes[name])
    })
)
