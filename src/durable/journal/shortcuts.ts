/**
 * Cheaper ways to read a large journal, which the SQL backends offer. Each caller can also do without them.
 *
 * They are not members of `Journal`, because an application's wrapper would copy them without knowing them. Reads would
 * then bypass the wrapper, which may be there to decrypt values or to rename workflows.
 */
import type { Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import type { Counts, Journal, LoadedRun, RunFilter, Served } from "./Journal.ts"

/** Selects runs of several workflows. */
export interface SharedFilter extends RunFilter {
  readonly workflows?: ReadonlyArray<string> | undefined
}

export interface Shortcuts {
  /** Like `Journal.nextDue`, but with a time for each workflow that has a scheduled run. */
  readonly dueTimes: (served: Served) => Effect.Effect<ReadonlyMap<string, number>, JournalUnavailable>

  /**
   * Reads a run with its whole inbox, at one instant. With `isRecursive`, also reads its ancestors, up to the first
   * that has ended. The runs may lack everything that `storedAncestor.ts` does not use, such as payloads and results.
   */
  readonly ancestry: (run: number, isRecursive: boolean) => Effect.Effect<ReadonlyArray<LoadedRun>, JournalUnavailable>

  /** Returns the keys of the workflow's open runs that have signals set aside. */
  readonly runsWithDeadLetters: (workflow: string) => Effect.Effect<ReadonlyArray<number>, JournalUnavailable>

  /** Like `Journal.list` with `isBare`. */
  readonly listAcross: (
    filter: SharedFilter,
    before: number | undefined,
    limit: number
  ) => Effect.Effect<ReadonlyArray<LoadedRun>, JournalUnavailable>

  /** Counts the runs of all these workflows together, up to `limit` for each status. */
  readonly countAcross: (workflows: ReadonlyArray<string>, limit: number) => Effect.Effect<Counts, JournalUnavailable>

  /** Asks the other processes to look at the scheduled runs of these workflows. */
  readonly askOthersToPoll?: (workflows: ReadonlyArray<string>) => Effect.Effect<unknown, JournalUnavailable>

  /** Whether the journal stores `Change.handlers`, and respects `Waiting.except`. */
  readonly recordsHandlers: boolean
}

export const shortcuts = new WeakMap<Journal, Shortcuts>()

/** Turns the result of `dueTimes` into the result of `Journal.nextDue`. */
export const earliestOf = (dueTimes: ReadonlyMap<string, number>): number | undefined =>
  dueTimes.size === 0 ? undefined : Math.min(...dueTimes.values())

/** Gives one of Sluice's own wrappers the shortcuts of the journal inside it. `adapt` converts what they load. */
export const inheritShortcuts = (
  journal: Journal,
  wrapper: Journal,
  adapt: (loading: ReturnType<Journal["list"]>) => ReturnType<Journal["list"]>
): Journal => {
  const inner = shortcuts.get(journal)
  if (inner !== undefined)
    shortcuts.set(wrapper, {
      ...inner,
      ancestry: (...args) => adapt(inner.ancestry(...args)),
      listAcross: (...args) => adapt(inner.listAcross(...args))
    })
  return wrapper
}
