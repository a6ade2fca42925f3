/** What happens if user code drops the result of a store update. */
import { Effect } from "effect"
import { Join } from "sluice"
import type { BranchContext } from "sluice/types"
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

  it("a plain compensation's `store.set` takes effect", async () => {
    const Work = Job.split("Work", { paid: () => 1, refused: () => Effect.fail("no") })
      .undo({ paid: ({ store }) => void store.set("sum", 1) })
      .join(Join.all, done)
      .catch(({ store, to }) => Effect.map(store.get("sum"), to.Done))
    expect(await runLogged(Job.implement({ Work }).run(0))).toEqual({ result: 1, warnings: [] })
  })

  it("the calls of a plain list function, item and join function each take effect once", async () => {
    const add = (store: BranchContext<typeof Job, "Work">["store"], n: number) => store.update("sum", (sum) => sum + n)
    const Work = Job.forEach(
      "Work",
      ({ store }) => {
        add(store, 1)
        return [10, 20]
      },
      ({ item, store }) => void add(store, item)
    ).join(Join.all, ({ store, to }) => {
      const sum = Effect.runSync(store.update("sum", (sum) => sum + 100))
      return to.Done(sum)
    })
    expect(await runLogged(Job.implement({ Work }).run(0))).toEqual({ result: 131, warnings: [] })
  })

  it("a function that returns an Effect does not run a call that it has only prepared", async () => {
    const Work = Job.task("Work", ({ payload, store, to }) => {
      const reset = store.set("sum", 1)
      return Effect.map(Effect.andThen(payload > 0 ? reset : Effect.void, store.get("sum")), to.Done)
    })
    expect(await runLogged(Job.implement({ Work }).run(0))).toEqual({ result: 0, warnings: [] })
  })

  it("a plain function dies if one of its calls fails", async () => {
    const Work = Job.task("Work", ({ store, to }) => {
      store.update("unset", (n) => n + 1)
      return to.Done(0)
    })
    await expect(runLogged(Job.implement({ Work }).run(0))).rejects.toThrow(
      "Store key 'unset' was read before it was set"
    )
  })
})
