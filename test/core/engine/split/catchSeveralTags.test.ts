/** `.catchTag` takes an array of tags, as Effect's does. */
import { assert, expectTypeOf, it } from "@effect/vitest"
import { Data, Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"

class Declined extends Data.TaggedError("Declined")<{ code: number }> {}
class Expired extends Data.TaggedError("Expired")<{ code: number }> {}
class Offline extends Data.TaggedError("Offline") {}

const errors = [new Declined({ code: 1 }), new Expired({ code: 2 }), new Offline()]
const pay = (n: number): Effect.Effect<number, Declined | Expired | Offline> => errors[n] ?? Effect.succeed(0)

class Pay extends Workflow.define("Pay")
  .state("Charge", Schema.Int, ["Done"])
  .exit("Done", Schema.Int)
  .start("Charge") {}

const charge = Workflow.activity(pay, Schema.Int).policy((work) =>
  work.catchTag(["Declined", "Expired"], ({ error }) => error.code)
)

const workflows: Readonly<Record<string, Workflow.Workflow<typeof Pay, Offline, never>>> = {
  task: Pay.implement({
    Charge: Pay.task("Charge", ({ payload, to }) => Effect.map(pay(payload), to.Done)).catchTag(
      ["Declined", "Expired"],
      ({ error, to }) => to.Done(error.code)
    )
  }),
  branch: Pay.implement({
    Charge: Pay.split("Charge", { card: ({ payload }) => pay(payload) })
      .policy({ card: (card) => card.catchTag(["Declined", "Expired"], ({ error }) => error.code) })
      .join(Join.all, ({ results, to }) => to.Done(results.card))
  }),
  activity: Pay.implement({
    Charge: Workflow.perform(Pay, "Charge", { card: charge.with(({ payload }) => payload) }).join(
      Join.all,
      ({ results, to }) => to.Done(results.card)
    )
  })
}

it.effect.each(Object.keys(workflows))("an array catches each of its tags, and no other error (on: %s)", (form) =>
  Effect.gen(function* () {
    const ends = yield* Effect.forEach([0, 1, 2, 3], (n) =>
      Effect.match(workflows[form]!.run(n), { onSuccess: ({ payload }) => payload, onFailure: ({ _tag }) => _tag })
    )
    assert.deepStrictEqual(ends, [1, 2, "Offline", 0])
  })
)

it.effect("an array in a variable leaves the other errors in the workflow's type", () =>
  Effect.gen(function* () {
    const tags = ["Declined", "Expired"] as const
    const task = Pay.task("Charge", ({ payload, to }) => Effect.map(pay(payload), to.Done))
    const branch = Pay.split("Charge", { card: ({ payload }) => pay(payload) })
      .policy({ card: (card) => card.catchTag(tags, ({ error }) => error.code) })
      .join(Join.all, ({ results, to }) => to.Done(results.card))
    const errors = yield* Effect.all([
      Effect.flip(Pay.implement({ Charge: task.catchTag(tags, ({ error, to }) => to.Done(error.code)) }).run(2)),
      Effect.flip(Pay.implement({ Charge: branch }).run(2))
    ])
    expectTypeOf(errors).toEqualTypeOf<[Offline, Offline]>()
    assert.deepStrictEqual(errors, [new Offline(), new Offline()])
  })
)
