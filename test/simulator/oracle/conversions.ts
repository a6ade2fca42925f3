/** Checks that migrations convert each value exactly once, and lose none of its fields. */
import type { Release } from "../program/releases.ts"
import type { Context, Run } from "../program/untyped.ts"
import type { World } from "../world/World.ts"

export const judgePrices = (world: World, { unit }: Release, { input, payload }: Context): void => {
  if (payload.path.includes("/")) return
  if (input.price !== unit) world.violate("input not converted once", `${input.price}, and ${unit}`)
  if (payload.price !== unit) world.violate("payload not converted once", `${payload.price}, and ${unit}`)
}

export const judgeCoins = (world: World, release: Release, { state, store, version }: Run): void => {
  // A client has no migrations, so it cannot read the store of a run from an older version.
  if (state === undefined || version !== release.version) return
  const [{ coins = [], tips = [] }, { unit = 1 }] = [store, release]
  if (String(coins.map(({ tip }) => tip)) !== String(tips)) world.violate("store has lost a value", String(tips))
  for (const { isStamped, stamp, tip, worth } of coins) {
    if (worth !== unit) world.violate("store not converted once", `${tip}: ${worth}, and ${unit}`)
    if (isStamped && stamp === undefined) world.violate("store has lost a field", tip)
  }
}
