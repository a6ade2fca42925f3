import { type Duration, Effect, Schema } from "effect"
import { Workflow } from "sluice"

export interface ApprovalOptions<Subject, E, R> {
  readonly subject: Schema.Codec<Subject, unknown>
  /** Tells the approver that a decision is needed. It is tried three times. */
  readonly notify: (subject: Subject) => Effect.Effect<void, E, R>
  /** The errors of `notify`. */
  readonly failure: Schema.Codec<E, unknown>
  readonly expiresAfter: Duration.Input
}

/** Asks a person to approve something. The `const` name gives each approval its own service type. */
export const makeApproval = <const Name extends string, Subject, E, R>(
  name: Name,
  { expiresAfter, failure, notify, subject }: ApprovalOptions<Subject, E, R>
) => {
  // This is a constant, because a declaration file cannot name a class inside a function.
  const Approval = Workflow.define(name)
    .failure(failure)
    .signal("Decision", Schema.Boolean)
    .state("Notify", subject, ["Wait"])
    .state("Wait", subject, ["Approved", "Refused", "Expired"])
    .exit("Approved", subject)
    .exit("Refused")
    .exit("Expired")
    .start("Notify")

  const approval = Approval.implement({
    Notify: Approval.task("Notify", ({ payload, to }) => Effect.as(notify(payload), to.Wait(payload))).retry({
      times: 2
    }),
    Wait: Approval.wait("Wait", {
      Decision: ({ payload, signal, to }) => (signal ? to.Approved(payload) : to.Refused())
    }).after(expiresAfter, ({ to }) => to.Expired())
  })

  return { Approval, layer: Workflow.layer(approval) }
}
