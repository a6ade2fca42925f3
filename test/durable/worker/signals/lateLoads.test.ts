/** A run that parks must not drop a signal whose turn has not come. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { boot, playWith } from "../../../support/business.ts"

class Call extends Workflow.durable("Call", { timeout: "7 days" })
  .signal("Ring")
  .signal("Answer", Schema.Void, { early: "drop" })
  .state("Ringing", Schema.Void, ["Mailbox"])
  .state("Mailbox", Schema.Void, ["Answered"])
  .exit("Answered")
  .start("Ringing") {}

const playCall = playWith(Durable.client(Call))
const Mailbox = Call.wait("Mailbox", { Answer: ({ to }) => to.Answered() })

it.live.each(["downtime", "a slow handler"])("a signal that follows a due timer reaches the next state: %s", (cause) =>
  playCall(function* () {
    const Ringing = Call.wait("Ringing", {
      Ring: ({ stay }) => (cause === "downtime" ? stay() : Effect.as(Effect.sleep("20 seconds"), stay()))
    })
      .remind("check", "1 hour", ({ stay }) => stay())
      .after("15 seconds", ({ to }) => to.Mailbox())
    const workers = Durable.layer(Call.implement({ Ringing, Mailbox }))
    const stop = yield* boot(workers)
    yield* Durable.start(Call, undefined, { id: "c" })
    if (cause === "downtime") yield* Effect.delay(stop, "1 second")
    yield* Effect.delay(Durable.signal(Call, "c", { signal: "Ring" }), "10 seconds")
    yield* Effect.delay(Durable.signal(Call, "c", { signal: "Answer" }), "10 seconds")
    if (cause === "downtime") yield* boot(workers)
    expect((yield* Effect.delay(Durable.get(Call, "c"), "1 minute")).state).toBe("Answered")
  })
)

it.live("dates that had passed before a wait began fire in their order", () =>
  playCall(function* () {
    const reminders: Array<string> = []
    const record = (name: string) => Effect.sync(() => reminders.push(name))
    const Ringing = Call.wait("Ringing", { Ring: ({ stay }) => stay() })
      .after(new Date(1000), ({ to }) => to.Mailbox())
      .remind("early", new Date(500), ({ stay }) => Effect.as(record("early"), stay()))
      .remind("late", new Date(2000), ({ stay }) => Effect.as(record("late"), stay()))
    yield* Effect.delay(Durable.start(Call, undefined, { id: "c" }), "1 minute")
    yield* boot(Durable.layer(Call.implement({ Ringing, Mailbox })))
    expect([(yield* Effect.delay(Durable.get(Call, "c"), "1 minute")).state, reminders]).toEqual(["Mailbox", ["early"]])
  })
)

it("`implement` rejects a `concurrency` that holds back a branch whose signal would be dropped", () => {
  const first = Call.split(
    "Ringing",
    { answer: Workflow.signal("Answer"), ring: Workflow.signal("Ring") },
    { concurrency: 1 }
  ).join(Join.all, ({ to }) => to.Mailbox())
  const second = Call.split(
    "Ringing",
    { ring: Workflow.signal("Ring"), answer: Workflow.signal("Answer") },
    { concurrency: 1 }
  ).join(Join.all, ({ to }) => to.Mailbox())
  expect(() => Call.implement({ Ringing: first, Mailbox })).not.toThrow()
  expect(() => Call.implement({ Ringing: second, Mailbox })).toThrow(
    "the signal 'Answer' would be dropped while `concurrency` holds back the branch 'answer'"
  )
})
