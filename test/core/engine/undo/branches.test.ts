/**
 * Rolling back a split whose branches are stopped by a timeout, by an interruption, or because the join no longer needs
 * them.
 */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Exit, Fiber, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Join, JoinTimeout, Workflow } from "sluice"
import { Boom, ended, errorOf, failAfter, isInterrupted, settle, succeedAfter, valueOf } from "../../../support/runs.ts"
import { Ledger, Round, round } from "../../../support/saga.ts"
import { Timeline } from "../../../support/timeline.ts"

const boom = new Boom({ id: "later" })

/** A branch that succeeds after 10 milliseconds, and one that goes on for ever. */
const oneOfTwo = (ledger: Ledger) =>
  Round.split("Work", { a: () => succeedAfter(10, "a"), b: () => Effect.as(Effect.never, "b") })
    .undo(
      {
        a: ({ result }) => result !== undefined && ledger.undo(result),
        b: ({ result }) => result !== undefined && ledger.undo(result)
      },
      { grace: 0 }
    )
    .join(Join.all, ({ to }) => to.After("joined"))

describe("a timeout on a join", () => {
  it.effect("successful branches are undone before the catch handler receives the `JoinTimeout`", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const work = oneOfTwo(ledger)
        .timeout(50)
        .catch(({ error, to }) => to.Recovered([error instanceof JoinTimeout, ...ledger.undone]))
      const outcome = yield* valueOf(round(ledger, work).run("x"))
      expect(outcome.payload).toEqual([true, "a"])
      expect(ledger.undone).toEqual(["a"])
    })
  )

  // The `retry` policy makes three attempts, and all of them time out.
  it.effect("a `split` compensates its successful branches each time its join times out", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const work = oneOfTwo(ledger).timeout(50).retry({ times: 2 })
      expect(errorOf(yield* settle(round(ledger, work).run("x")))).toBeInstanceOf(JoinTimeout)
      expect(ledger.undone).toEqual(["a", "a", "a", "before"])
    })
  )
})

describe("interrupting a run during parallel work", () => {
  it.effect("an interrupted run undoes its successful branches first, and then the earlier states", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const fiber = yield* Effect.forkChild(round(ledger, oneOfTwo(ledger)).run("x"))
      yield* TestClock.adjust(20)
      yield* Fiber.interrupt(fiber)
      expect(isInterrupted(ended(fiber))).toBe(true)
      expect(ledger.undone).toEqual(["a", "before"])
    })
  )

  it.effect("compensations start only after the finalizers of the interrupted branches have finished", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const time = new Timeline()
      const work = Round.split("Work", {
        a: () => succeedAfter(10, "a"),
        b: () => Effect.as(time.track("b", Effect.never, 100), "b")
      })
        .undo({ a: ({ result }) => result !== undefined && time.mark("a undone") }, { grace: 0 })
        .join(Join.all, ({ to }) => to.After("joined"))
      const fiber = yield* Effect.forkChild(round(ledger, work).run("x"))
      yield* TestClock.adjust(20)
      yield* Effect.forkChild(Fiber.interrupt(fiber))
      yield* TestClock.adjust(1_000)
      expect(time.entries).toEqual(["0 b starts", "120 b interrupted", "120 a undone"])
    })
  )

  it.effect("a run compensates every `forEach` item if it is interrupted while joining their results", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const work = Round.forEach(
        "Work",
        () => ["a", "b", "c"],
        ({ item }) => item
      )
        .undo(({ result }) => result !== undefined && ledger.undo(result))
        .join(Join.all, ({ to }) => Effect.as(Effect.never, to.After("joined")))
      const fiber = yield* Effect.forkChild(round(ledger, work).run("x"))
      yield* TestClock.adjust(20)
      yield* Fiber.interrupt(fiber)
      expect(ledger.undone).toEqual(["c", "b", "a", "before"])
    })
  )
})

describe("rolling back a `forEach` with limited concurrency", () => {
  it.effect("when an item fails, the items that started are undone, but not the items that never started", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const work = Round.forEach(
        "Work",
        () => [1, 2, 3, 4, 5, 6],
        ({ item }) => (item === 4 ? failAfter(10, "4") : succeedAfter(10, item)),
        { concurrency: 1 }
      )
        .undo(({ item }) => ledger.undo(`${item}`))
        .join(Join.all, ({ to }) => to.After("joined"))
      expect(Exit.isFailure(yield* settle(round(ledger, work).run("x")))).toBe(true)
      expect(ledger.undone).toEqual(["4", "3", "2", "1", "before"])
    })
  )

  it.effect("concurrent items are undone in reverse order of completion, not in reverse list order", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const work = Round.forEach(
        "Work",
        () => [50, 20, 40, 10],
        ({ item }) => succeedAfter(item, item),
        { concurrency: 2 }
      )
        .undo(({ result }) => result !== undefined && ledger.undo(`${result}`), { grace: 0 })
        .join(Join.all, ({ to }) => to.After("joined"))
      yield* settle(round(ledger, work, Effect.fail(boom)).run("x"))
      // The items complete at 20, 50, 60 and 60 ms: item 40 starts at 20 ms, and item 10 starts at 50 ms.
      expect(ledger.undone.slice(2)).toEqual(["50", "20", "before"])
      expect(ledger.undone.slice(0, 2).sort()).toEqual(["10", "40"])
    })
  )
})

describe("late results from branches with an infinite `grace`", () => {
  /** A quick branch that decides the join, and a slow branch that cannot be interrupted. */
  const tooLate = (ledger: Ledger) =>
    Round.split("Work", { quick: () => succeedAfter(10, "quick"), slow: () => succeedAfter(50, "slow") })
      .undo({ quick: ({ result }) => result !== undefined && ledger.undo(result) }, { grace: 0 })
      .undo({ slow: ({ result }) => result !== undefined && ledger.undo(result) }, { grace: Infinity })

  // The branch succeeds after losing `Join.any`, and is undone right away. The rollback must not undo it again.
  it.effect("a branch is not compensated twice if it succeeds after losing a race and the run later fails", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const work = tooLate(ledger).join(Join.any, ({ results, to }) => to.After(results.branch))
      yield* settle(round(ledger, work, Effect.fail(boom)).run("x"))
      expect(ledger.undone).toEqual(["slow", "quick", "before"])
    })
  )

  it.effect("a branch is compensated if it succeeds after losing a `Join.any` race, even though the run succeeds", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const work = tooLate(ledger).join(Join.any, ({ results, to }) => to.After(results.branch))
      expect((yield* valueOf(round(ledger, work).run("x"))).payload).toBe("quick")
      expect(ledger.undone).toEqual(["slow"])
    })
  )

  it.effect("a branch that succeeds after the join has failed is undone before the catch handler runs", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const work = Round.split("Work", { slow: () => succeedAfter(50, "slow"), bad: () => failAfter(10, "bad") })
        .undo({ slow: ({ result }) => result !== undefined && ledger.undo(result) }, { grace: Infinity })
        .join(Join.all, ({ to }) => to.After("joined"))
        .catch(({ error, to }) => to.Recovered([error.id, ...ledger.undone]))
      expect((yield* valueOf(round(ledger, work).run("x"))).payload).toEqual(["bad", "slow"])
    })
  )

  it.effect("a branch is compensated if it succeeds after its `split` is interrupted or times out", () =>
    Effect.gen(function* () {
      const stubborn = (ledger: Ledger) =>
        Round.split("Work", { slow: () => succeedAfter(50, "slow"), never: () => Effect.as(Effect.never, "never") })
          .undo({ slow: ({ result }) => result !== undefined && ledger.undo(result) }, { grace: Infinity })
          .join(Join.all, ({ to }) => to.After("joined"))
      const interrupted = new Ledger()
      const fiber = yield* Effect.forkChild(round(interrupted, stubborn(interrupted)).run("x"))
      yield* TestClock.adjust(20)
      yield* Effect.forkChild(Fiber.interrupt(fiber))
      yield* TestClock.adjust(1_000)
      const late = new Ledger()
      yield* settle(round(late, stubborn(late).timeout(20)).run("x"))
      expect([interrupted.undone, late.undone]).toEqual([
        ["slow", "before"],
        ["slow", "before"]
      ])
    })
  )

  // The loser of `Join.any` is compensated before the winner. The winner is compensated only when a later state fails.
  it.effect("a rollback also compensates a `forEach` item that lost a race but succeeded later", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const work = Round.forEach(
        "Work",
        () => [10, 50],
        ({ item }) => succeedAfter(item, item)
      )
        .undo(({ result }) => result !== undefined && ledger.undo(`${result}`), { grace: Infinity })
        .join(Join.any, ({ to }) => to.After("joined"))
      yield* settle(round(ledger, work, Effect.fail(boom)).run("x"))
      expect(ledger.undone).toEqual(["50", "10", "before"])
    })
  )
})

describe("the order of compensations", () => {
  it.effect("a rollback compensates branches, `forEach` items and states in reverse order of completion", () =>
    Effect.gen(function* () {
      class Tour extends Workflow.define("Tour")
        .state("One", Schema.Void, ["Two"])
        .state("Two", Schema.Void, ["Three"])
        .state("Three", Schema.Void, ["Four"])
        .state("Four", Schema.Void, ["Done"])
        .exit("Done", Schema.Void)
        .start("One") {}
      const ledger = new Ledger()
      const workflow = Tour.implement({
        One: Tour.split("One", { x: () => succeedAfter(30, "x"), y: () => succeedAfter(10, "y") })
          .undo(
            {
              x: ({ result }) => result !== undefined && ledger.undo("x"),
              y: ({ result }) => result !== undefined && ledger.undo("y")
            },
            { grace: 0 }
          )
          .join(Join.all, ({ to }) => to.Two()),
        Two: Tour.task("Two", ({ to }) => to.Three()).undo(() => ledger.undo("two")),
        Three: Tour.forEach(
          "Three",
          () => [20, 30, 10],
          ({ item }) => succeedAfter(item, item)
        )
          .undo(({ result }) => result !== undefined && ledger.undo(`${result}`), { grace: 0 })
          .join(Join.allSettled, ({ to }) => to.Four()),
        Four: ({ run, to }) => (run.id === "" ? Effect.succeed(to.Done()) : Effect.fail(boom))
      })
      yield* settle(workflow.run())
      expect(ledger.undone).toEqual(["30", "20", "10", "two", "x", "y"])
    })
  )

  it.effect("compensations run one at a time, each finishing before the next starts", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const time = new Timeline()
      const work = Round.forEach(
        "Work",
        () => ["a", "b"],
        ({ item }) => item
      )
        .undo(({ result }) => result !== undefined && time.track(`undo ${result}`, Effect.sleep(10)))
        .join(Join.all, ({ to }) => to.After("joined"))
      yield* settle(round(ledger, work, Effect.fail(boom)).run("x"))
      expect(time.entries).toEqual(["0 undo b starts", "10 undo b done", "10 undo a starts", "20 undo a done"])
    })
  )
})
