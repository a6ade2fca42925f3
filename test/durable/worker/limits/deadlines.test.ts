/** A deadline does not move, but waits until the results that arrived before it are stored. */
import { describe, expect, it } from "@effect/vitest"
import { Clock, Effect, Schema } from "effect"
import { Join } from "sluice"
import * as Durable from "sluice/durable"
import { boot, everySecond } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"
import {
  disturbJournal,
  done,
  type Form,
  giveUp,
  items,
  outcomeOf,
  playShop,
  playStalled,
  Shop,
  shopsOf,
  stallKinds,
  startShop
} from "./shop.ts"

/** Runs start at the second 1. */
const deadline = 4000
const result = /branch|item/

const joinable = untyped<ReturnType<typeof items>>

const doneAfter = (millis: number) => (context: Parameters<typeof done>[0]) =>
  Effect.as(Effect.sleep(millis), done(context))

const deadlines = {
  within: (branches: unknown) => joinable(branches).join(Join.allSettled({ within: 3000 }), doneAfter(500)),
  "`.after`": (branches: unknown) => joinable(branches).join(Join.allSettled, doneAfter(500)).after(3000, done),
  "a date": (branches: unknown) =>
    joinable(branches)
      .join(Join.allSettled, doneAfter(500))
      .timeout(() => new Date(deadline))
      .catch(done)
}

describe.each(Object.entries(deadlines))("%s while a result is being written", (_, limit) => {
  it.live.each(stallKinds)("the result counts, and the join function gets the time that was left (%s)", (kind) =>
    Effect.gen(function* () {
      const form: Form = (bank) => limit(items(bank, "ab").undo(bank.refund))
      expect((yield* playStalled(form, { at: result, kind, millis: 100_000 })).outcome).toBe("Done +a +b")
    })
  )

  it.live.each(stallKinds)("a late answer does not count (%s)", (kind) =>
    Effect.gen(function* () {
      const form: Form = (bank) => bank.slow.set("b", 8000) && limit(items(bank, "ab").undo(bank.refund))
      expect((yield* playStalled(form, { at: result, kind })).bank.statement).toContain("-b")
    })
  )

  it.live.each<[string, Form]>([
    ["the next item", (bank) => items(bank, "ab", 1)],
    [
      "a neighbour's retry",
      (bank) => bank.down.add("b") && items(bank, "ab").policy((item) => item.retry(everySecond(9)))
    ],
    [
      "a neighbour's catch",
      (bank) =>
        bank.down.add("b") &&
        bank.slow.set("b", 5000) &&
        items(bank, "ab").policy((item) => item.catch(({ run }) => bank.pay("c", run)))
    ]
  ])("%s sends no request after the deadline", ([, branches]) =>
    Effect.gen(function* () {
      const { bank } = yield* playStalled((bank) => limit(branches(bank)), { at: result })
      expect(bank.calls.filter(({ at }) => at > deadline)).toEqual([])
    })
  )
})

it.live.each<[string, string, Form]>([
  [
    "an item's own date waits for its result",
    "Done +a",
    (bank) =>
      items(bank, "a")
        .policy((item) => item.timeout(() => new Date(deadline)))
        .undo(bank.refund)
        .join(Join.all, done)
  ],
  [
    "a timer waits for a race's winner",
    "Done +a",
    (bank) => bank.slow.set("b", 50_000) && items(bank, "ab").join(Join.any, done).after(3000, giveUp)
  ],
  [
    "a timer waits for the value of a catch",
    "Done +b",
    (bank) =>
      bank.down.add("a") &&
      items(bank, "a")
        .policy((item) => item.catch(({ run }) => bank.pay("b", run)))
        .join(Join.all, done)
        .after(3000, giveUp)
  ],
  [
    "a slow join function still misses a timer",
    "GaveUp +a -a",
    (bank) => items(bank, "a").undo(bank.refund).join(Join.all, doneAfter(2500)).after(3000, giveUp)
  ],
  [
    "a reminder lets the other items go on",
    "Done +a +b +c",
    (bank) =>
      bank.slow.set("b", 8000) &&
      items(bank, "abc", 2)
        .policy((item) => item.timeout(9000))
        .undo(bank.refund)
        .join(Join.all, done)
        .remind("nudge", 3000, ({ stay }) => stay())
  ]
])("during a stall, %s", ([, expected, form]) =>
  Effect.map(playStalled(form, { at: result }), ({ outcome }) => expect(outcome).toBe(expected))
)

it.live.each(
  Object.entries({
    within: deadlines.within,
    "a date": deadlines["a date"],
    "a timeout": (branches: unknown) => joinable(branches).join(Join.all, done).timeout(3000).catch(done)
  })
)("%s stops a hanging branch 30 seconds late and warns, because it may be locking the journal", ([, limit]) =>
  Effect.gen(function* () {
    const stoppedAt: Array<number> = []
    const hang = () =>
      Effect.onInterrupt(Effect.never, () => Effect.map(Clock.currentTimeMillis, (now) => stoppedAt.push(now)))
    const form: Form = (bank) =>
      limit(Shop.split("Pay", { hang, a: ({ run }) => bank.pay("a", run) }).journal({ a: Schema.String }))
    const { warnings } = yield* playStalled(form, { at: result, millis: 100_000 })
    expect(stoppedAt).toEqual([deadline + 30_000])
    expect(warnings).toEqual([expect.stringMatching(/^Run 's' .* over 30 seconds for the journal/)])
  })
)

describe.each([
  ["before", 1000, "Done +a +b"],
  ["after", 5000, "GaveUp +a +b -a -b"]
] as const)("if the last answer came %s a deadline, while a signal's handler was running", (_, millis, outcome) => {
  it.live.each([undefined, ...stallKinds])("the journal does not change which of them goes first (%s)", (kind) =>
    playShop(function* ({ bank }) {
      bank.slow.set("b", millis)
      const Pay = items(bank, "ab")
        .undo(bank.refund)
        .join(Join.all, done)
        .on({ Halt: ({ stay }) => Effect.delay(Effect.succeed(stay("no")), 25_000) })
        .after(3000, giveUp)
      yield* Effect.andThen(disturbJournal(kind ? { at: result, kind } : {}), boot(shopsOf(Pay)))
      yield* Effect.delay(startShop(), 999)
      // An outage also fails the wait for the reply.
      yield* Effect.delay(Effect.ignore(Durable.signal(Shop, "s", { signal: "Halt" })), 500)
      expect(yield* outcomeOf(bank)).toBe(outcome)
    })
  )
})
