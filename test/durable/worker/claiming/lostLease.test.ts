/** A process loses its lease between claiming a run and beginning it, while it waits for an answer of the journal. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Journal, LoadedRun } from "../../../../src/durable/journal/Journal.ts"
import { type Bank, play } from "../../../support/business.ts"

class Child extends Workflow.durable("Child", { timeout: "1 day" })
  .state("Wait", Schema.Void, ["Pay"])
  .state("Pay", Schema.Void, ["Paid"])
  .exit("Paid")
  .start("Wait") {}

const childOf = (bank: Bank) =>
  Child.implement({
    Wait: ({ run, to }) => Effect.as(bank.pay("deposit", run), to.Pay.after("10 minutes")),
    Pay: ({ run, to }) => Effect.as(bank.pay("rest", run), to.Paid())
  })

class Parent extends Workflow.durable("Parent", { timeout: "2 days" })
  .state("Call", Schema.Void, ["Done"])
  .exit("Done")
  .start("Call") {}

const parent = Parent.implement({ Call: Workflow.call(Child, () => undefined, { Paid: ({ to }) => to.Done() }) })

/** Wraps a journal so that a test can end the lease. The process then registers again, as it does with PostgreSQL. */
const withLease = Effect.map(Effect.service(Durable.Journal), (journal) => {
  const listeners: Array<{ changed: () => void; lost: (() => void) | undefined }> = []
  let hasEnded = false
  const own: Journal["own"] = (changed, lost) => {
    listeners.push({ changed, lost })
    return journal.own(changed, lost)
  }
  return {
    journal,
    hasEnded: () => hasEnded,
    layer: (overrides: Partial<Journal>) => Layer.succeed(Durable.Journal, { ...journal, own, ...overrides }),
    /** Takes half a minute, and works only once. The journal takes back the runs with the given keys. */
    end: (keys: ReadonlyArray<number>) =>
      Effect.gen(function* () {
        if (hasEnded) return
        hasEnded = true
        yield* Effect.sleep("30 seconds")
        yield* journal.putOff(keys, 0)
        for (const { lost } of listeners) lost?.()
        for (const { changed } of listeners) changed()
      })
  }
})

const keysAtPay = (runs: ReadonlyArray<LoadedRun>) =>
  runs.flatMap(({ key, visit }) => (visit.place === "Pay" ? key : []))

/** Each payment takes so long that a second execution of the run would begin it too. */
const expectOnePaymentEach = (bank: Bank, journal: Layer.Layer<Durable.Journal>, root: "Parent" | "Child") =>
  Effect.gen(function* () {
    bank.slow.set("deposit", 120_000).set("rest", 120_000)
    yield* Effect.sleep("1 second")
    yield* root === "Parent" ? Durable.start(Parent, undefined) : Durable.start(Child, undefined)
    const [child] = yield* Effect.delay(Durable.list(Child), "30 minutes")
    expect([child?.status, ...bank.calls.map(({ to }) => to)]).toEqual(["done", "deposit", "rest"])
  }).pipe(Effect.provide(Layer.provide(Durable.group().add(parent).add(childOf(bank)).layer(), journal)))

it.live("a child starts its step once if the lease ends while its ancestors are read", () =>
  play(function* ({ bank }) {
    const { end, hasEnded, journal, layer } = yield* withLease
    const claimed: Array<number> = []
    const endIfClaimed = Effect.suspend(() => (claimed.length > 0 ? end(claimed) : Effect.void))
    const slowJournal = layer({
      take: (...args) => Effect.tap(journal.take(...args), (runs) => Effect.succeed(claimed.push(...keysAtPay(runs)))),
      inbox: (...args) => Effect.andThen(endIfClaimed, journal.inbox(...args)),
      list: (...args) => Effect.andThen(endIfClaimed, journal.list(...args))
    })
    yield* expectOnePaymentEach(bank, slowJournal, "Parent")
    expect(hasEnded()).toBe(true)
  })
)

it.live.each(["old", "next"])("a run starts its step once if a claim under the %s lease is answered late", (lease) =>
  play(function* ({ bank }) {
    const { end, hasEnded, journal, layer } = yield* withLease
    const endAtPay = (keys: ReadonlyArray<number>) => (keys.length > 0 ? end(lease === "old" ? keys : []) : Effect.void)
    const slowJournal = layer({
      take: (...args) => Effect.tap(journal.take(...args), (runs) => endAtPay(keysAtPay(runs)))
    })
    yield* expectOnePaymentEach(bank, slowJournal, "Child")
    expect(hasEnded()).toBe(true)
  })
)

it.live.each(["old", "next"])(
  "a run starts its step once if its creation under the %s lease is answered late",
  (lease) =>
    play(function* ({ bank }) {
      const { end, hasEnded, journal, layer } = yield* withLease
      const slowJournal = layer({
        create: (run) =>
          Effect.tap(journal.create(run), ({ isHeld, key }) =>
            isHeld ? end(lease === "old" ? [key] : []) : Effect.void
          )
      })
      yield* expectOnePaymentEach(bank, slowJournal, "Child")
      expect(hasEnded()).toBe(true)
    })
)
