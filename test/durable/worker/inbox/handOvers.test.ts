/** A run that leaves a process has not ended, so that process judges a signal by the run's state. */
import { expect, it } from "@effect/vitest"
import { Effect, Latch, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { Down, play } from "../../../support/business.ts"
import { playIn } from "../signals/places.ts"

const exportWith = (early: "keep" | "drop") =>
  Workflow.durable("Export", { timeout: "1 day" })
    .signal("Stop", Schema.Int, { early })
    .signal("Abort", Schema.Int, { early, reply: Schema.String })
    .state("Write", Schema.Void, ["Review", "Stopped"])
    .state("Review", Schema.Void, ["Stopped"])
    .exit("Stopped")
    .start("Write")

const slowToInterrupt = Effect.andThen(
  Effect.addFinalizer(() => Effect.sleep("2 seconds")),
  Effect.sleep("100 seconds")
)

it.each([
  ["drop", "Stop", undefined],
  ["drop", "Abort", "aborted"],
  ["keep", "Abort", "aborted"]
] as const)(
  "with `%s`, the next process handles a signal %s that is sent during a slow shutdown",
  (early, name, reply) => {
    class Export extends exportWith(early) {}
    const workflow = Export.implement({
      Write: Export.task("Write", ({ to }) => Effect.as(slowToInterrupt, to.Review())).on({
        Stop: ({ to }) => to.Stopped(),
        Abort: ({ to }) => to.Stopped().reply("aborted")
      }),
      Review: Export.wait("Review", { Stop: ({ to }) => to.Stopped() })
    })
    return playIn("a journal", { Definition: Export, workflow }, function* ({ duringShutdown, replies, send, state }) {
      yield* duringShutdown(send(name))
      expect(yield* Effect.delay(state, "5 minutes")).toBe("Stopped")
      expect(replies).toEqual([reply])
    })
  }
)

it.each([
  ["Stop", undefined],
  ["Abort", "NotWaiting"]
] as const)("a signal %s that the state does not handle is still dropped during a slow shutdown", (name, reply) => {
  class Export extends exportWith("drop") {}
  const workflow = Export.implement({
    Write: ({ attempt, to }) => Effect.as(slowToInterrupt, attempt < 9 ? to.Review() : to.Stopped()),
    Review: Export.wait("Review", { Stop: ({ to }) => to.Stopped(), Abort: ({ to }) => to.Stopped().reply("aborted") })
  })
  return playIn("a journal", { Definition: Export, workflow }, function* ({ duringShutdown, replies, send, state }) {
    yield* duringShutdown(send(name))
    expect(yield* Effect.delay(state, "5 minutes")).toBe("Review")
    expect(replies).toEqual([reply])
  })
})

it.live("a signal is handled if it is sent while a full worker is parking its run", () =>
  play(function* () {
    class Export extends exportWith("drop") {}
    const workflow = Export.implement({
      Write: Export.split("Write", { upload: () => Effect.fail(new Down()) })
        .policy({ upload: (branch) => branch.retry({ times: 9, delay: "10 minutes" }) })
        .join(Join.all, ({ to }) => to.Review())
        .on({ Stop: ({ to }) => to.Stopped(), Abort: ({ to }) => to.Stopped().reply("aborted") }),
      Review: ({ to }) => to.Stopped()
    })
    const journal = yield* Durable.Journal
    const parking = yield* Latch.make()
    const commit: typeof journal.commit = (change) =>
      change.standing?.status === "waiting"
        ? Effect.andThen(parking.open, Effect.delay(journal.commit(change), "2 seconds"))
        : journal.commit(change)
    const slowToPark = Layer.succeed(Durable.Journal, { ...journal, commit })
    const worker = yield* Layer.build(Layer.provide(Durable.layer(workflow, { concurrency: 1 }), slowToPark))
    yield* Effect.gen(function* () {
      yield* Durable.start(Export, undefined, { id: "e" })
      yield* Effect.andThen(parking.await, Effect.sleep("1 second"))
      yield* Export.signal("e", "Stop", 0)
      expect(yield* Effect.delay(Durable.get(Export, "e"), "1 minute")).toMatchObject({ state: "Stopped" })
    }).pipe(Effect.provide(worker))
  })
)
