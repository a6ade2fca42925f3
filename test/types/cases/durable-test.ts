/** `Testing.runDurable` names a durable workflow that `process` lacks, also if the caller provides it from outside. */
import { Context, Effect, type Exit, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { toPromise } from "sluice/promise"
import * as Testing from "sluice/testing"

class Bank extends Context.Service<Bank, number>()("Bank") {}

const oneStep = <const Name extends string>(name: Name) =>
  Workflow.durable(name, { timeout: "1 day" }).state("Work", Schema.Int, ["Done"]).exit("Done").start("Work")

class Print extends oneStep("Print") {}
class Mail extends oneStep("Mail") {}
class Order extends oneStep("Order") {}

const print = Print.implement({ Work: ({ to }) => Effect.as(Bank, to.Done()) })
const mail = Mail.implement({ Work: Workflow.call(Print, () => 1, { Done: ({ to }) => to.Done() }) })
const order = Order.implement({ Work: Workflow.call(Mail, () => 1, { Done: ({ to }) => to.Done() }) })
const process = [Durable.layer(print), Durable.layer(mail)] as const
const bank = Layer.succeed(Bank, 1)

export const tests: Array<Effect.Effect<unknown, never, Bank>> = [
  Testing.runDurable(order, 1, { process, cancelAt: "1 hour", onBlocked: () => "retry" }),
  Testing.runDurable(order, 1, { process: Durable.group().add(mail).add(print).layer() }),
  Testing.runDurable(order, 1, { process: Testing.layer(Mail, ({ to }) => to.Done()) }),
  Testing.crashes(order, 1, { process, cancelAt: "1 hour", onBlocked: () => "retry" })
]
toPromise(Testing.runDurable(order, 1, { process }), { provide: [bank] })

toPromise(Testing.runDurable(order, 1)) // expect: "'Mail'", "process"
toPromise(Testing.runDurable(order, 1), { provide: [Testing.layer(Mail, ({ to }) => to.Sent())] }) // expect: "'Mail'", "process"
toPromise(Testing.runDurable(order, 1, { process: Durable.layer(mail) })) // expect: "'Print'", "process"
toPromise(Testing.runDurable(order, 1, { process: [process[1], process[0]] })) // expect: "'Print'", "before its callers"
Effect.runPromise(Testing.runDurable(order, 1)) // expect: "'Mail'", "process"
Effect.runPromise(Testing.runDurable(print, 1)) // expect: "Bank"
Testing.runDurable(print, 1, { interruptAt: "1 hour" }) // expect: "'interruptAt'"
Testing.runDurable(print, 1, { stubs: { Wrok: Effect.never } }) // expect: "Wrok"

// A signal with `to` is checked against that child.
const waiting = <const Name extends string>(name: Name) =>
  Workflow.durable(name, { timeout: "1 day" }).state("Wait", Schema.Void, ["Done"]).exit("Done")
class Parcel extends waiting("Parcel").tag("parcel", Schema.String).signal("Weight", Schema.Int).start("Wait") {}
class Letter extends waiting("Letter").signal("Read", Schema.Void, { reply: Schema.String }).start("Wait") {}
const to = { workflow: Parcel, tags: { parcel: "p-1" } }

export const replies: Effect.Effect<
  ReadonlyArray<Exit.Exit<string | void, unknown> | undefined>,
  never,
  Bank
> = Effect.map(
  Testing.runDurable(print, 1, {
    signals: [
      { at: 1, signal: "Weight", payload: 5, id: "e-1", to },
      { at: 2, signal: "Read", to: { workflow: Letter } }
    ]
  }),
  ({ replies }) => replies
)
Testing.runDurable(print, 1, { signals: [{ at: 1, signal: "Wieght", payload: 5, to }] }) // expect: '"Weight"'
Testing.crashes(print, 1, { signals: [{ at: 1, signal: "Weight", payload: "5", to }] }) // expect: "'number'"
Testing.runDurable(print, 1, {
  signals: [{ at: 1, signal: "Weight", payload: 5, to: { ...to, tags: { box: "p-1" } } }] // expect: "'box'"
})
