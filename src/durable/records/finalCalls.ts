/** Entries in the store of a run for its callees that have final steps. */
import type { LoadedRun } from "../journal/Journal.ts"
import { finalCallCell } from "../journal/storedNames.ts"

const prefix = finalCallCell("")

/** Returns the changes of the store that add a callee of the run with the key `run`, and remove others. */
export const writeFinalCall = (
  run: number,
  id: string,
  replaced: ReadonlyArray<string>
): ReadonlyArray<readonly [name: string, value: string | null]> => [
  ...replaced.map((id) => [finalCallCell(id), null] as const),
  [finalCallCell(id), String(run)]
]

/** Reads the ids of the callees. A fork has the entries of another run. */
export const readFinalCalls = ({ cells, key }: LoadedRun): ReadonlyArray<string> =>
  Object.keys(cells)
    .filter((name) => name.startsWith(prefix) && cells[name] === String(key))
    .map((name) => name.slice(prefix.length))
