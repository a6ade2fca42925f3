import { type Cell, cellsIn, isPossible, nameOf, pairwise, shuffled } from "../cells.ts"
import { check } from "../check.ts"
import { playStory } from "./playStory.ts"
import { Recording } from "./Recording.ts"
import { stories } from "./stories.ts"
import { cells, type Named, traced } from "./trace.ts"

/** Returns new executions to record, for the scenarios and matrix values that trace.tsv does not cover yet. */
export const missingPlays = async (lines: ReadonlyArray<Named>): Promise<ReadonlyArray<Named>> => {
  const plays: Array<Named> = []
  for (const journal of traced) {
    const played = lines.flatMap(({ name }) => cells.get(name) ?? []).filter((cell) => cell.journal === journal)
    const values = new Set(played.flatMap((cell) => Object.values(cell)))
    const isNew = (cell: Cell) => Object.values(cell).some((value) => !values.has(value))
    const possible = cellsIn(journal).filter(isPossible)
    const sample =
      journal === "calls" ? shuffled(possible, "1").slice(0, played.length === 0 ? 60 : 0) : pairwise(possible, "1")
    for (const cell of sample.filter(isNew))
      await check(journal, [cell], {
        ...{ moments: 2, seed: "1" },
        onPlay: (_, moment = "") => plays.push({ name: nameOf(cell), moment })
      })
  }
  for (const [name, story] of Object.entries(stories)) {
    if (lines.some((line) => line.name === name)) continue
    const { moments } = await playStory(story, new Recording())
    for (const moment of ["", ...moments]) if (!moment.startsWith("before write")) plays.push({ name, moment })
  }
  return plays
}
