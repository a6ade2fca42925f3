/**
 * Stores the two things that a restart needs from the log of store changes, whose `update` callbacks cannot be stored:
 *
 * - What an undo reads. Its work's changes were taken back, so the store no longer has the id of the booking to cancel.
 * - What a retry of the state goes back to. A failed branch's changes are written with its failure, before anybody knows
 *   whether the whole state will be repeated.
 */
import { Record } from "effect"
import { tryOr } from "../../core/base/tryOr.ts"
import { unset } from "../../core/engine/model/store/KeyLog.ts"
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
  private source: { readonly undone: UndoneChanges; readonly version: number; readonly kept: Map<string, unknown> }

  /** `isUsable` rules out the keys that a migration has converted, because the record has their old values. */
  constructor(log: StoreLog, codecs: Codecs, run: RunToRestore, isUsable: (key: string) => boolean) {
    const { cells: entries, parts, visit } = run
    this.log = log
    this.codecs = codecs
    this.text = entries[entry.name] ?? null
    const stored = entry.read(entries)
    const kept = new Map<string, unknown>()
    if (stored?.seq === visit.seq) {
      const decode = (key: string, text: string | null | undefined) => (isUsable(key) ? this.decode(key, text) : unset)
      for (const [key, { value, works }] of Object.entries(stored.undone))
        log.undone.restore(key, { value: decode(key, value), works: works.map((work) => work || undefined) })
      for (const [key, value] of Object.entries(Record.map(stored.kept, (text, key) => decode(key, text))))
        if (value !== unset) kept.set(key, value)
      if (kept.size > 0)
        log.restore(
          kept,
          parts.filter((part) => part.undo && isDone(part))
        )
    }
    this.source = { undone: log.undone, version: log.undone.version, kept }
  }

  private decode(key: string, text: string | null | undefined): unknown {
    if (text === undefined) return unset
    return text === null ? absent : tryOr(() => freezeCopy(this.codecs.storeEntry(key).decode(text)), unset)
  }

  /** Whether the next write has to store what an undo reads. */
  get isOutdated(): boolean {
    const { undone } = this.log
    return undone === this.source.undone
      ? undone.version !== this.source.version
      : this.text !== null || undone.version > 0
  }

  /** Returns the entry to write, or `undefined` if the journal has it. */
  take({ maxLength, mayRepeat, seq }: RecordedStep): Readonly<Record<string, string | null>> | undefined {
    const { log, source } = this
    const kept = new Map<string, unknown>()
    if (mayRepeat) for (const { keptValue, key } of log.keyLogs) if (keptValue !== unset) kept.set(key, keptValue)
    const isKeptSame =
      kept.size === source.kept.size && [...kept].every(([key, value]) => source.kept.get(key) === value)
    if (isKeptSame && !this.isOutdated) return undefined
    this.source = { undone: log.undone, version: log.undone.version, kept }
    const record = this.encode(seq, kept, maxLength)
    const isEmpty = Record.isEmptyReadonlyRecord(record.kept) && Record.isEmptyReadonlyRecord(record.undone)
    const text = isEmpty ? null : entry.write(record)[entry.name]!
    if (text === this.text) return undefined
    this.text = text
    return { [entry.name]: text }
  }

  private encode(seq: number, keptValues: ReadonlyMap<string, unknown>, maxLength: number): RevocableChanges {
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
    const kept = [...keptValues].flatMap(([key, value]) => {
      const text = encode(key, value)
      return text === undefined ? [] : [[key, text] as const]
    })
    return { seq, undone: Object.fromEntries(undone), kept: Object.fromEntries(kept) }
  }
}
