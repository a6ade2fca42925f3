/** Checks signals sent with a `start` option: each accepted signal is handled by exactly one run, in the order sent. */
import type { World } from "../world/World.ts"

/** `filed` lists the signals that the runs handled, oldest run first. */
export const judgeLetters = (world: World, accepted: ReadonlyArray<number>, filed: ReadonlyArray<number>): void => {
  const detail = `${accepted} accepted, ${filed} taken`
  if (new Set(filed).size < filed.length) world.violate("starting signal taken twice", detail)
  else if (filed.some((n) => !accepted.includes(n))) world.violate("starting signal rolled back, and taken", detail)
  else if (filed.length < accepted.length) world.violate("starting signal accepted, and lost", detail)
  else if (String(filed) !== String(accepted)) world.violate("starting signals out of order", detail)
}
