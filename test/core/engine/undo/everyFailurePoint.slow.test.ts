/**
 * The main rollback guarantee: wherever and however a run fails, exactly the steps that it started are undone, once
 * each, in reverse order.
 */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Fiber, Schema } from "effect"
import { TestClock } from "effect/testing"
import { Workflow } from "sluice"
import { Boom, ended, isInterrupted } from "../../../support/runs.ts"
import { chain, endingOf, type Form, forms, Ledger, type Trouble } from "../../../support/saga.ts"

const boom = new Error("boom")

/** The ways to stop a run, each with the Effect that the run is executing when it stops. */
const endings: ReadonlyArray<{ readonly ending: string; readonly effect: Effect.Effect<never, string> }> = [
  { ending: "fail", effect: Effect.fail("boom") },
  { ending: "die", effect: Effect.die(boom) },
  { ending: "timeout", effect: Effect.never },
  { ending: "interrupt", effect: Effect.never }
]

/**
 * Every point in a chain of steps, with every way to stop there. A delayed transition runs no code, so it cannot fail
 * or die.
 */
const troubles = (length: number): ReadonlyArray<Trouble & { readonly ending: string }> =>
  Array.from({ length }, (_, index) => index + 1).flatMap((step) =>
    (["step", "state after step", "delay after step"] as const).flatMap((where) =>
      endings
        .filter(({ ending }) => where !== "delay after step" || ending === "timeout" || ending === "interrupt")
        .map(({ effect, ending }) => ({ ending, effect, step, where }))
    )
  )

const lengths = [1, 2, 3, 8]

const chains = forms.flatMap((form) => lengths.map((length) => ({ name: form.name, form, length })))

/** Runs a chain of steps until it reaches the injected fault, and returns how the run ended. */
const runInto = (length: number, form: Form, trouble: Trouble & { readonly ending: string }, ledger: Ledger) =>
  Effect.gen(function* () {
    const { ending } = trouble
    const workflow = chain(length, form, trouble, ledger)
    const fiber = yield* Effect.forkChild(workflow.run(undefined, ending === "timeout" ? { timeout: "1 minute" } : {}))
    yield* TestClock.adjust("2 minutes")
    if (ending === "interrupt") yield* Effect.forkChild(Fiber.interrupt(fiber))
    yield* TestClock.adjust("1 minute")
    return ended(fiber)
  })

describe("rolling back a chain of steps", () => {
  it.effect.each(chains)(
    "a failed or interrupted run compensates exactly the steps that it started (number of steps: $length, kind of step: $name)",
    ({ form, length }) =>
      Effect.gen(function* () {
        const all = Array.from({ length }, (_, index) => `Step ${index + 1}`)
        for (const trouble of troubles(length)) {
          const ledger = new Ledger()
          const exit = yield* runInto(length, form, trouble, ledger)
          const { ending, step, where } = trouble
          const completed = all.slice(0, where === "step" ? step - 1 : step)
          expect({ where, step, ended: endingOf(exit), done: ledger.done, undone: ledger.undone }).toEqual({
            where,
            step,
            ended: ending,
            done: completed,
            undone: [...(where === "step" ? [`Step ${step}, unfinished`] : []), ...completed.toReversed()]
          })
        }
      })
  )

  it.effect("a chain that succeeds undoes none of its steps", () =>
    Effect.gen(function* () {
      for (const { form, length } of chains) {
        const ledger = new Ledger()
        const nowhere = { where: "step", step: 0, effect: Effect.never, ending: "none" } as const
        const exit = yield* runInto(length, form, nowhere, ledger)
        expect({ ended: endingOf(exit), done: ledger.done.length, undone: ledger.undone }).toEqual({
          ended: "success",
          done: length,
          undone: []
        })
      }
    })
  )
})

class Pair extends Workflow.define("Pair")
  .state("First", Schema.Void, ["Second"])
  .state("Second", Schema.Void, ["Last"])
  .state("Last", Schema.Void, ["Done"])
  .exit("Done", Schema.Void)
  .start("First") {}

describe("rolling back synchronous steps", () => {
  it.effect("a step is compensated even if it interrupts its own run just before returning", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const fibers: Array<Fiber.Fiber<unknown, unknown>> = []
      const workflow = Pair.implement({
        First: Pair.task("First", ({ to }) => to.Second()).undo(() => ledger.undo("first")),
        Second: Pair.task("Second", ({ to }) => {
          fibers[0]!.interruptUnsafe()
          return to.Last()
        }).undo(({ result }) => result && ledger.undo("second"), { grace: 0 }),
        Last: ({ to }) => Effect.as(Effect.never, to.Done())
      })
      const fiber = yield* Effect.forkChild(workflow.run())
      fibers.push(fiber)
      yield* TestClock.adjust(10)
      expect(isInterrupted(ended(fiber))).toBe(true)
      expect(ledger.undone).toEqual(["second", "first"])
    })
  )

  it.effect("a step that throws is compensated without a result, before the previous step", () =>
    Effect.gen(function* () {
      const ledger = new Ledger()
      const workflow = Pair.implement({
        First: Pair.task("First", ({ to }) => to.Second()).undo(() => ledger.undo("first")),
        Second: Pair.task("Second", ({ run, to }) => {
          if (run.id !== "") throw new Boom({ id: "second" })
          return to.Last()
        }).undo(({ result }) => ledger.undo(`second with ${result}`)),
        Last: ({ to }) => to.Done()
      })
      const exit = yield* Effect.exit(workflow.run())
      expect(endingOf(exit)).toBe("die")
      expect(ledger.undone).toEqual(["second with undefined", "first"])
    })
  )
})
