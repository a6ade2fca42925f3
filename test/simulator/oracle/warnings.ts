/** The stated limits that the engine must warn about. They excuse nothing unless a warning names the run. */
import type { Excuse } from "../world/Cases.ts"
import type { World } from "../world/World.ts"

const limits = {
  cutOffStep: [/did not end within the `timeout` of `work`/, "a call to `work` cut off a step"],
  longStall: [/has waited over 30 seconds for the journal/, "a stall of over 30 seconds while a sibling worked"]
} as const

/** Returns the limit's description if the engine has warned that the run met it. */
export const warnedLimit = ({ warnings }: World, runId: string, limit: keyof typeof limits): Excuse => {
  const [pattern, description] = limits[limit]
  return (
    warnings.some(({ text }) => text.includes(`'${runId}'`) && pattern.test(text)) && `${description}, with a warning`
  )
}
