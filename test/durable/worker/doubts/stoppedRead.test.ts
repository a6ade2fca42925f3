/** A process dies in the handler of a signal. The run has many other signals, and is stopped before that call is repeated. */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { firstSignals } from "../../../../src/durable/journal/Journal.ts"
import { minute, Office, options } from "./office.ts"

class Till extends Workflow.define("Till")
  .signal("Ask", Schema.String, { reply: Schema.String })
  .signal("Tell", Schema.String)
  .signal("Note")
  .signal("Close")
  .state("Open", Schema.Void, ["Closed"])
  .exit("Closed")
  .start("Open") {}

const tillOf = (office: Office) =>
  Durable.layer(
    Till.implement({
      // A state with `.on` reads all signals before it begins.
      Open: Till.wait("Open", {
        Ask: (c) => Effect.map(Effect.orDie(office.pay(c.signal, c)), (name) => c.to.Closed().reply(name)),
        Tell: (c) => Effect.as(Effect.orDie(office.pay(c.signal, c)), c.to.Closed())
      }).on({ Close: ({ to }) => to.Closed() })
    }),
    options
  )

/** A journal whose read of signals with this number takes a minute and a half. */
const slowRead = (slow: number) =>
  Layer.effect(
    Durable.Journal,
    Effect.gen(function* () {
      const journal = yield* Durable.Journal
      let reads = 0
      const inbox: Durable.Journal["inbox"] = (runs) =>
        ++reads === slow ? Effect.delay(journal.inbox(runs), "90 seconds") : journal.inbox(runs)
      return { ...journal, inbox }
    })
  )

const send = <A, E, R>(call: Effect.Effect<A, E, R>) => Effect.andThen(Effect.forkChild(call), minute)
const start = Durable.start(Till, undefined, { id: "t" })
const ask = (payload: string) => send(Durable.signal(Till, "t", { signal: "Ask", payload }))
const tell = (payload: string) => send(Durable.signal(Till, "t", { signal: "Tell", payload }))
const notes = Effect.replicateEffect(Durable.signal(Till, "t", { signal: "Note" }), firstSignals)
const retry = Durable.retry(Till, "t")

describe.each(["cancel", "terminate"] as const)("after `%s` and a retry", (name) => {
  const end = send(name === "cancel" ? Durable.cancel(Till, "t") : Durable.terminate(Till, "t"))

  it.effect("the next request has another key, if the end came during a read", () =>
    Effect.gen(function* () {
      const office = new Office()
      office.hanging.add("Ann")
      yield* office.process(tillOf(office), Effect.all([start, ask("Ann"), notes]), "crash")
      yield* office.process(Layer.provide(tillOf(office), slowRead(2)), Effect.andThen(minute, end))
      yield* office.process(tillOf(office), Effect.andThen(retry, ask("Bob")))
      assert.deepStrictEqual([...office.paid], ["Ann", "Bob"])
      office.bank.check("Ann", "Bob")
    })
  )

  it.effect("the next request has another key, if a process was stopped while it took the run", () =>
    Effect.gen(function* () {
      const office = new Office()
      office.hanging.add("Ann")
      yield* office.process(tillOf(office), Effect.all([start, ask("Ann"), notes]), "crash")
      // The stop waits for the read, so the clock has to go on meanwhile.
      yield* office.process(
        Layer.provide(tillOf(office), slowRead(1)),
        Effect.forkChild(Effect.delay(Effect.andThen(Effect.replicateEffect(Effect.yieldNow, 100), minute), "1 minute"))
      )
      yield* office.process(Durable.client(Till), end)
      yield* office.process(tillOf(office), Effect.all([minute, retry, ask("Bob")]))
      assert.deepStrictEqual([...office.paid], ["Ann", "Bob"])
      office.bank.check("Ann", "Bob")
    })
  )

  it.effect("a signal behind many others has the key of its first call", () =>
    Effect.gen(function* () {
      const office = new Office()
      office.hanging.add("Ann")
      yield* office.process(tillOf(office), Effect.all([start, notes, tell("Ann"), ask("Bob")]), "crash")
      yield* office.process(Durable.client(Till), end)
      yield* office.process(tillOf(office), Effect.andThen(minute, retry))
      assert.strictEqual((yield* office.process(tillOf(office), Durable.get(Till, "t"))).status, "done")
      office.bank.check("Ann")
    })
  )
})
