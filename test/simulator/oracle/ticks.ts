/**
 * Checks a scheduled job: each tick either has exactly one run or is counted as missed, and the job's runs do not
 * overlap.
 */
import type { JobReport } from "../Auditor.ts"
import { billOf, ticks } from "../program/billing.ts"
import type { Business } from "../program/Program.ts"
import { timesTooSlow } from "./progress.ts"

export const judgeTicks = ({ bank, diary, world }: Business, { missed, runs }: JobReport): void => {
  const { job } = world.life
  const statusesOf = (tick: number) => runs.flatMap(({ input, status }) => (Object.is(input, tick) ? status : []))
  for (const tick of ticks) {
    const [statuses, { length: paid }] = [statusesOf(tick), bank.inForce(billOf(tick))]
    if (paid > 1 || statuses.length > 1) world.violate("tick billed twice", String(tick))
    if (statuses[0] === "done" && paid === 0) world.violate("tick done, and not billed", String(tick))
  }
  const work = diary.beginnings.filter(({ path }) => path === "bills").map(({ visit }) => visit)
  const resumed = work.find((id, index) => id !== work[index - 1] && work.indexOf(id) < index)
  if (resumed !== undefined && job?.overlap !== "cancel") world.violate("two runs of a job at once", resumed)
  if (timesTooSlow(world) > 0) return
  const without = ticks.filter((tick) => statusesOf(tick).length === 0)
  // If the first process dies before storing the job, the next process treats the job as new, and owes no earlier
  // ticks.
  const owed = without.filter((tick) => !world.isDisturbed || tick >= (world.jobStoredAt ?? 0))
  if (owed.length > missed)
    world.violate("tick without a run, and not counted as missed", `${owed}, with ${missed} missed`)
  if (without.length < missed)
    world.violate("tick counted as missed, and run", `${missed} missed, and ${without.length} without a run`)
  if (owed.length > 0 && job?.missed === "all" && job.overlap === "queue")
    world.violate("queued tick dropped", String(owed))
}
