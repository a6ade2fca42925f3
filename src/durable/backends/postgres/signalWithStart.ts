/** Encodes the columns that PostgreSQL stores for a signal that can start a run. */
import { createHash } from "node:crypto"
import { InvalidOptions } from "../../../core/base/Errors.ts"
import type { NewRun } from "../../journal/Journal.ts"
import { indexedStringsOf, lengthProblems } from "../../journal/keyLengths.ts"
import { assertStorable } from "./quoting.ts"
import { fromNewRun } from "./rows.ts"

/**
 * Serializes the run that a signal may start later, for the `start` column. The run is validated now, because by the
 * time it is created, the signal's sender may no longer be there to see an error.
 */
export const storedStart = (run: NewRun): string => {
  const indexedStrings = indexedStringsOf(run)
  assertStorable("a run", indexedStrings)
  const problems = lengthProblems(indexedStrings, run.queue)
  if (problems.length > 0) throw new InvalidOptions({ of: "a run", problems })
  return JSON.stringify(fromNewRun(run, false))
}

/**
 * Converts a signal's deduplication key (`address`) from the plain form that SQLite stores to the hash that PostgreSQL
 * stores. `addressSql` computes the same hash in SQL.
 */
export const storedAddress = (address: string): string => createHash("sha256").update(address).digest("base64")
