/**
 * Each parcel of a cluster is also paid for, by activities with a timeout. Their work takes no time, so however long the
 * database freezes, no box may be refunded, or charged under a second key.
 */
import { Array, Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Fault } from "./check.ts"
import type { Entry, Ledger } from "./ledger.ts"

export class Payment extends Workflow.durable("Payment", { timeout: "300 days" })
  .state("Charge", Schema.Void, ["Paid"])
  .exit("Paid")
  .start("Charge") {}

export const paymentIdOf = (number: number): string => `payment-${number}`

export const implementPayment = ({ write }: Ledger["Service"], timeoutMillis: number, isAsync = false) => {
  const charge = (what: string, { run }: { readonly run: { readonly id: string; readonly idempotencyKey: string } }) =>
    write({ kind: "done", run: run.id, key: run.idempotencyKey, what })
  const chargeAsync = async (...args: Parameters<typeof charge>) => charge(...args)
  const box = Workflow.activity(isAsync ? chargeAsync : charge, Schema.Void)
    .policy((work) => work.timeout(timeoutMillis).retry({ times: 100, delay: 0 }))
    .undo(({ input, run }) => write({ kind: "undone", run: run.id, key: run.workKey, what: input }))
  const boxes = { small: box.with(() => "small"), medium: box.with(() => "medium"), large: box.with(() => "large") }
  return Payment.implement({
    Charge: Workflow.perform(Payment, "Charge", boxes, { concurrency: 1 }).join(Join.all, ({ to }) => to.Paid())
  })
}

export const checkPayments = (parcels: number, entriesByRun: Readonly<Record<string, ReadonlyArray<Entry>>>) =>
  Effect.forEach(Array.makeBy(parcels, paymentIdOf), (id) =>
    Effect.map(Durable.get(Payment, id), ({ status }): ReadonlyArray<Fault> => {
      const bookings = new Set(entriesByRun[id]?.map(({ key, kind }) => `${kind} ${key}`))
      return status === "done" && bookings.size === 3
        ? []
        : [{ kind: "repetition", what: `${id}: it is ${status}, after ${[...bookings].join(", ")}` }]
    })
  ).pipe(Effect.map(Array.flatten), Effect.provide(Durable.client(Payment)))
