/** The entries of a `KeyLog`. */

type Rows = ReadonlyArray<unknown>

/** A `set` is derived if its function had read the key, so that the new value may be based on the old one. */
export type Operation =
  | { readonly kind: "set" | "derivedSet"; readonly operand: unknown }
  | { readonly kind: "update"; readonly operand: (value: unknown) => unknown }
  | { readonly kind: "append"; readonly operand: Rows }

/** Times are ticks of the log's own clock. `writtenAt` is zero until the journal has the change. */
export type Change = Operation & { readonly use: Use; at: number; writtenAt: number }

/** The changes that one call of a function has made to one key. */
export interface Use {
  changes: Array<Change> | undefined
  /** Whether the changes are in the log, and may still be taken back. */
  isOpen: boolean
  /** Whether a restart will not make these changes again, although the journal does not have them yet. */
  isDue: boolean
  /** Whether the changes belong to a stored result, which nothing repeats after a restart. */
  isStored: boolean
  /** The name of the branch, if the changes were written with its failure. Otherwise this is empty. */
  work: string
  /** The value before the first change, from which taking back starts. */
  before: unknown
}

/** Marks a value of a use that it does not need. */
export const unset: unique symbol = Symbol("unset")

export const isSet = ({ kind }: Operation): boolean => kind === "set" || kind === "derivedSet"

export const isWritten = ({ writtenAt }: Change): boolean => writtenAt > 0

export const isRevocable = ({ use }: Change): boolean => use.isOpen && !use.isStored

/** The cast is sound because `kind` and `operand` come from the same operation. */
export const makeChange = (use: Use, { kind, operand }: Operation, at: number): Change =>
  ({ kind, operand, use, at, writtenAt: 0 }) as Change

export const addChange = (use: Use, change: Change): void => {
  if (use.changes === undefined) use.changes = [change]
  else use.changes.push(change)
}
