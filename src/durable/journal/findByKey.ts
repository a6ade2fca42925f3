/** Reads a run whose workflow and id are unknown, such as a child's parent. */
import { Effect } from "effect"
import type { Journal } from "./Journal.ts"

/** Long lists in the run's store may be left out. */
export const findByKey = (journal: Journal, key: number): ReturnType<Journal["find"]> =>
  Effect.map(journal.list({}, key + 1, 1, true), ([run]) => (run?.key === key ? run : undefined))
