import { redactedPlaceholder } from "../../base/secrets.ts"
import { findRepeatingAncestor } from "../visit/repeatingAncestor.ts"
import type { Run } from "../visit/Visit.ts"

/** An item without a `name` is named by its content, which a log line about a durable run must not contain. */
export const loggedBranchName = (run: Run, name: string, state: string, index?: number): string => {
  const work = findRepeatingAncestor(run).journal && run.machine.specs.get(state)?.work
  return work?._tag === "forEach" && work.name === undefined ? String(index ?? redactedPlaceholder) : name
}
