/** Recognises the stated limit under which a child that is called again cannot reuse an earlier key. */
import { framesOf } from "../program/businessIds.ts"
import type { Payment } from "../world/Bank.ts"
import type { Excuse } from "../world/Cases.ts"
import type { World } from "../world/World.ts"

/** Excuses a child's reminder only if a deploy has changed that timer's duration, and nothing else in its key differs. */
export const whyReminderRepeats = ({ life }: World, first: Payment, { id, key, runId }: Payment): Excuse => {
  const { part, step } = framesOf(id).at(-1)!
  const withoutDuration = (key: string) => key.replace(/\/after\/\d+\/reminder$/, "")
  return (
    part === "reminder" &&
    runId !== first.runId &&
    withoutDuration(key) === withoutDuration(first.key) &&
    [...(life.events ?? []), ...(life.acts ?? [])].some(({ change, of }) => change === "laterTimer" && of === step) &&
    "a retried child sends a reminder again after a deploy changed its duration"
  )
}
