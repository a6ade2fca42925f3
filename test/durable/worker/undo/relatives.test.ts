/** A rollback asks what has become of the run's forks, and undoes exactly what is still its own. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, playWith } from "../../../support/business.ts"
import { forkParkedRun } from "../../../support/forks.ts"
import { counting, countingWholeReads, Tally } from "../writing/wrappedJournals.ts"

class Parcel extends Workflow.durable("Parcel", { timeout: Infinity })
  .failure(Schema.Unknown)
  .state("Check", Schema.String, ["Pay", "Sent"])
  .state("Pay", Schema.String, ["Sent"])
  .exit("Sent")
  .start("Check") {}

class Delivery extends Workflow.durable("Delivery", { timeout: Infinity })
  .failure(Schema.Unknown)
  .signal("Finish")
  .state("Fee", Schema.Void, ["Send"])
  .state("Send", Schema.Void, ["Wait"])
  .state("Wait", Schema.Void, ["Done"])
  .exit("Done")
  .start("Fee") {}

const playDelivery = playWith(Layer.merge(Durable.client(Delivery), Durable.client(Parcel)))

/** The parcel "free" has nothing to undo. */
const workersOf = (bank: Bank) => {
  const parcel = Parcel.implement({
    Check: ({ payload, to }) => (payload === "free" ? to.Sent() : to.Pay(payload)),
    Pay: Parcel.task("Pay", ({ payload, run, to }) => Effect.as(bank.pay(payload, run), to.Sent())).undo(bank.refund)
  })
  const delivery = Delivery.implement({
    Fee: Delivery.task("Fee", ({ run, to }) => Effect.as(bank.pay("fee", run), to.Send())).undo(bank.refund),
    Send: Delivery.forEach(
      "Send",
      () => ["b", "free"],
      Workflow.call(Parcel, ({ item }) => item)
    ).join(Join.allSettled, ({ to }) => to.Wait()),
    Wait: Delivery.wait("Wait", { Finish: ({ to }) => to.Done() })
  })
  return Layer.provide(Durable.layer(delivery, abruptly), Durable.layer(parcel, abruptly))
}

type Act = Effect.Effect<unknown, unknown, Delivery | Parcel | Durable.Journal>

const fork = (from: number): Act => forkParkedRun(Delivery, "d", { from, id: "f" })
const [finishFork, cancel] = [Delivery.signal("f", "Finish"), Durable.cancel(Delivery, "d")]

it.live.each<[string, ReadonlyArray<Act>, string, string]>([
  ["no relative", [cancel], "cancelled -b -fee", "9 commit, 4 deletion, 4 find, 1 inbox, 6 row, 5 toUndo, 4 visits"],
  [
    "an unfinished fork",
    [fork(2), cancel],
    "cancelled -b -fee",
    "9 commit, 4 deletion, 5 find, 1 inbox, 6 row, 6 toUndo, 4 visits"
  ],
  [
    "a finished fork that began after the children",
    [fork(2), finishFork, cancel],
    "failed Send Fee",
    "4 commit, 1 deletion, 4 find, 1 inbox, 4 row, 6 toUndo, 3 visits"
  ],
  [
    "a finished fork, which an operator overrules",
    [fork(2), finishFork, cancel, Durable.undoAgain(Delivery, "d")],
    "failed -b -fee",
    "6 commit, 3 deletion, 3 find, 1 inbox, 4 row, 4 toUndo, 3 visits"
  ]
])("a rollback with %s refunds what no fork needs, with a fixed number of calls", ([, acts, ...expected]) =>
  playDelivery(function* ({ bank }) {
    const calls = new Tally()

    yield* Durable.start(Delivery, undefined, { id: "d" })
    for (const act of [Effect.void, ...acts]) {
      calls.take()
      yield* act
      yield* Effect.scoped(Effect.andThen(boot(Layer.provide(workersOf(bank), counting(calls))), Effect.sleep(5000)))
    }
    const { status } = yield* Durable.get(Delivery, "d")
    const left = (yield* Durable.toUndo(Delivery, "d")).map(({ state }) => state)
    const refunds = bank.statement.filter((entry) => entry.startsWith("-"))
    expect([[status, ...refunds, ...left].join(" "), calls.take()]).toEqual(expected)
  })
)

it.live("a rollback reads the lists in the store of the child that it undoes, but not those of its forks", () =>
  playDelivery(function* ({ bank }) {
    const wholeReads = new Tally()
    for (const act of [Durable.start(Delivery, undefined, { id: "d" }), fork(2), finishFork, cancel]) {
      wholeReads.take()
      yield* act
      const workers = Layer.provide(workersOf(bank), countingWholeReads(wholeReads))
      yield* Effect.scoped(Effect.andThen(boot(workers), Effect.sleep(5000)))
    }
    expect([(yield* Durable.get(Delivery, "d")).status, wholeReads.take()]).toEqual(["failed", "1 Parcel"])
  })
)
