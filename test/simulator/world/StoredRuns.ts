/**
 * Follows the writes that reach the journal. The checks in oracle/ thus know when a run was stopped or ended, whether or
 * not any worker has noticed it.
 */

import { parseCheckpoint, startLayer } from "../../../src/durable/journal/checkpointData.ts"
import type { Change, LoadedRun, Message, NewRun } from "../../../src/durable/journal/Journal.ts"
import { runEntries } from "../../../src/durable/journal/runEntries.ts"
import { endedStatuses, type Network } from "./Network.ts"
import type { Process, World } from "./World.ts"

/** A write to the journal. `by` is undefined if no simulated process made it. */
export interface Write {
  readonly at: number
  readonly by: Process | undefined
}

export interface StoredMessage extends Write, Pick<Message, "kind" | "n" | "name"> {
  /** When the run consumed the message, or its sender withdrew it. */
  removedAt?: number
}

/** Where a run is. */
export interface Position {
  readonly place: string
  readonly previous?: Position
  /** When the delay of the transition into the place ends, if it has one. */
  readonly delayedUntil?: number | undefined
  /** Whether the place is final, and the run has entered it for good. */
  readonly isPastReturn: boolean
  readonly enteredAt: number
  /** Whether an operator has moved the blocked run here. */
  readonly isRetry?: boolean
}

export interface StoredStatus extends Write, Position {
  readonly status: string
  readonly reason?: string | undefined
}

export interface StoredRun {
  position: Position
  readonly id: string
  /** The prefix of the run's business ids. */
  readonly path: string
  readonly parent: StoredRun | undefined
  readonly createdAt: number
  /** When the parent entered the state that called this run. */
  readonly calledSince: number
  readonly statuses: Array<StoredStatus>
  readonly messages: Array<StoredMessage>
  /** The ids of the children that the current state has recorded. Each is recorded before it is created. */
  childIds: Array<string>
  /** When a process last created or took the run. */
  loaded?: Write
  /** When a process took the run after an earlier execution had written to it. */
  readonly reloadTimes: Array<number>
  isWritten?: true
  /** When the run's last wait was due to end. */
  dueAt?: number | undefined
  /** Whether the run has made steps permanent. */
  hasFinalSteps?: boolean | undefined
  status: string
  deadline: number | undefined
  /** Whether a retry after its deadline has replaced the timeout that `start` gave the run with the definition's. */
  hasRenewedTimeout?: true
  /** When the run entered its current state. */
  enteredAt: number
  /** When the run was last continued after it had ended. Earlier stops no longer apply. */
  reopenedAt: number
}

/** Returns the run, followed by its ancestors. */
export const lineOf = (run: StoredRun | undefined): ReadonlyArray<StoredRun> =>
  run === undefined ? [] : [run, ...lineOf(run.parent)]

/** Whether the run became blocked or ended within a period, so that only a retry could continue it. */
export const wasBlockedOrEnded = ({ statuses }: StoredRun, from: number, to: number): boolean =>
  statuses.some(({ at, status }) => from <= at && at <= to && (status === "blocked" || endedStatuses.has(status)))

/** Whether a block ended within a period. It may have begun earlier, while a slow request was still on its way. */
export const wasUnblocked = ({ statuses }: StoredRun, from: number, to: number): boolean =>
  statuses.some(({ at }, index) => from <= at && at <= to && statuses[index - 1]?.status === "blocked")

export class StoredRuns {
  private readonly world: World
  private readonly runs = new Map<number, StoredRun>()

  constructor(world: World, network: Network) {
    this.world = world
    network.observers.push({
      loaded: (key, run, by) => {
        this.add(key, run)
        const stored = this.runs.get(key)!
        stored.loaded = { at: world.now, by }
        if (stored.isWritten) stored.reloadTimes.push(world.now)
      },
      changed: (change, by) => this.apply(change, by),
      sent: ({ kind, n, name, run }, by) => this.runs.get(run)?.messages.push({ kind, n, name, at: world.now, by }),
      withdrawn: (run, n) => this.remove(run, [n])
    })
  }

  get all(): ReadonlyArray<StoredRun> {
    return [...this.runs.values()]
  }

  get(key: number): StoredRun | undefined {
    return this.runs.get(key)
  }

  find(runId: string): StoredRun | undefined {
    return this.all.find(({ id }) => id === runId)
  }

  /** Returns all children that the parent called in the same step as `run`, including `run`. */
  calledWith(run: StoredRun): ReadonlyArray<StoredRun> {
    return this.all.filter(({ calledSince, parent }) => parent === run.parent && calledSince === run.calledSince)
  }

  private add(key: number, run: LoadedRun | NewRun): void {
    const { caller, deadline, id, input } = run
    if (this.runs.has(key)) return
    const { now } = this.world
    const parent = this.runs.get(caller ?? -1)
    this.runs.set(key, {
      id,
      position: { place: "visit" in run ? run.visit.place : run.place, isPastReturn: false, enteredAt: now },
      path: /"path":"(.*?)"/.exec(input)?.[1] ?? id,
      parent,
      createdAt: now,
      calledSince: parent?.enteredAt ?? now,
      statuses: [],
      messages: [],
      childIds: [],
      reloadTimes: [],
      status: "running",
      deadline,
      enteredAt: now,
      reopenedAt: Number.NEGATIVE_INFINITY
    })
  }

  private apply(
    { cells = {}, deadline, isFinal, next, parts = [], run: key, standing, taken = [] }: Change,
    by: Process | undefined
  ): void {
    const { now } = this.world
    const run = this.runs.get(key)
    if (run === undefined) return
    this.remove(key, taken)
    run.isWritten = true
    const isUnblocked = run.status === "blocked" && /running|waiting|queued/.test(standing?.status ?? "")
    if (isUnblocked && now >= (run.deadline ?? Infinity)) run.hasRenewedTimeout = true
    if (deadline !== undefined) run.deadline = deadline ?? undefined
    // A step that a shutdown interrupts has been due since it began.
    if (next !== undefined || standing?.status !== "running") run.dueAt = standing?.wakeAt ?? run.dueAt
    run.hasFinalSteps ||= isFinal && standing?.status !== "blocked"
    for (const { kind, name } of parts) if (kind === "run") run.childIds.push(name)
    if (next !== undefined) {
      run.enteredAt = next.at
      run.childIds = []
      const delayedUntil = parseCheckpoint(standing?.notes).limits[startLayer]
      const { at: enteredAt, place } = next
      const isRetry = run.status === "blocked"
      run.position = { place, previous: run.position, delayedUntil, isPastReturn: false, enteredAt, isRetry }
    }
    // A child that must wait for its parent's overdue timer moves to a final state without entering it for good.
    const isEntering = next === undefined || runEntries.finalVisit.name in cells
    if (isFinal && isEntering && standing?.status !== "blocked") run.position = { ...run.position, isPastReturn: true }
    if (standing === undefined || standing.status === run.status) return
    if (endedStatuses.has(run.status) && /running|waiting|queued/.test(standing.status)) run.reopenedAt = now
    run.status = standing.status
    run.statuses.push({ ...run.position, status: run.status, reason: standing.reason, at: now, by })
  }

  private remove(key: number, numbers: ReadonlyArray<number>): void {
    for (const message of this.runs.get(key)?.messages ?? [])
      if (numbers.includes(message.n) && message.removedAt === undefined) message.removedAt = this.world.now
  }
}
