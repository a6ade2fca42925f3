/**
 * Checks the rows of `event-order.md` about signals and timers that a state handles while it is running.
 */
import { Effect, Fiber, Schema } from "effect"
import { Workflow } from "sluice"
import { Boom, succeedAfter } from "../../../support/runs.ts"
import { holdRows } from "./table.ts"
import { begins, ends, signalled, Trial, trial } from "./trial.ts"

const starts = [...begins, "0 Work AttemptStarted 1"]

const working = Trial.task("Work", ({ to }) => succeedAfter(20, to.Next("y")))

/** A workflow in which a signal can arrive before the state that handles it. */
class Early extends Workflow.define("Early")
  .signal("Go", Schema.String)
  .state("First", Schema.Void, ["Work"])
  .state("Work", Schema.Void, ["Next"])
  .state("Next", Schema.Void, ["Done"])
  .exit("Done")
  .start("First") {}

const early = Early.implement({
  First: ({ to }) => succeedAfter(10, to.Work()),
  Work: Early.task("Work", ({ to }) => succeedAfter(10, to.Next())).on({ Go: ({ to }) => to.Next() }),
  Next: ({ to }) => to.Done()
})

holdRows("Signal handlers (`.on`) and timer handlers (`.after`)", [
  {
    what: "A signal handler returns `stay()`, and the main handler later returns a transition",
    run: signalled(10, working.on({ Go: ({ stay }) => stay() })),
    told: [
      ...starts,
      '10 Work Signalled Go with "y"',
      '20 Work TransitionTaken to Next with "y" in attempt 1 after 20',
      ...ends(20, '"y"')
    ]
  },
  {
    what: "A signal handler returns a transition, which interrupts the main handler",
    run: signalled(10, working.on({ Go: ({ to }) => succeedAfter(5, to.Next("gone")) })),
    told: [
      ...starts,
      '10 Work Signalled Go with "y"',
      "15 Work AttemptInterrupted 1 after 15",
      '15 Work TransitionTaken to Next with "gone" in attempt 1 after 15',
      ...ends(15, '"gone"')
    ]
  },
  {
    what: "A signal arrived before the state began. Its handler returns a transition, so the main handler never starts",
    run: Effect.gen(function* () {
      const handle = yield* early.fork()
      yield* Effect.sleep(5)
      yield* handle.signal("Go", "y")
      return yield* Fiber.join(handle.fiber)
    }),
    told: [
      "0 First RunStarted with nothing",
      "0 First StateEntered with nothing",
      "0 First AttemptStarted 1",
      '5 First Signalled Go with "y"',
      "10 First TransitionTaken to Work with nothing in attempt 1 after 10",
      "10 Work StateEntered with nothing",
      "10 Work TransitionTaken to Next with nothing in attempt 1 after 0",
      "10 Next StateEntered with nothing",
      "10 Next AttemptStarted 1",
      "10 Next TransitionTaken to Done with nothing in attempt 1 after 0",
      "10 Done RunFinished well after 10"
    ]
  },
  {
    what: "A signal handler fails, which interrupts the main handler",
    run: signalled(10, working.on({ Go: () => Effect.fail(new Boom({ id: "bad" })) })),
    told: [
      ...starts,
      '10 Work Signalled Go with "y"',
      "10 Work AttemptInterrupted 1 after 10",
      "10 Work RunFinished after 10: Boom"
    ]
  },
  {
    what: "A timer handler returns `stay.after(…)` to be called again, and then returns a transition",
    run: Effect.suspend(() => {
      let calls = 0
      return trial(working.remind("nudge", 5, ({ stay, to }) => (calls++ === 0 ? stay.after(10) : to.Next("late"))))
    }),
    told: [
      ...starts,
      "15 Work AttemptInterrupted 1 after 15",
      '15 Work TransitionTaken to Next with "late" in attempt 1 after 15',
      ...ends(15, '"late"')
    ]
  },
  {
    what: "An `X.wait` has two timers. The first lets the wait continue, and the second returns a transition",
    run: trial(
      Trial.wait("Work", { Go: ({ signal, to }) => to.Next(signal) })
        .remind("nudge", 5, ({ stay }) => stay())
        .after(10, ({ to }) => to.Next("late"))
    ),
    told: [
      ...starts,
      "0 Work Waiting signal Go in attempt 1",
      "10 Work AttemptInterrupted 1 after 10",
      '10 Work TransitionTaken to Next with "late" in attempt 1 after 10',
      ...ends(10, '"late"')
    ]
  }
])
