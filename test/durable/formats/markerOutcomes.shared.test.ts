/** Tests runs stored by 0.2.0 and later releases in every kind of journal. Each run's outcome depends on one stored marker. */
import { describe, expect, it } from "@effect/vitest"
import { Effect } from "effect"
import { hasSystem, local, system } from "../../support/shares.ts"
import { serverOfTests } from "../postgres.ts"
import { inFile, inServer, inStorage, textOf } from "./copies.ts"
import { formatOf, type Stored, savedAs, savedFrom } from "./manifest.ts"
import { outcomes } from "./situations/outcomes.ts"
import { outcomeOf, situations } from "./situations/runs.ts"
import { startObject } from "./withObject.ts"

const fixtures = savedFrom("situations")
const newest = [fixtures.findLast((stored) => formatOf(stored) === 7)!, fixtures.at(-1)!]
const age = "25 days"

const situationsIn = (stored: Stored) => situations.filter(({ leave }) => formatOf(stored) < 8 || leave !== undefined)

// `npm test` runs only the newest fixture, and the last one that has every situation.
describe.each(hasSystem ? fixtures : newest)("runs from an earlier Sluice release (fixture: $name)", (stored) => {
  const share = newest.includes(stored) ? local : system
  const expectOutcomes = Effect.gen(function* () {
    for (const { name } of situationsIn(stored)) expect.soft(yield* outcomeOf(name), name).toEqual(outcomes[name])
  })

  share.it.live("in SQLite, the runs resume with the expected requests, keys and outcomes", () =>
    Effect.flatMap(inFile(stored, age), (copy) => Effect.provide(expectOutcomes, copy))
  )

  system.describe("in PostgreSQL", () => {
    const server = serverOfTests()
    it.live("the runs resume with the expected requests, keys and outcomes", () =>
      Effect.flatMap(inServer(stored, age, server().url), (copy) => Effect.provide(expectOutcomes, copy))
    )
  })

  share.it.live("in browser storage, the runs resume with the expected requests, keys and outcomes", () =>
    Effect.provide(expectOutcomes, inStorage(textOf(stored, age, "storage")))
  )

  system.it("in a Durable Object, the runs resume with the expected requests, keys and outcomes", async () => {
    await using object = await startObject()
    await object.call("query", textOf(stored, age, "object.sql"))
    for (const { name } of situationsIn(stored))
      expect.soft(await object.call("outcomeOf", name), name).toEqual(outcomes[name])
  })
})

local.it.live.each(situations.flatMap(({ mark, name }) => (mark === undefined ? [] : { mark, name })))(
  "the stored run $name ends differently if its marker $mark is removed, which shows that the fixture covers the marker",
  ({ mark, name }) =>
    Effect.gen(function* () {
      const text = textOf(savedAs("format-7-situations"), age, "storage").replaceAll(mark, "/unknown")
      expect(yield* Effect.provide(outcomeOf(name), inStorage(text))).not.toEqual(outcomes[name])
    })
)
