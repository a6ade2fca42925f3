/**
 * Right of one tab to write an item of `localStorage`. A tab keeps the lock until another one asks for it, so a single tab writes
 * synchronously.
 *
 * A lock alone would lose updates: each process has its own copy of the storage, which may be behind when the lock arrives. So a tab that
 * hands the lock over leaves a receipt, a further lock whose name has the digest of the item. The next tab waits for an item with this digest.
 */
import { Effect, type Exit, Hash } from "effect"
import { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import { holdLock, listenToPage } from "./browserApis.ts"

/** Time for the last write of a tab to arrive if the tab has left no receipt, because it was closed. In milliseconds. */
const withoutReceipt = 100

/** Longest wait for the item of a receipt, in milliseconds. It never arrives if other code has changed the item since. */
const withReceipt = 5000

/** A write that waits for the lock. It returns the function that continues its fiber. */
type QueuedWrite = () => () => void

export class WriteLock {
  private readonly locks: LockManager
  private readonly item: string
  private readonly name: string
  private readonly waiting = new Set<QueuedWrite>()
  private readonly stopListening: () => void
  /** Channel on which tabs ask for the lock; `undefined` while the page is away. */
  private channel: BroadcastChannel | undefined
  /** Gives up the lock, or the request for it; `undefined` without either. */
  private release: (() => void) | undefined
  private dropReceipt: (() => void) | undefined
  private isAskedFor = false
  private isClosed = false
  /** Whether this tab may write now. */
  isHeld = false

  constructor(locks: LockManager, item: string) {
    this.locks = locks
    this.item = item
    this.name = `sluice/write/${JSON.stringify(item)}`
    this.stopListening = listenToPage({ left: () => this.leave(), returned: () => this.join() })
    this.join()
  }

  /** Executes a synchronous write as soon as this tab has the lock and the newest item. */
  whenHeld<A>(write: () => Exit.Exit<A, JournalUnavailable>): Effect.Effect<A, JournalUnavailable> {
    return Effect.suspend(() => {
      if (this.isHeld) return write()
      if (this.isClosed)
        return Effect.fail(new JournalUnavailable({ reason: `The Layer of '${this.item}' is closed: build it again` }))
      return Effect.callback<A, JournalUnavailable>((resume) => {
        const waiting: QueuedWrite = () => {
          const exit = Effect.runSyncExit(Effect.suspend(write))
          return () => resume(exit)
        }
        this.waiting.add(waiting)
        this.request()
        return Effect.sync(() => this.waiting.delete(waiting))
      })
    })
  }

  close(): void {
    this.stopListening()
    this.leave()
    this.isHeld = false
    this.isClosed = true
  }

  private join(): void {
    this.isHeld = false
    this.channel = new BroadcastChannel(this.name)
    this.channel.onmessage = () => {
      this.isAskedFor = true
      if (this.isHeld) this.passOn()
    }
    this.request()
  }

  /** Gives up all locks. `isHeld` stays, so that listeners of `pagehide` can still write: the next tab waits for that. */
  private leave(): void {
    this.channel?.close()
    this.release?.()
    this.dropReceipt?.()
    this.channel = this.release = this.dropReceipt = undefined
  }

  private request(): void {
    if (this.release !== undefined || this.channel === undefined || this.waiting.size === 0) return
    this.isAskedFor = false
    const release = holdLock(this.locks, this.name, async () => {
      await this.catchUp()
      if (this.release === release) this.writeAll()
    })
    this.release = release
    // After the query, the request is in the queue of the lock. So each tab before this one receives the message.
    void this.locks.query().then(() => this.channel?.postMessage("wanted"))
  }

  private writeAll(): void {
    this.isHeld = true
    const waiting = [...this.waiting]
    this.waiting.clear()
    // A fiber that continues may write again, and must not overtake the others.
    for (const resume of waiting.map((write) => write())) resume()
    if (this.isAskedFor && this.isHeld) this.passOn()
  }

  private passOn(): void {
    this.isHeld = false
    this.dropReceipt = holdLock(this.locks, this.receipt, () => {
      this.release?.()
      this.release = undefined
      this.request()
    })
  }

  /** Name of the receipt for the item, as this tab sees it now. */
  private get receipt(): string {
    const text = localStorage.getItem(this.item) ?? ""
    return `${this.name}/${text.length}/${Hash.string(text)}`
  }

  /** Waits until this tab sees the last write of the tab that had the lock before. */
  private async catchUp(): Promise<void> {
    const { held = [] } = await this.locks.query()
    const receipt = held.find(({ name }) => name?.startsWith(`${this.name}/`))?.name
    if (receipt === undefined) return storageShows(() => false, withoutReceipt)
    await storageShows(() => this.receipt === receipt, withReceipt)
    await this.locks.request(receipt, { steal: true }, () => {})
  }
}

/** Waits until a condition on the storage holds, at most for `limit` milliseconds. */
const storageShows = (holds: () => boolean, limit: number): Promise<void> =>
  new Promise((resolve) => {
    const end = () => {
      clearTimeout(timer)
      removeEventListener("storage", check)
      resolve()
    }
    const check = () => holds() && end()
    const timer = setTimeout(end, limit)
    addEventListener("storage", check)
    check()
  })
