/** Parts for functions whose Promises had not settled at a stop or a termination. They are unfinished work that only a person can undo. */
import type { Part } from "../journal/Journal.ts"

export interface Unsettled {
  readonly workKey: string
  readonly isCatch: boolean
}

const prefix = '!{"unsettled":'

export const writeUnsettled = (work: Unsettled): string => `${prefix}${JSON.stringify(work)}}`

export const readUnsettled = ({ kind, value }: Pick<Part, "kind" | "value">): Unsettled | undefined =>
  kind === "unfinished" && value.startsWith(prefix) ? JSON.parse(value.slice(prefix.length, -1)) : undefined

export const describeUnsettled = (state: string, { workKey }: Unsettled): string =>
  `Check the work '${workKey}', undo by hand what is left, and call \`resolve\`. The run was stopped before the Promise of state '${state}' settled, and no repetition has succeeded`
