/** An idle worker that signals a waiting run claims that run in the commit that stores the signal. */
import { expect, it } from "@effect/vitest"
import { Effect, Fiber, Latch } from "effect"
import { quoteIdentifier } from "../../../src/durable/backends/postgres/quoting.ts"
import type { LoadedRun, NewMessage, Taker } from "../../../src/durable/journal/Journal.ts"
import { newRun, standing, to } from "../journal/journal.ts"
import { connect, forgetfulNetwork, newSchema, openIn, openWith, serverOfTests } from "../postgres.ts"

const server = serverOfTests()
const address = { workflow: "Order", id: "o" }
const pay: NewMessage = { kind: "signal", name: "Pay", payload: "1", at: 3000 }
const waiting = standing("waiting", { waitsFor: ["Pay"] })

/** Opens a journal with one waiting run. `taken` collects the runs that `send` claims. */
const setUp = Effect.fn(function* ({ url = server().url, status = waiting, versions = [1] } = {}) {
  const schema = newSchema()
  const journal = yield* openIn(url, { schema })
  yield* journal.own(() => {})
  const { key } = yield* journal.create(newRun("o"))
  yield* journal.commit({ run: key, seq: 0, standing: status })
  const taken: Array<LoadedRun> = []
  const taker: Taker = {
    versions,
    takeIfIdle: (take) => Effect.map(take(), (runs) => void taken.push(...runs))
  }
  return { journal, key, schema, taken, send: (message = pay) => journal.send(address, message, taker) }
})

it.live.each([1, 100_000])("a signal of %i bytes claims the same run as `send` followed by `take`", (size) =>
  Effect.gen(function* () {
    const message = { ...pay, payload: "1".repeat(size) }
    const [{ journal, key, send, taken }, usual] = [yield* setUp(), yield* setUp()]
    expect(yield* send(message)).toEqual(yield* usual.journal.send(address, message))
    expect(taken).toEqual(yield* usual.journal.take({ Order: [1] }, pay.at, 1))
    expect(yield* journal.commit({ run: key, seq: 0, next: to("Ship") })).toBe("Written")
  })
)

it.live.each([
  { name: "waits for another signal", status: standing("waiting", { waitsFor: ["Ship"] }) },
  { name: "is already due", status: { ...waiting, wakeAt: 2000 } },
  { name: "is paused", status: standing("paused", { waitsFor: ["Pay"] }) },
  { name: "has another version", versions: [2] }
])("a run that $name gets the signal without being claimed", (options) =>
  Effect.gen(function* () {
    const { journal, send, taken } = yield* setUp(options)
    expect([(yield* send())._tag, taken]).toEqual(["Sent", []])
    // The statement has stored no receipt, which the next write must not mistake for a lost write.
    expect(yield* journal.create(newRun("next"))).toMatchObject({ isHeld: true })
  })
)

it.live("a duplicate of a handled signal does not wake the run", () =>
  Effect.gen(function* () {
    const { journal, key, send, taken } = yield* setUp()
    yield* send({ ...pay, id: "m" })
    yield* journal.commit({ run: key, seq: 0, standing: waiting, taken: [taken.pop()!.inbox[0]!.n] })
    expect([yield* send({ ...pay, id: "m" }), taken]).toEqual([{ _tag: "Known" }, []])
  })
)

it.live("after a lost response, the signal is stored once and the next poll claims the run", () =>
  Effect.gen(function* () {
    const network = yield* forgetfulNetwork(server().url)
    const { journal, send, taken } = yield* setUp({ url: network.url })
    yield* network.loseAnswerTo("lost-message")
    expect([yield* send({ ...pay, id: "lost-message" }), taken]).toEqual([{ _tag: "Known" }, []])
    expect(yield* journal.take({ Order: [1] }, 5000, 9)).toMatchObject([{ recoveries: 0, inbox: [{ name: "Pay" }] }])
  })
)

it.live("a process that was declared dead stores the signal, but claims nothing", () =>
  Effect.gen(function* () {
    const { journal, key, schema, send } = yield* setUp()
    const [client, tables] = [yield* connect(server().url), quoteIdentifier(schema)]
    yield* client.unsafe(`select ${tables}.sluice_leave(1)`)
    yield* send()
    expect(yield* journal.inbox([key])).toHaveLength(1)
    expect(yield* client.unsafe(`select from ${tables}.sluice_run where owner = 1`)).toEqual([])
  })
)

it.live("a signal that waits for an uncommitted one with the same id does not hold up other writes", () =>
  Effect.gen(function* () {
    const { journal, schema, send, taken } = yield* setUp()
    const client = yield* connect(server().url)
    const application = yield* openWith(client, { schema })
    const [sent, mayCommit] = [Latch.makeUnsafe(), Latch.makeUnsafe()]
    const message = { ...pay, id: "m" }
    yield* Effect.forkChild(
      client.withTransaction(Effect.all([application.send(address, message), sent.open, mayCommit.await]))
    )
    yield* sent.await
    const second = yield* Effect.forkChild(send(message), { startImmediately: true })
    yield* journal.create(newRun("next"))
    yield* mayCommit.open
    expect([yield* Fiber.join(second), taken]).toEqual([{ _tag: "Known" }, []])
  })
)
