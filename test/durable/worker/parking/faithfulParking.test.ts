/** A split ends in the same way whether or not its worker is full, and so would like to park it. */
import { describe, expect, it } from "@effect/vitest"
import { Effect, Layer, Schedule, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as Guard from "sluice/guard"
import { type Bank, boot, Down } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"
import { activity, asyncActivity, done, outcomeOf, playShop, Shop, shopsOf, startShop } from "../limits/shop.ts"

class Declined extends Error {}

const throwing = (error: unknown) => () =>
  Workflow.activity((_: string) => Promise.reject<string>(error), Schema.String)

const breaker = Guard.circuitBreaker({ key: "a" })

/** Runs a branch beside one that retries for a minute. Returns the errors that the join got, and the status meanwhile. */
const besideRetries = Effect.fnUntraced(function* (bank: Bank, first: unknown, failuresToOpen: number) {
  const errors: Array<unknown> = []
  const Pay = Workflow.perform(Shop, "Pay", {
    a: untyped<ReturnType<typeof activity>>(first).with(() => "a"),
    b: activity(bank)
      .policy((work) => work.retry({ times: 9, delay: 10_000, maxDelay: 10_000 }))
      .with(() => "b")
  }).join(Join.allSettled, ({ results, to }) => {
    errors.push(...results.failures.map(({ error }) => error))
    return done({ to })
  })
  bank.down.add("b")
  yield* boot(
    Layer.provide(
      Durable.layer(Shop.implement({ Pay }), { concurrency: 1 }),
      Guard.layer({ failures: failuresToOpen, openDuration: 15_000 })
    )
  )
  yield* startShop()
  const { status } = yield* Effect.delay(Durable.get(Shop, "s"), "1 minute")
  bank.down.clear()
  return { outcome: yield* outcomeOf(bank), errors, status }
})

it.live("a parked split keeps the timeout of a branch that answered late", () =>
  playShop(function* ({ bank }) {
    const late = (yield* asyncActivity(bank)).policy((work) => work.timeout(500)).undo(bank.refund)
    expect(yield* besideRetries(bank, late, 1)).toMatchObject({
      outcome: "Done +a +b -a",
      errors: [{ _tag: "BranchTimeout" }],
      status: "waiting"
    })
  })
)

it.live.each([
  ["counts a failure once", 0, 2, "Down"],
  ["is not asked again about a call that it has rejected", 1, 1, "CircuitBreakerError"]
] as const)("on a full worker, a breaker %s", ([, times, failuresToOpen, _tag]) =>
  playShop(function* ({ bank }) {
    bank.down.add("a")
    const guarded = activity(bank).policy((work) => work.guard(breaker).retry({ times }))
    expect(yield* besideRetries(bank, guarded, failuresToOpen)).toMatchObject({ errors: [{ _tag }], status: "running" })
    expect(bank.timesOf("a")).toHaveLength(1)
  })
)

it.live.each([
  ["a cause", new Error("failed", { cause: new Declined() })],
  ["a property", Object.assign(new Error("failed"), { details: { reason: new Declined() } })],
  ["a list", new AggregateError([new Declined()])]
] as const)("a split keeps its slot if an error has a class of the application in %s", ([, error]) =>
  playShop(function* ({ bank }) {
    const { errors, status } = yield* besideRetries(bank, throwing(error)(), 1)
    expect(status).toBe("running")
    expect(Object(errors[0]).cause).toBe(error)
  })
)

it.live.each([
  ["a plain error", throwing(Object.assign(new Error("failed"), { status: 503 }))],
  ["a declared error", () => Workflow.activity((_: string) => Effect.fail(new Down()), Schema.String)]
] as const)("a split is still parked after %s", ([, failing]) =>
  playShop(function* ({ bank }) {
    expect(yield* besideRetries(bank, failing(), 1)).toMatchObject({ outcome: "Done +b", status: "waiting" })
  })
)

describe.each([
  ["9 minutes", "Done"],
  ["1 minute", "blocked"]
] as const)("a schedule that takes its delays from the errors for up to %s", (duration, expected) => {
  const schedule = Schedule.identity<number>().pipe(
    Schedule.addDelay(({ input }) => Effect.succeed(input)),
    Schedule.upTo({ duration })
  )
  const ask = ({ attempt }: { readonly attempt: number }) =>
    attempt > 11 ? Effect.void : Effect.fail(attempt < 11 ? 10_000 : 120_000)

  it.live(`leaves a parked task ${expected}`, () =>
    playShop(function* ({ bank }) {
      const Pay = Shop.task("Pay", ({ attempt, to }) => Effect.as(ask({ attempt }), to.Done())).retry({ schedule })
      yield* Effect.andThen(boot(shopsOf(Pay)), startShop())
      expect(yield* outcomeOf(bank)).toBe(expected)
    })
  )

  it.live(`leaves a parked split ${expected}`, () =>
    playShop(function* ({ bank }) {
      const Pay = Shop.split("Pay", { ask })
        .policy({ ask: (work) => work.retry({ schedule }) })
        .join(Join.all, done)
      yield* Effect.andThen(boot(Durable.layer(Shop.implement({ Pay }), { concurrency: 1 })), startShop())
      expect(yield* outcomeOf(bank)).toBe(expected)
    })
  )
})
