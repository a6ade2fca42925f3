/** Starting point of a run: the start state, or the entry that the option `from` names. */
import { WorkflowDefinitionError } from "../base/Errors.ts"
import type { Graph } from "../graph/Graph.ts"

/** Option `from` of a run of any definition. */
export interface From {
  readonly from?: Readonly<Record<string, unknown>> | undefined
}

/** Returns the state at which a run starts, and its payload. Throws a `WorkflowDefinitionError` if `from` does not name one entry. */
export const startingPoint = (
  { entries, name: workflow, start }: Graph,
  input: unknown,
  { from }: From = {}
): readonly [state: string, payload: unknown] => {
  if (from === undefined) return [start, input]
  const [point, ...others] = Object.entries(from)
  if (point !== undefined && others.length === 0 && entries.includes(point[0])) return point
  const known = `its entries are ${entries.map((entry) => `'${entry}'`).join(", ")}`
  const problem =
    point === undefined || others.length > 0
      ? `\`from\` must name one entry of a run: ${known}`
      : `a run cannot be entered at '${point[0]}': ${known}`
  throw new WorkflowDefinitionError({ workflow, problems: [problem] })
}
