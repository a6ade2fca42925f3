/**
 * Decides when a join gives up the children of its branches: as soon as the run is sure to go on without them, and never
 * sooner. A child that was cancelled too late would ship for a parent that no longer wants it. One that was cancelled too
 * early could not be continued if the parent then blocked.
 */
import { Cause, Effect, Exit } from "effect"
import type { AnyExit } from "../../../core/base/effectInternals.ts"
import { isAbandoned } from "../../../core/engine/model/frame.ts"
import { isCaughtBy } from "../../../core/engine/policies/acceptedFailures.ts"
import type { Branch } from "../../../core/engine/split/branchSources.ts"
import type { FanOut } from "../../../core/engine/split/FanOut.ts"
import { childWorkflowsOf } from "../../../core/graph/branchSpecs.ts"
import type { AnyEffect, ChildWorkflow } from "../../../core/graph/HandlerSpec.ts"
import { traitsOfRule } from "../../../core/graph/joinTraits.ts"
import type { JoinHost } from "./JoinHost.ts"

type EndedBranches = Map<Branch, Cause.Cause<unknown>>

/** The member of `StoredBranchWork` that this class needs. We cannot import that class, because it imports this file. */
interface Work {
  giveUpChildren(ended: EndedBranches): Effect.Effect<void>
}

export class BranchChildren {
  private readonly fanOut: FanOut
  private readonly work: Work
  private readonly host: JoinHost
  /** The branches that have failed, and those that are about to, because they are cancelling their children. */
  private readonly failing = new Set<Branch>()
  /** The branches that have ended without a result since `giveUpIfDelayed` last gave children up. */
  private ended: EndedBranches = new Map()
  private isCheckScheduled = false

  constructor(fanOut: FanOut, work: Work, host: JoinHost) {
    this.fanOut = fanOut
    this.work = work
    this.host = host
  }

  /** Whether the join can succeed without `branch`, or else a catch of the state would handle the join's failure. */
  acceptsFailure(branch: Branch, error: unknown): boolean {
    if (this.tolerates(branch)) return true
    const { plan, tally, visit } = this.fanOut
    const joinError = traitsOfRule(plan.strategy).needsAll ? error : Cause.squash(tally.rule.failure(tally))
    return isCaughtBy(visit.node.policies, joinError)
  }

  private tolerates(branch: Branch): boolean {
    const { failing } = this
    const { tally } = this.fanOut
    const isTolerated = failing.size + (failing.has(branch) ? 0 : 1) <= tally.rule.toleratedFailures(tally)
    if (isTolerated) failing.add(branch)
    return isTolerated
  }

  /** A child that its own timeout has blocked keeps its locks and its slot, which a sibling may be waiting for. */
  cancelIfTolerated(branch: Branch, work: AnyEffect): AnyEffect {
    if (traitsOfRule(this.fanOut.plan.strategy).needsAll) return work
    return Effect.tapError(work, () => (this.tolerates(branch) ? this.cancel(branch) : Effect.void))
  }

  onBranchEnded(branch: Branch, exit: AnyExit): void {
    if (Exit.isSuccess(exit)) {
      this.failing.delete(branch)
      return
    }
    const isInterrupted = Cause.hasInterruptsOnly(exit.cause)
    if (!isInterrupted) this.failing.add(branch)
    if (!isInterrupted || branch.kind.callsChild) this.ended.set(branch, exit.cause)
    if (!branch.kind.callsChild || this.isCheckScheduled) return
    this.isCheckScheduled = true
    // The cast is safe because the worker's context has the services of the child workflows.
    this.host.owned.host.fork(Effect.flatMap(Effect.yieldNow, () => this.giveUpIfDelayed()) as Effect.Effect<unknown>)
  }

  /** A join undoes its branches once all have stopped. One of them may take a grace period, which no child waits for. */
  private giveUpIfDelayed(): AnyEffect {
    const { ended, fanOut } = this
    const { isReleased, stop } = this.host.owned
    this.isCheckScheduled = false
    if (fanOut.activeCount === 0 || isReleased || stop.reason === "terminated" || !this.goesOnWithoutBranches)
      return Effect.void
    this.ended = new Map()
    // The journal has the deadline of `within`, and a child that finishes all the same must not be recorded as undone.
    if (!fanOut.tally.timeIsUp) return this.work.giveUpChildren(ended)
    const calls = [...ended.keys()].filter(({ kind }) => kind.callsChild)
    return Effect.forEach(calls, (branch) => this.cancel(branch), { concurrency: "unbounded", discard: true })
  }

  private get goesOnWithoutBranches(): boolean {
    const { decision, tally, visit } = this.fanOut
    if (decision === "fail") return isCaughtBy(visit.node.policies, Cause.squash(tally.rule.failure(tally)))
    return decision === "proceed" || (decision === "parentInterrupted" && isAbandoned(visit.frame))
  }

  /** Cancels the child of a branch that `within` has cut off. Succeeds with its outcome if it finishes all the same. */
  lateOutcomeOf(branch: Branch): AnyEffect {
    const address = this.host.waits.addressOf({ branch: branch.named, blocksOtherWork: true })
    return this.workflowOf(branch).lateOutcome(this.childIdOf(branch), { address, cancels: true })
  }

  private cancel(branch: Branch): AnyEffect {
    return this.workflowOf(branch).cancel(this.childIdOf(branch))
  }

  private workflowOf({ named }: Branch): ChildWorkflow {
    const { node, runtime: run } = this.fanOut.visit
    return childWorkflowsOf(run.machine.specs.get(node.name)!.work, named.name)[0]!
  }

  private childIdOf({ named }: Branch): string {
    const { frame, runtime: run } = this.fanOut.visit
    return run.keys.childId(run.keys.generationForCall(named, frame))
  }
}
