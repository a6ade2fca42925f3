/** Once a join has decided, only the defects of its branches and its source still count, and each is reported once. */
import { describe, expect, it } from "@effect/vitest"
import { Cause, Deferred, Effect, Exit, Fiber, Option, References, Stream } from "effect"
import { Join, Workflow } from "sluice"
import * as Observer from "sluice/observer"
import { toPromise } from "sluice/promise"
import type { Handler } from "sluice/types"
import { Fan, implement } from "../../../support/fan.ts"
import { untyped } from "../../../support/loose.ts"
import { describeExit, say, storyOf } from "../../../support/story.ts"

type Work = Effect.Effect<unknown, unknown>
type Items = Iterable<Work> | Stream.Stream<Work, unknown>

const done = ({ to }: Pick<Workflow.Context<typeof Fan, "Work">, "to">) => to.Done(0)
const each = (items: () => Items, concurrency: number | "unbounded" = "unbounded") =>
  Fan.forEach("Work", items, ({ item }) => item, { concurrency })
const run = (Work: Handler<typeof Fan, "Work", "Done", unknown, never>) => implement(Work).run()

const [wins, fails] = [Effect.sleep(10), Effect.delay(Effect.fail("first"), 10)]
/** Waits until it is interrupted, and then takes 5 ms to end as `end` does. */
const stopsWith = (end: Work) =>
  Effect.uninterruptibleMask((restore) => Effect.catchCause(restore(Effect.never), () => Effect.delay(end, 5)))
const stopsBadly = Effect.ensuring(Effect.never, Effect.delay(Effect.die("bug"), 5))

describe.each<[string, (first: Work, late: Work) => Items]>([
  ["a branch", (first, late) => [first, late]],
  ["a stream", (first, late) => Stream.concat(Stream.succeed(first), Stream.drain(Stream.fromEffect(late)))]
])("%s that ends after the join has decided", (_, items) => {
  it.live.each<[string, Work, string]>([
    ["a success", stopsWith(Effect.void), "15 Done"],
    ["a failure", stopsWith(Effect.fail("late")), "15 Done"],
    ["a defect", stopsBadly, "15 dies bug"]
  ])("fails the run only by a defect (its end: %s)", ([, late, story]) =>
    Effect.gen(function* () {
      expect(yield* storyOf(run(each(() => items(wins, late)).join(Join.any, done)))).toBe(story)
      const failed = yield* storyOf(run(each(() => items(fails, late)).join(Join.all, done)))
      expect(failed).toBe(story.replace("Done", "fails first"))
    })
  )

  it.live("adds its defect to the one that has ended the join", () =>
    Effect.gen(function* () {
      const Work = each(() => items(Effect.delay(Effect.die("first"), 10), stopsBadly)).join(Join.any, done)
      expect(yield* storyOf(run(Work))).toBe("15 dies first and dies bug")
    })
  )
})

describe.each<[string, (run: Work) => Work]>([
  ["in its caller's fiber", (run) => run],
  ["in its own fiber", Effect.provide(Observer.layer(() => {}))]
])("a join that is stopped from outside while it runs %s", (_, place) => {
  const interrupted = (work: Work) =>
    Effect.gen(function* () {
      const fiber = yield* Effect.forkChild(place(work))
      yield* Effect.delay(Fiber.interrupt(fiber), 10)
      const exit = yield* Fiber.await(fiber)
      const cause = Exit.isFailure(exit) ? exit.cause : Cause.empty
      const state = Option.getOrUndefined(Workflow.failureContext(cause))?.state
      return `${Cause.hasDies(cause) ? "defect" : describeExit(exit)} in ${state} ${Cause.pretty(cause).match(/Fan\.Work/g)}`
    })

  it.live("is only interrupted if its branches stop well", () =>
    Effect.map(storyOf(interrupted(run(each(() => [stopsWith(Effect.fail("late"))]).join(Join.all, done)))), (story) =>
      expect(story).toBe("15 interrupted in undefined null")
    )
  )

  it.live("reports a branch's defect with its state, once", () =>
    Effect.map(storyOf(interrupted(run(each(() => [stopsBadly]).join(Join.all, done)))), (story) =>
      expect(story).toBe("15 defect in Work Fan.Work")
    )
  )

  it.live("ignores a branch's defect if the state's timeout has stopped it", () =>
    Effect.map(
      storyOf(
        place(
          run(
            each(() => [stopsBadly])
              .join(Join.all, done)
              .timeout(10)
          )
        )
      ),
      (story) => expect(story).toBe("15 fails JoinTimeout")
    )
  )

  it.live("ignores a branch's defect if it is interrupted inside the state's timeout", () =>
    Effect.gen(function* () {
      const Work = each(() => [stopsBadly]).join(Join.all, done)
      expect(yield* storyOf(interrupted(run(Work.timeout(100))))).toBe("15 interrupted in undefined null")
    })
  )

  it.live("keeps its decision if `within` passes while the losers stop", () =>
    Effect.gen(function* () {
      const Work = each(() => [fails, stopsWith(Effect.void)]).join(Join.allSettled({ failures: 0, within: 12 }), done)
      expect(yield* storyOf(place(run(Work)))).toBe("15 fails ToleranceExceeded")
    })
  )
})

it.live("a defect of `until` stands if `within` passes while the losers stop", () =>
  Effect.gen(function* () {
    const rule = Join.allSettled({ within: 12, until: () => Effect.runSync(Effect.die("bug")) })
    expect(yield* storyOf(run(each(() => [wins, stopsWith(Effect.void)]).join(rule, done)))).toBe("15 dies bug")
  })
)

it.live("a branch's failure is reported together with the defect of its finalizer", () =>
  Effect.gen(function* () {
    const a = () =>
      Effect.andThen(
        Effect.addFinalizer(() => Effect.die("bug")),
        fails
      )
    expect(yield* storyOf(run(Fan.split("Work", { a }).join(Join.all, done)))).toBe("10 fails first and dies bug")
  })
)

it.live("a loser is interrupted in the name of the fiber that awaits the join", () =>
  Effect.gen(function* () {
    const ids: Array<unknown> = []
    const loser = Effect.onInterrupt(Effect.never, (interruptors) => Effect.sync(() => ids.push(...interruptors)))
    yield* run(each(() => [loser, Effect.void]).join(Join.any, done))
    expect(ids).toEqual([yield* Effect.fiberId])
  })
)

it.live("an async loser is aborted before the join function runs, wherever its fiber has yielded", () =>
  Effect.gen(function* () {
    for (let operations = 3; operations < 12; operations++)
      for (let turns = 0; turns < 4; turns++) {
        const signals: Array<AbortSignal> = []
        const Work = Fan.split("Work", {
          loser: async ({ abortSignal }) => {
            signals.push(abortSignal)
            await new Promise(() => {})
          },
          winner: () => Effect.replicateEffect(Effect.yieldNow, turns)
        })
          .policy({ loser: (loser) => loser.timeout("1 hour").retry({ times: 1 }) })
          .join(Join.any, ({ to }) => to.Done(signals.every(({ aborted }) => aborted)))
        const outcome = yield* Effect.provideService(run(Work), References.MaxOpsBeforeYield, operations)
        expect(outcome.payload).toBe(true)
      }
  })
)

// Only a retry calls the function in a fiber that the join can already interrupt.
it.live("an async function that decides the race against itself is aborted before the join function runs", () =>
  Effect.gen(function* () {
    const [gate, signals] = [Deferred.makeUnsafe<void>(), [] as Array<AbortSignal>]
    const Work = Fan.split("Work", {
      winner: () => Deferred.await(gate),
      loser: async ({ abortSignal, attempt }) => {
        if (attempt === 1) throw new Error("busy")
        signals.push(abortSignal)
        Deferred.doneUnsafe(gate, Exit.void)
        await new Promise(() => {})
      }
    })
      .policy({ loser: (loser) => loser.retry({ times: 1 }) })
      .join(Join.any, ({ to }) => to.Done(signals.map(({ aborted }) => aborted)))
    expect((yield* run(Work)).payload).toEqual([true])
  })
)

it.each<[string, Work]>([
  ["is interrupted", Effect.never],
  ["fails", Effect.uninterruptible(Effect.andThen(Effect.replicateEffect(Effect.yieldNow, 3), Effect.fail("late")))]
])("an error's stack names the branch that failed the join, and not a loser that %s", async (_, loser) => {
  const first = () => Effect.andThen(Effect.yieldNow, Effect.fail(new Error("down")))
  const Work = Fan.split("Work", { first, loser: () => loser }).join(Join.all, done)
  await expect(toPromise(run(Work))).rejects.toHaveProperty(
    "stack",
    expect.stringContaining("Fan.Work (branch 'first')")
  )
})

describe("a branch that succeeds after the join has decided", () => {
  const late = Effect.uninterruptible(Effect.sleep(20))
  const undoing = (first: Work) =>
    each(() => [Effect.sleep(5), first, late]).undo(({ cause, index }) =>
      say(`undo ${index} as it ${describeExit(Exit.failCause(cause))}`)
    )

  it.live("is undone as a loser if the join continues", () =>
    Effect.map(storyOf(run(undoing(wins).join(Join.atLeast(2), done))), (story) =>
      expect(story).toBe("20 undo 2 as it interrupted, 20 Done")
    )
  )

  it.live("is undone with the others, for the same cause, if the join fails", () =>
    Effect.map(storyOf(run(undoing(fails).join(Join.all, done))), (story) =>
      expect(story).toBe(
        "20 undo 1 as it fails first, 20 undo 2 as it fails first, 20 undo 0 as it fails first, 20 fails first"
      )
    )
  )
})

describe("the source of a `forEach`", () => {
  it.live.each<[string, () => Set<number> | Map<number, number> | Array<number>]>([
    ["an array", () => [1, 2]],
    ["a Set", () => new Set([1, 2])],
    ["a Map", () => new Map([1, 2].entries())]
  ])("is copied if it is %s, so an item may change it", ([, make]) =>
    Effect.gen(function* () {
      const items = make()
      const empty = () => (Array.isArray(items) ? items.splice(0) : items.clear())
      const Work = Fan.forEach(
        "Work",
        (): Iterable<unknown> => items,
        ({ index }) => Effect.as(say(`item ${index}`), empty()),
        { concurrency: 1 }
      )
      expect(yield* storyOf(run(Work.join(Join.all, done)))).toBe("0 item 0, 0 item 1, 0 Done")
    })
  )

  it.live.each<[string, unknown]>([
    ["null", null],
    ["a string", "ab"],
    ["an Effect", Effect.succeed([])],
    ["an object that is not iterable", {}],
    ["a Promise that is also iterable", Object.assign(Promise.resolve([]), { [Symbol.iterator]: () => [].values() })]
  ])("must not be %s", ([, items]) =>
    Effect.map(storyOf(run(each(() => untyped(items)).join(Join.all, done))), (story) =>
      expect(story).toBe("0 dies InvalidResult")
    )
  )

  it.live.each<[string, Stream.Stream<Work>]>([
    ["emits another item", Stream.fromEffect(Effect.as(Effect.uninterruptible(Effect.sleep(20)), say("late item")))],
    ["ends", Stream.drain(Stream.fromEffect(Effect.uninterruptible(Effect.sleep(20))))]
  ])("changes nothing if it %s after the join has decided", ([, rest]) =>
    Effect.gen(function* () {
      const items = () => Stream.concat(Stream.succeed(wins), rest)
      expect(yield* storyOf(run(each(items).join(Join.any, done)))).toBe("20 Done")
    })
  )

  it.live("is not read further once the join has decided", () =>
    Effect.gen(function* () {
      let reads = 0
      const items = function* () {
        while (++reads < 10) yield Effect.void
      }
      yield* run(each(items).join(Join.atLeast(2), done))
      expect(reads).toBe(2)
    })
  )
})
