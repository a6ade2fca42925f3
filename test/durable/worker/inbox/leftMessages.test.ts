/** Requests and commands that stay in a run's inbox, because the run stopped working before it handled them. */
import { describe, expect, it } from "@effect/vitest"
import { DateTime, Effect, Layer, Schema, type Scope } from "effect"
import { CompensationFailed, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, Down, Order, orderAfter, orderOf, play } from "../../../support/business.ts"

class Ticket extends Workflow.define("Ticket")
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
const balanceOf = ({ statement }: Bank, account: string) =>
  statement.filter((line) => line === `+${account}`).length - statement.filter((line) => line === `-${account}`).length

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

  it.live.each(["before", "in"])(
    "pays once if it is sent again after a rollback and a retry (cancelled %s its handler)",
    (when) =>
      withTicket(function* (bank) {
        const work = Durable.work(liveOf(bank))
        bank.slow.set("fee", 8000)
        bank.down.add("refund")
        yield* work
        const stop = when === "in" ? yield* boot(liveOf(bank)) : Effect.void
        yield* giveUp
        yield* Durable.cancel(Ticket, "t")
        yield* Effect.delay(stop, "1 minute")
        yield* Effect.replicateEffect(work, 2)
        bank.down.clear()
        yield* boot(liveOf(bank))
        expect(yield* ticketAfter(120)).toMatchObject({ status: "cancelled" })

        yield* Durable.retry(Ticket, "t")
        yield* Effect.sleep("1 minute")
        expect(yield* Effect.catchTag(buy("first"), "NotWaiting", () => buy("second"))).toBe("ok")
        expect([balanceOf(bank, "seat"), balanceOf(bank, "fee")]).toEqual([1, 1])
      })
  )
})

describe("a retry", () => {
  /** Lets the run fail. A command of the given kind reaches the journal just before the write that ends the run. */
  const failWith = (bank: Bank, kind?: "cancel" | "terminate" | "pause") =>
    Effect.gen(function* () {
      const journal = yield* Durable.Journal
      const commit: typeof journal.commit = (change) =>
        kind === undefined || change.standing?.status !== "failed"
          ? journal.commit(change)
          : Effect.andThen(
              journal.send({ workflow: "Ticket", id: "t" }, { kind, name: "", payload: "null", at: 0 }),
              journal.commit(change)
            )
      bank.down.add("seat")
      yield* Durable.work(Layer.provide(liveOf(bank), Layer.succeed(Durable.Journal, { ...journal, commit })))
      bank.down.clear()
      expect(yield* ticketAfter(0)).toMatchObject({ status: "failed" })
    })

  it.live.each(["cancel", "terminate", "pause"] as const)(
    "is not stopped by a command that came too late (%s)",
    (kind) =>
      withTicket(function* (bank) {
        yield* Durable.signal(Ticket, "t", { signal: "Note" })
        yield* failWith(bank, kind)
        yield* Durable.retry(Ticket, "t")
        yield* boot(liveOf(bank))
        expect(yield* ticketAfter(60)).toMatchObject({ status: "waiting", state: "Decide" })
        yield* buy("first")
        expect(yield* ticketAfter(1)).toMatchObject({ status: "done", leftOver: [expect.anything()] })
      })
  )

  it.live("is stopped by a cancellation that follows it", () =>
    withTicket(function* (bank) {
      yield* failWith(bank)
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
