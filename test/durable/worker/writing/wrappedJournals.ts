/** Journals that count a worker's calls, or that change its writes. */
import { Effect, Layer } from "effect"
import * as Durable from "sluice/durable"
import { metadataEntryName } from "../../../../src/durable/journal/storedNames.ts"
import { addressOf, branchAt, readWorkEntries } from "../../../../src/durable/records/workRecords.ts"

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

/** Each commit takes `millis` to reach the journal. */
export const slowCommits = (millis: number) =>
  wrapped((journal) => ({ commit: (change) => Effect.delay(journal.commit(change), millis) }))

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
 * Writes as an older release does. It gives each caught failure and each reason for an undo a row of kind `aside`, with the
 * first row number that was unused, and never deletes that row.
 */
export const keepingAsides = () => {
  const numbers = new Map<string, number>()
  const nextNumbers = new Map<number, number>()
  return rewriting((change) => {
    const after = Math.max(nextNumbers.get(change.run) ?? 0, ...(change.parts ?? []).map(({ n }) => n + 1))
    nextNumbers.set(change.run, after)
    const parts = change.parts?.flatMap((part) => {
      if (part.kind !== "work") return part
      return readWorkEntries({ parts: [part] }).flatMap(([name, { handledAt: at, position, ...entry }]) => {
        if (at === undefined || numbers.has(`${name} ${at}`)) return []
        const n = -999_000_000 + numbers.size
        numbers.set(`${name} ${at}`, n)
        const reason = { ...entry, name, branch: branchAt(addressOf(name)), at, after, timeout: position }
        return { ...part, n, kind: "aside" as const, value: JSON.stringify(reason) }
      })
    })
    return { ...change, parts, settled: change.settled?.filter(({ n }) => ![...numbers.values()].includes(n)) }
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
