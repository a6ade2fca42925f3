/** A value that fails its schema in the middle of a state is reported once, and the valid values beside it are stored. */
import { expect, it } from "@effect/vitest"
import { Effect, Schedule, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Handler } from "sluice/types"
import { abruptly, boot, playWith } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"
import { bootUntil } from "../decisions/mishaps.ts"
import { disturbJournal } from "../limits/shop.ts"

class Survey extends Workflow.durable("Survey", { timeout: Infinity })
  .failure(Schema.Unknown)
  .event("Progress", Schema.Int, { keep: true })
  .store({ score: Schema.Int, answers: Schema.Int, draft: Schema.String }, { score: 0, answers: 0 })
  .state("Open", Schema.Void, ["Ask"])
  .state("Ask", Schema.Void, ["Done"])
  .exit("Done")
  .start("Open") {}

const playSurvey = playWith(Durable.client(Survey))

const workersOf = (Ask: Handler<typeof Survey, "Ask", "Done", unknown, never>) =>
  Durable.layer(
    Survey.implement({ Open: ({ store, to }) => Effect.as(store.set("draft", "text"), to.Ask()), Ask }),
    abruptly
  )

const start = Durable.start(Survey, undefined, { id: "s" })
const surveyAfter = (seconds: number) => Effect.delay(Durable.get(Survey, "s"), seconds * 1000)

it.live(
  "a branch's result is stored with its valid changes and removals, and an invalid change causes one warning",
  () =>
    playSurvey(function* (world) {
      const Ask = Survey.forEach(
        "Ask",
        () => [1, 2, 10],
        function* ({ item, store }) {
          yield* Effect.sleep(item * 1000)
          yield* Effect.all([
            store.update("score", () => item + 0.5),
            store.update("answers", (n) => n + 1),
            store.remove("draft")
          ])
        }
      )
        .journal(Schema.Void)
        .join(Join.all, ({ store, to }) => Effect.as(store.set("score", 7), to.Done()))
      const kill = yield* bootUntil("a kill", world, workersOf(Ask))
      yield* start
      expect((yield* surveyAfter(5)).store).toEqual({ score: 0, answers: 2 })
      expect(world.warnings).toEqual([expect.stringContaining("without its last changes of store key 'score'")])
      yield* kill
      const { status, store } = yield* surveyAfter(20)
      expect([status, store]).toEqual(["done", { score: 7, answers: 3 }])
    })
)

it.live.each(["waiting", "paused"] as const)(
  "a run that is %s warns that it has lost an invalid store value",
  (status) =>
    playSurvey(function* ({ warnings }) {
      const Ask = Survey.task("Ask", ({ to }) => Effect.as(Effect.delay(Effect.fail("down"), 2000), to.Done()))
        .undo(({ store }) => store.set("score", 0.5))
        .retry({ times: 1, delay: "1 hour", maxDelay: "1 hour" })
      yield* Effect.all([boot(workersOf(Ask)), start, Effect.sleep(1000)])
      if (status === "paused") yield* Durable.pause(Survey, "s")
      expect(yield* surveyAfter(10)).toMatchObject({ status, store: { score: 0 } })
      expect(warnings).toContainEqual(expect.stringContaining("without its last changes of store key 'score'"))
    })
)

it.live("an invalid event blocks the run, which keeps its last valid one", () =>
  playSurvey(function* () {
    const Ask = Survey.task("Ask", function* ({ emit, to }) {
      for (const progress of [1, 1.5, 2.5]) yield* Effect.andThen(emit.Progress(progress), Effect.sleep(3000))
      return to.Done()
    })
    yield* Effect.andThen(boot(workersOf(Ask)), start)
    expect(yield* surveyAfter(15)).toMatchObject({
      status: "blocked",
      reason: expect.stringContaining("the payload of event 'Progress' does not match its schema"),
      events: { Progress: 1 }
    })
  })
)

it.live("a run does not keep an event from a state that it has left", () =>
  playSurvey(function* () {
    const survey = Survey.implement({
      *Open({ emit, to }) {
        yield* Effect.andThen(emit.Progress(1), Effect.forkDetach(Effect.delay(emit.Progress(2), 1000)))
        return to.Ask()
      },
      Ask: ({ to }) => Effect.as(Effect.sleep(5000), to.Done())
    })
    yield* Effect.andThen(boot(Durable.layer(survey)), start)
    expect(yield* surveyAfter(10)).toMatchObject({ status: "done", events: { Progress: 1 } })
  })
)

it.live("a poll blocks instead of waiting without a store value, because its next call builds on that value", () =>
  playSurvey(function* () {
    const Ask = Survey.poll("Ask", ({ pending, store }) => Effect.as(store.set("score", 0.5), pending), {
      schedule: Schedule.spaced("1 hour")
    })
    yield* Effect.andThen(boot(workersOf(untyped(Ask))), start)
    expect(yield* surveyAfter(10)).toMatchObject({
      status: "blocked",
      reason: expect.stringContaining("Expected an integer")
    })
  })
)

it.live("the results and store changes of items that end during a slow write share the next write", () =>
  playSurvey(function* () {
    const operations: Array<string> = []
    const Ask = Survey.forEach(
      "Ask",
      () => [1, 2, 3],
      ({ item, store }) =>
        Effect.delay(
          store.update("answers", (n) => n + 1),
          2000 + item * 100
        )
    )
      .journal(Schema.Void)
      .join(Join.all, ({ to }) => to.Done())
    yield* Effect.all([disturbJournal({ lagMillis: 1000 }, operations), boot(workersOf(Ask)), start])
    expect((yield* surveyAfter(15)).store).toMatchObject({ answers: 3 })
    expect(operations.filter((name) => name.startsWith("write"))).toEqual([
      "write item 1",
      "write item 2,item 3",
      "write "
    ])
  })
)
