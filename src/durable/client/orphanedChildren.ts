/**
 * Ends callees of states that were removed, or that call another workflow now. The present definition does not know the workflow of these
 * callees.
 */
import type { Journal } from "../journal/Journal.ts"
import type { ChildControlLookup } from "../versions/completedParts.ts"
import { orderChild } from "./childCommands.ts"
import { terminateChild, undoChild } from "./childRuns.ts"
import { foreignClient } from "./foreignClient.ts"

/** Returns the functions that end callees of `caller` in another workflow. The owners of the callees execute that. */
export const firstDeadlineIn =
  (journal: Journal, caller: string): ChildControlLookup =>
  (workflow) => {
    const client = foreignClient(journal, workflow, caller)
    return {
      undo: (...given) => undoChild(client, ...given),
      order: (...given) => orderChild(client, ...given),
      terminate: (id) => terminateChild(client, id)
    }
  }
