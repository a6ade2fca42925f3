/** The part `over` of the present visit of a stored run. */
import type { LoadedRun, Over, Part } from "../journal/Journal.ts"

export const overOf = ({ parts }: LoadedRun): Over | undefined => {
  const over = parts.find(({ kind }) => kind === "over")
  return over && JSON.parse(over.value)
}

/** Returns the parts of the present visit that the run has begun to undo, and has not undone. */
export const undoingParts = (run: LoadedRun): ReadonlyArray<Part> => {
  const numbers = new Set(overOf(run)?.parts)
  return run.parts.filter(({ n, undo }) => undo && numbers.has(n))
}
