/**
 * Lets a durable child decide how a call ends when a `.timeout` around that call expires.
 *
 * Suppose an order is in its `final` state `Ship` at that moment. A cancellation waits for such work, so the parcel goes
 * out. If the call timed out all the same, the parent would tell the customer that the order had failed. So we cancel
 * the child, wait for its end, and make the call again if the child has an outcome after all.
 *
 * A timeout that will block the parent cancels no child, because an operator's retry continues the same call.
 */
import { Cause, Duration, Effect, Option } from "effect"
import { AllBranchesFailed, QuorumNotReached, RunCancelled } from "../../base/Errors.ts"
import { branchSpecs, childWorkflowsOf, isCall } from "../../graph/branchSpecs.ts"
import type { AnyEffect, BranchWork, ChildWorkflow, Policy } from "../../graph/HandlerSpec.ts"
import { isRace } from "../../graph/joinTraits.ts"
import { type CallLimit, type Frame, isFailureAccepted } from "../model/frame.ts"
import { type CompletedStep, calledRunOf } from "../model/work.ts"
import { parseCallingGeneration } from "../names/idempotencyKeys.ts"
import type { EffectfulWork } from "../userCode/handlerResult.ts"
import type { PolicyLayer, Visit } from "../visit/Visit.ts"
import { isCaughtBy } from "./acceptedFailures.ts"

const callsDurableChild = (work: BranchWork): boolean => isCall(work) && work.callee.isDurable

/**
 * Returns a limit if the timeout covers nothing but calls of durable children. A join qualifies only if its branches have
 * no policies, because collecting the outcomes runs the whole join again.
 */
export const makeCallLimit = ({ node, runtime: run }: Visit, { branch, layer }: PolicyLayer): CallLimit | undefined => {
  if (node.childWorkflows.length === 0) return undefined
  const { work } = run.machine.specs.get(node.name)!
  const isPlain = (policies: ReadonlyArray<Policy>) => branch !== undefined || (layer === 1 && policies.length === 0)
  const hasOnlyCalls =
    work._tag === "call"
      ? work.callee.isDurable
      : branchSpecs(work, branch?.name).every(({ each, policies }) => callsDurableChild(each) && isPlain(policies))
  return hasOnlyCalls ? { steps: new Map() } : undefined
}

/** Whether the run goes on, or rolls back, if the policy at this layer fails with `error`. Otherwise it blocks. */
export const goesOnAfter = (
  { frame, node, runtime: run }: Visit,
  { branch, chain, layer }: PolicyLayer & { readonly chain: ReadonlyArray<Policy> },
  error: unknown
): boolean => {
  if (run.journal === undefined) return true
  if (branch === undefined) return isCaughtBy(node.policies.slice(layer), error)
  return isCaughtBy(chain.slice(layer), error) || isFailureAccepted(frame, error)
}

interface Expiry extends PolicyLayer {
  /** The timeout's own frame, which has a `callLimit`. */
  readonly frame: Frame
  readonly duration: Duration.Duration
  readonly goesOn: boolean
  readonly timeOut: () => AnyEffect
}

/** Ends work whose timeout has expired: with its children's outcomes if they are enough, and otherwise with `timeOut`. */
export const endCallsAtLimit = (inner: EffectfulWork, visit: Visit, expiry: Expiry): AnyEffect => {
  const { node, runtime: run } = visit
  const { branch, frame, goesOn, timeOut } = expiry
  const { work } = run.machine.specs.get(node.name)!
  const isJoin = branch === undefined && node.hasJoin
  const ids = isJoin ? run.steps.openCallIds(frame) : openCallOf(visit, frame.callLimit!)
  // Without an open call, the time ran out in an exit handler or a join function.
  if (ids.length === 0) return timeOut()
  const address = run.journal?.waits.addressOf({ branch, blocksOtherWork: true })
  const readOutcome = (id: string): AnyEffect =>
    childWorkflowsOf(work, parseCallingGeneration(id).branch?.name)[0]?.lateOutcome(id, { address, cancels: goesOn }) ??
    Effect.undefined
  // Store the expiry first. A restart would otherwise start the timeout again, and find the child cancelled.
  const reading = Effect.andThen(
    (goesOn ? run.timing.storeExpiry(expiry) : undefined) ?? Effect.void,
    Effect.forEach(ids, readOutcome, { concurrency: "unbounded" })
  )
  const needsOnlySome = isJoin && isRace(run.machine.graph.places.find(({ name }) => name === node.name)?.work)
  return Effect.flatMap(reading, (outcomes) => {
    const areEnough = needsOnlySome ? outcomes.some(Boolean) : outcomes.every(Boolean)
    return areEnough ? collectOutcomes(inner, visit, expiry, { isJoin, needsOnlySome }) : timeOut()
  })
}

const openCallOf = ({ frame, named, runtime: { keys } }: Visit, { steps }: CallLimit): ReadonlyArray<string> => {
  const [id = keys.childId(keys.generationForCall(named, frame))] = steps.keys()
  // The cast is safe because `childCall.ts` stores only steps.
  const step = steps.get(id) as CompletedStep | undefined
  return step === undefined || calledRunOf(step).mayBeMissing ? [id] : []
}

/** Makes the calls again, without starting a child. An exit handler or join function gets the whole timeout again. */
const collectOutcomes = (
  inner: EffectfulWork,
  visit: Visit,
  { duration, frame, timeOut }: Expiry,
  { isJoin, needsOnlySome }: { readonly isJoin: boolean; readonly needsOnlySome: boolean }
): AnyEffect => {
  const { runtime: run } = visit
  let hasSkipped = false
  if (isJoin)
    frame.callLimit!.skip = ({ name: workflow }: ChildWorkflow, runId) => {
      hasSkipped = true
      // No join rule tolerates an interruption, so a join that wants all its branches ends here.
      return needsOnlySome ? Effect.fail(new RunCancelled({ workflow, runId })) : Effect.interrupt
    }
  const again = run.createFrame(frame)
  const collecting = Effect.catchCause(Effect.asSome(inner(visit.within(again))), (cause) =>
    hasSkipped && (!needsOnlySome || isJoinFailure(cause)) ? Effect.succeedNone : Effect.failCause(cause)
  )
  // A timeout that was given as a date has no length any more.
  const elapsed = Effect.sleep(Duration.isPositive(duration) ? duration : Duration.minutes(1))
  const expired = Effect.andThen(
    Effect.andThen(elapsed, frame.joinDecision?.overtime ?? Effect.void),
    Effect.succeedNone
  )
  return Effect.flatMap(Effect.raceFirst(collecting, expired), (result) => {
    if (Option.isNone(result)) return timeOut()
    // The calls that were not made again still have their steps, and a failed refund among them must block the run.
    const pendingUndo = isJoin ? run.discard(frame, Cause.interrupt(), again) : undefined
    return Effect.as(pendingUndo ?? Effect.void, result.value)
  })
}

const isJoinFailure = (cause: Cause.Cause<unknown>): boolean => {
  const error = Cause.squash(cause)
  return error instanceof AllBranchesFailed || error instanceof QuorumNotReached
}
