/** A child has chosen an exit that rolls back, and only its undo has failed. No repair may reverse that choice. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, everySecond, play } from "../../../support/business.ts"
import { everywhere, keepUp } from "../../../support/processes.ts"
import { local, shareOneIn } from "../../../support/shares.ts"

class Seat extends Workflow.durable("Seat", { timeout: "30 seconds" })
  .state("Begin", Schema.Number, ["Notify", "Pay"])
  .state("Notify", Schema.Void, ["Pay"], { final: true })
  .state("Pay", Schema.Void, ["Decide"])
  .state("Decide", Schema.Void, ["Booked", "Aborted"])
  .exit("Booked", Schema.String)
  .exit("Aborted", Schema.String, { rollback: true })
  .start("Begin") {}

class Trip extends Workflow.durable("Trip", { timeout: "1 day" })
  .state("Book", Schema.Void, ["Done"])
  .exit("Done", Schema.String)
  .start("Book") {}

/** `plans` says how the first children end. Later ones are booked. The bank refuses refunds from the last plan on. */
const seatOf = (bank: Bank, ...plans: ReadonlyArray<"abort" | "notify, then abort">) => {
  const ids: Array<string> = []
  return Seat.implement({
    Begin: ({ to }) => (plans.includes("notify, then abort") ? to.Notify() : to.Pay()),
    Notify: ({ run, to }) => Effect.as(bank.pay("letter", run), to.Pay()),
    Pay: Seat.task("Pay", ({ run, to }) => Effect.as(bank.pay("seat", run), to.Decide())).undo(bank.refund, {
      retry: everySecond(1),
      grace: 0
    }),
    Decide: ({ run, to }) => {
      if (!ids.includes(run.id) && ids.push(run.id) === plans.length) bank.down.add("refund")
      const plan = plans[ids.indexOf(run.id)]
      return plan ? to.Aborted("no need") : to.Booked("12A")
    }
  })
}

const task = (input = () => 0) =>
  Trip.task(
    "Book",
    Workflow.call(Seat, input, {
      Booked: ({ result, to }) => to.Done(result),
      Aborted: ({ result, to }) => to.Done(result)
    })
  )
const items = Trip.forEach(
  "Book",
  () => ["a"],
  Workflow.call(Seat, () => 0)
)
const findResult = (results: unknown) => /no need|12A/.exec(JSON.stringify(results))?.[0] ?? "none"
const workerOf = (Book: unknown) =>
  // The cast is sound because every caller passes a handler of `Book` that needs only `Seat`.
  Durable.layer(Trip.implement({ Book: Book as ReturnType<typeof task> }), abruptly)

const forms = {
  "a task": task(),
  "a task with a changing input": task(Math.random),
  "a guarded task": task().guard((effect) => effect),
  "a task with a timeout": task().timeout("1 hour"),
  "an item": items.join(Join.all, ({ results, to }) => to.Done(results[0]!.payload)),
  "a caught join": items
    .join(Join.all, ({ results, to }) => to.Done(findResult(results)))
    .catch(({ to }) => to.Done("caught")),
  "an item of a tolerant join": items.join(Join.allSettled, ({ results, to }) => to.Done(findResult(results))),
  "an item of a race": items.join(Join.any, ({ results, to }) => to.Done(findResult(results))),
  "a task with a catch": task().catch(({ to }) => to.Done("caught")),
  "a branch": Trip.split("Book", { seat: Workflow.call(Seat, () => 0) }).join(Join.all, ({ results, to }) =>
    to.Done(results.seat.payload)
  )
}

const repairs = ["retry", "an early retry", "undoAgain", "resolve"] as const

/** Starts a trip, repairs it once it is blocked, and returns its result. */
const repairTrip = (bank: Bank, repair: (typeof repairs)[number] = "retry") =>
  Effect.gen(function* () {
    const id = yield* Durable.start(Trip, undefined)
    expect((yield* Effect.delay(Durable.get(Trip, id), "3 minutes")).status).toBe("blocked")
    if (repair === "an early retry") yield* Effect.andThen(Durable.retry(Trip, id), Effect.sleep("1 minute"))
    bank.down.clear()
    const [child] = yield* Durable.list(Seat)
    if (repair === "undoAgain") yield* Durable.undoAgain(Seat, child!.id)
    if (repair === "resolve") yield* Durable.resolve(Seat, child!.id, "refunded by hand")
    yield* Effect.delay(Durable.retry(Trip, id), "10 seconds")
    const { outcome, reason } = yield* Effect.delay(Durable.get(Trip, id), "3 minutes")
    return outcome?.payload ?? reason
  }).pipe(Effect.provide([Durable.client(Trip), Durable.client(Seat)]))

const liveOf = (Book: unknown, seat: ReturnType<typeof seatOf>) =>
  Layer.provide(workerOf(Book), Durable.layer(seat, abruptly))

const cases = Object.entries(forms).flatMap(([form, Book]) =>
  repairs.flatMap((repair) => [false, true].map((crashes) => ({ form, Book, repair, crashes })))
)

it.live.each(shareOneIn(13)(cases))(
  "$form gets the exit after $repair (crashes: $crashes)",
  ({ Book, crashes, repair }) =>
    play(function* ({ bank, memory }) {
      yield* keepUp(
        memory,
        liveOf(Book, seatOf(bank, "abort")),
        undefined,
        crashes ? everywhere([true, false, false]) : undefined
      )
      expect(yield* repairTrip(bank, repair)).toBe("no need")
      expect(bank.statement).toEqual(repair === "resolve" ? ["+seat"] : ["+seat", "-seat"])
    })
)

it.live.each(shareOneIn(13)(cases.filter(({ repair }) => repair === "retry" || repair === "resolve")))(
  "$form gets the exit of a child with final steps after $repair (crashes: $crashes)",
  ({ Book, crashes, repair }) =>
    play(function* ({ bank, memory }) {
      const live = liveOf(Book, seatOf(bank, "notify, then abort"))
      yield* keepUp(memory, live, undefined, crashes ? everywhere([true, false, false]) : undefined)
      expect(yield* repairTrip(bank, repair)).toBe("no need")
      expect(bank.statement).toEqual(["+letter", "+seat", ...(repair === "resolve" ? [] : ["-seat"])])
    })
)

local.it.live("several items all get their exits", () =>
  play(function* ({ bank }) {
    const Book = Trip.forEach(
      "Book",
      () => ["a", "b", "c"],
      Workflow.call(Seat, () => 0)
    ).join(Join.all, ({ results, to }) => to.Done(results.map(({ payload }) => payload).join()))
    bank.down.add("refund")
    yield* boot(liveOf(Book, seatOf(bank, "abort", "abort")))
    expect(yield* repairTrip(bank)).toBe("no need,no need,12A")
  })
)
