/**
 * Stops the tabs of an older release before their `localStorage` item is upgraded.
 *
 * Nobody can close a visitor's old tabs during a deploy. An upgrade locks them out, but their leader would not notice
 * that it has been replaced, because it can no longer read the item. So it would go on with its steps while we repeat or
 * undo them. Therefore we first name another leader in the old format, which makes it interrupt its steps.
 */
import { Clock, Effect, Exit, Latch, Result } from "effect"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import { holdLock, randomId } from "./browserApis.ts"
import { latestFormat } from "./MemoryDatabase.ts"
import type { StorageBackedMemory } from "./StorageBackedMemory.ts"
import type { WriteLock } from "./WriteLock.ts"

/** Each format has its own lock, because a tab that is locked out would hold the lock until it is closed. */
export const leaderLockName = (format: number, itemName: string): string =>
  format < 3 ? `sluice/execute/${itemName}` : `sluice/execute-${format}/${itemName}`

const requestIntervalMillis = 250

/** Each request stops one tab. A tab that ignores them all is hanging, and must not keep the runs for ever. */
const maxRequests = 40

/** Calls `upgrade` while holding the older tabs' lock, so that none of them can become the leader again. */
export const afterOlderTabsStop = (
  locks: LockManager,
  writeLock: WriteLock,
  item: StorageBackedMemory,
  itemName: string,
  upgrade: Effect.Effect<void, JournalUnavailable>
): Effect.Effect<void, JournalUnavailable> =>
  Effect.gen(function* () {
    const granted = Latch.makeUnsafe()
    const request = () => holdLock(locks, leaderLockName(item.format, itemName), () => granted.openUnsafe())
    yield* Effect.acquireRelease(Effect.sync(request), Effect.sync)
    for (let count = 0; count < maxRequests; count++) {
      yield* Effect.timeoutOption(granted.await, requestIntervalMillis)
      if (granted.isOpen()) break
      yield* writeLock.whenHeld(() => replaceOlderLeader(item, itemName))
    }
    yield* upgrade
  }).pipe(Effect.scoped, Effect.provideService(Clock.Clock, Clock.Clock.defaultValue()))

const replaceOlderLeader = (item: StorageBackedMemory, itemName: string): Exit.Exit<void> => {
  // Another new tab may have upgraded the item meanwhile, and be its leader.
  if (Exit.isSuccess(item.refresh()) && item.format < latestFormat) {
    const stored = JSON.parse(localStorage.getItem(itemName)!)
    // If the storage is full, the upgrade reports that.
    Result.try(() => localStorage.setItem(itemName, JSON.stringify({ ...stored, owner: randomId() })))
  }
  return Exit.void
}
