/** Undone steps that a run, or its fork, would not repeat. An order would be shipped although its charge was refunded. */
import { Effect } from "effect"
import type { JournalUnavailable } from "../../core/base/JournalUnavailable.ts"
import { calleeIdOf, Generations } from "../../core/engine/keys/idempotencyKeys.ts"
import type { GraphWork } from "../../core/graph/Graph.ts"
import type { Entries } from "../encoding/metadata.ts"
import { VisitNotFound } from "../journal/durableErrors.ts"
import type { LoadedRun, Over, Visit } from "../journal/Journal.ts"
import { handlersName } from "../journal/names.ts"
import { placeOf } from "./keptKeys.ts"
import { stepsOf } from "./owedSteps.ts"
import type { Starter } from "./repeatedStart.ts"

/** A visit that a rollback has taken back. The type of `fork` has no other error for a visit. */
export class VisitUndone extends VisitNotFound {
  readonly #undone: Visit

  constructor({ id, workflow }: LoadedRun, visit: number, undone: Visit) {
    super({ workflow, runId: id, visit })
    this.#undone = undone
  }

  override get message(): string {
    const { place, seq } = this.#undone
    return `Run '${this.runId}' of workflow '${this.workflow}' has undone step ${seq} in state '${place}', and step ${this.visit} would continue as if that work were done. Continue from step ${seq}. If the work is not needed, or you have done it by hand, use the option \`force\``
  }
}

/** Fails if the visit `to` has followed a step that was undone since. Its payload and its store still have the results of that step. */
export const refuseIfUndone = Effect.fnUntraced(function* (
  client: Starter,
  run: LoadedRun,
  to: number
): Effect.fn.Return<void, JournalUnavailable | VisitNotFound> {
  const { journal } = client
  const { id, key, origin = id, status, workflow } = run
  const parts = journal.over === undefined ? run.parts.filter(({ kind }) => kind === "over") : yield* journal.over(key)
  const overs = new Map(parts.map(({ seq, value }): [number, Over] => [seq, JSON.parse(value)]))
  for (const [end, { from, undone }] of overs) {
    if (to <= from || to > end) continue
    const owed = new Set((status === "failed" ? yield* stepsOf(journal, run) : []).map(({ seq }) => seq))
    const handlers: Entries = JSON.parse((yield* journal.note(handlersName(workflow))) ?? "{}")
    for (const visit of yield* journal.visits(key, from, to - from)) {
      const { seq } = visit
      if (seq >= to || undone?.[seq] === undefined || owed.has(seq)) continue
      // A call has no pieces. Only its callee shows whether it had anything to undo.
      const { callee }: Partial<GraphWork> = JSON.parse(handlers[placeOf(client, visit)] ?? "null") ?? {}
      const generation = new Generations(overs.get(seq)?.lives).now(undefined, undefined)
      const child = callee ? yield* journal.find(callee, calleeIdOf(origin, seq, generation), true) : undefined
      if (undone[seq].length > 0 || child?.status === "undone") return yield* new VisitUndone(run, to, visit)
    }
  }
})
