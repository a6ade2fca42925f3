/** Converts between a step's stored items and the branches of one attempt. */
import { Effect, Function, Predicate } from "effect"
import { deepCopy, maxItemDepth } from "../../../core/base/deepCopy.ts"
import { tryOr } from "../../../core/base/tryOr.ts"
import { ItemNames, stripDuplicateSuffix } from "../../../core/engine/idempotency/itemNames.ts"
import type { Label, NamedItem } from "../../../core/engine/model/work.ts"
import type { Named } from "../../../core/engine/names/idempotencyKeys.ts"
import {
  type Branch,
  type BranchSource,
  type ItemList,
  makeItemSource,
  StreamSource
} from "../../../core/engine/split/branchSources.ts"
import { makeUniqueNameCheck } from "../../../core/engine/split/uniqueNames.ts"
import type { UserCall } from "../../../core/engine/userCode/UserCall.ts"
import { type ItemRoots, type ListEntry, type ListRow, lazyRoots } from "../../encoding/listRows.ts"
import { type StoredValue, UnstorableValue, ValueReader, ValueWriter } from "../../encoding/storedValues.ts"
import type { AmbiguousWorkDetector } from "../idempotency/AmbiguousWorkDetector.ts"
import { quotingItems } from "../owned/BlockReason.ts"
import type { OwnedRun } from "../owned/OwnedRun.ts"
import type { VisitList } from "../owned/VisitList.ts"
import type { VisitParts } from "../steps/VisitParts.ts"
import type { RunWriter } from "../writing/RunWriter.ts"

export interface ItemHost {
  readonly owned: OwnedRun
  readonly writer: RunWriter
  readonly parts: VisitParts
  readonly ambiguity: AmbiguousWorkDetector
  /** Returns `undefined` unless the step has started items that its list lacks. */
  findOlderItems(attempt: ListAttempt): UnlistedItems | undefined
}

/** The items of a step that began without storing its list. `older/OlderItems.ts` describes each member. */
export interface UnlistedItems {
  readonly pausedList: unknown
  rename(item: NamedItem): NamedItem
  takeRestorable(): ReadonlyArray<NamedItem>
  completeList(items: ReadonlyArray<NamedItem>): ReadonlyArray<NamedItem>
  checkNew(item: NamedItem): void
  checkEnd(): void
}

export class ListAttempt {
  private readonly host: ItemHost
  readonly list: ItemList
  readonly stored: VisitList
  /** The names of the stored items whose values are to be read again. */
  readonly outdated: Set<string>
  private readonly reader: ValueReader
  private valueWriter: ValueWriter | undefined
  private call: UserCall | undefined
  /** Maps the name that the current code gives a stored item to the name that it was stored with. */
  private storedNames: ReadonlyMap<string, string> | undefined
  /** The values of the items that were stored before this attempt, or that it has stored. */
  private readonly values = new Map<string, unknown>()

  constructor(host: ItemHost, list: ItemList) {
    this.host = host
    this.list = list
    this.stored = host.owned.visit.openList()
    // The stored items belong to the state that a migration has moved the run from.
    if (!this.stored.isEmpty) host.ambiguity.checkBeforeWork()
    this.reader = new ValueReader((version) => (this.isMigrated(version) ? this.oldRoots(version) : this.roots))
    const finished = new Set(this.stored.needsRefresh ? host.parts.doneBranches : [])
    const isRetried = ({ givenName, name }: ListEntry) =>
      this.stored.needsRefresh && givenName !== undefined && !finished.has(name) && !this.hasNamesake(name)
    this.outdated = new Set(
      this.stored.entries
        .filter((entry) => this.isMigrated(entry.value.version) || isRetried(entry))
        .map(({ name }) => name)
    )
  }

  /** Whether the step's payload or the run's input may have had another form in `version`. */
  private isMigrated(version: number): boolean {
    const { host, visit } = this.host.owned
    return (
      version !== host.code.graph.version && (visit.migrated?.version !== version || visit.migrated.hasOtherPayload)
    )
  }

  /** The attempt's own copies, so that an item from one of them can be found there with `===`. */
  private get roots(): ItemRoots {
    const { visit } = this.list
    return lazyRoots(
      () => visit.payload,
      () => visit.input
    )
  }

  private oldRoots(version: number): ItemRoots {
    const { host, visit } = this.host.owned
    const { migrations } = host.code
    const old = visit.migrated?.old
    return lazyRoots(
      () => old && migrations.payloadIn(version, old.visit),
      () => (old?.visit.version === version ? migrations.inputIn(version, old.input) : undefined)
    )
  }

  /** Items that share a name, as in a step that 0.12.0 began, are told apart only by their order, which a new list may not have kept. */
  private hasNamesake(name: string): boolean {
    const base = stripDuplicateSuffix(name)
    return this.stored.find(base) !== undefined && this.stored.find(`${base}~2`) !== undefined
  }

  /** Returns a function that names the items of one pass over a list. */
  makeNamer(): (label: Label) => Named {
    const { format, itemTexts } = this.host.owned.run.keys
    const names = new ItemNames(itemTexts)
    return (label) => (format.storesItems ? names.nameItem(label) : { name: String(label.index) })
  }

  /** Calls `items`, unless `knownItems` replaces its result. The source's branches have not been stored. */
  openSource(knownItems: unknown): BranchSource | StreamSource {
    const { host, older, run, values, visit } = this.host.owned
    const { kind, labelOf, mayReadInput, read, visit: attempt } = this.list
    const { payload, place } = visit.transition
    const { codecs, graph } = host.code
    const decodeRoots = () =>
      lazyRoots(
        () => codecs.payload(place).decode(payload),
        () => values.forHandler().input
      )
    // Read the stored items before user code can change the payload that they refer to.
    for (const entry of this.stored.entries) tryOr(() => this.valueOf(entry), undefined)
    const roots: ItemRoots = { payload: attempt.payload, input: mayReadInput ? attempt.input : undefined }
    this.valueWriter = new ValueWriter(roots, decodeRoots, graph.version)
    const result = knownItems === undefined ? read() : { items: knownItems }
    const nameOf = this.makeNamer()
    // Releases up to 0.12.0 numbered items with the same name. Renaming them in mid-step would change their keys.
    const hasOldKeys = older?.hasBegunStep(run.seq) || older?.repeatedWork(run.seq) !== undefined
    const checkName = hasOldKeys ? undefined : makeUniqueNameCheck(attempt)
    this.call = result.call
    const source = makeItemSource(attempt, result, (item, index, isUnneeded) => {
      const label = labelOf(item, index, isUnneeded)
      if (!isUnneeded) checkName?.(label)
      return { index, label, named: nameOf(label), kind }
    })
    if (source instanceof StreamSource) {
      this.stored.markAsStream()
      this.host.owned.cancellation.onStream()
    }
    return source
  }

  /**
   * Returns the name under which a source's item is stored, if it is. The current `name` function is also applied to the
   * stored items, so that a deploy can add or change that function.
   */
  storedNameOf({ named: { name } }: NamedItem): string | undefined {
    if (this.storedNames === undefined) {
      const nameOf = this.makeNamer()
      const currentName = (entry: ListEntry) => nameOf(this.list.labelOf(this.valueOf(entry), entry.index)).name
      // A function that was written for another form of the items may throw.
      this.storedNames = new Map(
        this.stored.entries.map((entry) => [tryOr(() => currentName(entry), entry.name), entry.name])
      )
    }
    return this.storedNames.get(name) ?? this.stored.find(name)?.name
  }

  /** Gives a source's item the stored name and index of `name`, so that storing it replaces only that item's value. */
  asReplacementOf(name: string, { label: { item } }: NamedItem): NamedItem {
    const { givenName, index } = this.stored.find(name)!
    return { named: { name }, label: toLabel(index, item, givenName) }
  }

  /** Adds items to the list, and to the run's next write. Throws if one of them cannot be stored. */
  store(items: ReadonlyArray<NamedItem>, { isComplete }: Pick<ListRow, "isComplete"> = {}): void {
    const { pending, run } = this.host.owned
    const values = this.encode(items)
    const entries = items.map(({ label, named: { name } }, position): ListEntry => {
      this.values.delete(name)
      return { name, givenName: label.name, index: label.index!, value: values[position]! }
    })
    pending.addListRow(this.stored.append(run.state, { entries, isComplete, usesStore: this.call?.hasUsedStore }))
  }

  private encode(items: ReadonlyArray<NamedItem>): ReadonlyArray<StoredValue> {
    try {
      return this.valueWriter!.writeAll(items.map(({ label }) => label.item))
    } catch (error) {
      if (!(error instanceof UnstorableValue)) throw error
      const { state, workflow } = this.host.owned.run
      throw new TypeError(
        `An item of state '${state}' in workflow '${workflow}' cannot be stored, because of ${error.message}. List plain data, such as ids, or unchanged parts of the payload or input`
      )
    }
  }

  /** Waits until the journal has the list's rows. `undefined` if it is known to have them. */
  get write(): Effect.Effect<void> | undefined {
    const { owned, writer } = this.host
    const { stored } = this
    if (stored.isWritten) return undefined
    return Effect.suspend(() => {
      const { rowCount } = stored
      // Another attempt of a hedge may have sent the rows, and may still be waiting for the answer.
      const writing = owned.pending.listRows === undefined ? writer.writeLazily(() => undefined) : writer.write({})
      return Effect.map(writing, () => stored.markWritten(rowCount))
    })
  }

  /**
   * Like `write`, but `undefined` if the rows can go with the write that each item makes before it starts. An item whose
   * record has survived a restart makes no such write.
   */
  get writeBeforeItems(): Effect.Effect<void> | undefined {
    const { callsChild, signal, unfinished } = this.list.kind
    // An item that waits for a signal does nothing until it stores that signal.
    if (signal !== undefined) return undefined
    return (callsChild || unfinished !== undefined) && !this.host.parts.hasRecoveredRows ? undefined : this.write
  }

  endRefresh(): void {
    if (this.stored.needsRefresh) this.host.owned.pending.settle(this.stored.endRefresh())
  }

  /**
   * Call this if the source has an item that is not stored. A migration may have changed an item that has no `name`, and
   * then nothing shows which item it was. Its old form must not reach code that expects the new one.
   */
  blockIfMigrationHidesItem(): void {
    const { ambiguity, owned } = this.host
    const hidden = [...this.outdated].find((name) => this.stored.find(name)!.givenName === undefined)
    if (
      hidden === undefined ||
      (this.list.hasName && Predicate.isObjectKeyword(this.valueOf(this.stored.find(hidden)!)))
    )
      return
    ambiguity.block(
      quotingItems(
        (show) =>
          `a migration has changed the items of state '${owned.run.state}', and no name shows which of them was '${show(hidden)}'. Add a \`name\` option that gives an item's old and new form the same name, and use \`Durable.retry\`. Or check what has taken effect, and continue with \`from\``
      )
    )
  }

  valueOf({ name, value }: ListEntry): unknown {
    if (!this.values.has(name)) this.values.set(name, this.reader.read(value, this.valueWriter))
    return this.values.get(name)
  }

  storedBranches(): Array<Branch> {
    return this.stored.entries.map((entry) => this.branchOf(entry, this.valueOf(entry)))
  }

  branchOf({ givenName, index, name }: ListEntry, item: unknown): Branch {
    const { kind } = this.list
    const branch = {
      index: this.stored.positionOf(name)!,
      named: { name },
      label: toLabel(index, item, givenName),
      kind
    }
    return kind.undo === undefined
      ? branch
      : { ...branch, original: toLabel(index, deepCopy(item, Function.identity, maxItemDepth), givenName) }
  }
}

export const toLabel = (index: number, item: unknown, name: string | undefined): Label =>
  name === undefined ? { index, item } : { index, item, name }
