/**
 * The lock file held by the process that executes the runs. Only SQLite may open it, because a process loses all its
 * POSIX locks on a file as soon as any of its code closes that file.
 */
import { statSync, unlinkSync, utimes } from "node:fs"
import type { DatabaseSync } from "node:sqlite"
import { isLocked, open } from "./connection.ts"

/** Even and odd epochs use different lock files. */
export const ownerFileName = (filename: string, epoch: number): string => `${filename}-owner${epoch % 2}`

export class OwnerFile {
  readonly filename: string
  private db: DatabaseSync

  constructor(filename: string) {
    this.filename = filename
    this.db = open(filename)
  }

  /** Locks the file until it is closed or this process dies. Returns `false` if another process holds the lock. */
  lock(): boolean {
    try {
      this.db.exec("begin exclusive")
      return true
    } catch (error) {
      if (isLocked(error)) return false
      throw error
    }
  }

  /**
   * Deletes and recreates the lock file, and locks the new one, which makes any lock on the old file irrelevant.
   * Returns `false` on failure, for example on Windows, which cannot delete an open file.
   */
  replace(): boolean {
    try {
      unlinkSync(this.filename)
    } catch {
      return false
    }
    const old = this.db
    this.db = open(this.filename)
    old.close()
    return this.lock()
  }

  /** Sends a heartbeat by updating the file's modification time. */
  touch(): void {
    const now = new Date()
    utimes(this.filename, now, now, () => {})
  }

  lastHeartbeatAt(): number {
    return lastHeartbeatAt(this.filename)
  }

  close(): void {
    this.db.close()
  }
}

/** Returns 0 if the lock file has been deleted. */
export const lastHeartbeatAt = (filename: string): number => statSync(filename, { throwIfNoEntry: false })?.mtimeMs ?? 0
