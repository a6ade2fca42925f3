/**
 * Lets a parent end child runs that its current definition no longer knows about, because a deploy has removed the
 * calling state or made it call a different workflow.
 */
import type { Journal } from "../journal/Journal.ts"
import type { ChildControlLookup } from "../versions/completedParts.ts"
import { cancelChild, terminateChild, undoChild } from "./childRuns.ts"
import { foreignClient } from "./foreignClient.ts"

/**
 * Returns functions that undo, cancel or terminate a child of `parent`, given only the child's workflow name. They write
 * to the journal, and the child's own worker does the work.
 */
export const makeOrphanControls =
  (journal: Journal, parent: string): ChildControlLookup =>
  (workflow) => {
    const client = foreignClient(journal, workflow, parent)
    return {
      undo: (...args) => undoChild(client, ...args),
      cancel: (id) => cancelChild(client, id),
      terminate: (id) => terminateChild(client, id)
    }
  }
