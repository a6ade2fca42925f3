/**
 * Detects that cached plans may have become slow. If a table is vacuumed or analyzed while it is tiny, PostgreSQL plans
 * to read all of it. A connection keeps such a plan until the next `analyze`, however much the table grows, even in a
 * function that forces index scans. A new plan would take the table's current size into account.
 */

/**
 * Selects `growth`, a string that changes whenever a table in the schema `$1` doubles without getting new statistics.
 * It is empty if no table has done so. A table that never had statistics is left out, because PostgreSQL does not assume
 * that it is tiny. Measuring a table needs a lock, for which this statement waits only briefly.
 */
export const growthSql: string = `select coalesce(string_agg(concat(relname, floor(log(2, pages))), ' ' order by relname), '') as growth
  from (
    select relname, relpages, pg_relation_size(pg_class.oid) / current_setting('block_size')::integer as pages
    from pg_class join pg_namespace as home on home.oid = relnamespace
    where nspname = $1 and relname ~ '^sluice_(run|step|part|cell|message|tag|append|batch)$' and reltuples >= 0
      and (select set_config('lock_timeout', '50ms', true) is not null) offset 0
  ) as measured where pages > 2 * relpages::bigint`
