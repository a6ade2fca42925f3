/** A time limit warns that it discards a winner exactly if it expires while the join's losers are stopped or undone. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import type { Task } from "sluice/types"
import { failAfter } from "../../../support/runs.ts"
import { storyOf } from "../../../support/story.ts"

class Race extends Workflow.define("Race")
  .failure(Schema.Unknown)
  .signal("Offer")
  .state("Ask", Schema.Void, ["Book"])
  .state("Book", Schema.Void, ["Done"])
  .exit("Done")
  .start("Ask") {}

type Ask = Task<typeof Race, "Ask", "Book", unknown, never, unknown>
type Work = Effect.Effect<unknown, unknown>

const book = ({ to }: Pick<Workflow.Context<typeof Race, "Ask">, "to">) => to.Book()
const [quick, slow] = [Effect.sleep(10), Effect.sleep(200)]
const slowToStop = Effect.ensuring(Effect.never, slow)
const racing = (...works: ReadonlyArray<Work>) =>
  Race.forEach(
    "Ask",
    () => works.keys(),
    ({ item }) => works[item]!
  )
const undone = (...works: ReadonlyArray<Work>) => racing(...works).compensate(() => Effect.void)
const slowlyUndone = (...works: ReadonlyArray<Work>) =>
  racing(...works).compensate(() => Effect.void, { unfinished: () => slow })

const rows: ReadonlyArray<readonly [string, Ask, boolean]> = [
  ["a loser is slow to stop", undone(quick, slowToStop).join(Join.any, book), true],
  ["an interrupted loser is slow to undo", slowlyUndone(quick, Effect.never).join(Join.any, book), true],
  ["a failed loser is slow to undo", slowlyUndone(quick, failAfter(5, "down")).join(Join.any, book), true],
  ["the winner has nothing to undo", racing(quick, slowToStop).join(Join.any, book), false],
  [
    "the winner has nothing to undo, and a loser waits for a signal",
    Race.split("Ask", { a: () => quick, b: () => slowToStop, c: Workflow.signal("Offer") }).join(Join.any, book),
    false
  ],
  ["no branch has won yet", undone(slow, slow).join(Join.any, book), false],
  ["the join continues without a success", undone(slowToStop).join(Join.allSettled({ within: 10 }), book), false],
  ["the join has failed", undone(quick, failAfter(20, "down"), slowToStop).join(Join.all, book), false],
  ["the join function is slow", undone(quick, Effect.never).join(Join.any, (c) => Effect.as(slow, book(c))), false]
]

const Book = ({ to }: Workflow.Context<typeof Race, "Book">) => to.Done()

describe.each<[string, (Ask: Ask) => Work]>([
  ["a state's timeout", (Ask) => Race.implement({ Ask: Ask.timeout(100), Book }).run()],
  ["a run's timeout", (Ask) => Race.implement({ Ask, Book }).run(undefined, { timeout: 100 })],
  ["two timeouts", (Ask) => Race.implement({ Ask: Ask.timeout(100), Book }).run(undefined, { timeout: 101 })]
])("%s around a join", (_, run) => {
  it.live.each(rows)("warns once, and only if a winner is lost (%s)", ([, Ask, isLost]) =>
    Effect.map(storyOf(run(Ask)), (story) => {
      expect(story).toMatch(/fails (Join|Run)Timeout$/)
      expect(story.match(/warning .*?,/g)).toEqual(isLost ? ["warning winner-discarded,"] : null)
    })
  )
})

it.live("a loser's own timeout discards no winner", () =>
  Effect.gen(function* () {
    const Ask = undone(quick, slowToStop)
      .policy((item) => item.timeout(15))
      .join(Join.any, book)
    expect(yield* storyOf(Race.implement({ Ask, Book }).run())).toBe("210 Done")
  })
)
