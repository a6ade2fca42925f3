/** Which store changes count, in memory. `durable/worker/store` has the same rules for a journal. */
import { describe, expect, it } from "@effect/vitest"
import { Cause, Effect, Exit, Fiber, Schema, Stream } from "effect"
import { Join, StoreConflict, Workflow } from "sluice"
import type { BranchContext, Handler } from "sluice/types"
import { findRun } from "../../../../src/core/engine/userCode/findRun.ts"
import { passing } from "../../../support/processes.ts"

class Till extends Workflow.define("Till")
  .store({ total: Schema.Int, lines: Schema.Array(Schema.String) }, { total: 0, lines: [] })
  .signal("Tip")
  .state("Work", Schema.Void, ["Done"])
  .exit("Done")
  .start("Work") {}

type Context = Workflow.Context<typeof Till, "Work">
type Store = BranchContext<typeof Till, "Work">["store"]

const add = (store: Store, amount: number) => store.update("total", (total) => total + amount)
const done = ({ to }: Pick<Context, "to">) => to.Done()
const down = Effect.fail("down")

const tip = {
  Tip: ({ stay, store }: Workflow.SignalContext<typeof Till, "Work", "Tip">) => Effect.as(add(store, 5), stay())
}

/** Sends a tip at each of the times, and returns the final store, or the run's defect. */
const storeAfter = (Work: Handler<typeof Till, "Work", "Done", unknown, never>, ...tipsAt: ReadonlyArray<number>) =>
  passing(
    Effect.gen(function* () {
      const run = yield* Till.implement({ Work }).fork()
      for (const at of tipsAt) yield* Effect.forkChild(Effect.delay(run.signal("Tip"), at))
      const exit = yield* Fiber.await(run.fiber)
      return Exit.isSuccess(exit) ? (yield* run.snapshot).store : Cause.squash(exit.cause)
    })
  )

describe("changes that are taken back", () => {
  it.effect("a retry keeps what a signal has appended between the attempt's rows", () =>
    Effect.gen(function* () {
      const Work = Till.task("Work", function* ({ attempt, store, to }) {
        yield* Effect.all([
          store.append("lines", `a${attempt}`),
          Effect.sleep(10),
          store.append("lines", `b${attempt}`)
        ])
        return attempt === 1 ? yield* down : to.Done()
      })
        .retry({ times: 1 })
        .on({ Tip: ({ stay, store }) => Effect.as(store.append("lines", "tip"), stay()) })
      expect(yield* storeAfter(Work, 5)).toMatchObject({ lines: ["tip", "a2", "b2"] })
    })
  )

  it.effect("a signal that ends the state during a retry's delay finds the attempt taken back", () =>
    Effect.gen(function* () {
      const Work = Till.task("Work", ({ store }) => Effect.andThen(add(store, 40), down))
        .retry({ times: 1, delay: 1000 })
        .on({ Tip: done })
      expect(yield* storeAfter(Work, 500)).toMatchObject({ total: 0 })
    })
  )

  it.effect("a poll loses its tolerated failures, and keeps its pending calls even through a retry", () =>
    Effect.gen(function* () {
      const script = ["pending", "tolerated", "pending", "tolerated", "retried", "done"]
      const Work = Till.poll(
        "Work",
        function* ({ pending, store, to }) {
          const next = script.shift()!
          yield* store.append("lines", next)
          return next === "pending" ? pending : next === "done" ? to.Done() : yield* down
        },
        { schedule: 10, failures: 1 }
      ).retry({ times: 1 })
      expect(yield* storeAfter(Work)).toMatchObject({ lines: ["pending", "pending", "done"] })
    })
  )

  it.effect("both attempts of a hedge may set a key, and the winner's value stays", () =>
    Effect.gen(function* () {
      const [setsAfter, endsAfter] = [
        [20, 20],
        [100, 10]
      ]
      const Work = Till.task("Work", function* ({ store, to }) {
        const [before, after] = [setsAfter.shift()!, endsAfter.shift()!]
        yield* Effect.andThen(Effect.delay(store.set("total", after), before), Effect.sleep(after))
        return to.Done()
      }).guard((work) => Effect.race(work, Effect.delay(work, 5)))
      expect(yield* storeAfter(Work)).toMatchObject({ total: 10 })
    })
  )

  it.effect("an undo that is retried counts once", () =>
    Effect.gen(function* () {
      let calls = 0
      const Work = Till.task("Work", (context) => Effect.as(down, done(context)))
        .undo(({ store }) => Effect.andThen(add(store, 1), calls++ < 2 ? down : Effect.void), { retry: { times: 2 } })
        .catch(done)
      expect(yield* storeAfter(Work)).toMatchObject({ total: 1 })
    })
  )

  it.effect("a long attempt is taken back exactly, and does not hold on to each of its updates", () =>
    Effect.gen(function* () {
      let length = 0
      const Work = Till.task("Work", function* (context) {
        const { attempt, store, to } = context
        for (let n = 0; n < 5000; n++)
          yield* Effect.all([add(store, 1), n % 1000 === 0 ? Effect.sleep(10) : Effect.void])
        length = Reflect.get(findRun(context).storeLog.keyLog("total"), "changes").length
        return attempt === 1 ? yield* down : to.Done()
      })
        .retry({ times: 1 })
        .on(tip)
      expect(yield* storeAfter(Work, 5, 25, 45)).toMatchObject({ total: 5015 })
      expect(length).toBeLessThanOrEqual(1000)
    })
  )

  it.effect("the step dies if an update throws without the change that was taken back", () =>
    Effect.gen(function* () {
      const shout = (lines: ReadonlyArray<string>) => [lines[0]!.toUpperCase()]
      const Work = Till.split("Work", {
        first: ({ attempt, store }) =>
          attempt === 1 ? Effect.andThen(store.append("lines", "a"), Effect.delay(down, 10)) : Effect.void,
        second: ({ store }) => Effect.delay(store.update("lines", shout), 5)
      })
        .policy({ first: (branch) => branch.retry({ times: 1 }) })
        .join(Join.all, done)
      expect(yield* storeAfter(Work)).toBeInstanceOf(TypeError)
    })
  )
})

describe("a guard's attempts do not see each other's changes", () => {
  const hedge = <A, E, R>(work: Effect.Effect<A, E, R>) => Effect.race(work, Effect.delay(work, 10))
  const getAndSet = (store: Store) => Effect.flatMap(store.get("total"), (total) => store.set("total", total + 40))
  const record = (store: Store, total: number) => store.append("lines", `${total}`)

  describe.each([
    ["the first attempt of a hedge wins", hedge, [50, 500]],
    ["the second attempt of a hedge wins", hedge, [500, 50]],
    ["a guard repeats a success", <A, E, R>(work: Effect.Effect<A, E, R>) => Effect.andThen(work, work), [20, 20]]
  ] as const)("%s", (_, guard: typeof hedge, durations) => {
    const makePause = () => {
      const left = [...durations]
      return Effect.suspend(() => Effect.sleep(left.shift()!))
    }

    it.effect("a task's `get` and `set` count once, beside a signal's changes", () =>
      Effect.gen(function* () {
        const pause = makePause()
        const Work = Till.task("Work", ({ store, to }) => Effect.as(Effect.andThen(getAndSet(store), pause), to.Done()))
          .guard(guard)
          .on(tip)
        expect(yield* storeAfter(Work, 5, 20)).toMatchObject({ total: 50 })
      })
    )

    it.effect("`update` and `modify` return the total of one attempt", () =>
      Effect.gen(function* () {
        const pause = makePause()
        const Work = Till.task("Work", function* ({ store, to }) {
          yield* record(store, yield* store.update("total", (total) => total + 40))
          yield* record(store, yield* store.modify("total", (total) => [total, total + 1]))
          return yield* Effect.as(pause, to.Done())
        }).guard(guard)
        expect(yield* storeAfter(Work)).toEqual({ total: 41, lines: ["40", "40"] })
      })
    )

    it.effect("a branch's `get` and `set` count once", () =>
      Effect.gen(function* () {
        const pause = makePause()
        const Work = Till.split("Work", {
          other: ({ store }) => add(store, 1),
          charge: ({ store }) => Effect.andThen(getAndSet(store), pause)
        })
          .policy({ charge: (branch) => branch.guard(guard) })
          .join(Join.all, done)
        expect(yield* storeAfter(Work)).toMatchObject({ total: 41 })
      })
    )

    it.effect("a join function reads the total of its own items", () =>
      Effect.gen(function* () {
        const pause = makePause()
        const Work = Till.forEach(
          "Work",
          () => [10, 30],
          ({ item, store }) => add(store, item)
        )
          .join(Join.all, function* ({ store, to }) {
            yield* pause
            return yield* Effect.as(record(store, yield* store.get("total")), to.Done())
          })
          .guard(guard)
        expect(yield* storeAfter(Work)).toEqual({ total: 40, lines: ["40"] })
      })
    )
  })
})

describe("a batch whose items are retried", () => {
  const items = Array.from({ length: 1000 }, (_, index) => index)

  it.effect("the failures share one replay of the other items' callbacks", () =>
    Effect.gen(function* () {
      let calls = 0
      const Work = Till.forEach(
        "Work",
        () => items,
        function* ({ attempt, item, store }) {
          yield* store.update("total", (total) => total + Math.sign(++calls))
          yield* Effect.sleep(1 + item)
          if (attempt === 1 && item % 10 === 0) yield* down
        }
      )
        .policy((item) => item.retry({ times: 1 }))
        .join(Join.all, done)
      expect(yield* storeAfter(Work)).toMatchObject({ total: 1000 })
      // The first item was alone in the log, and is taken back immediately. The other 99 failures share a second replay.
      expect(calls).toBeLessThanOrEqual(1100 + 2 * 1000)
    })
  )

  it.effect("an update that rejects a duplicate does not find the row of its failed attempt", () =>
    Effect.gen(function* () {
      const claim = (lines: ReadonlyArray<string>) => {
        if (lines.includes("seat")) throw new Error("taken")
        return [...lines, "seat"]
      }
      const Work = Till.forEach(
        "Work",
        () => ["other", "seat"],
        function* ({ attempt, item, store }) {
          yield* item === "seat" ? store.update("lines", claim) : store.append("lines", item)
          yield* item === "seat" && attempt === 1 ? down : Effect.sleep(10)
        }
      )
        .policy((item) => item.retry({ times: 1 }))
        .join(Join.all, done)
      expect(yield* storeAfter(Work)).toMatchObject({ lines: ["other", "seat"] })
    })
  )

  it.effect("a watcher sees the total without the failed attempt during the retry's delay", () =>
    passing(
      Effect.gen(function* () {
        const Work = Till.forEach(
          "Work",
          () => [40, 5],
          function* ({ attempt, item, store }) {
            yield* add(store, item)
            yield* item === 40 && attempt === 1 ? Effect.delay(down, 10) : Effect.sleep(1000)
          }
        )
          .policy((item) => item.retry({ times: 1, delay: 100 }))
          .join(Join.all, done)
        const run = yield* Till.implement({ Work }).fork()
        const totals = yield* Stream.runCollect(Stream.changes(Stream.map(run.changes, ({ store }) => store.total)))
        expect(totals.slice(-3)).toEqual([45, 5, 45])
      })
    )
  )
})

describe("an undo that subtracts a result", () => {
  const subtract = ({ result, store }: { readonly result: unknown; readonly store: Store }) =>
    result === undefined ? Effect.void : add(store, -40)
  const charge =
    (millis: number) =>
    ({ store }: { readonly store: Store }) =>
      Effect.as(Effect.andThen(add(store, 40), Effect.sleep(millis)), "receipt")

  it.effect("a loser that finishes late is not subtracted twice", () =>
    Effect.gen(function* () {
      const Work = Till.split("Work", { near: charge(10), far: charge(20) })
        .undo({ near: subtract, far: subtract })
        .join(Join.any, done)
        .on(tip)
      expect(yield* storeAfter(Work, 5)).toMatchObject({ total: 45 })
    })
  )

  const raceWith = (...amounts: ReadonlyArray<number>) =>
    Till.split("Work", { near: charge(10), far: charge(20) })
      .undo({ far: ({ store }) => Effect.forEach(amounts, (amount) => add(store, amount)) })
      .join(Join.any, done)

  it.effect.each([[-40, 2], [2, -40], [-38]])("a loser's undo may keep a fee (%#)", (amounts) =>
    Effect.gen(function* () {
      expect(yield* storeAfter(raceWith(...amounts))).toMatchObject({ total: 42 })
    })
  )

  it.effect("a loser's undo may keep a fee that exceeds its refund, in one update", () =>
    Effect.gen(function* () {
      expect(yield* storeAfter(raceWith(-40 + 50))).toMatchObject({ total: 90 })
    })
  )

  it.effect("a loser and its undo may each count their calls under one key", () =>
    Effect.gen(function* () {
      expect(yield* storeAfter(raceWith(40))).toMatchObject({ total: 120 })
    })
  )

  it.effect.each([subtract, () => Effect.void])("a retry after the join counts each branch once (undo %#)", (undo) =>
    Effect.gen(function* () {
      const Work = Till.split("Work", { near: charge(10), far: charge(20) })
        .undo({ near: undo, far: undo })
        .join(Join.all, ({ attempt, to }) => (attempt === 1 ? down : Effect.succeed(to.Done())))
        .retry({ times: 1 })
      expect(yield* storeAfter(Work)).toMatchObject({ total: 80 })
    })
  )
})

describe("conflicts", () => {
  const conflict = new StoreConflict({ key: "total", method: "set" })

  it.effect.each([
    ["it has read before the change", (store: Store) => store.get("total"), () => Effect.void, conflict],
    ["it has begun before the change", () => Effect.void, () => Effect.void, conflict],
    ["it has read after the change", () => Effect.void, (store: Store) => store.get("total"), { total: 1, lines: [] }]
  ] as const)("a task sets a key that a signal has changed, and %s", ([, before, after, expected]) =>
    Effect.gen(function* () {
      const Work = Till.task("Work", function* ({ store, to }) {
        yield* before(store)
        yield* Effect.sleep(10)
        yield* after(store)
        return yield* Effect.as(store.set("total", 1), to.Done())
      }).on(tip)
      expect(yield* storeAfter(Work, 5)).toEqual(expected)
    })
  )

  const message = {
    Tip: ({ stay, store }: Workflow.SignalContext<typeof Till, "Work", "Tip">) =>
      Effect.as(store.append("lines", "message"), stay())
  }

  it.effect.each([
    ["append", (store: Store) => store.append("lines", "answer")],
    ["has", (store: Store) => store.has("lines")]
  ] as const)("`%s` does not show a task a signal's change, so a later `set` still conflicts", ([, call]) =>
    Effect.gen(function* () {
      const Work = Till.task("Work", function* ({ store, to }) {
        const lines = yield* store.get("lines")
        yield* Effect.sleep(10)
        yield* call(store)
        return yield* Effect.as(store.set("lines", [...lines, "answer"]), to.Done())
      }).on(message)
      expect(yield* storeAfter(Work, 5)).toEqual(new StoreConflict({ key: "lines", method: "set" }))
    })
  )

  it.effect("a task that has read a signal's change can append, and then set the list", () =>
    Effect.gen(function* () {
      const Work = Till.task("Work", function* ({ store, to }) {
        yield* Effect.sleep(10)
        const lines = yield* store.get("lines")
        yield* store.append("lines", "typing")
        return yield* Effect.as(store.set("lines", [...lines, "answer"]), to.Done())
      }).on(message)
      expect(yield* storeAfter(Work, 5)).toEqual({ total: 0, lines: ["message", "answer"] })
    })
  )

  it.effect("a branch can set a key that `has` has found empty, although another branch has changed it", () =>
    Effect.gen(function* () {
      class Lock extends Workflow.define("Lock")
        .store({ owner: Schema.Int })
        .state("Take", Schema.Void, ["Done"])
        .exit("Done", Schema.Array(Schema.Boolean))
        .start("Take") {}
      const Take = Lock.forEach(
        "Take",
        () => [1, 2],
        function* ({ item, store }) {
          yield* Effect.sleep(item * 10)
          if (yield* store.has("owner")) return false
          yield* store.set("owner", item)
          yield* Effect.sleep(5)
          return yield* Effect.as(store.remove("owner"), true)
        }
      ).join(Join.all, ({ results, to }) => to.Done(results))
      expect((yield* passing(Lock.implement({ Take }).run())).payload).toEqual([true, true])
    })
  )

  it.effect("a conflict in an async function is a defect, which no catch handles", () =>
    Effect.gen(function* () {
      const Work = Till.forEach(
        "Work",
        () => [1, 2],
        async ({ item, store }) => {
          await Promise.resolve()
          await store.set("total", item)
        }
      )
        .join(Join.all, done)
        .catch(done)
      const exit = yield* Effect.exit(Till.implement({ Work }).run())
      expect(Exit.isFailure(exit) && Cause.squash(exit.cause)).toEqual(conflict)
    })
  )

  it.effect("in a branch, `update` returns nothing and `modify` is a defect", () =>
    Effect.gen(function* () {
      const results: Array<unknown> = []
      const Work = Till.split("Work", {
        *number({ store }) {
          results.push(yield* add(store, 1))
          // @ts-expect-error JavaScript can still call it.
          yield* store.modify("total", (total) => [total, total + 1])
        }
      }).join(Join.all, done)
      expect([yield* storeAfter(Work), results]).toEqual([
        new StoreConflict({ key: "total", method: "modify" }),
        [undefined]
      ])
    })
  )
})
