/** A durable order workflow, and a fake bank whose slow charges take effect only when the test says so. */
import { Effect } from "effect"
import { Workflow } from "sluice"
import type { UndoOptions, UndoRunInfo } from "sluice/types"
import { z } from "zod"

export const Cart = z.object({ cents: z.int(), form: z.enum(["effect", "async"]), isSlow: z.boolean() })

export class Order extends Workflow.durable("Order", { timeout: "7 days" })
  .state("Charge", Cart, ["Ship"])
  .state("Ship", z.void(), ["Shipped"])
  .exit("Shipped")
  .start("Charge") {}

/**
 * Books each idempotency key once. A slow charge takes effect when the test calls `land`, even if its sender has
 * stopped waiting.
 */
export const makeBank = () => {
  const ledger = new Map<string, number>()
  const pending: Array<() => void> = []
  return {
    pending,
    land: () => {
      for (const book of pending.splice(0)) book()
    },
    /** The bookings, without the run id and the random part of their keys. */
    entries: () => [...ledger].map(([key, cents]) => `${key.split("/").slice(2).join("/")}: ${cents}`),
    charge: (cents: number, key: string, isSlow = false, signal?: AbortSignal) =>
      new Promise<void>((resolve, reject) => {
        const book = () => resolve(void ledger.set(key, cents))
        signal?.addEventListener("abort", reject)
        if (isSlow) pending.push(book)
        else book()
      }),
    refund: async ({ run }: { readonly run: UndoRunInfo }) => {
      const cents = ledger.get(run.workKey)
      if (cents !== undefined) ledger.set(run.idempotencyKey, -cents)
    }
  }
}

export const makeShop = (options?: UndoOptions) => {
  const bank = makeBank()
  const carrier = { isDown: true }
  const order = Order.implement({
    Charge: Order.task("Charge", (context) => {
      const { payload, run, to } = context
      const charge = (signal: AbortSignal) => bank.charge(payload.cents, run.idempotencyKey, payload.isSlow, signal)
      return payload.form === "effect"
        ? Effect.as(Effect.tryPromise(charge), to.Ship())
        : charge(context.abortSignal).then(() => to.Ship())
    }).undo(bank.refund, options),
    Ship: async ({ to }) => {
      if (carrier.isDown) throw new Error("carrier is down")
      return to.Shipped()
    }
  })
  return { bank, carrier, order }
}
