/** Rejects an impossible count for `Join.atLeast`. */
import { Effect } from "effect"
import { Join } from "sluice"
import { Shop } from "../right/shop.ts"

const Pack = Shop.split("Pack", {
  one: () => Effect.succeed(1),
  two: () => Effect.succeed(2),
  three: () => Effect.succeed(3)
})

export const tooMany = Pack.join(Join.atLeast(4), ({ to }) => to.Cancelled()) // expect: 'atLeast(4)', '3 branches'
export const zero = Join.atLeast(0) // expect: 'atLeast', 'at least 1', '0'
export const fraction = Join.atLeast(1.5) // expect: 'atLeast', 'whole number', '1.5'
export const noShare = Join.atLeast("0%") // expect: 'atLeast', 'above 0%', '0%'
export const over = Join.atLeast("150%") // expect: 'atLeast', 'at most 100%', '150%'
export const withoutSign = Join.atLeast("60") // expect: '"60"', '%'

const four = Join.atLeast(4)
export const fromConstant = Pack.join(four, ({ to }) => to.Cancelled()) // expect: 'atLeast(4)', '3 branches'
