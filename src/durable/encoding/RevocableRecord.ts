/**
 * Stores the two things that a restart needs from the log of store changes, whose `update` callbacks cannot be stored:
 *
 * - What an undo reads. Its work's changes were taken back, so the store no longer has the id of the booking to cancel.
 * - What a retry goes back to. The changes of failed work are written with its failure, before anybody knows whether
 *   it will be repeated.
 */
import { Record } from "effect"
import { tryOr } from "../../core/base/tryOr.ts"
import { unset } from "../../core/engine/model/store/Change.ts"
import type { Revocable } from "../../core/engine/model/store/RevocableWrites.ts"
import type { StoreLog } from "../../core/engine/model/store/StoreLog.ts"
import type { UndoneChanges } from "../../core/engine/model/store/UndoneChanges.ts"
import { freezeCopy } from "../../core/graph/frozenValues.ts"
import { absent } from "../../core/graph/storeValues.ts"
import type { RevocableChanges } from "../journal/entryValues.ts"
import type { LoadedRun } from "../journal/Journal.ts"
import { runEntries } from "../journal/runEntries.ts"
import type { Codecs } from "./codecs.ts"
import { isDone } from "./storedBranches.ts"

const entry = runEntries.revocableChanges

/**
 * One failed item would otherwise make each later write of its batch store a large value a second time. Unless the state
 * has a retry of its own, that only serves an operator's retry after a restart, so we give up after some writes.
 */
const maxSmallLength = 10_000
const maxLargeValues = 100

type ByKey = ReadonlyMap<string, Revocable>

export type RunToRestore = Pick<LoadedRun, "cells" | "parts" | "visit">

/** The step that the record describes. */
export interface RecordedStep {
  readonly seq: number
  readonly mayRepeat: boolean
  /** How many characters the record's values may have together. */
  readonly maxLength: number
}

export class RevocableRecord {
  private readonly log: StoreLog
  private readonly codecs: Codecs
  /** The entry as the journal has it. */
  private text: string | null
  /** What `text` was made from. */
  private source: { readonly undone: UndoneChanges; readonly version: number; readonly revocable: ByKey }
  private largeValues = { seq: -1, counts: new Map<string, number>() }

  /** `isUsable` rules out the keys that a migration has converted, because the record has their old values. */
  constructor(log: StoreLog, codecs: Codecs, run: RunToRestore, isUsable: (key: string) => boolean) {
    const { cells: entries, parts, visit } = run
    this.log = log
    this.codecs = codecs
    this.text = entries[entry.name] ?? null
    const stored = entry.read(entries)
    if (stored?.seq === visit.seq) {
      const decode = (key: string, text: string | null | undefined) => (isUsable(key) ? this.decode(key, text) : unset)
      for (const [key, { value, works }] of Object.entries(stored.undone))
        log.undone.restore(key, { value: decode(key, value), works: works.map((work) => work || undefined) })
      const revocable = new Map<string, Revocable>()
      for (const key of Object.keys({ ...stored.kept, ...stored.shares }).filter(isUsable)) {
        const shares = stored.shares?.[key] ?? { "": null }
        const kept = this.decode(key, stored.kept[key])
        if (kept !== unset || areRows(shares)) revocable.set(key, { kept, shares })
      }
      log.restore(revocable, stored.keepsResults ? [] : parts.filter((part) => part.undo && isDone(part)))
    }
    this.source = { undone: log.undone, version: log.undone.version, revocable: this.revocable }
  }

  private get revocable(): ByKey {
    const byKey = new Map<string, Revocable>()
    for (const { key, revocable } of this.log.keyLogs) if (revocable !== undefined) byKey.set(key, revocable)
    return byKey
  }

  private decode(key: string, text: string | null | undefined): unknown {
    if (text === undefined) return unset
    return text === null ? absent : tryOr(() => freezeCopy(this.codecs.storeEntry(key).decode(text)), unset)
  }

  /** Whether the next write has to store what an undo reads. */
  private get isOutdated(): boolean {
    const { undone } = this.log
    return undone === this.source.undone
      ? undone.version !== this.source.version
      : this.text !== null || undone.version > 0
  }

  /** Returns the entry to write, or `undefined` if the journal has it. */
  take(step: RecordedStep): Readonly<Record<string, string | null>> | undefined {
    const { log, revocable, source } = this
    const isSame =
      revocable.size === source.revocable.size &&
      [...revocable].every(([key, now]) => source.revocable.get(key) === now)
    if (isSame && !this.isOutdated) return undefined
    this.source = { undone: log.undone, version: log.undone.version, revocable }
    const record = this.encode(step, revocable)
    const isEmpty = record.shares === undefined && Record.isEmptyReadonlyRecord(record.undone)
    const text = isEmpty ? null : entry.write(record)[entry.name]!
    if (text === this.text) return undefined
    this.text = text
    return { [entry.name]: text }
  }

  private encode({ maxLength, mayRepeat, seq }: RecordedStep, revocable: ByKey): RevocableChanges {
    const { codecs, log } = this
    let room = maxLength
    const encode = (key: string, value: unknown): string | null | undefined => {
      if (value === absent) return null
      const text = value === unset ? undefined : tryOr(() => codecs.storeEntry(key).encode(value), undefined)
      if (text === undefined || text.length > room) return undefined
      room -= text.length
      return text
    }
    const undone = [...log.undone.toViews((key) => log.keyLog(key))].map(([key, { value, works }]) => {
      const text = encode(key, value)
      return [
        key,
        { works: works.map((work) => String(work ?? "")), ...(text !== undefined && { value: text }) }
      ] as const
    })
    if (this.largeValues.seq !== seq) this.largeValues = { seq, counts: new Map() }
    const { counts } = this.largeValues
    const described = [...revocable].flatMap(([key, { kept, shares }]) => {
      const largeCount = counts.get(key) ?? 0
      const text = mayRepeat || largeCount < maxLargeValues ? encode(key, kept) : undefined
      if (kept !== unset && text !== null && (text?.length ?? Infinity) > maxSmallLength)
        counts.set(key, largeCount + 1)
      return text !== undefined || areRows(shares) ? [{ key, shares, text }] : []
    })
    return {
      seq,
      undone: Object.fromEntries(undone),
      kept: Object.fromEntries(described.flatMap(({ key, text }) => (text === undefined ? [] : [[key, text]]))),
      ...(described.length > 0 && {
        shares: Object.fromEntries(described.map(({ key, shares }) => [key, shares])),
        ...(!mayRepeat && { keepsResults: true })
      })
    }
  }
}

const areRows = (shares: Revocable["shares"]): boolean => Object.values(shares).some(Array.isArray)
