/**
 * A deploy makes an in-memory child durable while a call of it is under way. A durable run would get other idempotency
 * keys, so a call that has already paid must finish in memory.
 */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, playWith } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"

class Card extends Workflow.define("Card")
  .failure(Schema.Unknown)
  .state("Pay", Schema.String, ["Hold"])
  .state("Hold", Schema.Void, ["Done"])
  .exit("Done")
  .start("Pay") {}

class Stay extends Workflow.define("Stay")
  .failure(Schema.Unknown)
  .state("Book", Schema.String, ["Done"])
  .exit("Done")
  .start("Book") {}

class Tour extends Workflow.define("Tour")
  .failure(Schema.Unknown)
  .state("Plan", Schema.Void, ["Done"])
  .exit("Done", Schema.Void, { final: true })
  .start("Plan") {}

const playTour = playWith(Layer.mergeAll(Durable.client(Tour), Durable.client(Stay), Durable.client(Card)))

const cardOf = (bank: Bank) =>
  Card.implement({
    Pay: Card.task("Pay", ({ payload, run, to }) => Effect.as(bank.pay(payload, run), to.Hold())).undo(bank.refund),
    Hold: ({ to }) => Effect.as(Effect.sleep(10_000), to.Done())
  })

const stay = Stay.implement({ Book: Workflow.call(Card, ({ payload }) => payload, { Done: ({ to }) => to.Done() }) })

const done = ({ to }: Pick<Workflow.Context<typeof Tour, "Plan">, "to">) => to.Done()

const plans = {
  "a call": Tour.task(
    "Plan",
    Workflow.call(Card, () => "a", { Done: done })
  ),
  "a nested call": Tour.task(
    "Plan",
    Workflow.call(Stay, () => "a", { Done: done })
  ),
  "the first of two items": Tour.forEach(
    "Plan",
    () => ["a", "b"],
    Workflow.call(Card, ({ item }) => item),
    { concurrency: 1 }
  ).join(Join.all, done)
}

const toursOf = (bank: Bank, plan: keyof typeof plans, durable: ReadonlyArray<string>) =>
  Durable.layer(Tour.implement({ Plan: untyped<typeof done>(plans[plan]) }), abruptly).pipe(
    Layer.provide(durable.includes("Stay") ? Durable.layer(stay, abruptly) : Workflow.layer(stay)),
    Layer.provide(durable.includes("Card") ? Durable.layer(cardOf(bank), abruptly) : Workflow.layer(cardOf(bank)))
  )

it.live.each<[keyof typeof plans, Array<string>, string, number]>([
  ["a call", ["Card"], "done +a", 0],
  ["a nested call", ["Card"], "done +a", 0],
  ["a nested call", ["Stay"], "done +a", 0],
  ["a nested call", ["Stay", "Card"], "done +a", 0],
  ["the first of two items", ["Card"], "done +a +b", 1]
])("%s that has paid finishes in memory after a deploy makes %j durable", ([plan, durable, ...expected]) =>
  playTour(function* ({ bank }) {
    yield* Durable.start(Tour, undefined, { id: "t" })
    yield* Effect.flatMap(boot(toursOf(bank, plan, [])), Effect.delay(3000))
    yield* Effect.andThen(boot(toursOf(bank, plan, durable)), Effect.sleep("1 minute"))
    const { status } = yield* Durable.get(Tour, "t")
    const durableRuns = (yield* Durable.list(Stay)).length + (yield* Durable.list(Card)).length
    expect([[status, ...bank.statement].join(" "), durableRuns]).toEqual(expected)
  })
)

it.live("a call that has paid in memory starts no durable run if the next process has only the child's client", () =>
  playTour(function* ({ bank }) {
    yield* Durable.start(Tour, undefined, { id: "t" })
    yield* Effect.flatMap(boot(toursOf(bank, "a call", [])), Effect.delay(3000))
    const tours = Durable.layer(Tour.implement({ Plan: plans["a call"] }))
    yield* Effect.andThen(boot(Layer.provide(tours, Durable.client(Card))), Effect.sleep("1 minute"))
    const [{ status }, toUndo] = [yield* Durable.get(Tour, "t"), yield* Durable.toUndo(Tour, "t")]
    expect([status, toUndo.length, bank.statement, yield* Durable.list(Card)]).toEqual(["failed", 1, ["+a"], []])
  })
)
