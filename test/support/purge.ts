import { Effect } from "effect"
import type { EndedStatus } from "../../src/core/base/status.ts"
import type { Journal } from "../../src/durable/journal/Journal.ts"
import { purgeExpired } from "../../src/durable/worker/maintenance/purgeExpired.ts"

/** Deletes one batch of expired runs as retention does, and returns how many were deleted. */
export const purgeBatch = (
  journal: Journal,
  workflow: string,
  status: EndedStatus,
  endedBefore: number,
  limit: number,
  withParent = true
) => Effect.map(purgeExpired(journal, { workflow, status, endedBefore, withParent }, limit), ({ length }) => length)
