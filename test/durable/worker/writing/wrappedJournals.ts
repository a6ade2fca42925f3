/** Journals that count a worker's calls, or that change its writes. */
import { Effect, Layer } from "effect"
import * as Durable from "sluice/durable"
import { metadataEntryName } from "../../../../src/durable/journal/storedNames.ts"

export type Change = Parameters<Durable.Journal["commit"]>[0]

const wrapped = (overridesOf: (journal: Durable.Journal) => Partial<Durable.Journal>) =>
  Layer.effect(
    Durable.Journal,
    Durable.Journal.useSync((journal) => ({ ...journal, ...overridesOf(journal) }))
  )

export const rewriting = (rewrite: (change: Change) => Change) =>
  wrapped((journal) => ({
    commit: (change) => journal.commit(rewrite(change)),
    revise: (change, from) => journal.revise({ ...rewrite(change), standing: change.standing }, from)
  }))

export class Tally {
  private readonly counts = new Map<string, number>()

  add(name: string): void {
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1)
  }

  /** Returns the counts since the last call, as "3 commit, 1 find". */
  take(): string {
    const entries = [...this.counts].sort().map(([name, count]) => `${count} ${name}`)
    this.counts.clear()
    return entries.join(", ")
  }
}

/** Leaves out the metadata, whose writes depend on whether any test in the process has used `Durable.once`. */
const countContents = (tally: Tally, { cells = {}, parts = [], settled = [] }: Change): void => {
  for (const _ of parts) tally.add("row")
  for (const _ of settled) tally.add("deletion")
  for (const name of Object.keys(cells)) if (name !== metadataEntryName) tally.add("entry")
}

/**
 * Counts the calls that concern a single run, and leaves out the polls of the worker. Also counts the rows and entries
 * that the commits write, and the rows that they delete.
 */
export const counting = (tally: Tally) =>
  wrapped((journal) => {
    const count =
      <Args extends ReadonlyArray<unknown>, A, E>(name: string, method: (...args: Args) => Effect.Effect<A, E>) =>
      (...args: Args) =>
        Effect.tap(method(...args), () => Effect.sync(() => tally.add(name)))
    return {
      cellsAt: count("cellsAt", journal.cellsAt),
      commit: count("commit", (change: Change) =>
        Effect.tap(journal.commit(change), () => Effect.sync(() => countContents(tally, change)))
      ),
      find: count("find", journal.find),
      firstVisit: count("firstVisit", journal.firstVisit),
      inbox: count("inbox", journal.inbox),
      toUndo: count("toUndo", journal.toUndo),
      visits: count("visits", journal.visits)
    }
  })

/**
 * Writes as an older release does. It never deletes the rows of caught failures and of the reasons for an undo, but stores
 * in them the first row number that was unused.
 */
export const keepingAsides = () => {
  const asides = new Set<number>()
  const nextNumbers = new Map<number, number>()
  return rewriting((change) => {
    const after = Math.max(nextNumbers.get(change.run) ?? 0, ...(change.parts ?? []).map(({ n }) => n + 1))
    nextNumbers.set(change.run, after)
    const parts = change.parts?.map((part) => {
      if (part.kind !== "aside") return part
      asides.add(part.n)
      return { ...part, value: JSON.stringify({ after, ...JSON.parse(part.value) }) }
    })
    return { ...change, parts, settled: change.settled?.filter(({ n }) => !asides.has(n)) }
  })
}

/** Counts the reads of a run that include the lists in its store, which may be long. */
export const countingWholeReads = (tally: Tally) =>
  wrapped((journal) => ({
    find: (workflow, id, isBare) => {
      if (!isBare) tally.add(workflow)
      return journal.find(workflow, id, isBare)
    }
  }))

/** The rows of a run's current state by their kind, as "2 aside, 1 over". */
export const rowsOf = (workflow: string, id: string) =>
  Effect.gen(function* () {
    const [journal, kinds] = [yield* Durable.Journal, new Tally()]
    for (const { kind } of (yield* journal.find(workflow, id))!.parts) kinds.add(kind)
    return kinds.take()
  })
