/** Rejects an undo for a branch that does not exist, and an undo of the wrong shape. */
import { Effect } from "effect"
import { Purchase } from "../right/purchase.ts"
import { reserving } from "../right/rollback.ts"

// A split's undos must be named after its branches.
export const notABranch = Purchase.split("Reserve", { hold: () => 1, weight: () => 2 }).undo({
  hodl: () => Effect.void // expect: "'hodl'", 'hold'
})
export const aTarget = reserving.undo({
  Charge: () => Effect.void // expect: "'Charge'", 'hold'
})

// A task and a forEach have one function.
const Reserve = Purchase.task("Reserve", ({ to }) => to.SoldOut())
const each = Purchase.forEach(
  "Reserve",
  ({ payload }) => [payload.id],
  ({ item }) => item
)
export const byTarget = Reserve.undo({ SoldOut: () => Effect.void }) // expect: 'SoldOut'
export const byBranch = each.undo({ hold: () => Effect.void }) // expect: 'hold'
export const noArgument = Reserve.undo() // expect: 'but got 0'

export const wrongOption = Reserve.undo(() => Effect.void, { retries: 3 }) // expect: 'retries'
export const wrongRetry = Reserve.undo(() => Effect.void, { retry: 3 }) // expect: 'number', 'Options'
export const wrongTimeout = Reserve.undo(() => Effect.void, { timeout: "5 sec" }) // expect: '"5 sec"'
export const wrongItemTimeout = each.undo(() => Effect.void, { timeout: "5 sec" }) // expect: '"5 sec"'
