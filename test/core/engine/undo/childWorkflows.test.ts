/** Rolling back child workflows: which steps are undone, in what order, and with which services. */
import { describe, expect, it } from "@effect/vitest"
import { Cause, Effect, Fiber, Layer, Option, Schema } from "effect"
import { TestClock } from "effect/testing"
import { CompensationFailed, RunTimeout, Workflow } from "sluice"
import {
  bookedTable,
  Desk,
  Journey,
  journey,
  NoTable,
  noTable,
  type Pay,
  Stay,
  silentTable,
  sleep,
  stay,
  type Table
} from "../../../support/journey.ts"
import { Boom, ended, errorOf, failureOf, isInterrupted, settle, valueOf } from "../../../support/runs.ts"
import { endingOf, Ledger } from "../../../support/saga.ts"

const boom = new Boom({ id: "pay" })

const refused: Pay<Boom> = () => Effect.fail(boom)

/** Provides the child workflow `Stay`, with a `Desk` service that records each cancellation in the ledger. */
const withStay = <A, E>(ledger: Ledger, table: Table, run: Effect.Effect<A, E, Stay>) =>
  Effect.provide(run, Layer.provide(stay(table), Desk.writing(ledger)))

describe("rolling back a completed child workflow", () => {
  it.effect("a failed parent compensates every completed step in reverse order, including its child's steps", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const run = withStay(ledger, bookedTable, journey(ledger, sleep, refused).run("Rome"))
      expect(yield* failureOf(run)).toBe(boom)
      expect(ledger.undone).toEqual(["car", "table 9", "room in Rome", "flight"])
    })
  )

  it.effect("the child's steps are undone whether the parent fails, dies, times out or is interrupted", () =>
    Effect.gen(function* () {
      const endings: ReadonlyArray<{ readonly ending: string; readonly pay: Pay<Boom> }> = [
        { ending: "fail", pay: refused },
        { ending: "die", pay: () => Effect.die("dead") },
        { ending: "timeout", pay: () => Effect.never },
        { ending: "interrupt", pay: () => Effect.never }
      ]
      for (const { ending, pay } of endings) {
        const ledger = new Ledger()
        const options = ending === "timeout" ? { timeout: "1 minute" as const } : {}
        const run = withStay(ledger, bookedTable, journey(ledger, sleep, pay).run("Rome", options))
        const fiber = yield* Effect.forkChild(run)
        yield* TestClock.adjust("2 minutes")
        if (ending === "interrupt") yield* Fiber.interrupt(fiber)
        expect({ ended: endingOf(ended(fiber)), undone: ledger.undone }).toEqual({
          ended: ending,
          undone: ["car", "table 9", "room in Rome", "flight"]
        })
      }
    })
  )

  // An exit state without that option compensates nothing.
  it.effect("a parent compensates its child's steps on reaching an exit state marked `rollback: true`", () =>
    Effect.gen(function* () {
      const off = new Ledger()
      yield* valueOf(withStay(off, bookedTable, journey(off, sleep, ({ to }) => Effect.succeed(to.Off())).run("Rome")))
      expect(off.undone).toEqual(["car", "table 9", "room in Rome", "flight"])
      const done = new Ledger()
      const paid = journey(done, sleep, ({ payload, to }) => Effect.succeed(to.Done(payload))).run("Rome")
      expect(yield* valueOf(withStay(done, bookedTable, paid))).toEqual({ _tag: "Done", payload: "table 9" })
      expect(done.undone).toEqual([])
    })
  )

  it.effect("the child's compensations use the child's services rather than the parent's", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const run = withStay(ledger, bookedTable, journey(ledger, sleep, refused).run("Rome"))
      yield* settle(Effect.provide(run, Desk.writing(ledger, "not this desk: ")))
      expect(ledger.undone).toEqual(["car", "table 9", "room in Rome", "flight"])
    })
  )

  // The child's own data is its input, payload, run id and store.
  it.effect("a child's compensation receives the child's own data and the error that made the parent fail", () =>
    Effect.gen(function* () {
      const seen: Array<unknown> = []
      class Inner extends Workflow.define("Inner")
        .failure(CompensationFailed)
        .store({ note: Schema.String })
        .state("Only", Schema.String, ["Done"])
        .exit("Done", Schema.Number)
        .start("Only") {}
      class Outer extends Workflow.define("Outer")
        .state("Call", Schema.Number, ["Last"])
        .state("Last", Schema.Number, ["Done"])
        .exit("Done", Schema.Number)
        .start("Call") {}
      const inner = Workflow.layer(
        Inner.implement({
          Only: Inner.task("Only", function* ({ payload, store, to }) {
            yield* store.set("note", "kept")
            return to.Done(payload.length)
          }).undo(
            ({ cause, input, result, run, store }) =>
              result &&
              Effect.map(store.getOption("note"), (note) => {
                seen.push({
                  input,
                  payload: result.payload,
                  id: run.id,
                  note: Option.getOrNull(note),
                  why: Cause.squash(cause)
                })
              }),
            { grace: 0 }
          )
        })
      )
      const outer = Outer.implement({
        Call: Workflow.call(Inner, ({ payload }) => "x".repeat(payload), {
          Done: ({ result, to }) => to.Last(result)
        }),
        Last: ({ payload, to }) => (payload < 0 ? Effect.succeed(to.Done(0)) : Effect.fail(boom))
      })
      yield* settle(Effect.provide(outer.run(3, { id: "run-1" }), inner))
      expect(seen).toEqual([{ input: "xxx", payload: 3, id: "run-1/Call", note: "kept", why: boom }])
    })
  )
})

describe("rolling back a failed child workflow", () => {
  it.effect("the child is rolled back before the parent's catch handler receives its error", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const call = sleep.catchTag("NoTable", ({ error, to }) => to.Home([error.at, ...ledger.undone]))
      const run = withStay(ledger, noTable, journey(ledger, call, refused).run("Rome"))
      expect((yield* valueOf(run)).payload).toEqual(["nine", "room in Rome"])
      expect(ledger.undone).toEqual(["room in Rome"])
    })
  )

  it.effect("an uncaught error in the child rolls back the child first and then the parent", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const run = withStay(ledger, noTable, journey(ledger, sleep, refused).run("Rome"))
      expect(yield* failureOf(run)).toEqual(new NoTable({ at: "nine" }))
      expect(ledger.undone).toEqual(["room in Rome", "flight"])
    })
  )

  it.effect("a timed-out child is rolled back before the parent catches `StateTimeout`", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const call = sleep.timeout("1 second").catchTag("StateTimeout", ({ to }) => to.Home([...ledger.undone]))
      const run = withStay(ledger, silentTable, journey(ledger, call, refused).run("Rome"))
      expect((yield* valueOf(run)).payload).toEqual(["room in Rome"])
    })
  )
})

describe("a child workflow that ends in an exit state with `rollback: true`", () => {
  it.effect("the child's steps are undone exactly once, before the parent continues", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const full: Table = ({ to }) => Effect.succeed(to.Full("full"))
      const call = Journey.task(
        "Sleep",
        Workflow.call(Stay, ({ payload }) => payload, {
          Booked: ({ result, to }) => to.Car(result),
          Full: ({ result, to }) => to.Home([result, ...ledger.undone])
        })
      )
      const home = journey(ledger, call, refused)
      expect((yield* valueOf(withStay(ledger, full, home.run("Rome")))).payload).toEqual(["full", "room in Rome"])
      const failing = new Ledger()
      const lost = journey(failing, sleep, refused, Effect.fail(boom))
      expect(yield* failureOf(withStay(failing, full, lost.run("Rome")))).toBe(boom)
      expect(failing.undone).toEqual(["room in Rome", "flight"])
    })
  )
})

describe("interrupting a parent while its child is running", () => {
  it.effect("interrupting the parent rolls back the child and then the parent, and waits for both", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const run = withStay(ledger, silentTable, journey(ledger, sleep, refused).run("Rome"))
      const fiber = yield* Effect.forkChild(run)
      yield* TestClock.adjust(100)
      yield* Fiber.interrupt(fiber)
      expect(isInterrupted(ended(fiber))).toBe(true)
      expect(ledger.undone).toEqual(["room in Rome", "flight"])
    })
  )

  it.effect("a `RunTimeout` of the parent rolls back the child and then the parent", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const run = withStay(ledger, silentTable, journey(ledger, sleep, refused).run("Rome", { timeout: "1 second" }))
      expect(yield* failureOf(run)).toBeInstanceOf(RunTimeout)
      expect(ledger.undone).toEqual(["room in Rome", "flight"])
    })
  )
})

describe("rolling back a recursive workflow", () => {
  class Nest extends Workflow.define("Nest")
    .failure(Schema.Union([Schema.String, CompensationFailed]))
    .state("Level", Schema.Number, ["Deeper", "Bottom"])
    .state("Deeper", Schema.Number, ["Bottom"])
    .state("Bottom", Schema.Number, ["Done"])
    .exit("Done", Schema.Number)
    .start("Level") {}

  /** Recurses down to level 0, and fails at level `failsAt` on the way back up. */
  const nest = (ledger: Ledger, failsAt: number) =>
    Workflow.layer(
      Nest.implement({
        Level: Nest.task("Level", ({ payload, to }) =>
          Effect.as(Effect.sleep(10), payload === 0 ? to.Bottom(payload) : to.Deeper(payload))
        ).undo(({ result }) => result && ledger.undo(`level ${result.payload}`), { grace: 0 }),
        Deeper: Workflow.call(Nest, ({ payload }) => payload - 1, {
          Done: ({ payload, to }) => to.Bottom(payload)
        }),
        Bottom: Nest.task("Bottom", ({ payload, to }) =>
          payload === failsAt ? Effect.fail(`at ${payload}`) : Effect.succeed(to.Done(payload))
        ).undo(({ result }) => result && ledger.undo(`bottom of ${result.payload}`), { grace: 0 })
      })
    )

  it.effect("every level of the recursion is undone exactly once, whichever level fails", () =>
    Effect.gen(function* () {
      for (const failsAt of [0, 1, 2, 3]) {
        const ledger = new Ledger()
        const run = Effect.provide(Nest.run(3), nest(ledger, failsAt))
        expect(errorOf(yield* settle(run))).toBe(`at ${failsAt}`)
        const above = [0, 1, 2, 3].filter((level) => level < failsAt).map((level) => `bottom of ${level}`)
        expect(ledger.undone).toEqual([...above.toReversed(), "level 0", "level 1", "level 2", "level 3"])
      }
      const ledger = new Ledger()
      expect(yield* valueOf(Effect.provide(Nest.run(3), nest(ledger, -1)))).toEqual({ _tag: "Done", payload: 3 })
      expect(ledger.undone).toEqual([])
    })
  )
})
