/**
 * Writes within a visit that have values of the store: those of stored branches, of their compensations, and of functions that let the state
 * continue. Each value contains the changes of the earlier writes, so these writes are made one at a time.
 */
import { Effect, Option, Result, Semaphore } from "effect"
import { formatErrorLine } from "../../../core/base/formatErrorLine.ts"
import type { Named } from "../../../core/engine/idempotency/idempotencyKeys.ts"
import type { Run } from "../../../core/engine/run/Run.ts"
import { ExecutionHelper, type Happened } from "../execution/ExecutionCore.ts"
import type { Inbox } from "../execution/Inbox.ts"

export class StoreWrites extends ExecutionHelper<{ inbox: Inbox }> {
  private readonly write: (change: Happened) => Effect.Effect<void>
  readonly oneAtATime: (write: Effect.Effect<void>) => Effect.Effect<void> = Semaphore.makeUnsafe(1).withPermits(1)
  /** Results of branches that wait for an earlier write. The next write has all of them. */
  private readonly waiting: Array<{ readonly branch: Named; readonly result: Happened }> = []
  private hasWarned = false

  constructor(execution: StoreWrites["execution"], write: StoreWrites["write"]) {
    super(execution)
    this.write = write
  }

  /** Writes the result of a branch or of its compensation, together with its changes of the store. */
  ofBranch(branch: Named, result: Happened): Effect.Effect<void> {
    this.waiting.push({ branch, result })
    return this.oneAtATime(Effect.suspend(() => this.writeWaiting()))
  }

  private writeWaiting(): Effect.Effect<void> {
    const { cells, encoder, inbox, run, seq } = this.execution
    // The visit is about to restart, and the branch may have derived its changes from outdated values.
    if (inbox.conflicts.length > 0) return inbox.restart(inbox.conflicts)
    const waiting = this.waiting.splice(0)
    if (waiting.length === 0) return Effect.void
    const changes = waiting.map(({ branch }) => cells.takeChangesOf(branch))
    const values = new Map(changes.flatMap(({ values }) => [...values]))
    const problems = changes.flatMap(({ mixed }) => mixed.map(isDerived))
    const texts: Record<string, string | null> = {}
    for (const [name, value] of values) {
      const text = Result.try(() => (Option.isSome(value) ? encoder.encodeStoreValue(name, value.value) : null))
      if (Result.isSuccess(text)) texts[name] = text.success
      else {
        // The join may still replace the value. If not, the transition fails.
        values.delete(name)
        problems.push(
          `cannot store its change of store key '${name}', which a crash would lose: ${formatErrorLine(text.failure)}`
        )
      }
    }
    cells.markWritten(values)
    cells.recordHandlerChanges(values.keys(), false, seq)
    const written = this.write({
      parts: waiting.flatMap(({ result }) => result.parts ?? []),
      settled: waiting.flatMap(({ result }) => result.settled ?? []),
      taken: waiting.flatMap(({ result }) => result.taken ?? []),
      cells: { ...texts, ...cells.takeMetadata() }
    })
    if (problems.length === 0 || this.hasWarned) return written
    this.hasWarned = true
    return Effect.andThen(written, warnOfBranch(run, problems[0]!))
  }
}

export const warnOfBranch = ({ id, state, workflow }: Run, problem: string): Effect.Effect<void> =>
  Effect.logWarning(`A branch of state '${state}' of run '${id}' (workflow '${workflow}') ${problem}`)

export const isDerived = (key: string): string =>
  `has read and set store key '${key}', which unfinished work beside it has changed. After a crash, that change would count twice. Use \`store.update\` in the branch`
