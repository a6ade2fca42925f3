/** A forEach whose items all fail into a catch that sends a letter. Any release of the library can implement it. */
import { Array, Effect, Layer, Schema } from "effect"
import * as Sluice from "sluice"
import * as Durable from "sluice/durable"
import type { Bank } from "../../../support/business.ts"

export const currentRelease = { ...Sluice, Durable }

class Declined extends Schema.TaggedError<Declined>()("Declined", { reason: Schema.String }) {}

export const childForms = ["children", "stored children"] as const
export const forms = [...childForms, "children with a timeout", "undo and throw", "undo and return"] as const

export interface Outage {
  readonly form: (typeof forms)[number]
  readonly concurrency?: number
  readonly payloadLimit?: number
  /** Whether each catch counts its letter in the store. */
  readonly counts?: boolean
  /** Whether each charge that is not a child's counts itself in the store. */
  readonly countsCharges?: boolean
  /** Whether the join fails, which blocks the run. */
  readonly joinFails?: boolean
  /** How long a charge takes to fail. */
  readonly millis?: number
}

export const billingOf = (
  bank: Bank,
  { concurrency = 1, counts = false, countsCharges = false, form, millis = 0, payloadLimit, joinFails = false }: Outage,
  { CompensationFailed, Durable, Join, Workflow }: typeof currentRelease = currentRelease
) => {
  // A failure would only block the child, so it waits for its timeout, which fails the call.
  class Invoice extends Workflow.durable("Invoice", { timeout: millis + 100 })
    .state("Charge", Schema.Int, ["Paid"])
    .exit("Paid")
    .start("Charge") {}
  class Billing extends Workflow.durable("Billing", { timeout: Infinity })
    .failure(Declined)
    .failure(CompensationFailed)
    .store({ charges: Schema.Int, letters: Schema.Int }, { charges: 0, letters: 0 })
    .state("All", Schema.Int, ["Done"])
    .exit("Done")
    .start("All") {}
  type Context = Pick<Sluice.Types.BranchContext<typeof Billing, "All">, "run" | "store"> & { readonly item: number }

  const charge = (item: number, run: { readonly idempotencyKey: string }): Effect.Effect<string, Declined> =>
    Effect.delay(
      Effect.andThen(
        Effect.orDie(bank.pay(`card ${item}`, run)),
        Effect.fail(new Declined({ reason: `The card of customer ${item} has expired` }))
      ),
      millis
    )
  const write = ({ item, run, store }: Context) =>
    Effect.andThen(
      counts ? store.update("letters", (n) => n + 1) : Effect.void,
      Effect.orDie(bank.pay(`letter ${item}`, { idempotencyKey: `${run.idempotencyKey}/letter` }))
    )
  const list = ({ payload }: { readonly payload: number }) => Array.makeBy(payload, (n) => n)
  const call = Workflow.call(Invoice, ({ item }: { readonly item: number }) => item)
  const children = Billing.forEach("All", list, call, { concurrency })
  const countAndCharge = ({ item, run, store }: Context) =>
    Effect.andThen(countsCharges ? store.update("charges", (n) => n + 1) : Effect.void, charge(item, run))
  const charges = Billing.forEach("All", list, countAndCharge, { concurrency }).journal(Schema.String)
  const done = ({ to }: Pick<Sluice.Workflow.Context<typeof Billing, "All">, "to">) =>
    joinFails ? Effect.fail(new Declined({ reason: "Nobody has paid" })) : Effect.succeed(to.Done())
  const All = {
    children: () => children.policy((item) => item.catch(write)).join(Join.allSettled, done),
    "stored children": () =>
      children
        .journal(Schema.Any)
        .policy((item) => item.catch(write))
        .join(Join.allSettled, done),

    "children with a timeout": () =>
      children.policy((item) => item.timeout("1 hour").catch(write)).join(Join.allSettled, done),
    "undo and throw": () =>
      charges
        .policy((item) => item.catch((context) => Effect.andThen(write(context), Effect.fail(context.error))))
        .undo(bank.refund, { grace: 0 })
        .join(Join.allSettled, done),
    "undo and return": () =>
      charges
        .policy((item) => item.catch(write))
        .undo(bank.refund, { grace: 0 })
        .join(Join.allSettled, done)
  }[form]()
  const invoice = Invoice.implement({
    Charge: ({ payload, run, to }) =>
      Effect.as(
        Effect.catch(charge(payload, run), () => Effect.never),
        to.Paid()
      )
  })
  const billing = Billing.implement({ All })
  const options = { payloadLimit, shutdownTimeout: 0 }
  const workers = Layer.provide(Durable.layer(billing, options), Durable.layer(invoice))
  const bill = (count: number) =>
    Effect.gen(function* () {
      yield* Durable.start(Billing, count, { id: "b" })
      return yield* Effect.delay(Durable.get(Billing, "b"), 60_000 + count * millis)
    }).pipe(Effect.provide(Durable.client(Billing)))
  const retry = Effect.provide(Durable.retry(Billing, "b"), Durable.client(Billing))
  return { bill, retry, workers }
}

export const untilLetter = (bank: Bank, item: number): Effect.Effect<unknown> =>
  Effect.repeat(Effect.sleep(4), { times: 2000, until: () => bank.timesOf(`letter ${item}`).length > 0 })

/** Returns how many different keys the letter of each item has had. */
export const letterKeyCounts = (bank: Bank, count: number): ReadonlyArray<number> =>
  Array.makeBy(count, (n) => new Set(bank.calls.flatMap(({ key, to }) => (to === `letter ${n}` ? key : []))).size)

export const chargeCounts = (bank: Bank, count: number): ReadonlyArray<number> =>
  Array.makeBy(count, (n) => bank.timesOf(`card ${n}`).length)
