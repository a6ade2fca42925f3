/** What the second submission of a form gets, if the first has failed, was dropped, or never finishes. */
import { expect, it } from "@effect/vitest"
import { Deferred, Effect, Fiber } from "effect"
import { MemoryDatabase, make } from "../../../src/durable/backends/memory/MemoryJournal.ts"
import { forgetFormResults } from "../../../src/durable/records/formReceipts.ts"
import { submitOnce } from "../../../src/operate/page/submitOnce.ts"
import { passing } from "../../support/processes.ts"

const makeSubmit = () => {
  const journal = make(new MemoryDatabase())
  const submit = <A, E>(action: Effect.Effect<A, E>, once = "1") =>
    submitOnce(journal, new URLSearchParams({ once }), action)
  return { journal, submit }
}

it.live("an action finishes although the browser drops its request, and the second click gets its result", () =>
  Effect.gen(function* () {
    const { submit } = makeSubmit()
    const started = yield* Deferred.make<void>()
    const slow = Effect.andThen(
      Deferred.succeed(started, undefined),
      Effect.delay(Effect.succeed("first"), "5 seconds")
    )
    const dropped = yield* Effect.forkChild(submit(slow))
    yield* Deferred.await(started)
    yield* Fiber.interrupt(dropped)
    expect(yield* submit(Effect.succeed("second"))).toBe("first")
  }).pipe(passing)
)

it.live("a form whose action has failed can be sent again", () =>
  Effect.gen(function* () {
    const { submit } = makeSubmit()
    expect(yield* Effect.flip(submit(Effect.fail("down")))).toBe("down")
    expect(yield* submit(Effect.succeed("second"))).toBe("second")
  }).pipe(passing)
)

it.live("if the first submission never finishes, the second says so, and does not act", () =>
  Effect.gen(function* () {
    const { submit } = makeSubmit()
    yield* Effect.forkChild(submit(Effect.never))
    yield* Effect.sleep("1 second")
    expect(yield* Effect.flip(submit(Effect.die("acted")))).toMatchObject({ status: 409 })
  }).pipe(passing)
)

it.live("the journal remembers 100 forms, and a deletion removes the results that may name runs", () =>
  Effect.gen(function* () {
    const { journal, submit } = makeSubmit()
    for (let n = 0; n <= 100; n++) yield* submit(Effect.succeed("first"), `${n}`)
    const again = (once: string) => submit(Effect.succeed("second"), once)
    expect([yield* again("1"), yield* again("0")]).toEqual(["first", "second"])
    yield* forgetFormResults(journal)
    expect(yield* again("100")).toBe("second")
  }).pipe(passing)
)
