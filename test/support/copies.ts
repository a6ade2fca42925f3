/** Fills a SQLite journal with many runs within seconds, by copying rows instead of executing workflows. */
import { DatabaseSync } from "node:sqlite"

/**
 * Copies a run's rows in one table. `changed` maps the columns that must differ to SQL expressions, in which `i` is the
 * number of the copy, starting at 1.
 */
export const copyRows = (
  db: DatabaseSync,
  table: string,
  run: number,
  times: number,
  changed: Readonly<Record<string, string>>
): void => {
  const names = db
    .prepare("select name from pragma_table_info(?)")
    .all(table)
    .map(({ name }) => String(name))
  db.prepare(
    `with recursive copy (i) as (select 1 union all select i + 1 from copy where i < ?)
    insert into ${table} (${names}) select ${names.map((name) => changed[name] ?? name)}
    from copy cross join ${table} where ${table === "sluice_run" ? "n" : "run"} = ?`
  ).run(times, run)
}

/**
 * Copies a tagged run that is waiting or has ended. The ids and tag values of the copies end in `-1`, `-2` and so on.
 */
export const copyRun = (filename: string, id: string, times: number): void => {
  const db = new DatabaseSync(filename, { timeout: 60_000 })
  const { n, next } = db
    .prepare("select (select n from sluice_run where id = ?) as n, max(n) as next from sluice_run")
    .get(id) as Record<string, number>
  const copy = (table: string, changed: Readonly<Record<string, string>>) => copyRows(db, table, n!, times, changed)
  const run = `${next} + i`
  db.exec("begin immediate")
  // A tag's value is a JSON string, so the suffix goes before its closing quote.
  const value = `substr(value, 1, length(value) - 1) || '-' || i || '"'`
  copy("sluice_run", {
    n: run,
    id: "id || '-' || i",
    tags: `(select json_group_object(key, ${value}) from json_each(tags))`
  })
  copy("sluice_step", { n: "null", run })
  copy("sluice_tag", { run, value })
  db.exec("commit")
  db.close()
}
