/** The steps of an in-memory child are in its parent's journal, so no kill makes a payment repeat or lose its refund. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Handler } from "sluice/types"
import { abruptly, type Bank, boot, playWith } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"
import { bootUntil, mishaps } from "../decisions/mishaps.ts"
import { counting, Tally } from "../writing/wrappedJournals.ts"

class Card extends Workflow.define("Card")
  .failure(Schema.Unknown)
  .state("Pay", Schema.String, ["Done"])
  .exit("Done")
  .start("Pay") {}

class Stay extends Workflow.define("Stay")
  .failure(Schema.Unknown)
  .state("Book", Schema.Void, ["Hold", "Commit"])
  .state("Commit", Schema.Void, ["Hold"], { final: true })
  .state("Hold", Schema.Void, ["Done"])
  .exit("Done", Schema.Void, { final: true })
  .start("Book") {}

class Tour extends Workflow.define("Tour")
  .failure(Schema.Unknown)
  .state("Plan", Schema.Void, ["Done"])
  .exit("Done")
  .start("Plan") {}

const playTour = playWith(Durable.client(Tour))

const hold = ({ to }: Pick<Workflow.Context<typeof Stay, "Book">, "to">) => to.Hold()

const rooms = (bank: Bank) =>
  Stay.forEach(
    "Book",
    () => ["a", "b"],
    ({ item, run }) => bank.pay(item, run)
  )

const forms = {
  "a task with an undo": (bank) =>
    Stay.task("Book", ({ run, to }) => Effect.as(bank.pay("a", run), to.Hold())).undo(bank.refund),
  "a task with a compensation": (bank) =>
    Stay.task("Book", ({ run, to }) => Effect.as(bank.pay("a", run), to.Hold())).compensate({ Hold: bank.refund }),
  "a task before a final state": (bank) =>
    Stay.task("Book", ({ run, to }) => Effect.as(bank.pay("a", run), to.Commit())).undo(bank.refund),
  "items with an undo": (bank) => rooms(bank).undo(bank.refund).join(Join.all, hold),
  "durable children": () =>
    Stay.forEach(
      "Book",
      () => ["a", "b"],
      Workflow.call(Card, ({ item }) => item)
    ).join(Join.all, hold)
} satisfies Record<string, (bank: Bank) => unknown>

/**
 * The child books at once, and then holds its booking for ten seconds. The process is killed in the second second. A
 * slow bank makes the child's next process still be booking when the tour is cancelled.
 */
it.live.each<[keyof typeof forms, "goes on" | "is cancelled" | "is cancelled while it repeats", string, string]>([
  ["a task with an undo", "goes on", "done +a", "4 commit, 2 deletion, 1 entry, 2 row"],
  [
    "a task with an undo",
    "is cancelled while it repeats",
    "cancelled +a -a",
    "9 commit, 2 deletion, 2 entry, 3 row, 1 toUndo"
  ],
  [
    "a task with a compensation",
    "is cancelled while it repeats",
    "cancelled +a -a",
    "6 commit, 1 deletion, 2 row, 1 toUndo, 1 visits"
  ],
  ["a task before a final state", "goes on", "done +a", "3 commit, 1 deletion, 1 entry, 1 row"],
  ["a task before a final state", "is cancelled", "cancelled +a", "4 commit, 1 deletion, 1 entry, 1 row, 1 toUndo"],
  [
    "a task before a final state",
    "is cancelled while it repeats",
    "cancelled +a",
    "6 commit, 1 deletion, 3 entry, 1 row, 1 toUndo"
  ],
  ["items with an undo", "goes on", "done +a +b", "6 commit, 4 deletion, 1 entry, 4 row"],
  [
    "items with an undo",
    "is cancelled while it repeats",
    "cancelled +a +b -a -b",
    "13 commit, 4 deletion, 3 entry, 5 row, 1 toUndo"
  ],
  ["durable children", "goes on", "done +a +b", "8 commit, 4 deletion, 1 entry, 2 find, 6 row"],
  [
    "durable children",
    "is cancelled",
    "cancelled +a +b -a -b",
    "18 commit, 6 deletion, 6 find, 9 row, 5 toUndo, 2 visits"
  ]
])(
  "a restarted child with %s that %s makes each refund once, with a fixed number of calls",
  ([form, event, ...expected]) =>
    playTour(function* (world) {
      const [{ bank, warnings }, calls] = [world, new Tally()]
      const stay = Stay.implement({
        Book: untyped<Handler<typeof Stay, "Book", "Hold" | "Commit", never, Card>>(forms[form](bank)),
        Commit: ({ to }) => to.Hold(),
        Hold: ({ to }) => Effect.as(Effect.sleep(10_000), to.Done())
      })
      const Pay = Card.task("Pay", ({ payload, run, to }) => Effect.as(bank.pay(payload, run), to.Done())).undo(
        bank.refund
      )
      const tour = Tour.implement({ Plan: Workflow.call(Stay, () => undefined, { Done: ({ to }) => to.Done() }) })
      const workers = Durable.layer(tour, abruptly).pipe(
        Layer.provide(Workflow.layer(stay)),
        Layer.provide(Durable.layer(Card.implement({ Pay }), abruptly)),
        Layer.provide(counting(calls))
      )
      yield* Durable.start(Tour, undefined, { id: "t" })
      const kill = yield* bootUntil("a kill", world, workers)
      yield* Effect.sleep(2000)
      if (event === "is cancelled while it repeats") bank.slow.set("a", 8000).set("b", 8000)
      yield* Effect.all([kill, Effect.sleep(4000), event === "goes on" ? Effect.void : Durable.cancel(Tour, "t")])
      yield* Effect.andThen(Effect.exit(Durable.wait(Tour, "t")), Effect.sleep(2000))
      const outcome = [(yield* Durable.get(Tour, "t")).status, ...bank.statement.toSorted()].join(" ")
      expect([outcome, calls.take()]).toEqual(expected)
      expect(warnings).toEqual([expect.stringContaining("lives in memory and has steps to undo")])
      expect(bank.timesOf("refund")).toHaveLength(outcome.split("-").length - 1)
    })
)

it.live.each([
  ["was completed before the restart", "Hold", "cancelled 1 refund, 0 to undo"],
  ["has become final before the restart", "Commit", "cancelled 0 refund, 0 to undo"],
  ["has never been completed", "nowhere", "failed 0 refund, 1 to undo"]
] as const)(
  "a child's Promise that hangs at a shutdown needs an operator only if its outcome is unknown: the step %s",
  ([, next, outcome]) =>
    playTour(function* (world) {
      let [calls, refunds] = [0, 0]
      const stay = Stay.implement({
        Book: Stay.task("Book", ({ to }) =>
          calls++ === 0 && next !== "nowhere" ? Promise.resolve(to[next].after(500)) : new Promise<never>(() => {})
        ).compensate({ Hold: () => Effect.sync(() => refunds++), Commit: () => Effect.sync(() => refunds++) }),
        Commit: ({ to }) => to.Hold(),
        Hold: ({ to }) => Effect.as(Effect.never, to.Done())
      })
      const tour = Tour.implement({ Plan: Workflow.call(Stay, () => undefined, { Done: ({ to }) => to.Done() }) })
      const workers = Layer.provide(Durable.layer(tour, abruptly), Workflow.layer(stay))
      yield* Durable.start(Tour, undefined, { id: "t" })
      yield* Effect.scoped(Effect.andThen(bootUntil("a kill", world, workers), Effect.sleep(2000)))
      yield* Effect.scoped(Effect.andThen(boot(workers), Effect.sleep(5000)))
      yield* Effect.all([Durable.cancel(Tour, "t"), boot(workers), Effect.sleep(60_000)])
      const [{ status }, { length }] = [yield* Durable.get(Tour, "t"), yield* Durable.toUndo(Tour, "t")]
      expect([calls, `${status} ${refunds} refund, ${length} to undo`]).toEqual([2, outcome])
    })
)

it.live.each(mishaps)("a split with a durable child and an in-memory child goes on after %s", (mishap) =>
  playTour(function* (world) {
    const { bank } = world
    bank.slow.set("card", 5000)
    const stay = Stay.implement({
      Book: untyped<Handler<typeof Stay, "Book", "Hold" | "Commit", never, never>>(forms["a task with an undo"](bank)),
      Commit: ({ to }) => to.Hold(),
      Hold: ({ to }) => Effect.as(Effect.sleep(5000), to.Done())
    })
    const card = Card.implement({ Pay: ({ payload, run, to }) => Effect.as(bank.pay(payload, run), to.Done()) })
    const Plan = Tour.split("Plan", {
      card: Workflow.call(Card, () => "card"),
      stay: Workflow.call(Stay, () => undefined)
    }).join(Join.all, ({ to }) => to.Done())
    const children = Layer.merge(Workflow.layer(stay), Durable.layer(card, abruptly))
    const restart = yield* bootUntil(
      mishap,
      world,
      Layer.provide(Durable.layer(Tour.implement({ Plan }), abruptly), children)
    )
    yield* Effect.all([Durable.start(Tour, undefined, { id: "t" }), Effect.delay(restart, 3000), Effect.sleep(20_000)])
    expect([(yield* Durable.get(Tour, "t")).status, bank.statement]).toEqual(["done", ["+a", "+card"]])
  })
)
