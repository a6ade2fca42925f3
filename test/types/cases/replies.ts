/** Rejects a reply that is missing, unexpected or of the wrong type. */
import { Effect, Schema } from "effect"
import { type RunNotFound, Workflow } from "sluice"

class Onboarding extends Workflow.define("Onboarding")
  .signal("Confirm", Schema.Struct({ token: Schema.String }), { reply: Schema.Literals(["welcome", "wrong token"]) })
  .signal("Withdraw", Schema.Void)
  .state("Confirm", Schema.String, ["Created", "Withdrawn"])
  .exit("Created", Schema.String)
  .exit("Withdrawn", Schema.Void)
  .start("Confirm") {}

export const forgotten = Onboarding.wait("Confirm", {
  Confirm: ({ payload, to }) => to.Created(payload) // expect: "'Confirm'", 'to.Created(...).reply(...)'
})
export const forgottenOnOnePath = Onboarding.wait("Confirm", {
  // expect: 'to.Created(...).reply(...)'
  Confirm: ({ payload, signal, to }) => (signal.token === "" ? to.Created("").reply("welcome") : to.Created(payload))
})
export const forgottenInAGenerator = Onboarding.wait("Confirm", {
  // expect: 'to.Created(...).reply(...)'
  *Confirm({ payload, to }) {
    yield* Effect.void
    return to.Created(payload)
  }
})
export const wrongReply = Onboarding.wait("Confirm", {
  Confirm: ({ payload, to }) => to.Created(payload).reply("welcom") // expect: '"welcom"', '"welcome"'
})
export const wrongReplyOfOneThatStays = Onboarding.wait("Confirm", {
  Confirm: ({ stay }) => stay(403) // expect: '403', '"wrong token"'
})
export const stayWithoutAReply = Onboarding.wait("Confirm", {
  Confirm: ({ stay }) => stay() // expect: 'Expected 1 argument'
})
export const stayItself = Onboarding.wait("Confirm", {
  Confirm: ({ stay }) => stay // expect: "'Confirm'", "the result of 'stay'", 'call it'
})
export const noReplyIsDeclared = Onboarding.wait("Confirm", {
  Withdraw: ({ to }) => to.Withdrawn().reply("bye") // expect: "'reply'"
})
export const noReplyToATimeout = Onboarding.wait("Confirm", {}).after("1 day", ({ to }) => to.Withdrawn().reply("bye")) // expect: "'reply'"
export const noSchema = Workflow.define("NoSchema").signal("Go", Schema.Void, { reply: "text" }) // expect: 'string'

declare const onboarding: Workflow.Workflow<typeof Onboarding, never, never>
export const unhandled: Effect.Effect<string, RunNotFound> = onboarding.signal("ada", "Confirm", { token: "" }) // expect: 'NotWaiting'
export const otherReply: Effect.Effect<number, unknown> = onboarding.signal("ada", "Confirm", { token: "" }) // expect: 'number'
