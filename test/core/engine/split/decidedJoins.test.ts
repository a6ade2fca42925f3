/** A `.timeout` around a join can expire until the join has decided, and again once the join has failed. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import type { Task } from "sluice/types"
import { failAfter } from "../../../support/runs.ts"
import { storyOf } from "../../../support/story.ts"

class Race extends Workflow.define("Race")
  .failure(Schema.Unknown)
  .signal("Offer")
  .state("Ask", Schema.Void, ["Done"])
  .exit("Done")
  .start("Ask") {}

type Ask = Task<typeof Race, "Ask", "Done", unknown, never, unknown>
type Work = Effect.Effect<unknown, unknown>

const done = ({ to }: Pick<Workflow.Context<typeof Race, "Ask">, "to">) => to.Done()
const doneAfter = (millis: number) => (context: Parameters<typeof done>[0]) =>
  Effect.as(Effect.sleep(millis), done(context))
const [quick, slow] = [Effect.sleep(10), Effect.sleep(200)]
const slowToStop = Effect.ensuring(Effect.never, slow)
const racing = (...works: ReadonlyArray<Work>) =>
  Race.forEach(
    "Ask",
    () => works.keys(),
    ({ item }) => works[item]!
  )
const undone = (...works: ReadonlyArray<Work>) => racing(...works).undo(() => slow, { grace: 0 })
const failing = racing(failAfter(10, "down"), slowToStop).join(Join.all, done)

const rows: ReadonlyArray<readonly [string, Ask, string]> = [
  ["a loser is slow to stop", racing(quick, slowToStop).join(Join.any, done), "210 Done"],
  ["an interrupted loser is slow to undo", undone(quick, Effect.never).join(Join.any, done), "210 Done"],
  ["a failed loser is slow to undo", undone(quick, failAfter(5, "down")).join(Join.any, done), "210 Done"],
  [
    "a loser waits for a signal",
    Race.split("Ask", { a: () => quick, b: () => slowToStop, c: Workflow.signal("Offer") }).join(Join.any, done),
    "210 Done"
  ],
  ["`within` has decided", racing(slowToStop).join(Join.allSettled({ within: 10 }), done), "210 Done"],
  ["the join function needs more than the rest", racing(Effect.sleep(60)).join(Join.any, doneAfter(60)), "120 Done"],
  ["the join function follows a slow loser", racing(quick, slowToStop).join(Join.any, doneAfter(60)), "270 Done"],
  ["the join function hangs", racing(quick).join(Join.any, () => Effect.never), "110 fails JoinTimeout"],
  ["the list is empty", racing().join(Join.all, () => Effect.never), "100 fails JoinTimeout"],
  ["the join has failed", failing, "210 fails Boom"],
  ["no branch has won yet", racing(slow, slow).join(Join.any, done), "100 fails JoinTimeout"],
  ["a failed join is being retried", failing.retry({ times: 9, delay: 50 }), "210 fails JoinTimeout"],
  ["the catch of a failed join hangs", failing.catch(() => Effect.never), "210 fails JoinTimeout"]
]

describe.each<[string, (Ask: Ask) => Work]>([
  ["a state's timeout", (Ask) => Race.implement({ Ask: Ask.timeout(100) }).run()],
  ["two timeouts", (Ask) => Race.implement({ Ask: Ask.timeout(100).timeout(101) }).run()]
])("%s around a join", (_, run) => {
  it.live.each(rows)("when %s", ([, Ask, story]) =>
    Effect.map(storyOf(run(Ask)), (actual) => expect(actual).toBe(story))
  )
})

it.live("a run's timeout ends a join that has decided", () =>
  Effect.gen(function* () {
    const race = Race.implement({ Ask: racing(quick).join(Join.any, doneAfter(200)) })
    expect(yield* storyOf(race.run(undefined, { timeout: 100 }))).toBe("100 fails RunTimeout")
  })
)

it.live("a loser's own timeout discards no winner", () =>
  Effect.gen(function* () {
    const Ask = racing(quick, slowToStop)
      .policy((item) => item.timeout(15))
      .join(Join.any, done)
    expect(yield* storyOf(Race.implement({ Ask }).run())).toBe("210 Done")
  })
)
