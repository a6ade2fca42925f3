/** Tests the forms that a handler can take, and the loop that moves a run from state to state. */
import { describe, expect, it } from "@effect/vitest"
import { Context, Effect, Exit, Fiber, Schema } from "effect"
import { Workflow } from "sluice"
import { Loop } from "../../../support/loop.ts"
import { Boom, defectsOf, settle, succeedAfter, valueOf } from "../../../support/runs.ts"

class Steps extends Workflow.define("Steps")
  .state("First", Schema.Number, ["Second", "Refused"])
  .state("Second", Schema.Struct({ doubled: Schema.Number }), ["Done"])
  .exit("Done", Schema.String)
  .exit("Refused", Schema.Void)
  .start("First") {}

describe("writing and executing handlers", () => {
  const second = ({ payload, to }: Workflow.Context<typeof Steps, "Second">) => to.Done(`${payload.doubled}`)

  const forms = {
    function: Steps.implement({
      First: ({ payload, to }) => (payload < 0 ? to.Refused() : to.Second({ doubled: payload * 2 })),
      Second: second
    }),
    route: Steps.implement({
      First: ({ payload, to }) => (payload < 0 ? to.Refused() : to.Second({ doubled: payload * 2 })),
      Second: second
    }),
    "function that returns a completed Effect": Steps.implement({
      First: ({ payload, to }) => Effect.succeed(payload < 0 ? to.Refused() : to.Second({ doubled: payload * 2 })),
      Second: ({ payload, to }) => Effect.succeed(to.Done(`${payload.doubled}`))
    }),
    "function that returns an asynchronous Effect": Steps.implement({
      First: ({ payload, to }) => succeedAfter(10, payload < 0 ? to.Refused() : to.Second({ doubled: payload * 2 })),
      Second: ({ payload, to }) => succeedAfter(10, to.Done(`${payload.doubled}`))
    }),
    "generator method": Steps.implement({
      *First({ payload, to }) {
        if (payload < 0) return to.Refused()
        const doubled = yield* succeedAfter(10, payload * 2)
        return to.Second({ doubled })
      },
      *Second({ payload, to }) {
        return to.Done(yield* Effect.succeed(`${payload.doubled}`))
      }
    }),
    "generator task": Steps.implement({
      First: Steps.task("First", function* ({ payload, to }) {
        if (payload < 0) return to.Refused()
        return to.Second({ doubled: yield* succeedAfter(10, payload * 2) })
      }),
      Second: Steps.task("Second", second)
    }),
    "function that returns a generator": Steps.implement({
      First: ({ payload, to }) =>
        (function* () {
          if (payload < 0) return to.Refused()
          return to.Second({ doubled: yield* succeedAfter(10, payload * 2) })
        })(),
      Second: ({ payload, to }) =>
        (function* () {
          return to.Done(yield* Effect.succeed(`${payload.doubled}`))
        })()
    }),
    "Effect.fn": Steps.implement({
      First: Effect.fn("First")(function* ({ payload, to }: Workflow.Context<typeof Steps, "First">) {
        if (payload < 0) return to.Refused()
        return to.Second({ doubled: yield* succeedAfter(10, payload * 2) })
      }),
      Second: second
    })
  }

  it.effect.each(Object.entries(forms).map(([form, workflow]) => ({ form, workflow })))(
    "a run ends in the exit state that its handlers choose (handlers written as: $form)",
    ({ workflow }) =>
      Effect.gen(function* () {
        expect(yield* valueOf(workflow.run(4))).toEqual({ _tag: "Done", payload: "8" })
        expect(yield* valueOf(workflow.run(-1))).toEqual({ _tag: "Refused", payload: undefined })
      })
  )

  it.effect(
    "the Effect from `workflow.run` can be executed twice with the same outcome, however the handlers are written",
    () =>
      Effect.gen(function* () {
        for (const workflow of Object.values(forms)) {
          const run = workflow.run(4)
          expect(yield* valueOf(run)).toEqual({ _tag: "Done", payload: "8" })
          expect(yield* valueOf(run)).toEqual({ _tag: "Done", payload: "8" })
        }
      })
  )

  it.effect("an error thrown by a function or generator handler becomes a defect", () =>
    Effect.gen(function* () {
      const boom = new Error("boom")
      const dying = (payload: number): number => {
        if (payload === 4) throw boom
        return payload
      }
      const workflows = [
        Steps.implement({
          First: ({ payload, to }) => (dying(payload) < 0 ? to.Refused() : to.Second({ doubled: 1 })),
          Second: second
        }),
        Steps.implement({
          First: ({ payload, to }) => (dying(payload) < 0 ? to.Refused() : to.Second({ doubled: 1 })),
          Second: second
        }),
        Steps.implement({
          *First({ payload, to }) {
            yield* Effect.sleep(1)
            return dying(payload) < 0 ? to.Refused() : to.Second({ doubled: 1 })
          },
          Second: second
        }),
        Steps.implement({
          First: ({ payload, to }) =>
            (function* () {
              yield* Effect.succeed(1)
              return dying(payload) < 0 ? to.Refused() : to.Second({ doubled: 1 })
            })(),
          Second: second
        })
      ]
      for (const workflow of workflows) expect(defectsOf(yield* settle(workflow.run(4)))).toEqual([boom])
    })
  )

  it.effect(
    "a generator handler fails with the same error whether the yielded Effect fails synchronously or asynchronously",
    () =>
      Effect.gen(function* () {
        const error = new Boom({ id: "bad" })
        const fails = (failure: Effect.Effect<never, Boom>) =>
          Steps.implement({
            *First({ payload, to }) {
              if (payload > 0) yield* failure
              return payload < 0 ? to.Refused() : to.Second({ doubled: 1 })
            },
            Second: second
          })
        expect(yield* Effect.flip(fails(Effect.fail(error)).run(1))).toBe(error)
        expect(yield* Effect.flip(fails(Effect.andThen(Effect.yieldNow, Effect.fail(error))).run(1))).toBe(error)
      })
  )

  it.effect("a handler's context contains the input, run id, payload, attempt number and declared targets", () =>
    Effect.gen(function* () {
      const seen: Array<unknown> = []
      const workflow = Steps.implement({
        First: ({ attempt, input, payload, run, to }) => {
          seen.push({ attempt, input, payload, id: run.id, targets: Object.keys(to) })
          return payload < 0 ? to.Refused() : to.Second({ doubled: payload * 2 })
        },
        Second: ({ attempt, input, payload, run, to }) => {
          seen.push({ attempt, input, payload, id: run.id, targets: Object.keys(to) })
          return to.Done("done")
        }
      })
      yield* workflow.run(4, { id: "run-1" })
      expect(seen).toEqual([
        { attempt: 1, input: 4, payload: 4, id: "run-1", targets: ["Second", "Refused"] },
        { attempt: 1, input: 4, payload: { doubled: 8 }, id: "run-1", targets: ["Done"] }
      ])
    })
  )

  it.effect("a handler can use an Effect service that the caller provides to the run", () =>
    Effect.gen(function* () {
      class Factor extends Context.Service<Factor, { readonly by: number }>()("test/Factor") {}
      const workflow = Steps.implement({
        *First({ payload, to }) {
          const { by } = yield* Factor
          return payload < 0 ? to.Refused() : to.Second({ doubled: payload * by })
        },
        Second: second
      })
      const outcome = yield* Effect.provideService(workflow.run(4), Factor, { by: 3 })
      expect(outcome).toEqual({ _tag: "Done", payload: "12" })
    })
  )
})

describe("fairness during busy loops", () => {
  // The loop is finite, so that starving the other fibers fails the test instead of hanging it.
  const many = 20_000_000

  const loops = {
    "a function": (onStep: () => void) =>
      Loop.implement({
        Again: ({ payload, to }) => {
          onStep()
          return payload < many ? to.Again(payload + 1) : to.Done(payload)
        }
      }),
    "a completed Effect": (onStep: () => void) =>
      Loop.implement({
        Again: ({ payload, to }) => {
          onStep()
          return Effect.succeed(payload < many ? to.Again(payload + 1) : to.Done(payload))
        }
      }),
    "a lazy Effect": (onStep: () => void) =>
      Loop.implement({
        Again: ({ payload, to }) =>
          Effect.sync(() => {
            onStep()
            return payload < many ? to.Again(payload + 1) : to.Done(payload)
          })
      }),
    "a generator that never yields": (onStep: () => void) =>
      Loop.implement({
        // biome-ignore lint/correctness/useYield: a generator that never waits
        *Again({ payload, to }) {
          onStep()
          return payload < many ? to.Again(payload + 1) : to.Done(payload)
        }
      })
  }

  // The loop must also be interruptible.
  it.effect.each(Object.entries(loops).map(([form, loop]) => ({ form, loop })))(
    "a run does not block other fibers when it is in a busy loop (handler written as: $form)",
    ({ loop }) =>
      Effect.gen(function* () {
        let steps = 0
        const fiber = yield* Effect.forkChild(loop(() => void steps++).run(0))
        const seen: Array<number> = []
        for (let turn = 0; turn < 5; turn++) {
          yield* Effect.yieldNow
          seen.push(steps)
        }
        expect(new Set(seen).size).toBeGreaterThan(2)
        yield* Fiber.interrupt(fiber)
        expect(steps).toBeLessThan(many)
        expect(Exit.hasInterrupts(yield* Fiber.await(fiber))).toBe(true)
      })
  )

  it.effect("two concurrent runs in busy loops take turns", () =>
    Effect.gen(function* () {
      const turns: Array<string> = []
      const loop = (name: string) =>
        Loop.implement({
          Again: ({ payload, to }) => {
            if (turns.at(-1) !== name) turns.push(name)
            return payload < 20_000 ? to.Again(payload + 1) : to.Done(payload)
          }
        })
      yield* Effect.all([loop("a").run(0), loop("b").run(0)], { concurrency: "unbounded" })
      expect(turns.length).toBeGreaterThan(4)
    })
  )
})
