/** The entry in which a run shows the overdue function that it waits for. */
import { isEncoded } from "../journal/encodedJournal.ts"
import type { Change, LoadedRun } from "../journal/Journal.ts"
import { overdueCell } from "../journal/names.ts"

/** Returns the change that stores what a visit waits for. Without `what`, it removes the entry. */
export const writeOverdue = (run: number, seq: number, what: string | undefined): Change => ({
  run,
  seq,
  cells: { [overdueCell]: what === undefined ? null : JSON.stringify([run, seq, what]) }
})

/** Returns what the present visit of a run waits for. A fork or a retry may have copied the entry of another visit. */
export const readOverdue = ({ cells, key, visit }: LoadedRun): string | undefined => {
  const text = cells[overdueCell]
  if (text === undefined || isEncoded(text)) return undefined
  const [run, seq, what]: readonly [number, number, string] = JSON.parse(text)
  return run === key && seq === visit.seq ? what : undefined
}
