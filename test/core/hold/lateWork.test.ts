/** Work that ends or begins after its join or guard has chosen is not held, and its transaction does not commit. */
import { expect, it } from "@effect/vitest"
import { Effect, Exit, Schema } from "effect"
import { Join, Workflow } from "sluice"
import type { Handler } from "sluice/types"
import { say, storyOf } from "../../support/story.ts"

class Line extends Workflow.define("Line")
  .state("Open", Schema.Void, ["Use"])
  .state("Use", Schema.Void, ["Close"])
  .state("Close", Schema.Void, ["Done"])
  .exit("Done")
  .start("Open") {}

const begin = (name: string) =>
  Effect.addFinalizer((exit) => say(`${name} ${Exit.isSuccess(exit) ? "commits" : "aborts"}`))

const storyWith = (Open: Handler<typeof Line, "Open", "Use", unknown, never>) =>
  storyOf(
    Line.implement(
      { Open, Use: ({ to }) => Effect.as(Effect.sleep(100), to.Close()), Close: ({ to }) => to.Done() },
      { hold: { Open: { until: ["Close"] } } }
    ).run()
  )

it.live("a branch that succeeds while the join is stopping it is released", () =>
  Effect.gen(function* () {
    const Open = Line.forEach(
      "Open",
      () => [10, 20],
      ({ item }) => Effect.andThen(begin(`item ${item}`), Effect.sleep(item))
    )
      .undo(() => Effect.void, { grace: Infinity })
      .join(Join.any, ({ to }) => to.Use())
    expect(yield* storyWith(Open)).toBe("20 item 20 aborts, 120 item 10 commits, 120 Done")
  })
)

it.live("a branch that decides the join as another one starts leaves that one no resources", () =>
  Effect.gen(function* () {
    let finishFirst = () => {}
    const Open = Line.split("Open", {
      first: () =>
        Effect.andThen(
          begin("first"),
          Effect.callback<void>((resume) => {
            finishFirst = () => resume(Effect.void)
          })
        ),
      second: () => Effect.map(begin("second"), () => finishFirst())
    }).join(Join.any, ({ to }) => to.Use())
    expect(yield* storyWith(Open)).toBe("0 second aborts, 100 first commits, 100 Done")
  })
)

it.live("an attempt that a guard starts after it has returned acquires nothing", () =>
  Effect.gen(function* () {
    let count = 0
    const Open = Line.task("Open", ({ to }) => Effect.as(begin(`attempt ${++count}`), to.Use())).guard((work) =>
      Effect.andThen(Effect.forkDetach(Effect.delay(work, 10)), work)
    )
    expect(yield* storyWith(Open)).toBe("100 attempt 1 commits, 100 Done")
  })
)

it.live("an attempt that a guard has interrupted is released while the guard continues", () =>
  Effect.gen(function* () {
    const Open = Line.task("Open", ({ attempt, to }) =>
      Effect.as(Effect.andThen(begin(`attempt ${attempt}`), Effect.sleep(attempt === 1 ? 50 : 5)), to.Use())
    ).guard((work) => Effect.andThen(Effect.timeoutOption(work, 10), work))
    expect(yield* storyWith(Open)).toBe("10 attempt 1 aborts, 115 attempt 2 commits, 115 Done")
  })
)

it.live("an attempt that is still running when its guard returns is released", () =>
  Effect.gen(function* () {
    const Open = Line.task("Open", ({ attempt, to }) =>
      Effect.as(Effect.andThen(begin(`attempt ${attempt}`), Effect.sleep(attempt === 1 ? 50 : 5)), to.Use())
    ).guard((work) => Effect.andThen(Effect.forkDetach(work), Effect.delay(work, 10)))
    expect(yield* storyWith(Open)).toBe("15 attempt 1 aborts, 115 attempt 2 commits, 115 Done")
  })
)
