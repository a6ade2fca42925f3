/**
 * Parts whose value fits into no row of an object. No limit can refuse them, as the work is done and its compensation needs the value. The
 * part gets the name of its pieces in place of the value. The first such part creates their table.
 */

import { piecesOf } from "../sqlite/shared/chunks.ts"
import type { PartValues } from "../sqlite/shared/PartValues.ts"
import type { Sql } from "../sqlite/shared/Sql.ts"

/** Beginning of such a name. No JSON has it, and no text of a codec. */
const mark = "long:"

const table = `create table if not exists sluice_long (
    name text not null, piece integer not null, text text not null, unique (name, piece)
  ) strict;
  create trigger if not exists sluice_long_deleted after delete on sluice_part
    begin delete from sluice_long where name = old.value; end;`

export const longParts = (db: Sql): PartValues => ({
  write: (value, insert) => {
    const pieces = piecesOf(value)
    if (pieces.length === 1) return void insert(value)
    const name = mark + crypto.randomUUID()
    if (insert(name).changes === 0) return
    db.exec(table)
    for (const [piece, text] of pieces.entries())
      db.prepare("insert into sluice_long values (?, ?, ?)").run(name, piece, text)
  },
  read: (stored) => {
    if (!stored.startsWith(mark)) return stored
    const pieces = db.prepare("select text from sluice_long where name = ? order by piece").all(stored)
    return pieces.map(({ text }) => text).join("")
  }
})
