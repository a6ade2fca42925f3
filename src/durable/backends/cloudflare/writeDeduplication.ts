/** Answers to the writes of Workers. A write whose answer was lost is repeated, and gets its first answer. */
import type { ObjectCall } from "./protocol.ts"
import type { ObjectStorage } from "./storage.ts"

/** Time for which a receipt stays, in milliseconds. It is far longer than the repetitions, as the clocks of two machines differ. */
const keptFor = 600_000

/** Executes a write, unless it was executed with this ticket before. The write and its receipt are one commit. */
export const onlyOnce = (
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
    sql.exec("delete from sluice_receipt where at < ?", Date.now() - keptFor)
    sql.exec("insert into sluice_receipt values (?, ?, ?)", at, id, JSON.stringify({ value }))
    return value
  })
