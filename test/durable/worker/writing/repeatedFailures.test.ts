/** A branch's child fails for a second time. That failure is stored like the first, so its catch keeps its key. */
import { expect, it } from "@effect/vitest"
import { Effect, Fiber, Layer, Schema } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, Down, playWith } from "../../../support/business.ts"
import { bootUntil, untilRequest } from "../decisions/mishaps.ts"
import { rowsOf } from "./wrappedJournals.ts"

/** A failure would only block the child, so it waits for its timeout, which fails the call. */
class Ticket extends Workflow.durable("Ticket", { timeout: 100 })
  .failure(Down)
  .failure(CompensationFailed)
  .state("Charge", Schema.Void, ["Issued"])
  .exit("Issued")
  .start("Charge") {}

class Party extends Workflow.durable("Party", { timeout: Infinity })
  .failure(Down)
  .failure(CompensationFailed)
  .store({ vouchers: Schema.Int }, { vouchers: 0 })
  .state("Book", Schema.Int, ["Book", "Done"])
  .exit("Done")
  .start("Book") {}

const playParty = playWith(Durable.client(Party))

/** The payload is the number of visits that remain. Each guest whose ticket fails gets a voucher. */
const partiesOf = (bank: Bank) => {
  const Charge = Ticket.task("Charge", ({ run, to }) =>
    Effect.as(
      Effect.catch(bank.pay("a", run), () => Effect.never),
      to.Issued()
    )
  ).undo(bank.refund, { grace: 0 })
  const Book = Party.forEach(
    "Book",
    () => ["a", "b"],
    Workflow.call(Ticket, () => undefined)
  )
    .policy((ticket) =>
      ticket.catch(({ item, run, store }) =>
        Effect.tap(
          bank.pay(`voucher ${item}`, run),
          store.update("vouchers", (count) => count + 1)
        )
      )
    )
    .join(Join.all, ({ payload, to }) => (payload > 1 ? to.Book(payload - 1) : to.Done()))
  const tickets = Durable.layer(Ticket.implement({ Charge }), abruptly)
  return Layer.provide(Durable.layer(Party.implement({ Book }), abruptly), tickets)
}

for (const mishap of ["a kill", "the end of `work`"] as const)
  it.live(`${mishap} in the catch of a second visit repeats no child, voucher or store change`, () =>
    playParty(function* (world) {
      const { bank } = world
      bank.losing.add("a")

      bank.slow.set("voucher a", 200).set("voucher b", 500)
      yield* Durable.start(Party, 2, { id: "p" })
      const parties = partiesOf(bank)
      const strike =
        mishap === "a kill"
          ? yield* bootUntil(mishap, world, parties)
          : Effect.andThen(
              Fiber.join(yield* Effect.forkChild(Durable.work(parties, { timeout: 20_000 }))),
              boot(parties)
            )
      yield* untilRequest(world, "voucher b")

      bank.slow.set("voucher b", 30_000)
      yield* Effect.andThen(untilRequest(world, "voucher b", 2), Effect.sleep(5000))
      expect(yield* rowsOf("Party", "p"), "each branch has one stored failure").toContain("2 work")
      yield* strike
      const { status, store } = yield* Effect.delay(Durable.get(Party, "p"), "2 minutes")
      expect(bank.timesOf("voucher b"), "the second catch was cut off and repeated").toHaveLength(3)
      const vouchers = bank.statement.filter((entry) => entry.startsWith("+voucher")).length
      expect([status, bank.timesOf("a").length, vouchers, store.vouchers]).toEqual(["done", 4, 4, 4])
    })
  )
