/**
 * Holds the work records of the current state, and turns their changes into journal rows. Every write of the run takes
 * those rows along, so the journal always has the records of one moment. `recordRules.ts` has the rules.
 */

import { type Cause, Iterable, Record } from "effect"
import { parseCallingGeneration } from "../../../core/engine/names/idempotencyKeys.ts"
import { branchRecord, isBranchWorkRecord, isStateWorkRecord } from "../../../core/engine/names/storedNames.ts"
import { branchSpec } from "../../../core/graph/branchSpecs.ts"
import { builtInInfoOf } from "../../../core/graph/guardProtocol.ts"
import { isRace } from "../../../core/graph/joinTraits.ts"
import { withoutStackFrames } from "../../encoding/causeCodec.ts"
import { isDurableChildCall } from "../../encoding/childSteps.ts"
import type { StoreBuffer } from "../../encoding/runStore.ts"
import type { LoadedRun, Part } from "../../journal/Journal.ts"
import { workRecordNumbers } from "../../journal/progressRows.ts"
import { currentUndoRow } from "../../records/parts.ts"
import { isReplaced } from "../../records/replacedChildren.ts"
import type { WorkEntry } from "../../records/workRecords.ts"
import {
  addressOf,
  branchAddress,
  branchAt,
  isWorkRecordRow,
  readWorkEntries,
  stateAddress,
  toWorkRecordRow
} from "../../records/workRecords.ts"
import type { WorkerHost } from "../host/WorkerHost.ts"
import { BranchDeadlines } from "../stopping/storedDeadlines.ts"
import type { CurrentVisit } from "./CurrentVisit.ts"
import { type StoredFailures, storedFailuresOf } from "./faithfulFailures.ts"
import { toCurrentRecord } from "./movedFailures.ts"
import type { PendingChange } from "./PendingChange.ts"
import type { LiveEntry, LiveRecord, RecordEvent, StorageFacts } from "./recordRules.ts"
import { applyEvent, isStored } from "./recordRules.ts"
import type { StopController } from "./StopController.ts"

/** The members of `OwnedRun` that this class needs. We cannot import that class, because it imports this file. */
interface Owner {
  readonly host: WorkerHost
  readonly loaded: LoadedRun
  readonly seq: number
  readonly visit: CurrentVisit
  readonly cells: StoreBuffer
  readonly pending: PendingChange
  readonly stop: StopController
}

const emptyJson = "{}"

export class WorkRecords {
  private readonly owned: Owner
  private readonly byAddress = new Map<string, LiveRecord>()
  /** The rows that the journal has, or is about to get. A record that changes gets a new row. */
  private readonly rows = new Map<string, Part>()
  private readonly changed = new Set<string>()
  /** The entries that an earlier process stored, and that the restarted work has not reached yet. */
  private readonly unreplayed = new Set<string>()
  private hasUndoneWork: boolean
  private nextNumber: number = workRecordNumbers.first
  /** The timeouts of branches as they were when the run was loaded. */
  readonly loadedDeadlines: BranchDeadlines

  constructor(owned: Owner) {
    this.owned = owned
    this.hasUndoneWork = currentUndoRow(owned.loaded) !== undefined
    for (const row of owned.loaded.parts) if (isWorkRecordRow(row)) this.load(row)
    if (this.rows.size > 0) for (const event of eventsSinceWrite(owned)) this.applyToAll(event)
    for (const [name, { begun }] of this.entries) {
      this.unreplayed.add(name)
      if (begun !== undefined) owned.visit.notes.recordBegunAttempt(begun)
    }
    this.loadedDeadlines = new BranchDeadlines(this.entries)
  }

  private load(row: Part): void {
    const { machine } = this.owned.host.code
    const node = machine.nodes.get(this.owned.visit.transition.place)!
    const entries = readWorkEntries({ parts: [row] }).map(([name, { cause: json, ...entry }]): [string, LiveEntry] => {
      if (json === undefined) return [name, entry]
      const cause = this.failures.decode(json)
      const layers = entry.layers && Object.fromEntries(node.layers)
      return [toCurrentRecord(name, cause, entry, { machine, node }), { ...entry, cause, layers }]
    })
    const address = addressOf(entries[0]![0])
    this.byAddress.set(address, Object.fromEntries(entries))
    this.rows.set(address, row)
    this.nextNumber = Math.max(this.nextNumber, row.n + 1)
  }

  private get failures(): StoredFailures {
    return storedFailuresOf(this.owned.host)
  }

  get isEmpty(): boolean {
    return this.byAddress.size === 0
  }

  get hasUnreplayed(): boolean {
    return this.unreplayed.size > 0
  }

  get entries(): Iterable<readonly [string, LiveEntry]> {
    return [...this.byAddress.values()].flatMap((record) => Object.entries(record))
  }

  at(address: string): LiveRecord {
    return this.byAddress.get(address) ?? {}
  }

  get(name: string): LiveEntry | undefined {
    return this.isEmpty ? undefined : this.byAddress.get(addressOf(name))?.[name]
  }

  /** Returns an entry only if an earlier process stored it, and the work has not reached it yet. */
  peek(name: string): LiveEntry | undefined {
    return this.unreplayed.has(name) ? this.get(name) : undefined
  }

  /** Like `peek`, but only once. If the same work executes again, it starts from the beginning. */
  replay(name: string): LiveEntry | undefined {
    return this.unreplayed.delete(name) ? this.get(name) : undefined
  }

  /** Like `replay`, but leaves an entry alone that has no failure. */
  replayFailure(name: string): Cause.Cause<unknown> | undefined {
    return this.peek(name)?.cause && this.replay(name)!.cause
  }

  set(name: string, entry: LiveEntry): void {
    // A result may still arrive during a shutdown, and must be stored with the timeout that it has missed.
    if (!this.owned.stop.isSuspended || entry.handledAt !== undefined)
      this.change(addressOf(name), { _tag: "set", name, entry })
    this.unreplayed.delete(name)
  }

  forget(name: string): void {
    if (this.get(name) !== undefined) this.apply(addressOf(name), { _tag: "set", name, entry: undefined })
  }

  /** Does nothing once the run is suspended, because that interrupts its work without ending it. */
  apply(address: string, event: RecordEvent): void {
    if (!this.owned.stop.isSuspended) this.change(address, event)
  }

  applyToAll(event: RecordEvent): void {
    for (const address of this.byAddress.keys()) this.change(address, event)
  }

  private change(address: string, event: RecordEvent): void {
    const before = this.at(address)
    const record = applyEvent(address, before, event)
    const names = Object.keys({ ...before, ...record }).filter((name) => record[name] !== before[name])
    if (names.length === 0) return
    for (const name of names) if (record[name] === undefined) this.unreplayed.delete(name)
    if (Record.isEmptyReadonlyRecord(record)) this.byAddress.delete(address)
    else this.byAddress.set(address, record)
    if (this.byAddress.has(address) || this.rows.has(address)) this.changed.add(address)
    else this.changed.delete(address)
  }

  /** More failures are stored from the state's first undo on. See `isStored`. */
  onUndoRecorded(): void {
    if (!this.hasUndoneWork) for (const address of this.byAddress.keys()) this.changed.add(address)
    this.hasUndoneWork = true
  }

  /** Whether the next write may have to change the record at `address`. */
  isUnwritten(address: string): boolean {
    return this.changed.has(address) && (this.rows.get(address)?.value ?? emptyJson) !== this.serialize(address)
  }

  /** Whether a restart would repeat an attempt, because the journal would not give its failure back unchanged. */
  get hasLossyFailure(): boolean {
    return Iterable.some(this.entries, ([, { cause }]) => cause !== undefined && !this.failures.survives(cause))
  }

  get replaysStateFailure(): boolean {
    return Record.some(
      this.at(stateAddress),
      (entry, name) => isStateWorkRecord(name) && entry.handledAt === undefined && isStored(name, entry, this.facts)
    )
  }

  /** Makes the next write delete all records, because the state or the run ends with it. */
  clear(): void {
    for (const address of this.rows.keys()) this.changed.add(address)
    // This runs at every transition, and clearing even an empty collection allocates.
    if (this.byAddress.size > 0) this.byAddress.clear()
    if (this.unreplayed.size > 0) this.unreplayed.clear()
    this.hasUndoneWork = false
  }

  /** Adds the changed records to the write that is being built. */
  flush(): void {
    if (this.changed.size === 0) return
    const { cells, pending, visit } = this.owned
    const outdated: Array<Part> = []
    for (const address of this.changed) {
      const [json, row] = [this.serialize(address), this.rows.get(address)]
      if (json === (row?.value ?? emptyJson)) continue
      if (row !== undefined) outdated.push(row)
      this.rows.delete(address)
      if (json === emptyJson) continue
      const added = toWorkRecordRow({ seq: visit.seq, n: this.nextNumber++ }, visit.transition.place, json)
      this.rows.set(address, added)
      pending.addRow(added)
      // A restart will not make the store changes of failed work again, so they belong in the same write.
      const branch = branchAt(address)
      if (!this.repeatsAttempt(address)) cells.writeFailed(branch === undefined ? [] : [branch])
    }
    this.changed.clear()
    pending.settleAll(outdated.map(({ n, seq }) => ({ seq, n })))
  }

  /** A restart resumes a branch at its catch, even if the failure of the work itself is not stored. */
  private repeatsAttempt(address: string): boolean {
    const failures = Object.entries(this.at(address)).filter(([name]) => isBranchWorkRecord(name))
    return failures.length > 0 && !failures.some(([name, entry]) => isStored(name, entry, this.facts))
  }

  private get facts(): StorageFacts {
    const { host } = this.owned
    return {
      hasUndoneWork: this.hasUndoneWork,
      restartsOften: host.invocation !== undefined,
      isGuardedChange: (name) => this.isGuardedChange(name),
      survivesJournal: (cause) => this.failures.survives(cause)
    }
  }

  private isGuardedChange(name: string): boolean {
    const { cells, host, visit } = this.owned
    const branch = branchAt(addressOf(name))
    if (branch === undefined || name !== branchRecord(branch, "work", 0)) return false
    const { policies = [] } = branchSpec(host.code.machine.specs.get(visit.transition.place)?.work, branch) ?? {}
    const hasOwnGuard = policies.some((policy) => policy._tag === "guard" && !builtInInfoOf(policy.guard))
    return hasOwnGuard && cells.hasFailedChanges(branch)
  }

  private serialize(address: string): string {
    const record = this.byAddress.get(address)
    if (record === undefined) return emptyJson
    const { facts } = this
    const stored = Record.filter(record, (entry, name) => isStored(name, entry, facts))
    const toJson = (cause: Cause.Cause<unknown>): string => {
      const json = this.failures.encode(cause)
      // A forEach may have thousands of failures, so those of branches lose their stack traces.
      return branchAt(address) === undefined ? json : withoutStackFrames(json)
    }
    return JSON.stringify(
      Record.map(
        stored,
        ({ cause, isProvisional: _, ...entry }): WorkEntry => ({ ...entry, cause: cause && toJson(cause) })
      )
    )
  }
}

/** Whether the run is in a join that wants only some of its branches. One that merely has `within` wants all. */
export const choosesWinners = ({ host, visit }: Pick<Owner, "host" | "visit">): boolean =>
  isRace(host.code.graph.places.find(({ name }) => name === visit.transition.place)?.work)

/** Operators do not change the records. They leave a time in the checkpoint, which is applied when the run is loaded. */
const eventsSinceWrite = (owned: Owner): ReadonlyArray<RecordEvent> => {
  const { delaysEndedAt, endedAt, pause } = owned.visit.operatorMarks
  const events: Array<RecordEvent> = []
  if (owned.visit.migrated?.movedFrom !== undefined) events.push({ _tag: "moved" })
  if (endedAt !== undefined) {
    const calls = owned.loaded.parts.filter((part) => isDurableChildCall(part) && isReplaced(owned, part.name))
    const branches = calls.map(({ name }) => parseCallingGeneration(name).branch?.name)
    const replaced = new Set(branches.map((branch) => (branch === undefined ? stateAddress : branchAddress(branch))))
    events.push({ _tag: "reopened", at: endedAt, keepsLosers: choosesWinners(owned), replaced })
  }
  if (pause !== undefined) events.push({ _tag: "resumed", pause })
  if (delaysEndedAt !== undefined) events.push({ _tag: "delaysEnded", at: delaysEndedAt })
  return events
}
