/**
 * A `.guard` function may start its work any number of times, at any moment. Work that was undone never shares a key with
 * work that counts, and work whose outcome is unknown keeps its key. In a story, keys are numbered by their first use.
 */
import { describe, expect, it } from "@effect/vitest"
import { Context, Effect, Layer, Schema, Semaphore } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Guard from "sluice/guard"
import { declare, inMemoryLayer } from "../../../support/bothWays.ts"
import { type LooseHandler, untyped } from "../../../support/loose.ts"
import { say, storyOf } from "../../../support/story.ts"

const declareOrder = (isDurable: boolean) =>
  declare("Order", isDurable).state("Pay", Schema.Void, ["Paid"]).exit("Paid").start("Pay")

type Order = ReturnType<typeof declareOrder>

class Card extends declare("Card", false)
  .state("Check", Schema.Void, ["Charge"])
  .state("Charge", Schema.Void, ["Charged"])
  .exit("Charged")
  .start("Check") {}

type Work = Effect.Effect<unknown, unknown>
type Keyed = { readonly run: { readonly idempotencyKey: string } }
type Undoing = { readonly run: { readonly workKey: string } }

const immediately = { grace: 0 }

const paid = ({ to }: Pick<Workflow.Context<Order, "Pay">, "to">) => to.Paid()

/**
 * Each answer, such as "ok 10" or "down 10", is that of one charge, and says how long it takes. The child workflow first
 * makes a check without a key, which takes the next of the `checks`.
 */
const makeShop = (Order: Order, answers: string, checks: ReadonlyArray<string>) => {
  const [keys, pendingAnswers, pendingChecks] = [[] as Array<string>, answers.split(", "), [...checks]]
  const send = (request: string, key: string) => {
    if (!keys.includes(key)) keys.push(key)
    return say(`${request} ${keys.indexOf(key) + 1}`)
  }
  const receive = (answer = "ok 0"): Work => {
    const [status, millis] = answer.split(" ")
    return Effect.delay(status === "ok" ? Effect.void : Effect.fail(status), Number(millis))
  }
  const charge = ({ run }: Keyed) =>
    Effect.suspend(() => Effect.andThen(send("charge", run.idempotencyKey), receive(pendingAnswers.shift())))
  const check = () => Effect.suspend(() => Effect.andThen(say("check"), receive(pendingChecks.shift())))
  const refund = ({ run }: Undoing) => send("refund", run.workKey)
  const task = Order.task("Pay", (context) => Effect.as(charge(context), paid(context)))
  const call = Order.task(
    "Pay",
    Workflow.call(Card, () => {}, { Charged: paid })
  )
  const Check = Card.task("Check", ({ to }) => Effect.as(check(), to.Charge()))
  const Charge = Card.task("Charge", (context) => Effect.as(charge(context), context.to.Charged()))
  return {
    Order,
    charge,
    check,
    refund,
    task,
    call,
    undone: task.undo(refund, immediately),
    card: Card.implement({ Check, Charge }),
    refundableCard: Card.implement({ Check, Charge: Charge.undo(refund, immediately) })
  }
}

type Shop = ReturnType<typeof makeShop>

const later = <A, E, R>(work: Effect.Effect<A, E, R>, millis = 20) => Effect.delay(work, millis)
const all = (...works: ReadonlyArray<Work>) => Effect.all(works, { concurrency: "unbounded" })

const guards = {
  hedge: (work: Work) => Effect.race(work, later(work)),
  threeWayHedge: (work: Work) => Effect.raceAll([work, later(work), later(work, 40)]),
  twice: (work: Work) => Effect.andThen(work, work),
  retrying: (work: Work) => Effect.retry(work, { times: 1 }),
  firstOfBoth: (work: Work) => Effect.map(all(work, later(work)), ([first]) => first),
  lastOfBoth: (work: Work) => Effect.map(all(work, later(work)), ([, last]) => last),
  /** Drops the result of the state's first attempt. */
  dropping: (work: Work, { attempt }: { readonly attempt: number }) =>
    attempt === 1 ? Effect.andThen(work, Effect.fail("dropped")) : work,
  impatient: (work: Work) => Effect.retry(Effect.timeout(work, 30), { times: 1 }),
  /** Interrupts the first attempt while the second is waiting. */
  impatientHedge: (work: Work) => Effect.race(Effect.timeout(work, 30), later(work)),
  /** Fails while its attempt is still running. */
  abandoning: (work: Work) => Effect.andThen(Effect.forkDetach(work), later(Effect.fail("gave up"))),
  /** Returns while its first start is still running, or its second has yet to come. */
  forking: (work: Work) => Effect.andThen(Effect.forkDetach(work), later(work)),
  forkingLater: (work: Work) => Effect.andThen(Effect.forkDetach(later(work)), work)
}

const guarded = (handler: unknown, guard: keyof typeof guards) => untyped<LooseHandler>(handler).guard(guards[guard])
const once = { times: 1, delay: 100 }
const undo = () => say("undo")

/** Guards the branch `a`, which charges. Only its sibling has a compensation. */
const besideCompensation = ({ charge, Order }: Shop, guard: keyof typeof guards) =>
  Order.split("Pay", { a: charge, b: () => Effect.void })
    .policy({ a: (a) => untyped<typeof a>(guarded(a, guard)) })
    .undo({ b: undo })
    .journal({ b: Schema.Void })
    .join(Join.all, paid)

type Row = readonly [
  rule: string,
  handler: (shop: Shop) => unknown,
  answers: string,
  story: string,
  checks?: ReadonlyArray<string>
]

type Where = "in memory" | "in a journal"

const runShop = (where: Where, shop: Shop, Pay: unknown, card: "card" | "refundableCard" = "card") => {
  const order = shop.Order.implement({ Pay: untyped<Shop["call"]>(Pay) })
  const layer = where === "in memory" ? inMemoryLayer(order) : Layer.provide(Durable.layer(order), MemoryJournal.layer)
  return Effect.provide(shop.Order.run(), Layer.provide(layer, inMemoryLayer(shop[card])))
}

const expectStory =
  (where: Where, card?: "refundableCard" | "card") =>
  ([, handler, answers, story, checks = []]: Row) => {
    const shop = makeShop(declareOrder(where === "in a journal"), answers, checks)
    const program = Effect.tap(runShop(where, shop, handler(shop), card), Effect.sleep(1000))
    return Effect.map(storyOf(program), (told) => expect(told.replace(/(, )?\d+ Paid$/, "")).toBe(story))
  }

describe.each<Where>(["in memory", "in a journal"])("work that has no compensation %s", (where) => {
  it.live.each<Row>([
    ["shares its key with its hedge", ({ task }) => guarded(task, "hedge"), "ok 90, ok 10", "0 charge 1, 20 charge 1"],
    [
      "shares its key with its hedges, although another branch has a compensation",
      (shop) => besideCompensation(shop, "threeWayHedge"),
      "ok 90, ok 90, ok 10",
      "0 charge 1, 20 charge 1, 40 charge 1"
    ],
    [
      "keeps its key after a success, although another branch has a compensation",
      (shop) => besideCompensation(shop, "twice"),
      "ok 10, ok 10",
      "0 charge 1, 10 charge 1"
    ]
  ])("%s", expectStory(where))
})

describe.each<Where>(["in memory", "in a journal"])("%s", (where) => {
  describe.each<[string, (shop: Shop, guard: keyof typeof guards) => unknown]>([
    ["inside the guard", ({ undone }, guard) => guarded(undone, guard)],
    ["outside the guard", ({ refund, task }, guard) => guarded(task, guard).undo(refund, immediately)],
    [
      "of a branch",
      ({ charge, Order, refund }, guard) =>
        guarded(
          Order.split("Pay", { a: (context) => Effect.as(charge(context), 1) })
            .undo({ a: refund }, immediately)
            .journal({ a: Schema.Int })
            .join(Join.all, paid),
          guard
        )
    ]
  ])("work with an undo %s", (_, guardedWith) => {
    it.live.each(["hedge", "threeWayHedge", "twice", "firstOfBoth", "lastOfBoth", "forking", "forkingLater"] as const)(
      "charges once under the guard `%s`",
      (guard) => expectStory(where)(["", (shop) => guardedWith(shop, guard), "ok 90, ok 10", "0 charge 1"])
    )
  })

  it.live.each<Row>([
    [
      "a guard that ends interrupts an attempt that it has forked, and waits for it",
      ({ charge, Order }) =>
        guarded(
          Order.task("Pay", (context) =>
            Effect.as(
              Effect.onInterrupt(charge(context), () => later(say("stopped"))),
              paid(context)
            )
          ),
          "abandoning"
        ).catch((context: Parameters<typeof paid>[0]) => Effect.as(say("caught"), paid(context))),
      "ok 90",
      "0 charge 1, 40 stopped, 40 caught"
    ],
    [
      "a guard that has ended starts no attempt",
      ({ task }) => guarded(task, "forkingLater"),
      "ok 10, ok 10",
      "0 charge 1"
    ],
    [
      "a guard that ends spares the fiber that ran its attempt",
      ({ task }) =>
        task
          .guard((work) =>
            Effect.andThen(
              Effect.forkDetach(Effect.andThen(Effect.exit(work), say("the worker goes on"))),
              later(Effect.fail("gave up"))
            )
          )
          .catch(paid),
      "ok 90",
      "0 charge 1, 20 the worker goes on"
    ],
    [
      "an attempt that the guard has abandoned is undone",
      ({ undone }) => guarded(undone, "abandoning").catch(paid),
      "ok 50",
      "0 charge 1, 20 refund 1"
    ]
  ])("%s", expectStory(where))
})

describe("attempts of work that has an undo", () => {
  const twoBranches = ({ charge, Order, refund }: Shop) =>
    Order.split("Pay", { a: charge, b: charge }).undo({ a: refund }, immediately).join(Join.all, paid)

  it.live.each<Row>([
    [
      "are undone before the guard's next attempt if they fail",
      ({ undone }) => guarded(undone, "retrying"),
      "down 10, ok 10",
      "0 charge 1, 10 refund 1, 10 charge 2"
    ],
    [
      "take turns, and keep the key of one that failed, if the undo is outside the guard",
      ({ refund, task }) => guarded(task, "threeWayHedge").undo(refund),
      "down 90, down 10, ok 10",
      "0 charge 1, 90 charge 1, 100 charge 1"
    ],
    [
      "go on under the same key if the guard interrupts the one in progress",
      ({ refund, task }) => guarded(task, "impatientHedge").undo(refund, immediately),
      "ok 90, ok 10",
      "0 charge 1, 30 charge 1"
    ],
    [
      "share a result even if it has used no key",
      ({ check, Order }) =>
        guarded(Order.task("Pay", ({ to }) => Effect.as(check(), to.Paid())).undo(undo), "lastOfBoth"),
      "",
      "0 check",
      ["ok 90", "ok 10"]
    ],
    [
      "get a new key after the guard has dropped a success",
      ({ undone }) => guarded(undone, "dropping").retry(once),
      "ok 10, ok 10",
      "0 charge 1, 10 refund 1, 110 charge 2"
    ],
    [
      "have their completed branches undone before the next attempt, and keep the keys of the others",
      (shop) => guarded(twoBranches(shop), "retrying"),
      "ok 10, down 20, ok 10, ok 10",
      "0 charge 1, 0 charge 2, 20 refund 1, 20 charge 3, 20 charge 2"
    ],
    [
      "have their completed branches undone before the next attempt if the guard interrupts them",
      (shop) => guarded(twoBranches(shop), "impatient"),
      "ok 10, ok 90, ok 10, ok 10",
      "0 charge 1, 0 charge 2, 30 refund 1, 30 charge 3, 30 charge 2"
    ]
  ])("%s", expectStory("in memory"))
})

describe.each(["card", "refundableCard"] as const)("a call of the %s", (card) => {
  it.live.each(["hedge", "threeWayHedge", "twice", "firstOfBoth", "lastOfBoth", "forking"] as const)(
    "has one child under the guard `%s`",
    (guard) =>
      expectStory(
        "in memory",
        card
      )(["", ({ call }) => guarded(call, guard), "ok 10", "0 check, 90 charge 1", ["ok 90"]])
  )

  it.live.each<Row>([
    [
      "shares its child's failure with a hedge",
      ({ call }) => guarded(call, "hedge").catch(paid),
      "",
      "0 check",
      ["down 90"]
    ],
    [
      "shares its child's failure with a retry",
      ({ call }) => guarded(call, "retrying").catch(paid),
      "",
      "0 check",
      ["down 10"]
    ]
  ])("%s", expectStory("in memory", card))
})

describe("a guard around a call", () => {
  const rejectOnce = () => {
    let calls = 0
    return (work: Work) => Effect.suspend(() => (calls++ === 0 ? Effect.fail("busy") : work))
  }

  it.live.each<Row>([
    [
      "may retry a failure that came before the call",
      ({ call }) => guarded(untyped<LooseHandler>(call).guard(rejectOnce()), "retrying"),
      "ok 10",
      "0 check, 0 charge 1"
    ]
  ])("%s", expectStory("in memory"))

  it.live("dies rather than replace a child that it has interrupted", () =>
    Effect.gen(function* () {
      const shop = makeShop(declareOrder(false), "ok 90, ok 10", [])
      const story = yield* storyOf(runShop("in memory", shop, guarded(shop.call, "impatient")))
      expect(story).toMatch(/^0 check, 0 charge 1, 30 dies .*a call has only one child/)
    })
  )
})

describe("work that times out inside a guard, before it has begun", () => {
  class Desk extends Context.Service<Desk, Semaphore.Semaphore>()("Desk") {}
  const closed = Effect.provideService(Desk, Semaphore.makeUnsafe(0))
  const limited = ({ refund, task }: Shop, guard: unknown) =>
    untyped<LooseHandler>(task).guard(guard).timeout(10).undo(refund).catch(paid)

  it.live.each<Row>([
    ["is not undone if the guard is built in", (shop) => limited(shop, Guard.bulkhead(Desk)), "", ""],
    ["is undone if the user's own guard may have acted", (shop) => limited(shop, () => Effect.never), "", "10 refund 1"]
  ])("%s", (row) => closed(expectStory("in memory")(row)))
})
