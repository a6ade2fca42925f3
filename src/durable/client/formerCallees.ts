/** Callees that an operator continues after their callers have received their failures. */
import { Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { calleeIdOf, Generations, generationOfCallee, visitOfCallee } from "../../core/engine/keys/idempotencyKeys.ts"
import { calledRunOf } from "../encoding/calleeSteps.ts"
import { readLeft } from "../encoding/leftVisit.ts"
import { RunNotReady } from "../journal/durableErrors.ts"
import { elsewhere, type Journal, type LoadedRun, type Over } from "../journal/Journal.ts"

/** Fails if another run has taken the place of an ended callee, or of one of its callers. Both would do the work that was undone. */
export const refuseIfReplaced = Effect.fnUntraced(function* (
  journal: Journal,
  run: LoadedRun
): Effect.fn.Return<void, JournalUnavailable | RunNotReady> {
  const { id: runId, status, workflow } = run
  for (let callee = run; ; ) {
    const caller = yield* callerOf(journal, callee)
    if (caller === undefined) return
    if (yield* hasCalledAgain(journal, caller, callee)) {
      const needs = `\`retry\` would do its work twice, because run '${caller.id}' of workflow '${caller.workflow}' has repeated its call. Retry that run or its latest child, or use \`fork\` to repeat the work on purpose`
      return yield* new RunNotReady({ workflow, runId, status, needs })
    }
    callee = caller
  }
})

/** Returns a warning if the caller of a run no longer has it as a step. */
export const describeDetached = Effect.fnUntraced(function* (
  journal: Journal,
  run: LoadedRun
): Effect.fn.Return<string | undefined, JournalUnavailable> {
  const caller = yield* callerOf(journal, run)
  if (caller === undefined) return undefined
  const seq = visitOfCallee(run.id)
  const steps = yield* journal.toUndo(caller.key, { seq: seq + 1, n: 0 }, Number.MAX_SAFE_INTEGER, seq)
  if (steps.flatMap(calledRunOf).some(({ name }) => name === run.id)) return undefined
  return `Run '${run.id}' of workflow '${run.workflow}' continues without its parent '${caller.id}' of workflow '${caller.workflow}', which neither receives its outcome nor undoes it. If the parent has failed, retry the parent, too`
})

const callerOf = (journal: Journal, { caller }: LoadedRun): Effect.Effect<LoadedRun | undefined, JournalUnavailable> =>
  caller === undefined || caller === elsewhere
    ? Effect.undefined
    : Effect.map(journal.list({}, caller + 1, 1, true), (runs) => runs.find(({ key }) => key === caller))

/** Whether a caller has made a further attempt, or an operator has brought it back to the state of the call. A loop makes new calls. */
const hasCalledAgain = Effect.fnUntraced(function* (
  journal: Journal,
  { id, key, origin = id }: LoadedRun,
  callee: LoadedRun
): Effect.fn.Return<boolean, JournalUnavailable> {
  const [seq, own] = [visitOfCallee(callee.id), generationOfCallee(callee.id)]
  const parts = journal.over === undefined ? [] : yield* journal.over(key)
  const overs = new Map(parts.map(({ seq, value }): [number, Over] => [seq, JSON.parse(value)]))
  const { branch } = own
  const last = new Generations(overs.get(seq)?.lives).now(branch, undefined)
  for (let number = own.number + 1; number <= Math.max(last.number, own.number + 1); number++) {
    const [from, to] = branch === undefined ? [number, number] : [own.state, last.state]
    for (let state = from; state <= to; state++)
      if (yield* journal.find(callee.workflow, calleeIdOf(origin, seq, { state, branch, number }), true)) return true
  }
  const [visit] = yield* journal.visits(key, seq, 1)
  if (visit?.seq !== seq) return false
  const rollbacks = [...overs].flatMap(([end, { from }]) => (from <= seq && seq <= end && from < end ? end : []))
  const { to = seq + 1 } = readLeft(key, seq, yield* journal.cellsAt(key, seq + 1))
  const end = to <= seq ? seq : Math.min(...rollbacks)
  return Number.isFinite(end) && (yield* journal.firstVisit(key, [visit.place], end + 1)) !== undefined
})
