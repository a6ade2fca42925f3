/** Steps become permanent when the run enters a final state: no earlier, and none of that state's own steps with them. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, Down, playWith } from "../../../support/business.ts"
import { untilSecond } from "../stopping/family.ts"

class Seat extends Workflow.durable("Seat", { timeout: "1 day" })
  .failure(Down)
  .signal("Confirm")
  .state("Charge", Schema.Void, ["Hold"])
  .state("Hold", Schema.Void, ["Released"], { final: true })
  .exit("Released", Schema.Void, { rollback: true })
  .phase("Holding", ["Hold"], ["Released"])
  .start("Charge") {}

const defineSale = (final: boolean) =>
  Workflow.durable("Sale", { timeout: Infinity })
    .failure(Schema.Unknown)
    .state("Charge", Schema.Void, ["Ship"])
    .state("Ship", Schema.Void, ["Shipped"], { final })
    .exit("Shipped")
    .start("Charge")

const Sale = defineSale(true)

const playFinal = playWith(Layer.mergeAll(Durable.client(Seat), Durable.client(Sale)))

/** The delay before `Hold` ends at minute 10. The first handler of `Hold` fails, and is retried two minutes later. */
const seatsOf = (bank: Bank, deadlineMinute: number) => {
  let calls = 0
  const failOnce = <A>(transition: A): Effect.Effect<A, Down> =>
    calls++ === 0 ? Effect.fail(new Down()) : Effect.succeed(transition)
  const Hold = Seat.wait("Hold", { Confirm: ({ to }) => failOnce(to.Released()) })
  const Charge = Seat.task("Charge", ({ run, to }) => Effect.as(bank.pay("a", run), to.Hold.after("10 minutes")))
  const deadline = () => new Date(deadlineMinute * 60_000)
  const seat = Seat.implement(
    {
      Charge: Charge.undo(bank.refund),
      ...Workflow.phase(Seat, "Holding", { Hold }, (step) => step.after(deadline, ({ to }) => failOnce(to.Released())))
    },
    { policy: (step) => step.retry({ times: 1, delay: "2 minutes" }) }
  )
  return Durable.layer(seat)
}

it.live.each<[string, number, "signal" | "cancel" | "nothing", number, string]>([
  ["a phase's deadline in the delay is retried", 5, "nothing", 0, "+a -a"],
  ["the run is cancelled before that retry", 5, "cancel", 6, "+a -a"],
  ["a phase's deadline after the delay is retried", 15, "nothing", 0, "+a"],
  ["a signal's handler after the delay is retried", 30, "signal", 15, "+a"]
])("a charge is refunded only until a final wait is entered: %s", ([, deadlineMinute, event, minute, statement]) =>
  playFinal(function* ({ bank }) {
    yield* Effect.all([boot(seatsOf(bank, deadlineMinute)), Durable.start(Seat, undefined, { id: "s" })])
    yield* untilSecond(minute * 60)
    if (event !== "nothing") yield* event === "signal" ? Seat.signal("s", "Confirm") : Durable.cancel(Seat, "s")
    const { status } = yield* Effect.delay(Durable.get(Seat, "s"), "1 hour")
    expect([status, bank.statement.join(" ")]).toEqual([event === "cancel" ? "cancelled" : "undone", statement])
  })
)

const saleOf = (bank: Bank, definition = Sale) =>
  definition.implement({
    Charge: definition.task("Charge", ({ run, to }) => Effect.as(bank.pay("a", run), to.Ship())).undo(bank.refund),
    Ship: definition.task("Ship", ({ run, to }) => Effect.as(bank.pay("parcel", run), to.Shipped())).undo(bank.refund)
  })

it.live.each([
  ["is cancelled before the restart", true],
  ["is not cancelled before it fails", false]
] as const)("if a deploy makes the current state final, a run that %s undoes only that state's work", ([, isEarly]) =>
  playFinal(function* ({ bank }) {
    bank.losing.add("parcel")
    bank.slow.set("parcel", 5000)
    yield* Durable.start(Sale, undefined, { id: "s", timeout: "1 minute" })
    yield* Effect.flatMap(boot(Durable.layer(saleOf(bank, defineSale(false)), abruptly)), Effect.delay(3000))
    if (isEarly) yield* Durable.cancel(Sale, "s")
    yield* Effect.andThen(boot(Durable.layer(saleOf(bank))), Effect.sleep("2 minutes"))
    expect(yield* Durable.get(Sale, "s")).toMatchObject({ status: "blocked" })
    yield* Effect.andThen(Durable.cancel(Sale, "s"), Effect.sleep("1 minute"))
    const { status } = yield* Durable.get(Sale, "s")
    expect([status, bank.statement, bank.timesOf("refund").length]).toEqual([
      "cancelled",
      ["+a", "+parcel", "-parcel"],
      1
    ])
  })
)
