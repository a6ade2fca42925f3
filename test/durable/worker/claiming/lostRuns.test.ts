/** A process loses all its runs together, and an operator must learn of each one. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import * as Durable from "sluice/durable"
import { boot, connectTo, Order, orderOf, play } from "../../../support/business.ts"

it.live("every run that is taken from a process has its own warning", () =>
  play(function* ({ bank, memory, warnings }) {
    const journal = connectTo(memory)
    const commit: Durable.Journal["commit"] = (change) =>
      change.next === undefined ? journal.commit(change) : Effect.succeed("Lost")
    for (const id of ["a", "b"]) yield* Durable.start(Order, id, { id })
    yield* boot(Layer.provide(Durable.layer(orderOf(bank)), Layer.succeed(Durable.Journal, { ...journal, commit })))
    yield* Effect.sleep(1000)
    const taken = warnings.flatMap((warning) => /^Run '(.)' .* was taken from this process/.exec(warning)?.[1] ?? [])
    expect(new Set(taken)).toEqual(new Set(["a", "b"]))
  })
)
