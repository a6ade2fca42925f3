/** Where today's engine deliberately finishes a stored run otherwise than 0.12.0 would have. */
import type { Story } from "./play.ts"

type Difference = (recorded: Story[string]) => Story[string]

/** 0.12.0 had not begun this rollback, so it has sent no refund, and each undo gets the usual key of `.undo`. */
const withKeysOfUndo: Difference = ({ requests, runs }) => ({
  requests: requests.map((request) => request.replace(/: \S+ of (\S+)$/, ": $1/refund of $1")),
  runs
})

/** Children that were in memory are now runs of their own. Their ids are the old key prefixes. */
const withChildRuns =
  (...ids: ReadonlyArray<string>): Difference =>
  ({ requests, runs }) => ({ requests, runs: [...runs, ...ids.map((id) => `${id} is done in Done`)] })

export const differences: Record<string, Difference | undefined> = {
  "MemoryParent-duringPayment": withChildRuns("~/0/1"),
  "MemoryParent-afterPayment": withChildRuns("~/0/1"),
  "MemoryGrandparent-afterPayment": withChildRuns("~/0/1", "~/0/1/0/1"),
  // The second call has paid under `~/0/1/1.2`, a key that no durable child would send again.
  "MemoryRepeater-running": () => ({ requests: [], runs: ["~ is blocked in Work"] }),
  // The rollback had not begun, so the cancellation waits for the final work, which keeps its keys.
  "Final-cancelled": () => ({ requests: ["notify: ~/2", "ship: ~/1"], runs: ["~ is cancelled in Confirm"] }),
  "Branches-cancelled": withKeysOfUndo,
  "Branches-finished": withKeysOfUndo,
  "OnFailure-cancelled": withKeysOfUndo,
  "Order-cancelledLater": withKeysOfUndo,
  "Order-retriedAndCancelled": withKeysOfUndo,
  "Order-unfinished": withKeysOfUndo,
  "PlainBranches-finished": withKeysOfUndo,
  "PlainItems-finished": withKeysOfUndo,
  "Receipt-finished": withKeysOfUndo,
  "SkippedRollback-failed": withKeysOfUndo,
  // These rollbacks had begun, but 0.12.0 stored a branch's `.compensate` with `unfinished` exactly like an `.undo`. Its
  // manual told such a compensation to send `${run.workKey}/refund`, which is the key of `.undo`.
  "Branches-failing": withKeysOfUndo,
  "Branches-rollingBack": withKeysOfUndo,
  // A migration's `undo` gets a numbered key, so the manual tells it to send the key of `.undo` itself.
  "UndoneCall-finished": ({ requests, runs }) => ({
    requests: requests.map((request) => request.replace("~/0/refund", "~/0/undo/2")),
    runs
  })
}
