/**
 * Elects the owner: the one process that executes the runs in a SQLite file.
 *
 * The owner locks a file next to the database, and touches it as a heartbeat. If the owner dies, the operating system
 * releases the lock, and another process takes over immediately. A suspended owner keeps its lock but stops touching
 * the file, so it is replaced when its lease expires.
 *
 * Each takeover increases a counter in the database: the epoch. A former owner sees the new epoch and knows that it was
 * replaced.
 *
 * Even and odd epochs use different lock files. If a suspended process holds the next epoch's file, the new owner skips
 * that epoch. If both files are locked, the new owner deletes and recreates one.
 *
 * All timing uses the real clock, not the application's `Clock`.
 */
import { Clock, Effect, Function, Latch, type Scope } from "effect"
import { BackgroundTask } from "../../../core/base/BackgroundTask.ts"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import { tryFileOperation } from "./connection.ts"
import type { Database } from "./Database.ts"
import { lastHeartbeatAt, OwnerFile, ownerFileName } from "./OwnerFile.ts"
import type { JournalOperations } from "./shared/index.ts"

const pollIntervalMillis = 100

const heartbeatsPerLease = 5

/** The longest delay that Node's timers support. A longer one is treated as one millisecond. */
const maxTimerMillis = 2 ** 31 - 1

interface Term {
  readonly epoch: number
  readonly file: OwnerFile
  readonly timer: NodeJS.Timeout
  readonly held: Set<number>
}

export class Owner {
  private readonly filename: string
  private readonly leaseMillis: number
  private readonly database: Database
  private readonly operations: JournalOperations
  private term: Term | undefined
  /** Called when another process has taken over the runs. */
  private onLost = Function.constVoid
  private readonly notOwnerLatch = Latch.makeUnsafe(true)

  constructor(filename: string, leaseMillis: number, database: Database, operations: JournalOperations) {
    this.filename = filename
    this.leaseMillis = leaseMillis
    this.database = database
    this.operations = operations
  }

  /**
   * The keys of the runs that this process is executing, or `undefined` while it is not the process in charge of
   * executing runs.
   */
  get held(): Set<number> | undefined {
    return this.term?.held
  }

  /** Whether some process is executing the runs and has sent a heartbeat within its lease. */
  get hasOwner(): boolean {
    return (
      this.term !== undefined ||
      Date.now() - lastHeartbeatAt(ownerFileName(this.filename, this.operations.tables.epoch())) < this.leaseMillis
    )
  }

  /** Detects whether another process has taken over the runs. Must be called in a transaction. */
  checkStillOwner(): void {
    const epoch = this.operations.tables.epoch()
    if (this.term === undefined || this.term.epoch === epoch) return
    this.endTerm()
    // Deferred because `onLost` interrupts runs, which must not happen inside a transaction.
    queueMicrotask(this.onLost)
  }

  /**
   * Waits until this process is the one that executes the runs (the owner), and holds that role until the scope closes.
   * If another process takes over, calls `onLost`, waits to become the owner again, and then calls `onRegained`.
   */
  own(onRegained: () => void, onLost: () => void): Effect.Effect<void, JournalUnavailable, Scope.Scope> {
    this.onLost = onLost
    const reacquire = Effect.gen({ self: this }, function* () {
      yield* this.notOwnerLatch.await
      // Yield first, because we may still be inside the transaction that detected the takeover.
      yield* Effect.yieldNow
      yield* Effect.catch(this.becomeOwner, () => sleepOnePoll)
      if (this.term !== undefined) onRegained()
    })
    const reacquiring = new BackgroundTask("take over the runs of the SQLite journal").start(Effect.forever(reacquire))
    return Effect.addFinalizer(() => Effect.sync(() => this.endTerm())).pipe(
      Effect.andThen(this.becomeOwner),
      Effect.andThen(Effect.provideService(reacquiring, Clock.Clock, Clock.Clock.defaultValue())),
      Effect.asVoid
    )
  }

  private readonly becomeOwner = Effect.gen({ self: this }, function* () {
    while (this.term === undefined) {
      const epoch = yield* this.database.read(() => this.operations.tables.epoch())
      yield* this.withLockFile(epoch, (file) => this.awaitOwnerGone(file))
      const hasBegun = (yield* this.tryBeginEpoch(epoch, epoch + 1)) || (yield* this.tryBeginEpoch(epoch, epoch + 2))
      if (!hasBegun) yield* this.beginWithNewFile(epoch)
      if (!hasBegun && this.term === undefined) yield* sleepOnePoll
    }
  })

  /** Waits until the process that has locked `file` dies, or its lease expires. */
  private awaitOwnerGone(file: OwnerFile): Effect.Effect<void, JournalUnavailable> {
    return Effect.gen({ self: this }, function* () {
      let touchedAt = file.lastHeartbeatAt()
      // Count polls rather than measure elapsed time. If this process was itself suspended, a long gap would not mean
      // that the lock holder is unresponsive.
      for (let silentMillis = 0; silentMillis < this.leaseMillis; silentMillis += pollIntervalMillis) {
        if (yield* tryFileOperation(file.filename, () => file.lock())) return
        yield* sleepOnePoll
        if (file.lastHeartbeatAt() !== touchedAt) silentMillis = 0
        touchedAt = file.lastHeartbeatAt()
      }
    })
  }

  /**
   * Tries to take over the runs. First locks the file for `epoch`, then advances the database from `previousEpoch` to
   * `epoch`. Returns whether we got the lock. Even with the lock, the takeover fails if another process advanced the
   * epoch first.
   */
  private tryBeginEpoch(previousEpoch: number, epoch: number): Effect.Effect<boolean, JournalUnavailable> {
    const takeover = this.withLockFile(epoch, (file) =>
      Effect.gen({ self: this }, function* () {
        const isLocked = yield* tryFileOperation(file.filename, () => file.lock())
        if (isLocked)
          yield* this.database.write(() => {
            if (this.operations.ownership.changeOwner(previousEpoch, epoch))
              this.database.afterCommit(() => this.startTerm(epoch, file))
          })
        return isLocked
      })
    )
    return Effect.uninterruptible(takeover)
  }

  /**
   * Takes over the runs from a suspended process by deleting and recreating the lock file that it holds. The
   * transaction ensures that only one process does this.
   */
  private beginWithNewFile(previousEpoch: number): Effect.Effect<void, JournalUnavailable> {
    const epoch = previousEpoch + 1
    const takeover = this.withLockFile(epoch, (file) =>
      this.database.write(() => {
        if (
          this.operations.tables.epoch() === previousEpoch &&
          file.replace() &&
          this.operations.ownership.changeOwner(previousEpoch, epoch)
        )
          this.database.afterCommit(() => this.startTerm(epoch, file))
      })
    )
    return Effect.uninterruptible(takeover)
  }

  private startTerm(epoch: number, file: OwnerFile): void {
    const timer = setInterval(
      () => {
        file.touch()
        // Another process may have taken over the runs while we were suspended. Without this check, we would only
        // notice at our next write.
        Effect.runFork(Effect.ignore(this.database.read(() => this.checkStillOwner())))
      },
      Math.min(this.leaseMillis / heartbeatsPerLease, maxTimerMillis)
    )
    file.touch()
    this.term = { epoch, file, held: new Set(), timer: timer.unref() }
    this.notOwnerLatch.closeUnsafe()
  }

  private endTerm(): void {
    if (this.term === undefined) return
    clearInterval(this.term.timer)
    this.term.file.close()
    this.term = undefined
    this.notOwnerLatch.openUnsafe()
  }

  private withLockFile<A>(
    epoch: number,
    use: (file: OwnerFile) => Effect.Effect<A, JournalUnavailable>
  ): Effect.Effect<A, JournalUnavailable> {
    const filename = ownerFileName(this.filename, epoch)
    return Effect.acquireUseRelease(
      tryFileOperation(filename, () => new OwnerFile(filename)),
      use,
      (file) =>
        Effect.sync(() => {
          if (this.term?.file !== file) file.close()
        })
    )
  }
}

const sleepOnePoll = Effect.callback<void>((resume) => {
  const timer = setTimeout(() => resume(Effect.void), pollIntervalMillis)
  return Effect.sync(() => clearTimeout(timer))
})
