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
import { type LooseHandler, untyped } from "../../../support/loose.ts"
import { say, storyOf } from "../../../support/story.ts"

class Order extends Workflow.define("Order")
  .failure(Schema.Unknown)
  .state("Pay", Schema.Void, ["Paid"])
  .exit("Paid")
  .start("Pay") {}

class Card extends Workflow.define("Card")
  .failure(Schema.Unknown)
  .state("Check", Schema.Void, ["Charge"])
  .state("Charge", Schema.Void, ["Charged"])
  .exit("Charged")
  .start("Check") {}

type Work = Effect.Effect<unknown, unknown>
type Keyed = { readonly run: { readonly idempotencyKey: string } }
type Undoing = { readonly run: { readonly workKey: string } }

const paid = ({ to }: Pick<Workflow.Context<typeof Order, "Pay">, "to">) => to.Paid()

/**
 * Each answer, such as "ok 10" or "down 10", is that of one charge, and says how long it takes. The child workflow first
 * makes a check without a key, which takes the next of the `checks`.
 */
const makeShop = (answers: string, checks: ReadonlyArray<string>) => {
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
    charge,
    check,
    refund,
    task,
    call,
    compensated: task.compensate({ Paid: refund }),
    undone: task.compensate({ Paid: refund }, { unfinished: refund }),
    card: Card.implement({ Check, Charge }),
    refundableCard: Card.implement({ Check, Charge: Charge.compensate({ Charged: refund }) })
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
  hedgeTwice: (work: Work): Work => guards.twice(guards.hedge(work)),
  /** Drops the result of the state's first attempt. */
  dropping: (work: Work, { attempt }: { readonly attempt: number }) =>
    attempt === 1 ? Effect.andThen(work, Effect.fail("dropped")) : work,
  impatient: (work: Work) => Effect.retry(Effect.timeout(work, 30), { times: 1 }),
  /** Interrupts the first attempt while the second is waiting. */
  impatientHedge: (work: Work) => Effect.race(Effect.timeout(work, 30), later(work)),
  /** Fails while its attempt is still running. */
  abandoning: (work: Work) => Effect.andThen(Effect.forkDetach(work), later(Effect.fail("gave up")))
}

const guarded = (handler: unknown, guard: keyof typeof guards) => untyped<LooseHandler>(handler).guard(guards[guard])
const once = { times: 1, delay: 100 }
const undo = () => say("undo")

/** Guards the branch `a`, which charges. Only its sibling has a compensation. */
const besideCompensation = ({ charge }: Shop, guard: keyof typeof guards) =>
  Order.split("Pay", { a: charge, b: () => Effect.void })
    .policy({ a: (a) => untyped<typeof a>(guarded(a, guard)) })
    .compensate({ b: undo })
    .journal({ b: Schema.Void })
    .join(Join.all, paid)

type Row = readonly [
  rule: string,
  handler: (shop: Shop) => unknown,
  answers: string,
  story: string,
  checks?: ReadonlyArray<string>
]

const inMemory = (order: Workflow.Workflow<typeof Order, unknown, Card>) => order.run()
const inJournal: typeof inMemory = (order) =>
  untyped(Effect.provide(Order.run(), Layer.provide(Durable.layer(order), MemoryJournal.layer)))

const expectStory =
  (run: typeof inMemory, card: "card" | "refundableCard" = "card") =>
  ([, handler, answers, story, checks = []]: Row) => {
    const shop = makeShop(answers, checks)
    const order = Order.implement({ Pay: untyped<Shop["call"]>(handler(shop)) })
    const program = Effect.provide(Effect.tap(run(order), Effect.sleep(1000)), Workflow.layer(shop[card]))
    return Effect.map(storyOf(program), (told) =>
      expect(told.replace(/(, )?\d+ Paid$/, "").replace("warning guard-repeats", "warning")).toBe(story)
    )
  }

describe.each([
  ["in memory", inMemory],
  ["in a journal", inJournal]
])("work that has no compensation %s", (_, run) => {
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
  ])("%s", expectStory(run))
})

describe("attempts whose compensation covers unfinished work", () => {
  it.live.each<Row>([
    [
      "overlap under separate keys, and the loser is undone",
      ({ undone }) => guarded(undone, "hedge"),
      "ok 90, ok 10",
      "0 charge 1, 20 warning, 20 charge 2, 30 refund 1"
    ],
    [
      "are undone if the guard picks an earlier success",
      ({ undone }) => guarded(undone, "firstOfBoth"),
      "ok 10, ok 10",
      "0 charge 1, 20 warning, 20 charge 2, 30 refund 2"
    ],
    [
      "are undone if the guard picks a later success",
      ({ undone }) => guarded(undone, "lastOfBoth"),
      "ok 10, ok 10",
      "0 charge 1, 20 warning, 20 charge 2, 30 refund 1"
    ],
    [
      "are undone before the guard's next attempt if they fail",
      ({ undone }) => guarded(undone, "retrying"),
      "down 10, ok 10",
      "0 charge 1, 10 refund 1, 10 warning, 10 charge 2"
    ],
    [
      "overlap even if an earlier compensation does not cover it",
      ({ compensated, refund }) => guarded(compensated.compensate({}, { unfinished: refund }), "hedge"),
      "ok 90, ok 10",
      "0 charge 1, 20 warning, 20 charge 2, 30 refund 1"
    ],
    [
      "are undone by a compensation outside the guard if the first loses",
      ({ refund, task }) => guarded(task, "hedge").compensate({ Paid: refund }, { unfinished: refund }),
      "ok 90, ok 10",
      "0 charge 1, 20 warning, 20 charge 2, 30 refund 1"
    ],
    [
      "are undone by a compensation outside the guard if the second loses",
      ({ refund, task }) => guarded(task, "hedge").compensate({ Paid: refund }, { unfinished: refund }),
      "ok 30, ok 90",
      "0 charge 1, 20 warning, 20 charge 2, 30 refund 2"
    ]
  ])("%s", expectStory(inMemory))
})

describe("attempts whose compensation covers only completed work", () => {
  it.live.each<Row>([
    [
      "take turns, and keep the key of one that failed",
      ({ compensated }) => guarded(compensated, "threeWayHedge"),
      "down 90, down 10, ok 10",
      "0 charge 1, 20 warning, 90 charge 1, 100 charge 1"
    ],
    [
      "take turns if the compensation is a branch's",
      ({ charge, refund }) =>
        guarded(Order.split("Pay", { a: charge }).compensate({ a: refund }).join(Join.all, paid), "hedge"),
      "ok 90, ok 10",
      "0 charge 1, 20 warning"
    ],
    [
      "share the result of an overlapping attempt that has used its key",
      ({ compensated }) => guarded(compensated, "lastOfBoth"),
      "ok 90, ok 10",
      "0 charge 1, 20 warning"
    ],
    [
      "do not share the result of an attempt that has used no key",
      ({ check }) =>
        guarded(Order.task("Pay", ({ to }) => Effect.as(check(), to.Paid())).compensate({ Paid: undo }), "lastOfBoth"),
      "",
      "0 check, 20 warning, 90 check, 100 undo",
      ["ok 90", "ok 10"]
    ],
    [
      "get a new key after a success",
      ({ compensated }) => guarded(compensated, "twice"),
      "ok 10, ok 10",
      "0 charge 1, 10 warning, 10 charge 2, 20 refund 1"
    ],
    [
      "get a new key after the guard has dropped a success",
      ({ compensated }) => guarded(compensated, "dropping").retry(once),
      "ok 10, ok 10",
      "0 charge 1, 10 refund 1, 110 charge 2"
    ],
    [
      "have their completed branches undone before the next attempt, and keep the keys of the others",
      ({ charge, refund }) =>
        guarded(
          Order.split("Pay", { a: charge, b: charge }).compensate({ a: refund }).join(Join.all, paid),
          "retrying"
        ),
      "ok 10, down 20, ok 10, ok 10",
      "0 charge 1, 0 charge 2, 20 refund 1, 20 warning, 20 charge 3, 20 charge 2"
    ],
    [
      "have their completed branches undone before the next attempt if the guard interrupts them",
      ({ charge, refund }) =>
        guarded(
          Order.split("Pay", { a: charge, b: charge }).compensate({ a: refund }).join(Join.all, paid),
          "impatient"
        ),
      "ok 10, ok 90, ok 10, ok 10",
      "0 charge 1, 0 charge 2, 30 warning, 30 refund 1, 30 charge 3, 30 charge 2"
    ],
    [
      "are undone if they succeed after the guard has ended",
      ({ compensated }) =>
        guarded(compensated, "abandoning")
          .catch(() => later(Effect.fail("later"), 100))
          .catch(paid),
      "ok 50",
      "0 charge 1, 50 refund 1"
    ]
  ])("%s", expectStory(inMemory))
})

describe("attempts that call a child without a compensation", () => {
  it.live.each<Row>([
    [
      "race until one needs a key, and then share its result",
      ({ call }) => guarded(call, "lastOfBoth"),
      "ok 10, ok 10",
      "0 check, 20 check, 30 charge 1",
      ["ok 90", "ok 10"]
    ],
    [
      "start again with the same key if the winner fails",
      ({ call }) => guarded(call, "hedge"),
      "down 10, ok 10",
      "0 check, 20 check, 30 charge 1, 40 check, 45 charge 1",
      ["ok 90", "ok 10", "ok 5"]
    ],
    [
      "keep racing if one fails before it needs a key",
      ({ call }) => guarded(call, "threeWayHedge"),
      "ok 10",
      "0 check, 20 check, 40 check, 50 charge 1",
      ["ok 90", "down 10", "ok 10"]
    ],
    [
      "race again, for a new key, after a success",
      ({ call }) => guarded(call, "hedgeTwice"),
      "ok 10, ok 10",
      "0 check, 20 check, 30 charge 1, 40 check, 60 check, 70 charge 2",
      ["ok 90", "ok 10", "ok 90", "ok 10"]
    ],
    [
      "keep the key of a child that failed",
      ({ call }) => guarded(call, "retrying"),
      "down 10, ok 10",
      "0 check, 0 charge 1, 10 check, 10 charge 1"
    ],
    [
      "keep the key of a child that was interrupted",
      ({ call }) => guarded(call, "impatientHedge"),
      "ok 90, ok 10",
      "0 check, 0 charge 1, 20 warning, 30 check, 30 charge 1"
    ],
    [
      "leave the winner's key to a retry of the state",
      ({ call }) => guarded(call, "threeWayHedge").timeout(70).retry(once),
      "ok 90, ok 10",
      "0 check, 20 check, 40 check, 50 charge 1, 170 check, 175 charge 1",
      ["ok 90", "down 10", "ok 10", "ok 5"]
    ],
    [
      "leave the keys of dropped successes to a retry of the state",
      ({ call }) => guarded(guarded(call, "twice"), "dropping").retry(once),
      "ok 10, ok 10, ok 10, ok 10",
      "0 check, 0 charge 1, 10 check, 10 charge 2, 120 check, 120 charge 1, 130 check, 130 charge 2"
    ],
    [
      "leave their key to a retry of the state if they outlive the guard",
      ({ call }) => guarded(call, "abandoning").retry(once).catch(paid),
      "ok 50, ok 10",
      "0 check, 0 charge 1, 120 check, 120 charge 1"
    ],
    [
      "take turns from the start, and share a result, if the call has a compensation",
      ({ call }) => guarded(call.compensate({ Paid: undo }), "lastOfBoth"),
      "ok 10",
      "0 check, 20 warning, 90 charge 1",
      ["ok 90", "ok 10"]
    ]
  ])("%s", expectStory(inMemory))
})

describe("attempts that call a child with a compensation", () => {
  it.live.each<Row>([
    [
      "take turns from the start, and share a result",
      ({ call }) => guarded(call, "lastOfBoth"),
      "ok 10, ok 10",
      "0 check, 20 warning, 90 charge 1",
      ["ok 90", "ok 10"]
    ],
    [
      "keep the key of a child that failed",
      ({ call }) => guarded(call, "hedge"),
      "down 10, ok 10",
      "0 check, 20 warning, 90 charge 1, 100 check, 110 charge 1",
      ["ok 90", "ok 10"]
    ],
    [
      "get a new key after a success, and the child that the guard does not pick is undone",
      ({ call }) => guarded(call, "firstOfBoth"),
      "ok 10, ok 10",
      "0 check, 0 charge 1, 20 warning, 20 check, 20 charge 2, 30 refund 2"
    ],
    [
      "get a new key after the guard has dropped a success",
      ({ call }) => guarded(call, "dropping").retry(once),
      "ok 10, ok 10",
      "0 check, 0 charge 1, 10 refund 1, 110 check, 110 charge 2"
    ]
  ])("%s", expectStory(inMemory, "refundableCard"))
})

describe("work that times out inside a guard, before it has begun", () => {
  class Desk extends Context.Service<Desk, Semaphore.Semaphore>()("Desk") {}
  const closed = Effect.provideService(Desk, Semaphore.makeUnsafe(0))
  const limited = ({ refund, task }: Shop, guard: unknown) =>
    untyped<LooseHandler>(task).guard(guard).timeout(10).undo(refund).catch(paid)

  it.live.each<Row>([
    ["is not undone if the guard is built in", (shop) => limited(shop, Guard.bulkhead(Desk)), "", ""],
    ["is undone if the user's own guard may have acted", (shop) => limited(shop, () => Effect.never), "", "10 refund 1"]
  ])(
    "%s",
    expectStory((order) => closed(order.run()))
  )
})
