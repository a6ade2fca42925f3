/** The query that loads whole runs. Planning it takes longer than executing it, so from format 7 on it is a server function. */
import { firstSignals } from "../../journal/Journal.ts"
import { functionSettings } from "./settings.ts"

export const messageColumns = "n::float8 as n, run::float8 as run, kind, name, payload, at"

/** Returns a column that format 1 does not have. */
export const since2 = (format: number, column: string): string => (format === 1 ? `null::text as ${column}` : column)

/** `home` comes before the name of each table. `store` has the columns `store` and `stream`. */
const query = (home: string, format: number, keys: string, withInbox: string, store: string): string => `
    select key, to_json(loaded) as loaded from (
      select run.n::float8 as key, workflow, run.version, id, input, started_at, deadline, compensation_timeout, caller::float8 as caller,
        tags, queue, priority, is_first, trace, ${since2(format, "origin")}, status, since, wake_at, waits_for, notes, reason, recoveries,
        json_build_object('seq', run.seq, 'place', visit.place, 'payload', payload, 'at', at, 'version', visit.version) as visit,
        ${store},
        array(select to_json(part) from (
          select seq, n, state, kind, name, value, undo, ${since2(format, "life")} from ${home}sluice_part
          where run = run.n and seq = run.seq order by n
        ) as part) as parts,
        array(select to_json(message) from (
          select ${messageColumns} from ${home}sluice_message
          where ${withInbox} and run = run.n and not taken and (kind <> 'signal' or n <= coalesce((
            select n from ${home}sluice_message where run = run.n and not taken and kind = 'signal'
            order by n limit 1 offset ${firstSignals - 1}
          ), n))
          order by n
        ) as message) as inbox
      from ${home}sluice_run as run cross join lateral (
        select place, payload, at, version from ${home}sluice_step where run = run.n and seq = run.seq limit 1
      ) as visit
      where run.n = any (${keys})
    ) as loaded`

/** The function is volatile, so it sees what the statement of its caller has written before. */
export const loadFunction = `create or replace function sluice_load(keys bigint[], with_inbox boolean, is_bare boolean, stamps jsonb)
    returns table (key float8, loaded json) language plpgsql ${functionSettings} as $$
    #variable_conflict use_column
    begin
      return query ${query(
        "",
        7,
        "keys",
        "with_inbox",
        `case when (select true from sluice_cell where run = run.n limit 1)
          then sluice_store(run.n, run.seq + 1, is_bare, case when stamps is not null then coalesce(stamps->run.n::text, '{}') end) else '{"cells": {}}'
        end as store,
        (select json_build_object('next', next, 'seq', seq, 'open', open) from sluice_batch where run = run.n order by n desc limit 1) as stream`
      )};
    end $$`

/** Returns the statement for the runs with `keys`. `$1` says whether with their inboxes, `$2` whether bare, and `$3` has the known stamps. */
export const loading = (schema: string, format: number, keys: string): string =>
  format >= 7
    ? `select loaded from ${schema}.sluice_load(${keys}, $1, $2, $3::text::jsonb)`
    : query(
        `${schema}.`,
        format,
        keys,
        "$1",
        `json_build_object('cells', ${schema}.sluice_cells(run.n, run.seq + 1)) as store, (select $3::text where $2 and false) as stream`
      )
