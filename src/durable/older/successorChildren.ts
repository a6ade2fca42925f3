/**
 * Releases up to 0.12.0 replaced a child that had failed with a successor of another id, which inherited its keys. A call
 * now has one child, so a call that such a release began takes the newest child that it has had.
 */
import { Function } from "effect"
import {
  formatChildId,
  type Generations,
  parseCallingGeneration,
  type WorkId,
  withNumber
} from "../../core/engine/names/idempotencyKeys.ts"
import { isDurableChildCall } from "../encoding/childSteps.ts"
import type { LoadedRun } from "../journal/Journal.ts"
import { undoingParts } from "../records/parts.ts"

/** The newest child of each branch that still has its row. Memoized, because a forEach asks once for each item. */
const newestCalls = Function.memoize((run: LoadedRun) => {
  const undoing = new Set(undoingParts(run))
  const calls = run.parts.filter((part) => isDurableChildCall(part) && !undoing.has(part)).sort((a, b) => a.n - b.n)
  return new Map(calls.map(({ name }) => [parseCallingGeneration(name).branch?.name, name]))
})

/**
 * Yields the ids that the child of a call in the run's stored step may have, newest first. `id` is the one for the
 * call's current `generation`.
 */
export function* successorIds(
  run: LoadedRun,
  generations: Generations,
  { generation, id }: { readonly generation: WorkId; readonly id: string },
  isReplaced: (id: string) => boolean
): Generator<string> {
  const stored = newestCalls(run).get(generation.branch?.name)
  if (stored !== undefined && !isReplaced(stored)) {
    // A successor's row was written before the failure that had led to it.
    if (parseCallingGeneration(stored).number <= generation.number) yield id
    yield stored
  }
  yield id
  const oldest = generations.keyGeneration(generation).number
  for (let number = generation.number - 1; number >= oldest; number--)
    yield formatChildId(run.origin ?? run.id, run.visit.seq, withNumber(generation, number))
}
