/** A purchase whose children each charge, pack and ship, while their partners are down for a while. */
import { Effect, Layer, Schema, type Scope } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { UndoOptions } from "sluice/types"
import { abruptly, type Bank, boot, play } from "../../../support/business.ts"
import { bootUntil, mishaps } from "../decisions/mishaps.ts"
import { untilSecond } from "../stopping/family.ts"

export class Parcel extends Workflow.durable("Parcel", { timeout: "5 days" })
  .state("Charge", Schema.String, ["Pack", "Aborted"])
  .state("Pack", Schema.String, ["Ship"])
  .state("Ship", Schema.String, ["Sent"])
  .exit("Sent")
  .exit("Aborted", Schema.Void, { rollback: true })
  .start("Charge") {}

export interface ParcelOptions {
  /** The supplier whose first child goes to `Aborted`. */
  readonly aborts?: string
  readonly undo?: UndoOptions
  readonly refund?: Bank["refund"]
}

export const parcelOf = (bank: Bank, { aborts, refund = bank.refund, undo }: ParcelOptions = {}) =>
  Parcel.implement({
    Charge: Parcel.task("Charge", ({ payload, run, to }) =>
      Effect.as(bank.pay(payload, run), payload === aborts && !/\.\d+$/.test(run.id) ? to.Aborted() : to.Pack(payload))
    ).undo(refund, undo),
    Pack: Parcel.task("Pack", ({ payload, run, to }) =>
      Effect.as(bank.pay(`pack ${payload}`, run), to.Ship(payload))
    ).retry({ delay: 10_000, maxDelay: 10_000, times: 1000 }),
    Ship: ({ payload, run, to }) => Effect.as(bank.pay(`parcel ${payload}`, run), to.Sent())
  })

export class Purchase extends Workflow.durable("Purchase", { timeout: "7 days" })
  .state("Buy", Schema.Array(Schema.String), ["Done"])
  .exit("Done")
  .start("Buy") {}

export const done = ({ to }: Pick<Workflow.Context<typeof Purchase, "Buy">, "to">) => to.Done()

export const parcels = (concurrency = 10) =>
  Purchase.forEach(
    "Buy",
    ({ payload }) => payload,
    Workflow.call(Parcel, ({ item }) => item),
    { concurrency }
  )

/** Each supplier has 25 seconds, except the one named "slow". */
export const timedParcels = (concurrency?: number) =>
  parcels(concurrency).policy((parcel) => parcel.timeout(({ item }) => (item === "slow" ? "1 hour" : 25_000)))

export const batch = Purchase.implement({ Buy: timedParcels().join(Join.allSettled, done) })

export type PurchaseWorkflow = Workflow.Workflow<typeof Purchase, unknown, Parcel>

export const workersOf = (bank: Bank, purchase: PurchaseWorkflow, options?: ParcelOptions) =>
  Layer.provideMerge(Durable.layer(purchase, abruptly), Durable.layer(parcelOf(bank, options), abruptly))

type World = Parameters<Parameters<typeof play>[0]>[0]

export const playPurchase = (
  scenario: (world: World) => Effect.fn.Return<void, unknown, Parcel | Purchase | Durable.Journal | Scope.Scope>
) =>
  play(function* (world) {
    const playing = Effect.gen(() => scenario(world))
    yield* Effect.provide(playing, [Durable.client(Parcel), Durable.client(Purchase)])
  })

export const hosts = ["one process", "calls of `work`", ...mishaps] as const

/** Executes the runs in the background. A shutdown or a kill comes after nine minutes. */
export const serve = <A, E>(world: World, host: (typeof hosts)[number], workers: Layer.Layer<A, E, Durable.Journal>) =>
  Effect.gen(function* () {
    if (host === "one process") yield* boot(workers)
    else if (host === "calls of `work`")
      yield* Effect.forever(Effect.andThen(Durable.work(workers, { timeout: 50_000 }), Effect.sleep(4000)))
    else yield* Effect.andThen(untilSecond(540), yield* bootUntil(host, world, workers))
  }).pipe(Effect.forkScoped)

export const downUntil = (bank: Bank, second: number, ...accounts: ReadonlyArray<string>) =>
  Effect.forEach(accounts, (account) => {
    bank.down.add(account)
    return Effect.forkScoped(Effect.map(untilSecond(second), () => bank.down.delete(account)))
  })

export const buy = (...suppliers: ReadonlyArray<string>) => Durable.start(Purchase, suppliers, { id: "p" })

export const statusAt = (second: number) =>
  Effect.map(Effect.andThen(untilSecond(second), Durable.get(Purchase, "p")), ({ status }) => status)

/** Fails unless the purchase is blocked by then. */
export const retryAt = (second: number) => Effect.andThen(untilSecond(second), Durable.retry(Purchase, "p"))

/** The sorted bookings, without those for packing. */
export const ledgerOf = ({ statement }: Bank) =>
  statement
    .filter((entry) => !entry.startsWith("+pack"))
    .sort()
    .join(" ")
