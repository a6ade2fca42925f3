/** The engine removes a retry's previous error from the contexts that it keeps, but user code must still see it. */
import { expect, it } from "@effect/vitest"
import { Effect, Schedule } from "effect"
import { Join } from "sluice"
import { Fan, implement } from "../../../support/fan.ts"
import { say, storyOf } from "../../../support/story.ts"

const failOnce = Schedule.CurrentMetadata.use(({ attempt, input }) =>
  attempt === 0 ? Effect.delay(Effect.fail("first"), 10) : say(`after ${input}`)
)

const workflows = {
  "a handler": implement(Fan.task("Work", ({ to }) => Effect.as(failOnce, to.Done(0)))),
  "a branch": implement(Fan.split("Work", { a: () => failOnce }).join(Join.all, ({ to }) => to.Done(0))),
  "a join function": implement(
    Fan.split("Work", { a: () => 1 }).join(Join.all, ({ to }) => Effect.as(failOnce, to.Done(0)))
  )
}

it.live.each(Object.entries(workflows))("a retry around a run shows its previous error to %s", ([, workflow]) =>
  Effect.map(storyOf(Effect.retry(workflow.run(), { times: 1 })), (story) =>
    expect(story).toBe("10 after first, 10 Done")
  )
)
