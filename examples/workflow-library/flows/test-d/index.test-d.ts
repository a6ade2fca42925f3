import { Effect, type Layer, Schema } from "effect"
import type { Workflow } from "sluice"
import type { ServiceOf } from "sluice/types"
import { expectError, expectType } from "tsd"
import { makeApproval, makeQuorum } from "../dist/index.js"

interface Mailer {
  readonly sender: string
}
declare const notify: (days: number) => Effect.Effect<void, "bounced", Mailer>

const { Approval, layer } = makeApproval("Leave", {
  subject: Schema.Int,
  notify,
  failure: Schema.Literal("bounced"),
  expiresAfter: "1 day"
})
type Approval = ServiceOf<typeof Approval>

// The caller's errors and services reach the workflow's types.
expectType<Layer.Layer<Approval, never, Mailer>>(layer)
expectType<Effect.Effect<Workflow.Outcome<typeof Approval>, "bounced", Approval>>(Approval.run(3))

// A wrong input, a wrong signal and an approval that skips the wait do not compile.
expectError(Approval.run("three"))
expectError(Approval.signal("leave-1", "Decision", "yes"))
expectError(Approval.task("Notify", ({ to }) => to.Approved(3)))

// A quorum handles its providers' errors, but still needs their services.
const quorum = makeQuorum("Notices", { providers: [notify], needed: 1, timeout: "1 second" })
expectType<Effect.Effect<void, never, Mailer>>(Effect.asVoid(quorum.run(3)))
