/** Decides where a run begins: at the start state, or at the entry state named by the `from` option. */
import { WorkflowDefinitionError } from "../base/Errors.ts"
import type { Graph } from "../graph/Graph.ts"

export interface FromOption {
  readonly from?: Readonly<Record<string, unknown>> | undefined
}

/**
 * Returns the run's first state and its payload. Throws a `WorkflowDefinitionError` unless `from` is omitted or names
 * exactly one entry state.
 */
export const startingPoint = (
  { entries, name: workflow, start }: Graph,
  input: unknown,
  { from }: FromOption = {}
): readonly [state: string, payload: unknown] => {
  if (from === undefined) return [start, input]
  const [point, ...others] = Object.entries(from)
  if (point !== undefined && others.length === 0 && entries.includes(point[0])) return point
  const validEntries = `its entries are ${entries.map((entry) => `'${entry}'`).join(", ")}`
  const problem =
    point === undefined || others.length > 0
      ? `\`from\` must name one entry of a run: ${validEntries}`
      : `a run cannot be entered at '${point[0]}': ${validEntries}`
  throw new WorkflowDefinitionError({ workflow, problems: [problem] })
}
