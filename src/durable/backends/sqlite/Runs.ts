/**
 * Runs in a file. The caller of a method that writes has already started a transaction.
 */

import type { DatabaseSync, SQLInputValue, StatementSync } from "node:sqlite"
import { type EndedStatus, isEnded, type Priority, priorities, type RunStatus } from "../../../core/base/status.ts"
import type {
  Asked,
  Backlog,
  Change,
  Committed,
  Created,
  Delivery,
  LoadedRun,
  Message,
  Move,
  NamedSignal,
  NewMessage,
  NewRun,
  Part,
  PartKey,
  Past,
  RunFilter,
  Served,
  StatusRecord,
  Step,
  VersionCount,
  Visit,
  Waiting
} from "../../journal/Journal.ts"
import { limitsName } from "../../journal/names.ts"
import { afterVisits, stored } from "../../journal/replies.ts"
import {
  dueAt,
  dueWhenLeft,
  initialStatus,
  isAboutToBegin,
  isIrrevocable,
  isSignal,
  isWorkedOn,
  letsOthersGoOn,
  mayBeTrimmed,
  type Waking
} from "../../journal/runStatus.ts"
import { keysOf } from "../../journal/setAside.ts"
import { admit, moveOf, type Queue, type QueueLimits, readLimits, waitsForSlot } from "../../journal/tagLimits.ts"
import { listKeys } from "./list.ts"
import { prepare, type Statements } from "./statements.ts"
import { checkFormat, formatOf, upgrade } from "./tables.ts"

/** Row of `sluice_run`. */
interface RunRow {
  readonly n: number
  readonly workflow: string
  readonly id: string
  readonly version: number
  readonly input: string
  readonly started_at: number
  readonly deadline: number | null
  readonly compensation_timeout: number | null
  readonly caller: number | null
  readonly tags: string
  readonly queue: string | null
  readonly is_first: number
  readonly is_awaited: number
  readonly priority: Priority
  readonly trace: string | null
  readonly status: RunStatus
  readonly since: number
  readonly wake_at: number | null
  readonly waits_for: string
  readonly notes: string | null
  readonly reason: string | null
  readonly held: number
  readonly seq: number
  readonly recoveries: number
  readonly origin: string | null
}

/** Row of `sluice_run` with the present visit of the run. `has_cells` and `has_parts` say whether other tables have data of the run. */
interface ListedRow extends RunRow {
  readonly visit_seq: number
  readonly visit_place: string
  readonly payload: string
  readonly at: number
  readonly visit_version: number
  readonly has_cells: number
  readonly has_parts: number
}

/** Row of `sluice_part`. */
interface PartRow<P extends Part> extends Omit<Part, "undo" | "kind" | "life"> {
  readonly kind: P["kind"]
  readonly life: string | null
  readonly undo: number
}

/** Run that is due now or later. */
type DueRow = Pick<RunRow, "n"> & { readonly wake_at: number }

/** Number of the visit for cells that a run has from its start. */
const beforeAll = -1

export class Runs {
  private readonly db: DatabaseSync
  /** The format of the tables, and the statements for it. */
  private format: number
  private sql: Statements
  private readonly awaitedHasEnded: () => void

  /** `awaitedHasEnded` is called in the transaction in which a run ends that another process waits for. */
  constructor(db: DatabaseSync, awaitedHasEnded: () => void) {
    this.db = db
    this.format = formatOf(db)
    this.sql = prepare(db, this.format)
    this.awaitedHasEnded = awaitedHasEnded
  }

  /** Returns how many times the owner of the runs has changed. Also notices when another process has upgraded the tables. */
  epoch(): number {
    const { epoch, version } = one<{ epoch: number; version: number }>(this.sql.owner)!
    if (version !== this.format) {
      checkFormat(this.db, version)
      this.format = version
      this.sql = prepare(this.db, version)
    }
    return epoch
  }

  /**
   * Begins the epoch `next` if the present one is `ended`, and upgrades the tables to those of this release. The runs of the former owner
   * are then due.
   */
  changeOwner(ended: number, next: number): boolean {
    if (this.epoch() !== ended) return false
    upgrade(this.db)
    this.epoch()
    this.sql.prepareEpoch.run(next)
    if (this.sql.nextEpoch.run(next, ended).changes === 0) return false
    this.sql.recover.run()
    return true
  }

  /** Creates a run, unless there is one with this id, or one that it replaces. `isHeld` says whether its creator becomes its owner. */
  start(run: NewRun, isHeld: boolean): Created {
    const replaced = this.replace(run)
    if (replaced !== undefined) return { key: replaced.n, isNew: false, isHeld: false, replaced: replaced.id }
    const key = this.create(run, isHeld)
    return key === undefined
      ? { key: this.find(run.workflow, run.id)!.n, isNew: false, isHeld: false }
      : { key, isNew: true, isHeld }
  }

  /** Replaces the run of the same queue that waits to begin by a new run. Returns the replaced run; `undefined` if there is none. */
  private replace(run: NewRun): Pick<RunRow, "n" | "id"> | undefined {
    const { deadline = null, latest, queue, startedAt, trace = null, version, workflow } = run
    if (latest !== true || queue === undefined || this.find(workflow, run.id) !== undefined) return undefined
    const replaced = one<RunRow>(this.sql.replaceable, workflow, queue, startedAt)
    if (replaced === undefined) return undefined
    const { n } = replaced
    this.sql.deleteTags.run(n)
    this.sql.replace.run(
      n,
      version,
      run.input,
      deadline,
      run.compensationTimeout ?? null,
      JSON.stringify(run.tags),
      run.priority,
      trace,
      run.place
    )
    this.createTags(n, run.tags)
    this.sql.replaceVisit.run(version, run.place, run.payload, n)
    return replaced
  }

  private createTags(key: number, tags: NewRun["tags"]): void {
    for (const [name, value] of Object.entries(tags)) this.sql.createTag.run(name, value, key)
  }

  /** Creates a run and returns its key; `undefined` if there is a run with this id. */
  private create(run: NewRun, isHeld: boolean): number | undefined {
    const standing = initialStatus(run)
    const { changes, lastInsertRowid } = this.sql.createRun.run(
      run.workflow,
      run.id,
      run.version,
      run.input,
      run.startedAt,
      run.deadline ?? null,
      run.compensationTimeout ?? null,
      run.caller ?? null,
      JSON.stringify(run.tags),
      run.queue ?? null,
      run.priority,
      run.trace ?? null,
      standing.status,
      standing.since,
      isHeld ? null : dueAt(standing, [])!,
      standing.notes ?? null,
      isHeld ? 1 : 0,
      run.place,
      ...(this.format === 1 ? [] : [run.origin ?? null])
    )
    if (changes === 0) return undefined
    const key = Number(lastInsertRowid)
    this.sql.createVisit.run(key, 0, run.place, run.payload, run.startedAt, run.version)
    this.createTags(key, run.tags)
    if (run.latest === true) this.sql.setLatest.run(1, key)
    for (const [name, value] of Object.entries(run.cells ?? {})) this.sql.writeCell.run(key, name, beforeAll, value)
    return key
  }

  find(workflow: string, id: string): RunRow | undefined {
    return one<RunRow>(this.sql.find, workflow, id)
  }

  load(row: RunRow): LoadedRun {
    const key = row.n
    const visit = this.visit(key)
    return {
      ...toRun(row, visit),
      cells: this.cells(key, Number.POSITIVE_INFINITY),
      parts: this.parts(key, visit.seq),
      inbox: []
    }
  }

  private loadListed(row: ListedRow): LoadedRun {
    const { at, has_cells, has_parts, n: key, payload, visit_place: place, visit_seq: seq } = row
    return {
      ...toRun(row, { seq, place, payload, at, version: row.visit_version }),
      cells: has_cells ? this.cells(key, Number.POSITIVE_INFINITY) : {},
      parts: has_parts ? this.parts(key, seq) : [],
      inbox: []
    }
  }

  /** Writes a change, unless the run has left the visit of the change. `isHeld` says whether a process owns the run. */
  write(change: Change, isHeld: boolean): Committed {
    const { cells, deadline, input, next, parts, run, seq, settled, standing, taken } = change
    if (isIrrevocable(change) && this.sql.isToEnd.get(run) !== undefined) return "Told"
    const visit = next === undefined ? this.visit(run) : { ...next, seq: seq + 1 }
    const isPresent =
      next === undefined
        ? visit.seq === seq
        : this.sql.createVisit.run(run, visit.seq, next.place, next.payload, next.at, next.version).changes === 1
    if (!isPresent) return "Lost"
    if (input !== undefined) this.sql.changeInput.run(input, run)
    if (deadline !== undefined) this.sql.changeDeadline.run(deadline, run)
    if (cells !== undefined)
      for (const [name, value] of Object.entries(cells)) this.sql.writeCell.run(run, name, seq, value)
    if (parts !== undefined)
      for (const part of parts.map(stored))
        this.sql.createPart.run(
          run,
          part.seq,
          part.n,
          part.state,
          part.kind,
          part.name,
          part.value,
          part.undo ? 1 : 0,
          ...(this.format === 1 ? [] : [part.life ?? null])
        )
    if (settled !== undefined) for (const part of settled) this.sql.settle.run(run, part.seq, part.n)
    if (next === undefined && (parts ?? settled ?? []).length > 0) this.sql.getOn.run(run)
    if (taken !== undefined) for (const n of taken) this.sql.takeMessage.run(n, run)
    const isDue = standing !== undefined && this.stand(run, visit, standing, isHeld && isWorkedOn(standing))
    return isDue ? "Due" : "Written"
  }

  /** Writes a change of a run without an owner, if its status is one of `from`. Returns whether it did. */
  revise(change: Change, from: ReadonlyArray<RunStatus>): boolean {
    const { run: key, seq } = change
    const run = this.row(key)
    if (run === undefined || run.held === 1 || !from.includes(run.status)) return false
    if (this.visit(key).seq !== seq) return false
    if (!isAboutToBegin(run)) this.sql.setLatest.run(0, key)
    return this.write(change, false) !== "Lost"
  }

  /** Makes this process the owner of due runs, and returns them. */
  take(served: Served, now: number, limit: number): ReadonlyArray<LoadedRun> {
    return this.due(served, now, limit).map(({ n }) => {
      this.sql.take.run(now, n)
      const run = { ...this.load(this.row(n)!), inbox: all<Message>(this.sql.firstMessages, n) }
      const move = waitsForSlot(run) && moveOf(this.limitsOf(run.workflow), run)
      if (!move) return run
      this.requeue([move])
      return { ...run, queue: move.queue }
    })
  }

  requeue(moves: ReadonlyArray<Move>): void {
    for (const { hasBegun, queue, run } of moves) this.sql.requeue.run(queue, hasBegun ? 1 : 0, run)
  }

  putOff(keys: ReadonlyArray<number>, until: number): void {
    for (const key of keys) this.sql.putOff.run(until, key)
  }

  bringForward(key: number, at: number): void {
    this.sql.bringForward.run(at, key)
  }

  wakeWaiting({ signals, states, workflow }: Waiting, at: number, after: number, limit: number): number | undefined {
    // `waits_for` is a list in JSON.
    const names = JSON.stringify(signals.map((name) => JSON.stringify(name)))
    const { count, found, last } = one<{ count: number; found: string; last: number }>(
      this.sql.waiting,
      JSON.stringify(states),
      names,
      workflow,
      after,
      limit
    )!
    for (const key of JSON.parse(found) as ReadonlyArray<number>) this.sql.wake.run(at, key)
    return count < limit ? undefined : last
  }

  nextDue(served: Served): number | undefined {
    const first = priorities.flatMap((priority) => this.dueOf(priority, served, Number.POSITIVE_INFINITY, 1))
    return first.length === 0 ? undefined : Math.min(...first.map(({ wake_at }) => wake_at))
  }

  backlog(workflow: string, now: number): Backlog {
    const { length, since } = one<{ length: number; since: number | null }>(this.sql.backlog, workflow, now)!
    return { length, since: since ?? undefined }
  }

  /** Puts a message into the inbox of a run. */
  send(workflow: string, runId: string, message: NewMessage): Delivery {
    const run = this.find(workflow, runId)
    if (run === undefined) return { _tag: "NotFound" }
    const { id, kind, name } = message
    if (id !== undefined && this.asked(run.n, name, id) !== undefined) return { _tag: "Known" }
    if (isEnded(run.status)) return { _tag: "Ended" }
    if (isSignal(message) && this.sql.isFull.get(run.n, kind, name) !== undefined) return { _tag: "Full" }
    // If another signal has the same id, this one is stored with its name before the id.
    const isIdTaken = id !== undefined && this.sql.isIdTaken.get(run.n, id) !== undefined
    const sent = this.deliver(run, isIdTaken ? { ...message, id: `${name}/${id}` } : message)
    if (message.by !== undefined) this.sql.createSender.run(run.n, String(sent.n), message.by, sent.at)
    return { _tag: "Sent", message: sent }
  }

  /** Returns the messages that the given runs have not taken. */
  inbox(keys: ReadonlyArray<number>): ReadonlyArray<Message> {
    return keys.flatMap((key) => all<Message>(this.sql.inbox, key))
  }

  asked(key: number, signal: string, id: string): Asked | undefined {
    const asked = one<{ n: number; taken: number; reply: string | null }>(this.sql.asked, key, signal, id)
    return asked && { n: asked.n, isTaken: asked.taken === 1, reply: asked.reply ?? undefined }
  }

  /** Removes a signal from the inbox of a run that cannot take it now. Returns whether it did. */
  withdraw(key: number, n: number): boolean {
    return this.sql.withdraw.run(n, key).changes === 1
  }

  partsAside(key: number): ReadonlyArray<Part> {
    return all<PartRow<Part>>(this.sql.aside, key).map(toPart)
  }

  giveBack(key: number, signals: ReadonlyArray<Message>): void {
    const given = signals.filter(({ n }) =>
      keysOf(n).every((part) => this.sql.settle.run(key, part.seq, part.n).changes === 1)
    )
    for (const { at, kind, n, name, payload } of given) this.sql.giveBack.run(n, key, kind, name, payload, at)
    const run = this.row(key)
    if (run?.held === 0) this.sql.wake.run(dueAt(toStanding(run), given) ?? null, key)
  }

  lastMessage(): number {
    return one<{ n: number | null }>(this.sql.lastMessage)?.n ?? 0
  }

  messagesSince(n: number): ReadonlyArray<Message> {
    return all<Message>(this.sql.messagesSince, n)
  }

  /** Marks a run as awaited by another process. Returns whether the run has ended. */
  awaitEnd(key: number): boolean {
    return isEnded(one<{ status: RunStatus }>(this.sql.awaitEnd, key)?.status ?? "done")
  }

  /** Returns those of the given runs that have ended or were deleted. */
  ended(keys: ReadonlyArray<number>): ReadonlyArray<number> {
    const open = new Set(all<{ n: number }>(this.sql.open, JSON.stringify(keys)).map(({ n }) => n))
    return keys.filter((key) => !open.has(key))
  }

  /** Stamps of runs: texts that change with every change of a run. */
  stamps(keys: ReadonlyArray<number>): ReadonlyMap<number, string> {
    const stamps = all<{ n: number; stamp: string }>(this.sql.stamps, JSON.stringify(keys))
    return new Map(stamps.map(({ n, stamp }) => [n, stamp]))
  }

  visits(key: number, from: number, limit: number): ReadonlyArray<Visit> {
    return all<Visit>(this.sql.visits, key, from, limit)
  }

  firstVisit(key: number, places: ReadonlyArray<string>, from: number): Visit | undefined {
    return one<Visit>(this.sql.firstVisit, key, from, JSON.stringify(places))
  }

  over(key: number): ReadonlyArray<Part> {
    return all<PartRow<Part>>(this.sql.partsOver, key).map(toPart)
  }

  past(key: number): Past {
    return { parts: all<PartRow<Part>>(this.sql.done, key).map(toPart), signals: all<Message>(this.sql.taken, key) }
  }

  namedSignals(key: number): ReadonlyArray<NamedSignal> {
    return all<NamedSignal>(this.sql.namedSignals, key)
  }

  toUndo(key: number, before: PartKey | undefined, limit: number, from: number): ReadonlyArray<Step> {
    const { n, seq } = before ?? afterVisits
    return all<PartRow<Step>>(this.sql.toUndo, key, from, seq, n, limit).map(toPart)
  }

  /** Returns the values of the store at the start of the visit `before`. */
  cells(run: number, before: number): Readonly<Record<string, string>> {
    const cells = all<{ name: string; value: string | null }>(this.sql.cells, run, run, before)
    return Object.fromEntries(cells.flatMap(({ name, value }) => (value === null ? [] : [[name, value]])))
  }

  /** Returns the runs that match a filter, the newest first. */
  list(filter: RunFilter, before: number, limit: number): ReadonlyArray<LoadedRun> {
    const keys = JSON.stringify(listKeys(this.db, filter, before, limit))
    return all<ListedRow>(this.sql.listed, keys).map((row) => this.loadListed(row))
  }

  /** Counts the runs of a workflow with a status, among the newest `most` before a key. Also returns the key of the last one. */
  count(
    workflow: string,
    status: RunStatus,
    place: string | undefined,
    before: number,
    most: number
  ): { readonly count: number; readonly last: number } {
    const given = [workflow, status, before, most]
    return place === undefined ? one(this.sql.count, ...given)! : one(this.sql.countAt, ...given, place)!
  }

  versions(workflow: string, status: RunStatus, after: number, limit: number): ReadonlyArray<VersionCount> {
    return all<VersionCount>(this.sql.versions, workflow, status, after, limit)
  }

  /** Deletes runs that ended with a status before a time, and returns how many it has deleted. */
  purge(workflow: string, status: EndedStatus, endedBefore: number, limit: number): number {
    return this.delete(all(this.sql.old, workflow, status, endedBefore, limit))
  }

  /** Deletes old visits of a run, and returns how many it has deleted. */
  trim(key: number, before: number, limit: number): number {
    const run = this.row(key)
    if (run === undefined || !mayBeTrimmed(run)) return 0
    const { count, last } = one<{ count: number; last: number | null }>(this.sql.oldVisits, key, before, limit)!
    if (last === null) return 0
    this.sql.trimVisits.run(key, last)
    this.sql.trimParts.run(key, last)
    this.sql.trimReplies.run(key, last)
    this.sql.trimCells.run(key, last)
    this.sql.trimMessages.run(key, last)
    return count
  }

  /** Deletes those of the given runs that have ended, and returns how many it has deleted. */
  remove(keys: ReadonlyArray<number>): number {
    return this.delete(all(this.sql.over, JSON.stringify(keys)))
  }

  private delete(runs: ReadonlyArray<{ readonly n: number }>): number {
    for (const { n } of runs) {
      this.sql.deleteTags.run(n)
      this.sql.deleteVisits.run(n)
      this.sql.deleteParts.run(n)
      this.sql.deleteCells.run(n)
      this.sql.deleteMessages.run(n)
      this.sql.deleteRun.run(n)
    }
    return runs.length
  }

  note(name: string, text: string | undefined): string | undefined {
    const before = one<{ text: string }>(this.sql.note, name)?.text
    if (text !== undefined && text !== before) this.sql.writeNote.run(name, text)
    return before
  }

  replaceNote(name: string, before: string | undefined, text: string): boolean {
    return this.sql.replaceNote.run(name, text, before ?? null).changes === 1
  }

  private row(key: number): RunRow | undefined {
    return one<RunRow>(this.sql.run, key)
  }

  /** Returns the present visit of a run. */
  private visit(key: number): Visit {
    return one<Visit>(this.sql.visit, key)!
  }

  private parts(key: number, seq: number): ReadonlyArray<Part> {
    return all<PartRow<Part>>(this.sql.parts, key, seq).map(toPart)
  }

  private due(served: Served, now: number, limit: number): ReadonlyArray<DueRow> {
    const due: Array<DueRow> = []
    for (const priority of priorities) {
      due.push(...this.dueOf(priority, served, now, limit - due.length))
      if (due.length === limit) break
    }
    return due
  }

  private dueOf(priority: Priority, served: Served, now: number, limit: number): ReadonlyArray<DueRow> {
    return Object.entries(served)
      .flatMap(([workflow, versions]) =>
        versions.flatMap((version) => all<DueRow>(this.sql.toTake, workflow, version, priority, now, limit))
      )
      .sort((one, other) => one.wake_at - other.wake_at || one.n - other.n)
      .slice(0, limit)
  }

  /** Writes the standing of a run. Returns whether a message in its inbox makes the parked run due. */
  private stand(run: number, { place, seq, version }: Visit, standing: StatusRecord, isHeld: boolean): boolean {
    const { notes, reason, since, status, waitsFor } = standing
    const isEnd = isEnded(status) && (notes ?? reason) === undefined
    if (isEnd && this.sql.end.run(status, since, seq, place, run, version).changes === 1) return false
    const inbox = isHeld || isEnded(status) ? [] : all<Waking>(this.sql.waking, run)
    const wakeAt = isHeld ? undefined : dueWhenLeft(standing, inbox)
    this.sql.stand.run(
      run,
      status,
      since,
      wakeAt ?? null,
      JSON.stringify(waitsFor),
      notes ?? null,
      reason ?? null,
      isHeld ? 1 : 0,
      seq,
      place,
      version
    )
    if (letsOthersGoOn(standing, false)) this.letOthersGoOn(run, standing)
    return wakeAt !== standing.wakeAt
  }

  /** Lets the next runs of the same queue begin. If the run has ended, also notifies its caller and the processes that wait for its end. */
  private letOthersGoOn(run: number, standing: StatusRecord): void {
    const others = one<Pick<RunRow, "id" | "caller" | "workflow" | "queue" | "is_first" | "is_awaited">>(
      this.sql.others,
      run
    )
    if (others === undefined || !letsOthersGoOn(standing, others.is_first === 1)) return
    const [hasEnded, at] = [isEnded(standing.status), standing.since]
    const { id, queue, workflow } = others
    if (queue !== null) {
      if (hasEnded) {
        this.sql.leaveQueue.run(run)
        this.sql.setLatest.run(0, run)
      }
      this.admit(workflow, queue, at)
    }
    if (hasEnded && others.is_awaited === 1) this.awaitedHasEnded()
    const caller = hasEnded && others.caller !== null ? this.row(others.caller) : undefined
    if (caller === undefined || isEnded(caller.status)) return
    this.deliver(caller, { kind: "ended", name: id, payload: "null", at })
  }

  private limitsOf(workflow: string): QueueLimits {
    return readLimits(this.note(limitsName(workflow), undefined))
  }

  /** Lets the next runs of a queue begin. */
  private admit(workflow: string, queue: string, now: number): void {
    const limits = this.limitsOf(workflow)
    const status = limits.rate === undefined ? "running" : "queued"
    const access: Queue = {
      mostRuns: one<{ n: number }>(this.sql.lastRun)!.n,
      usedSlots: () => one<{ count: number }>(this.sql.usedSlots, workflow, queue)!.count,
      next: () => one<{ n: number }>(this.sql.nextInQueue, workflow, queue, limits.keepsOrder ? 1 : 0)?.n,
      due: () => one<{ count: number }>(this.sql.dueInQueue, workflow, queue)!.count,
      begun: (n, after) => one<{ began: number }>(this.sql.begun, workflow, queue, after, n)?.began,
      admit: (run) => void this.sql.admit.run(status, now, run),
      putOff: (run, until) => void this.sql.delay.run(until, run),
      queueDue: () => void this.sql.queueDue.run(workflow, queue, now)
    }
    admit(limits, access, now)
  }

  private deliver(run: RunRow, { at, id, kind, name, payload }: NewMessage): Message {
    const { lastInsertRowid } = this.sql.createMessage.run(run.n, id ?? null, kind, name, payload, at)
    const message = { n: Number(lastInsertRowid), run: run.n, kind, name, payload, at }
    if (run.held === 0) this.sql.wake.run(dueAt(toStanding(run), [message]) ?? null, run.n)
    return message
  }
}

/** Converts a row to a run in its present visit, without the data in other tables. */
const toRun = (row: RunRow, visit: Visit): Omit<LoadedRun, "cells" | "parts" | "inbox"> => {
  // The row has data of the visit in which it was written. The run may have continued since.
  const isPresent = row.seq === visit.seq
  return {
    workflow: row.workflow,
    version: visit.version,
    id: row.id,
    origin: row.origin ?? undefined,
    input: row.input,
    startedAt: row.started_at,
    deadline: row.deadline ?? undefined,
    compensationTimeout: row.compensation_timeout ?? undefined,
    caller: row.caller ?? undefined,
    tags: JSON.parse(row.tags),
    queue: row.queue ?? undefined,
    priority: row.priority,
    trace: row.trace ?? undefined,
    ...toStanding(row),
    notes: isPresent ? (row.notes ?? undefined) : undefined,
    key: row.n,
    isFirst: row.is_first === 1,
    visit,
    recoveries: isPresent ? row.recoveries : 0
  }
}

const toStanding = (row: RunRow): StatusRecord => ({
  status: row.status,
  since: row.since,
  wakeAt: row.wake_at ?? undefined,
  waitsFor: JSON.parse(row.waits_for),
  notes: row.notes ?? undefined,
  reason: row.reason ?? undefined
})

const toPart = <P extends Part>(row: PartRow<P>): Part & Pick<P, "kind"> => ({
  seq: row.seq,
  n: row.n,
  state: row.state,
  kind: row.kind,
  name: row.name,
  value: row.value,
  undo: row.undo === 1,
  life: row.life ?? undefined
})

/** Returns the rows that a statement finds. `Row` describes the columns, and the tables have to match it. */
const all = <Row>(statement: StatementSync, ...parameters: ReadonlyArray<SQLInputValue>): ReadonlyArray<Row> =>
  statement.all(...parameters) as unknown as ReadonlyArray<Row>

/** Returns the first row that a statement finds, in the same way. */
const one = <Row>(statement: StatementSync, ...parameters: ReadonlyArray<SQLInputValue>): Row | undefined =>
  statement.get(...parameters) as Row | undefined
