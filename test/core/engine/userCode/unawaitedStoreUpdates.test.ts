/** What happens if user code drops the result of a store update. */
import { Effect } from "effect"
import { Join } from "sluice"
import { describe, expect, it } from "vitest"
import { done, Job, runLogged } from "../../../support/job.ts"

describe("store updates that are not awaited", () => {
  it("`store.update` takes effect in an async handler even if the call is not awaited", async () => {
    const Work = Job.task("Work", async ({ store, to }) => {
      let cents = 0
      while (++cents <= 3) store.update("sum", (sum) => sum + cents)
      return to.Done(await store.get("sum"))
    })
    expect((await runLogged(Job.implement({ Work }).run(0))).result).toBe(6)
  })

  it("Sluice warns if a compensation discards the Effect from `store.set`", async () => {
    const Work = Job.split("Work", { paid: () => 1, refused: () => Effect.fail("no") })
      .undo({ paid: ({ store }) => void store.set("sum", 1) })
      .join(Join.all, done)
      .catch(({ to }) => to.Done(0))
    expect((await runLogged(Job.implement({ Work }).run(0))).warnings).toEqual([
      expect.stringContaining("does nothing there")
    ])
  })
})
