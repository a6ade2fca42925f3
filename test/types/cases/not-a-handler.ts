/** Rejects a value that is not a handler. */
import { Effect } from "effect"
import { Check, Gather, Pack, Ship } from "../right/handlers.ts"
import { Shop } from "../right/shop.ts"

export const fromEffect = Shop.implement({
  Check: Effect.succeed("anything"), // expect: "the value for state 'Check' is not a handler"
  Gather,
  Ship,
  Pack
})

export const fromSplit = Shop.implement({
  Check: Shop.split("Check", { one: () => Effect.succeed(1) }), // expect: "state 'Check' has no join"
  Gather,
  Ship,
  Pack
})

export const fromForEach = Shop.implement({
  Check,
  Gather,
  Ship,
  // expect: "state 'Pack' has no join"
  Pack: Shop.forEach(
    "Pack",
    ({ payload }) => payload,
    () => 1
  )
})
