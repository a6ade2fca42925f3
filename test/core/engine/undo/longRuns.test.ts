/** Runs with many items or many steps. */
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import { expect, it } from "vitest"
import { Job, runLogged } from "../../../support/job.ts"

// The order must also hold on the retry.
it("a rollback compensates failed `forEach` items before completed ones, even with hundreds of items", async () => {
  const items = Array.from({ length: 600 }, (_, item) => item)
  const fails = (item: number) => item % 5 < 2
  const undone: Array<number> = []
  const Work = Job.forEach(
    "Work",
    () => items,
    ({ item }) => (fails(item) ? Effect.fail("no") : Effect.succeed(item)),
    { concurrency: 1 }
  )
    .undo(({ item }) => void undone.push(item))
    .join(Join.allSettled, ({ to }) => Effect.map(Effect.fail("no"), to.Done))
    .retry({ times: 1 })
  await expect(runLogged(Job.implement({ Work }).run(0))).rejects.toBe("no")
  const once = [...items.filter((item) => !fails(item)), ...items.filter(fails)].reverse()
  expect(undone).toEqual([...once, ...once])
})

it.each([1, 3])(
  "a looping run does not block the event loop when steps return resolved Promises (steps per Promise: %i)",
  async (period) => {
    class Loop extends Workflow.define("Loop")
      .state("Count", Schema.Int, ["Count", "Done"])
      .exit("Done", Schema.Boolean)
      .start("Count") {}
    let hasTurned = false
    setImmediate(() => {
      hasTurned = true
    })
    const loop = Loop.implement({
      Count: ({ payload, to }) => {
        const next = payload < 5000 ? to.Count(payload + 1) : to.Done(hasTurned)
        return payload % period === 0 ? Promise.resolve(next) : next
      }
    })
    expect((await runLogged(loop.run(0))).result).toBe(true)
  }
)
