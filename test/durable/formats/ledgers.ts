/**
 * A ledger lists how an earlier release continued its own runs, in the form that `continuedBy` returns. It is never
 * edited, so a test names each run that today's release deliberately continues otherwise.
 */
import { readFileSync } from "node:fs"
import { join } from "node:path"

/** A run's end, followed by its requests. */
type Entry = readonly [end: string, ...requests: ReadonlyArray<string>]

export type Difference = (recorded: Entry) => Entry

/** The earlier release had not begun this rollback, so each undo gets the usual key of `.undo`. */
export const withKeysOfUndo: Difference = ([end, ...requests]) => [
  end,
  ...requests.map((request) => request.replace(/\S+\/undo\/\d+ (.+ of (\S+))$/, "$2/refund $1")).sort()
]

/** The run makes no request, and stands where `status` says, as in `failed at Ship`. */
export const staying =
  (status: string): Difference =>
  ([end]) => [`${end.split(":")[0]}: ${status} null`]

export const readLedger = (file: string, differences: Readonly<Record<string, Difference>>): ReadonlyArray<string> =>
  readFileSync(join(import.meta.dirname, file), "utf8")
    .trimEnd()
    .split(/\n(?=\S)/)
    .flatMap((text) => {
      const [end, ...requests] = text.split("\n")
      const recorded: Entry = [end!, ...requests]
      return differences[end!.split(":")[0]!]?.(recorded) ?? recorded
    })
