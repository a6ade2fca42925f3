/** A parent has gone on without its failed children. An operator then retries them, so the parent has more to undo. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schedule, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { type Bank, boot, playWith } from "../../../support/business.ts"

class Parcel extends Workflow.define("Parcel")
  .failure(Schema.Unknown)
  .state("Check", Schema.String, ["Pay"])
  .state("Pay", Schema.String, ["Sent"])
  .exit("Sent")
  .start("Check") {}

class Delivery extends Workflow.define("Delivery")
  .failure(Schema.Unknown)
  .signal("Next")
  .state("Send", Schema.Void, ["Wait"])
  .state("Wait", Schema.Void, ["Closed"])
  .state("Closed", Schema.Void, ["Done"], { final: true })
  .exit("Done")
  .start("Send") {}

const playDelivery = playWith(Layer.merge(Durable.client(Delivery), Durable.client(Parcel)))

const parcels = Delivery.forEach(
  "Send",
  () => ["a", "b"],
  Workflow.call(Parcel, ({ item }) => item)
)
const goingOn = parcels.join(Join.allSettled, ({ to }) => to.Wait())
const retryingLater = parcels
  .policy((parcel) => parcel.retry({ schedule: Schedule.spaced("1 hour") }))
  .join(Join.all, ({ to }) => to.Wait())

type Act = Effect.Effect<unknown, unknown, Delivery | Parcel>

const eachParcel = (act: (id: string) => Act): Act =>
  Effect.flatMap(Durable.list(Parcel), (runs) => Effect.forEach(runs, ({ id }) => act(id)))

const retry = eachParcel((id) => Durable.retry(Parcel, id))
const cancel = Durable.cancel(Delivery, "d")

/** Lets both children fail, and then does an act every ten seconds. Returns the sorted bookings, and the children's statuses. */
const outcomeOf = (bank: Bank, Send: typeof goingOn | typeof retryingLater, acts: ReadonlyArray<Act>) =>
  Effect.gen(function* () {
    let isDown = true
    const parcel = Parcel.implement({
      Check: ({ payload, to }) => (isDown ? Effect.fail("down") : Effect.succeed(to.Pay(payload))),
      Pay: Parcel.task("Pay", ({ payload, run, to }) => Effect.as(bank.pay(payload, run), to.Sent())).undo(bank.refund)
    })
    const Wait = Delivery.wait("Wait", { Next: ({ to }) => to.Closed() })
    const Closed = Delivery.wait("Closed", { Next: ({ to }) => to.Done() })
    yield* boot(Durable.group().add(parcel).add(Delivery.implement({ Send, Wait, Closed })).layer())
    for (const act of [Durable.start(Delivery, undefined, { id: "d" }), ...acts]) {
      yield* Effect.andThen(act, Effect.sleep("10 seconds"))
      isDown = false
    }
    expect(yield* Durable.get(Delivery, "d")).toMatchObject({ status: "cancelled" })
    return [bank.statement.toSorted().join(" "), ...(yield* Durable.list(Parcel)).map(({ status }) => status)]
  })

const parents = [
  ["has left the state", goingOn],
  ["waits to call them again", retryingLater]
] as const

it.live.each(parents)("a cancelled parent that %s undoes the children that an operator has finished", ([, Send]) =>
  playDelivery(function* ({ bank }) {
    expect(yield* outcomeOf(bank, Send, [retry, cancel])).toEqual(["+a +b -a -b", "undone", "undone"])
  })
)

it.live.each(parents)("a cancelled parent that %s stops the children that an operator has restarted", ([, Send]) =>
  playDelivery(function* ({ bank }) {
    for (const name of ["a", "b"]) bank.slow.set(name, 3_000_000)
    expect(yield* outcomeOf(bank, Send, [retry, cancel, Effect.sleep("1 minute")])).toEqual([
      "",
      "cancelled",
      "cancelled"
    ])
  })
)

it.live("a cancelled parent does not undo a retried child that an operator has cancelled without compensation", () =>
  playDelivery(function* ({ bank }) {
    for (const name of ["a", "b"]) bank.slow.set(name, 3_000_000)
    const terminate = eachParcel((id) => Durable.cancel(Parcel, id, { compensate: false }))
    yield* outcomeOf(bank, goingOn, [retry, terminate, cancel])
    expect(bank.timesOf("refund")).toEqual([])
  })
)

it.live("a cancelled parent does not undo a retried child that it called before a final state", () =>
  playDelivery(function* ({ bank }) {
    const close = Delivery.signal("d", "Next")
    expect(yield* outcomeOf(bank, goingOn, [retry, close, cancel])).toEqual(["+a +b", "done", "done"])
  })
)
