/** Runs the tests of `undecodableSignals.ts` that need no server. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema, SchemaTransformation } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { memoryJournal } from "../../kinds.ts"
import { describeUndecodableSignals } from "./undecodableSignals.ts"

it.live("a client rejects a signal payload that its schema can encode but cannot decode again", () =>
  Effect.gen(function* () {
    const Halved = Schema.Int.pipe(
      Schema.decodeTo(Schema.Int, SchemaTransformation.transform({ decode: (n) => n / 2, encode: (n) => n }))
    )
    class Odd extends Workflow.durable("Odd", { timeout: Infinity })
      .signal("Add", Halved)
      .state("Open", Schema.Void, ["Open"])
      .start("Open") {}
    const journal = yield* yield* memoryJournal
    const live = Layer.provide(Durable.client(Odd), Layer.succeed(Durable.Journal, journal))
    const sending = Effect.andThen(
      Durable.start(Odd, undefined, { id: "o" }),
      Effect.exit(Durable.signal(Odd, "o", { signal: "Add", payload: 1 }))
    )
    expect(String(yield* Effect.provide(sending, live))).toContain("Expected an integer")
    expect(yield* journal.inbox([(yield* journal.find("Odd", "o"))!.key])).toEqual([])
  })
)

describeUndecodableSignals("memory", memoryJournal)
