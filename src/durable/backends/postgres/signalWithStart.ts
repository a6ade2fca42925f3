/** Encodes the columns that PostgreSQL stores for a signal that can start a run. */
import { createHash } from "node:crypto"
import { InvalidOptions } from "../../../core/base/Errors.ts"
import type { NewRun } from "../../journal/Journal.ts"
import { assertStorable, indexedStringsOf, lengthProblems } from "./quoting.ts"
import { fromNewRun } from "./rows.ts"

/**
 * Serializes the run for the `start` column. It is validated now, because by the time the run is created, the sender
 * may no longer be there to see an error.
 */
export const storedStart = (run: NewRun): string => {
  const indexedStrings = indexedStringsOf(run)
  assertStorable("a run", indexedStrings)
  const problems = lengthProblems(indexedStrings, run.queue)
  if (problems.length > 0) throw new InvalidOptions({ of: "a run", problems })
  return JSON.stringify(fromNewRun(run, false))
}

/**
 * Converts an `address` as SQLite stores it into PostgreSQL's hashed form. `addressSql` computes the same hash on the
 * server.
 */
export const storedAddress = (address: string): string => createHash("sha256").update(address).digest("base64")
