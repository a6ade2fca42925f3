/**
 * Hands back the runs that this process has claimed, but could not start because of a defect. No other process would
 * take them for as long as this one lives.
 */
import { Effect } from "effect"
import { maxRestartDelayMillis } from "../../../core/base/BackgroundTask.ts"
import { dieOnSelfInterruption } from "../../../core/base/selfInterruption.ts"
import { ClaimedKeys } from "../../journal/claimReports.ts"
import type { WorkerHost } from "../host/WorkerHost.ts"

/** `putOff` may throw after it has worked. Its next attempt must come before we can claim the runs again. */
const delayMillis = maxRestartDelayMillis + 1000

export const handBack = (worker: WorkerHost, keys: ReadonlyArray<number>): void => {
  const { group, journal } = worker
  const isStranded = (key: number) => !group.byRun.has(key)
  const puttingOff = Effect.suspend(() => journal.putOff(keys.filter(isStranded), worker.now() + delayMillis))
  if (keys.length > 0)
    worker.forkTask(
      "hand back runs",
      Effect.map(puttingOff, () => group.wakeAll())
    )
}

/** `claim` is a call of the journal that starts no run yet. Its defect is passed on. */
export const handBackOnDefect = <A, E>(worker: WorkerHost, claim: Effect.Effect<A, E>): Effect.Effect<A, E> =>
  Effect.suspend(() => {
    const keys: Array<number> = []
    return Effect.tapDefect(Effect.provideService(dieOnSelfInterruption(claim), ClaimedKeys, keys), () =>
      Effect.sync(() => handBack(worker, keys))
    )
  })
