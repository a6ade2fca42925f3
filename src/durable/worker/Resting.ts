/**
 * A durable run whose work only waits, in branches or in compensations. A call of `work` parks it. A process that stays keeps it, and writes
 * where it is. The next owner restarts the visit, and continues these waits.
 */
import { type Cause, Effect } from "effect"
import type { NotesData } from "../../core/engine/run/checkpoint.ts"
import { ofRollback, RestNotes } from "../../core/engine/run/RestNotes.ts"
import { Rests } from "../../core/engine/run/Rests.ts"
import type { Run } from "../../core/engine/run/Run.ts"
import type { StoreBuffer } from "../encoding/runStore.ts"
import type { Change, LoadedRun, StatusRecord } from "../journal/Journal.ts"
import type { CurrentVisit } from "./CurrentVisit.ts"
import type { Host } from "./Host.ts"
import type { Inbox } from "./Inbox.ts"
import { statusRecord } from "./nextStatus.ts"
import type { Stop } from "./Stop.ts"
import type { VisitParts } from "./VisitParts.ts"

/** Time for which a run rests in its process before that is written, in milliseconds. */
const untilWritten = 5_000

/** Longest time for which a rollback is parked, in milliseconds. Without a time, a journal takes such a run for one that has an owner. */
const longestUndo = 86_400_000

/** The execution that rests. */
export interface Rester {
  readonly run: Run
  readonly loaded: LoadedRun
  readonly visit: CurrentVisit
  readonly cells: StoreBuffer
  readonly parts: VisitParts
  readonly inbox: Inbox
  readonly stop: Stop
  readonly isLeft: boolean
  /** Status of the run while it continues. */
  readonly continuing: StatusRecord
  write(change: Pick<Change, "standing" | "taken" | "parts" | "settled" | "cells">): Effect.Effect<void>
}

/** Write with which a run parks. */
export type Parked = Pick<Change, "standing" | "taken">

export class Resting {
  private readonly host: Host
  private readonly owner: Rester
  readonly visit: CurrentVisit
  readonly rests: Rests = new Rests(() => this.changed())
  readonly notes: RestNotes
  private isToWrite = false

  constructor(host: Host, owner: Rester) {
    const { failures, positions } = owner.visit.loaded
    const causes = Object.entries<string>(JSON.parse(failures ?? "{}"))
    this.host = host
    this.owner = owner
    this.visit = owner.visit
    this.notes = new RestNotes(
      positions,
      causes.map(([name, text]) => [name, host.code.codecs.cause.decode(text)])
    )
  }

  get isResting(): boolean {
    const { isLeft, run } = this.owner
    return !isLeft && this.rests.signals !== undefined && !run.turns.some(({ isCalling }) => isCalling)
  }

  changed(): void {
    const { host, rests } = this
    if (rests.isEmpty) return
    host.active.changed()
    if (this.isToWrite || !this.isResting) return
    this.isToWrite = true
    host.clear(this.owner.loaded.key)
    const isOver = rests.when(() => rests.isEmpty)
    host.fork(
      Effect.flatMap(Effect.timeoutOption(isOver, untilWritten), () => {
        this.isToWrite = false
        return this.isResting ? this.write() : Effect.void
      })
    )
  }

  /** Writes where the run rests. That is progress: deaths of the process during a long wait do not make it a poison run. */
  private write(): Effect.Effect<void> {
    const { owner, visit } = this
    const { parts } = owner
    visit.loaded = this.notesNow()
    parts.finished.countAsProgress(parts.newKey())
    return owner.write({ ...parts.over.takeFailed("retried"), standing: owner.continuing, cells: {} })
  }

  /** Notes from which the next owner restarts the visit. */
  private notesNow(): NotesData {
    const { host, notes, owner, visit } = this
    const { attempt } = owner.run
    const { data } = visit.notes
    const encode = (cause: Cause.Cause<unknown>) => host.code.codecs.cause.encode(cause)
    // A failure from the journal may have lost its class. So a process that stays repeats the work instead.
    const failures =
      host.shift === undefined ? [] : [...notes.failures.all].map(([name, cause]) => [name, encode(cause)])
    const ofWork = {
      ...data,
      attempt: Math.max(data.attempt, attempt - 1),
      begun: Math.max(data.begun, attempt),
      // Unfinished work that no retry has followed starts again under its key.
      over: Object.fromEntries(Object.entries(data.over ?? {}).filter(([, layer]) => layer > 0))
    }
    return {
      ...(owner.continuing.status === "undoing" ? visit.notes.forRestart(visit.loaded) : ofWork),
      positions: Object.fromEntries(notes.positions.all),
      failures: failures.length === 0 ? undefined : JSON.stringify(Object.fromEntries(failures))
    }
  }

  /** Returns the write with which the resting run parks. The caller then interrupts it. */
  park(): Parked {
    const { host, notes, owner, rests, visit } = this
    const { continuing, inbox, loaded, parts, run, stop } = owner
    const isUndoing = continuing.status === "undoing"
    const first = [...rests.waits].filter(({ comesFirst }) => comesFirst)
    const waits = first.length > 0 ? first : [...rests.waits]
    const callees = new Set(waits.flatMap(({ run }) => run ?? []))
    const signals = first.length > 0 ? [] : [...(rests.signals ?? []), ...run.node.policySignals]
    const limits =
      first.length > 0
        ? [notes.positions.all.get(ofRollback)?.until]
        : [...[...notes.limits].map(({ until }) => until), visit.notes.end, visit.notes.hearsAt]
    const times = [
      ...waits.map(({ needsProcess, until }) => (needsProcess ? host.now() : until)),
      ...limits,
      isUndoing ? host.now() + longestUndo : loaded.deadline
    ]
    const wakeAt = times.reduce<number>((one, other) => Math.min(one, other ?? one), Number.POSITIVE_INFINITY)
    // Each other request would wake the run at once, and so would a cancellation that it has obeyed.
    run.signalsIfAny?.forget(run.node, new Set(signals))
    const isObeyed = isUndoing && stop.reason !== "terminated"
    const taken = inbox.obeyed(callees, isObeyed)
    const isCancelled = isObeyed && stop.isToEnd ? true : undefined
    const kept = { notes: visit.textOf({ ...this.notesNow(), isCancelled }), reason: continuing.reason }
    const waitsFor = [...new Set(signals), ...callees]
    const standing = statusRecord(isUndoing ? "undoing" : "waiting", host.now(), { ...kept, wakeAt, waitsFor })
    // The notes have the failure of work that is being undone as a whole.
    if (first.length > 0 && rests.splits.size === 0 && host.shift !== undefined) parts.over.retried(undefined)
    return { standing, taken }
  }
}
