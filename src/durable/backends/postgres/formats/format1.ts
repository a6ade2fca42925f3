/**
 * Format 1: the tables and functions of the first release. They are published, and never change.
 */
import { priorities } from "../../../../core/base/status.ts"
import { settings } from "./functions.ts"

/** Finds the run of each `given` item separately. Without statistics of the tables, a server might read all runs for each item. */
const runOfEach = `cross join lateral (
          select n, started_at, version, owner from sluice_run where workflow = given.workflow and id = given.id limit 1
        ) as run`

export const format1: ReadonlyArray<string> = [
  `create table sluice_process (
      n integer generated always as identity primary key,
      beats integer not null,
      beats_every integer not null,
      server timestamptz not null
    )`,

  `create table sluice_run (
      n bigint generated always as identity primary key,
      workflow text not null,
      id text collate "C" not null,
      version integer not null,
      input text not null,
      started_at float8 not null,
      deadline float8,
      compensation_timeout float8,
      caller bigint,
      tags jsonb not null,
      queue text,
      is_first boolean not null default false,
      is_awaited boolean not null default false,
      priority integer not null,
      trace text,
      status text not null,
      since float8 not null,
      wake_at float8,
      waits_for text[] not null,
      notes text,
      reason text,
      owner integer,
      seq integer not null,
      place text,
      recoveries integer not null,
      mark text,
      unique (workflow, id)
    ) with (fillfactor = 80)`,
  "create index sluice_run_due on sluice_run (workflow, version, priority, wake_at, n) where wake_at is not null",
  "create index sluice_run_owner on sluice_run (owner) where owner is not null",
  // `workflow` is not the first column. Without statistics, a server might otherwise use this index to find a run by its id.
  "create index sluice_run_status on sluice_run (status, workflow, n)",
  "create index sluice_run_place on sluice_run (workflow, status, place, n) where place is not null",
  `create index sluice_run_queue on sluice_run (workflow, queue, is_first, status, n) where queue is not null`,
  `create index sluice_run_ended on sluice_run (workflow, status, since, n)
      where status in ('done', 'undone', 'failed', 'cancelled')`,

  `create table sluice_tag (
      name text not null,
      value text not null,
      run bigint not null,
      primary key (name, value, run)
    )`,

  `create table sluice_step (
      run bigint not null,
      seq integer not null,
      place text not null,
      payload text not null,
      at float8 not null,
      version integer not null,
      primary key (run, seq)
    )`,

  `create table sluice_part (
      run bigint not null,
      seq integer not null,
      n integer not null,
      state text not null,
      kind text not null,
      name text not null,
      value text not null,
      undo boolean not null,
      primary key (run, seq, n)
    )`,

  `create table sluice_cell (
      run bigint not null,
      name text not null,
      seq integer not null,
      value text,
      primary key (run, name, seq)
    )`,

  `create table sluice_message (
      n bigint generated always as identity primary key,
      run bigint not null,
      id text,
      kind text not null,
      name text not null,
      payload text not null,
      at float8 not null,
      taken boolean not null default false
    )`,
  "create index sluice_message_inbox on sluice_message (run, n) where not taken",
  "create unique index sluice_message_id on sluice_message (run, id)",

  `create table sluice_note (
      name text primary key,
      text text not null
    )`,

  // Change of a run: see `Change`.
  `create type sluice_change as (
      i integer,
      run bigint,
      seq integer,
      expected text[],
      mark text,
      place text,
      payload text,
      at float8,
      version integer,
      input text,
      deadline float8,
      cells jsonb,
      parts jsonb,
      settled jsonb,
      taken bigint[],
      status text,
      since float8,
      wake_at float8,
      waits_for text[],
      notes text,
      reason text,
      parks boolean
    )`,

  // Returns the cells of a run as they were when a visit began. Goes from one name to the next, and does not read all values that were
  // written.
  `create function sluice_cells(of_run bigint, before integer) returns jsonb language sql stable set search_path from current as $$
      with recursive known (name) as (
        select min(name) from sluice_cell where run = of_run
        union all
        select (select min(cell.name) from sluice_cell as cell where cell.run = of_run and cell.name > known.name)
        from known where name is not null
      )
      select coalesce(jsonb_object_agg(known.name, cell.value) filter (where cell.value is not null), '{}')
      from known cross join lateral (
        select value from sluice_cell where run = of_run and name = known.name and seq < before order by seq desc limit 1
      ) as cell
    $$`,

  // Whether a message makes a run with this status due.
  `create function sluice_wakes(status text, waits_for text[], kind text, name text) returns boolean
    language sql immutable as $$
      select case
        when status in ('done', 'undone', 'failed', 'cancelled') then false
        when status in ('paused', 'blocked') then kind in ('cancel', 'terminate')
        else kind not in ('signal', 'ended') or name = any (waits_for)
      end
    $$`,

  // Puts a message into the inbox of a locked run, and notifies all processes except the sender.
  `create function sluice_deliver(
      sender integer, to_run bigint, message_id text, kind text, name text, payload text, sent_at float8
    ) returns bigint language plpgsql ${settings} as $$
    declare
      message bigint;
    begin
      insert into sluice_message (run, id, kind, name, payload, at)
        values (to_run, message_id, kind, name, payload, sent_at) returning n into message;
      update sluice_run as run set wake_at = least(wake_at, sent_at)
        where n = to_run and owner is null and sluice_wakes(run.status, run.waits_for, sluice_deliver.kind, sluice_deliver.name);
      perform pg_notify(current_schema(), concat(sender, ' ', message));
      return message;
    end $$`,

  `create function sluice_send(
      sender integer, of_workflow text, run_id text, message_id text, kind text, name text, payload text, sent_at float8,
      out tag text, out message bigint, out run bigint
    ) language plpgsql ${settings} as $$
    declare
      present text;
    begin
      select n, status into run, present from sluice_run where workflow = of_workflow and id = run_id for no key update;
      if not found then
        tag := 'NotFound';
      elsif exists (select from sluice_message as known where known.run = sluice_send.run and known.id = message_id) then
        tag := 'Known';
      elsif present in ('done', 'undone', 'failed', 'cancelled') then
        tag := 'Ended';
      else
        tag := 'Sent';
        message := sluice_deliver(sender, run, message_id, kind, name, payload, sent_at);
      end if;
    end $$`,

  // Lets the next run of a queue continue if no run has the slot. Another transaction that does this at the same time sees the result.
  `create function sluice_admit(of_workflow text, of_queue text, at float8) returns void language plpgsql ${settings} as $$
    begin
      perform pg_advisory_xact_lock(hashtextextended(concat_ws(' ', current_schema(), of_workflow, of_queue), 0));
      update sluice_run as next set status = 'running', since = at, wake_at = at, is_first = true
        where status = 'queued' and n = (
          select min(run.n) from unnest(array['queued', 'running']) as stands (status) cross join lateral (
            select n from sluice_run as run
            where workflow = of_workflow and queue = of_queue and not is_first and run.status = stands.status
            order by n limit 1
          ) as run
        ) and not exists (select from sluice_run where workflow = of_workflow and queue = of_queue and is_first);
      if found then
        perform pg_notify(current_schema(), '');
      end if;
    end $$`,

  // Stores runs. The creator becomes the owner of runs without a `wake_at`, unless it was declared dead.
  `create function sluice_create(creator integer, runs jsonb) returns table (i integer, key float8, is_new boolean, is_held boolean)
    language plpgsql ${settings} as $$
    declare
      created bigint[];
    begin
      select n into creator from sluice_process where n = creator for key share;
      with made as (
        insert into sluice_run (workflow, id, version, input, started_at, deadline, compensation_timeout, caller, tags, queue,
          priority, trace, status, since, wake_at, waits_for, notes, owner, seq, place, recoveries)
        select workflow, id, version, input, started_at, deadline, compensation_timeout, caller, tags, queue, priority, trace,
          status, since, case when creator is null then coalesce(wake_at, since) else wake_at end, '{}', notes,
          case when wake_at is null then creator end, 0, case when creator is null or wake_at is not null then place end, 0
        from jsonb_populate_recordset(null::sluice_run, runs)
        on conflict do nothing
        returning n
      )
      select coalesce(array_agg(n), '{}') into created from made;

      insert into sluice_step (run, seq, place, payload, at, version)
        select n, 0, given.place, given.payload, started_at, run.version
        from jsonb_to_recordset(runs) as given (workflow text, id text, place text, payload text)
        ${runOfEach} where n = any (created);
      insert into sluice_tag (name, value, run)
        select tag.key, tag.value, n from sluice_run, jsonb_each_text(tags) as tag where n = any (created);
      insert into sluice_cell (run, name, seq, value)
        select n, cell.key, -1, cell.value
        from jsonb_to_recordset(runs) as given (workflow text, id text, cells jsonb)
        ${runOfEach}, jsonb_each_text(cells) as cell where n = any (created);
      if exists (select from sluice_run where n = any (created) and owner is null) then
        perform pg_notify(current_schema(), concat(creator));
      end if;
      return query select given.i, n::float8, n = any (created), n = any (created) and owner is not null
        from jsonb_to_recordset(runs) as given (i integer, workflow text, id text)
        ${runOfEach};
    end $$`,

  // Gives due runs to a process, one priority after the other, unless the process was declared dead.
  `create function sluice_take(taker integer, workflows text[], versions integer[], until float8, most integer)
    returns table (run float8, level integer, due float8) language plpgsql ${settings} as $$
    declare
      rest integer := most;
      taken integer;
    begin
      perform from sluice_process where n = taker for key share;
      if not found then
        return;
      end if;
      foreach level in array array[${priorities}] loop
        return query with due as (
          select next.n, next.wake_at
          from unnest(workflows, versions) as served (workflow, version) cross join lateral (
            select n, wake_at from sluice_run as run
            where run.workflow = served.workflow and run.version = served.version and priority = level and wake_at <= until
            order by wake_at, n limit rest for no key update skip locked
          ) as next
          order by next.wake_at, next.n limit rest
        )
        update sluice_run as run
          set status = case when status in ('waiting', 'queued') then 'running' else status end,
            since = case when status in ('waiting', 'queued') then until else since end,
            wake_at = null, waits_for = '{}', owner = taker, place = null
          from due where run.n = due.n
          returning run.n::float8, level, due.wake_at;
        get diagnostics taken = row_count;
        rest := rest - taken;
        exit when rest = 0;
      end loop;
    end $$`,

  // Writes changes. `written` has the numbers of the changes that it has written, now or before. `woken` has those whose runs have parked
  // and are due at once. For a repeated change, this is not known any more: `woken` has it if its run has parked, as the run may be due.
  `create function sluice_write(writer integer, given jsonb, out written integer[], out woken integer[])
    language plpgsql ${settings} as $$
    declare
      changes sluice_change[];
      has_parked boolean;
      has_others boolean;
      ended record;
      freed record;
    begin
      perform from sluice_run
        where n = any (array(select run from jsonb_to_recordset(given) as change (run bigint))) order by n for no key update;
      select array_agg(change) filter (where (change.mark = run.mark) is not true),
          array_agg(i) filter (where change.mark = run.mark),
          array_agg(i) filter (where change.mark = run.mark and parks),
          bool_or(parks and change.status not in ('done', 'undone', 'failed', 'cancelled')),
          bool_or(queue is not null or is_awaited)
        into changes, written, woken, has_parked, has_others
        from jsonb_populate_recordset(null::sluice_change, given) as change join sluice_run as run on run.n = change.run
        where change.mark = run.mark or run.seq = change.seq and case
          when expected is null then run.owner = writer
          else run.owner is null and run.status = any (expected)
        end;

      insert into sluice_step (run, seq, place, payload, at, version)
        select run, seq + 1, place, payload, at, version from unnest(changes) where place is not null;
      insert into sluice_cell (run, name, seq, value)
        select run, cell.key, seq, cell.value from unnest(changes), jsonb_each_text(cells) as cell
        on conflict (run, name, seq) do update set value = excluded.value;
      insert into sluice_part (run, seq, n, state, kind, name, value, undo)
        select run, part.* from unnest(changes),
          jsonb_to_recordset(parts) as part (seq integer, n integer, state text, kind text, name text, value text, undo boolean)
        on conflict do nothing;
      delete from sluice_part as part using unnest(changes) as change,
          jsonb_to_recordset(settled) as gone (seq integer, n integer)
        where part.run = change.run and part.seq = gone.seq and part.n = gone.n;
      -- A visit that gets on with its parts is not what its processes have died of.
      update sluice_run set recoveries = 0 where recoveries > 0 and n = any (array(
        select run from unnest(changes) where jsonb_array_length(parts) > 0 or jsonb_array_length(settled) > 0
      ));
      update sluice_message as message set taken = true from unnest(changes) as change
        where message.n = any (change.taken) and message.run = change.run;

      update sluice_run as run set
          seq = run.seq + (change.place is not null)::integer,
          version = coalesce(change.version, run.version),
          input = coalesce(change.input, run.input),
          deadline = coalesce(change.deadline, run.deadline),
          status = coalesce(change.status, run.status),
          since = coalesce(change.since, run.since),
          waits_for = coalesce(change.waits_for, run.waits_for),
          notes = case when change.status is not null then change.notes when change.place is null then run.notes end,
          reason = case when change.status is null then run.reason else change.reason end,
          recoveries = case
            when change.place is null and (parks is not true or change.status = 'blocked') then run.recoveries else 0
          end,
          mark = change.mark,
          is_first = run.is_first and (change.status in ('done', 'undone', 'failed', 'cancelled')) is not true,
          owner = case when parks is not true then run.owner end,
          place = case
            when run.owner is null or parks then coalesce(
              change.place, run.place, (select place from sluice_step as visit where visit.run = run.n and visit.seq = change.seq)
            )
          end,
          wake_at = case
            when change.status is null or run.owner is not null and not parks then run.wake_at
            when not parks then change.since
            else least(change.wake_at, (
              select message.at from sluice_message as message
              where message.run = run.n and not taken and change.status <> 'blocked'
                and sluice_wakes(change.status, change.waits_for, message.kind, message.name)
              order by message.n limit 1
            ))
          end
        from unnest(changes) as change where run.n = change.run and change.mark is not null;
      if has_parked then
        select woken || array_agg(i) into woken from unnest(changes) as change join sluice_run as run on run.n = change.run
          where parks and run.wake_at is distinct from change.wake_at;
      end if;

      for ended in
        select caller.n, run.id, run.since
        from unnest(changes) as change
        join sluice_run as run on run.n = change.run
        join sluice_run as caller on caller.n = run.caller
        where change.status in ('done', 'undone', 'failed', 'cancelled')
        order by caller.n
      loop
        perform from sluice_run
          where n = ended.n and status not in ('done', 'undone', 'failed', 'cancelled') for no key update;
        if found then
          perform sluice_deliver(writer, ended.n, null, 'ended', ended.id, 'null', ended.since);
        end if;
      end loop;
      if has_others then
        perform pg_notify(current_schema(), concat('ended ', run.n))
          from unnest(changes) as change join sluice_run as run on run.n = change.run
          where is_awaited and change.status in ('done', 'undone', 'failed', 'cancelled');
        for freed in
          select run.workflow, run.queue, max(run.since) as at
          from unnest(changes) as change join sluice_run as run on run.n = change.run
          where queue is not null and change.status in ('done', 'undone', 'failed', 'cancelled', 'queued', 'paused', 'blocked')
          group by run.workflow, run.queue order by run.workflow, run.queue
        loop
          perform sluice_admit(freed.workflow, freed.queue, freed.at);
        end loop;
      end if;
      -- Another process may have the code for it.
      perform pg_notify(current_schema(), concat_ws(' ', 'blocked', run, writer)) from unnest(changes) where status = 'blocked';
      written := array(select i from unnest(changes)) || written;
    end $$`,

  // Gives up the runs of a process that ends or was declared dead, and notifies the other processes.
  `create function sluice_leave(process integer) returns void language plpgsql ${settings} as $$
    begin
      perform from sluice_process where n = process for update;
      update sluice_run as run set owner = null, wake_at = since, recoveries = recoveries + 1,
          place = (select place from sluice_step as visit where visit.run = run.n and visit.seq = run.seq)
        where owner = process;
      delete from sluice_process where n = process;
      perform pg_notify(current_schema(), '');
    end $$`
]
