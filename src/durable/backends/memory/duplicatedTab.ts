/**
 * Copies of `sessionStorage`. A browser makes one for `window.open`, and for a duplicated tab. The runs continue in the first tab, so their
 * copies must not continue by themselves.
 */
import { Effect, Latch, Option, type Scope } from "effect"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import { isEnded } from "../../../core/base/status.ts"
import { holdLock, listenToPage, randomId, webLocks } from "./browserApis.ts"
import type { Memory } from "./MemoryDatabase.ts"
import type { StoredItem } from "./StorageBackedMemory.ts"

/** Time in which the last page of the same tab releases its lock. */
const releaseWithin = "1 second"

const lockOf = ({ id }: Memory): string => `sluice/tab/${id}`

/** Frames share the storage of their tab, so only the top page stands for the tab. */
const tabLocks = (): LockManager | undefined => (window.top === window ? webLocks() : undefined)

/** Whether the tab that has opened this one has the same item. */
const isOfOpener = ({ id }: Memory, name: string): boolean => {
  try {
    return JSON.parse(window.top?.opener.sessionStorage.getItem(name)).id === id
  } catch {
    // There is no opener, it has another origin, or it has no such item.
    return false
  }
}

/** Whether another tab executes the runs of the same item. */
const isInOtherTab = (memory: Memory): Effect.Effect<boolean> => {
  const locks = tabLocks()
  if (locks === undefined || memory.owner === undefined) return Effect.succeed(false)
  const granted = Latch.makeUnsafe()
  return Effect.acquireUseRelease(
    Effect.sync(() => holdLock(locks, lockOf(memory), () => granted.openUnsafe())),
    () => Effect.map(Effect.timeoutOption(granted.await, releaseWithin), Option.isNone),
    (release) => Effect.sync(release)
  )
}

/** Stops the copied runs. One that waits for a signal continues with the next signal in this tab. The others are paused. */
const detach = (memory: Memory): void => {
  memory.id = randomId()
  memory.owner = undefined
  for (const run of memory.runs.values()) {
    const { status, waitsFor } = run.standing
    if (isEnded(status)) continue
    const isAtRest = status === "waiting" && waitsFor.length > 0 && run.inbox.length === 0
    // A rollback cannot be paused. Without an owner and a time, no page takes it.
    const keepsStatus = isAtRest || status === "undoing" || status === "blocked"
    run.holder = undefined
    run.standing = { ...run.standing, status: keepsStatus ? status : "paused", wakeAt: undefined }
  }
}

/** Stops the runs of an item that is a copy. Until the scope closes, copies of this tab can then recognize themselves. */
export const separateFromCopies = (
  item: StoredItem,
  name: string
): Effect.Effect<void, JournalUnavailable, Scope.Scope> =>
  Effect.gen(function* () {
    const { memory } = item
    if (memory.id !== undefined && (isOfOpener(memory, name) || (yield* isInOtherTab(memory)))) {
      yield* item.write(
        Effect.sync(() => detach(memory)),
        "upkeep"
      )
      yield* Effect.logInfo(
        `'${name}' is a copy of the \`sessionStorage\` of another tab, where its runs continue. In this tab, they wait for a signal or for \`resume\``
      )
    }
    const locks = tabLocks()
    if (locks === undefined) return
    item.tryWrite(() => {
      memory.id ??= randomId()
    })
    const hold = () => holdLock(locks, lockOf(memory), () => {})
    let release = hold()
    const stopListening = listenToPage({
      left: () => release(),
      returned: () => {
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
