/**
 * Signals whose transitions an operator has taken back. The run waits for them again, so their ids are free again. The exception is a signal
 * whose handler has left something that a second call would do twice.
 */
import { Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { pieceOf } from "../../core/engine/keys/keyUses.ts"
import type { Turn } from "../../core/engine/signals/SignalQueue.ts"
import { callOfSignal } from "../../core/engine/storedNames.ts"
import type { Journal, LoadedRun, Over } from "../journal/Journal.ts"
import { behindCell, movingCell, pieces } from "../journal/names.ts"

type Entries = Readonly<Record<string, string>>

/** Value of `movingCell`. */
interface Moving {
  readonly seq: number
  /** `key`: the handler has read its idempotency key. `store`: it has changed a value of the store that it has not simply replaced. */
  readonly signals: ReadonlyArray<{ readonly n: number; readonly key?: true; readonly store?: true }>
}

/** Value of `behindCell`: whether the id of a signal is free, by the number of its message. */
type Behind = Readonly<Record<number, boolean>>

/** Returns the entry for the turns that become final with the transition of a visit; `undefined` if none is that of a signal. */
export const movingEntry = (seq: number, turns: ReadonlyArray<Turn>): Entries | undefined => {
  const signals = turns.flatMap(({ draft, hasReadKey, signal }): Moving["signals"] =>
    signal === undefined
      ? []
      : [{ n: signal.number, ...(hasReadKey && { key: true }), ...(draft?.isCumulative && { store: true }) }]
  )
  return signals.length === 0 ? undefined : { [movingCell]: JSON.stringify({ seq, signals } satisfies Moving) }
}

export const readBehind = ({ cells }: Pick<LoadedRun, "cells">): Behind => JSON.parse(cells[behindCell] ?? "{}")

/**
 * Returns the entry for a run that goes back to the visit `to`; `undefined` if no signal has moved it since. `undone` has what its rollback
 * has undone, or is `all` if the operator has asked to repeat everything.
 */
export const behindEntry = Effect.fnUntraced(function* (
  journal: Journal,
  run: LoadedRun,
  to: number,
  undone: Over["undone"] | "all"
): Effect.fn.Return<Entries | undefined, JournalUnavailable> {
  const behind: Record<number, boolean> = {}
  for (let [cells, before] = [run.cells, run.visit.seq]; cells[movingCell] !== undefined; ) {
    const { seq, signals }: Moving = JSON.parse(cells[movingCell])
    // A fork begins with the entry of another run.
    if (seq < to || seq >= before) break
    const isUndone = (piece: string) => undone !== "all" && undone?.[seq]?.includes(piece) === true
    for (const { key, n, store } of signals)
      behind[n] =
        undone === "all" || (!store && (!key || isUndone(pieces.state) || isUndone(pieceOf({ call: callOfSignal(n) }))))
    cells = yield* journal.cellsAt(run.key, seq)
    before = seq
  }
  return Object.keys(behind).length === 0
    ? undefined
    : { [behindCell]: JSON.stringify({ ...readBehind(run), ...behind }) }
})

/** Returns the number of the last visit of a run to a state; that of its next visit if there was none. */
export const lastVisitTo = Effect.fnUntraced(function* (
  journal: Journal,
  { key, visit }: LoadedRun,
  state: string
): Effect.fn.Return<number, JournalUnavailable> {
  if ((yield* journal.firstVisit(key, [state], 0)) !== undefined)
    for (let end = visit.seq + 1; end > 0; end -= page) {
      const visits = yield* journal.visits(key, Math.max(0, end - page), page)
      const last = visits.findLast(({ place }) => place === state)
      if (last !== undefined) return last.seq
    }
  return visit.seq + 1
})

/** Number of visits that are read at once. */
const page = 100
