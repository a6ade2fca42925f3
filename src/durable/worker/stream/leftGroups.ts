/** Groups that earlier owners of a run have neither kept nor discarded. */
import { Effect } from "effect"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import { endText, entriesIn, openIn, writeBatch } from "../../encoding/batches.ts"
import { isDone } from "../../encoding/keptItems.ts"
import { isEncoded } from "../../journal/encodedJournal.ts"
import type { Batch, Journal, LoadedRun, Part, StreamEnd } from "../../journal/Journal.ts"

export interface LeftGroup {
  readonly id: number
  /** Stored value of its branch. Without one, the function is called again. */
  readonly part: Part | undefined
}

/** Number of batches that are read at once. */
const page = 32

/** Reads the groups, the oldest first. */
export const leftGroups = (
  journal: Journal,
  { key, parts, stream, visit }: LoadedRun
): Effect.Effect<ReadonlyArray<LeftGroup>, JournalUnavailable> =>
  Effect.gen(function* () {
    let [first] = openIn(stream)
    if (stream === undefined || journal.batches === undefined) return []
    const open = new Set<number>()
    const links = new Map<number, number>()
    const addLinks = (end: StreamEnd): void => {
      const [, ...added] = openIn(end)
      if (end.seq === visit.seq) for (const [group, part] of added) links.set(group, part)
    }
    while (first !== undefined && first < stream.next) {
      const batches: ReadonlyArray<Batch> = (yield* journal.batches(key, first, 0, page)).batches
      for (const batch of batches) {
        addLinks(batch)
        // No reader with this codec gets past such a batch, either.
        if (isEncoded(batch.entries)) continue
        for (const [group, event] of entriesIn(batch))
          if (typeof event === "string") open.add(group)
          else open.delete(group)
      }
      first = batches.at(-1)?.next
    }
    addLinks(stream)
    const values = new Map<number | undefined, Part>(parts.filter(isDone).map((part) => [part.n, part]))
    return Array.from(open, (id) => ({ id, part: values.get(links.get(id)) }))
  })

/** Returns the batch that discards them, for a run that ends without being executed; `undefined` if there are none. */
export const discardingLeft = (
  journal: Journal,
  run: LoadedRun
): Effect.Effect<Batch | undefined, JournalUnavailable> =>
  Effect.map(leftGroups(journal, run), (left) => {
    const ends = left.map(({ id }) => [id, endText(false)] as const)
    return ends.length === 0 ? undefined : writeBatch(run.stream!.next, run.visit.seq, ends, [])
  })
