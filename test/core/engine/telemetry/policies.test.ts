/** Checks the rows of `event-order.md` about the ways in which any step can end, and about policies. */
import { Effect, Schedule, Schema } from "effect"
import { Workflow } from "sluice"
import { Boom, dieAfter, failAfter, succeedAfter } from "../../../support/runs.ts"
import { holdRows } from "./table.ts"
import { begins, ends, failsTimes, interruptedAfter, signalled, Trial, trial, trialOf } from "./trial.ts"

/** A task whose first `times` attempts fail. */
const failing = (times: number) => Trial.task("Work", ({ attempt, to }) => failsTimes(times, attempt, to.Next("y")))

/** A task that hangs in every attempt except attempt number `ending`. */
const hanging = (ending: number) =>
  Trial.task("Work", ({ attempt, to }) => (attempt === ending ? succeedAfter(10, to.Next("y")) : Effect.never))

const starts = [...begins, "0 Work AttemptStarted 1"]

const later = Trial.task("Work", ({ to }) => succeedAfter(10, to.Next.after("1 second", "y")))

/** Fails in the first attempt, hangs in the second, and succeeds in the third. */
const changing = Trial.task("Work", ({ attempt, to }) =>
  attempt === 1 ? failAfter(10, "bad") : attempt === 2 ? Effect.never : succeedAfter(10, to.Next("y"))
)

holdRows("Retries and timeouts", [
  {
    what: "The first attempt fails, and the retry succeeds",
    by: "an immediate retry",
    run: trial(failing(1).retry({ times: 1 })),
    told: [
      ...starts,
      "10 Work AttemptFailed 1 after 10: Boom",
      "10 Work Retried 2 after 0: Boom",
      "10 Work AttemptStarted 2",
      '20 Work TransitionTaken to Next with "y" in attempt 2 after 20',
      ...ends(20, '"y"')
    ]
  },
  {
    what: "The first attempt fails, and the retry succeeds",
    by: "a scheduled retry",
    run: trial(failing(1).retry(Schedule.exponential("100 millis"))),
    told: [
      ...starts,
      "10 Work AttemptFailed 1 after 10: Boom",
      "110 Work Retried 2 after 100: Boom",
      "110 Work AttemptStarted 2",
      '120 Work TransitionTaken to Next with "y" in attempt 2 after 120',
      ...ends(120, '"y"')
    ]
  },
  {
    what: "The first attempt fails, and so does the only retry",
    run: trial(failing(2).retry({ times: 1 })),
    told: [
      ...starts,
      "10 Work AttemptFailed 1 after 10: Boom",
      "10 Work Retried 2 after 0: Boom",
      "10 Work AttemptStarted 2",
      "20 Work AttemptFailed 2 after 10: Boom",
      "20 Work RunFinished after 20: Boom"
    ]
  },
  {
    what: "The run is interrupted while waiting to retry a failed attempt",
    run: interruptedAfter(50, trial(failing(1).retry(Schedule.spaced("100 millis")))),
    told: [...starts, "10 Work AttemptFailed 1 after 10: Boom", "50 Work RunFinished after 50: interrupted"]
  },
  {
    what: "The handler exceeds its `.timeout`",
    run: trial(hanging(0).timeout(10)),
    told: [...starts, "10 Work AttemptInterrupted 1 after 10", "10 Work RunFinished after 10: StateTimeout"]
  },
  {
    what: "The handler exceeds its `.timeout`",
    by: "a slow finalizer after a failure",
    run: trial(
      Trial.task("Work", ({ to }) =>
        Effect.as(Effect.ensuring(failAfter(5, "bad"), Effect.sleep(15)), to.Next("y"))
      ).timeout(10)
    ),
    told: [...starts, "20 Work AttemptInterrupted 1 after 20", "20 Work RunFinished after 20: StateTimeout"]
  },
  {
    what: "The handler of state `Work` succeeds in the grace period after its timeout, so its step is undone",
    run: trial(
      Trial.task("Work", ({ to }) => succeedAfter(20, to.Next("y")))
        .undo(() => Effect.sleep(3))
        .timeout(10)
    ),
    told: [
      ...starts,
      "20 Work AttemptInterrupted 1 after 20",
      '20 Work Compensating Work with "y"',
      "23 Work Compensated Work after 3",
      "23 Work RunFinished after 23: StateTimeout"
    ]
  },
  {
    what: "With `.timeout(…).retry(…)`, the first attempt times out and the second succeeds",
    run: trial(hanging(2).timeout(15).retry({ times: 1 })),
    told: [
      ...starts,
      "15 Work AttemptInterrupted 1 after 15",
      "15 Work Retried 2 after 0: StateTimeout",
      "15 Work AttemptStarted 2",
      '25 Work TransitionTaken to Next with "y" in attempt 2 after 25',
      ...ends(25, '"y"')
    ]
  },
  {
    what: "With `.retry(…).timeout(…)`, all attempts share one timeout, which expires during the second",
    run: trial(changing.retry({ times: 5 }).timeout(15)),
    told: [
      ...starts,
      "10 Work AttemptFailed 1 after 10: Boom",
      "10 Work Retried 2 after 0: Boom",
      "10 Work AttemptStarted 2",
      "15 Work AttemptInterrupted 2 after 5",
      "15 Work RunFinished after 15: StateTimeout"
    ]
  },
  {
    what: "With `.retry(…).timeout(…).retry(…)`, the first attempt fails, the second times out, and the third succeeds",
    run: trial(changing.retry({ times: 5 }).timeout(15).retry(Schedule.spaced("100 millis"))),
    told: [
      ...starts,
      "10 Work AttemptFailed 1 after 10: Boom",
      "10 Work Retried 2 after 0: Boom",
      "10 Work AttemptStarted 2",
      "15 Work AttemptInterrupted 2 after 5",
      "115 Work Retried 3 after 100: StateTimeout",
      "115 Work AttemptStarted 3",
      '125 Work TransitionTaken to Next with "y" in attempt 3 after 125',
      ...ends(125, '"y"')
    ]
  }
])

const refuse = Effect.fail(new Boom({ id: "refused" }))

/** A guard that rejects the first call and lets later calls through. */
const refusingOnce = () => {
  let calls = 0
  return <A, E, R>(work: Effect.Effect<A, E, R>): Effect.Effect<A, E | Boom, R> => (calls++ === 0 ? refuse : work)
}

holdRows("Guards", [
  {
    what: "A `.guard`, such as a circuit breaker, fails without calling the handler",
    run: trial(failing(0).guard((work) => Effect.andThen(refuse, work))),
    told: [...begins, "0 Work RunFinished after 0: Boom"]
  },
  {
    what: "A `.guard` fails before any attempt starts, and a `.catch` returns a transition",
    run: trial(
      failing(0)
        .guard((work) => Effect.andThen(refuse, work))
        .catchTag("Boom", ({ to }) => to.Next("caught"))
    ),
    told: [...begins, '0 Work TransitionTaken to Next with "caught" in attempt 1 after 0', ...ends(0, '"caught"')]
  },
  {
    what: "A `.guard` fails without calling the handler. `.retry` repeats the guard, which then calls the handler",
    run: Effect.suspend(() => trial(failing(0).guard(refusingOnce()).retry(Schedule.spaced("100 millis")))),
    told: [
      ...begins,
      "100 Work Retried 1 after 100: Boom",
      "100 Work AttemptStarted 1",
      '110 Work TransitionTaken to Next with "y" in attempt 1 after 110',
      ...ends(110, '"y"')
    ]
  }
])

/** The second state handles a signal, even before its main handler starts. */
const withSignalHandler = Trial.implement({
  Work: later,
  Next: Trial.task("Next", ({ payload, to }) => succeedAfter(5, to.Done(payload))).on({
    Stop: ({ to }) => to.Done("-")
  })
})

holdRows("A handler that fails or is interrupted", [
  {
    what: "The handler fails, or dies with a defect",
    by: "a failure",
    run: trial(failing(1)),
    told: [...starts, "10 Work AttemptFailed 1 after 10: Boom", "10 Work RunFinished after 10: Boom"]
  },
  {
    what: "The handler fails, or dies with a defect",
    by: "a defect",
    run: trial(Trial.task("Work", ({ to }) => Effect.as(dieAfter(10, "dead"), to.Next("y")))),
    told: [
      ...starts,
      '10 Work AttemptFailed 1 after 10: died of "dead"',
      '10 Work RunFinished after 10: died of "dead"'
    ]
  },
  {
    what: "The run is interrupted or times out while the handler executes",
    by: "the caller",
    run: interruptedAfter(
      10,
      trial(Trial.task("Work", ({ to }) => Effect.ensuring(Effect.as(Effect.never, to.Next("y")), Effect.sleep(5))))
    ),
    told: [...starts, "15 Work AttemptInterrupted 1 after 15", "15 Work RunFinished after 15: interrupted"]
  },
  {
    what: "The run is interrupted or times out while the handler executes",
    by: "the run's timeout",
    run: trialOf(hanging(0)).run("x", { timeout: 10 }),
    told: [...starts, "10 Work AttemptInterrupted 1 after 10", "10 Work RunFinished after 10: RunTimeout"]
  },
  {
    what: "The run is interrupted or times out while the handler executes",
    by: "its own handler",
    run: trial(Trial.task("Work", ({ to }) => Effect.as(Effect.interrupt, to.Next("y")))),
    told: [...starts, "0 Work AttemptInterrupted 1 after 0", "0 Work RunFinished after 0: interrupted"]
  },
  {
    what: "The handler dies with a defect while being interrupted",
    run: interruptedAfter(
      10,
      trial(
        Trial.task("Work", ({ to }) => Effect.ensuring(Effect.as(Effect.never, to.Next("y")), dieAfter(5, "stuck")))
      )
    ),
    told: [
      ...starts,
      '15 Work AttemptFailed 1 after 15: interrupted and died of "stuck"',
      '15 Work RunFinished after 15: interrupted and died of "stuck"'
    ]
  },
  {
    what: "The handler returns a value that is not a transition",
    // Only possible by bypassing the types.
    run: trial(Trial.task("Work", () => ({ _tag: "Elsewhere" }) as never)),
    told: [...starts, "0 Work RunFinished after 0: died of InvalidTransition"]
  },
  {
    what: "The handler succeeds, but releasing one of its resources causes a defect",
    run: trial(
      Trial.task("Work", function* ({ to }) {
        yield* Effect.acquireRelease(Effect.void, () => dieAfter(5, "stuck"))
        return yield* succeedAfter(10, to.Next("y"))
      })
    ),
    told: [...starts, '15 Work RunFinished after 15: died of "stuck"']
  },
  {
    what: "The handler hangs until a signal handler moves the run to another state",
    run: signalled(10, hanging(0).on({ Go: ({ signal, to }) => to.Next(signal) })),
    told: [
      ...starts,
      '10 Work Signalled Go with "y"',
      "10 Work AttemptInterrupted 1 after 10",
      '10 Work TransitionTaken to Next with "y" in attempt 1 after 10',
      ...ends(10, '"y"')
    ]
  }
])

holdRows("Delayed transitions", [
  {
    what: "The handler returns a delayed transition, `to.Next.after(…)`",
    run: trial(later),
    told: [
      ...starts,
      '10 Work TransitionTaken to Next with "y" in attempt 1 after 10',
      "10 Work Waiting transition until 1010 in attempt 1",
      ...ends(1010, '"y"')
    ]
  },
  {
    what: "The run is interrupted during the delay of `to.Next.after(…)`",
    run: interruptedAfter(20, trial(later)),
    told: [
      ...starts,
      '10 Work TransitionTaken to Next with "y" in attempt 1 after 10',
      "10 Work Waiting transition until 1010 in attempt 1",
      "20 Work RunFinished after 20: interrupted"
    ]
  },
  {
    what: "A state with signal handlers is entered by a delayed transition. The run spends the delay inside that state",
    visit: "Next",
    run: withSignalHandler.run("x", { id: "1" }),
    told: [
      ...starts,
      '10 Work TransitionTaken to Next with "y" in attempt 1 after 10',
      '10 Next StateEntered with "y"',
      "10 Next Waiting transition until 1010 in attempt 1",
      "1010 Next AttemptStarted 1",
      '1015 Next TransitionTaken to Done with "y" in attempt 1 after 1005',
      "1015 Done RunFinished well after 1015"
    ]
  }
])

class Shared extends Workflow.define("Shared")
  .fallback(["Broken"])
  .state("Work", Schema.String, ["Done"])
  .state("Broken", Schema.String, ["Done"])
  .exit("Done", Schema.Unknown)
  .start("Work") {}

const shared = Shared.implement(
  {
    Work: Shared.task("Work", ({ to }) => Effect.as(failAfter(10, "bad"), to.Done("-"))),
    Broken: ({ payload, to }) => to.Done(payload)
  },
  { policy: (step) => step.retry({ times: 1 }).catchTag("Boom", ({ error, to }) => to.Broken(error.id)) }
)

holdRows("Caught failures", [
  {
    what: "The handler fails, and its `.catch` returns a transition",
    run: trial(failing(1).catch(({ to }) => succeedAfter(5, to.Next("caught")))),
    told: [
      ...starts,
      "10 Work AttemptFailed 1 after 10: Boom",
      '15 Work TransitionTaken to Next with "caught" in attempt 1 after 15',
      ...ends(15, '"caught"')
    ]
  },
  {
    what: "The handler fails, and so does its `.catch`",
    run: trial(
      failing(1).catch(({ error, to }) => (error.id === "bad" ? failAfter(5, "catch") : Effect.succeed(to.Next("-"))))
    ),
    told: [...starts, "10 Work AttemptFailed 1 after 10: Boom", "15 Work RunFinished after 15: Boom"]
  },
  {
    what: "With `.retry(…).catch(…)`, both attempts fail, and the catch returns a transition",
    run: trial(
      failing(2)
        .retry({ times: 1 })
        .catchTag("Boom", ({ attempt, to }) => to.Next(attempt))
    ),
    told: [
      ...starts,
      "10 Work AttemptFailed 1 after 10: Boom",
      "10 Work Retried 2 after 0: Boom",
      "10 Work AttemptStarted 2",
      "20 Work AttemptFailed 2 after 10: Boom",
      "20 Work TransitionTaken to Next with 2 in attempt 2 after 20",
      ...ends(20, "2")
    ]
  },
  {
    what: "With `.catch(…).retry(…)`, the handler and the catch fail, and the retry succeeds",
    run: trial(
      failing(1)
        .catch(({ error, to }) => (error.id === "bad" ? failAfter(5, "catch") : Effect.succeed(to.Next("-"))))
        .retry(Schedule.spaced("100 millis"))
    ),
    told: [
      ...starts,
      "10 Work AttemptFailed 1 after 10: Boom",
      "115 Work Retried 2 after 100: Boom",
      "115 Work AttemptStarted 2",
      '125 Work TransitionTaken to Next with "y" in attempt 2 after 125',
      ...ends(125, '"y"')
    ]
  },
  {
    what: "All states share a `.retry` and a `.catch`. Both attempts fail, and the run goes to a `.fallback` state",
    run: shared.run("x"),
    told: [
      ...starts,
      "10 Work AttemptFailed 1 after 10: Boom",
      "10 Work Retried 2 after 0: Boom",
      "10 Work AttemptStarted 2",
      "20 Work AttemptFailed 2 after 10: Boom",
      '20 Work TransitionTaken to Broken with "bad" in attempt 2 after 20',
      '20 Broken StateEntered with "bad"',
      "20 Broken AttemptStarted 1",
      '20 Broken TransitionTaken to Done with "bad" in attempt 1 after 0',
      "20 Done RunFinished well after 20"
    ]
  }
])
