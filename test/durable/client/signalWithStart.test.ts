import { describe, expect, it } from "@effect/vitest"
import { Cause, Effect, Layer } from "effect"
import * as Durable from "sluice/durable"
import { make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { memoryJournal, sqliteJournal } from "../kinds.ts"
import { say, Talk, testStarts } from "./talk.ts"

describe("sending a signal with the `start` option (memory journal)", () => testStarts(memoryJournal))
describe("sending a signal with the `start` option (SQLite journal)", () => testStarts(sqliteJournal))

it.effect("`Durable.signal` with the `start` option creates no run if it rejects the call as invalid", () =>
  Effect.gen(function* () {
    const journal = make()
    const refusal = (sending: ReturnType<typeof say>) =>
      Effect.map(Effect.flip(Effect.sandbox(sending)), Cause.pretty).pipe(
        Effect.provide(Layer.provide(Durable.client(Talk), Layer.succeed(Durable.Journal, journal)))
      )
    const send = (signal: "Say" | "Knock", input: string) =>
      Durable.signal(Talk, "t", { signal, payload: 1, start: { input } })
    expect(yield* refusal(send("Knock", ""))).toContain("a new run would drop this signal")
    expect(yield* refusal(send("Say", "x".repeat(2 ** 21)))).toContain("PayloadTooLarge")
    expect(yield* refusal(say(1, ""))).toContain("cannot be part of a URL")
    expect(yield* journal.list({}, undefined, 1)).toEqual([])
  })
)
