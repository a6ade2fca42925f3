/** Adds tags to runs that already exist. */
import { Effect } from "effect"
import type { Journal } from "../../journal/Journal.ts"
import { isTooLong, runQuery } from "./connection.ts"
import { isUntranslatable } from "./encodings.ts"
import type { OpenJournal } from "./OpenJournal.ts"

/** Skips a run whose tags PostgreSQL cannot store or index, because it would keep every worker from starting. */
export const makeAddTags = ({ client, statements }: OpenJournal): Journal["addTags"] => {
  const addTags: Journal["addTags"] = (runs) =>
    Effect.catchDefect(Effect.asVoid(runQuery(client, statements.addTags, JSON.stringify(runs))), (defect) => {
      if (!isTooLong(defect) && !isUntranslatable(defect)) return Effect.die(defect)
      return runs.length === 1 ? Effect.void : Effect.forEach(runs, (run) => addTags([run]), { discard: true })
    })
  return addTags
}
