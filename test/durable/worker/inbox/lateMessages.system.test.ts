/** Signals that the worker learns about late, or only after many other signals. */
import { expect, it } from "@effect/vitest"
import { Array, Effect, Fiber, Latch, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { quoteIdentifier } from "../../../../src/durable/backends/postgres/quoting.ts"
import { newRun } from "../../journal/journal.ts"
import { memoryJournal } from "../../kinds.ts"
import { connect, forgetfulNetwork, newSchema, openIn, openWith, serverOfTests, until } from "../../postgres.ts"

const server = serverOfTests()

class Account extends Workflow.durable("Account", { timeout: Infinity })
  .signal("Pay", Schema.Number)
  .signal("Note")
  .state("Open", Schema.Void, ["Open", "Closed"])
  .exit("Closed")
  .start("Open") {}

it.live.each(["send", "messagesSince"] as const)(
  "a run handles each signal exactly once, even if the journal responds late (slow method: %s)",
  (slow) =>
    Effect.gen(function* () {
      const open = yield* memoryJournal
      const [real, other] = [yield* open, yield* open]
      const [first, third, answer] = [Latch.makeUnsafe(), Latch.makeUnsafe(), Latch.makeUnsafe()]
      const paid: Array<number> = []
      const holds = (condition: () => boolean) => until(Effect.sync(condition), (isSo) => isSo)
      let late: "none" | "held" | "answered" = "none"
      const delaying = <A, E>(asked: Effect.Effect<A, E>) =>
        Effect.tap(asked, (result) => {
          if (late !== "none" || !JSON.stringify(result).includes('"payload":"2"')) return Effect.void
          late = "held"
          return Effect.map(answer.await, () => (late = "answered"))
        })
      const journal: typeof real =
        slow === "send"
          ? { ...real, send: (...given) => delaying(real.send(...given)) }
          : { ...real, messagesSince: (n) => delaying(real.messagesSince(n)) }
      const account = Account.implement({
        Open: Account.wait("Open", {
          Pay: function* ({ signal, to }) {
            paid.push(signal)
            yield* signal === 3 ? third.await : first.await
            return signal === 4 ? to.Closed() : to.Open()
          }
        })
      })
      const pay = (amount: number) => Account.signal("a", "Pay", amount)
      const client = Layer.provide(Durable.client(Account), Layer.succeed(Durable.Journal, other))
      yield* Effect.gen(function* () {
        yield* Durable.start(Account, undefined, { id: "a" })
        yield* pay(1)
        yield* holds(() => paid.length === 1)
        const second = yield* Effect.forkChild(slow === "send" ? pay(2) : Effect.provide(pay(2), client))
        yield* holds(() => late === "held")
        yield* first.open
        yield* until(real.find("Account", "a"), (run) => run?.status === "waiting" && run.visit.seq === 2)
        yield* pay(3)
        yield* holds(() => paid.length === 3)
        yield* answer.open
        yield* Fiber.join(second)
        yield* holds(() => late === "answered")
        yield* pay(4)
        yield* third.open
        yield* Durable.wait(Account, "a")
      }).pipe(Effect.provide(Layer.provide(Durable.layer(account), Layer.succeed(Durable.Journal, journal))))
      expect(paid).toEqual([1, 2, 3, 4])
    })
)

it.live(
  "`Durable.work` delivers a signal to a waiting run, even if another run has a large backlog of unhandled signals",
  () =>
    Effect.gen(function* () {
      const journal = Layer.succeed(
        Durable.Journal,
        yield* openIn(server().url, { schema: newSchema(), sessions: false })
      )
      const account = Account.implement({
        Open: Account.wait("Open", { Pay: ({ signal, to }) => (signal > 0 ? to.Closed() : to.Open()) })
      })
      const work = Durable.work(Layer.provide(Durable.layer(account), journal))
      yield* Effect.gen(function* () {
        for (const id of ["a", "b"]) yield* Durable.start(Account, undefined, { id })
        yield* work
        yield* Effect.replicateEffect(Account.signal("b", "Note"), 800, { concurrency: 4 })
        yield* Account.signal("a", "Pay", 1)
        yield* work
        expect(yield* Durable.get(Account, "a")).toMatchObject({ status: "done" })
      }).pipe(Effect.provide(Layer.provide(Durable.client(Account), journal)))
    })
)

it.live.each(["many others", "an unannounced one"])(
  "a worker receives a signal that was sent before other signals but committed after them (other signals: %s)",
  (by) =>
    Effect.gen(function* () {
      const schema = newSchema()
      const network = yield* forgetfulNetwork(server().url)
      const owner = yield* openIn(network.url, { schema })
      yield* owner.own(() => {})
      const client = yield* connect(server().url)
      const web = yield* openWith(client, { schema })
      yield* owner.create(newRun("held"))
      yield* web.create(newRun("parked", { wakeAt: 9000 }))
      const send = (id: string, name: string) =>
        web.send({ workflow: "Order", id }, { kind: "signal", name, payload: "null", at: 3000 })
      /** Sends signals in an open transaction, and returns an Effect that commits it. */
      const begin = Effect.fnUntraced(function* (ids: ReadonlyArray<string>) {
        const [sent, commit] = [Latch.makeUnsafe(), Latch.makeUnsafe()]
        const sending = Effect.all([...ids.map((id) => send(id, "Early")), sent.open, commit.await])
        const fiber = yield* Effect.forkChild(client.withTransaction(sending))
        yield* sent.await
        return Effect.andThen(commit.open, Fiber.join(fiber))
      })
      const announced = until(
        client.unsafe(`select from ${quoteIdentifier(schema)}.sluice_todo`),
        ({ length }) => length === 0
      )
      const one = yield* begin(["held"])
      if (by === "many others") {
        const many = yield* begin(Array.replicate("parked", 101))
        yield* Effect.all([send("held", "Last"), announced, many, announced])
      } else yield* Effect.andThen(network.delay("sluice_look", 500), send("held", "Last"))
      const [last] = yield* owner.messagesSince(0)
      yield* one
      expect(yield* until(owner.messagesSince(last!.n), ({ length }) => length > 0)).toMatchObject([{ name: "Early" }])
    })
)
