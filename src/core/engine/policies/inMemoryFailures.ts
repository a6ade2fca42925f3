/** An in-memory run is never restarted, so it need not remember its failures. */
import { Effect } from "effect"
import { undoFailedWork } from "../undo/undoFailedWork.ts"
import type { FailureLog } from "../visit/Visit.ts"

export const inMemoryFailures: FailureLog = {
  undoOnFailure: (_visit, work, undo) => Effect.onExitPrimitive(work(), (exit) => undoFailedWork(exit, undo)),
  unlessFailedBefore: (_visit, _layer, work) => work,
  unlessCaughtBefore: (_visit, _layer, work) => work,
  withEarlierVerdict: (_visit, _layer, options) => options,
  runUndo: (_visit, _layer, _error, undo) => undo,
  runCatch: (_visit, _layer, _error, call) => call(),
  keepDuring: (_name, _cause, handling) => handling,
  take: () => undefined,
  forget: () => {}
}
