SET check_function_bodies = false
--
CREATE SCHEMA sluice
--
CREATE TYPE sluice.sluice_change AS (
	i integer,
	run bigint,
	seq integer,
	expected text[],
	mark text,
	place text,
	payload text,
	at double precision,
	version integer,
	input text,
	deadline double precision,
	cells jsonb,
	parts jsonb,
	settled jsonb,
	taken bigint[],
	status text,
	since double precision,
	wake_at double precision,
	waits_for text[],
	notes text,
	reason text,
	parks boolean,
	obeys boolean
)
--
CREATE FUNCTION sluice.sluice_admit(of_workflow text, of_queue text, at double precision) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'sluice'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    AS $$
    declare
      first bigint;
    begin
      perform pg_advisory_xact_lock(hashtextextended(concat_ws(' ', current_schema(), of_workflow, of_queue), 0));
      select min(run.n) into first from unnest(array['queued', 'running']) as stands (status) cross join lateral (
        select n from sluice_run as run
        where workflow = of_workflow and queue = of_queue and not is_first and run.status = stands.status
        order by n limit 1
      ) as run;
      if first is null or exists (select from sluice_run where workflow = of_workflow and queue = of_queue and is_first) then
        return;
      end if;
      perform from sluice_run where n = first for no key update skip locked;
      if not found then
        insert into sluice_todo (run) values (first);
        perform pg_notify(current_schema(), 'todo');
        return;
      end if;
      update sluice_run set status = 'running', since = at, wake_at = at, is_first = true where status = 'queued' and n = first;
      if found then
        perform pg_notify(current_schema(), '');
      end if;
    end $$
--
CREATE FUNCTION sluice.sluice_cells(of_run bigint, before integer) RETURNS jsonb
    LANGUAGE sql STABLE
    SET search_path TO 'sluice'
    AS $$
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
    $$
--
CREATE FUNCTION sluice.sluice_create(creator integer, runs jsonb) RETURNS TABLE(i integer, key double precision, is_new boolean, is_held boolean)
    LANGUAGE plpgsql
    SET search_path TO 'sluice'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    AS $$
    declare
      created bigint[];
      works boolean := creator is not null;
      format integer;
    begin
      select n into creator from sluice_process where n = creator for key share;
      select coalesce(max(knows), 2) into format from sluice_process;
      begin
      if works then
        perform set_config('lock_timeout', '100ms', true);
      end if;
      with made as (
        insert into sluice_run (workflow, id, version, input, started_at, deadline, compensation_timeout, caller, tags, queue,
          priority, trace, status, since, wake_at, waits_for, notes, owner, seq, place, recoveries, origin, needs)
        select workflow, id, version, input, started_at, deadline, compensation_timeout, caller, tags, queue, priority, trace,
          status, since, case when creator is null then coalesce(wake_at, since) else wake_at end, '{}', notes,
          case when wake_at is null then creator end, 0, case when creator is null or wake_at is not null then place end, 0,
          case when format > 1 then origin end, case when format > 1 and origin is not null then 2 else 1 end
        from jsonb_populate_recordset(null::sluice_run, runs)
        on conflict do nothing
        returning n
      )
      select coalesce(array_agg(n), '{}') into created from made;
      exception when lock_not_available then
        if works then
          return;
        end if;
        raise;
      end;

      insert into sluice_step (run, seq, place, payload, at, version)
        select n, 0, given.place, given.payload, started_at, run.version
        from jsonb_to_recordset(runs) as given (workflow text, id text, place text, payload text)
        cross join lateral (
          select n, started_at, version, owner from sluice_run where workflow = given.workflow and id = given.id limit 1
        ) as run where n = any (created);
      insert into sluice_tag (name, value, run)
        select tag.key, tag.value, n from sluice_run, jsonb_each_text(tags) as tag where n = any (created);
      insert into sluice_cell (run, name, seq, value)
        select n, cell.key, -1, cell.value
        from jsonb_to_recordset(runs) as given (workflow text, id text, cells jsonb)
        cross join lateral (
          select n, started_at, version, owner from sluice_run where workflow = given.workflow and id = given.id limit 1
        ) as run, jsonb_each_text(cells) as cell where n = any (created);
      if exists (select from sluice_run where n = any (created) and owner is null) then
        perform pg_notify(current_schema(), concat(creator));
      end if;
      return query select given.i, n::float8, n = any (created), n = any (created) and owner is not null
        from jsonb_to_recordset(runs) as given (i integer, workflow text, id text)
        cross join lateral (
          select n, started_at, version, owner from sluice_run where workflow = given.workflow and id = given.id limit 1
        ) as run;
    end $$
--
CREATE FUNCTION sluice.sluice_deliver(sender integer, to_run bigint, message_id text, kind text, name text, payload text, sent_at double precision) RETURNS bigint
    LANGUAGE plpgsql
    SET search_path TO 'sluice'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    AS $$
    declare
      message bigint;
    begin
      insert into sluice_message (run, id, kind, name, payload, at)
        values (to_run, message_id, kind, name, payload, sent_at) returning n into message;
      update sluice_run as run set wake_at = least(wake_at, sent_at)
        where n = to_run and owner is null and sluice_wakes(run.status, run.waits_for, sluice_deliver.kind, sluice_deliver.name);
      perform pg_notify(current_schema(), concat(sender, ' ', message));
      return message;
    end $$
--
CREATE FUNCTION sluice.sluice_leave(process integer) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'sluice'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    AS $$
    begin
      perform from sluice_process where n = process for update;
      update sluice_run as run set owner = null, wake_at = since, recoveries = recoveries + 1,
          place = (select place from sluice_step as visit where visit.run = run.n and visit.seq = run.seq)
        where owner = process;
      delete from sluice_process where n = process;
      perform pg_notify(current_schema(), '');
    end $$
--
CREATE FUNCTION sluice.sluice_look() RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'sluice'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    AS $$
    declare
      todo record;
      present record;
    begin
      for todo in select * from sluice_todo order by n limit 256 for update skip locked loop
        select workflow, queue, since into present from sluice_run where n = todo.run for no key update skip locked;
        if found then
          if todo.message is null then
            perform sluice_admit(present.workflow, present.queue, present.since);
          else
            update sluice_run as run set wake_at = least(wake_at, message.at) from sluice_message as message
              where message.n = todo.message and not taken and run.n = todo.run and owner is null
                and sluice_wakes(run.status, run.waits_for, message.kind, message.name);
            perform pg_notify(current_schema(), concat(' ', todo.message));
          end if;
          delete from sluice_todo where n = todo.n;
        elsif not exists (select from sluice_run where n = todo.run) then
          delete from sluice_todo where n = todo.n;
        end if;
      end loop;
      return exists (select from sluice_todo);
    end $$
--
CREATE FUNCTION sluice.sluice_send(sender integer, of_workflow text, run_id text, message_id text, kind text, name text, payload text, sent_at double precision, OUT tag text, OUT message bigint, OUT run bigint) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'sluice'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    AS $$
    declare
      present text;
    begin
      if sender is null then
        -- This keeps the run from being deleted, and from nothing else.
        select n, status into run, present from sluice_run where workflow = of_workflow and id = run_id for key share;
      else
        select n, status into run, present from sluice_run where workflow = of_workflow and id = run_id for no key update;
      end if;
      if not found then
        tag := 'NotFound';
      elsif exists (select from sluice_message as known where known.run = sluice_send.run and known.id = message_id) then
        tag := 'Known';
      elsif present in ('done', 'undone', 'failed', 'cancelled') then
        tag := 'Ended';
      elsif sender is null then
        insert into sluice_message (run, id, kind, name, payload, at)
          values (run, message_id, kind, name, payload, sent_at) on conflict do nothing returning n into message;
        tag := case when message is null then 'Known' else 'Sent' end;
        if message is not null then
          insert into sluice_todo (run, message) values (run, message);
          perform pg_notify(current_schema(), 'todo');
        end if;
      else
        tag := 'Sent';
        message := sluice_deliver(sender, run, message_id, kind, name, payload, sent_at);
      end if;
    end $$
--
CREATE FUNCTION sluice.sluice_take(taker integer, workflows text[], versions integer[], until double precision, most integer) RETURNS TABLE(run double precision, level integer, due double precision)
    LANGUAGE sql
    SET search_path TO 'sluice'
    AS $$
      select * from sluice_take(taker, workflows, versions, until, most, 1)
    $$
--
CREATE FUNCTION sluice.sluice_take(taker integer, workflows text[], versions integer[], until double precision, most integer, knows integer) RETURNS TABLE(run double precision, level integer, due double precision)
    LANGUAGE plpgsql
    SET search_path TO 'sluice'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    AS $$
    declare
      rest integer := most;
      taken integer;
    begin
      perform from sluice_process where n = taker for key share;
      if not found then
        return;
      end if;
      perform sluice_look();
      foreach level in array array[1,2,3,4,5] loop
        return query with due as (
          select next.n, next.wake_at
          from unnest(workflows, versions) as served (workflow, version) cross join lateral (
            select n, wake_at from sluice_run as run
            where run.workflow = served.workflow and run.version = served.version and priority = level and wake_at <= until and needs <= knows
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
    end $$
--
CREATE FUNCTION sluice.sluice_wakes(status text, waits_for text[], kind text, name text) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    AS $$
      select case
        when status in ('done', 'undone', 'failed', 'cancelled') then false
        when status in ('paused', 'blocked') then kind in ('cancel', 'terminate')
        else kind not in ('signal', 'ended') or name = any (waits_for)
      end
    $$
--
CREATE FUNCTION sluice.sluice_write(writer integer, given jsonb, OUT written integer[], OUT woken integer[]) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'sluice'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    AS $$
    declare
      changes sluice_change[];
      has_parked boolean;
      has_others boolean;
      ended record;
      freed record;
    begin
      perform from sluice_run
        where n = any (array(select run from jsonb_to_recordset(given) as change (run bigint))) order by n for no key update;
      select array_agg(change) filter (where (change.mark = run.mark) is not true and not is_told),
          array_agg(i) filter (where change.mark = run.mark),
          array_agg(i) filter (where change.mark = run.mark and parks or is_told),
          bool_or(parks and change.status not in ('done', 'undone', 'failed', 'cancelled')),
          bool_or(queue is not null or is_awaited)
        into changes, written, woken, has_parked, has_others
        from jsonb_populate_recordset(null::sluice_change, given) as change join sluice_run as run on run.n = change.run
        cross join lateral (
          select coalesce(obeys, false) and (change.mark = run.mark) is not true and exists (
            select from sluice_message as message
            where message.run = run.n and not taken and message.kind in ('cancel', 'terminate')
          ) as is_told
        ) as told
        where change.mark = run.mark or run.seq = change.seq and case
          when expected is null then run.owner = writer
          else run.owner is null and run.status = any (expected)
        end;

      insert into sluice_step (run, seq, place, payload, at, version)
        select run, seq + 1, place, payload, at, version from unnest(changes) where place is not null;
      insert into sluice_cell (run, name, seq, value)
        select run, cell.key, seq, cell.value from unnest(changes), jsonb_each_text(cells) as cell
        on conflict (run, name, seq) do update set value = excluded.value;
      insert into sluice_part (run, seq, n, state, kind, name, value, undo, life)
        select run, part.* from unnest(changes),
          jsonb_to_recordset(parts) as part (seq integer, n integer, state text, kind text, name text, value text, undo boolean, life text)
        on conflict do nothing;
      delete from sluice_part as part using unnest(changes) as change,
          jsonb_to_recordset(settled) as gone (seq integer, n integer)
        where part.run = change.run and part.seq = gone.seq and part.n = gone.n;
      -- A visit that gets on with its parts is not what its processes have died of.
      update sluice_run set recoveries = 0 where recoveries > 0 and n = any (array(
        select run from unnest(changes) where jsonb_array_length(parts) > 0 or jsonb_array_length(settled) > 0
      ));
      update sluice_run set needs = 2 where needs < 2 and n = any (array(
        select run from unnest(changes) where parts @> '[{"kind": "over"}]'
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
          where n = ended.n and status not in ('done', 'undone', 'failed', 'cancelled') for no key update skip locked;
        if found then
          perform sluice_deliver(writer, ended.n, null, 'ended', ended.id, 'null', ended.since);
        elsif exists (select from sluice_run where n = ended.n and status not in ('done', 'undone', 'failed', 'cancelled')) then
          with message as (
            insert into sluice_message (run, kind, name, payload, at)
              values (ended.n, 'ended', ended.id, 'null', ended.since) returning n
          )
          insert into sluice_todo (run, message) select ended.n, n from message;
          perform pg_notify(current_schema(), 'todo');
        end if;
      end loop;
      if has_others then
        perform pg_notify(current_schema(), concat('ended ', run.n))
          from unnest(changes) as change join sluice_run as run on run.n = change.run
          where is_awaited and change.status in ('done', 'undone', 'failed', 'cancelled');
        for freed in
          select run.workflow, run.queue, max(run.since) as at, max(run.n) as run
          from unnest(changes) as change join sluice_run as run on run.n = change.run
          where queue is not null and change.status in ('done', 'undone', 'failed', 'cancelled', 'queued', 'paused', 'blocked')
          group by run.workflow, run.queue order by run.workflow, run.queue
        loop
          if writer is null then
            insert into sluice_todo (run) values (freed.run);
            perform pg_notify(current_schema(), 'todo');
          else
            perform sluice_admit(freed.workflow, freed.queue, freed.at);
          end if;
        end loop;
      end if;
      -- Another process may have the code for it.
      perform pg_notify(current_schema(), concat_ws(' ', 'blocked', run, writer)) from unnest(changes) where status = 'blocked';
      written := array(select i from unnest(changes)) || written;
    end $$
--
CREATE TABLE public.booked (
    what text
)
--
CREATE TABLE public.sluice_once (
    run character varying(500) NOT NULL,
    visit text NOT NULL,
    target text NOT NULL,
    payload text NOT NULL,
    later double precision,
    cells text NOT NULL
)
--
CREATE TABLE sluice.sluice_cell (
    run bigint NOT NULL,
    name text NOT NULL,
    seq integer NOT NULL,
    value text
)
--
CREATE TABLE sluice.sluice_message (
    n bigint NOT NULL,
    run bigint NOT NULL,
    id text,
    kind text NOT NULL,
    name text NOT NULL,
    payload text NOT NULL,
    at double precision NOT NULL,
    taken boolean DEFAULT false NOT NULL
)
--
ALTER TABLE sluice.sluice_message ALTER COLUMN n ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME sluice.sluice_message_n_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
)
--
CREATE TABLE sluice.sluice_migration (
    migration_id integer NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    name text NOT NULL
)
--
CREATE TABLE sluice.sluice_note (
    name text NOT NULL,
    text text NOT NULL
)
--
CREATE TABLE sluice.sluice_part (
    run bigint NOT NULL,
    seq integer NOT NULL,
    n integer NOT NULL,
    state text NOT NULL,
    kind text NOT NULL,
    name text NOT NULL,
    value text NOT NULL,
    undo boolean NOT NULL,
    life text
)
--
CREATE TABLE sluice.sluice_process (
    n integer NOT NULL,
    beats integer NOT NULL,
    beats_every integer NOT NULL,
    server timestamp with time zone NOT NULL,
    knows integer DEFAULT 1 NOT NULL
)
--
ALTER TABLE sluice.sluice_process ALTER COLUMN n ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME sluice.sluice_process_n_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
)
--
CREATE TABLE sluice.sluice_run (
    n bigint NOT NULL,
    workflow text NOT NULL,
    id text NOT NULL COLLATE pg_catalog."C",
    version integer NOT NULL,
    input text NOT NULL,
    started_at double precision NOT NULL,
    deadline double precision,
    compensation_timeout double precision,
    caller bigint,
    tags jsonb NOT NULL,
    queue text,
    is_first boolean DEFAULT false NOT NULL,
    is_awaited boolean DEFAULT false NOT NULL,
    priority integer NOT NULL,
    trace text,
    status text NOT NULL,
    since double precision NOT NULL,
    wake_at double precision,
    waits_for text[] NOT NULL,
    notes text,
    reason text,
    owner integer,
    seq integer NOT NULL,
    place text,
    recoveries integer NOT NULL,
    mark text,
    origin text,
    needs integer DEFAULT 1 NOT NULL
)
WITH (fillfactor='80')
--
ALTER TABLE sluice.sluice_run ALTER COLUMN n ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME sluice.sluice_run_n_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
)
--
CREATE TABLE sluice.sluice_step (
    run bigint NOT NULL,
    seq integer NOT NULL,
    place text NOT NULL,
    payload text NOT NULL,
    at double precision NOT NULL,
    version integer NOT NULL
)
--
CREATE TABLE sluice.sluice_tag (
    name text NOT NULL,
    value text NOT NULL,
    run bigint NOT NULL
)
--
CREATE TABLE sluice.sluice_todo (
    n bigint NOT NULL,
    run bigint NOT NULL,
    message bigint
)
--
ALTER TABLE sluice.sluice_todo ALTER COLUMN n ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME sluice.sluice_todo_n_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
)
--
INSERT INTO public.booked VALUES ('Put')
--
INSERT INTO public.sluice_once VALUES ('o-Put/admx1mmw', 'o-Put/admx1mmw/1', 'Last', '"Put"', NULL, '{}')
--
INSERT INTO sluice.sluice_cell VALUES (8, 'steps', 0, '1')
--
INSERT INTO sluice.sluice_cell VALUES (9, 'steps', 0, '1')
--
INSERT INTO sluice.sluice_cell VALUES (10, 'steps', 0, '1')
--
INSERT INTO sluice.sluice_cell VALUES (11, 'steps', 0, '1')
--
INSERT INTO sluice.sluice_cell VALUES (12, 'steps', 0, '1')
--
INSERT INTO sluice.sluice_cell VALUES (13, 'steps', 0, '1')
--
INSERT INTO sluice.sluice_cell VALUES (14, 'steps', 0, '1')
--
INSERT INTO sluice.sluice_cell VALUES (15, 'steps', 0, '1')
--
INSERT INTO sluice.sluice_cell VALUES (17, 'steps', 0, '1')
--
INSERT INTO sluice.sluice_cell VALUES (20, 'steps', 0, '1')
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (1, 1, 'mail-1', 'signal', 'Approval', '{"by":"Ada"}', 1798111152068, false)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (2, 12, 'mail-1', 'ask', 'Question', '"when?"', 1798111152887, true)
--
INSERT INTO sluice.sluice_migration VALUES (1, '2026-12-24 11:19:11.616739+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (2, '2026-12-24 11:19:11.616739+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (3, '2026-12-24 11:19:11.616739+00', 'sluice')
--
INSERT INTO sluice.sluice_note VALUES ('oldest format that may write', '1')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Ship', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Order', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Visa', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Trip', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Ship', '{"name":"Ship","version":1,"start":"Pick","places":{"Pick":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Shipped"],"redacted":false},"Shipped":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":[],"redacted":false}},"signals":{"Picked":{"schema":{"definitions":{},"schema":{"type":"null"}}}},"cells":{},"tags":{},"failure":null}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Visa', '{"name":"Visa","version":1,"start":"Apply","places":{"Apply":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Granted"],"redacted":false},"Granted":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":[],"redacted":false}},"signals":{},"cells":{},"tags":{},"failure":null}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Order', '{"name":"Order","version":1,"start":"Choose","places":{"Choose":{"schema":{"definitions":{},"schema":{"type":"object","properties":{"how":{"type":"string"},"customer":{"type":"string"}},"required":["customer","how"],"additionalProperties":true}},"targets":["Approve","Book","Call","Charge","Put","Sleep"],"redacted":false},"Charge":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Done"],"redacted":false},"Approve":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Charge","Done"],"redacted":false},"Call":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Done"],"redacted":false},"Book":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Done"],"redacted":false},"Sleep":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Charge"],"redacted":false},"Put":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Last"],"redacted":false},"Last":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":[],"redacted":false}},"signals":{"Approval":{"schema":{"definitions":{},"schema":{"type":"object","properties":{"by":{"type":"string"}},"required":["by"],"additionalProperties":true}}}},"cells":{},"tags":{"customer":{"schema":{"definitions":{},"schema":{"type":"string"}}}},"failure":null}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Trip', '{"name":"Trip","version":1,"start":"Plan","places":{"Plan":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Arrive","Ask","Decline","Fail","Later","Pack","Pay","Poll","Retry","Visas"],"redacted":false},"Pack":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Arrive"],"redacted":false},"Retry":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Arrive"],"redacted":false},"Later":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Arrive"],"redacted":false},"Poll":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Arrive"],"redacted":false},"Ask":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Arrive"],"redacted":false},"Visas":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Arrive"],"redacted":false},"Pay":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Arrive"],"redacted":false},"Decline":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Arrive"],"redacted":false},"Fail":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Arrive"],"redacted":false},"Arrive":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Home"],"redacted":false},"Home":{"schema":{"definitions":{},"schema":{"type":"object","properties":{"with":{"type":"string"},"steps":{"anyOf":[{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]}},"required":["steps","with"],"additionalProperties":true}},"targets":[],"redacted":false}},"signals":{"Question":{"schema":{"definitions":{},"schema":{"type":"string"}},"reply":{"redacted":false}}},"cells":{"steps":{"schema":{"definitions":{},"schema":{"anyOf":[{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]}}}},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true}},"schema":{"anyOf":[{"type":"string"},{"$ref":"#/$defs/CompensationFailedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Visa', '{"Apply":"{\"kind\":\"task\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Ship', '{"Pick":"{\"kind\":\"wait\",\"signals\":[\"Picked\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Order', '{"Choose":"{\"kind\":\"task\",\"policies\":[]}","Charge":"{\"kind\":\"task\",\"policies\":[]}","Approve":"{\"kind\":\"wait\",\"signals\":[\"Approval\"],\"policies\":[{\"kind\":\"timeout\",\"duration\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":2592000000}},{\"kind\":\"catch\"}]}","Call":"{\"kind\":\"call\",\"callee\":\"Ship\",\"policies\":[]}","Book":"{\"kind\":\"split\",\"branches\":[\"flight\",\"hotel\"],\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":[],\"journaled\":[\"flight\"],\"policies\":[]}","Sleep":"{\"kind\":\"wait\",\"signals\":[],\"limit\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":1728000000},\"policies\":[]}","Put":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"catch\",\"tags\":[\"SqlError\"]}]}","Last":"{\"kind\":\"task\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Trip', '{"Plan":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Pay\",\"Decline\",\"Fail\"],\"unfinished\":false}]}","Pack":"{\"kind\":\"forEach\",\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":false,\"journaled\":true,\"policies\":[]}","Retry":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"retry\"}]}","Later":"{\"kind\":\"task\",\"policies\":[]}","Poll":"{\"kind\":\"poll\",\"failures\":0,\"policies\":[{\"kind\":\"catch\"}]}","Ask":"{\"kind\":\"wait\",\"signals\":[\"Question\"],\"policies\":[]}","Visas":"{\"kind\":\"forEach\",\"callee\":\"Visa\",\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":false,\"journaled\":false,\"policies\":[]}","Pay":"{\"kind\":\"task\",\"policies\":[]}","Decline":"{\"kind\":\"task\",\"policies\":[]}","Fail":"{\"kind\":\"task\",\"policies\":[]}","Arrive":"{\"kind\":\"task\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_part VALUES (8, 1, 0, 'Pack', 'item', 'map', '{"index":0,"item":"map","value":"\"map\""}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (3, 1, 0, 'Call', 'run', 'o-Call/qjt7yyby/1/1', '"Ship"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (4, 1, 0, 'Book', 'branch', 'flight', '"LH 1"', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (14, 0, 0, 'Plan', 'target', 'Pay', '"Pay"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (13, 1, 0, 'Visas', 'run', 't-Visas/hystwidi/1/1.Chad', '"Visa"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (13, 1, 1, 'Visas', 'run', 't-Visas/hystwidi/1/1.Mali', '"Visa"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (15, 0, 0, 'Plan', 'target', 'Decline', '"Decline"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (15, 1, 0, 'Decline', 'over', '', '{"parts":[],"from":0,"cause":"[{\"_tag\":\"Fail\",\"error\":\"declined\"}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (17, 1, 0, 'Fail', 'over', '', '{"parts":[],"from":0,"cause":"[{\"_tag\":\"Fail\",\"error\":\"no money\"}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (12, 1, 0, 'Ask', 'reply', '2', '"when? is unknown"', false, NULL)
--
INSERT INTO sluice.sluice_process OVERRIDING SYSTEM VALUE VALUES (1, 36, 100, '2026-12-24 11:19:01.903379+00', 2)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (8, 'Trip', 't-Pack', 1, '"Pack"', 1798111152099, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1798111152099, NULL, '{}', NULL, NULL, 1, 1, NULL, 0, '6463d489-bb84-4c95-b4d4-f15c42a9c4eb 1', 't-Pack/jn4zzbk5', 2)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (7, 'Order', 'o-second', 1, '{"how":"Charge","customer":"Charge"}', 1798111152059, NULL, NULL, NULL, '{"customer": "\"Charge\""}', '["\"Charge\""]', false, false, 3, NULL, 'queued', 1798111152547, NULL, '{}', NULL, NULL, NULL, 0, 'Choose', 0, '6463d489-bb84-4c95-b4d4-f15c42a9c4eb 10', 'o-second/1yh6kc4y', 2)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (9, 'Trip', 't-Retry', 1, '"Retry"', 1798111152244, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798111152571, 1799839152564, '{}', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"-1":1799839152564},"tries":{"1":{"count":1,"since":1798111152564,"failed":0}},"layers":{"retry":1}}', NULL, NULL, 1, 'Retry', 0, '6463d489-bb84-4c95-b4d4-f15c42a9c4eb 11', 't-Retry/rrr29f8r', 2)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (10, 'Trip', 't-Later', 1, '"Later"', 1798111152323, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798111152637, 1799839152637, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{"-1":1799839152637},"tries":{}}', NULL, NULL, 2, 'Arrive', 0, '6463d489-bb84-4c95-b4d4-f15c42a9c4eb 13', 't-Later/ltp2g1eq', 2)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (3, 'Order', 'o-Call', 1, '{"how":"Call","customer":"Call"}', 1798111151999, NULL, NULL, NULL, '{"customer": "\"Call\""}', '["\"Call\""]', true, false, 3, NULL, 'waiting', 1798111152879, NULL, '{o-Call/qjt7yyby/1/1}', '{"attempt":0,"begun":1,"parts":1,"over":{},"limits":{},"tries":{}}', NULL, NULL, 1, 'Call', 0, '6463d489-bb84-4c95-b4d4-f15c42a9c4eb 31', 'o-Call/qjt7yyby', 2)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (1, 'Order', 'o-Charge', 1, '{"how":"Charge","customer":"Charge"}', 1798111151922, NULL, NULL, NULL, '{"customer": "\"Charge\""}', '["\"Charge\""]', true, false, 3, NULL, 'running', 1798111152547, NULL, '{}', NULL, NULL, 1, 1, NULL, 0, '6463d489-bb84-4c95-b4d4-f15c42a9c4eb 15', 'o-Charge/vucryhlq', 2)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (4, 'Order', 'o-Book', 1, '{"how":"Book","customer":"Book"}', 1798111152021, NULL, NULL, NULL, '{"customer": "\"Book\""}', '["\"Book\""]', true, false, 3, NULL, 'running', 1798111152547, NULL, '{}', NULL, NULL, 1, 1, NULL, 0, '6463d489-bb84-4c95-b4d4-f15c42a9c4eb 18', 'o-Book/fmiqrlqc', 2)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (6, 'Order', 'o-Put', 1, '{"how":"Put","customer":"Put"}', 1798111152048, NULL, NULL, NULL, '{"customer": "\"Put\""}', '["\"Put\""]', true, false, 3, NULL, 'running', 1798111152547, NULL, '{}', NULL, NULL, 1, 1, NULL, 0, '6463d489-bb84-4c95-b4d4-f15c42a9c4eb 20', 'o-Put/admx1mmw', 2)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (11, 'Trip', 't-Poll', 1, '"Poll"', 1798111152479, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798111152724, 1799839152723, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{"-1":1799839152723},"tries":{"0":{"count":1,"since":1798111152723,"failed":0}}}', NULL, NULL, 1, 'Poll', 0, '6463d489-bb84-4c95-b4d4-f15c42a9c4eb 21', 't-Poll/1jdiczze', 2)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (13, 'Trip', 't-Visas', 1, '"Visas"', 1798111152654, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1798111152654, NULL, '{}', NULL, NULL, 1, 1, NULL, 0, '6463d489-bb84-4c95-b4d4-f15c42a9c4eb 22', 't-Visas/hystwidi', 2)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (2, 'Order', 'o-Approve', 1, '{"how":"Approve","customer":"Approve"}', 1798111151982, NULL, NULL, NULL, '{"customer": "\"Approve\""}', '["\"Approve\""]', true, false, 3, NULL, 'waiting', 1798111152743, 1800703152743, '{Approval}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{"1":1800703152743},"tries":{},"layers":{"timeout 2592000000":1}}', NULL, NULL, 1, 'Approve', 0, '6463d489-bb84-4c95-b4d4-f15c42a9c4eb 24', 'o-Approve/qk6uijbh', 2)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (5, 'Order', 'o-Sleep', 1, '{"how":"Sleep","customer":"Sleep"}', 1798111152034, NULL, NULL, NULL, '{"customer": "\"Sleep\""}', '["\"Sleep\""]', true, false, 3, NULL, 'waiting', 1798111152752, 1799839152752, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{"0":1799839152752},"tries":{}}', NULL, NULL, 1, 'Sleep', 0, '6463d489-bb84-4c95-b4d4-f15c42a9c4eb 25', 'o-Sleep/ylwkz8d0', 2)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (14, 'Trip', 't-Pay', 1, '"Pay"', 1798111152732, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1798111152732, NULL, '{}', NULL, NULL, 1, 1, NULL, 0, '6463d489-bb84-4c95-b4d4-f15c42a9c4eb 26', 't-Pay/a9vdiejp', 2)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (12, 'Trip', 't-Ask', 1, '"Ask"', 1798111152588, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798111152964, NULL, '{Question}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 1, 'Ask', 0, '6463d489-bb84-4c95-b4d4-f15c42a9c4eb 35', 't-Ask/lnijg9ub', 2)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (18, 'Visa', 't-Visas/hystwidi/1/1.Chad', 1, '"Chad"', 1798111152835, NULL, NULL, 13, '{}', NULL, false, false, 3, NULL, 'running', 1798111152835, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL, 't-Visas/hystwidi/1/1.Chad', 2)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (19, 'Visa', 't-Visas/hystwidi/1/1.Mali', 1, '"Mali"', 1798111152835, NULL, NULL, 13, '{}', NULL, false, false, 3, NULL, 'running', 1798111152835, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL, 't-Visas/hystwidi/1/1.Mali', 2)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (16, 'Ship', 'o-Call/qjt7yyby/1/1', 1, '"Call"', 1798111152808, NULL, NULL, 3, '{}', NULL, false, false, 3, NULL, 'waiting', 1798111152846, NULL, '{Picked}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 0, 'Pick', 0, '6463d489-bb84-4c95-b4d4-f15c42a9c4eb 28', 'o-Call/qjt7yyby/1/1', 2)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (17, 'Trip', 't-Fail', 1, '"Fail"', 1798111152822, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'failed', 1798111152981, NULL, '{}', NULL, '[{"_tag":"Fail","error":"no money"}]', NULL, 1, 'Fail', 0, '6463d489-bb84-4c95-b4d4-f15c42a9c4eb 36', 't-Fail/beg6vkfx', 2)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (15, 'Trip', 't-Decline', 1, '"Decline"', 1798111152776, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'undoing', 1798111152872, NULL, '{}', NULL, '[{"_tag":"Fail","error":"declined"}]', 1, 1, NULL, 0, '6463d489-bb84-4c95-b4d4-f15c42a9c4eb 30', 't-Decline/sd4qrbfx', 2)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (20, 'Trip', 't-Arrive', 1, '"Arrive"', 1798111152847, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'done', 1798111152921, NULL, '{}', NULL, NULL, NULL, 2, 'Home', 0, '6463d489-bb84-4c95-b4d4-f15c42a9c4eb 34', 't-Arrive/wwz7gbzg', 2)
--
INSERT INTO sluice.sluice_step VALUES (1, 0, 'Choose', '{"how":"Charge","customer":"Charge"}', 1798111151922, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 0, 'Choose', '{"how":"Approve","customer":"Approve"}', 1798111151982, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 0, 'Choose', '{"how":"Call","customer":"Call"}', 1798111151999, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 0, 'Choose', '{"how":"Book","customer":"Book"}', 1798111152021, 1)
--
INSERT INTO sluice.sluice_step VALUES (5, 0, 'Choose', '{"how":"Sleep","customer":"Sleep"}', 1798111152034, 1)
--
INSERT INTO sluice.sluice_step VALUES (6, 0, 'Choose', '{"how":"Put","customer":"Put"}', 1798111152048, 1)
--
INSERT INTO sluice.sluice_step VALUES (7, 0, 'Choose', '{"how":"Charge","customer":"Charge"}', 1798111152059, 1)
--
INSERT INTO sluice.sluice_step VALUES (8, 0, 'Plan', '"Pack"', 1798111152099, 1)
--
INSERT INTO sluice.sluice_step VALUES (9, 0, 'Plan', '"Retry"', 1798111152244, 1)
--
INSERT INTO sluice.sluice_step VALUES (8, 1, 'Pack', '"Pack"', 1798111152230, 1)
--
INSERT INTO sluice.sluice_step VALUES (10, 0, 'Plan', '"Later"', 1798111152323, 1)
--
INSERT INTO sluice.sluice_step VALUES (9, 1, 'Retry', '"Retry"', 1798111152322, 1)
--
INSERT INTO sluice.sluice_step VALUES (11, 0, 'Plan', '"Poll"', 1798111152479, 1)
--
INSERT INTO sluice.sluice_step VALUES (10, 1, 'Later', '"Later"', 1798111152479, 1)
--
INSERT INTO sluice.sluice_step VALUES (12, 0, 'Plan', '"Ask"', 1798111152588, 1)
--
INSERT INTO sluice.sluice_step VALUES (11, 1, 'Poll', '"Poll"', 1798111152588, 1)
--
INSERT INTO sluice.sluice_step VALUES (10, 2, 'Arrive', '"Later"', 1798111152637, 1)
--
INSERT INTO sluice.sluice_step VALUES (13, 0, 'Plan', '"Visas"', 1798111152654, 1)
--
INSERT INTO sluice.sluice_step VALUES (12, 1, 'Ask', '"Ask"', 1798111152654, 1)
--
INSERT INTO sluice.sluice_step VALUES (1, 1, 'Charge', '"Charge"', 1798111152684, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 1, 'Approve', '"Approve"', 1798111152690, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 1, 'Call', '"Call"', 1798111152691, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 1, 'Book', '"Book"', 1798111152691, 1)
--
INSERT INTO sluice.sluice_step VALUES (5, 1, 'Sleep', '"Sleep"', 1798111152692, 1)
--
INSERT INTO sluice.sluice_step VALUES (6, 1, 'Put', '"Put"', 1798111152693, 1)
--
INSERT INTO sluice.sluice_step VALUES (14, 0, 'Plan', '"Pay"', 1798111152732, 1)
--
INSERT INTO sluice.sluice_step VALUES (13, 1, 'Visas', '"Visas"', 1798111152732, 1)
--
INSERT INTO sluice.sluice_step VALUES (15, 0, 'Plan', '"Decline"', 1798111152776, 1)
--
INSERT INTO sluice.sluice_step VALUES (14, 1, 'Pay', '"Pay"', 1798111152775, 1)
--
INSERT INTO sluice.sluice_step VALUES (16, 0, 'Pick', '"Call"', 1798111152808, 1)
--
INSERT INTO sluice.sluice_step VALUES (17, 0, 'Plan', '"Fail"', 1798111152822, 1)
--
INSERT INTO sluice.sluice_step VALUES (15, 1, 'Decline', '"Decline"', 1798111152821, 1)
--
INSERT INTO sluice.sluice_step VALUES (18, 0, 'Apply', '"Chad"', 1798111152835, 1)
--
INSERT INTO sluice.sluice_step VALUES (19, 0, 'Apply', '"Mali"', 1798111152835, 1)
--
INSERT INTO sluice.sluice_step VALUES (20, 0, 'Plan', '"Arrive"', 1798111152847, 1)
--
INSERT INTO sluice.sluice_step VALUES (17, 1, 'Fail', '"Fail"', 1798111152847, 1)
--
INSERT INTO sluice.sluice_step VALUES (20, 1, 'Arrive', '"Arrive"', 1798111152887, 1)
--
INSERT INTO sluice.sluice_step VALUES (20, 2, 'Home', '{"with":"Arrive","steps":1}', 1798111152921, 1)
--
INSERT INTO sluice.sluice_tag VALUES ('customer', '"Charge"', 1)
--
INSERT INTO sluice.sluice_tag VALUES ('customer', '"Approve"', 2)
--
INSERT INTO sluice.sluice_tag VALUES ('customer', '"Call"', 3)
--
INSERT INTO sluice.sluice_tag VALUES ('customer', '"Book"', 4)
--
INSERT INTO sluice.sluice_tag VALUES ('customer', '"Sleep"', 5)
--
INSERT INTO sluice.sluice_tag VALUES ('customer', '"Put"', 6)
--
INSERT INTO sluice.sluice_tag VALUES ('customer', '"Charge"', 7)
--
SELECT pg_catalog.setval('sluice.sluice_message_n_seq', 2, true)
--
SELECT pg_catalog.setval('sluice.sluice_process_n_seq', 1, true)
--
SELECT pg_catalog.setval('sluice.sluice_run_n_seq', 20, true)
--
SELECT pg_catalog.setval('sluice.sluice_todo_n_seq', 1, false)
--
ALTER TABLE ONLY public.sluice_once
    ADD CONSTRAINT sluice_once_pkey PRIMARY KEY (run)
--
ALTER TABLE ONLY sluice.sluice_cell
    ADD CONSTRAINT sluice_cell_pkey PRIMARY KEY (run, name, seq)
--
ALTER TABLE ONLY sluice.sluice_message
    ADD CONSTRAINT sluice_message_pkey PRIMARY KEY (n)
--
ALTER TABLE ONLY sluice.sluice_migration
    ADD CONSTRAINT sluice_migration_pkey PRIMARY KEY (migration_id)
--
ALTER TABLE ONLY sluice.sluice_note
    ADD CONSTRAINT sluice_note_pkey PRIMARY KEY (name)
--
ALTER TABLE ONLY sluice.sluice_part
    ADD CONSTRAINT sluice_part_pkey PRIMARY KEY (run, seq, n)
--
ALTER TABLE ONLY sluice.sluice_process
    ADD CONSTRAINT sluice_process_pkey PRIMARY KEY (n)
--
ALTER TABLE ONLY sluice.sluice_run
    ADD CONSTRAINT sluice_run_pkey PRIMARY KEY (n)
--
ALTER TABLE ONLY sluice.sluice_run
    ADD CONSTRAINT sluice_run_workflow_id_key UNIQUE (workflow, id)
--
ALTER TABLE ONLY sluice.sluice_step
    ADD CONSTRAINT sluice_step_pkey PRIMARY KEY (run, seq)
--
ALTER TABLE ONLY sluice.sluice_tag
    ADD CONSTRAINT sluice_tag_pkey PRIMARY KEY (name, value, run)
--
ALTER TABLE ONLY sluice.sluice_todo
    ADD CONSTRAINT sluice_todo_pkey PRIMARY KEY (n)
--
CREATE UNIQUE INDEX sluice_message_id ON sluice.sluice_message USING btree (run, id)
--
CREATE INDEX sluice_message_inbox ON sluice.sluice_message USING btree (run, n) WHERE (NOT taken)
--
CREATE INDEX sluice_run_due ON sluice.sluice_run USING btree (workflow, version, priority, wake_at, n) WHERE (wake_at IS NOT NULL)
--
CREATE INDEX sluice_run_ended ON sluice.sluice_run USING btree (workflow, status, since, n) WHERE (status = ANY (ARRAY['done'::text, 'undone'::text, 'failed'::text, 'cancelled'::text]))
--
CREATE INDEX sluice_run_owner ON sluice.sluice_run USING btree (owner) WHERE (owner IS NOT NULL)
--
CREATE INDEX sluice_run_place ON sluice.sluice_run USING btree (workflow, status, place, n) WHERE (place IS NOT NULL)
--
CREATE INDEX sluice_run_queue ON sluice.sluice_run USING btree (workflow, queue, is_first, status, n) WHERE (queue IS NOT NULL)
--
CREATE INDEX sluice_run_status ON sluice.sluice_run USING btree (status, workflow, n)