/**
 * An application may send a signal in an SQL transaction, and commit that a while later. PostgreSQL's journal reports such
 * senders, and holds back a write that could miss their signal. Here a wrapper plays that part.
 */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, connectTo, playWith, type World } from "../../../support/business.ts"
import type { Change } from "./wrappedJournals.ts"

class Invoice extends Workflow.durable("Invoice", { timeout: "1 day" })
  .signal("Paid")
  .state("Send", Schema.String, ["Await", "Settled"])
  .state("Await", Schema.Void, ["Settled", "Expired"])
  .exit("Settled")
  .exit("Expired")
  .start("Send") {}

const invoiceOf = (bank: Bank) =>
  Invoice.implement({
    Send: ({ payload, run, to }) => Effect.as(bank.pay(payload, run), payload === "due" ? to.Await() : to.Settled()),
    Await: Invoice.wait("Await", { Paid: ({ to }) => to.Settled() }).after("1 minute", ({ to }) => to.Expired())
  })

const playInvoice = playWith(Durable.client(Invoice))
const runAfter = (millis: number, id = "i") => Effect.delay(Durable.get(Invoice, id), millis)

/** Starts a worker with one slot. The transactions in `open` have sent the run "i" a message. */
const bootWithSenders = ({ bank, memory }: World, open: ReadonlySet<string>, mustWait: (change: Change) => boolean) => {
  const real = connectTo(memory)
  const sendersOf = (key: number) => Effect.map(real.find("Invoice", "i"), (run) => (run?.key === key ? [...open] : []))
  const journal: Durable.Journal = {
    ...real,
    senders: sendersOf,
    take: (...args) =>
      Effect.map(real.take(...args), (runs) => runs.map((run) => ({ ...run, isBeingSent: open.size > 0 }))),
    commit: (change) =>
      Effect.flatMap(sendersOf(change.run), ({ length }) =>
        length > 0 && !change.hasWaited && mustWait(change) ? Effect.succeed("Held" as const) : real.commit(change)
      )
  }
  const workers = Durable.layer(invoiceOf(bank), { ...abruptly, concurrency: 1 })
  return boot(Layer.provide(workers, Layer.succeed(Durable.Journal, journal)))
}

const endsRun = ({ standing }: Change) => standing?.status === "done"

it.live("a run ends only after the transactions that were open, and meanwhile gives up its slot", () =>
  playInvoice(function* (world) {
    const open = new Set(["first"])
    yield* bootWithSenders(world, open, endsRun)
    yield* Durable.start(Invoice, "ada", { id: "i" })
    yield* Effect.delay(Durable.start(Invoice, "bob", { id: "other" }), 1000)
    expect([(yield* runAfter(60_000)).status, (yield* runAfter(0, "other")).status]).toEqual(["running", "done"])

    // A steady flow of senders must not hold the run forever.
    open.add("later")
    open.delete("first")
    expect([(yield* runAfter(60_000)).status, world.bank.timesOf("ada").length]).toEqual(["done", 1])
  })
)

it.live("a shutdown does not wait for an open transaction, and the next process ends the run", () =>
  playInvoice(function* (world) {
    const open = new Set(["first"])
    const shutDown = yield* bootWithSenders(world, open, endsRun)
    yield* Durable.start(Invoice, "ada", { id: "i" })
    yield* Effect.delay(Effect.timeout(shutDown, "10 seconds"), 1000)
    expect((yield* runAfter(0)).status).toBe("running")

    open.clear()
    yield* bootWithSenders(world, open, endsRun)
    expect([(yield* runAfter(60_000)).status, world.bank.statement]).toEqual(["done", ["+ada"]])
  })
)

it.live.each([
  ["commits", "Settled"],
  ["rolls back", "Expired"]
])("a deadline waits for a transaction that has sent a signal in time, and then %s", ([ending, exit]) =>
  playInvoice(function* (world) {
    const open = new Set<string>()
    yield* bootWithSenders(world, open, () => false)
    yield* Durable.start(Invoice, "due", { id: "i" })
    yield* Effect.sleep("30 seconds")
    open.add("payment")
    expect((yield* runAfter(120_000)).state).toBe("Await")

    const message = { kind: "signal", name: "Paid", payload: "null", at: 30_000 } as const
    if (ending === "commits") yield* connectTo(world.memory).send({ workflow: "Invoice", id: "i" }, message)
    open.clear()
    expect((yield* runAfter(60_000)).state).toBe(exit)
  })
)
