/**
 * Stores step results that are too large for one row of a Durable Object. Such a result cannot be rejected, because the
 * step has already happened and its compensation needs the result. It is split into chunks in the table `sluice_long`,
 * which is created on first use. The result's usual row, in `sluice_part`, then holds a reference to the chunks.
 */

import { splitIntoChunks } from "../sqlite/shared/chunks.ts"
import type { PartValues } from "../sqlite/shared/PartValues.ts"
import type { Sql } from "../sqlite/shared/Sql.ts"

/** Marks a stored value as a reference to chunks. Neither JSON nor a codec's output can start with this prefix. */
const referencePrefix = "long:"

const createTableSql = `create table if not exists sluice_long (
    name text not null, piece integer not null, text text not null, unique (name, piece)
  ) strict;
  create trigger if not exists sluice_long_deleted after delete on sluice_part
    begin delete from sluice_long where name = old.value; end;`

export const oversizedParts = (db: Sql): PartValues => ({
  write: (value, insert) => {
    const chunks = splitIntoChunks(value)
    if (chunks.length === 1) return void insert(value)
    const reference = referencePrefix + crypto.randomUUID()
    if (insert(reference).changes === 0) return
    db.exec(createTableSql)
    for (const [chunkIndex, text] of chunks.entries())
      db.prepare("insert into sluice_long values (?, ?, ?)").run(reference, chunkIndex, text)
  },
  read: (stored) => {
    if (!stored.startsWith(referencePrefix)) return stored
    const chunks = db.prepare("select text from sluice_long where name = ? order by piece").all(stored)
    return chunks.map(({ text }) => text).join("")
  }
})
