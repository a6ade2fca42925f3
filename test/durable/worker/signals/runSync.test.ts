/** `early: "drop"` judges a state in the same way, whether `Effect.runSync` or `runPromise` has started the run. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Exit, Fiber, Schema, Scope } from "effect"
import { Workflow } from "sluice"
import { onTestFinished } from "vitest"

class Call extends Workflow.define("Call")
  .signal("Answer", Schema.Void, { early: "drop" })
  .signal("Bye", Schema.Void, { early: "drop", reply: Schema.String })
  .state("Ring", Schema.Void, ["Check"])
  .state("Check", Schema.Void, ["Talk"])
  .state("Talk", Schema.Void, ["Ended"])
  .exit("Ended")
  .start("Ring") {}

const waits = {
  Ring: Call.wait("Ring", { Answer: ({ to }) => to.Check() }),
  Talk: Call.wait("Talk", { Bye: ({ to }) => to.Ended().reply("bye") })
}

const manyMicrotasks = async () => {
  for (let count = 0; count < 20; count++) await undefined
}

const checks = [
  [
    "an async function without I/O passes the signal on",
    Call.task("Check", async ({ to }) => manyMicrotasks().then(() => to.Talk())),
    "bye"
  ],
  [
    "a Promise without I/O passes the signal on",
    Call.task("Check", ({ to }) => Effect.as(Effect.promise(manyMicrotasks), to.Talk())),
    "bye"
  ],
  ["a state that waits drops the signal", Call.task("Check", () => Effect.never), "NotWaiting"]
] as const

const makeScope = () => {
  const scope = Scope.makeUnsafe()
  onTestFinished(() => Effect.runPromise(Scope.close(scope, Exit.void)))
  return scope
}

const burst = (run: Workflow.RunHandle<typeof Call, unknown>) =>
  Effect.andThen(run.signal("Answer"), run.signal("Bye")).pipe(Effect.catch(({ _tag }) => Effect.succeed(_tag)))

describe.each(checks)("%s", (_, Check, expected) => {
  const fork = () => Scope.provide(Call.implement({ ...waits, Check }).fork(), makeScope())

  it.each(["runPromise", "runSync"] as const)("if `%s` has forked the run", async (runner) => {
    expect(await Effect.runPromise(burst(await Effect[runner](fork())))).toBe(expected)
  })

  it("if the `runSync` that forks the run also sends the signals", async () => {
    const sending = Effect.flatMap(fork(), (run) => Effect.forkDetach(burst(run), { startImmediately: true }))
    expect(await Effect.runPromise(Fiber.join(Effect.runSync(sending)))).toBe(expected)
  })
})

it("`runSync` finishes a run that has to drop a signal on its way", () => {
  const call = Call.implement({
    Ring: ({ to }) => to.Check(),
    Check: function* ({ run, to }) {
      expect(yield* Effect.flip(askToEnd(run.id))).toMatchObject({ _tag: "NotWaiting" })
      return to.Talk()
    },
    Talk: Call.task("Talk", ({ to }) => to.Ended()).on({
      Answer: ({ stay }) => stay(),
      Bye: ({ stay }) => stay("too early")
    })
  })
  const askToEnd = (id: string): Effect.Effect<string, unknown> => call.signal(id, "Bye")
  expect(Effect.runSync(call.run(undefined, { id: "c" }))).toMatchObject({ _tag: "Ended" })
})
