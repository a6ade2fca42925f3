/** A step goes on working during a shutdown, so other processes must go on seeing what it reports. */
import { expect, it } from "@effect/vitest"
import { Effect, Fiber, Schema, Stream } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot, play } from "../../../support/business.ts"

class Encode extends Workflow.durable("Encode", { timeout: "1 day" })
  .event("Progress", Schema.Int, { keep: true })
  .event("Frame", Schema.Int, { keep: "all" })
  .state("Work", Schema.Void, ["Done"])
  .exit("Done")
  .start("Work") {}

/** Reports the next number every second, for 100 seconds. */
const encodeFrom = (first: number) =>
  Encode.implement({
    Work: Effect.fn(function* ({ emit, to }) {
      for (let n = first; n < first + 100; n++)
        yield* Effect.delay(Effect.all([emit.Progress(n), emit.Frame(n)]), "1 second")
      return to.Done()
    })
  })

const options = { shutdownTimeout: "30 seconds" } as const

const progress = Effect.map(Durable.get(Encode, "e"), ({ events }) => events.Progress)

it.live.each([
  ["a worker", Durable.layer(encodeFrom(1), options)],
  ["a group", Durable.group().add(encodeFrom(1), options).layer()]
] as const)("a step's progress is stored while %s shuts down, and no longer", ([_, workers]) =>
  play(function* () {
    yield* Effect.gen(function* () {
      const shutDown = yield* boot(workers)
      yield* Durable.start(Encode, undefined, { id: "e" })
      const closing = yield* Effect.forkChild(Effect.delay(shutDown, "5 seconds"))
      yield* Effect.sleep("25 seconds")
      expect(yield* progress).toBeGreaterThan(20)
      const frames = Stream.runCollect(Stream.take(Durable.stream(Encode, "e"), 20))
      expect(yield* Effect.timeout(frames, "2 seconds")).toHaveLength(20)

      yield* Fiber.join(closing)
      yield* boot(Durable.layer(encodeFrom(1001)))
      yield* Durable.wait(Encode, "e")
      expect(yield* Effect.delay(progress, "1 minute")).toBe(1100)
    }).pipe(Effect.provide(Durable.client(Encode)))
  })
)
