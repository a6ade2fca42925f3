/**
 * Builds the status of every blocked run, whether it is blocked when it is claimed (`RunIntake.block`), while it is
 * executing (`RunEnd.block`), or at its deadline (`TimeoutBlocks`). The kind of block decides what is stored for the operator, and whether the run times out.
 */
import type { RunStatus } from "../../../core/base/status.ts"
import type { Graph } from "../../../core/graph/Graph.ts"
import { type CheckpointData, parseCheckpoint, type Undecided } from "../../journal/checkpointData.ts"
import type { LoadedRun, StatusRecord } from "../../journal/Journal.ts"
import { pendingDecisionOf } from "../../journal/runStatus.ts"
import { limitsOf } from "../../journal/tagLimits.ts"
import { earlierOf, wakeTimeWhileBlocked } from "./deadlines.ts"

/**
 * A reason not to start a claimed run: the code cannot read it, it keeps killing its process, or an operator must decide
 * about its unfinished work.
 */
export interface BlockAtClaim {
  readonly kind: "unreadable" | "poison" | "decision"
  readonly reason: string
}

/** An uncaught failure, or a call of `StopController.block`. */
export type BlockInState = { readonly reason: string; readonly undecided: Undecided } & (
  | { readonly kind: "failure" }
  | { readonly kind: "stopped"; readonly lastStatus: RunStatus }
)

/** The run's timeout has expired, but must not roll it back. See `TimeoutBlocks.ts`. */
interface BlockAtTimeout {
  readonly kind: "timeout"
  readonly reason: string
  /** Set if the run is a child whose parent decides whether it rolls back. See `timedOutChildren.ts`. */
  readonly failsCall: true | undefined
}

type Block = BlockAtClaim | BlockInState | BlockAtTimeout

/** `resumeStatus` holds the time of the block, and the checkpoint from which the run continues once it is unblocked. */
export const blockedStatus = (graph: Graph, run: LoadedRun, resumeStatus: StatusRecord, block: Block): StatusRecord => {
  const { undecided, wakeAt } = consequencesOf(graph, run, block)
  const hasTimedOut = block.kind === "timeout" || undefined
  const failsCall = block.kind === "timeout" ? block.failsCall : undefined
  const notes =
    undecided === undefined
      ? resumeStatus.notes
      : JSON.stringify({
          ...parseCheckpoint(resumeStatus.notes),
          failsCall,
          hasTimedOut,
          undecided
        } satisfies CheckpointData)
  return { ...resumeStatus, status: "blocked", wakeAt, notes, reason: block.reason }
}

/**
 * Continues a log line about a block. A blocked run keeps its tag's slot, so a few of them can stop a whole queue, and
 * nothing else would say why.
 */
export const describeKeptSlot = ({ tags }: Graph, { isFirst }: LoadedRun): string => {
  const limits = limitsOf(tags)
  if (!isFirst || limits?.concurrency === undefined) return ""
  const names = limits.tags.map((name) => `'${name}'`).join(", ")
  return `. The run keeps its slot of the \`concurrency\` of ${limits.tags.length === 1 ? "tag" : "tags"} ${names}, so other runs may have to wait until it ends`
}

const consequencesOf = (
  graph: Graph,
  run: LoadedRun,
  block: Block
): { readonly undecided: Undecided | undefined; readonly wakeAt: number | undefined } => {
  switch (block.kind) {
    case "unreadable":
      // Code that cannot read a run cannot roll it back either. The run times out once a deploy has unblocked it.
      return { undecided: undefined, wakeAt: undefined }
    case "poison":
      return { undecided: undefined, wakeAt: wakeTimeWhileBlocked(graph, run) }
    case "decision":
      return { undecided: { isOwed: true }, wakeAt: wakeTimeWhileBlocked(graph, run) }
    case "stopped":
      return {
        undecided: block.undecided,
        wakeAt: block.lastStatus === "running" ? wakeTimeWhileBlocked(graph, run) : undefined
      }
    case "timeout":
      return { undecided: pendingDecisionOf(run) ?? { isOwed: true }, wakeAt: block.failsCall && run.deadline }
    case "failure":
      return { undecided: block.undecided, wakeAt: earlierOf(run.deadline, block.undecided.stateDeadline ?? undefined) }
  }
}
