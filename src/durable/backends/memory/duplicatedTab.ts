/**
 * Keeps a run from executing twice when the browser copies `sessionStorage`, as it does for `window.open` and for a
 * duplicated tab. The runs continue in the original tab, so their copies must not resume on their own.
 */
import { Effect, Latch, Option, type Scope } from "effect"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import { log } from "../../../core/base/log.ts"
import { isEnded } from "../../../core/base/status.ts"
import { holdLock, listenToPage, randomId, webLocks } from "./browserApis.ts"
import type { MemoryDatabase } from "./MemoryDatabase.ts"
import type { StorageBackedMemory } from "./StorageBackedMemory.ts"

/** After a reload or navigation, how long the tab's previous page may take to release its lock. */
const lockReleaseTimeout = "1 second"

const tabLockName = ({ id }: MemoryDatabase): string => `sluice/tab/${id}`

/** Iframes share their tab's `sessionStorage`, so only the top-level page takes the lock that represents the tab. */
const tabLocks = (): LockManager | undefined => (window.top === window ? webLocks() : undefined)

/** Whether our storage item was copied from the tab that opened this one. A copy has the same id. */
const isCopiedFromOpener = ({ id }: MemoryDatabase, name: string): boolean => {
  try {
    return JSON.parse(window.top?.opener.sessionStorage.getItem(name)).id === id
  } catch {
    // There is no opener, it is cross-origin, or it does not have this item.
    return false
  }
}

/** Whether another tab is executing these same runs. If so, our storage was copied from that tab. */
const isInOtherTab = (memory: MemoryDatabase): Effect.Effect<boolean> => {
  const locks = tabLocks()
  if (locks === undefined || memory.owner === undefined) return Effect.succeed(false)
  const granted = Latch.makeUnsafe()
  return Effect.acquireUseRelease(
    Effect.sync(() => holdLock(locks, tabLockName(memory), () => granted.openUnsafe())),
    () => Effect.map(Effect.timeoutOption(granted.await, lockReleaseTimeout), Option.isNone),
    (release) => Effect.sync(release)
  )
}

/**
 * Keeps copied runs from continuing on their own. A run that is waiting for a signal keeps waiting until this tab sends
 * the signal. All other runs are paused.
 */
const detachCopiedRuns = (memory: MemoryDatabase): void => {
  memory.id = randomId()
  memory.owner = undefined
  for (const run of memory.runs.values()) {
    const { status, waitsFor } = run.standing
    if (isEnded(status)) continue
    const isAwaitingSignal = status === "waiting" && waitsFor.length > 0 && run.inbox.length === 0
    // A run that is rolling back cannot have the status `paused`. It still stops, because no process owns it and
    // nothing will wake it.
    const keepsStatus = isAwaitingSignal || status === "undoing" || status === "blocked"
    run.holder = undefined
    memory.setStatus(run, { ...run.standing, status: keepsStatus ? status : "paused", wakeAt: undefined })
  }
}

/**
 * If this tab's `sessionStorage` was copied from another tab, stops the copied runs. Then holds a lock until the scope
 * closes. A duplicate of this tab finds the lock taken, and so knows that it is a copy.
 */
export const separateFromCopies = (
  item: StorageBackedMemory,
  name: string
): Effect.Effect<void, JournalUnavailable, Scope.Scope> =>
  Effect.gen(function* () {
    const { memory } = item
    if (memory.id !== undefined && (isCopiedFromOpener(memory, name) || (yield* isInOtherTab(memory)))) {
      yield* item.write(
        Effect.sync(() => detachCopiedRuns(memory)),
        "upkeep"
      )
      yield* log(
        "Info",
        `'${name}' is a copy of the \`sessionStorage\` of another tab, where its runs continue. In this tab, they wait for a signal or for \`resume\``
      )
    }
    const locks = tabLocks()
    if (locks === undefined) return
    if (memory.id === undefined)
      item.tryWrite(() => {
        memory.id ??= randomId()
      })
    const hold = () => holdLock(locks, tabLockName(memory), () => {})
    let release = hold()
    const stopListening = listenToPage({
      onSuspend: () => release(),
      onResume: () => {
        release = hold()
      }
    })
    yield* Effect.addFinalizer(() =>
      Effect.sync(() => {
        stopListening()
        release()
      })
    )
  })
