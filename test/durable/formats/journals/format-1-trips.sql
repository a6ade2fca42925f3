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
	parks boolean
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
    end $$
--
CREATE FUNCTION sluice.sluice_take(taker integer, workflows text[], versions integer[], until double precision, most integer) RETURNS TABLE(run double precision, level integer, due double precision)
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
      foreach level in array array[1,2,3,4,5] loop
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
    undo boolean NOT NULL
)
--
CREATE TABLE sluice.sluice_process (
    n integer NOT NULL,
    beats integer NOT NULL,
    beats_every integer NOT NULL,
    server timestamp with time zone NOT NULL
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
    mark text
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
INSERT INTO public.booked VALUES ('Put')
--
INSERT INTO public.sluice_once VALUES ('o-Put', 'o-Put/1', 'Last', '"Put"', NULL, '{}')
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
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (1, 1, 'mail-1', 'signal', 'Approval', '{"by":"Ada"}', 1798092369335, false)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (2, 12, 'mail-1', 'ask', 'Question', '"when?"', 1798092370756, true)
--
INSERT INTO sluice.sluice_migration VALUES (1, '2026-12-24 06:06:07.864113+00', 'sluice')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Ship', '{"name":"Ship","version":1,"start":"Pick","places":{"Pick":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Shipped"],"redacted":false},"Shipped":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":[],"redacted":false}},"signals":{"Picked":{"schema":{"definitions":{},"schema":{"type":"null"}}}},"cells":{},"tags":{},"failure":null}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Order', '{"name":"Order","version":1,"start":"Choose","places":{"Choose":{"schema":{"definitions":{},"schema":{"type":"object","properties":{"how":{"type":"string"},"customer":{"type":"string"}},"required":["customer","how"],"additionalProperties":true}},"targets":["Approve","Book","Call","Charge","Put","Sleep"],"redacted":false},"Charge":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Done"],"redacted":false},"Approve":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Charge","Done"],"redacted":false},"Call":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Done"],"redacted":false},"Book":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Done"],"redacted":false},"Sleep":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Charge"],"redacted":false},"Put":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Last"],"redacted":false},"Last":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":[],"redacted":false}},"signals":{"Approval":{"schema":{"definitions":{},"schema":{"type":"object","properties":{"by":{"type":"string"}},"required":["by"],"additionalProperties":true}}}},"cells":{},"tags":{"customer":{"schema":{"definitions":{},"schema":{"type":"string"}}}},"failure":null}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Trip', '{"name":"Trip","version":1,"start":"Plan","places":{"Plan":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Arrive","Ask","Decline","Fail","Later","Pack","Pay","Poll","Retry","Visas"],"redacted":false},"Pack":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Arrive"],"redacted":false},"Retry":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Arrive"],"redacted":false},"Later":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Arrive"],"redacted":false},"Poll":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Arrive"],"redacted":false},"Ask":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Arrive"],"redacted":false},"Visas":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Arrive"],"redacted":false},"Pay":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Arrive"],"redacted":false},"Decline":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Arrive"],"redacted":false},"Fail":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Arrive"],"redacted":false},"Arrive":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Home"],"redacted":false},"Home":{"schema":{"definitions":{},"schema":{"type":"object","properties":{"with":{"type":"string"},"steps":{"anyOf":[{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]}},"required":["steps","with"],"additionalProperties":true}},"targets":[],"redacted":false}},"signals":{"Question":{"schema":{"definitions":{},"schema":{"type":"string"}},"reply":{"redacted":false}}},"cells":{"steps":{"schema":{"definitions":{},"schema":{"anyOf":[{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]}}}},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true}},"schema":{"anyOf":[{"type":"string"},{"$ref":"#/$defs/CompensationFailedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Visa', '{"name":"Visa","version":1,"start":"Apply","places":{"Apply":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Granted"],"redacted":false},"Granted":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":[],"redacted":false}},"signals":{},"cells":{},"tags":{},"failure":null}')
--
INSERT INTO sluice.sluice_part VALUES (8, 1, 0, 'Pack', 'branch', '0', '"map"', false)
--
INSERT INTO sluice.sluice_part VALUES (3, 1, 0, 'Call', 'run', 'o-Call/1/1', '"Ship"', true)
--
INSERT INTO sluice.sluice_part VALUES (4, 1, 0, 'Book', 'branch', 'flight', '"LH 1"', false)
--
INSERT INTO sluice.sluice_part VALUES (14, 0, 0, 'Plan', 'target', 'Pay', '"Pay"', true)
--
INSERT INTO sluice.sluice_part VALUES (13, 1, 0, 'Visas', 'run', 't-Visas/1/1.0', '"Visa"', true)
--
INSERT INTO sluice.sluice_part VALUES (13, 1, 1, 'Visas', 'run', 't-Visas/1/1.1', '"Visa"', true)
--
INSERT INTO sluice.sluice_part VALUES (15, 0, 0, 'Plan', 'target', 'Decline', '"Decline"', true)
--
INSERT INTO sluice.sluice_part VALUES (12, 1, 0, 'Ask', 'reply', '2', '"when? is unknown"', false)
--
INSERT INTO sluice.sluice_process OVERRIDING SYSTEM VALUE VALUES (1, 42, 100, '2026-12-24 06:05:51.929368+00')
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (8, 'Trip', 't-Pack', 1, '"Pack"', 1798092369399, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1798092369399, NULL, '{}', NULL, NULL, 1, 1, NULL, 0, 'bc0d2353-bc76-4959-9c49-ad913020b9cf 1')
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (7, 'Order', 'o-second', 1, '{"how":"Charge","customer":"Charge"}', 1798092369284, NULL, NULL, NULL, '{"customer": "\"Charge\""}', '["\"Charge\""]', false, false, 3, NULL, 'queued', 1798092369842, NULL, '{}', NULL, NULL, NULL, 0, 'Choose', 0, 'bc0d2353-bc76-4959-9c49-ad913020b9cf 9')
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (3, 'Order', 'o-Call', 1, '{"how":"Call","customer":"Call"}', 1798092368804, NULL, NULL, NULL, '{"customer": "\"Call\""}', '["\"Call\""]', true, false, 3, NULL, 'waiting', 1798092370740, NULL, '{o-Call/1/1}', '{"attempt":0,"begun":1,"parts":1,"over":{},"limits":{},"tries":{}}', NULL, NULL, 1, 'Call', 0, 'bc0d2353-bc76-4959-9c49-ad913020b9cf 31')
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (9, 'Trip', 't-Retry', 1, '"Retry"', 1798092369514, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798092369961, 1799820369959, '{}', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"-1":1799820369959},"tries":{"1":{"count":1,"since":1798092369959,"failed":0}}}', NULL, NULL, 1, 'Retry', 0, 'bc0d2353-bc76-4959-9c49-ad913020b9cf 11')
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (10, 'Trip', 't-Later', 1, '"Later"', 1798092369703, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798092370021, 1799820370021, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{"-1":1799820370021},"tries":{}}', NULL, NULL, 2, 'Arrive', 0, 'bc0d2353-bc76-4959-9c49-ad913020b9cf 13')
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (1, 'Order', 'o-Charge', 1, '{"how":"Charge","customer":"Charge"}', 1798092368667, NULL, NULL, NULL, '{"customer": "\"Charge\""}', '["\"Charge\""]', true, false, 3, NULL, 'running', 1798092369842, NULL, '{}', NULL, NULL, 1, 1, NULL, 0, 'bc0d2353-bc76-4959-9c49-ad913020b9cf 17')
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (4, 'Order', 'o-Book', 1, '{"how":"Book","customer":"Book"}', 1798092368822, NULL, NULL, NULL, '{"customer": "\"Book\""}', '["\"Book\""]', true, false, 3, NULL, 'running', 1798092369842, NULL, '{}', NULL, NULL, 1, 1, NULL, 0, 'bc0d2353-bc76-4959-9c49-ad913020b9cf 18')
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (6, 'Order', 'o-Put', 1, '{"how":"Put","customer":"Put"}', 1798092369160, NULL, NULL, NULL, '{"customer": "\"Put\""}', '["\"Put\""]', true, false, 3, NULL, 'running', 1798092369842, NULL, '{}', NULL, NULL, 1, 1, NULL, 0, 'bc0d2353-bc76-4959-9c49-ad913020b9cf 20')
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (11, 'Trip', 't-Poll', 1, '"Poll"', 1798092369921, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798092370187, 1799820370187, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{"-1":1799820370187},"tries":{"0":{"count":1,"since":1798092370187,"failed":0}}}', NULL, NULL, 1, 'Poll', 0, 'bc0d2353-bc76-4959-9c49-ad913020b9cf 21')
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (2, 'Order', 'o-Approve', 1, '{"how":"Approve","customer":"Approve"}', 1798092368772, NULL, NULL, NULL, '{"customer": "\"Approve\""}', '["\"Approve\""]', true, false, 3, NULL, 'waiting', 1798092370351, 1800684370351, '{Approval}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{"1":1800684370351},"tries":{}}', NULL, NULL, 1, 'Approve', 0, 'bc0d2353-bc76-4959-9c49-ad913020b9cf 24')
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (5, 'Order', 'o-Sleep', 1, '{"how":"Sleep","customer":"Sleep"}', 1798092368837, NULL, NULL, NULL, '{"customer": "\"Sleep\""}', '["\"Sleep\""]', true, false, 3, NULL, 'waiting', 1798092370383, 1799820370383, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{"0":1799820370383},"tries":{}}', NULL, NULL, 1, 'Sleep', 0, 'bc0d2353-bc76-4959-9c49-ad913020b9cf 25')
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (13, 'Trip', 't-Visas', 1, '"Visas"', 1798092370039, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1798092370039, NULL, '{}', NULL, NULL, 1, 1, NULL, 0, 'bc0d2353-bc76-4959-9c49-ad913020b9cf 22')
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (14, 'Trip', 't-Pay', 1, '"Pay"', 1798092370227, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1798092370227, NULL, '{}', NULL, NULL, 1, 1, NULL, 0, 'bc0d2353-bc76-4959-9c49-ad913020b9cf 26')
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (18, 'Visa', 't-Visas/1/1.0', 1, '"Chad"', 1798092370610, NULL, NULL, 13, '{}', NULL, false, false, 3, NULL, 'running', 1798092370610, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (19, 'Visa', 't-Visas/1/1.1', 1, '"Mali"', 1798092370620, NULL, NULL, 13, '{}', NULL, false, false, 3, NULL, 'running', 1798092370620, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (16, 'Ship', 'o-Call/1/1', 1, '"Call"', 1798092370527, NULL, NULL, 3, '{}', NULL, false, false, 3, NULL, 'waiting', 1798092370628, NULL, '{Picked}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 0, 'Pick', 0, 'bc0d2353-bc76-4959-9c49-ad913020b9cf 28')
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (15, 'Trip', 't-Decline', 1, '"Decline"', 1798092370403, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'undoing', 1798092370714, NULL, '{}', NULL, '[{"_tag":"Fail","error":"declined"}]', 1, 1, NULL, 0, 'bc0d2353-bc76-4959-9c49-ad913020b9cf 30')
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (20, 'Trip', 't-Arrive', 1, '"Arrive"', 1798092370634, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'done', 1798092370921, NULL, '{}', NULL, NULL, NULL, 2, 'Home', 0, 'bc0d2353-bc76-4959-9c49-ad913020b9cf 34')
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (12, 'Trip', 't-Ask', 1, '"Ask"', 1798092369991, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798092371025, NULL, '{Question}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 1, 'Ask', 0, 'bc0d2353-bc76-4959-9c49-ad913020b9cf 35')
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (17, 'Trip', 't-Fail', 1, '"Fail"', 1798092370543, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'failed', 1798092371044, NULL, '{}', NULL, '[{"_tag":"Fail","error":"no money"}]', NULL, 1, 'Fail', 0, 'bc0d2353-bc76-4959-9c49-ad913020b9cf 36')
--
INSERT INTO sluice.sluice_step VALUES (1, 0, 'Choose', '{"how":"Charge","customer":"Charge"}', 1798092368667, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 0, 'Choose', '{"how":"Approve","customer":"Approve"}', 1798092368772, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 0, 'Choose', '{"how":"Call","customer":"Call"}', 1798092368804, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 0, 'Choose', '{"how":"Book","customer":"Book"}', 1798092368822, 1)
--
INSERT INTO sluice.sluice_step VALUES (5, 0, 'Choose', '{"how":"Sleep","customer":"Sleep"}', 1798092368837, 1)
--
INSERT INTO sluice.sluice_step VALUES (6, 0, 'Choose', '{"how":"Put","customer":"Put"}', 1798092369160, 1)
--
INSERT INTO sluice.sluice_step VALUES (7, 0, 'Choose', '{"how":"Charge","customer":"Charge"}', 1798092369284, 1)
--
INSERT INTO sluice.sluice_step VALUES (8, 0, 'Plan', '"Pack"', 1798092369399, 1)
--
INSERT INTO sluice.sluice_step VALUES (9, 0, 'Plan', '"Retry"', 1798092369514, 1)
--
INSERT INTO sluice.sluice_step VALUES (8, 1, 'Pack', '"Pack"', 1798092369489, 1)
--
INSERT INTO sluice.sluice_step VALUES (10, 0, 'Plan', '"Later"', 1798092369703, 1)
--
INSERT INTO sluice.sluice_step VALUES (9, 1, 'Retry', '"Retry"', 1798092369701, 1)
--
INSERT INTO sluice.sluice_step VALUES (11, 0, 'Plan', '"Poll"', 1798092369921, 1)
--
INSERT INTO sluice.sluice_step VALUES (10, 1, 'Later', '"Later"', 1798092369921, 1)
--
INSERT INTO sluice.sluice_step VALUES (12, 0, 'Plan', '"Ask"', 1798092369991, 1)
--
INSERT INTO sluice.sluice_step VALUES (11, 1, 'Poll', '"Poll"', 1798092369990, 1)
--
INSERT INTO sluice.sluice_step VALUES (10, 2, 'Arrive', '"Later"', 1798092370021, 1)
--
INSERT INTO sluice.sluice_step VALUES (13, 0, 'Plan', '"Visas"', 1798092370039, 1)
--
INSERT INTO sluice.sluice_step VALUES (12, 1, 'Ask', '"Ask"', 1798092370038, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 1, 'Approve', '"Approve"', 1798092370092, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 1, 'Call', '"Call"', 1798092370093, 1)
--
INSERT INTO sluice.sluice_step VALUES (1, 1, 'Charge', '"Charge"', 1798092370104, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 1, 'Book', '"Book"', 1798092370105, 1)
--
INSERT INTO sluice.sluice_step VALUES (5, 1, 'Sleep', '"Sleep"', 1798092370111, 1)
--
INSERT INTO sluice.sluice_step VALUES (6, 1, 'Put', '"Put"', 1798092370111, 1)
--
INSERT INTO sluice.sluice_step VALUES (14, 0, 'Plan', '"Pay"', 1798092370227, 1)
--
INSERT INTO sluice.sluice_step VALUES (13, 1, 'Visas', '"Visas"', 1798092370216, 1)
--
INSERT INTO sluice.sluice_step VALUES (15, 0, 'Plan', '"Decline"', 1798092370403, 1)
--
INSERT INTO sluice.sluice_step VALUES (14, 1, 'Pay', '"Pay"', 1798092370400, 1)
--
INSERT INTO sluice.sluice_step VALUES (16, 0, 'Pick', '"Call"', 1798092370527, 1)
--
INSERT INTO sluice.sluice_step VALUES (17, 0, 'Plan', '"Fail"', 1798092370543, 1)
--
INSERT INTO sluice.sluice_step VALUES (15, 1, 'Decline', '"Decline"', 1798092370543, 1)
--
INSERT INTO sluice.sluice_step VALUES (18, 0, 'Apply', '"Chad"', 1798092370610, 1)
--
INSERT INTO sluice.sluice_step VALUES (19, 0, 'Apply', '"Mali"', 1798092370620, 1)
--
INSERT INTO sluice.sluice_step VALUES (20, 0, 'Plan', '"Arrive"', 1798092370634, 1)
--
INSERT INTO sluice.sluice_step VALUES (17, 1, 'Fail', '"Fail"', 1798092370629, 1)
--
INSERT INTO sluice.sluice_step VALUES (20, 1, 'Arrive', '"Arrive"', 1798092370755, 1)
--
INSERT INTO sluice.sluice_step VALUES (20, 2, 'Home', '{"with":"Arrive","steps":1}', 1798092370921, 1)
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