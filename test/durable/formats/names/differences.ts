/** Where today's engine deliberately continues a stored run otherwise than its ledger says. */
import { type Difference, staying, withKeysOfUndo } from "../ledgers.ts"

const replacing =
  (before: string, after: string): Difference =>
  ([end, ...requests]) => [end, ...requests.map((request) => request.replace(before, after))]

/** The run blocks before it repeats any work. The test cancels it, which must undo all that the ledger undoes. */
const onlyUndone: Difference = ([end, ...requests]) =>
  withKeysOfUndo([end.replace("failed", "cancelled"), ...requests.filter((request) => request.includes("/undo/"))])

/** A catch now has a `workKey`. It keeps the key that an earlier release gave it before the retry. */
const withWorkKey = replacing("catch again", "catch again of ~/15")

export const differences: Readonly<Record<string, Difference>> = {
  // These children had passed a wait in memory. A durable child starts again, and could leave that wait another way.
  // `p-Settled` keeps the settlement, which a final state followed, but its later payment is refunded.
  "p-Settled": onlyUndone,
  "p-Steps": onlyUndone,
  "p-cancelled": withKeysOfUndo,
  "w-Stayed": withKeysOfUndo,
  "r-rewound": replacing("~/17 catch again", "~/17/catch catch again of ~/17"),
  // The ledger retries these runs, which have ended.
  "r-failed": staying("failed at Ship"),
  "t-signal": staying("failed at Ship"),
  // These calls were about to replace a child that had failed, which now needs an operator. The test cancels them.
  "p-Branch": staying("cancelled at Branch"),
  "p-Continued": staying("cancelled at Continued"),
  // These children had failed in memory, so a durable child would send their requests under other keys. That blocks
  // their parents. The test cancels the first, whose steps were already undone, and skips the call of the second.
  "p-Repeated": staying("cancelled at Repeated"),
  "r-early": ([end, ...requests]) => withWorkKey([end, ...requests.filter((request) => !request.includes("order"))])
}

/**
 * These undos had begun, but format 7 stores a branch's `.compensate` with `unfinished` exactly like an `.undo`. The
 * manual told such a compensation to send `${run.workKey}/refund`, which is the key of `.undo`.
 */
export const branchDifferences: Readonly<Record<string, Difference>> = {
  "s-BranchGuard": withKeysOfUndo,
  "s-Late": withKeysOfUndo,
  "s-Loser": withKeysOfUndo
}
