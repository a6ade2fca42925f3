/**
 * File beside a database that the owner of the runs has locked. Only SQLite opens it. If any code in a process closes a file, the process
 * loses all its locks on this file.
 */
import { statSync, unlinkSync, utimes } from "node:fs"
import type { DatabaseSync } from "node:sqlite"
import { isLocked, open } from "./connection.ts"

export class OwnerFile {
  readonly filename: string
  private db: DatabaseSync

  constructor(filename: string) {
    this.filename = filename
    this.db = open(filename)
  }

  /** Locks the file until it is closed or this process dies. Returns `false` if another process has locked it. */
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
   * Replaces the file by a new one, and locks that. A process that has locked the old file keeps a lock that no other process finds. Returns
   * `false` if that fails: Windows deletes no open file.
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

  /** Writes a heartbeat of the owner. */
  touch(): void {
    const now = new Date()
    utimes(this.filename, now, now, () => {})
  }

  /** Time of the last heartbeat of the owner. */
  touchedAt(): number {
    return touchedAt(this.filename)
  }

  close(): void {
    this.db.close()
  }
}

/** Returns the time of the last heartbeat of an owner, by its clock; 0 if the file was deleted. */
export const touchedAt = (filename: string): number => statSync(filename, { throwIfNoEntry: false })?.mtimeMs ?? 0
