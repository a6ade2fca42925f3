import { assert, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { Failure, minute, Office, options } from "../office.ts"

class Plan extends Workflow.durable("Plan", { timeout: Infinity })
  .failure(Failure)
  .signal("Instalment", Schema.String, { reply: Schema.String })
  .state("Open", Schema.Void, ["Book"])
  .state("Book", Schema.Void, ["Open", "Paid"])
  .exit("Paid")
  .start("Open") {}

// The sender can send the signal again, and then gets the reply.
it.effect("a crash discards an unhandled signal whose sender is waiting for a reply", () =>
  Effect.gen(function* () {
    const office = new Office()
    const plan = Plan.implement({
      Open: Plan.wait("Open", { Instalment: (c) => Effect.as(office.pay(c.signal, c), c.to.Book().reply("thanks")) }),
      Book: ({ to }) => Effect.delay(Effect.succeed(office.paid.size < 2 ? to.Open() : to.Paid()), "1 second")
    })
    const layer = Durable.layer(plan, options)
    const send = (id: string) => Durable.signal(Plan, "p", { signal: "Instalment", payload: id, id })
    const both = Effect.gen(function* () {
      yield* Durable.start(Plan, undefined, { id: "p" })
      for (const id of ["first", "second"]) yield* Effect.andThen(minute, Effect.forkChild(send(id)))
    })
    office.hanging.add("first")
    yield* office.process(layer, both, "crash")
    yield* office.process(layer, Effect.void)
    assert.deepStrictEqual([...office.paid], ["first"])
    const [reply] = yield* office.process(layer, Effect.all([send("second"), minute], { concurrency: 2 }))
    assert.strictEqual(reply, "thanks")
    office.bank.check("first", "second")
  })
)
