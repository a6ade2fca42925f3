/**
 * Lets one tab at a time write a `localStorage` item. A tab keeps the lock until another tab asks for it, so a lone tab
 * can write synchronously.
 *
 * A lock alone would lose updates, because each browser process caches the storage. The next lock holder could read a
 * stale item. So the previous holder takes a second lock, called the "receipt". The receipt's name contains a hash of
 * the item. The next holder waits until its cached item has that hash.
 */
import { Effect, type Exit, Hash } from "effect"
import { JournalUnavailable } from "../../../core/base/JournalUnavailable.ts"
import { holdLock, listenToPage } from "./browserApis.ts"

/**
 * How long to wait for the previous lock holder's last write to become visible, if that tab was closed and so cannot
 * tell us what it wrote.
 */
const waitWithoutReceiptMillis = 100

/**
 * The longest that this tab waits to see the previous lock holder's last write. If other code has overwritten the
 * storage item, that write never appears.
 */
const maxReceiptWaitMillis = 5000

/**
 * A write that is waiting for the lock. Calling it performs the write, and returns a function that resumes the writer's
 * fiber.
 */
type QueuedWrite = () => () => void

export class WriteLock {
  private readonly locks: LockManager
  private readonly itemName: string
  private readonly lockName: string
  private readonly queuedWrites = new Set<QueuedWrite>()
  private readonly stopListening: () => void
  /** The channel on which tabs ask each other for the lock. `undefined` while this page is unloaded or frozen. */
  private channel: BroadcastChannel | undefined
  /**
   * Releases the lock, or cancels the pending request for it. `undefined` if the lock is neither held nor requested.
   */
  private release: (() => void) | undefined
  private dropReceipt: (() => void) | undefined
  private isWantedByOtherTab = false
  private isClosed = false
  isHeld = false

  constructor(locks: LockManager, itemName: string) {
    this.locks = locks
    this.itemName = itemName
    this.lockName = `sluice/write/${JSON.stringify(itemName)}`
    this.stopListening = listenToPage({ onSuspend: () => this.disconnect(), onResume: () => this.connect() })
    this.connect()
  }

  /** Executes a synchronous write as soon as this tab holds the lock and its copy of the storage item is up to date. */
  whenHeld<A>(write: () => Exit.Exit<A, JournalUnavailable>): Effect.Effect<A, JournalUnavailable> {
    return Effect.suspend(() => {
      if (this.isHeld) return write()
      if (this.isClosed)
        return Effect.fail(
          new JournalUnavailable({ reason: `The Layer for '${this.itemName}' is closed: build it again` })
        )
      return Effect.callback<A, JournalUnavailable>((resume) => {
        const queuedWrite: QueuedWrite = () => {
          const exit = Effect.runSyncExit(Effect.suspend(write))
          return () => resume(exit)
        }
        this.queuedWrites.add(queuedWrite)
        this.request()
        return Effect.sync(() => this.queuedWrites.delete(queuedWrite))
      })
    })
  }

  close(): void {
    this.stopListening()
    this.disconnect()
    this.isHeld = false
    this.isClosed = true
  }

  private connect(): void {
    this.isHeld = false
    this.channel = new BroadcastChannel(this.lockName)
    this.channel.onmessage = () => {
      this.isWantedByOtherTab = true
      if (this.isHeld) this.handOver()
    }
    this.request()
  }

  /**
   * Releases all Web Locks. `pagehide` listeners may still need to write, so we do not reset `isHeld`. Their writes are
   * safe, because the next lock holder waits briefly before reading.
   */
  private disconnect(): void {
    this.channel?.close()
    this.release?.()
    this.dropReceipt?.()
    this.channel = this.release = this.dropReceipt = undefined
  }

  private request(): void {
    if (this.release !== undefined || this.channel === undefined || this.queuedWrites.size === 0) return
    this.isWantedByOtherTab = false
    const release = holdLock(this.locks, this.lockName, async () => {
      await this.catchUp()
      if (this.release === release) this.writeAll()
    })
    this.release = release
    // Once `query` resolves, our lock request is in the queue. Only then do we ask other tabs to release the lock, so
    // that every tab ahead of us in the queue gets the message.
    void this.locks.query().then(() => this.channel?.postMessage("wanted"))
  }

  private writeAll(): void {
    this.isHeld = true
    const queuedWrites = [...this.queuedWrites]
    this.queuedWrites.clear()
    // Perform all queued writes before resuming any fiber, because a resumed fiber could write again and jump the
    // queue.
    for (const resume of queuedWrites.map((write) => write())) resume()
    if (this.isWantedByOtherTab && this.isHeld) this.handOver()
  }

  private handOver(): void {
    this.isHeld = false
    this.dropReceipt = holdLock(this.locks, this.receiptName, () => {
      this.release?.()
      this.release = undefined
      this.request()
    })
  }

  /** The name of the receipt lock. Contains a hash of this tab's copy of the storage item. */
  private get receiptName(): string {
    const text = localStorage.getItem(this.itemName) ?? ""
    return `${this.lockName}/${text.length}/${Hash.string(text)}`
  }

  /** Waits until the previous lock holder's last write is visible in this tab. */
  private async catchUp(): Promise<void> {
    const { held = [] } = await this.locks.query()
    const receipt = held.find(({ name }) => name?.startsWith(`${this.lockName}/`))?.name
    if (receipt === undefined) return waitForStorage(() => false, waitWithoutReceiptMillis)
    await waitForStorage(() => this.receiptName === receipt, maxReceiptWaitMillis)
    await this.locks.request(receipt, { steal: true }, () => {})
  }
}

const waitForStorage = (condition: () => boolean, timeoutMillis: number): Promise<void> =>
  new Promise((resolve) => {
    const finish = () => {
      clearTimeout(timer)
      removeEventListener("storage", check)
      resolve()
    }
    const check = () => condition() && finish()
    const timer = setTimeout(finish, timeoutMillis)
    addEventListener("storage", check)
    check()
  })
