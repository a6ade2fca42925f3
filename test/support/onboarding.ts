/** A durable workflow whose signals have replies. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import { succeedAfter } from "./runs.ts"

/** Creates an account once the email address has been confirmed with the right token. */
export class Onboarding extends Workflow.durable("Onboarding", { timeout: Infinity })
  .signal("Confirm", Schema.Struct({ token: Schema.String }), { reply: Schema.Literals(["welcome", "wrong token"]) })
  .signal("Resend", Schema.Void, { reply: Schema.Void })
  .signal("Withdraw", Schema.Void)
  .state("Send", Schema.Struct({ token: Schema.String }), ["Confirm"])
  .state("Confirm", Schema.Struct({ token: Schema.String }), ["Create", "Expired", "Send"])
  .state("Create", Schema.Void, ["Created"])
  .exit("Created", Schema.Void)
  .exit("Expired", Schema.Void)
  .start("Send") {}

export const Send = Onboarding.task("Send", ({ payload, to }) => succeedAfter(10, to.Confirm(payload)))
export const Create = Onboarding.task("Create", ({ to }) => succeedAfter(10, to.Created()))

const Confirm = Onboarding.wait("Confirm", {
  Confirm: ({ payload, signal, stay, to }) =>
    signal.token === payload.token ? to.Create().reply("welcome") : stay("wrong token"),
  Resend: ({ payload, to }) => to.Send(payload).reply(),
  Withdraw: ({ to }) => to.Expired()
}).after("1 day", ({ to }) => to.Expired())

export const onboarding = Onboarding.implement({ Send, Confirm, Create })
