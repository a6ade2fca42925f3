/** The law of signals with a `start`: exactly one run takes each accepted one, in the order of sending. */
import type { World } from "../world/World.ts"

/** `filed` has the letters of all runs, the oldest run first. */
export const judgeLetters = (world: World, accepted: ReadonlyArray<number>, filed: ReadonlyArray<number>): void => {
  const detail = `${accepted} accepted, ${filed} taken`
  if (new Set(filed).size < filed.length) world.violate("starting signal taken twice", detail)
  else if (filed.some((n) => !accepted.includes(n))) world.violate("starting signal rolled back, and taken", detail)
  else if (filed.length < accepted.length) world.violate("starting signal accepted, and lost", detail)
  else if (String(filed) !== String(accepted)) world.violate("starting signals out of order", detail)
}
