/**
 * Starts of the same work by a guard, at the same time. Each would call its own run, with its own keys, and nothing undoes the final steps
 * of the run that loses. So they take turns if a callee can have final steps.
 */
import { Cause, Deferred, Effect, Exit } from "effect"
import type { AnyEffect, Callee } from "../../graph/Spec.ts"
import type { Node, Visit } from "../model.ts"
import { repeatedByRetry } from "./repeatedCalls.ts"

type AnyExit = Exit.Exit<unknown, unknown>

/** Returns whether one of these callees can enter a final place, or a callee of theirs can. `asked` collects those that were looked at. */
export const canBeFinal = (callees: ReadonlyArray<Callee>, asked: Set<Callee>): Effect.Effect<boolean> =>
  Effect.gen(function* () {
    for (const callee of callees) {
      if (asked.has(callee)) continue
      asked.add(callee)
      if (callee.hasFinalPlace || (yield* callee.callsFinal(asked))) return true
    }
    return false
  })

/**
 * Makes a start wait for the one in progress, if the work can have final calls. It then has the result of that start. After a failure, it
 * starts the work itself, unless that would repeat final steps.
 */
export const inTurns = (visit: Visit, start: AnyEffect): AnyEffect => {
  const callees = visit.node.callees(visit.named)
  if (callees.length === 0) return start
  let present: Deferred.Deferred<AnyExit> | undefined
  const isShared = (exit: AnyExit) =>
    Exit.isSuccess(exit) || (!Cause.hasInterrupts(exit.cause) && repeatedByRetry(visit) !== undefined)
  const beside = (earlier: Deferred.Deferred<AnyExit>): AnyEffect =>
    Effect.gen(function* () {
      if (!(yield* canBeFinal(callees, new Set()))) return yield* start
      const exit = yield* Deferred.await(earlier)
      // The guard sees the end of the earlier start first, and may interrupt this one.
      yield* Effect.yieldNow
      return yield* isShared(exit) ? exit : next
    })
  const next: AnyEffect = Effect.suspend(() => {
    const own = Deferred.makeUnsafe<AnyExit>()
    const work = Effect.suspend(() => {
      present ??= own
      return present === own ? start : beside(present)
    })
    return Effect.onExitPrimitive(work, (exit) => {
      if (present === own) present = undefined
      Deferred.doneUnsafe(own, Exit.succeed(exit))
      return undefined
    })
  })
  return next
}

/** States for which the warning was logged. */
const warned = new WeakSet<Node>()

/** Returns the warning for work that a guard has started a second time, if nothing would undo the start that loses. */
export const warnOfSecondStart = ({ node, runtime: run }: Visit): Effect.Effect<void> | undefined => {
  if (!node.leavesUnfinished || warned.has(node)) return undefined
  warned.add(node)
  return Effect.logWarning(
    `A guard starts the work of state '${node.name}' in workflow '${run.workflow}' twice at once. The state has a compensation, so each start has its own idempotency key, and nothing undoes a start that is interrupted: add \`unfinished\` to \`.compensate\``
  )
}
