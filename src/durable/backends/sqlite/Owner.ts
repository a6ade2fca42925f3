/**
 * Ownership of the runs in a file, which one process has at a time.
 *
 * The owner has locked a file beside the database. When the owner dies, the system unlocks this file, and the next owner need not wait. An
 * owner that is suspended keeps the lock, but does not touch the file any more. It loses its turn after its lease. A new epoch has then
 * begun, with the other one of two files. The former owner notices its loss by the number of the epoch. While it is suspended, the next
 * epochs all have the file that it has not locked: every second number is left out. If suspended processes have locked both files, the next
 * owner replaces one of them by a new file.
 *
 * All these times are those of the machine, and not of the clock that the program provides.
 */
import { Effect, Function, Latch, type Scope } from "effect"
import type { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import { attempt } from "./connection.ts"
import type { Database } from "./Database.ts"
import { OwnerFile, touchedAt } from "./OwnerFile.ts"
import type { Rules } from "./shared/index.ts"

/** Time after which a waiting process checks again whether it can become the owner, in milliseconds. */
const lookEvery = 100

/** Number of heartbeats of an owner within its lease. */
const touches = 5

/** Longest time of a timer, in milliseconds. With a longer one, it fires every millisecond. */
const longestTimer = 2 ** 31 - 1

interface Turn {
  readonly epoch: number
  readonly file: OwnerFile
  readonly timer: NodeJS.Timeout
  /** Keys of the runs that this process executes. */
  readonly held: Set<number>
}

export class SqliteOwner {
  private readonly filename: string
  private readonly lease: number
  private readonly database: Database
  private readonly rules: Rules
  private turn: Turn | undefined
  /** Called when another process has become the owner of the runs. */
  private lost = Function.constVoid
  /** Open while this process is not the owner. */
  private readonly over = Latch.makeUnsafe(true)

  /** `lease` is the time without a heartbeat after which an owner loses its turn, in milliseconds. */
  constructor(filename: string, lease: number, database: Database, rules: Rules) {
    this.filename = filename
    this.lease = lease
    this.database = database
    this.rules = rules
  }

  /** Keys of the runs that this process executes; `undefined` while it is not the owner. */
  get held(): Set<number> | undefined {
    return this.turn?.held
  }

  /** Whether any process is the owner, and its lease has not ended. */
  get hasOwner(): boolean {
    return this.turn !== undefined || Date.now() - touchedAt(this.fileOf(this.rules.tables.epoch())) < this.lease
  }

  /** Checks in a transaction whether this process has lost its turn. */
  check(): void {
    const epoch = this.rules.tables.epoch()
    if (this.turn === undefined || this.turn.epoch === epoch) return
    this.end()
    // `lost` interrupts runs, which must not happen within a transaction.
    queueMicrotask(this.lost)
  }

  /**
   * Waits until this process is the owner, and keeps it the owner until the scope closes. If the process loses its turn, `lost` is called.
   * It then waits for the next turn, and `regained` is called.
   */
  own(regained: () => void, lost: () => void): Effect.Effect<void, JournalUnavailable, Scope.Scope> {
    this.lost = lost
    const again = Effect.gen({ self: this }, function* () {
      yield* this.over.await
      // This code may still be within the transaction that has noticed the loss.
      yield* Effect.yieldNow
      yield* Effect.catch(this.next, () => pause)
      if (this.turn !== undefined) regained()
    })
    return Effect.addFinalizer(() => Effect.sync(() => this.end())).pipe(
      Effect.andThen(this.next),
      Effect.andThen(Effect.forkScoped(Effect.forever(again))),
      Effect.asVoid
    )
  }

  /** Waits until this process is the owner. */
  private readonly next = Effect.gen({ self: this }, function* () {
    while (this.turn === undefined) {
      const epoch = yield* this.database.read(() => this.rules.tables.epoch())
      yield* this.withFile(epoch, (file) => this.endOf(file))
      const hasBegun = (yield* this.begin(epoch, epoch + 1)) || (yield* this.begin(epoch, epoch + 2))
      if (!hasBegun) yield* this.beginWithNewFile(epoch)
      if (!hasBegun && this.turn === undefined) yield* pause
    }
  })

  /** Waits until the owner that has locked a file has died, or its lease has ended. */
  private endOf(file: OwnerFile): Effect.Effect<void, JournalUnavailable> {
    return Effect.gen({ self: this }, function* () {
      let touchedAt = file.touchedAt()
      // Time is counted in checks. If this process was suspended, too, the passed time says nothing about the owner.
      for (let quiet = 0; quiet < this.lease; quiet += lookEvery) {
        if (yield* attempt(file.filename, () => file.lock())) return
        yield* pause
        if (file.touchedAt() !== touchedAt) quiet = 0
        touchedAt = file.touchedAt()
      }
    })
  }

  /** Begins an epoch after `ended`, unless another process has begun one. Returns `false` if another process has locked its file. */
  private begin(ended: number, epoch: number): Effect.Effect<boolean, JournalUnavailable> {
    const beginning = this.withFile(epoch, (file) =>
      Effect.gen({ self: this }, function* () {
        const isLocked = yield* attempt(file.filename, () => file.lock())
        if (isLocked)
          yield* this.database.write(() => {
            if (this.rules.ownership.changeOwner(ended, epoch)) this.database.afterCommit(() => this.start(epoch, file))
          })
        return isLocked
      })
    )
    return Effect.uninterruptible(beginning)
  }

  /** Begins the next epoch with a new file, unless another process has begun one. The transaction lets one process replace the file. */
  private beginWithNewFile(ended: number): Effect.Effect<void, JournalUnavailable> {
    const epoch = ended + 1
    const beginning = this.withFile(epoch, (file) =>
      this.database.write(() => {
        if (this.rules.tables.epoch() === ended && file.replace() && this.rules.ownership.changeOwner(ended, epoch))
          this.database.afterCommit(() => this.start(epoch, file))
      })
    )
    return Effect.uninterruptible(beginning)
  }

  private start(epoch: number, file: OwnerFile): void {
    const timer = setInterval(
      () => {
        file.touch()
        // Without this check, a process that was suspended for too long would only notice it at its next write.
        Effect.runFork(Effect.ignore(this.database.read(() => this.check())))
      },
      Math.min(this.lease / touches, longestTimer)
    )
    file.touch()
    this.turn = { epoch, file, held: new Set(), timer: timer.unref() }
    this.over.closeUnsafe()
  }

  private end(): void {
    if (this.turn === undefined) return
    clearInterval(this.turn.timer)
    this.turn.file.close()
    this.turn = undefined
    this.over.openUnsafe()
  }

  private fileOf(epoch: number): string {
    return `${this.filename}-owner${epoch % 2}`
  }

  /** Uses the file of an epoch. Closes it afterwards, unless this process has become the owner with it. */
  private withFile<A>(
    epoch: number,
    use: (file: OwnerFile) => Effect.Effect<A, JournalUnavailable>
  ): Effect.Effect<A, JournalUnavailable> {
    const filename = this.fileOf(epoch)
    return Effect.acquireUseRelease(
      attempt(filename, () => new OwnerFile(filename)),
      use,
      (file) =>
        Effect.sync(() => {
          if (this.turn?.file !== file) file.close()
        })
    )
  }
}

const pause = Effect.callback<void>((resume) => {
  const timer = setTimeout(() => resume(Effect.void), lookEvery)
  return Effect.sync(() => clearTimeout(timer))
})
