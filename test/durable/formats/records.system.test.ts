/** Tests runs stored by 0.13.0 and later releases in every kind of journal. Each run's outcome depends on a record of format 8. */
import { describe, expect, it } from "@effect/vitest"
import { Array, Effect } from "effect"
import { serverOfTests } from "../postgres.ts"
import { inFile, inServer, inStorage, textOf } from "./copies.ts"
import { savedAs, savedFrom } from "./manifest.ts"
import { outcomes } from "./records/outcomes.ts"
import { outcomeOf, situations } from "./records/runs.ts"
import { startObject } from "./withObject.ts"

const server = serverOfTests()

/** After this time, the default retention of 30 days is over, and no grace period of 50 days is. */
const age = "40 days"

describe.each(savedFrom("records"))("runs with the records of format 8 (fixture: $name)", (stored) => {
  it.live.each([
    ["SQLite", inFile(stored, age)],
    ["PostgreSQL", Effect.suspend(() => inServer(stored, age, server().url))],
    ["browser storage", Effect.sync(() => inStorage(textOf(stored, age, "storage")))]
  ] as const)("in %s, the runs resume with the expected requests, keys and outcomes", ([, copy]) =>
    Effect.gen(function* () {
      const expectOutcomes = Effect.gen(function* () {
        for (const { name } of situations) expect.soft(yield* outcomeOf(name), name).toEqual(outcomes[name])
      })
      yield* Effect.provide(expectOutcomes, yield* copy)
    })
  )

  it("in a Durable Object, the runs resume with the expected requests, keys and outcomes", async () => {
    await using object = await startObject()
    // An object limits the length of a query.
    const statements = textOf(stored, age, "object.sql").split(/(?<=;\n)(?=insert into)/)
    for (const chunk of Array.chunksOf(statements, 50)) await object.call("query", chunk.join(""))
    for (const { name } of situations)
      expect.soft(await object.call("outcomeOfRecord", name), name).toEqual(outcomes[name])
  })

  it.live.each(["Aborted", "Crashed"])("the run %s is refunded once its grace period is over", (name) =>
    Effect.gen(function* () {
      const outcome = yield* Effect.provide(outcomeOf(name), yield* inFile(stored, "51 days"))
      expect(outcome).toEqual(["~/1/refund refund of ~/1", `${name} is cancelled at Pack`])
    })
  )
})

it.live.each(situations)(
  "the stored run $name ends differently if $mark is renamed, which shows that the fixture covers that record",
  ({ mark, name }) =>
    Effect.gen(function* () {
      const text = textOf(savedAs("format-8-0.13.0-records"), age, "storage").replaceAll(mark!, "/unknown")
      expect(yield* Effect.provide(outcomeOf(name), inStorage(text))).not.toEqual(outcomes[name])
    })
)
