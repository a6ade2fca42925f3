/** Runs of 0.2.0 and 0.3.0 in every kind of journal, each with an outcome that depends on one mark. */
import { describe, expect, it } from "@effect/vitest"
import { Effect } from "effect"
import { local, system } from "../../support/shares.ts"
import { serverOfTests } from "../postgres.ts"
import { inFile, inServer, inStorage, type Stored, textOf } from "./copies.ts"
import { outcomes } from "./situations/outcomes.ts"
import { outcomeOf, situations } from "./situations/runs.ts"
import { startObject } from "./withObject.ts"

const stored: Stored = { name: "format-7-situations", written: "2026-12-28T23:33:08Z" }
const storedBy030: Stored = { name: "format-7-0.3.0-situations", written: "2026-12-29T10:17:15Z" }
const age = "25 days"

const expectOutcomes = Effect.gen(function* () {
  for (const { name } of situations) expect.soft(yield* outcomeOf(name), name).toEqual(outcomes[name])
})

describe.each([stored, storedBy030])(
  "the runs of $name repeat their release's requests, keys and outcomes",
  (stored) => {
    local.it.live("in a file", () =>
      Effect.flatMap(inFile(stored, age), (copy) => Effect.provide(expectOutcomes, copy))
    )

    system.describe("in a server", () => {
      const server = serverOfTests()
      it.live("of PostgreSQL", () =>
        Effect.flatMap(inServer(stored, age, server().url), (copy) => Effect.provide(expectOutcomes, copy))
      )
    })

    local.it.live("in browser storage", () => Effect.provide(expectOutcomes, inStorage(textOf(stored, age, "storage"))))

    system.it("in a Durable Object", async () => {
      await using object = await startObject()
      await object.call("query", textOf(stored, age, "object.sql"))
      for (const { name } of situations) expect.soft(await object.call("outcomeOf", name), name).toEqual(outcomes[name])
    })
  }
)

local.it.live.each(situations)("$name has another outcome without the mark $mark", ({ mark, name }) =>
  Effect.gen(function* () {
    const text = textOf(stored, age, "storage").replaceAll(mark, "/unknown")
    expect(yield* Effect.provide(outcomeOf(name), inStorage(text))).not.toEqual(outcomes[name])
  })
)
