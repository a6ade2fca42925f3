/**
 * Tests the `check` option, which validates payloads against their schemas at run time in case the types were bypassed.
 */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Fiber, Schema } from "effect"
import { InvalidPayload, Join, Workflow } from "sluice"
import * as Testing from "sluice/testing"
import { defectsOf, settle, valueOf } from "../../support/runs.ts"

class Parcel extends Schema.Class<Parcel>("Parcel")({ weight: Schema.Finite }) {}

class Post extends Workflow.define("Post")
  .signal("Label", Schema.NonEmptyString)
  .event("Scale", Schema.Finite.check(Schema.isGreaterThan(0)))
  .state("Weigh", Schema.Finite, ["Stamp"])
  .state("Stamp", Parcel, ["Sent"])
  .exit("Sent", Schema.NonEmptyString)
  .start("Weigh", "Stamp") {}

/** Bypasses the compiler, to pass a value of the wrong type. */
const cast = <A>(value: unknown): A => value as A

const Weigh = ({ payload, to }: Workflow.Context<typeof Post, "Weigh">) => to.Stamp(new Parcel({ weight: payload }))
const Stamp = ({ payload, to }: Workflow.Context<typeof Post, "Stamp">) => to.Sent(`${payload.weight}`)

const problemOf = <A, E, R>(run: Effect.Effect<A, E, R>) =>
  Effect.map(settle(run), (exit) => {
    const [defect] = defectsOf(exit)
    return defect instanceof InvalidPayload ? `${defect.state}: ${defect.what}` : defect
  })

describe("validating payloads with `check: true`", () => {
  const post = Post.implement({ Weigh, Stamp }, { check: true })

  it.effect("a run completes normally if every payload matches its schema", () =>
    Effect.gen(function* () {
      expect(yield* post.run(3)).toEqual({ _tag: "Sent", payload: "3" })
    })
  )

  it.effect("a run dies with `InvalidPayload` if its initial payload does not match the schema", () =>
    Effect.gen(function* () {
      expect(yield* problemOf(post.run(Number.NaN))).toBe("Weigh: the payload of 'Weigh'")
      expect(yield* problemOf(post.run(1, { from: { Stamp: cast({ weight: 1 }) } }))).toBe(
        "Stamp: the payload of 'Stamp'"
      )
    })
  )

  it.effect("an invalid payload in an immediate or delayed transition causes a defect that explains the mismatch", () =>
    Effect.gen(function* () {
      const later = Post.implement(
        { Weigh: ({ to }) => to.Stamp.after("1 day", cast({ weight: 1 })), Stamp },
        { check: true }
      )
      expect(yield* problemOf(later.run(1))).toBe("Weigh: the payload of 'Stamp'")
      const [defect] = defectsOf(
        yield* settle(Post.implement({ Weigh, Stamp: ({ to }) => to.Sent("") }, { check: true }).run(1))
      )
      expect((defect as InvalidPayload).message).toBe(
        "State 'Stamp' of workflow 'Post': the payload of 'Sent' does not match its schema:\nExpected a value with a length of at least 1"
      )
    })
  )

  it.effect("emitting a custom event with an invalid payload causes a defect, even if there is no observer", () =>
    Effect.gen(function* () {
      const telling = Post.implement(
        {
          Weigh: ({ emit, payload, to }) => Effect.as(emit.Scale(-payload), to.Stamp(new Parcel({ weight: 1 }))),
          Stamp
        },
        { check: true }
      )
      expect(yield* problemOf(telling.run(1))).toBe("Weigh: the event 'Scale'")
    })
  )

  it.effect.each([
    ["a wait", Post.wait("Stamp", { Label: ({ signal, to }) => to.Sent(signal) })],
    ["`.on`", Post.task("Stamp", () => Effect.never).on({ Label: ({ signal, to }) => to.Sent(signal) })],
    [
      "a branch",
      Post.split("Stamp", { label: Workflow.signal("Label") }).join(Join.all, ({ results, to }) =>
        to.Sent(results.label)
      )
    ]
  ] as const)("a signal for %s fails its sender if it does not match its schema, and the run lives", ([, Stamp]) =>
    Effect.gen(function* () {
      const signalled = Post.implement({ Weigh, Stamp }, { check: true })
      const handle = yield* signalled.fork(1, { id: "p" })
      yield* Effect.yieldNow
      expect(yield* problemOf(handle.signal("Label", ""))).toBe("Stamp: the signal 'Label'")
      expect(yield* problemOf(signalled.signal("p", "Label", "", { id: "l" }))).toBe("Stamp: the signal 'Label'")
      yield* signalled.signal("p", "Label", "fragile", { id: "l" })
      expect(yield* Fiber.join(handle.fiber)).toEqual({ _tag: "Sent", payload: "fragile" })
    })
  )

  it.effect("a run dies if a branch's result does not match its schema", () =>
    Effect.gen(function* () {
      const Split = Post.split("Stamp", { one: () => 0.5, other: () => 0.5 })
        .journal({ one: Schema.Int })
        .join(Join.all, ({ results, to }) => to.Sent(`${results.one}`))
      expect(yield* problemOf(Post.implement({ Weigh, Stamp: Split }, { check: true }).run(1))).toBe(
        "Stamp: the value of branch 'one'"
      )
    })
  )
})

it.effect("payload validation is off by default, but `Testing.run` turns it on unless `check` is `false`", () =>
  Effect.gen(function* () {
    const handlers = { Weigh, Stamp: ({ to }: Workflow.Context<typeof Post, "Stamp">) => to.Sent("") }
    expect(yield* valueOf(Post.implement(handlers).run(1))).toEqual({ _tag: "Sent", payload: "" })
    const problems = yield* Effect.forEach([{}, { check: false }], (options) =>
      Effect.map(Testing.run(Post.implement(handlers, options), 1), ({ exit }) => defectsOf(exit!).length)
    )
    expect(problems).toEqual([1, 0])
  })
)
