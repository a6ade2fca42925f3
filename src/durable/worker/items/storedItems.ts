/**
 * Makes a durable step read its `forEach`'s list once.
 *
 * Suppose that `items` returns the three oldest unpaid invoices, and the process dies after paying two. Calling `items`
 * again would pay five. So the items and their names are stored before the first one starts, and every later attempt
 * uses them. `items` is called again only to continue an unfinished Stream or iterator, or to refresh the values of
 * stored items after an operator's retry or a migration.
 */
import { Effect } from "effect"
import {
  type Branch,
  type BranchSource,
  type ItemList,
  ListSource,
  type StreamSource
} from "../../../core/engine/split/branchSources.ts"
import type { AnyEffect } from "../../../core/graph/HandlerSpec.ts"
import { type ItemHost, ListAttempt } from "./ListAttempt.ts"
import { storeItemByItem } from "./streamedItems.ts"

export const withStoredItems = (
  host: ItemHost,
  list: ItemList,
  execute: (branches: BranchSource | StreamSource) => AnyEffect
): AnyEffect => {
  const attempt = new ListAttempt(host, list)
  const branches = openBranches(host, attempt)
  // A join that has no items gets no write from them.
  const written = branches.size === 0 ? attempt.write : attempt.writeBeforeItems
  return written === undefined ? execute(branches) : Effect.flatMap(written, () => execute(branches))
}

const openBranches = (host: ItemHost, attempt: ListAttempt): BranchSource | StreamSource => {
  const { stored } = attempt
  if (!stored.isComplete || stored.usesStore || attempt.outdated.size > 0) {
    const older = stored.isComplete ? undefined : host.findOlderItems(attempt)
    const source = attempt.openSource(older?.pausedList)
    if (source.size === undefined || !(stored.isEmpty || stored.isComplete))
      return storeItemByItem(attempt, source, older)
    const items = source.takeRemaining()
    if (stored.isComplete) refresh(attempt, items)
    else attempt.store(older?.completeList(items) ?? items, { isComplete: true })
  }
  attempt.endRefresh()
  const branches = attempt.storedBranches()
  return new ListSource(branches.length, (position) => branches[position]!)
}

/** Replaces the values of outdated items with those of their namesakes in `items`. It adds and drops no item. */
const refresh = (attempt: ListAttempt, items: ReadonlyArray<Branch>): void => {
  const matches = items.map((item) => ({ item, name: attempt.storedNameOf(item) }))
  const refreshed = matches.flatMap(({ item, name }) =>
    name !== undefined && attempt.outdated.delete(name) ? attempt.asReplacementOf(name, item) : []
  )
  if (matches.some(({ name }) => name === undefined)) attempt.blockIfMigrationHidesItem()
  if (refreshed.length > 0) attempt.store(refreshed)
}
