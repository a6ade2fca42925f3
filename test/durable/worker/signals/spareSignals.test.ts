/** A signal that a split's branches do not need any more must not hold up the state's `.on` and `.after` handlers. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import { playIn } from "./places.ts"

class Contract extends Workflow.durable("Contract", { timeout: Infinity })
  .signals({ Approve: { payload: Schema.Int }, Sign: { payload: Schema.Int }, Withdraw: { payload: Schema.Int } })
  .signal("Note", Schema.Int, { reply: Schema.String })
  .state("Open", Schema.Void, ["Signed", "Withdrawn"])
  .exit("Signed")
  .exit("Withdrawn")
  .start("Open") {}

const signatures = Contract.split("Open", {
  approval: Workflow.signal("Approve"),
  signature: Workflow.signal("Sign")
}).join(Join.all, ({ to }) => to.Signed())

const workflow = Contract.implement({
  Open: signatures.on({
    Note: ({ stay }) => Effect.as(Effect.sleep(10), stay("noted")),
    Withdraw: ({ to }) => to.Withdrawn()
  })
})

it.each([
  ["memory", "Sign", "Signed"],
  ["a slow journal", "Sign", "Signed"],
  ["a journal", "Sign", "Signed"],
  ["a slow journal", "Withdraw", "Withdrawn"]
] as const)("in %s, `.on` handlers and then %s work after a double click", (place, last, expected) =>
  playIn(place, { Definition: Contract, workflow }, function* ({ replies, send, state }) {
    for (const signal of ["Approve", "Approve", "Note", "Note", last])
      yield* Effect.andThen(send(signal), Effect.sleep(200))
    expect([replies[2], replies[3], yield* state]).toEqual(["noted", "noted", expected])
  })
)

it.each(["memory", "a slow journal"] as const)("in %s, a timer fires after a double click", (place) => {
  const workflow = Contract.implement({ Open: signatures.after("2 seconds", ({ to }) => to.Withdrawn()) })
  return playIn(place, { Definition: Contract, workflow }, function* ({ send, state }) {
    yield* send("Approve", "Approve")
    expect(yield* Effect.delay(state, "3 seconds")).toBe("Withdrawn")
  })
})
