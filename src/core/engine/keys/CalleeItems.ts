/**
 * Items of one attempt of a forEach in a child in memory, beside those of earlier calls. The durable parent notes them before they begin. It
 * cannot continue an item that has left the list, so it only stops a new item that may be the same.
 */
import { Effect } from "effect"
import type { ItemList, ItemLog } from "../model.ts"
import type { CalledVisits } from "./CalleeKeys.ts"
import { fingerprintOfItem, namingOf, type NamedItem } from "./itemNames.ts"
import { describeMissing, MissingItems } from "./MissingItems.ts"

export class CalleeItems implements ItemLog {
  private readonly called: CalledVisits
  private readonly place: string
  private readonly missing = new MissingItems()
  /** Why an item may not get a key, by its name. */
  readonly doubts: Map<string, string> = new Map()

  constructor(called: CalledVisits, place: string, { hasUndo, hasUnfinished }: ItemList) {
    this.called = called
    this.place = place
    for (const [name, item] of called.itemsAt(place))
      this.missing.add(name, hasUndo && hasUnfinished ? undefined : item)
  }

  see(item: NamedItem): void {
    this.missing.see(item)
  }

  awaitsEarlier(item: NamedItem): boolean {
    return this.missing.isAwaitedBy(item)
  }

  admit(items: ReadonlyArray<NamedItem>): Effect.Effect<void> {
    this.missing.compare(items, this.called.itemTexts)
    const noted = items.filter((item) => this.isCertain(item) && this.note(item))
    return noted.length === 0 ? Effect.void : this.called.store.write
  }

  private isCertain(item: NamedItem): boolean {
    const repeated = this.missing.repeatedBy(item)
    if (repeated !== undefined) this.doubts.set(item.named.name, describeMissing(repeated, item.named.name))
    return repeated === undefined
  }

  private note({ label, named }: NamedItem): boolean {
    return this.called.noteItem(this.place, namingOf(label), named.name, () => fingerprintOfItem(label))
  }

  takeBegun(): ReadonlyArray<NamedItem> {
    return []
  }
}
