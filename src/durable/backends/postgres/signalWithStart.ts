/** Signals with a `start`, as the server stores them. */
import { createHash } from "node:crypto"
import { InvalidOptions } from "../../../core/base/Errors.ts"
import type { NewRun } from "../../journal/Journal.ts"
import { checkTexts, lengthProblems, textsOf } from "./quoting.ts"
import { fromNewRun } from "./rows.ts"

/** Returns the column `start`. Throws for a run that the server might refuse: when it is created, its sender may have left. */
export const storedStart = (run: NewRun): string => {
  const texts = textsOf(run)
  checkTexts("a run", texts)
  const problems = lengthProblems(texts, run.queue)
  if (problems.length > 0) throw new InvalidOptions({ of: "a run", problems })
  return JSON.stringify(fromNewRun(run, false))
}

/** Returns the column `address` from that of SQLite. The server computes the same by `addressOf`. */
export const storedAddress = (address: string): string => createHash("sha256").update(address).digest("base64")
