/** What a restart must still know of the store changes that were taken back, or that may still be. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Handler } from "sluice/types"
import { abruptly, boot, playWith } from "../../../support/business.ts"
import { bootUntil, mishaps } from "../decisions/mishaps.ts"

const keys = { booking: Schema.String, bookings: Schema.Array(Schema.String), cancelled: Schema.Array(Schema.String) }
const initialValues = { bookings: [], cancelled: [] }

class Trip extends Workflow.durable("Trip", { timeout: "1 day" })
  .store(keys, initialValues)
  .signal("Note", Schema.String)
  .state("Book", Schema.Void, ["Done"])
  .exit("Done")
  .start("Book") {}

type Context = Workflow.Context<typeof Trip, "Book">

const playTrip = playWith(Durable.client(Trip))
const workersOf = (Book: Handler<typeof Trip, "Book", "Done", unknown, never>) =>
  Durable.layer(Trip.implement({ Book }), abruptly)
const start = Durable.start(Trip, undefined, { id: "t" })
const tripAfter = (seconds: number) => Effect.delay(Durable.get(Trip, "t"), seconds * 1000)
const done = ({ to }: Pick<Context, "to">) => to.Done()
const down = Effect.fail("down")

const booking = Trip.task("Book", (context) =>
  Effect.as(Effect.andThen(context.store.set("booking", "b-17"), down), done(context))
)

const cancelSlowly = ({ store }: Pick<Context, "store">) =>
  Effect.flatMap(Effect.delay(store.get("booking"), 5000), (id) => store.append("cancelled", id))

it.live.each(mishaps)("an undo reads its failed task's booking after %s", (mishap) =>
  playTrip(function* (world) {
    const restart = yield* bootUntil(mishap, world, workersOf(booking.undo(cancelSlowly).catch(done)))
    yield* Effect.andThen(start, Effect.delay(restart, 2000))
    const { status, store } = yield* tripAfter(120)
    expect([status, store]).toEqual(["done", { bookings: [], cancelled: ["b-17"] }])
  })
)

it.live.each([
  ["waits for a retry", booking.retry({ times: 1, delay: "1 hour" }).undo(cancelSlowly), "waiting"],
  ["is blocked", booking.undo(cancelSlowly), "blocked"]
] as const)("an undo reads the booking of a run that is cancelled while it %s", ([, Book, status]) =>
  playTrip(function* () {
    yield* Effect.andThen(boot(workersOf(Book)), start)
    expect(yield* tripAfter(10)).toMatchObject({ status, store: expect.not.objectContaining({ booking: "b-17" }) })
    yield* Durable.cancel(Trip, "t")
    expect((yield* tripAfter(60)).store).toEqual({ bookings: [], cancelled: ["b-17"] })
  })
)

it.live.each(mishaps)("each loser's undo finds its own row after %s", (mishap) =>
  playTrip(function* (world) {
    const Book = Trip.forEach(
      "Book",
      () => ["near", "far", "farther"],
      ({ item, store }) =>
        Effect.andThen(store.append("bookings", item), item === "near" ? Effect.sleep(1000) : Effect.never)
    )
      .journal(Schema.Void)
      .undo(
        function* ({ item, store }) {
          const bookings = yield* Effect.delay(store.get("bookings"), 5000)
          yield* store.append("cancelled", bookings.includes(item) ? item : "nothing")
        },
        { grace: 0 }
      )
      .join(Join.any, done)
    const restart = yield* bootUntil(mishap, world, workersOf(Book))
    yield* Effect.andThen(start, Effect.delay(restart, 2000))
    const { bookings, cancelled } = (yield* tripAfter(120)).store
    expect([bookings, cancelled?.toSorted()]).toEqual([["near"], ["far", "farther"]])
  })
)

it.live.each([1000, 60_000])(
  "a retry after the join reuses stored branches, and repeats the others (delay: %i)",
  (delay) =>
    playTrip(function* () {
      const calls: Array<string> = []
      const book =
        (name: string) =>
        ({ store }: { readonly store: Pick<Context["store"], "append"> }) =>
          Effect.andThen(
            store.append("bookings", name),
            Effect.sync(() => void calls.push(name))
          )
      const Book = Trip.split("Book", { stored: book("stored"), plain: book("plain") })
        .journal({ stored: Schema.Void })
        .join(Join.all, ({ attempt, to }) => (attempt < 3 ? down : Effect.succeed(to.Done())))
        .retry({ times: 2, delay })
      yield* Effect.andThen(boot(workersOf(Book)), start)
      expect([(yield* tripAfter(300)).store.bookings, calls]).toEqual([
        ["stored", "plain"],
        ["stored", "plain", "plain", "plain"]
      ])
    })
)

it.live("an operator's retry counts a caught branch once, and a result that came too late once", () =>
  playTrip(function* () {
    let isMended = false
    const Book = Trip.split("Book", {
      caught: ({ store }) => Effect.andThen(store.append("bookings", "caught"), isMended ? Effect.void : down),
      late: ({ store }) => Effect.andThen(store.append("bookings", "late"), Effect.sleep(5000))
    })
      .journal({ late: Schema.Void })
      .policy({ caught: (branch) => branch.catch(() => Effect.delay(down, 1000)) })
      .undo({ late: () => Effect.void })
      .join(Join.all, done)
    yield* Effect.andThen(boot(workersOf(Book)), start)
    expect(yield* tripAfter(10)).toMatchObject({ status: "blocked", store: { bookings: [] } })
    isMended = true
    yield* Durable.retry(Trip, "t")
    expect(yield* tripAfter(10)).toMatchObject({ status: "done", store: { bookings: ["caught", "late"] } })
  })
)

it.live("a task starts again if it and a signal handler have each read and set a key", () =>
  playTrip(function* () {
    const addLine = (store: Context["store"], line: string) =>
      Effect.flatMap(store.get("bookings"), (lines) => store.set("bookings", [...lines, line]))
    const Book = Trip.task("Book", ({ store, to }) =>
      Effect.as(Effect.andThen(addLine(store, "work"), Effect.sleep(10_000)), to.Done())
    ).on({ Note: ({ signal, stay, store }) => Effect.as(addLine(store, signal), stay()) })
    yield* Effect.all([boot(workersOf(Book)), start, Effect.delay(Trip.signal("t", "Note", "note"), 1000)])
    expect(yield* tripAfter(60)).toMatchObject({ status: "done", store: { bookings: ["note", "work"] } })
  })
)

it.live("an undo reads its failed task's booking after a migration", () =>
  playTrip(function* () {
    class NextTrip extends Workflow.durable("Trip", { version: 2, timeout: "1 day" })
      .store(keys, initialValues)
      .signal("Note", Schema.String)
      .state("Book", Schema.Void, ["Done"])
      .exit("Done")
      .start("Book") {}
    const shutDown = yield* boot(workersOf(booking.undo(cancelSlowly).catch(done)))
    yield* Effect.andThen(start, Effect.delay(shutDown, 2000))
    const Book = NextTrip.task("Book", ({ to }) => Effect.as(down, to.Done()))
      .undo(cancelSlowly)
      .catch(({ to }) => to.Done())
    yield* boot(Durable.layer(NextTrip.implement({ Book }), { migrations: [Durable.migrate(Trip, NextTrip, {})] }))
    const next = Effect.provide(Durable.get(NextTrip, "t"), Durable.client(NextTrip))
    expect((yield* Effect.delay(next, "2 minutes")).store).toEqual({ bookings: [], cancelled: ["b-17"] })
  })
)
