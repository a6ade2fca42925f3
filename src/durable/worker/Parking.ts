/** Waits of a durable run: it parks in its journal, pauses, or holds a long wait in this process. */
import { DateTime, Effect } from "effect"
import type { JournalWaits } from "../../core/engine/model.ts"
import { type Leave, type Park, Parked } from "../../core/engine/run/checkpoint.ts"
import { type Frame, guardStartOf } from "../../core/engine/run/frame.ts"
import type { Run } from "../../core/engine/run/Run.ts"
import { sleepUntil } from "../../core/engine/time.ts"
import type { Change, LoadedRun, StatusRecord } from "../journal/Journal.ts"
import type { CurrentVisit } from "./CurrentVisit.ts"
import type { Host } from "./Host.ts"
import type { Inbox } from "./Inbox.ts"
import { statusRecord } from "./nextStatus.ts"
import { lastBegin } from "./Shift.ts"
import type { Stop } from "./Stop.ts"
import type { VisitParts } from "./VisitParts.ts"

/** Shortest wait of a schedule that is left to a journal, in milliseconds. A run waits in memory for shorter ones, if its worker lasts. */
const shortest = 5_000

/** The execution that waits. */
interface Waiter {
  readonly run: Run
  readonly loaded: LoadedRun
  readonly visit: CurrentVisit
  readonly parts: VisitParts
  readonly inbox: Inbox
  readonly stop: Stop
  write(change: Pick<Change, "standing" | "taken" | "parts">): Effect.Effect<void>
}

export class Parking implements JournalWaits {
  private readonly host: Host
  private readonly owner: Waiter
  /** Status to write if the process stops during a long wait. Such a wait stays in memory if a guard has to see its end. */
  held: StatusRecord | undefined

  constructor(host: Host, owner: Waiter) {
    this.host = host
    this.owner = owner
  }

  park(park: Park): Effect.Effect<void> {
    return Effect.suspend(() => {
      const { parts, stop } = this.owner
      const standing = this.parkedFor(park)
      if (stop.reason === "paused") return this.pause({ notes: standing.notes })
      this.dropOthers(standing.waitsFor)
      return this.owner.write({ standing, parts: parts.takeCompleted() })
    })
  }

  /** Parks a run again that was taken before its time, or pauses it. */
  parkAgain(): Effect.Effect<void> {
    const { inbox, loaded, run, stop, visit } = this.owner
    const notes = loaded.recoveries > 0 ? visit.notesOfRestart : loaded.notes
    const kept = { notes, waitsFor: [...run.node.policySignals] }
    this.dropOthers(kept.waitsFor)
    return stop.reason === undefined
      ? this.owner.write({ standing: this.waiting(kept), taken: inbox.commands })
      : this.pause(kept)
  }

  /** Drops the requests that a parked run does not wait for, and that no later state may take. Each would wake it again at once. */
  private dropOthers(waitsFor: ReadonlyArray<string>): void {
    const { run } = this.owner
    run.signalsIfAny?.forget(run.node, new Set([...waitsFor, ...run.node.policySignals]))
  }

  /** Status of the run while it waits for something. */
  private parkedFor({ for: what, hasBranches, isWoken, run: callee, signals = [], until }: Park): StatusRecord {
    const { parts, run, visit } = this.owner
    const { notes } = visit
    if (until !== undefined && (what === "retry" || what === "answer")) notes.postpone(until)
    if (isWoken === undefined) {
      // An attempt that waits continues when the run is woken. A retry waits between two attempts.
      notes.attempt = what === "retry" ? run.attempt : Math.max(0, run.attempt - 1)
      notes.begun = run.attempt
      if (hasBranches === undefined) notes.parts = parts.count
    }
    const waitsFor = [...signals, ...(callee === undefined ? [] : [callee])]
    return this.waiting({ notes: visit.notesOfWait, waitsFor })
  }

  longWaits(frame: Frame | undefined): Leave {
    const { shift } = this.host
    return (park, millis) => {
      if (millis < shortest && (shift === undefined || park.until! < lastBegin(shift))) return undefined
      if (guardStartOf(frame) === undefined) return Effect.fail(new Parked(park))
      return shift === undefined ? this.hold(park) : this.giveUp(park)
    }
  }

  /** Leaves a wait within a guard to the next call of `work`, as if the process stopped. */
  private giveUp(park: Park): Effect.Effect<never> {
    return Effect.suspend(() => {
      this.held = this.parkedFor(park)
      const leave = Effect.sync(() => this.owner.stop.leave("suspended"))
      this.host.fork(Effect.andThen(Effect.yieldNow, leave))
      return Effect.never
    })
  }

  hold(park: Park): Effect.Effect<void> {
    return Effect.suspend(() => {
      this.held = this.parkedFor(park)
      const wait = sleepUntil(DateTime.makeUnsafe(park.until!))
      return Effect.map(this.host.whileIdle(this.owner.loaded.key, wait), () => {
        this.held = undefined
        this.owner.visit.notes.isDue(this.host.now())
      })
    })
  }

  /** Writes that the run is paused. Signals get no replies until it continues. */
  private pause(kept: Pick<StatusRecord, "notes">): Effect.Effect<void> {
    const { inbox, run } = this.owner
    run.signalsIfAny?.forget(run.node, new Set())
    const standing = statusRecord("paused", this.host.now(), kept)
    return this.owner.write({ standing, taken: inbox.commands })
  }

  /** Status of a run that waits until its own deadline, or the first deadline of its visit. */
  private waiting(rest: Partial<StatusRecord>): StatusRecord {
    const { deadline = Number.POSITIVE_INFINITY } = this.owner.loaded
    const { end, hearsAt } = this.owner.visit.notes
    return statusRecord("waiting", this.host.now(), { ...rest, wakeAt: Math.min(deadline, end, hearsAt) })
  }
}
