/** An operator's retry repeats work that may still be in effect. The run goes on, but says so, once for each state. */
import { expect, it } from "@effect/vitest"
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Handler } from "sluice/types"
import { type Bank, boot, playWith, type World } from "../../../support/business.ts"

class Trip extends Workflow.define("Trip")
  .failure(Schema.Unknown)
  .state("Quote", Schema.Void, ["Book"])
  .state("Book", Schema.Int, ["Confirm"])
  .state("Confirm", Schema.Void, ["Done"])
  .exit("Done")
  .start("Quote") {}

const playTrip = playWith(Durable.client(Trip))

type Book = Handler<typeof Trip, "Book", "Confirm", unknown, never>

const confirm = ({ to }: Pick<Workflow.Context<typeof Trip, "Book">, "to">) => to.Confirm()

/** Lets the trip fail because its fee and the account `down` cannot be paid, retries it, and returns the warnings of the second execution. */
const warningsOfRetry = ({ bank, warnings }: World, Book: Book, down: string, prices = [100, 100]) =>
  Effect.gen(function* () {
    const quotes = [...prices]
    const trip = Trip.implement({
      Quote: Trip.task("Quote", ({ to }) => to.Book(quotes.shift()!)).compensate({ Book: () => Effect.void }),
      Book,
      Confirm: ({ run, to }) => Effect.as(bank.pay("fee", run), to.Done())
    })
    bank.down.add(down).add("fee")
    yield* Effect.andThen(boot(Durable.layer(trip)), Effect.flip(Trip.run(undefined, { id: "t" })))
    bank.down.clear()
    const { length } = warnings
    yield* Effect.andThen(Durable.retry(Trip, "t"), Durable.wait(Trip, "t"))
    return warnings.slice(length)
  })

const asAWhole = [{ Confirm: () => Effect.void }, { unfinished: () => Effect.void }] as const

const eachRoom = (bank: Bank) =>
  Trip.forEach(
    "Book",
    () => ["single", "double"],
    ({ item, run }) => bank.pay(item, run),
    { concurrency: 1 }
  ).journal(Schema.String)

it.live("a split that was undone as a whole warns that a branch without an `unfinished` compensation may repeat", () =>
  playTrip(function* (world) {
    const { bank } = world
    const Book = Trip.split("Book", {
      car: ({ run }) => bank.pay("car", run),
      room: ({ run }) => bank.pay("room", run)
    })
      .journal({ car: Schema.String, room: Schema.String })
      .compensate({ car: bank.refund, room: bank.refund })
      .join(Join.allSettled, confirm)
      .compensate(...asAWhole)
    expect(yield* warningsOfRetry(world, Book, "car")).toEqual([
      expect.stringContaining("its unfinished branches, such as 'car', were not compensated individually")
    ])
  })
)

it.live.each([
  ["warns, without naming an item, if one was unfinished", "double", 1],
  ["does not warn if every item was undone too", "fee", 0]
] as const)("a `forEach` that was undone as a whole %s", ([, down, count]) =>
  playTrip(function* (world) {
    const Book = eachRoom(world.bank)
      .compensate(world.bank.refund)
      .join(Join.allSettled, confirm)
      .compensate(...asAWhole)
    const warning = expect.stringContaining("its unfinished branches were not compensated individually")
    expect(yield* warningsOfRetry(world, Book, down)).toEqual(Array(count).fill(warning))
  })
)

it.live.each([
  ["warns once if its payload has changed", [100, 120], false, 1],
  ["does not warn if its payload is the same", [100, 100], false, 0],
  ["does not warn if its unfinished work was undone", [100, 120], true, 0]
] as const)("a failed task that is repeated %s", ([, prices, hasUndo, count]) =>
  playTrip(function* (world) {
    const { bank } = world
    const paying = Trip.task("Book", ({ run, to }) =>
      Effect.as(Effect.all([bank.pay("room", run), bank.pay("room", run)]), to.Confirm())
    )
    const warning = expect.stringContaining("under its earlier idempotency key, but with a different payload")
    const Book = hasUndo ? paying.undo(bank.refund) : paying
    expect(yield* warningsOfRetry(world, Book, "room", [...prices])).toEqual(Array(count).fill(warning))
  })
)

const carAndRoom = (bank: Bank) =>
  Trip.split("Book", { car: ({ run }) => bank.pay("car", run), room: ({ run }) => bank.pay("room", run) }).journal({
    car: Schema.String,
    room: Schema.String
  })

it.live.each<[string, (bank: Bank) => Book]>([
  [
    "a task",
    (bank) => Trip.task("Book", ({ run, to }) => Effect.as(bank.pay("car", run), to.Confirm())).compensate(...asAWhole)
  ],
  [
    "a split whose branches have no compensations",
    (bank) =>
      carAndRoom(bank)
        .join(Join.allSettled, confirm)
        .compensate(...asAWhole)
  ],
  [
    "a split whose branches undo their unfinished work",
    (bank) =>
      carAndRoom(bank)
        .undo({ car: bank.refund, room: bank.refund })
        .join(Join.allSettled, confirm)
        .compensate(...asAWhole)
  ],
  [
    "a split whose failed branch has no compensation",
    (bank) =>
      carAndRoom(bank)
        .compensate({ room: bank.refund })
        .join(Join.allSettled, confirm)
        .compensate(...asAWhole)
  ]
])("%s repeats without a warning after it was undone as a whole", ([, formOf]) =>
  playTrip(function* (world) {
    expect(yield* warningsOfRetry(world, formOf(world.bank), "car")).toEqual([])
  })
)

it.live("a failed task that needs two attempts warns only once of its changed payload", () =>
  playTrip(function* (world) {
    const { bank } = world
    const Book = Trip.task("Book", ({ attempt, run, to }) =>
      Effect.andThen(bank.pay("room", run), attempt === 1 ? Effect.fail("busy") : Effect.succeed(to.Confirm()))
    ).retry({ times: 1 })
    expect(yield* warningsOfRetry(world, Book, "room", [100, 120])).toEqual([
      expect.stringContaining("but with a different payload")
    ])
  })
)

it.live("a split that was undone as a whole warns only once of two unfinished branches", () =>
  playTrip(function* (world) {
    const { bank } = world
    bank.down.add("room")
    const Book = carAndRoom(bank)
      .compensate({ car: bank.refund, room: bank.refund })
      .join(Join.allSettled, confirm)
      .compensate(...asAWhole)
    expect(yield* warningsOfRetry(world, Book, "car")).toEqual([
      expect.stringContaining("not compensated individually")
    ])
  })
)
