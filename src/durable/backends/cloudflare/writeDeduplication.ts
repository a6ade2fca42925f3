/**
 * Makes it safe for a Worker to retry a write whose response was lost. The Durable Object stores each response as a
 * receipt, and answers a retry from that receipt.
 */
import type { ObjectCall } from "./protocol.ts"
import type { ObjectStorage } from "./storage.ts"

/**
 * How long responses are stored. Their timestamps come from the Worker's clock, which may be off. So this is far longer
 * than a Worker keeps retrying.
 */
const receiptRetentionMillis = 600_000

/**
 * Executes a write, or returns its stored result if this is a retry of a write that has already been executed. The
 * write and its result are committed together.
 */
export const deduplicateWrite = (
  storage: ObjectStorage,
  { at, id }: NonNullable<ObjectCall["ticket"]>,
  write: () => unknown
): unknown =>
  storage.transactionSync(() => {
    const { sql } = storage
    sql.exec(`create table if not exists sluice_receipt (
      at integer not null, id text not null, answer text not null, primary key (at, id)
    ) strict, without rowid`)
    const [receipt] = sql.exec("select answer from sluice_receipt where at = ? and id = ?", at, id).toArray()
    if (receipt !== undefined) return JSON.parse(String(receipt.answer)).value
    const value = write()
    sql.exec("delete from sluice_receipt where at < ?", Date.now() - receiptRetentionMillis)
    sql.exec("insert into sluice_receipt values (?, ?, ?)", at, id, JSON.stringify({ value }))
    return value
  })
