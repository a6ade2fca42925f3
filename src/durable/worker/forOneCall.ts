/** A worker that lives for one call of `work`. */
import { Duration, Effect, Fiber, type Latch } from "effect"
import type { ActiveRuns } from "./ActiveRuns.ts"
import type { Host } from "./Host.ts"
import { type OldVisits, purgeSome } from "./maintenance/retention.ts"
import type { Poller, RunConsumer } from "./Poller.ts"
import type { Invocation, InvocationWorker } from "./Invocation.ts"
import type { Transfers } from "./Transfers.ts"

interface Working extends Pick<Host, "journal" | "code" | "options"> {
  readonly due: Poller
  readonly intake: RunConsumer
  readonly active: ActiveRuns
  readonly oldVisits: OldVisits | undefined
  readonly transfers: Transfers
  stop(within: Duration.Duration, beforeInterrupting: Effect.Effect<void>): Effect.Effect<void>
}

/** `serving` is the fiber that gets the runs of the worker. `prepared` opens when it begins to search for them. */
export const forOneCall = (
  worker: Working,
  invocation: Invocation,
  serving: Fiber.Fiber<void>,
  prepared: Latch.Latch
): InvocationWorker => {
  const { active, code, due, intake, journal, oldVisits, options } = worker
  const { graph, migrations } = code
  const resting = Effect.all([prepared.await, active.whenResting(worker.transfers), due.whenAsleep], { discard: true })
  return {
    isResting: () => worker.transfers.underWay === 0 && active.areResting && due.isRestingFor(intake),
    // A fiber that has died would never rest.
    whenResting: Effect.raceFirst(resting, Fiber.join(serving)),
    stop: worker.stop(
      Duration.infinity,
      Effect.suspend(() => warnOfLongSteps(graph.name, active, invocation))
    ),
    tidy: Effect.gen(function* () {
      const { hasDeleted, next } = yield* purgeSome(journal, graph, options.keep)
      const trimming = oldVisits === undefined ? next : yield* oldVisits.trimBetweenCalls(journal, graph.name)
      return { hasDeleted, next: Math.min(next, trimming) }
    }),
    nextDue: Effect.map(
      Effect.suspend(() => journal.nextDue({ [graph.name]: migrations.versions })),
      (at) => at ?? Number.POSITIVE_INFINITY
    )
  }
}

/** Warns of the steps that have had almost the whole call. One that began later may end in the next call. */
const warnOfLongSteps = (workflow: string, active: ActiveRuns, { began, timeout }: Invocation): Effect.Effect<void> => {
  const long = [...active.all.values()].filter(({ visit }) => visit.begins <= began + timeout / 10)
  const examples = new Map(long.map(({ loaded, run }) => [run.node.name, loaded.id]))
  return Effect.forEach(
    examples,
    ([state, id]) =>
      Effect.logWarning(
        `State '${state}' of run '${id}' in workflow '${workflow}' did not end within the \`timeout\` of \`work\` (${Duration.format(Duration.millis(timeout))}). Each call restarts it, so it may never end: raise \`timeout\`, or divide the work into several states`
      ),
    { discard: true }
  )
}
