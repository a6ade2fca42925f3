/**
 * Says why a join interrupts its branches. An interruption carries no reason, so whatever interrupts a state's work
 * first leaves a mark on the frame or on the run.
 */
import type { InterruptReason } from "../../types/Event.ts"
import type { Visit } from "../visit/Visit.ts"
import type { StopReason } from "./joinTally.ts"

export const reasonForStop = (stop: StopReason, visit: Visit): InterruptReason =>
  stop === "parentInterrupted" ? whyWorkIsInterrupted(visit) : ownReasons[stop]

const ownReasons = { timedOut: "timedOut", sourceFailed: "failed", branchDied: "failed", parked: "suspended" } as const

const whyWorkIsInterrupted = ({ frame, runtime: run }: Visit): InterruptReason => {
  for (let current = frame; current !== undefined; current = current.outer) {
    if (current.joinDecision?.hasExpired) return "timedOut"
    if (current.isSuperseded) return "superseded"
  }
  if (run.extrasIfAny?.hasTimedOut) return "timedOut"
  return run.journal?.stop.isSuspended ? "suspended" : "cancelled"
}
