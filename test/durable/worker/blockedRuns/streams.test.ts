/** Reading a run's stream with `unlessBlocked` while the run waits for a child that becomes blocked. */
import { expect, it } from "@effect/vitest"
import { Clock, Effect, Layer, Logger, Schema, Stream } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { MemoryDatabase, make } from "../../../../src/durable/backends/memory/MemoryJournal.ts"
import { passing } from "../../../support/processes.ts"

class Search extends Workflow.durable("Search", { timeout: Infinity })
  .failure(Schema.String)
  .state("Ask", Schema.Void, ["Found"])
  .exit("Found")
  .start("Ask") {}

class Chat extends Workflow.durable("Chat", { timeout: Infinity })
  .failure(Schema.Unknown)
  .event("Token", Schema.String, { keep: "all" })
  .state("Greet", Schema.Void, ["LookUp"])
  .state("LookUp", Schema.Void, ["Done"])
  .exit("Done")
  .start("Greet") {}

const search = Search.implement({
  Ask: ({ to }) => Effect.as(Effect.delay(Effect.fail("the index is down"), "20 seconds"), to.Found())
})
const chat = Chat.implement({
  Greet: ({ emit, to }) => Effect.as(emit.Token("Let me see"), to.LookUp()),
  LookUp: Workflow.call(Search, () => undefined, { Found: ({ to }) => to.Done() })
})

const chatOnJournal = <A>(journal: Durable.Journal, scenario: Effect.Effect<A, unknown, Chat>) =>
  Effect.andThen(Durable.start(Chat, undefined, { id: "c" }), scenario).pipe(
    Effect.provide(Layer.provide(Durable.layer(chat), Durable.layer(search))),
    Effect.provide([Layer.succeed(Durable.Journal, journal), Logger.layer([])]),
    passing
  )

it.live(
  "reading a parent's output stream with the `unlessBlocked` option fails promptly if the parent's child is blocked",
  () => {
    const read = Effect.gen(function* () {
      const tags: Array<string> = []
      const entries = Durable.stream(Chat, "c", { unlessBlocked: true })
      const error = yield* Effect.flip(Stream.runForEach(entries, ({ _tag }) => Effect.sync(() => tags.push(_tag))))
      expect(tags).toEqual(["Emitted", "Kept"])
      expect(error.message).toContain("of workflow 'Search' is blocked: state 'Ask' has failed: the index is down")
      expect(yield* Clock.currentTimeMillis).toBeLessThan(25_000)
    })
    return chatOnJournal(make(new MemoryDatabase()), Effect.replicateEffect(read, 10, { concurrency: "unbounded" }))
  }
)

it.live("by default, a parent's output stream stays open while the parent's child workflow is blocked", () =>
  chatOnJournal(
    make(new MemoryDatabase()),
    Effect.map(Effect.timeoutOption(Stream.runDrain(Durable.stream(Chat, "c")), "1 minute"), ({ _tag }) =>
      expect(_tag).toBe("None")
    )
  )
)
