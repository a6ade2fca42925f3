/** Entry that says how a run has left a visit, unless the work of its state has chosen the transition under the key of the visit. */
import type { LoadedRun } from "../journal/Journal.ts"
import { leftCell } from "../journal/names.ts"

/** `aside`: a catch has chosen the transition, or a handler with a key of its own. `moved`: an operator or a migration has. */
export type Left = "aside" | "moved"

/** `to` is the first visit whose work an operator may have ordered again. */
export const writeLeft = (run: number, seq: number, how: Left, to?: number): Readonly<Record<string, string>> => ({
  [leftCell]: JSON.stringify([run, seq, how, ...(to === undefined ? [] : [to])])
})

/** Reads the entry from the store at the start of the next visit. It may be that of an earlier visit, or in a fork of another run. */
export const readLeft = (
  run: number,
  seq: number,
  cells: LoadedRun["cells"]
): { readonly how?: Left | undefined; readonly to?: number | undefined } => {
  const [ofRun, ofVisit, how, to]: readonly [number?, number?, Left?, number?] = JSON.parse(cells[leftCell] ?? "[]")
  return ofRun === run && ofVisit === seq ? { how, to } : {}
}
