/**
 * Continues a `forEach` that a release up to 0.12.0 began. Those releases stored no list, so `items` is called once more,
 * and the items that had started are added back from their own rows.
 *
 * They named an object without a `name` by its content, and recorded such names in the run's metadata. If one is
 * missing, it may be among the other items in a changed form, and would get a second idempotency key. So the run blocks.
 * It also blocks if a deploy has changed the `name` function, or has turned strings or numbers into objects.
 */

import { Predicate } from "effect"
import { tryOr } from "../../core/base/tryOr.ts"
import { inferStoredNaming, isNamedAfter } from "../../core/engine/idempotency/itemNames.ts"
import { parseItemUsage, usagesForVisit } from "../../core/engine/idempotency/keyUsage.ts"
import type { Label, NamedItem } from "../../core/engine/model/work.ts"
import { firstGeneration, type Named, parseCallingGeneration } from "../../core/engine/names/idempotencyKeys.ts"
import { readData, writeData } from "../encoding/schemalessCodec.ts"
import { hasItem, nameOfBranch, readItem } from "../encoding/storedBranches.ts"
import type { Part } from "../journal/Journal.ts"
import { readDuplicateItemNames, readNameSample } from "../records/metadata.ts"
import { type Data, readUnsettled } from "../records/parts.ts"
import type { UnlistedItems } from "../worker/items/ListAttempt.ts"
import { type ItemHost, type ListAttempt, toLabel } from "../worker/items/ListAttempt.ts"
import { quotingItems } from "../worker/owned/BlockReason.ts"
import type { InheritedKeyCheck } from "./InheritedKeyCheck.ts"
import { OlderKeys } from "./OlderKeys.ts"
import type { EarlierVisits } from "./stored/earlierVisits.ts"

export class OlderItems implements UnlistedItems {
  private readonly host: ItemHost
  private readonly attempt: ListAttempt
  /** The started items that the journal can restore, and that the source has not returned yet. */
  private readonly restorable = new Map<string, NamedItem>()
  /** The items that the source must return, because the journal cannot restore them. */
  private readonly required = new Set<string>()
  /** The objects without a `name` that may have taken effect, and that the source has not returned yet. */
  private readonly unnamed = new Set<string>()
  /** The strings and numbers that were their own names, and that the source has not returned yet. */
  private readonly values = new Set<string>()
  private readonly known = new Set<string>()
  /** Set if the step's keys are based on the items themselves. They must stay so, even if a deploy has added a `name` option. */
  private nameByContent: ((label: Label) => Named) | undefined

  /** Returns `undefined` if the step has no records from such a release. */
  static find(host: ItemHost, attempt: ListAttempt): OlderItems | undefined {
    const { loaded, run } = host.owned
    const { check, earlier } = run.keys instanceof OlderKeys ? run.keys : {}
    if (!run.keys.format.storesItems || (loaded.visit.seq !== run.seq && earlier === undefined)) return undefined
    const older = new OlderItems(host, attempt, earlier, check)
    return older.known.size > 0 || older.pausedList !== undefined ? older : undefined
  }

  private constructor(
    host: ItemHost,
    attempt: ListAttempt,
    earlier: EarlierVisits | undefined,
    check: InheritedKeyCheck | undefined
  ) {
    this.host = host
    this.attempt = attempt
    const rows = [...startedRows(host)].filter(([name]) => attempt.stored.find(name) === undefined)
    for (const [name, part] of rows) this.addRow(name, part)
    const { run } = host.owned
    const usages = usagesForVisit(run.metadata, run.seq)
    // With an `.undo`, the rows show every item that has started and was not undone. But today's `.undo` may have
    // replaced a `.compensate`, which stored only finished items. So only a row can prove that the old code had one.
    const hadUndo = rows.some(([, part]) => part?.kind === "unfinished" && readUnsettled(part) === undefined)
    const mayLackRows = attempt.list.kind.callsChild || !hadUndo
    for (const name of contentNames(usages)) this.addUnnamed(name, mayLackRows, mayLackRows)
    for (const name of contentNames(earlier?.usagesAt(run.seq) ?? [])) {
      const work = { ...firstGeneration, branch: { name } }
      this.addUnnamed(name, check!.mayBeInEffect(earlier!.workOf(run.seq)!, work), false)
    }
    for (const [usage, index] of usages) {
      // They also recorded one sample of any other kind of name, which shows if a deploy has added or removed `name`.
      const sample = parseItemUsage(usage)
      if (sample?.naming === "value") {
        this.addUnnamed(sample.name, false, false)
        this.values.add(sample.name)
      }
      if (sample?.naming === "name" && !attempt.list.hasName) this.require(sample.name)
      const call = readNameSample(usage)
      if (call !== undefined && this.isRenamed(...call, index)) this.require(call[0])
    }
    // If the first of two equal payments has left the list, the second would get its key.
    for (const names of readDuplicateItemNames(usages))
      if (mayLackRows || names.some((name) => this.known.has(name))) for (const name of names) this.require(name)
  }

  private addRow(name: string, part: Part | undefined): void {
    const record = part && { ...readItem(part.value), name }
    const { hasName, resultsIncludeItems } = this.attempt.list
    const naming = record && inferStoredNaming(record)
    // Up to 0.1.0c, a row lacks an object that is not plain JSON, so it does not say how that was named.
    const mayBeUnnamed = !hasName && record !== undefined && naming === undefined && record.stored === undefined
    if (naming === "content" || mayBeUnnamed) this.addUnnamed(name, true, false)
    if (naming === "value") this.values.add(name)
    const isWhole = record !== undefined && ("item" in record || record.stored?.isWhole === true)
    const needsItem = part?.kind !== "item" || resultsIncludeItems || part.undo
    // Only a whole item can be matched with its new name.
    const isRenamed = record?.stored !== undefined && this.isRenamed(name, record.stored.data, record.index)
    if (record === undefined || (!isWhole && (needsItem || isRenamed))) this.require(name)
    else {
      const item = "item" in record ? record.item : isWhole ? readData(record.stored!.data) : undefined
      this.known.add(name)
      this.restorable.set(name, { named: { name }, label: toLabel(record.index, item, hasName ? name : undefined) })
    }
  }

  /** `fields` holds what the old `name` function read. If the current one needs more, nothing shows a change. */
  private isRenamed(name: string, fields: Data, index: number): boolean {
    const currentName = tryOr(() => this.attempt.list.labelOf(readData(fields), index).name, undefined)
    return currentName !== undefined && !isNamedAfter({ name }, currentName)
  }

  private addUnnamed(name: string, mayBeInEffect: boolean, isRequired: boolean): void {
    this.nameByContent ??= this.attempt.makeNamer()
    this.known.add(name)
    if (mayBeInEffect && this.attempt.stored.find(name) === undefined) this.unnamed.add(name)
    if (isRequired) this.require(name)
  }

  private require(name: string): void {
    this.known.add(name)
    if (!this.restorable.has(name) && this.attempt.stored.find(name) === undefined) this.required.add(name)
  }

  /** The list that a pause stored in the checkpoint. It takes the place of the call of `items`. */
  get pausedList(): unknown {
    const { migrated, restart } = this.host.owned.visit
    const { items } = restart.data
    if (items === undefined || migrated?.hasOtherPayload || !this.attempt.stored.isEmpty) return undefined
    const { payload } = this.attempt.list.visit
    // Prefer the payload's own list to an equal copy, so that a branch can still find its item there with `===`.
    const lists = (Array.isArray(payload) ? [payload] : Object.values(Object(payload))).filter(Array.isArray)
    return (
      lists.find((list) => JSON.stringify(writeData(list, Infinity)?.data) === items) ?? readData(JSON.parse(items))
    )
  }

  /** Gives a source's item the name that the older release would have given it, and records that it has reappeared. */
  rename({ label, named }: NamedItem): NamedItem {
    const { index, item } = label
    const oldName = this.nameByContent?.({ index: index!, item }) ?? named
    this.markSeen(oldName.name)
    return { label, named: oldName }
  }

  private markSeen(name: string): void {
    this.restorable.delete(name)
    this.required.delete(name)
    this.unnamed.delete(name)
    this.values.delete(name)
  }

  /** Returns the started items that the source has not returned, in their original order. */
  takeRestorable(): ReadonlyArray<NamedItem> {
    const items = [...this.restorable.values()].sort((a, b) => a.label.index! - b.label.index!)
    // A `name` function recognizes these items even if their content has changed.
    if (this.attempt.list.hasName) for (const name of this.restorable.keys()) this.unnamed.delete(name)
    this.restorable.clear()
    return items
  }

  /** Returns the list to store, given what `items` has returned. */
  completeList(items: ReadonlyArray<NamedItem>): ReadonlyArray<NamedItem> {
    const [nameOf, { labelOf }] = [this.attempt.makeNamer(), this.attempt.list]
    const started = [...this.restorable.values()].sort((a, b) => a.label.index! - b.label.index!)
    const startedByCurrentName = new Map(
      started.map(({ label, named }) => [tryOr(() => nameOf(labelOf(label.item, label.index!)), named).name, named])
    )
    const renamed = items.map((item) => ({ item, oldName: this.rename(item).named }))
    const current = renamed.map(({ item: { label, named }, oldName }) => {
      const match = this.known.has(oldName.name) ? undefined : startedByCurrentName.get(named.name)
      if (match === undefined || !this.restorable.has(match.name)) return { label, named: oldName }
      this.markSeen(match.name)
      return { label, named: match }
    })
    const missing = this.takeRestorable()
    for (const item of current) this.checkNew(item)
    this.checkEnd()
    return [...missing, ...current]
  }

  checkNew({ label, named }: NamedItem): void {
    if (this.known.has(named.name)) return
    const [unnamed] = this.unnamed
    const [value] = Predicate.isObjectKeyword(label.item) ? this.values : []
    const missing = unnamed ?? value
    if (missing !== undefined) this.block(missing)
  }

  checkEnd(): void {
    const [missing] = this.required
    if (missing !== undefined) this.block(missing)
  }

  private block(name: string): never {
    const { ambiguity, owned } = this.host
    // If a migration has moved the run here, this is a branch of the old state, and `items` could never return it.
    ambiguity.checkBeforeWork()
    return ambiguity.block(
      quotingItems(
        (show) =>
          `state '${owned.run.state}' has begun item '${show(name)}', which \`items\` no longer returns. Make \`items\` return it again, and use \`Durable.retry\`. Or check what has taken effect, and continue with \`from\``
      )
    )
  }
}

const contentNames = (usages: ReadonlyArray<readonly [string, number]>): ReadonlyArray<string> =>
  usages.flatMap(([usage]) => {
    const item = parseItemUsage(usage)
    return item?.naming === "content" ? item.name : []
  })

/** Returns the items that an earlier process started and that were not undone, each with its row if it has one. */
const startedRows = ({ owned: { loaded, run }, parts }: ItemHost): Map<string, Part | undefined> => {
  const started = new Map<string, Part | undefined>(parts.recoveredBranches.map((name) => [name, undefined]))
  for (const part of loaded.visit.seq === run.seq ? loaded.parts : []) {
    // Ignore stored `split` branches, which remain if a deploy has turned the state into a `forEach`.
    if (part.kind === "branch" || (part.kind === "unfinished" && !hasItem(part))) started.delete(part.name)
    if (!hasItem(part)) continue
    // A finished child workflow with nothing to undo leaves only a `called` row in the journal. Its item must still
    // count as started.
    const isCalled = part.kind === "called" && !run.keys.generations.hasEnded(parseCallingGeneration(part.name))
    if (isCalled || started.has(nameOfBranch(part))) started.set(nameOfBranch(part), part)
  }
  return started
}
