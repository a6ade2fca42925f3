/** A client that streams a state's events keeps those of the attempt that `TransitionTaken` names. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Fiber, Layer, Schema } from "effect"
import { Join } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import type { Handler, RunEvent } from "sluice/types"
import { readHistory } from "../../../../src/observe/history/readHistory.ts"
import { declare, inMemoryLayer } from "../../../support/bothWays.ts"
import { collecting, eventsOf } from "../../../support/events.ts"
import { passing } from "../../../support/processes.ts"

const declareAsk = (isDurable: boolean) =>
  declare("Ask", isDurable)
    .signal("Stop")
    .state("Ask", Schema.Void, ["Save"])
    .state("Save", Schema.Int, ["Done"])
    .exit("Done")
    .start("Ask")

type Ask = ReturnType<typeof declareAsk>

const hedge = <A, E>(work: Effect.Effect<A, E>) => Effect.race(work, Effect.delay(work, 50))

/** Each attempt returns its own number after its delay. */
const taking = (Ask: Ask, ...millis: ReadonlyArray<number>) =>
  Ask.task("Ask", ({ attempt, to }) => Effect.as(Effect.sleep(millis[attempt - 1]!), to.Save(attempt)))

const stuck = (Ask: Ask) => taking(Ask, 9000, 9000).guard(hedge)

const casesOf = (Ask: Ask): ReadonlyArray<[string, Handler<Ask, "Ask", "Save", unknown, never>, number | "last"]> => [
  ["the first attempt of a hedge wins", taking(Ask, 100, 100).guard(hedge), 1],
  ["the second attempt of a hedge wins", taking(Ask, 500, 100).guard(hedge), 2],
  [
    "a hedge with a timer wins",
    taking(Ask, 100, 100)
      .guard(hedge)
      .after(500, ({ to }) => to.Save(0)),
    1
  ],
  [
    "a hedged split wins",
    Ask.split("Ask", { a: () => Effect.sleep(100) })
      .journal({ a: Schema.Void })
      .join(Join.all, ({ to }) => to.Save(1))
      .guard(hedge),
    1
  ],
  ["a guard keeps the first of two results", taking(Ask, 10, 10).guard((work) => Effect.tap(work, work)), 1],
  [
    "a catch ends a hedge",
    stuck(Ask)
      .timeout(200)
      .catch(({ to }) => to.Save(0)),
    "last"
  ],
  ["a timer ends a hedge", stuck(Ask).after(200, ({ to }) => to.Save(0)), "last"],
  ["a signal ends a hedge", stuck(Ask).on({ Stop: ({ to }) => to.Save(0) }), "last"],
  ["a signal ends a hedged wait", Ask.wait("Ask", { Stop: ({ to }) => to.Save(0) }).guard(hedge), "last"]
]

describe.each(["in memory", "with a journal"])("%s", (mode) => {
  const Ask = declareAsk(mode === "with a journal")

  it.live.each(casesOf(Ask))("`TransitionTaken` names the deciding attempt if %s", ([, handler, attempt]) =>
    Effect.gen(function* () {
      const events: Array<RunEvent> = []
      const workflow = Ask.implement({ Ask: handler, Save: ({ to }) => to.Done() })
      const layer =
        mode === "in memory" ? inMemoryLayer(workflow) : Layer.provide(Durable.layer(workflow), MemoryJournal.layer)
      yield* Effect.gen(function* () {
        const run = yield* Effect.forkChild(Ask.run(undefined, { id: "1" }))
        yield* Effect.sleep(1000)
        yield* Effect.ignore(Ask.signal("1", "Stop"))
        yield* Fiber.join(run)
      }).pipe(Effect.provide(Layer.provideMerge(layer, collecting(events))), passing)
      const transitions = events.filter((event) => event._tag === "TransitionTaken")
      const last = events.filter((event) => event._tag === "AttemptStarted").findLast(({ state }) => state === "Ask")!
      expect(transitions.map((event) => event.attempt)).toEqual([attempt === "last" ? last.attempt : attempt, 1])
    })
  )
})

it.effect("a run's history shows the first attempt as successful if it wins a hedge", () =>
  Effect.gen(function* () {
    const Ask = declareAsk(false)
    const workflow = Ask.implement({ Ask: taking(Ask, 100, 100).guard(hedge), Save: ({ to }) => to.Done() })
    const [run] = readHistory(yield* eventsOf(Effect.provide(Ask.run(), inMemoryLayer(workflow)))).runs
    expect(run!.steps[0]).toMatchObject({ attempts: [{ ending: "succeeded" }, { ending: "interrupted" }] })
  })
)
