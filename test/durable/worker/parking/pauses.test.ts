/** A pause stops a run between attempts, and changes neither its attempts, its timeouts nor its list of items. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Schedule, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Guard from "sluice/guard"
import {
  type Bank,
  boot,
  chargeOf,
  everySecond,
  Order,
  orderAfter,
  orderOf,
  play,
  shipOf
} from "../../../support/business.ts"

it.live("a run that is paused between quick attempts makes the rest after `resume`, with the same key", () =>
  play(function* ({ bank }) {
    bank.losing.add("ada")
    yield* boot(Durable.layer(orderOf(bank)))
    yield* Durable.start(Order, "ada", { id: "o" })
    yield* Effect.delay(Durable.pause(Order, "o"), 1500)
    expect([(yield* orderAfter("1 minute")).status, bank.calls.length]).toEqual(["paused", 2])
    yield* Durable.resume(Order, "o")
    expect([(yield* orderAfter("1 minute")).status, bank.calls.length, bank.statement]).toEqual([
      "blocked",
      4,
      ["+ada"]
    ])
  })
)

it.live("a pause stops a quick poll", () =>
  play(function* ({ bank }) {
    let polls = 0
    const Ship = Order.poll("Ship", ({ pending, to }) => (++polls < 5 ? pending : to.Shipped()), {
      schedule: "1 second"
    })
    yield* boot(Durable.layer(Order.implement({ Charge: chargeOf(bank), Ship })))
    yield* Durable.start(Order, "ada", { id: "o" })
    yield* Effect.delay(Durable.pause(Order, "o"), 1500)
    expect([(yield* orderAfter("1 minute")).status, polls]).toEqual(["paused", 2])
    yield* Durable.resume(Order, "o")
    expect([(yield* orderAfter("1 minute")).status, polls]).toEqual(["done", 5])
  })
)

it.live("a pause does not use up the time limit of a quick poll's schedule", () =>
  play(function* ({ bank }) {
    let polls = 0
    const schedule = Schedule.upTo(Schedule.spaced(200), { duration: "3 seconds" })
    const Ship = Order.poll("Ship", ({ pending, to }) => (++polls < 7 ? pending : to.Shipped()), { schedule })
    yield* boot(Durable.layer(Order.implement({ Charge: chargeOf(bank), Ship })))
    yield* Durable.start(Order, "ada", { id: "o" })
    yield* Effect.delay(Durable.pause(Order, "o"), 300)
    yield* Effect.delay(Durable.resume(Order, "o"), "1 minute")
    expect((yield* orderAfter("1 minute")).status).toBe("done")
  })
)

it.live("a resumed `forEach` gets the payload's own items, so that it can compare them with `===`", () =>
  play(function* () {
    const members = Schema.Array(Schema.Struct({ id: Schema.String }))
    class Group extends Workflow.durable("Group", { timeout: "1 day" })
      .state("Send", Schema.Struct({ members }), ["Done"])
      .exit("Done")
      .start("Send") {}
    const rate = Guard.sharedRate("mail", () => ({ limits: { calls: { limit: 1, window: "1 second" } } }))
    const positions: Array<number> = []
    const Send = Group.forEach(
      "Send",
      ({ payload }) => payload.members,
      ({ item, payload }) => positions.push(payload.members.indexOf(item)),
      { concurrency: 1, name: ({ item }) => item.id }
    )
      .policy((item) => item.guard(rate))
      .journal(Schema.Int)
      .join(Join.all, ({ to }) => to.Done())
    const operations = Effect.all([
      Durable.start(Group, { members: [..."abcd"].map((id) => ({ id })) }, { id: "g" }),
      Effect.delay(Durable.pause(Group, "g"), 1500),
      Effect.delay(Durable.resume(Group, "g"), "1 minute"),
      Durable.wait(Group, "g")
    ])
    yield* Effect.provide(operations, Durable.layer(Group.implement({ Send })))
    expect(positions).toEqual([0, 1, 2, 3])
  })
)

it.live("a timeout around the attempts does not expire during a pause", () =>
  play(function* ({ bank }) {
    const Charge = chargeOf(bank)
      .retry(everySecond(3))
      .timeout("5 seconds")
      .catch(({ to }) => to.Declined())
    bank.down.add("ada")
    yield* boot(Durable.layer(Order.implement({ Charge, Ship: shipOf(bank) })))
    yield* Durable.start(Order, "ada", { id: "o" })
    yield* Effect.delay(Durable.pause(Order, "o"), 500)
    bank.down.clear()
    yield* Effect.delay(Durable.resume(Order, "o"), "1 minute")
    expect((yield* orderAfter("1 minute")).state).toBe("Shipped")
  })
)

describe("pausing a `forEach` that pays the four oldest invoices", () => {
  const rate = Guard.sharedRate("bank", () => ({ limits: { calls: { limit: 1, window: "1 second" } } }))
  const paying = (bank: Bank, source: (ids: ReadonlyArray<string>) => Iterable<string>) =>
    Order.forEach(
      "Ship",
      () => source([..."abcdefgh"].filter((id) => !bank.statement.includes(`+${id}`)).slice(0, 4)),
      ({ item, run }) => bank.pay(item, run),
      { concurrency: 1 }
    ).journal(Schema.String)
  const Charge = Order.task("Charge", ({ payload, to }) => (payload ? to.Ship() : to.Declined()))
  const pause = Effect.andThen(Effect.delay(Durable.pause(Order, "o"), 500), orderAfter("1 minute"))

  it.live("the run keeps its list through two pauses at a shared rate and a restart", () =>
    play(function* ({ bank, warnings }) {
      const Ship = paying(bank, (ids) => ids)
        .policy((item) => item.guard(rate))
        .join(Join.all, ({ to }) => to.Shipped())
      const workers = Durable.layer(Order.implement({ Charge, Ship }))
      const stop = yield* boot(workers)
      yield* Durable.start(Order, "ada", { id: "o" })
      expect([(yield* pause).status, bank.statement]).toEqual(["paused", ["+a"]])
      yield* Effect.all([Durable.resume(Order, "o"), pause, stop, boot(workers), Durable.resume(Order, "o")])
      expect([(yield* orderAfter("1 minute")).status, bank.statement, warnings]).toEqual([
        "done",
        ["+a", "+b", "+c", "+d"],
        []
      ])
    })
  )

  it.live("the run also pauses if the list is an iterator", () =>
    play(function* ({ bank, warnings }) {
      const Ship = paying(bank, (ids) => ids.values())
        .policy((item) => item.guard(rate))
        .join(Join.all, ({ to }) => to.Shipped())
      yield* boot(Durable.layer(Order.implement({ Charge, Ship })))
      yield* Durable.start(Order, "ada", { id: "o" })
      expect([(yield* pause).status, warnings]).toEqual(["paused", []])
    })
  )

  it.live("items with short retry delays pause too, and then finish their list", () =>
    play(function* ({ bank }) {
      const Ship = paying(bank, (ids) => ids)
        .policy((item) => item.retry(everySecond(3)))
        .join(Join.all, ({ to }) => to.Shipped())
      bank.down.add("b")
      yield* boot(Durable.layer(Order.implement({ Charge, Ship })))
      yield* Durable.start(Order, "ada", { id: "o" })
      yield* Effect.delay(Durable.pause(Order, "o"), 500)
      bank.down.clear()
      expect([(yield* orderAfter("1 minute")).status, bank.statement]).toEqual(["paused", ["+a"]])
      yield* Durable.resume(Order, "o")
      expect([(yield* orderAfter("1 minute")).status, bank.statement]).toEqual(["done", ["+a", "+b", "+c", "+d"]])
    })
  )
})
