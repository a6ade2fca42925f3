/**
 * Records in a parent run's store which children of its current step have reached a `final` exit. Such a call loses its
 * row, but a parent that is loaded after a deadline must still know that the child had ended in time.
 */
import type { LoadedRun } from "../journal/Journal.ts"
import { finalChildEntryName } from "../journal/storedNames.ts"

const prefix = finalChildEntryName("")

/**
 * Returns the store changes that mark child `id`. They also remove that mark from the children
 * in `replaced`. `run` is the parent run's key.
 */
export const writeFinalCall = (
  run: number,
  id: string,
  replaced: ReadonlyArray<string>
): ReadonlyArray<readonly [name: string, value: string | null]> => [
  ...replaced.map((id) => [finalChildEntryName(id), null] as const),
  [finalChildEntryName(id), String(run)]
]

/**
 * Returns the ids of the run's marked children. Ignores records that a fork has copied from another
 * run.
 */
export const readFinalCalls = ({ cells, key }: LoadedRun): ReadonlyArray<string> =>
  Object.keys(cells)
    .filter((name) => name.startsWith(prefix) && cells[name] === String(key))
    .map((name) => name.slice(prefix.length))
