/**
 * Writes within a visit that have values of the store: those of stored branches, of their compensations, and of functions that let the state
 * continue. Each value contains the changes of the earlier writes, so these writes are made one at a time.
 */
import { Effect, Option, Result, Semaphore } from "effect"
import { errorLine } from "../../../core/base/errorLine.ts"
import type { Named } from "../../../core/engine/keys/idempotencyKeys.ts"
import type { Run } from "../../../core/engine/run/Run.ts"
import type { RunEncoder } from "../../encoding/RunEncoder.ts"
import type { StoreBuffer } from "../../encoding/runStore.ts"
import type { Change } from "../../journal/Journal.ts"
import type { Inbox } from "./Inbox.ts"

type Happened = Pick<Change, "parts" | "settled" | "taken">

/** The execution that writes. */
interface Writer {
  readonly run: Run
  readonly seq: number
  readonly cells: StoreBuffer
  readonly inbox: Inbox
  readonly encoder: RunEncoder
}

export class StoreWrites {
  private readonly owner: Writer
  private readonly write: (change: Happened & Pick<Change, "cells">) => Effect.Effect<void>
  readonly oneAtATime: (write: Effect.Effect<void>) => Effect.Effect<void> = Semaphore.makeUnsafe(1).withPermits(1)
  /** Results of branches that wait for an earlier write. The next write has all of them. */
  private readonly waiting: Array<{ readonly branch: Named; readonly result: Happened }> = []
  private hasWarned = false

  constructor(owner: Writer, write: StoreWrites["write"]) {
    this.owner = owner
    this.write = write
  }

  /** Writes the result of a branch or of its compensation, together with its changes of the store. */
  ofBranch(branch: Named, result: Happened): Effect.Effect<void> {
    this.waiting.push({ branch, result })
    return this.oneAtATime(Effect.suspend(() => this.writeWaiting()))
  }

  private writeWaiting(): Effect.Effect<void> {
    const { cells, encoder, inbox, run, seq } = this.owner
    // The visit is about to restart, and the branch may have derived its changes from outdated values.
    if (inbox.conflicts.length > 0) return inbox.restart(inbox.conflicts)
    const waiting = this.waiting.splice(0)
    if (waiting.length === 0) return Effect.void
    const changes = waiting.map(({ branch }) => cells.takeChangesOf(branch))
    const values = new Map(changes.flatMap(({ values }) => [...values]))
    const problems = changes.flatMap(({ mixed }) => mixed.map(isDerived))
    const texts: Record<string, string | null> = {}
    for (const [name, value] of values) {
      const text = Result.try(() => (Option.isSome(value) ? encoder.value(name, value.value) : null))
      if (Result.isSuccess(text)) texts[name] = text.success
      else {
        // The join may still replace the value. If not, the transition fails.
        values.delete(name)
        problems.push(
          `cannot store its change of store key '${name}', which a crash would lose: ${errorLine(text.failure)}`
        )
      }
    }
    cells.keep(values)
    cells.noteChanges(values.keys(), false, seq)
    const all = <Key extends keyof Happened>(key: Key) =>
      // Each list has the elements of its own key.
      waiting.flatMap(({ result }): ReadonlyArray<unknown> => result[key] ?? []) as Happened[Key]
    const written = this.write({
      ...{ parts: all("parts"), settled: all("settled"), taken: all("taken") },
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
