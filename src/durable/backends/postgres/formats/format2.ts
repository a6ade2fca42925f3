import { format1 } from "./format1.ts"
import { changed } from "./functions.ts"

/**
 * Format 2 of runs. `needs` is the format that a process has to support to execute a run. `knows` is the format that a process supports.
 * Processes of the first release may be active during a deploy.
 */
export const format2: ReadonlyArray<string> = [
  "alter table sluice_run add column origin text, add column needs integer not null default 1",
  "alter table sluice_part add column life text",
  "alter table sluice_process add column knows integer not null default 1",
  "alter type sluice_change add attribute obeys boolean",

  // As long as only processes of the first release execute runs, new runs have the format of that release.
  changed(
    format1,
    "sluice_create",
    ["      created bigint[];\n", "      created bigint[];\n      format integer;\n"],
    [
      "      with made as (",
      `      select coalesce(max(knows), 2) into format from sluice_process;
      with made as (`
    ],
    [
      "waits_for, notes, owner, seq, place, recoveries)",
      "waits_for, notes, owner, seq, place, recoveries, origin, needs)"
    ],
    [
      "case when creator is null or wake_at is not null then place end, 0\n",
      `case when creator is null or wake_at is not null then place end, 0,
          case when format > 1 then origin end, case when format > 1 and origin is not null then 2 else 1 end
`
    ]
  ),

  changed(
    format1,
    "sluice_take",
    ["until float8, most integer)", "until float8, most integer, knows integer)"],
    ["and wake_at <= until\n", "and wake_at <= until and needs <= knows\n"]
  ),
  `create or replace function sluice_take(taker integer, workflows text[], versions integer[], until float8, most integer)
    returns table (run float8, level integer, due float8) language sql set search_path from current as $$
      select * from sluice_take(taker, workflows, versions, until, most, 1)
    $$`,

  changed(
    format1,
    "sluice_write",
    // A cancelled run does not end at an exit, as the cancellation was confirmed. Its change is in `woken`, and is not written.
    [
      "array_agg(change) filter (where (change.mark = run.mark) is not true),",
      "array_agg(change) filter (where (change.mark = run.mark) is not true and not is_told),"
    ],
    [
      "array_agg(i) filter (where change.mark = run.mark and parks),",
      "array_agg(i) filter (where change.mark = run.mark and parks or is_told),"
    ],
    [
      "as change join sluice_run as run on run.n = change.run\n        where change.mark = run.mark or run.seq",
      `as change join sluice_run as run on run.n = change.run
        cross join lateral (
          select coalesce(obeys, false) and (change.mark = run.mark) is not true and exists (
            select from sluice_message as message
            where message.run = run.n and not taken and message.kind in ('cancel', 'terminate')
          ) as is_told
        ) as told
        where change.mark = run.mark or run.seq`
    ],
    [
      "insert into sluice_part (run, seq, n, state, kind, name, value, undo)",
      "insert into sluice_part (run, seq, n, state, kind, name, value, undo, life)"
    ],
    ["name text, value text, undo boolean)\n", "name text, value text, undo boolean, life text)\n"],
    // A process of the first release would use results again that were undone. With such results, a run therefore needs format 2.
    [
      "      update sluice_message as message set taken = true from unnest(changes)",
      `      update sluice_run set needs = 2 where needs < 2 and n = any (array(
        select run from unnest(changes) where parts @> '[{"kind": "over"}]'
      ));
      update sluice_message as message set taken = true from unnest(changes)`
    ]
  )
]
