/** Records that belong to a visit: the numbers of its parts, and their values by kind. `encoding/` has those with values of the program. */
import type { LoadedRun, Over, Part, PartKey } from "../journal/Journal.ts"

/**
 * First numbers of the parts that are added to a past visit. Its own parts count from 0, and their numbers are in keys. Parts never change,
 * so each later kind has its own range. A rollback undoes the highest number first.
 */
export const partNumbers = {
  /** Value of a branch whose step has become final. */
  finalValue: -(2 ** 31),
  /** Step for a stored branch whose compensation a deploy has added. */
  addedBranch: 1_000_000_000,
  /** Step for a child that an operator has retried. */
  retriedChild: 1_800_000_000,
  /** Step for work without a stored result whose compensation a deploy has added. */
  addedWork: 1_900_000_000,
  /** Step for a transition whose compensation a deploy has added. */
  addedTarget: 2_000_000_000
} as const

/** Returns the number of the part `called` from that of its call: -1 for 0, -2 for 1. So it takes no number that a key needs. */
export const numberOfCalled = (call: number): number => -1 - call

/** Whether a stored branch has a number from `finalValue` on. */
export const isFinalValue = ({ n }: PartKey): boolean => n < 0

/** Returns the workflow that a part of the kind `run` has called. The name of the part is the id of the child. */
export const workflowOf = ({ value }: Pick<Part, "value">): string => JSON.parse(value)

export const overIn = ({ value }: Part): Over => JSON.parse(value)

/** Returns the values of the parts `over` among some parts, by the number of their visit. */
export const oversIn = (parts: ReadonlyArray<Part> = []): ReadonlyMap<number, Over> =>
  new Map(parts.filter(({ kind }) => kind === "over").map((part) => [part.seq, overIn(part)]))

/** Returns the value of the part `over` of the present visit. */
export const overOf = ({ parts }: LoadedRun): Over | undefined => {
  const over = parts.find(({ kind }) => kind === "over")
  return over && overIn(over)
}

/** Returns the parts of the present visit that the run has begun to undo, and has not undone. */
export const undoingParts = (run: LoadedRun): ReadonlyArray<Part> => {
  const numbers = new Set(overOf(run)?.parts)
  return run.parts.filter(({ n, undo }) => undo && numbers.has(n))
}

/** Parts for functions whose Promises had not settled at a stop or a termination. They are unfinished work that only a person can undo. */
export interface Unsettled {
  readonly workKey: string
  readonly isCatch: boolean
}

const unsettledPrefix = '!{"unsettled":'

export const writeUnsettled = (work: Unsettled): string => `${unsettledPrefix}${JSON.stringify(work)}}`

export const readUnsettled = ({ kind, value }: Pick<Part, "kind" | "value">): Unsettled | undefined =>
  kind === "unfinished" && value.startsWith(unsettledPrefix)
    ? JSON.parse(value.slice(unsettledPrefix.length, -1))
    : undefined

export const describeUnsettled = (state: string, { workKey }: Unsettled): string =>
  `Check the work '${workKey}', undo by hand what is left, and call \`resolve\`. The run was stopped before the Promise of state '${state}' settled, and no repetition has succeeded`

/** A value as JSON. All that is not a text, a finite number, a boolean or `null` is a pair of its kind and its content. */
export type Data =
  | string
  | number
  | boolean
  | null
  | readonly ["undefined" | "lost"]
  | readonly ["number" | "bigint" | "Date" | "Utc" | "bytes" | "Buffer", string]
  | readonly ["list" | "Set", ReadonlyArray<Data>]
  | readonly ["Map", ReadonlyArray<readonly [Data, Data]>]
  | readonly ["object" | "instance", Readonly<Record<string, Data>>]

export interface StoredData {
  readonly data: Data
  /** Whether reading gives all of the value back. Of the instance of a class, it gives only the fields. */
  readonly isWhole: boolean
}
