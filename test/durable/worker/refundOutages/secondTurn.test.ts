/**
 * A timed-out child's refund fails in an outage that is over when the join decides. The parent repeats the refund only
 * if its policy would have retried any error.
 */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schedule, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, type Bank, boot, everySecond } from "../../../support/business.ts"
import { untyped } from "../../../support/loose.ts"
import { untilSecond } from "../stopping/family.ts"
import { countingWholeReads, Tally } from "../writing/wrappedJournals.ts"
import {
  batch,
  buy,
  done,
  downUntil,
  ledgerOf,
  Parcel,
  type ParcelOptions,
  Purchase,
  parcelOf,
  playPurchase,
  statusAt
} from "./parcels.ts"

class Agent extends Workflow.durable("Agent", { timeout: "6 days" })
  .state("Order", Schema.String, ["Done"])
  .exit("Done")
  .start("Order") {}

const agent = Agent.implement({
  Order: Workflow.call(Parcel, ({ payload }) => payload, {
    Sent: ({ to }) => to.Done(),
    Aborted: ({ to }) => to.Done()
  })
})

const throughAgents = Purchase.implement({
  Buy: Purchase.forEach(
    "Buy",
    ({ payload }) => payload,
    Workflow.call(Agent, ({ item }) => item)
  )
    .policy((call) => call.timeout(({ item }) => (item === "slow" ? "1 hour" : 25_000)))
    .join(Join.allSettled, done)
})

const families = [
  ["child", batch],
  ["grandchild", throughAgents]
] as const

const outcomeOf = (
  bank: Bank,
  purchase: Workflow.Workflow<typeof Purchase, never, Agent | Parcel>,
  options: ParcelOptions
) =>
  Effect.gen(function* () {
    yield* boot(Durable.group().add(parcelOf(bank, options)).add(agent).add(purchase).layer(abruptly))
    yield* Effect.all([downUntil(bank, 60, "refund", "pack a"), downUntil(bank, 70, "pack slow"), buy("a", "slow")])
    return [yield* statusAt(120), ledgerOf(bank)]
  })

const once = everySecond(1)

const policies: ReadonlyArray<readonly [string, (bank: Bank) => ParcelOptions]> = [
  ["is never retried", () => ({ undo: { retry: { times: 0 } } })],
  ["is retried `while` a condition holds", () => ({ undo: { retry: { ...once, while: () => true } } })],
  ["has a schedule of its own", () => ({ undo: { retry: { times: 1, schedule: Schedule.spaced(1000) } } })],
  ["has died", (bank) => ({ undo: { retry: once }, refund: (context) => Effect.orDie(bank.refund(context)) })]
]

for (const [relative, purchase] of families) {
  it.live(`the refund of a ${relative} that has used up its retries is repeated when the join decides`, () =>
    playPurchase(function* ({ bank }) {
      const outcome = yield* outcomeOf(bank, purchase, { undo: { retry: once } })
      expect(outcome).toEqual(["done", "+a +parcel slow +slow -a"])
    })
  )

  it.live.each(policies)(`the failed refund of a ${relative} is left to an operator if it %s`, ([, optionsOf]) =>
    playPurchase(function* ({ bank }) {
      expect(yield* outcomeOf(bank, purchase, optionsOf(bank))).toEqual(["blocked", "+a +parcel slow +slow"])
    })
  )
}

it.live("a refund that an operator has ended is not repeated when the join decides", () =>
  playPurchase(function* ({ bank }) {
    const terminate = Effect.gen(function* () {
      yield* untilSecond(40)
      const [child] = yield* Durable.list(Parcel, { status: "undoing" })
      yield* Durable.cancel(Parcel, child!.id, { compensate: false })
    })
    const playing = outcomeOf(bank, batch, { undo: { retry: everySecond(100) } })
    const [outcome] = yield* Effect.all([playing, terminate], { concurrency: 2 })
    expect(outcome).toEqual(["blocked", "+a +parcel slow +slow"])
  })
)

const paying = (bank: Bank) =>
  Parcel.task("Charge", ({ payload, run, to }) =>
    Effect.as(bank.pay(payload, run), payload ? to.Pack(payload) : to.Aborted())
  )

const payingInBranch = (bank: Bank, retry: { readonly times: number }) =>
  Parcel.split("Charge", { card: ({ payload, run }) => bank.pay(payload, run), note: () => Effect.void })
    .journal({ card: Schema.String })
    .undo({ card: bank.refund }, { retry })
    .join(Join.all, ({ payload, to }) => (payload ? to.Pack(payload) : to.Aborted()))

const withCharge = (bank: Bank, Charge: unknown) =>
  Parcel.implement({
    Charge: untyped<ReturnType<typeof paying>>(Charge),
    Pack: Parcel.task("Pack", ({ payload, run, to }) =>
      Effect.as(bank.pay(`pack ${payload}`, run), to.Ship(payload))
    ).retry({ delay: 10_000, maxDelay: 10_000, times: 1000 }),
    Ship: ({ payload, run, to }) => Effect.as(bank.pay(`parcel ${payload}`, run), to.Sent())
  })

const [repeated, left] = [
  ["done", "+a +parcel slow +slow -a"],
  ["blocked", "+a +parcel slow +slow"]
]

it.live.each<[string, (bank: Bank) => unknown, ReadonlyArray<string>]>([
  ["has other policies too", (bank) => paying(bank).timeout(5000).undo(bank.refund, { retry: once }), repeated],
  ["retries without a delay", (bank) => paying(bank).undo(bank.refund, { retry: { times: 1, delay: 0 } }), repeated],
  ["never retries its undo", (bank) => paying(bank).undo(bank.refund, { retry: { times: 0 } }), left],
  ["has a branch that retries its undo", (bank) => payingInBranch(bank, once), repeated],
  ["has a branch that never retries its undo", (bank) => payingInBranch(bank, { times: 0 }), left]
])("a failed refund is repeated only if its policy would retry it: its state %s", ([, chargeOf, expected]) =>
  playPurchase(function* ({ bank }) {
    yield* boot(
      Durable.group()
        .add(withCharge(bank, chargeOf(bank)))
        .add(batch)
        .layer(abruptly)
    )
    yield* Effect.all([downUntil(bank, 60, "refund", "pack a"), downUntil(bank, 70, "pack slow"), buy("a", "slow")])
    expect([yield* statusAt(120), ledgerOf(bank)]).toEqual(expected)
  })
)

it.live("a parent finds the policy of a grandchild among other workflows, and reads no lists for that", () =>
  playPurchase(function* ({ bank }) {
    const [parcel, wholeReads] = [parcelOf(bank, { undo: { retry: once } }), new Tally()]
    const workers = Durable.group().add(agent).add(parcel).add(throughAgents).layer(abruptly)
    yield* Effect.all([downUntil(bank, 60, "refund", "pack a"), downUntil(bank, 70, "pack slow"), buy("a", "slow")])
    yield* boot(Layer.provide(workers, countingWholeReads(wholeReads)))
    expect([yield* statusAt(120), ledgerOf(bank)]).toEqual(repeated)
    // The calls and their undos need these reads.
    expect(wholeReads.take()).toBe("4 Agent, 4 Parcel")
  })
)

it.live("a failed refund is left to an operator if the parent's process lacks the child's code", () =>
  playPurchase(function* ({ bank }) {
    yield* Effect.all([downUntil(bank, 60, "refund", "pack a"), downUntil(bank, 70, "pack slow"), buy("a", "slow")])
    const purchases = Durable.layer(batch, abruptly)
    const stopParcels = yield* boot(Durable.layer(parcelOf(bank, { undo: { retry: once } }), abruptly))
    yield* Effect.all([untilSecond(65), yield* boot(purchases), untilSecond(90), stopParcels, boot(purchases)])
    expect([yield* statusAt(120), ledgerOf(bank)]).toEqual(left)
    expect((yield* Durable.get(Purchase, "p")).reason).toContain("CompensationFailed")
  })
)
