/** Neither the stack nor the heap grows with the length of a run. */
import { describe, expect, it } from "@effect/vitest"
import { Effect } from "effect"
import { Loop } from "../../../support/loop.ts"
import { heapInUse } from "../../../support/memory.ts"

it.effect("a generator handler can yield 400,000 Effects in a single step", () =>
  Effect.gen(function* () {
    const workflow = Loop.implement({
      *Again({ payload, to }) {
        let sum = 0
        for (let i = 0; i < payload; i++) {
          sum += yield* Effect.sync(() => 1)
          sum += yield* Effect.succeed(1)
        }
        return payload < 0 ? to.Again(0) : to.Done(sum)
      }
    })
    expect((yield* workflow.run(200_000)).payload).toBe(400_000)
  })
)

describe("runs with very many transitions", () => {
  const million = 1_000_000

  const forms = {
    "a function": Loop.implement({
      Again: ({ payload, to }) => (payload < million ? to.Again(payload + 1) : to.Done(payload))
    }),
    "a completed Effect": Loop.implement({
      Again: ({ payload, to }) => Effect.succeed(payload < million ? to.Again(payload + 1) : to.Done(payload))
    }),
    "a lazy Effect": Loop.implement({
      Again: ({ payload, to }) => Effect.sync(() => (payload < million ? to.Again(payload + 1) : to.Done(payload)))
    }),
    "a generator": Loop.implement({
      *Again({ payload, to }) {
        const next = yield* Effect.sync(() => payload + 1)
        return payload < million ? to.Again(next) : to.Done(payload)
      }
    })
  }

  it.effect.each(Object.entries(forms).map(([form, workflow]) => ({ form, workflow })))(
    "a million transitions do not overflow the stack (kind of handler: $form)",
    ({ workflow }) =>
      Effect.gen(function* () {
        expect(yield* workflow.run(0)).toEqual({ _tag: "Done", payload: million })
      })
  )

  it.effect("a run uses about as much memory after 250,000 transitions as after 1,000", () =>
    Effect.gen(function* () {
      const many = 250_000
      let held: Array<number> = []
      const weigh = (payload: number): number => {
        if (payload === 1_000 || payload === many) held.push(heapInUse())
        return payload + 1
      }
      const workflows = [
        Loop.implement({
          Again: ({ payload, to }) => (payload < many ? to.Again(weigh(payload)) : to.Done(weigh(payload)))
        }),
        Loop.implement({
          Again: ({ payload, to }) =>
            Effect.sync(() => (payload < many ? to.Again(weigh(payload)) : to.Done(weigh(payload))))
        }),
        // Uses the step's Scope in every tenth step.
        Loop.implement({
          *Again({ payload, to }) {
            if (payload % 10 === 0) yield* Effect.addFinalizer(() => Effect.void)
            return payload < many ? to.Again(weigh(payload)) : to.Done(weigh(payload))
          }
        }),
        // A policy, which counts attempts.
        Loop.implement({
          Again: Loop.task("Again", ({ payload, to }) =>
            payload < many ? to.Again(weigh(payload)) : to.Done(weigh(payload))
          ).retry({ times: 1 })
        })
      ]
      for (const workflow of workflows) {
        held = []
        yield* workflow.run(0)
        expect(held).toHaveLength(2)
        // Retaining even a few bytes per transition would add a megabyte.
        expect(held[1]! - held[0]!).toBeLessThan(500_000)
      }
    })
  )
})
