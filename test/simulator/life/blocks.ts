/** Makes steps block their runs again and again, while an operator retries them and deploys change their handlers. */
import { Struct } from "effect"
import type { Dice } from "./Dice.ts"
import { hasBranches, type Life } from "./Life.ts"
import { faultsInOtherHandlers, troublesOfBlocks } from "./randomTroubles.ts"

export const withBlocks = (original: Life, dice: Dice): Life => {
  if (original.noJournal) return original
  // A parent keeps its slot while a child in one of its branches is blocked, so other orders would wait for the operator too.
  const holdsSlot = original.steps.some((step) => step.child !== undefined && hasBranches(step))
  const life: Life = holdsSlot ? Struct.omit(original, ["slots"]) : original
  const isTroubled = dice.has("blocks", 1)
  // No retry helps a run that an unchecked deploy has blocked, so such a scenario ends by cancelling it.
  if (!isTroubled && dice.has("unchecked", 0.8)) return { ...life, unchecked: true }
  const ending = dice.next() < 0.67 && dice.allows("retriesAtEnd") && ({ retriesAtEnd: true } as const)
  if (!isTroubled) return { ...life, ...ending }
  const more = troublesOfBlocks(dice, life)
  return {
    ...life,
    ...ending,
    faults: [...(life.faults ?? []), ...more.faults, ...faultsInOtherHandlers(dice, life)],
    events: [...(life.events ?? []), ...more.events],
    acts: [...more.acts, ...(life.acts ?? [])]
  }
}
