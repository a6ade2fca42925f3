/**
 * A process crashes inside a signal handler. The run has many other buffered signals, and is shut down
 * before the handler is repeated.
 */
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { firstSignals } from "../../../../src/durable/journal/Journal.ts"
import { minute, Office, options } from "../office.ts"

class Till extends Workflow.durable("Till", { timeout: Infinity })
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
      // A state with `.on` reads all buffered signals before it starts.
      Open: Till.wait("Open", {
        Ask: (c) => Effect.map(Effect.orDie(office.pay(c.signal, c)), (name) => c.to.Closed().reply(name)),
        Tell: (c) => Effect.as(Effect.orDie(office.pay(c.signal, c)), c.to.Closed())
      }).on({ Close: ({ to }) => to.Closed() })
    }),
    options
  )

const slowRead = Layer.effect(
  Durable.Journal,
  Effect.gen(function* () {
    const journal = yield* Durable.Journal
    let reads = 0
    const inbox: Durable.Journal["inbox"] = (runs) =>
      reads++ === 0 ? Effect.tap(journal.inbox(runs), Effect.sleep("90 seconds")) : journal.inbox(runs)
    return { ...journal, inbox }
  })
)

const send = <A, E, R>(call: Effect.Effect<A, E, R>) => Effect.andThen(Effect.forkChild(call), minute)
const start = () => Durable.start(Till, undefined, { id: "t" })
const ask = (payload: string) => send(Durable.signal(Till, "t", { signal: "Ask", payload }))
const tell = (payload: string) => send(Durable.signal(Till, "t", { signal: "Tell", payload }))
const notes = () => Effect.replicateEffect(Durable.signal(Till, "t", { signal: "Note" }), firstSignals)

// The first process crashes in the handler, and the second shuts down while loading the run's signals. The third
// repeats the handler.
it.effect("an interrupted signal handler keeps its idempotency key across a crash followed by a shutdown", () =>
  Effect.gen(function* () {
    const office = new Office()
    office.hanging.add("Ann")
    yield* office.process(tillOf(office), Effect.all([start(), notes(), tell("Ann"), ask("Bob")]), "crash")
    yield* office.process(Layer.provide(tillOf(office), slowRead), Effect.void)
    const run = yield* office.process(tillOf(office), Effect.andThen(minute, Durable.get(Till, "t")))
    assert.strictEqual(run.status, "done")
    office.bank.check("Ann")
  })
)
