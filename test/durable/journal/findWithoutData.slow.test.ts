import { expect, it } from "@effect/vitest"
import { Array, Context, Effect, Layer } from "effect"
import * as SqliteJournal from "sluice/durable/sqlite"
import { findWithoutData } from "../../../src/durable/journal/findWithoutData.ts"
import { Journal } from "../../../src/durable/journal/Journal.ts"
import { newFile } from "../files.ts"
import { newRun } from "./journal.ts"

it.live("a page can have more runs than a function can take arguments", () =>
  Effect.gen(function* () {
    const journal = Context.get(yield* Layer.build(SqliteJournal.layer({ filename: yield* newFile })), Journal)
    yield* journal.own(() => {})
    yield* journal.create(newRun("a"))
    // Repeating one run fills the page as well as the children of a wide `forEach` would, and is much quicker.
    const lookups = Array.replicate({ workflow: "Order", id: "a" }, 150_000)

    const keys = yield* findWithoutData(journal, lookups, ({ key }) => key)

    expect(keys.length).toBe(lookups.length)
  })
)
