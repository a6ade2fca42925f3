/** Requests and commands that stay in a run's inbox, because the run stopped working before it handled them. */
import { describe, expect, it } from "@effect/vitest"
import { DateTime, Effect, Schema, type Scope } from "effect"
import { CompensationFailed, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, Down, Order, orderAfter, orderOf, play } from "../../../support/business.ts"

class Ticket extends Workflow.durable("Ticket", { timeout: Infinity })
  .failure(Schema.Union([CompensationFailed, Down]))
  .signal("Buy", Schema.Void, { reply: Schema.String })
  .signal("Note")
  .state("Hold", Schema.Void, ["Decide"])
  .state("Decide", Schema.Void, ["Sold"])
  .exit("Sold")
  .start("Hold") {}

const everyTenSeconds = { retry: { times: 100, delay: "10 seconds", maxDelay: "10 seconds" } } as const

const liveOf = (bank: Bank) =>
  Durable.layer(
    Ticket.implement({
      Hold: Ticket.task("Hold", ({ run, to }) => Effect.as(bank.pay("seat", run), to.Decide())).undo(
        bank.refund,
        everyTenSeconds
      ),
      Decide: Ticket.wait("Decide", {
        Buy: ({ run, to }) => Effect.as(bank.pay("fee", run), to.Sold().reply("ok"))
      }).undo(bank.refund, everyTenSeconds)
    }),
    abruptly
  )

/** Starts a ticket, but no worker. */
const withTicket = (
  scenario: (bank: Bank) => Effect.fn.Return<void, unknown, Ticket | Durable.Journal | Scope.Scope>
) =>
  play(function* ({ bank }) {
    const started = Effect.andThen(
      Durable.start(Ticket, undefined, { id: "t" }),
      Effect.gen(() => scenario(bank))
    )
    yield* Effect.provide(started, Durable.client(Ticket))
  })

const ticketAfter = (seconds: number) => Effect.delay(Durable.get(Ticket, "t"), seconds * 1000)
const buy = (id: string) => Durable.signal(Ticket, "t", { signal: "Buy", id })
const giveUp = Effect.timeoutOption(buy("first"), "2 seconds")

describe("a request whose sender has given up", () => {
  it.live("does not make `work` load a parked rollback again and again", () =>
    withTicket(function* (bank) {
      const work = Durable.work(liveOf(bank))
      yield* work
      yield* giveUp
      bank.down.add("refund")
      yield* Durable.cancel(Ticket, "t")
      yield* Effect.replicateEffect(work, 3)
      const next = yield* work
      expect(DateTime.toEpochMillis(next!)).toBeGreaterThan(DateTime.toEpochMillis(yield* DateTime.now))

      bank.down.clear()
      yield* Effect.delay(work, "1 minute")
      expect([(yield* ticketAfter(0)).status, bank.statement]).toEqual(["cancelled", ["+seat", "-seat"]])
    })
  )

  it.live("is handled by the next process after a shutdown, and the sender gets the reply by asking again", () =>
    withTicket(function* (bank) {
      bank.slow.set("fee", 8000)
      const stop = yield* boot(liveOf(bank))
      yield* Effect.delay(giveUp, "1 second")
      yield* stop
      yield* boot(liveOf(bank))
      expect(yield* ticketAfter(60)).toMatchObject({ status: "done" })
      expect([yield* buy("first"), bank.statement]).toEqual(["ok", ["+seat", "+fee"]])
    })
  )
})

describe("a retry", () => {
  it.live("is stopped by a cancellation that follows it", () =>
    withTicket(function* (bank) {
      bank.down.add("seat")
      yield* Durable.work(liveOf(bank))
      bank.down.clear()
      expect(yield* ticketAfter(0)).toMatchObject({ status: "blocked" })
      yield* Durable.retry(Ticket, "t")
      yield* Durable.cancel(Ticket, "t")
      yield* boot(liveOf(bank))
      expect(yield* ticketAfter(60)).toMatchObject({ status: "cancelled" })
    })
  )

  it.live("of a blocked run is stopped by a cancellation that no process has seen yet", () =>
    play(function* ({ bank }) {
      bank.down.add("parcel")
      yield* Durable.start(Order, "ada", { id: "o" })
      yield* Durable.work(Durable.layer(orderOf(bank)))
      expect(yield* orderAfter(0)).toMatchObject({ status: "blocked" })
      bank.down.clear()
      yield* Durable.cancel(Order, "o")
      yield* Durable.retry(Order, "o")
      yield* boot(Durable.layer(orderOf(bank)))
      expect([(yield* orderAfter("1 minute")).status, bank.statement]).toEqual(["cancelled", ["+ada", "-ada"]])
    })
  )
})
