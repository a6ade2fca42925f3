/**
 * Parts whose value fits into no row of an object. No limit can refuse them, as the work is done and its compensation needs the value. The
 * part gets the name of its pieces in place of the value. The first such part creates their table.
 */
import { Record } from "effect"
import { piecesOf } from "../sqlite/rules/pieces.ts"
import type { Sql, Statement } from "../sqlite/rules/Sql.ts"

/** Beginning of such a name. No JSON has it, and no text of a codec. */
const mark = "long:"

const table = `create table if not exists sluice_long (
    name text not null, piece integer not null, text text not null, unique (name, piece)
  ) strict;
  create trigger if not exists sluice_long_deleted after delete on sluice_part
    begin delete from sluice_long where name = old.value; end;`

/** Position of `value` in the statement that writes a part. */
const valueAt = 6

export const withLongParts = (db: Sql): Sql => ({
  ...db,
  prepare: (text) => {
    const statement = db.prepare(text)
    if (text.startsWith("insert into sluice_part")) return writing(db, statement)
    return /select (\*|value) from sluice_part/.test(text) ? reading(db, statement) : statement
  }
})

const writing = (db: Sql, statement: Statement): Statement => ({
  ...statement,
  run: (...values) => {
    const pieces = piecesOf(String(values[valueAt]))
    if (pieces.length === 1) return statement.run(...values)
    const name = mark + crypto.randomUUID()
    const written = { ...statement.run(...values.map((value, at) => (at === valueAt ? name : value))) }
    if (written.changes === 0) return written
    db.exec(table)
    for (const [piece, text] of pieces.entries())
      db.prepare("insert into sluice_long values (?, ?, ?)").run(name, piece, text)
    return written
  }
})

const reading = (db: Sql, statement: Statement): Statement => {
  const whole = Record.map((value: unknown, column: string) => {
    if ((column !== "value" && column !== "reply") || typeof value !== "string" || !value.startsWith(mark)) return value
    const pieces = db.prepare("select text from sluice_long where name = ? order by piece").all(value)
    return pieces.map(({ text }) => text).join("")
  })
  const all: Statement["all"] = (...values) => statement.all(...values).map((row) => whole(row))
  return { ...statement, all, get: (...values) => all(...values)[0] }
}
