/**
 * A process crashes inside a signal handler. The run has many other buffered signals, and is cancelled or shut down
 * before the handler is repeated.
 */
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { firstSignals } from "../../../../src/durable/journal/Journal.ts"
import { minute, Office, options } from "../office.ts"

const define = (version: number) =>
  Workflow.define("Till", { version })
    .signal("Ask", Schema.String, { reply: Schema.String })
    .signal("Tell", Schema.String)
    .signal("Note")
    .signal("Close")
    .state("Open", Schema.Void, ["Closed"])
    .exit("Closed")
    .start("Open")

const [Old, Till] = [define(1), define(2)]
// @ts-expect-error Both versions have the type `number`, so the compiler cannot see which is later.
const migration = Durable.migrate(Old, Till, {})

const tillOf = (office: Office, till = Till) =>
  Durable.layer(
    till.implement({
      // A state with `.on` reads all buffered signals before it starts.
      Open: till
        .wait("Open", {
          Ask: (c) => Effect.map(Effect.orDie(office.pay(c.signal, c)), (name) => c.to.Closed().reply(name)),
          Tell: (c) => Effect.as(Effect.orDie(office.pay(c.signal, c)), c.to.Closed())
        })
        .on({ Close: ({ to }) => to.Closed() })
    }),
    { ...options, migrations: till === Old ? [] : [migration] }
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
const start = (till = Till) => Durable.start(till, undefined, { id: "t" })
const ask = (payload: string, till = Till) => send(Durable.signal(till, "t", { signal: "Ask", payload }))
const tell = (payload: string) => send(Durable.signal(Till, "t", { signal: "Tell", payload }))
const notes = (till = Till) => Effect.replicateEffect(Durable.signal(till, "t", { signal: "Note" }), firstSignals)
const retry = Durable.retry(Till, "t")

// A process crashes in a signal handler. An operator then ends the run and retries it.
describe.each(["cancel", "terminate"] as const)(
  "retrying a run after a crash (operator's action before the retry: %s)",
  (name) => {
    const end = send(name === "cancel" ? Durable.cancel(Till, "t") : Durable.cancel(Till, "t", { compensate: false }))

    // After the crash, the run is ended while a worker is still loading its signals. It is then retried and gets a new
    // signal.
    it.effect("a new signal does not get the idempotency key of a signal handler that a crash interrupted", () =>
      Effect.gen(function* () {
        const office = new Office()
        office.hanging.add("Ann")
        yield* office.process(tillOf(office), Effect.all([start(), ask("Ann"), notes()]), "crash")
        office.paid.clear()
        yield* office.process(Layer.provide(tillOf(office), slowRead), Effect.andThen(minute, end))
        yield* office.process(tillOf(office), Effect.andThen(retry, ask("Bob")))
        assert.deepStrictEqual([...office.paid], ["Bob"])
        office.bank.check("Ann", "Bob")
      })
    )

    // After the crash, a worker begins to migrate the run, but shuts down while loading its signals.
    it.effect("a migrated run does not give a new signal the idempotency key of an interrupted signal handler", () =>
      Effect.gen(function* () {
        const office = new Office()
        office.hanging.add("Ann")
        yield* office.process(tillOf(office, Old), Effect.all([start(Old), ask("Ann", Old), notes(Old)]), "crash")
        yield* office.process(slowRead, send(Effect.provide(Effect.sleep("10 seconds"), tillOf(office))))
        yield* office.process(Durable.client(Till), end)
        yield* office.process(tillOf(office), Effect.all([minute, retry, ask("Bob")]))
        assert.deepStrictEqual([...office.paid], ["Ann", "Bob"])
        office.bank.check("Ann", "Bob")
      })
    )

    // The handler's signal comes after the backlog in the run's inbox.
    it.effect(
      "an interrupted signal handler is repeated with the same idempotency key when the run has many unread signals",
      () =>
        Effect.gen(function* () {
          const office = new Office()
          office.hanging.add("Ann")
          yield* office.process(tillOf(office), Effect.all([start(), notes(), tell("Ann"), ask("Bob")]), "crash")
          yield* office.process(Durable.client(Till), end)
          yield* office.process(tillOf(office), Effect.andThen(minute, retry))
          assert.strictEqual((yield* office.process(tillOf(office), Durable.get(Till, "t"))).status, "done")
          office.bank.check("Ann")
        })
    )
  }
)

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
