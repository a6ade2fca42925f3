/** Signals that are answered: by a function, an Effect or a generator, and to whoever sends them. */
import { Effect, Schema } from "effect"
import { type NotWaiting, type RunNotFound, Workflow } from "sluice"
import * as Durable from "sluice/durable"

export const Reply = Schema.Union([Schema.TaggedStruct("Welcome", {}), Schema.TaggedStruct("WrongToken", {})])

export class Onboarding extends Workflow.durable("Onboarding", { timeout: "1 day" })
  .signal("Confirm", Schema.Struct({ token: Schema.String }), { reply: Reply })
  .signal("Resend", Schema.Void, { reply: Schema.Void })
  .state("Confirm", Schema.String, ["Confirm", "Created"])
  .exit("Created", Schema.Void)
  .start("Confirm") {}

export const Confirm = Onboarding.wait("Confirm", {
  *Confirm({ payload, signal, stay, to }) {
    yield* Effect.logInfo("asked")
    return signal.token === payload ? to.Created().reply({ _tag: "Welcome" }) : stay({ _tag: "WrongToken" })
  },
  Resend: ({ payload, to }) => Effect.succeed(to.Confirm.after("1 minute", payload).reply())
})

export const onboarding = Onboarding.implement({ Confirm })

export const confirm = (token: string): Effect.Effect<typeof Reply.Type, NotWaiting | RunNotFound> =>
  onboarding.signal("ada", "Confirm", { token })
export const resend: Effect.Effect<void, NotWaiting | RunNotFound, Onboarding> = Onboarding.signal("ada", "Resend")
export const once: Effect.Effect<typeof Reply.Type, Durable.JournalUnavailable | NotWaiting | RunNotFound, Onboarding> =
  Durable.signal(Onboarding, "ada", { signal: "Confirm", payload: { token: "t" }, id: "mail-1" })
export const live = Durable.layer(onboarding)
