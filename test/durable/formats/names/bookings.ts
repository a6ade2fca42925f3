/** Runs whose transactions of `Durable.once` are committed, while their journal has no transition yet. */
import { Effect, Schema } from "effect"
import { CompensationFailed, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { hang, immediately, later, refuse, request } from "./service.ts"

const ways = ["Work", "Beside", "Timer", "Hold", "PutBack"] as const

export class Booking extends Workflow.durable("Booking", { timeout: Infinity })
  .failure(Schema.Union([Schema.String, CompensationFailed]))
  .store({ tips: Schema.Int }, { tips: 0 })
  .signal("Tip")
  .state("Plan", Schema.Literals(ways), ways)
  .state("Work", Schema.Void, ["Done"])
  .state("Beside", Schema.Void, ["Done"])
  .state("Timer", Schema.Void, ["Done"])
  .state("Hold", Schema.Void, ["Again"])
  .state("Again", Schema.Void, ["Done"])
  .state("PutBack", Schema.Void, ["Work"])
  .exit("Done", Schema.Int)
  .start("Plan") {}

const thenHang = <A, E, R>(work: Effect.Effect<A, E, R>) => Effect.tap(work, () => hang)

const booking = Booking.implement({
  Plan: ({ payload, to }) => to[payload](),
  Work: Booking.task(
    "Work",
    Durable.once((c) => Effect.as(request(c, "once"), c.to.Done(0)))
  )
    .guard(thenHang)
    .catchTag("SqlError", Effect.die),
  Beside: Booking.task(
    "Beside",
    Durable.once((c) => Effect.andThen(request(c, "once"), Effect.map(c.store.get("tips"), c.to.Done)))
  )
    .guard(thenHang)
    .on({
      Tip: (c) =>
        thenHang(
          Effect.tap(
            Durable.once((own: typeof c) => Effect.as(request(own, "tip"), own.stay()))(c),
            c.store.update("tips", (n) => n + 1)
          )
        )
    })
    .catchTag("SqlError", Effect.die),
  Timer: Booking.task("Timer", ({ to }) => Effect.as(refuse, to.Done(0)))
    .retry(later)
    .remind(
      "nudge",
      0,
      Durable.once((c) => Effect.as(request(c, "once"), c.stay()))
    )
    .catchTag("SqlError", Effect.die),
  Hold: Booking.task("Hold", ({ to }) => Effect.succeed(to.Again())).undo(() => Effect.void, immediately),
  Again: Booking.task("Again", (c) =>
    Effect.andThen(
      request(c, "open"),
      Durable.once((own: typeof c) => Effect.as(request(own, "once"), own.to.Done(0)))(c)
    )
  )
    .guard(thenHang)
    .catchTag("SqlError", Effect.die),
  // The handler fails after its commit, and the next state takes the place of its row.
  PutBack: Booking.wait("PutBack", {
    Tip: (c) =>
      Durable.once((own: typeof c) => Effect.as(request(own, "tip"), own.to.Work()))(c).pipe(
        Effect.andThen(Effect.fail("failed"))
      )
  }).catch(({ to }) => to.Work())
})

export const live = Durable.layer(booking, { shutdownTimeout: 0 })
export const client = Durable.client(Booking)

export const leave = Effect.gen(function* () {
  yield* Durable.start(Booking, "Timer", { id: "b-Timer" })
  yield* Durable.work(live)
})

/** Starts the runs that hang, and returns the number of their pieces of work that do. */
export const start = Effect.gen(function* () {
  yield* Durable.start(Booking, "Work", { id: "b-Work" })
  // In PostgreSQL, the name of its row is too long for the column.
  yield* Durable.start(Booking, "Work", { id: "b-long".padEnd(495, "g") })
  yield* Durable.start(Booking, "Beside", { id: "b-Beside" })
  yield* Durable.start(Booking, "PutBack", { id: "b-PutBack" })
  // Only saved journals have `b-Again`, which was retried after its rollback.
  return 3
})

/** Sends the signals whose handlers hang, or lead to work that does. */
export const signal = Effect.gen(function* () {
  for (const id of ["b-Beside", "b-PutBack"]) yield* Durable.signal(Booking, id, { signal: "Tip", payload: undefined })
  return 2
})
