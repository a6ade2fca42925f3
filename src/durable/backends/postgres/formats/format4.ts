import { format3 } from "./format3.ts"
import { changed, settings } from "./functions.ts"

/** Format 4: limits of queues. The rules are those of `contract/tagLimits`. */
export const format4: ReadonlyArray<string> = [
  "alter table sluice_run add column latest boolean not null default false, add column began float8",
  "create index sluice_run_began on sluice_run (workflow, queue, began) where began is not null",

  // A queued run with a slot begins when a process takes it.
  changed(format3, "sluice_take", [
    "            wake_at = null, waits_for = '{}'",
    `            began = case when is_first and status = 'queued' then until else began end,
            wake_at = null, waits_for = '{}'`
  ]),

  // Lets the next runs of a queue begin, as far as its limits allow. Without limits, one run executes at a time.
  `create or replace function sluice_admit(of_workflow text, of_queue text, at float8) returns void language plpgsql ${settings} as $$
    declare
      limits jsonb;
      free integer := 1;
      span float8;
      first bigint;
      present text;
      room integer;
      begins float8;
      wakes boolean := false;
    begin
      perform pg_advisory_xact_lock(hashtextextended(concat_ws(' ', current_schema(), of_workflow, of_queue), 0));
      select note.text::jsonb into limits from sluice_note as note where name = concat('limits of ', of_workflow);
      if found then
        free := (limits->'concurrency')::integer;
        span := (limits->'rate'->'window')::float8;
      end if;
      if free is not null then
        free := free - (select count(*) from sluice_run where workflow = of_workflow and queue = of_queue and is_first);
      end if;
      loop
        exit when free <= 0;
        select min(run.n) into first from unnest(array['queued', 'running']) as stands (status) cross join lateral (
          select n from sluice_run as run
          where workflow = of_workflow and queue = of_queue and not is_first and run.status = stands.status
          order by n limit 1
        ) as run;
        exit when first is null;
        select status into present from sluice_run where n = first for no key update skip locked;
        if not found then
          insert into sluice_todo (run) values (first);
          perform pg_notify(current_schema(), 'todo');
          exit;
        end if;
        exit when present <> 'queued';
        if span is not null then
          -- In this order: a run that is taken meanwhile counts twice, and not never.
          select (limits->'rate'->'limit')::integer - count(*) into room from sluice_run
            where workflow = of_workflow and queue = of_queue and is_first and status = 'queued';
          begins := case when room <= 0 then at else (
            select began from sluice_run where workflow = of_workflow and queue = of_queue and began > at - span
            order by began desc limit 1 offset room - 1
          ) end + span;
          if begins > at then
            update sluice_run set wake_at = least(begins, deadline) where n = first and wake_at is distinct from least(begins, deadline);
            wakes := wakes or found;
            exit;
          end if;
        end if;
        update sluice_run set status = case when span is null then 'running' else 'queued' end, since = at, wake_at = at, is_first = true
          where n = first;
        wakes := true;
        free := free - 1;
      end loop;
      if wakes then
        perform pg_notify(current_schema(), '');
      end if;
    end $$`,

  // Starts a run, or replaces the run of its queue that waits to begin: `replaced` is the id of that run. Callers take turns. A transaction
  // that has locked a run does not ask for a turn, as two transactions would then wait for each other.
  `create function sluice_start_latest(creator integer, given jsonb, out key float8, out is_new boolean, out replaced text) language plpgsql ${settings} as $$
    declare
      started sluice_run := jsonb_populate_record(null::sluice_run, given);
      waiting bigint;
    begin
      perform pg_advisory_xact_lock(hashtextextended(concat_ws(' ', current_schema(), 'latest', started.workflow, started.queue), 0));
      select n, false into key, is_new from sluice_run where workflow = started.workflow and id = started.id;
      if found then
        return;
      end if;
      select n, id into waiting, replaced from sluice_run as run
        where workflow = started.workflow and queue = started.queue and not is_first and status in ('running', 'queued', 'waiting') and latest
          and seq = 0 and case when owner is null then (deadline > started.started_at) is not false else deadline is null end
          and not exists (select from sluice_cell where run = run.n)
          and not exists (select from sluice_message as message where message.run = run.n and not taken and kind not in ('signal', 'ask'))
        order by n desc limit 1 for no key update;
      if not found then
        select created.key, created.is_new into key, is_new from sluice_create(creator, jsonb_build_array(given)) as created;
        update sluice_run set latest = true where n = key;
        return;
      end if;
      key := waiting;
      is_new := false;
      delete from sluice_tag where (name, value, run) in (
        select tag.key, tag.value, n from sluice_run, jsonb_each_text(tags) as tag where n = waiting
      );
      update sluice_run as run
        set version = started.version, input = started.input, deadline = started.deadline, compensation_timeout = started.compensation_timeout,
          tags = started.tags, priority = started.priority, trace = started.trace, place = case when run.place is not null then started.place end,
          wake_at = case when status = 'queued' then least(wake_at, started.deadline) else wake_at end
        where n = waiting;
      insert into sluice_tag (name, value, run) select tag.key, tag.value, waiting from jsonb_each_text(started.tags) as tag;
      update sluice_step set version = started.version, place = started.place, payload = given->>'payload' where run = waiting and seq = 0;
    end $$`
]
