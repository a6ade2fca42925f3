/**
 * A branch with `.undo` and policies sends one refund for each key whose charge does not count, before a catch or the join
 * continues. In a story, keys are numbered by their first use.
 */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Join } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import { declare, inMemoryLayer } from "../../../support/bothWays.ts"
import { type LooseHandler, untyped } from "../../../support/loose.ts"
import { say, storyOf } from "../../../support/story.ts"

const declareOrder = (isDurable: boolean) =>
  declare("Order", isDurable).state("Pay", Schema.Void, ["Paid"]).exit("Paid").start("Pay")

type Order = ReturnType<typeof declareOrder>

type Work = Effect.Effect<unknown, unknown>
type Chain = (branch: LooseHandler) => LooseHandler

/** Each answer, such as "ok 10" or "down 10", is that of one attempt, and says how long it takes. */
const orderOf = (Order: Order, answers: string, chain: Chain) => {
  const [keys, pending] = [[] as Array<string>, answers.split(", ")]
  const send = (request: string, key: string) => {
    if (!keys.includes(key)) keys.push(key)
    return say(`${request} ${keys.indexOf(key) + 1}`)
  }
  const charge = Effect.fnUntraced(function* (key: string) {
    const [answer, millis] = pending.shift()!.split(" ")
    yield* Effect.andThen(send("charge", key), Effect.sleep(Number(millis)))
    if (answer === "down") yield* Effect.fail("down")
  })
  return Order.implement({
    Pay: Order.split("Pay", { card: ({ run }) => charge(run.idempotencyKey), other: () => Effect.sleep(500) })
      .policy({ card: (card) => untyped<typeof card>(chain(untyped(card))) })
      .undo({ card: ({ run }) => send("refund", run.workKey) }, { grace: 1 })
      .journal({ card: Schema.Void, other: Schema.Void })
      .join(Join.any, ({ results, to }) => Effect.as(say(`${results.branch} wins`), to.Paid()))
  })
}

const once = { times: 1, delay: 100 }
const invoice = () => say("invoice")
const hedge = (work: Work) => Effect.race(work, Effect.delay(work, 20))

const rows: ReadonlyArray<
  readonly [rule: string, answers: string, chain: Chain, story: string, durableStory?: string]
> = [
  [
    "a retry that succeeds is not undone",
    "down 10, ok 10",
    (card) => card.retry(once),
    "0 charge 1, 110 charge 1, 120 card wins"
  ],
  [
    "failed attempts are undone together, after the last has failed",
    "down 10, down 10",
    (card) => card.retry(once),
    "0 charge 1, 110 charge 1, 120 refund 1, 500 other wins",
    // Until the join has decided, the failure may still block the run, which must then be able to go on with the key.
    "0 charge 1, 110 charge 1, 500 refund 1, 500 other wins"
  ],
  [
    "an attempt that timed out is not undone before its retry",
    "ok 90, ok 10",
    (card) => card.timeout(30).retry(once),
    "0 charge 1, 130 charge 1, 140 card wins"
  ],
  [
    "a loser is undone while it waits for a retry",
    "down 10",
    (card) => card.retry({ times: 1, delay: 900 }),
    "0 charge 1, 500 refund 1, 500 other wins"
  ],
  [
    "the attempts are undone before a catch",
    "down 10, down 10",
    (card) => card.retry(once).catch(invoice),
    "0 charge 1, 110 charge 1, 120 refund 1, 120 invoice, 120 card wins"
  ],
  [
    "a retry after a failed catch has a new key",
    "down 10, ok 10",
    (card) => card.catch(() => Effect.fail("no invoice")).retry(once),
    "0 charge 1, 10 refund 1, 110 charge 2, 120 card wins"
  ],
  [
    "a hedge waits for the attempt in progress",
    "ok 90, ok 10",
    (card) => card.guard(hedge),
    "0 charge 1, 90 card wins"
  ],
  [
    "hedges that fail share a key, and are undone once",
    "down 50, down 10",
    (card) => card.guard(hedge),
    "0 charge 1, 50 charge 1, 60 refund 1, 500 other wins",
    "0 charge 1, 50 charge 1, 500 refund 1, 500 other wins"
  ],
  [
    "a catch around hedges undoes them all",
    "down 50, down 10",
    (card) => card.guard(hedge).catch(invoice),
    "0 charge 1, 50 charge 1, 60 refund 1, 60 invoice, 60 card wins"
  ],
  [
    "a catch after a guard that has dropped a success undoes that charge once",
    "ok 10",
    (card) => card.guard((work: Work) => Effect.andThen(work, Effect.fail("dropped"))).catch(invoice),
    "0 charge 1, 10 refund 1, 10 invoice, 10 card wins"
  ],
  [
    "a catch inside a hedge undoes its attempt's own hedges",
    "down 50, down 10",
    (card) =>
      card
        .guard(hedge)
        .catch(invoice)
        .guard((work: Work) => Effect.race(work, Effect.never)),
    "0 charge 1, 50 charge 1, 60 refund 1, 60 invoice, 60 card wins"
  ],
  [
    "each key is undone once, however many catches follow",
    "down 10, down 10",
    (card) =>
      card
        .catch(() => Effect.fail("no invoice"))
        .retry(once)
        .catch(invoice),
    "0 charge 1, 10 refund 1, 110 charge 2, 120 refund 2, 120 invoice, 120 card wins"
  ],
  [
    "a failure that a guard replaces with a value is undone",
    "down 10",
    (card) => card.guard((work: Work) => Effect.ignore(work)),
    "0 charge 1, 10 refund 1, 10 card wins"
  ]
]

describe.each(["in memory", "in a journal"])("a branch's attempts %s", (where) => {
  const Order = declareOrder(where === "in a journal")
  const run = (order: ReturnType<typeof orderOf>) =>
    Effect.provide(
      Order.run(),
      where === "in memory" ? inMemoryLayer(order) : Layer.provide(Durable.layer(order), MemoryJournal.layer)
    )

  it.live.each(rows)("%s", ([, answers, chain, story, durableStory = story]) =>
    Effect.map(storyOf(run(orderOf(Order, answers, chain))), (told) =>
      expect(told.replaceAll(/, \d+ (Paid|warning grace-expired)/g, "")).toBe(
        where === "in memory" ? story : durableStory
      )
    )
  )
})
