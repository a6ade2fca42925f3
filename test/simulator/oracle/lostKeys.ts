/** Recognises a stated limit: a child that is called again cannot reuse the keys of steps that `keep.visits` deleted. */
import type { Payment } from "../world/Bank.ts"
import type { Excuse } from "../world/Cases.ts"
import type { World } from "../world/World.ts"

/** Excuses a duplicate only if a warning names the child that made it, and covers its step. */
export const whyKeyIsLost = ({ life, warnings }: World, { key }: Payment): Excuse =>
  life.keepVisits === true &&
  warnings.some(({ text }) => {
    const [, child, firstKept] = /^Run '(.+?)' .* has deleted history before step (\d+)/.exec(text) ?? []
    if (child === undefined || !key.startsWith(`${child}/`)) return false
    return Number.parseInt(key.slice(child.length + 1), 10) < Number(firstKept)
  }) &&
  "a child repeated steps that were deleted from its history, with a warning"
