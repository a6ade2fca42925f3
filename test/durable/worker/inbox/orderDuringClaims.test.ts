/** A signal that arrives while its run is being claimed is read again afterwards. No later signal may overtake it. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot, connectTo, playWith } from "../../../support/business.ts"

class Chat extends Workflow.durable("Chat", { timeout: "1 day" })
  .signal("Say", Schema.Int)
  .state("Listen", Schema.Void, ["Closed"])
  .exit("Closed")
  .start("Listen") {}

class Job extends Workflow.durable("Job", { timeout: "1 day" })
  .signal("Note")
  .state("Work", Schema.Void, ["Review"])
  .state("Review", Schema.Void, ["Done"])
  .exit("Done")
  .start("Work") {}

const playChat = playWith(Layer.merge(Durable.client(Chat), Durable.client(Job)))

it.live.each(["another process", "the worker's process"])(
  "signals keep their order if the read after a claim is slow, and %s sends the next one",
  (sender) =>
    playChat(function* ({ memory }) {
      const heard: Array<number> = []
      const chat = Chat.implement({
        Listen: Chat.wait("Listen", {
          Say: ({ signal, stay }) =>
            Effect.delay(
              Effect.as(
                Effect.sync(() => heard.push(signal)),
                stay()
              ),
              200
            )
        }).after("1 hour", ({ to }) => to.Closed())
      })
      const journal = connectTo(memory)
      let isNextReadSlow = false
      const take: typeof journal.take = (...args) =>
        Effect.tap(journal.take(...args), (runs) =>
          runs.length === 0
            ? Effect.void
            : Effect.delay(
                Effect.sync(() => (isNextReadSlow = true)),
                100
              )
        )
      const messagesSince: typeof journal.messagesSince = (n) =>
        Effect.tap(journal.messagesSince(n), () => {
          const millis = isNextReadSlow && heard.length === 0 ? 1000 : 0
          isNextReadSlow = false
          return Effect.sleep(millis)
        })
      const slow = Layer.succeed(Durable.Journal, { ...journal, take, messagesSince })
      const worker = yield* Layer.build(Layer.provide(Layer.fresh(Durable.layer(chat)), slow))
      yield* Durable.start(Chat, undefined, { id: "c" })
      yield* Effect.sleep("10 minutes")
      isNextReadSlow = false

      yield* Chat.signal("c", "Say", 1)
      yield* Effect.delay(Chat.signal("c", "Say", 2), 50)
      const third = Effect.delay(Chat.signal("c", "Say", 3), 100)
      yield* sender === "another process" ? third : Effect.provide(third, worker)
      yield* Effect.sleep("1 minute")
      expect(heard).toEqual([1, 2, 3])
    })
)

it.live("a signal for an executing run is read once, although another workflow's run is being claimed", () =>
  playChat(function* ({ memory }) {
    const chat = Chat.implement({ Listen: Chat.wait("Listen", { Say: ({ to }) => to.Closed() }) })
    const job = Job.implement({
      Work: ({ to }) => Effect.as(Effect.sleep("1 hour"), to.Review()),
      Review: Job.wait("Review", { Note: ({ to }) => to.Done() })
    })
    const journal = connectTo(memory)
    const read: Array<string> = []
    const take: typeof journal.take = (...args) =>
      Effect.tap(journal.take(...args), (runs) => Effect.sleep(runs.length === 0 ? 0 : 100))
    const messagesSince: typeof journal.messagesSince = (n) =>
      Effect.tap(journal.messagesSince(n), (messages) =>
        Effect.sync(() => read.push(...messages.map(({ name }) => name)))
      )
    const workers = Layer.provideMerge(Durable.layer(job), Durable.layer(chat))
    yield* boot(Layer.provide(workers, Layer.succeed(Durable.Journal, { ...journal, take, messagesSince })))
    yield* Durable.start(Job, undefined, { id: "j" })
    yield* Effect.delay(Durable.start(Chat, undefined, { id: "c" }), "10 minutes")
    yield* Effect.andThen(Effect.delay(Job.signal("j", "Note"), 50), Effect.sleep("1 minute"))
    expect(read.filter((name) => name === "Note")).toEqual(["Note"])
  })
)
