/** Checks the rows of `event-order.md` about `split` and `forEach` states. */
import { Effect, Schedule } from "effect"
import { Join } from "sluice"
import { dieAfter, failAfter, succeedAfter } from "../../../support/runs.ts"
import { holdRows } from "./table.ts"
import { begins, ends, failsTimes, interruptedAfter, Trial, trial, trialOf } from "./trial.ts"

const starts = [...begins, "0 Work AttemptStarted 1", "0 Work BranchStarted a in attempt 1"]
const startsBoth = [...starts, "0 Work BranchStarted b in attempt 1"]

/** A branch that never ends, and whose finalizer takes 5 milliseconds. */
const slowToStop = Effect.ensuring(Effect.never, Effect.sleep(5))

const unending = Trial.split("Work", { a: () => Effect.never, b: () => slowToStop }).join(Join.allSettled, ({ to }) =>
  to.Next(0)
)

holdRows("Parallel branches that satisfy the join rule", [
  {
    what: "Both branches succeed, and `b` finishes first",
    run: trial(
      Trial.split("Work", { a: () => succeedAfter(20, 1), b: () => succeedAfter(10, 2) }).join(
        Join.all,
        ({ results, to }) => succeedAfter(5, to.Next(results))
      )
    ),
    told: [
      ...startsBoth,
      "10 Work BranchSucceeded b in attempt 1 after 10",
      "20 Work BranchSucceeded a in attempt 1 after 20",
      "20 Work Joined proceeds, all in attempt 1: 2 + 0 + 0 after 20",
      '25 Work TransitionTaken to Next with {"a":1,"b":2} in attempt 1 after 25',
      ...ends(25, '{"a":1,"b":2}')
    ]
  },
  {
    what: "Both branches are synchronous, so `a` ends before `b` starts",
    run: trial(
      Trial.split("Work", { a: () => 1, b: () => Effect.succeed(2) }).join(Join.all, ({ results, to }) =>
        to.Next(results)
      )
    ),
    told: [
      ...starts,
      "0 Work BranchSucceeded a in attempt 1 after 0",
      "0 Work BranchStarted b in attempt 1",
      "0 Work BranchSucceeded b in attempt 1 after 0",
      "0 Work Joined proceeds, all in attempt 1: 2 + 0 + 0 after 0",
      '0 Work TransitionTaken to Next with {"a":1,"b":2} in attempt 1 after 0',
      ...ends(0, '{"a":1,"b":2}')
    ]
  },
  {
    what: "A forEach has two unnamed items, so events identify them by index",
    run: trial(
      Trial.forEach(
        "Work",
        () => ["v", "w"],
        ({ index, item }) => succeedAfter(10 - index, item)
      ).join(Join.all, ({ results, to }) => to.Next(results))
    ),
    told: [
      ...begins,
      "0 Work AttemptStarted 1",
      "0 Work BranchStarted 0 in attempt 1",
      "0 Work BranchStarted 1 in attempt 1",
      "9 Work BranchSucceeded 1 in attempt 1 after 9",
      "10 Work BranchSucceeded 0 in attempt 1 after 10",
      "10 Work Joined proceeds, all in attempt 1: 2 + 0 + 0 after 10",
      '10 Work TransitionTaken to Next with ["v","w"] in attempt 1 after 10',
      ...ends(10, '["v","w"]')
    ]
  },
  {
    what: "A forEach's `name` option names its two items `v` and `w`",
    run: trial(
      Trial.forEach(
        "Work",
        () => ["v", "w"],
        ({ index, item }) => succeedAfter(10 - index, item),
        { name: ({ item }) => item }
      ).join(Join.all, ({ results, to }) => to.Next(results))
    ),
    told: [
      ...begins,
      "0 Work AttemptStarted 1",
      "0 Work BranchStarted v in attempt 1",
      "0 Work BranchStarted w in attempt 1",
      "9 Work BranchSucceeded w in attempt 1 after 9",
      "10 Work BranchSucceeded v in attempt 1 after 10",
      "10 Work Joined proceeds, all in attempt 1: 2 + 0 + 0 after 10",
      '10 Work TransitionTaken to Next with ["v","w"] in attempt 1 after 10',
      ...ends(10, '["v","w"]')
    ]
  },
  {
    what: "Branch `a` fails once, and succeeds on its retry",
    run: trial(
      Trial.split("Work", { a: ({ attempt }) => failsTimes(1, attempt, "a"), b: () => succeedAfter(15, "b") })
        .policy({ a: (branch) => branch.retry({ times: 1, schedule: Schedule.spaced(2) }) })
        .join(Join.allSettled, ({ to }) => to.Next(0))
    ),
    told: [
      ...startsBoth,
      "12 Work BranchRetried a in attempt 1 after 2: Boom",
      "15 Work BranchSucceeded b in attempt 1 after 15",
      "22 Work BranchSucceeded a in attempt 1 after 22",
      "22 Work Joined proceeds, allSettled in attempt 1: 2 + 0 + 0 after 22",
      "22 Work TransitionTaken to Next with 0 in attempt 1 after 22",
      ...ends(22, "0")
    ]
  },
  {
    what: "Branch `a` times out, and its `.catch` supplies a value",
    run: trial(
      Trial.split("Work", { a: () => Effect.never })
        .policy({ a: (branch) => branch.timeout(10).catch(() => succeedAfter(5, 0)) })
        .join(Join.all, ({ results, to }) => to.Next(results.a))
    ),
    told: [
      ...starts,
      "15 Work BranchRecovered a in attempt 1: BranchTimeout",
      "15 Work BranchSucceeded a in attempt 1 after 15",
      "15 Work Joined proceeds, all in attempt 1: 1 + 0 + 0 after 15",
      "15 Work TransitionTaken to Next with 0 in attempt 1 after 15",
      ...ends(15, "0")
    ]
  },
  {
    what: "With `Join.any`, `a` succeeds, so `b` is interrupted",
    run: trial(
      Trial.split("Work", { a: () => succeedAfter(10, 1), b: () => slowToStop }).join(Join.any, ({ results, to }) =>
        to.Next(results.value)
      )
    ),
    told: [
      ...startsBoth,
      "10 Work BranchSucceeded a in attempt 1 after 10",
      "15 Work BranchInterrupted b in attempt 1 after 15",
      "15 Work Joined proceeds, any in attempt 1: 1 + 0 + 1 after 15",
      "15 Work TransitionTaken to Next with 1 in attempt 1 after 15",
      ...ends(15, "1")
    ]
  },
  {
    what: "With `Join.any`, `a` succeeds, so `b` is interrupted",
    by: "stopping a branch that has no finalizer",
    run: trial(
      Trial.split("Work", { a: () => succeedAfter(10, 1), b: () => Effect.never }).join(Join.any, ({ results, to }) =>
        to.Next(results.value)
      )
    ),
    told: [
      ...startsBoth,
      "10 Work BranchSucceeded a in attempt 1 after 10",
      "10 Work BranchInterrupted b in attempt 1 after 10",
      "10 Work Joined proceeds, any in attempt 1: 1 + 0 + 1 after 10",
      "10 Work TransitionTaken to Next with 1 in attempt 1 after 10",
      ...ends(10, "1")
    ]
  },
  {
    what: "The time limit of `Join.allSettled({ within })` expires while `b` is running",
    run: trial(
      Trial.split("Work", { a: () => succeedAfter(10, 1), b: () => slowToStop }).join(
        Join.allSettled({ within: "20 millis" }),
        ({ results, to }) => to.Next(results.interrupted)
      )
    ),
    told: [
      ...startsBoth,
      "10 Work BranchSucceeded a in attempt 1 after 10",
      "25 Work BranchInterrupted b in attempt 1 after 25",
      "25 Work Joined proceeds, allSettled in attempt 1: 1 + 0 + 1 after 25",
      '25 Work TransitionTaken to Next with [{"branch":"b"}] in attempt 1 after 25',
      ...ends(25, '[{"branch":"b"}]')
    ]
  },
  {
    what: "Branch `a` fails, but the join rule allows one failure",
    run: trial(
      Trial.split("Work", { a: () => failAfter(10, "a"), b: () => succeedAfter(20, 2) }).join(
        Join.allSettled({ failures: 1 }),
        ({ results, to }) => to.Next(results.successes.length)
      )
    ),
    told: [
      ...startsBoth,
      "10 Work BranchFailed a in attempt 1 after 10: Boom",
      "20 Work BranchSucceeded b in attempt 1 after 20",
      "20 Work Joined proceeds, allSettled in attempt 1: 1 + 1 + 0 after 20",
      "20 Work TransitionTaken to Next with 1 in attempt 1 after 20",
      ...ends(20, "1")
    ]
  },
  {
    what: "With `Join.any` and `concurrency: 1`, `a` succeeds, so `b` never starts",
    run: trial(
      Trial.split("Work", { a: () => succeedAfter(10, 1), b: () => 2, c: () => 3 }, { concurrency: 1 }).join(
        Join.any,
        ({ results, to }) => to.Next(results.value)
      )
    ),
    told: [
      ...starts,
      "10 Work BranchSucceeded a in attempt 1 after 10",
      "10 Work Joined proceeds, any in attempt 1: 1 + 0 + 2 after 10",
      "10 Work TransitionTaken to Next with 1 in attempt 1 after 10",
      ...ends(10, "1")
    ]
  },
  {
    what: "A forEach gets an empty list of items",
    run: trial(
      Trial.forEach(
        "Work",
        (): ReadonlyArray<string> => [],
        ({ item }) => item
      ).join(Join.allSettled, ({ to }) => to.Next(0))
    ),
    told: [
      ...begins,
      "0 Work AttemptStarted 1",
      "0 Work Joined proceeds, allSettled in attempt 1: 0 + 0 + 0 after 0",
      "0 Work TransitionTaken to Next with 0 in attempt 1 after 0",
      ...ends(0, "0")
    ]
  },
  {
    what: "The rule is satisfied, but the function passed to `.join` then fails, so `a` is undone",
    run: trial(
      Trial.split("Work", { a: () => succeedAfter(5, 1) })
        .undo({ a: () => Effect.sleep(3) })
        .join(Join.all, ({ results, to }) => (results.a === 1 ? failAfter(5, "join") : Effect.succeed(to.Next(0))))
    ),
    told: [
      ...starts,
      "5 Work BranchSucceeded a in attempt 1 after 5",
      "5 Work Joined proceeds, all in attempt 1: 1 + 0 + 0 after 5",
      "10 Work Compensating a with 1",
      "13 Work Compensated a after 3",
      "13 Work AttemptFailed 1 after 13: Boom",
      "13 Work RunFinished after 13: Boom"
    ]
  }
])

holdRows("Parallel branches that fail or are interrupted", [
  {
    what: "With `Join.all`, branch `a` times out",
    run: trial(
      Trial.split("Work", { a: () => Effect.never })
        .policy({ a: (branch) => branch.timeout(10) })
        .join(Join.all, ({ to }) => to.Next(0))
    ),
    told: [
      ...starts,
      "10 Work BranchFailed a in attempt 1 after 10: BranchTimeout",
      "10 Work Joined fails, all in attempt 1: 0 + 1 + 0 after 10",
      "10 Work AttemptFailed 1 after 10: BranchTimeout",
      "10 Work RunFinished after 10: BranchTimeout"
    ]
  },
  {
    what: "The join needs both branches, but `a` fails, so `b` is interrupted",
    by: "failing a `Join.all`",
    run: trial(
      Trial.split("Work", { a: () => failAfter(10, "a"), b: () => slowToStop }).join(Join.all, ({ to }) => to.Next(0))
    ),
    told: [
      ...startsBoth,
      "10 Work BranchFailed a in attempt 1 after 10: Boom",
      "15 Work BranchInterrupted b in attempt 1 after 15",
      "15 Work Joined fails, all in attempt 1: 0 + 1 + 1 after 15",
      "15 Work AttemptFailed 1 after 15: Boom",
      "15 Work RunFinished after 15: Boom"
    ]
  },
  {
    what: "The join needs both branches, but `a` fails, so `b` is interrupted",
    by: "making a quorum unreachable",
    run: trial(
      Trial.split("Work", { a: () => failAfter(10, "a"), b: () => slowToStop }).join(Join.atLeast(2), ({ to }) =>
        to.Next(0)
      )
    ),
    told: [
      ...startsBoth,
      "10 Work BranchFailed a in attempt 1 after 10: Boom",
      "15 Work BranchInterrupted b in attempt 1 after 15",
      "15 Work Joined fails, atLeast in attempt 1: 0 + 1 + 1 after 15",
      "15 Work AttemptFailed 1 after 15: QuorumNotReached",
      "15 Work RunFinished after 15: QuorumNotReached"
    ]
  },
  {
    what: "With `Join.all`, `b` fails after `a` has succeeded, so `a` is undone",
    run: trial(
      Trial.split("Work", { a: () => succeedAfter(5, 1), b: () => failAfter(10, "b") })
        .undo({ a: () => Effect.sleep(3) })
        .join(Join.all, ({ to }) => to.Next(0))
    ),
    told: [
      ...startsBoth,
      "5 Work BranchSucceeded a in attempt 1 after 5",
      "10 Work BranchFailed b in attempt 1 after 10: Boom",
      "10 Work Joined fails, all in attempt 1: 1 + 1 + 0 after 10",
      "10 Work Compensating a with 1",
      "13 Work Compensated a after 3",
      "13 Work AttemptFailed 1 after 13: Boom",
      "13 Work RunFinished after 13: Boom"
    ]
  },
  {
    what: "Branch `a` dies with a defect, so `b` is interrupted",
    run: trial(
      Trial.split("Work", { a: () => dieAfter(10, "a"), b: () => slowToStop }).join(Join.allSettled, ({ to }) =>
        to.Next(0)
      )
    ),
    told: [
      ...startsBoth,
      '10 Work BranchFailed a in attempt 1 after 10: died of "a"',
      "15 Work BranchInterrupted b in attempt 1 after 15",
      "15 Work Joined fails, allSettled in attempt 1: 0 + 1 + 1 after 15",
      '15 Work AttemptFailed 1 after 15: died of "a"',
      '15 Work RunFinished after 15: died of "a"'
    ]
  },
  {
    what: "Branch `a` wins a race, but `b` dies with a defect while being interrupted",
    run: trial(
      Trial.split("Work", {
        a: () => succeedAfter(10, 1),
        b: () => Effect.ensuring(Effect.never, dieAfter(5, "b"))
      }).join(Join.any, ({ to }) => to.Next(0))
    ),
    told: [
      ...startsBoth,
      "10 Work BranchSucceeded a in attempt 1 after 10",
      '15 Work BranchFailed b in attempt 1 after 15: died of "b"',
      "15 Work Joined fails, any in attempt 1: 1 + 1 + 0 after 15",
      '15 Work AttemptFailed 1 after 15: died of "b"',
      '15 Work RunFinished after 15: died of "b"'
    ]
  },
  {
    what: "Branch `a` interrupts itself, which interrupts the whole step, including `b`",
    run: trial(
      Trial.split("Work", { a: () => Effect.andThen(Effect.sleep(10), Effect.interrupt), b: () => slowToStop }).join(
        Join.allSettled,
        ({ to }) => to.Next(0)
      )
    ),
    told: [
      ...startsBoth,
      "10 Work BranchInterrupted a in attempt 1 after 10",
      "15 Work BranchInterrupted b in attempt 1 after 15",
      "15 Work Joined fails, allSettled in attempt 1: 0 + 0 + 2 after 15",
      "15 Work AttemptInterrupted 1 after 15",
      "15 Work RunFinished after 15: interrupted"
    ]
  },
  ...[
    { by: "the caller", end: "interrupted", run: interruptedAfter(10, trial(unending)) },
    { by: "the state's timeout", end: "JoinTimeout", run: trial(unending.timeout(10)) },
    { by: "the run's timeout", end: "RunTimeout", run: trialOf(unending).run("x", { timeout: 10 }) }
  ].map(({ by, end, run }) => ({
    what: "The state is interrupted or times out while both branches are running",
    by,
    run,
    told: [
      ...startsBoth,
      "10 Work BranchInterrupted a in attempt 1 after 10",
      "15 Work BranchInterrupted b in attempt 1 after 15",
      "15 Work AttemptInterrupted 1 after 15",
      `15 Work RunFinished after 15: ${end}`
    ]
  }))
])
