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
	obeys boolean,
	may_be_held boolean,
	has_waited boolean,
	used bigint[],
	appended jsonb,
	batch jsonb,
	if_since double precision,
	if_mark text
)
--
CREATE FUNCTION sluice.sluice_admit(of_workflow text, of_queue text, at double precision) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'sluice', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    AS $$
    declare
      limits jsonb;
      free numeric := 1;
      most numeric;
      reach bigint;
      span float8;
      holding text[] := array['queued', 'running'];
      due bigint[];
      first bigint;
      present text;
      room bigint;
      begins float8;
      wakes boolean := false;
    begin
      perform pg_advisory_xact_lock(hashtextextended(concat_ws(' ', current_schema(), of_workflow, of_queue), 0));
      select note.text::jsonb into limits from sluice_note as note where name = concat('limits of ', of_workflow);
      if found then
        free := (limits->'concurrency')::numeric;
        most := (limits->'rate'->'limit')::numeric;
        span := (limits->'rate'->'window')::float8;
        if limits->'keepsOrder' is not null then
          holding := array['queued', 'running', 'paused'];
        end if;
      end if;
      select 2 * max(n) into reach from sluice_run;
      if free <= reach then
        free := free - (select count(*) from sluice_run where workflow = of_workflow and queue = of_queue and is_first);
      end if;
      loop
        exit when free <= 0;
        select min(run.n) into first from unnest(holding) as stands (status) cross join lateral (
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
        if most <= reach then
          -- In this order: a run that is taken meanwhile counts twice, and not never.
          select most - count(*) into room from sluice_run
            where workflow = of_workflow and queue = of_queue and is_first and status = 'queued';
          begins := case when room <= 0 then at else (
            select began from sluice_run where workflow = of_workflow and queue = of_queue and began > at - span
            order by began desc limit 1 offset room - 1
          ) end + span;
          if begins > at then
            begins := least(begins, 8640000000000000);
            update sluice_run set wake_at = least(begins, deadline) where n = first and wake_at is distinct from least(begins, deadline);
            wakes := wakes or found;
            free := 0;
            exit;
          end if;
        end if;
        update sluice_run set status = case when span is null then 'running' else 'queued' end, since = at, wake_at = at, is_first = true
          where n = first;
        wakes := true;
        free := free - 1;
      end loop;
      if free <= 0 then
        -- The runs are locked first, so that the second statement finds all messages that have woken them.
        due := array(
          select n from sluice_run
          where workflow = of_workflow and queue = of_queue and not is_first and wake_at <= at
            -- In this form, the planner does not use the index of statuses, which has all runs that wait for their start.
            and array_position(array['running', 'waiting'], status) is not null and (deadline > at) is not false
            and (substring(notes from '"limits":[{]"-1":([0-9.]+)')::float8 <= at) is not false
          order by wake_at for no key update skip locked
        );
        update sluice_run as run set status = 'queued', since = at, wake_at = deadline, waits_for = '{}', reason = null, recoveries = 0
          where n = any (due) and not exists (
            select from sluice_message as message
            where message.run = run.n and not taken and kind in ('cancel', 'terminate', 'pause')
          );
      end if;
      if wakes then
        perform pg_notify(current_schema(), 'due ' || json_build_object('workflow', case when octet_length(of_workflow) <= 1200 then of_workflow end)::text);
      end if;
    end $$
--
CREATE FUNCTION sluice.sluice_cells(of_run bigint, before integer) RETURNS jsonb
    LANGUAGE sql STABLE
    SET search_path TO 'sluice', 'pg_temp'
    AS $$
      select sluice_store(of_run, before, false, null)->'cells'
    $$
--
CREATE FUNCTION sluice.sluice_confirm(writer integer, receipt text) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'sluice', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    AS $$
    declare
      given text[] := string_to_array(receipt, ' ');
      last bigint := given[2];
    begin
      perform from sluice_process where n = writer and receipt is not null for key share;
      if not found then
        return true;
      end if;
      if last >= 0 and not exists (select from sluice_receipt where process = writer and count >= last and token = given[1]) then
        raise exception 'The server has lost writes of this process' using errcode = 'P0S01';
      end if;
      if given[3] is not null then
        -- A repeated statement may have the same receipt, and must pass `sluice_fence` too.
        insert into sluice_receipt values (writer, given[3]::bigint, given[1]) on conflict (process, count) do update set count = excluded.count;
        delete from sluice_receipt where process = writer and count >= given[4]::bigint and count < last;
      end if;
      return true;
    end $$
--
CREATE FUNCTION sluice.sluice_create(creator integer, runs jsonb) RETURNS TABLE(i integer, key double precision, is_new boolean, is_held boolean)
    LANGUAGE plpgsql
    SET search_path TO 'sluice', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    AS $_$
    declare
      created bigint[];
      with_free text[];
      works boolean := creator is not null;
      patience text := current_setting('lock_timeout');
    begin
      perform sluice_renumber(false);
      select n into creator from sluice_process where n = creator for key share;
      begin
      if works then
        perform set_config('lock_timeout', '100ms', true);
      end if;
      with made as (
        insert into sluice_run (workflow, id, version, input, started_at, deadline, compensation_timeout, caller, tags, queue,
          priority, trace, status, since, wake_at, waits_for, notes, owner, seq, place, recoveries, origin)
        select workflow, id, version, input, started_at, deadline, compensation_timeout, caller, tags, queue, priority, trace,
          status, since, case when creator is null then coalesce(wake_at, since) else wake_at end, '{}', notes,
          case when wake_at is null then creator end, 0, case when creator is null or wake_at is not null then place end, 0, origin
        from jsonb_populate_recordset(null::sluice_run, runs)
        on conflict do nothing
        returning n, owner, workflow
      )
      select coalesce(array_agg(n), '{}'), array_agg(distinct workflow) filter (where owner is null) into created, with_free from made;
      exception when lock_not_available then
        if works then
          return;
        end if;
        raise;
      end;
      perform set_config('lock_timeout', patience, true);

      insert into sluice_step (run, seq, place, payload, at, version)
        select n, 0, given.place, given.payload, started_at, run.version
        from jsonb_to_recordset(runs) as given (workflow text, id text, place text, payload text)
        cross join lateral (
          select n, started_at, version, owner from sluice_run where workflow = given.workflow and id = given.id limit 1
        ) as run where n = any (created);
      if runs @? '$[*].tags.*' then
        insert into sluice_tag (name, value, run)
          select tag.key, tag.value, n from sluice_run, jsonb_each_text(tags) as tag where n = any (created);
      end if;
      if runs @? '$[*].cells.*' then
        insert into sluice_cell (run, name, seq, value)
          select n, cell.key, -1, cell.value
          from jsonb_to_recordset(runs) as given (workflow text, id text, cells jsonb)
          cross join lateral (
          select n, started_at, version, owner from sluice_run where workflow = given.workflow and id = given.id limit 1
        ) as run, jsonb_each_text(cells) as cell where n = any (created);
      end if;
      if with_free is not null then
        perform pg_notify(current_schema(), 'due ' || json_build_object('sender', creator,'workflow', case when octet_length(name) <= 1200 then name end)::text) from unnest(with_free) as name;
      end if;
      return query select given.i, n::float8, n = any (created), n = any (created) and owner is not null
        from jsonb_to_recordset(runs) as given (i integer, workflow text, id text)
        cross join lateral (
          select n, started_at, version, owner from sluice_run where workflow = given.workflow and id = given.id limit 1
        ) as run;
    end $_$
--
CREATE FUNCTION sluice.sluice_deliver(sender integer, to_run bigint, message_id text, kind text, name text, payload text, sent_at double precision, sent_by text) RETURNS bigint
    LANGUAGE plpgsql
    SET search_path TO 'sluice', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    AS $$
    declare
      message bigint;
      is_woken boolean;
    begin
      insert into sluice_message (run, id, kind, name, payload, at, sent_by)
        values (to_run, message_id, kind, name, payload, sent_at, sent_by) returning n into message;
      update sluice_run as run set wake_at = least(wake_at, sent_at)
        where n = to_run and owner is null and sluice_wakes(run.status, run.waits_for, sluice_deliver.kind, sluice_deliver.name);
      is_woken := found;
      perform pg_notify(current_schema(), 'due ' || json_build_object('sender', sender,'message', message,'owner', case when not is_woken then coalesce(owner, 0) end,'isOnlyMessage', kind <> 'ended','workflow', case when octet_length(workflow) <= 1200 then workflow end)::text) from sluice_run where n = to_run;
      return message;
    end $$
--
CREATE FUNCTION sluice.sluice_fence() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'sluice', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    AS $$
    begin
      perform pg_advisory_xact_lock(tg_relid::integer, new.process);
      if exists (select from sluice_receipt where process = new.process and count > new.count and token = new.token) then
        raise exception 'A later write of this process has overtaken this one' using errcode = 'object_not_in_prerequisite_state';
      end if;
      return null;
    end $$
--
CREATE FUNCTION sluice.sluice_is_being_sent(to_run bigint) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'sluice', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    AS $$
    begin
      perform from sluice_run where n = to_run for no key update;
      return found and not exists (select from sluice_run where n = to_run for update skip locked);
    end $$
--
CREATE FUNCTION sluice.sluice_leave(process integer) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'sluice', 'pg_temp'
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
      perform pg_notify(current_schema(), 'due ' || json_build_object()::text);
    end $$
--
CREATE FUNCTION sluice.sluice_list(of_run bigint, of_name text, first text, after_seq integer, after_n bigint, before integer) RETURNS text
    LANGUAGE plpgsql STABLE
    SET search_path TO 'sluice', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    AS $$
    declare
      pieces text[] := first || array(
        select items from sluice_append
        where run = of_run and name = of_name and (seq, n) > (after_seq, after_n) and seq < before order by seq, n
      );
    begin
      if exists (select from unnest(pieces) as piece where not starts_with(piece, '[')) then
        return concat('encoded pieces:', to_json(pieces));
      end if;
      return concat('[', array_to_string(array(select left(substr(piece, 2), -1) from unnest(pieces) as piece where piece <> '[]'), ','), ']');
    end $$
--
CREATE FUNCTION sluice.sluice_load(keys bigint[], with_inbox boolean, is_bare boolean, stamps jsonb) RETURNS TABLE(key double precision, loaded json)
    LANGUAGE plpgsql
    SET search_path TO 'sluice', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    AS $$
    #variable_conflict use_column
    begin
      return query 
    select key, to_json(loaded) as loaded from (
      select run.n::float8 as key, workflow, run.version, id, input, started_at, deadline, compensation_timeout, caller::float8 as caller,
        tags, queue, priority, is_first, trace, origin, status, since, wake_at, waits_for, notes, reason, recoveries, is_old,
        json_build_object('seq', run.seq, 'place', visit.place, 'payload', payload, 'at', at, 'version', visit.version) as visit,
        case when (select true from sluice_cell where run = run.n limit 1)
          then sluice_store(run.n, run.seq + 1, is_bare, case when stamps is not null then coalesce(stamps->run.n::text, '{}') end) else '{"cells": {}}'
        end as store,
        (select json_build_object('next', next, 'seq', seq, 'open', open) from sluice_batch where run = run.n order by n desc limit 1) as stream,
        array(select to_json(part) from (
          select seq, n, state, kind, name, value, undo, life from sluice_part
          where run = run.n and seq = run.seq order by n
        ) as part) as parts,
        array(select to_json(message) from (
          select n::float8 as n, run::float8 as run, kind, name, payload, at from sluice_message
          where with_inbox and run = run.n and not taken and (kind <> 'signal' or n <= coalesce((
            select n from sluice_message where run = run.n and not taken and kind = 'signal'
            order by n limit 1 offset 99
          ), n))
          order by n
        ) as message) as inbox
      from sluice_run as run cross join lateral (
        select place, payload, at, version, is_old from sluice_step where run = run.n and seq = run.seq limit 1
      ) as visit
      where run.n = any (keys)
    ) as loaded;
    end $$
--
CREATE FUNCTION sluice.sluice_look() RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'sluice', 'pg_temp'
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
        select workflow, queue, since, status into present from sluice_run where n = todo.run for no key update skip locked;
        if found then
          if todo.message is not null and present.status in ('done', 'undone', 'cancelled') then
            continue when not sluice_pass_on(todo.run);
          end if;
          if todo.message is null then
            perform sluice_admit(present.workflow, present.queue, present.since);
          else
            update sluice_run as run set wake_at = least(wake_at, message.at) from sluice_message as message
              where message.n = todo.message and not taken and run.n = todo.run and owner is null
                and sluice_wakes(run.status, run.waits_for, message.kind, message.name);
            perform pg_notify(current_schema(), 'due ' || json_build_object('message', todo.message,'isDeferred', true,'workflow', case when octet_length(present.workflow) <= 1200 then present.workflow end)::text);
          end if;
          delete from sluice_todo where n = todo.n;
        elsif not exists (select from sluice_run where n = todo.run) then
          delete from sluice_todo where n = todo.n;
        end if;
      end loop;
      return exists (select from sluice_todo);
    end $$
--
CREATE FUNCTION sluice.sluice_pass_on(ended bigint) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'sluice', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    AS $$
    declare
      moved bigint[];
      began float8;
      given jsonb;
      created bigint;
    begin
      if sluice_to_pass_on(ended) = '{}' then
        return null;
      end if;
      select since into began from sluice_run where n = ended for update skip locked;
      if not found then
        return false;
      end if;
      moved := sluice_to_pass_on(ended);
      select start::jsonb, greatest(began, (start::jsonb->>'started_at')::float8) into given, began from sluice_message where n = moved[1];
      if not found then
        return null;
      end if;
      created := sluice_succeed(ended, given || jsonb_build_object('started_at', began, 'since', began, 'wake_at', began));
      -- Up to format 7, an operator's name was a message of its own.
      update sluice_message set run = created, start = case when n <> moved[1] then start end
        where run = ended and (n = any (moved) or kind = 'by' and name = any (moved::text[]));
      return true;
    end $$
--
CREATE FUNCTION sluice.sluice_renumber(is_behind boolean) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'sluice', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    AS $$
    declare
      present bigint := hashtextextended((
    select concat_ws(' ', extract(epoch from pg_postmaster_start_time()), base.oid, relfilenode)
    from pg_class join pg_namespace as home on home.oid = relnamespace, pg_database as base
    where relname = 'sluice_run' and nspname = current_schema() and datname = current_database()
  ), 0);
      numbered record;
    begin
      if is_behind or present is distinct from pg_sequence_last_value('sluice_server') then
        begin
          perform pg_advisory_xact_lock(hashtextextended(concat_ws(' ', current_schema(), 'renumber'), 0));
          if is_behind or present <> pg_sequence_last_value('sluice_server') then
            for numbered in
              select pg_get_serial_sequence(name, 'n') as numbers, jump
              from (values ('sluice_run', 100000), ('sluice_message', 100000), ('sluice_process', 100)) as each (name, jump)
            loop
              perform setval(numbered.numbers, nextval(numbered.numbers) + (numbered.jump * (1 + random()))::bigint);
            end loop;
          end if;
          perform setval('sluice_server', present);
          -- This frees the lock, and keeps the sequences.
          raise exception using errcode = 'P0S00';
        exception when sqlstate 'P0S00' then
        end;
      end if;
      return true;
    end $$
--
CREATE FUNCTION sluice.sluice_send(sender integer, of_workflow text, run_id text, message_id text, kind text, name text, payload text, sent_at double precision, sent_by text, OUT tag text, OUT message bigint, OUT run bigint) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'sluice', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    AS $$
    declare
      present text;
    begin
      perform sluice_renumber(false);
      if sender is not null then
        select n, status into run, present from sluice_run where workflow = of_workflow and id = run_id
          and status not in ('done', 'undone', 'failed', 'cancelled') for update skip locked;
      end if;
      if sender is not null and run is null then
        begin
          select n, status into run, present from sluice_run where workflow = of_workflow and id = run_id
          and status not in ('done', 'undone', 'failed', 'cancelled') for no key update;
          -- An uncommitted message may have the same id. This frees the lock, so that no write waits with the sender.
          if sluice_is_being_sent(run) then
            raise exception using errcode = 'P0S00';
          end if;
        exception when sqlstate 'P0S00' then
          sender := null;
        end;
      end if;
      if sender is null then
        if kind = 'cancel' then
          perform pg_advisory_xact_lock_shared(hashtext(current_schema()), hashtext(run_id) & 255);
        end if;
        select n, status into run, present from sluice_run where workflow = of_workflow and id = run_id
          and status not in ('done', 'undone', 'failed', 'cancelled') for key share;
      end if;
      if run is null then
        select n, status into run, present from sluice_run where workflow = of_workflow and id = run_id;
        -- The id has gone to the next run meanwhile.
        if present not in ('done', 'undone', 'failed', 'cancelled') then
          select * into tag, message, run from sluice_send(sender, of_workflow, run_id, message_id, kind, name, payload, sent_at, sent_by);
          return;
        end if;
      end if;
      if run is null then
        tag := 'NotFound';
      elsif exists (select from sluice_message as known where known.run = sluice_send.run and known.id = message_id) then
        tag := 'Known';
      elsif present in ('done', 'undone', 'failed', 'cancelled') then
        tag := 'Ended';
      elsif kind in ('signal', 'ask') and exists (
        select from sluice_message as untaken
        where untaken.run = sluice_send.run and not taken and untaken.kind = sluice_send.kind and untaken.name = sluice_send.name
        offset 999
      ) then
        tag := 'Full';
      elsif sender is null then
        if current_setting('transaction_isolation') <> 'read committed' then
          begin
            perform from sluice_step as visit where visit.run = sluice_send.run and visit.seq = (select min(seq) from sluice_step as other where other.run = sluice_send.run) for share;
            -- This frees the lock.
            raise exception using errcode = 'P0S00';
          exception when sqlstate 'P0S00' then
          end;
        end if;
        insert into sluice_message (run, id, kind, name, payload, at, sent_by)
          values (run, message_id, kind, name, payload, sent_at, sent_by) on conflict do nothing returning n into message;
        tag := case when message is null then 'Known' else 'Sent' end;
        if message is not null then
          insert into sluice_todo (run, message) values (run, message);
          perform pg_notify(current_schema(), 'todo');
        end if;
      else
        tag := 'Sent';
        message := sluice_deliver(sender, run, message_id, kind, name, payload, sent_at, sent_by);
      end if;
    end $$
--
CREATE FUNCTION sluice.sluice_send_or_start(sender integer, of_workflow text, run_id text, message_id text, kind text, name text, payload text, sent_at double precision, sent_by text, given text, its_address text, is_patient boolean) RETURNS jsonb
    LANGUAGE plpgsql
    SET search_path TO 'sluice', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    AS $$
    declare
      started jsonb := given::jsonb;
      sent record;
      ended bigint;
      created bigint;
    begin
      if not is_patient then
        perform set_config('lock_timeout', '100ms', true);
      end if;
      loop
        if exists (select from sluice_message where address = its_address) then
          return '{"tag": "Known"}';
        end if;
        begin
          select * into sent from sluice_send(sender, of_workflow, run_id, message_id, kind, name, payload, sent_at, sent_by);
          -- This frees the lock of a run that has just ended. Two senders with it would wait for each other below.
          if sent.tag = 'Ended' then
            raise exception using errcode = 'P0S00';
          end if;
        exception when sqlstate 'P0S00' then
        end;
        if sent.tag = 'NotFound' then
          created := sluice_succeed(null, started);
        elsif sent.tag = 'Ended' then
          select n into ended from sluice_run where n = sent.run and id = run_id and status in ('done', 'undone', 'cancelled') and caller is null and origin is distinct from id for update;
          if ended is null then
            exit when exists (
              select from sluice_run
              where n = sent.run and id = run_id and status in ('done', 'undone', 'failed', 'cancelled') and not (status in ('done', 'undone', 'cancelled') and caller is null and origin is distinct from id)
            );
          elsif sluice_pass_on(ended) is null
            and not exists (select from sluice_message where run = ended and id = message_id) then
            created := sluice_succeed(ended, started);
          end if;
        else
          exit;
        end if;
      end loop;
      update sluice_message set start = case when created is null then given end, address = its_address where n = sent.message;
      return to_jsonb(sent);
    exception
      when unique_violation then
        if exists (select from sluice_message where address = its_address) then
          return '{"tag": "Known"}';
        end if;
        raise;
      when lock_not_available then
        if is_patient then
          raise;
        end if;
        return '{"tag": "Busy"}';
    end $$
--
CREATE FUNCTION sluice.sluice_senders(to_run bigint) RETURNS SETOF text
    LANGUAGE plpgsql
    SET search_path TO 'sluice', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    AS $$
    begin
      if sluice_is_being_sent(to_run) then
        return query select locker.xid::text from pg_get_multixact_members((select xmax from sluice_run where n = to_run)) as locker
          where locker.mode = 'keysh';
      end if;
    end $$
--
CREATE FUNCTION sluice.sluice_start_latest(creator integer, given jsonb, OUT key double precision, OUT is_new boolean, OUT replaced text) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'sluice', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    AS $$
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
      if not found or (
        select max(newest.n)
        from unnest(array[false, true]) as slots (has_slot)
        cross join unnest(array['running','waiting','queued','undoing','paused','blocked','done','undone','failed','cancelled']) as stands (status) cross join lateral (
          select n from sluice_run as run
          where workflow = started.workflow and queue = started.queue and is_first = has_slot and run.status = stands.status
          order by n desc limit 1
        ) as newest
      ) > waiting then
        replaced := null;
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
    end $$
--
CREATE FUNCTION sluice.sluice_store(of_run bigint, before integer, is_bare boolean, stamps jsonb) RETURNS jsonb
    LANGUAGE plpgsql STABLE
    SET search_path TO 'sluice', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    AS $$
    begin
      return (
        with recursive known (name) as (
          select min(name) from sluice_cell where run = of_run
          union all
          select (select min(cell.name) from sluice_cell as cell where cell.run = of_run and cell.name > known.name)
          from known where name is not null
        )
        select jsonb_strip_nulls(jsonb_build_object(
          'cells', coalesce(jsonb_object_agg(known.name, case
            when last.stamp is null then cell.value
            when not is_bare and had.n is null then sluice_list(of_run, known.name, cell.value, cell.seq, -1, before)
          end), '{}'),
          'lists', jsonb_object_agg(known.name, jsonb_build_object(
            'stamp', last.stamp, 'added', case when had.n is not null then sluice_list(of_run, known.name, '[]', had.seq, had.n, before) end
          )) filter (where stamps is not null and last.stamp is not null)
        ))
        from known cross join lateral (
          select seq, value from sluice_cell where run = of_run and name = known.name and seq < before order by seq desc limit 1
        ) as cell left join lateral (
          select stamp from sluice_append where run = of_run and name = known.name and seq >= cell.seq and seq < before
          order by seq desc, n desc limit 1
        ) as last on true left join lateral (
          select seq, n from sluice_append
          where stamps->>known.name is not null and run = of_run and name = known.name and seq >= cell.seq and stamp = stamps->>known.name
          order by seq desc, n desc limit 1
        ) as had on true
      );
    end $$
--
CREATE FUNCTION sluice.sluice_succeed(ended bigint, given jsonb) RETURNS bigint
    LANGUAGE plpgsql
    SET search_path TO 'sluice', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    AS $$
    declare
      former text := given->>'id';
      created bigint;
    begin
      if ended is not null then
        while exists (select from sluice_run where workflow = given->>'workflow' and id = former) loop
          former := concat(former, '~', ended);
        end loop;
        update sluice_run set id = former where n = ended;
        -- A locked message is being deleted.
        with signal as materialized (
          select n, encode(sha256(convert_to(to_json(array[given->>'workflow', given->>'id', name, id])::text, 'UTF8')), 'base64') as address from sluice_message
          where run = ended and address is null and kind in ('signal', 'ask') and not starts_with(id, 'sluice-made:')
          for update skip locked
        )
        update sluice_message as message set address = signal.address from signal
          where message.n = signal.n and message.run = ended
            and not exists (select from sluice_message as other where other.address = signal.address offset 0);
      end if;
      select key into created from sluice_create(null, jsonb_build_array(given)) where is_new;
      insert into sluice_batch (run, n, next, seq, open, entries)
        select created, last.next, last.next, 0, '[]', '[]' from sluice_batch as last where last.run = ended order by last.n desc limit 1;
      return created;
    end $$
--
CREATE FUNCTION sluice.sluice_take(taker integer, workflows text[], versions integer[], until double precision, most integer) RETURNS TABLE(run double precision, level integer, due double precision)
    LANGUAGE plpgsql
    SET search_path TO 'sluice', 'pg_temp'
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
      perform sluice_look() where exists (select from sluice_todo);
      for level in
        select distinct each.priority from unnest(array[1,2,3,4,5]) as each (priority), unnest(workflows, versions) as served (workflow, version)
        cross join lateral (
          select from sluice_run as run
          where run.workflow = served.workflow and run.version = served.version and run.priority = each.priority and wake_at <= until
          order by wake_at limit 1
        ) as first order by 1
      loop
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
            began = case when is_first and status = 'queued' then until else began end,
            wake_at = null, waits_for = '{}', owner = taker, place = null
          from due where run.n = due.n
          returning run.n::float8, level, due.wake_at;
        get diagnostics taken = row_count;
        rest := rest - taken;
        exit when rest = 0;
      end loop;
    end $$
--
CREATE FUNCTION sluice.sluice_to_pass_on(ended bigint) RETURNS bigint[]
    LANGUAGE plpgsql
    SET search_path TO 'sluice', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    AS $$
    begin
      return array(
        select n from sluice_message where run = ended and not taken and case when start is not null then
          exists (select from sluice_run where n = ended and status in ('done', 'undone', 'cancelled') and caller is null and origin is distinct from id)
          and n > all (array(select n from sluice_message where run = ended and kind in ('cancel', 'terminate')))
        end order by n
      );
    end $$
--
CREATE FUNCTION sluice.sluice_wakes(status text, waits_for text[], kind text, name text) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    AS $$
      select case
        when status in ('done', 'undone', 'failed', 'cancelled') then false
        when status in ('paused', 'blocked') then kind in ('cancel', 'terminate')
        when status = 'queued' and kind = 'ask' then false
        else kind not in ('signal', 'ended') or name = any (waits_for)
      end
    $$
--
CREATE FUNCTION sluice.sluice_write(writer integer, given jsonb, OUT written integer[], OUT woken integer[]) RETURNS record
    LANGUAGE plpgsql
    SET search_path TO 'sluice', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET enable_seqscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    AS $_$
    declare
      changes sluice_change[];
      free bigint[];
      held integer[];
      unlocked bigint[];
      has_parked boolean;
      has_others boolean;
      has_callers boolean;
      passing integer[];
      ended record;
      freed record;
    begin
      perform from sluice_run
        where n = any (array(select run from jsonb_to_recordset(given) as change (run bigint))) order by n for no key update;
      -- Most changes are mere transitions. If one is lost or repeated, the rest of the function finds the others by their marks.
      if not given @? '$[*] ? (!exists(@.only_moves))' then
        with moved as (
          update sluice_run as run set seq = run.seq + 1, version = change.version, notes = null, recoveries = 0, mark = change.mark, place = null
          from jsonb_to_recordset(given) as change (i integer, run bigint, seq integer, mark text, place text, payload text, at float8, version integer)
          -- In this form, the planner does not use the index of owners.
          where run.n = change.run and (run.seq = change.seq and run.owner = writer) is true
          returning change.*
        ),
        visits as (insert into sluice_step (run, seq, place, payload, at, version) select run, seq + 1, place, payload, at, version from moved)
        select array_agg(i) into written from moved;
        if cardinality(written) = jsonb_array_length(given) then
          return;
        end if;
      end if;
      if given @? '$[*].may_be_held' then
        free := array(
          select n from sluice_run
          where n = any (array(select run from jsonb_to_recordset(given) as change (run bigint, may_be_held boolean) where may_be_held))
          for update skip locked
        );
      end if;
      if given @? '$[*].has_waited' then
        free := free || array(
          select n from jsonb_to_recordset(given) as change (run bigint, has_waited boolean, obeys boolean) join sluice_run on n = change.run
          where case when has_waited and n <> all (free) then obeys is not true or pg_try_advisory_xact_lock(hashtext(current_schema()), hashtext(id) & 255) end
        );
      end if;
      select array_agg(change) filter (where (change.mark = run.mark) is not true and not is_told and not is_held),
          array_agg(-1 - i) filter (where is_held and not is_told),
          array_agg(i) filter (where not is_told and not is_held),
          array_agg(i) filter (where change.mark = run.mark and parks or is_told),
          bool_or(parks and change.status not in ('done', 'undone', 'failed', 'cancelled')),
          bool_or(queue is not null or is_awaited),
          bool_or(caller is not null and parks),
          array_agg(i) filter (where (change.status in ('done', 'undone', 'cancelled')) is true and (
            select true from sluice_message as message where message.run = run.n and not taken and start is not null limit 1
          )),
          array_agg(change.run) filter (
            where change.status in ('done', 'undone', 'failed', 'cancelled') and not is_told and not is_held
              and (has_waited or may_be_held is not true)
          )
        into changes, held, written, woken, has_parked, has_others, has_callers, passing, unlocked
        from jsonb_populate_recordset(null::sluice_change, given) as change join sluice_run as run on run.n = change.run
        cross join lateral (
          select coalesce(obeys, false) and (change.mark = run.mark) is not true and exists (
            select from sluice_message as message
            where message.run = run.n and not taken and message.kind in ('cancel', 'terminate')
          ) as is_told,
          coalesce(may_be_held and run.n <> all (free), false) and (change.mark = run.mark) is not true as is_held
        ) as told
        where change.mark = run.mark or run.seq = change.seq and case
          when expected is null then run.owner = writer
          else run.owner is null and run.status = any (expected) and (run.since = if_since) is not false
            and (coalesce(run.mark, '') = if_mark) is not false
            -- A run that has given up its id does not continue.
            and not (change.status = 'running' and run.id like concat('%~', run.n) and starts_with(origin, run.id) is not true)
        end;

      if unlocked is not null then
        update sluice_step as visit set at = visit.at from unnest(unlocked) as done (run) where visit.run = done.run and visit.seq = (select min(seq) from sluice_step as other where other.run = done.run);
      end if;
      insert into sluice_step (run, seq, place, payload, at, version)
        select run, seq + 1, place, payload, at, version from unnest(changes) where place is not null;
      if given @? '$[*].cells.*' then
        -- A whole value replaces what its visit has added before.
        with replaced as (
          delete from sluice_append where ctid = any (array(
            select old.ctid from unnest(changes) as change, jsonb_object_keys(cells) as whole
            cross join lateral (select ctid from sluice_append where run = change.run and name = whole and seq = change.seq offset 0) as old
          ))
        )
        insert into sluice_cell (run, name, seq, value)
          select run, cell.key, seq, cell.value from unnest(changes), jsonb_each_text(cells) as cell
          on conflict (run, name, seq) do update set value = excluded.value;
      end if;
      if given @? '$[*].appended' or given @? '$[*].batch' then
        insert into sluice_append (run, name, seq, n, stamp, items)
          select run, list.key, seq, added.* from unnest(changes), jsonb_each(appended) as list,
            jsonb_to_record(list.value) as added (n bigint, stamp text, items text)
          on conflict do nothing;
        insert into sluice_batch (run, n, next, seq, open, entries)
          select run, added.* from unnest(changes),
            jsonb_to_record(batch) as added (n bigint, next bigint, seq integer, open text, entries text)
          where batch is not null
          on conflict (run, n) do update set next = excluded.next, seq = excluded.seq, open = excluded.open, entries = excluded.entries;
      end if;
      if given @? '$[*].parts[*]' or given @? '$[*].settled[*]' then
        if given @? '$[*].parts[*] ? (@.kind == "undo")' then
          delete from sluice_part where ctid = any (array(
            select part.ctid from unnest(changes) as change, jsonb_to_recordset(parts) as added (seq integer, n integer, kind text)
            cross join lateral (select ctid from sluice_part where run = change.run and seq = added.seq and n = added.n limit 1) as part
            where added.kind = 'undo'
          ));
        end if;
        insert into sluice_part (run, seq, n, state, kind, name, value, undo, life)
          select run, part.* from unnest(changes),
            jsonb_to_recordset(parts) as part (seq integer, n integer, state text, kind text, name text, value text, undo boolean, life text)
          on conflict do nothing;
        -- Parts and messages are found one by one. For a join, a server may read all that a run has.
        delete from sluice_part where ctid = any (array(
          select part.ctid from unnest(changes) as change, jsonb_to_recordset(settled) as gone (seq integer, n integer)
          cross join lateral (select ctid from sluice_part where run = change.run and seq = gone.seq and n = gone.n limit 1) as part
        ));
        -- A visit that gets on with its parts is not what its processes have died of.
        update sluice_run set recoveries = 0 where recoveries > 0 and n = any (array(
          select run from unnest(changes), jsonb_to_recordset(coalesce(parts, '[]') || coalesce(settled, '[]')) as part (n integer)
          where part.n not between -1000000000 and -500000000
        ));
      end if;
      if given @? '$[*].taken[*]' or given @? '$[*].used' then
        if given @? '$[*].used' then
          update sluice_message set start = null where n = any (array(select unnest(used) from unnest(changes)));
        end if;
        update sluice_message set taken = true, start = null where n = any (array(
          select given.n from unnest(changes) as change, unnest(change.taken) as given (n)
          cross join lateral (select run from sluice_message where n = given.n limit 1) as message where message.run = change.run
        ));
      end if;

      update sluice_run as run set
          seq = run.seq + (change.place is not null)::integer,
          version = coalesce(change.version, run.version),
          input = coalesce(change.input, run.input),
          deadline = nullif(coalesce(change.deadline, run.deadline), 'Infinity'),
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
          latest = run.latest and (change.status in ('done', 'undone', 'failed', 'cancelled')) is not true
            and (expected is null or run.status in ('running', 'queued', 'waiting')),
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

      if has_callers then
        for ended in
          select caller.n, run.id, run.since
          from unnest(changes) as change
          join sluice_run as run on run.n = change.run
          join sluice_run as caller on caller.n = run.caller
          where change.status in ('done', 'undone', 'failed', 'cancelled')
          order by caller.n
        loop
          perform sluice_renumber(false);
          perform from sluice_run
            where n = ended.n and status not in ('done', 'undone', 'failed', 'cancelled') for no key update skip locked;
          if found then
            perform sluice_deliver(writer, ended.n, null, 'ended', ended.id, 'null', ended.since, null);
          elsif exists (select from sluice_run where n = ended.n and status not in ('done', 'undone', 'failed', 'cancelled')) then
            with message as (
              insert into sluice_message (run, kind, name, payload, at)
                values (ended.n, 'ended', ended.id, 'null', ended.since) returning n
            )
            insert into sluice_todo (run, message) select ended.n, n from message;
            perform pg_notify(current_schema(), 'todo');
          end if;
        end loop;
      end if;
      if has_others then
        perform pg_notify(current_schema(), concat('ended ', run.n))
          from unnest(changes) as change join sluice_run as run on run.n = change.run
          where is_awaited and change.status in ('done', 'undone', 'failed', 'cancelled');
        for freed in
          select run.workflow, run.queue, max(run.since) as at, max(run.n) as run
          from unnest(changes) as change join sluice_run as run on run.n = change.run
          where queue is not null and change.status not in ('running', 'undoing') and not (change.status = 'waiting' and is_first)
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
      if passing is not null then
        for ended in select i, run, sluice_pass_on(run) as has_passed from unnest(changes) where i = any (passing) loop
          if ended.has_passed then
            woken := woken || ended.i;
          elsif not ended.has_passed then
            insert into sluice_todo (run, message) values (ended.run, (sluice_to_pass_on(ended.run))[1]);
            perform pg_notify(current_schema(), 'todo');
          end if;
        end loop;
      end if;
      if given @> '[{"status": "blocked"}]' then
        -- Another process may have the code for it.
        perform pg_notify(current_schema(), concat_ws(' ', 'blocked', run, writer)) from unnest(changes) where status = 'blocked';
      end if;
      written := coalesce(written, '{}');
      woken := woken || held;
    end $_$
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
CREATE TABLE sluice.sluice_append (
    run bigint NOT NULL,
    name text NOT NULL,
    seq integer NOT NULL,
    n bigint NOT NULL,
    stamp text NOT NULL,
    items text NOT NULL
)
--
CREATE TABLE sluice.sluice_batch (
    run bigint NOT NULL,
    n bigint NOT NULL,
    next bigint NOT NULL,
    seq integer NOT NULL,
    open text NOT NULL,
    entries text NOT NULL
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
    taken boolean DEFAULT false NOT NULL,
    start text,
    address text,
    sent_by text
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
    is_leased boolean DEFAULT false NOT NULL,
    beaten timestamp with time zone DEFAULT now() NOT NULL,
    missed timestamp with time zone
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
CREATE TABLE sluice.sluice_receipt (
    process integer NOT NULL,
    count bigint NOT NULL,
    token text NOT NULL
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
    latest boolean DEFAULT false NOT NULL,
    began double precision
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
CREATE SEQUENCE sluice.sluice_server
    START WITH -9223372036854775808
    INCREMENT BY 1
    MINVALUE -9223372036854775808
    NO MAXVALUE
    CACHE 1
--
CREATE TABLE sluice.sluice_step (
    run bigint NOT NULL,
    seq integer NOT NULL,
    place text NOT NULL,
    payload text NOT NULL,
    at double precision NOT NULL,
    version integer NOT NULL,
    is_old boolean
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
INSERT INTO public.sluice_once VALUES ('b-Timer/sqd5w5xo beside', 'b-Timer/sqd5w5xo/1/after/0', '', 'null', NULL, '{"version of the result":1}')
--
INSERT INTO public.sluice_once VALUES ('b-Work/dbpiaa7c', 'b-Work/dbpiaa7c/1', 'Done', '0', NULL, '{"version of the result":1}')
--
INSERT INTO public.sluice_once VALUES ('b-Beside/hg3irisj', 'b-Beside/hg3irisj/1', 'Done', '0', NULL, '{"version of the result":1}')
--
INSERT INTO public.sluice_once VALUES ('sha256:0d7e99116f5848b6fe50b9b95e0c6e2a17c608b9538cdf6594bd649e25e235e4', 'b-longggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggg/gc8wcq6t/1', 'Done', '0', NULL, '{"version of the result":1}')
--
INSERT INTO public.sluice_once VALUES ('b-Beside/hg3irisj beside', 'b-Beside/hg3irisj/signal/12', '', 'null', NULL, '{"version of the result":1}')
--
INSERT INTO public.sluice_once VALUES ('b-PutBack/fs10vhbt', 'b-PutBack/fs10vhbt/2', 'Done', '0', NULL, '{"version of the result":1}')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 1, '{"First/after/remind nudge":1801240371858,"First/after/state first":1801326771871}')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'moving signals', 1, '{"seq":1,"signals":[{"n":4}]}')
--
INSERT INTO sluice.sluice_cell VALUES (2, '', 1, '{"signal/5":2}')
--
INSERT INTO sluice.sluice_cell VALUES (5, 'action 1799425971978 cancel', 1, '"Ada"')
--
INSERT INTO sluice.sluice_cell VALUES (6, 'balance', -1, '"1"')
--
INSERT INTO sluice.sluice_cell VALUES (7, 'balance', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (7, 'signals set aside', 0, '"f8c05eac-c1b8-42c9-b112-33c1107785e8"')
--
INSERT INTO sluice.sluice_cell VALUES (6, 'event Added', 0, '2')
--
INSERT INTO sluice.sluice_cell VALUES (6, 'migrated store', 0, '{"version":2,"seq":0,"keys":["balance"],"cells":{"balance":"3"}}')
--
INSERT INTO sluice.sluice_cell VALUES (9, 'last join', 1, '[9,1,1,"allSettled",1799425973121,[0,1,0,2],[["again",3,2,null],["expired",3,11,null],["failed",1,21,1,1,"refused"]]]')
--
INSERT INTO sluice.sluice_cell VALUES (10, 'last join', 1, '[10,1,1,"any",1799425973145,[1,0,1,0],[["slow",2,0,53],["fast",0,1,52]],"lost"]')
--
INSERT INTO sluice.sluice_cell VALUES (11, 'last join', 1, '[11,1,1,"allSettled",1799425973150,[0,1,0,0],[["late",1,14,47,2,"refused"]]]')
--
INSERT INTO sluice.sluice_cell VALUES (17, 'tips', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (17, 'once results', 1, '{"seq":1,"results":{"b-Timer/sqd5w5xo/1/after/0":{"stored":{"target":"","payload":"null","later":null,"cells":"{}","version":1},"isWork":false}}}')
--
INSERT INTO sluice.sluice_cell VALUES (21, 'tips', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (22, 'tips', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (23, 'tips', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (24, 'tips', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (39, 'final visit', 1, '[39,2]')
--
INSERT INTO sluice.sluice_cell VALUES (24, 'left visit', 1, '[24,1,"aside"]')
--
INSERT INTO sluice.sluice_cell VALUES (24, 'moving signals', 1, '{"seq":1,"signals":[{"n":13}]}')
--
INSERT INTO sluice.sluice_cell VALUES (24, 'signals left over', 1, 'true')
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (1, 1, 'sluice-made:5efdcfd2-f963-4d36-b4a5-249725867f8e', 'signal', 'Note', '"first"', 1799425971570, true, NULL, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (2, 5, 'sluice-made:2e5e69da-af7e-415b-a633-87e60e97f77f', 'signal', 'Note', '"first"', 1799425971579, true, NULL, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (3, 2, 'sluice-made:b6e265c1-2c85-4943-b0a2-f56a9c54d33e', 'signal', 'Note', '"first"', 1799425971581, true, NULL, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (4, 3, 'sluice-made:f2b2402d-a2d0-40e4-a5ca-9a5c820bbf77', 'signal', 'Note', '"first"', 1799425971587, true, NULL, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (5, 2, 'sluice-made:95165224-a341-42c8-a038-09def22e4b42', 'signal', 'Note', '"second"', 1799425971589, false, NULL, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (6, 5, 'sluice-made:21073980-b478-4d35-a914-9d98495fe9c5', 'cancel', '', '"Ada"', 1799425971978, true, NULL, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (7, 6, 'sluice-made:6f8a7ce3-6df3-459b-a8e0-a1173a1d2676', 'signal', 'Add', '2', 1799425972156, true, NULL, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (8, 7, 'sluice-made:c8d303f1-7859-4758-9e12-71afdff915fd', 'signal', 'Close', '"now"', 1799425972174, true, NULL, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (9, 13, 'sluice-id:"Stop"/stop', 'signal', 'Stop', 'null', 1799425973178, false, NULL, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (10, 14, 'sluice-made:09793696-b5e5-4fc9-85e5-5bb7b4d8c619', 'cancel', '', 'null', 1799425973305, true, NULL, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (11, 16, 'sluice-made:f0478e83-21e3-4739-a56f-f7dd83d924bd', 'cancel', '', 'null', 1799425973309, true, NULL, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (12, 23, 'sluice-made:d776a371-28d8-40d7-ba97-3da37e5cc439', 'signal', 'Tip', 'null', 1799425974170, false, NULL, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (13, 24, 'sluice-made:b371edc0-90db-4e35-b662-86303e50d802', 'signal', 'Tip', 'null', 1799425974181, true, NULL, NULL, NULL)
--
INSERT INTO sluice.sluice_migration VALUES (1, '2027-01-08 16:32:51.405111+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (2, '2027-01-08 16:32:51.405111+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (3, '2027-01-08 16:32:51.405111+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (4, '2027-01-08 16:32:51.405111+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (5, '2027-01-08 16:32:51.405111+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (6, '2027-01-08 16:32:51.405111+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (7, '2027-01-08 16:32:51.405111+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (8, '2027-01-08 16:32:51.405111+00', 'sluice')
--
INSERT INTO sluice.sluice_note VALUES ('oldest format that may write', '8')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Wait', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Wait', '{"Plan":"{\"kind\":\"task\",\"policies\":[]}","Stayed":"{\"kind\":\"wait\",\"signals\":[\"Note\"],\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Done\"],\"unfinished\":true,\"undo\":true}]}","PutBack":"{\"kind\":\"wait\",\"signals\":[\"Note\"],\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Done\"],\"unfinished\":true,\"undo\":true},{\"kind\":\"retry\"}]}","First":"{\"kind\":\"wait\",\"signals\":[\"Note\"],\"policies\":[{\"kind\":\"after\",\"limit\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":1900800000},\"since\":\"first\"},{\"kind\":\"after\",\"limit\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":1814400000},\"since\":\"first\",\"reminder\":\"nudge\"}]}","Away":"{\"kind\":\"task\",\"policies\":[]}","Timers":"{\"kind\":\"wait\",\"signals\":[\"Note\"],\"policies\":[{\"kind\":\"after\",\"limit\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":0},\"reminder\":\"nudge\"},{\"kind\":\"after\",\"limit\":\"computed\",\"reminder\":\"second\"},{\"kind\":\"after\",\"limit\":\"computed\",\"reminder\":\"third\"}]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Wait', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Wait', '{"name":"Wait","version":1,"start":"Plan","durable":true,"places":{"Plan":{"schema":{"definitions":{},"schema":{"type":"string","enum":["Stayed","PutBack","First","Timers"]}},"targets":["First","PutBack","Stayed","Timers"],"redacted":false},"Stayed":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"PutBack":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"First":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Away","Done"],"redacted":false},"Away":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["First"],"redacted":false},"Timers":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":[],"redacted":false}},"signals":{"Note":{"schema":{"definitions":{},"schema":{"type":"string"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"type":"string"},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Account', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Account', '{"name":"Account","version":1,"start":"Open","durable":true,"places":{"Open":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Closed"],"redacted":false},"Closed":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":[],"redacted":false}},"signals":{"Add":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false},"Close":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false},"Gone":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{"balance":{"schema":{"definitions":{},"schema":{"type":"string"}},"redacted":false}},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('converted states of Account', '{"1":{"states":[],"cells":["balance"]}}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Account', '{"all":[],"markedSince":-1,"unstored":[]}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Account', '{"Open":"{\"kind\":\"wait\",\"signals\":[\"Add\",\"Close\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('removed signals of Account', '{"signals":"Gone","first":1799425972277,"last":1799425972277}')
--
INSERT INTO sluice.sluice_note VALUES ('version 2 of Account', '{"name":"Account","version":2,"start":"Open","durable":true,"places":{"Open":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Closed"],"redacted":false},"Closed":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":[],"redacted":false}},"signals":{"Add":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false},"Close":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"cells":{"balance":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"events":{"Added":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"type":"string"},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('rival handlers of Account', '{"{\"Open\":\"{\\\"kind\\\":\\\"wait\\\",\\\"signals\\\":[\\\"Add\\\",\\\"Gone\\\",\\\"Close\\\"],\\\"policies\\\":[]}\"}":1799425972258,"{\"Open\":\"{\\\"kind\\\":\\\"wait\\\",\\\"signals\\\":[\\\"Add\\\",\\\"Close\\\"],\\\"policies\\\":[]}\"}":1799425972283}')
--
INSERT INTO sluice.sluice_note VALUES ('unwoken states of Account', '{"states":[],"round":1}')
--
INSERT INTO sluice.sluice_note VALUES ('signals set aside of Account', 'true')
--
INSERT INTO sluice.sluice_note VALUES ('last signals set aside', '7 0.4257533277123664')
--
INSERT INTO sluice.sluice_note VALUES ('entry rounds of scheduler Jobs', '{"origin":1799425972346,"paused":true,"tripped":false,"failures":0,"delay":0,"backoffUntil":0,"last":1799425972346,"ended":[],"of":"{\"_tag\":\"manual\"}"}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Round', '{"name":"Round","version":1,"start":"Turn","durable":true,"places":{"Turn":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":["Done","Turn"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{},"cells":{},"tags":{"team":{"schema":{"definitions":{},"schema":{"type":"string"}}}},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Round', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Round', '{"Turn":"{\"kind\":\"task\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Round', '4096')
--
INSERT INTO sluice.sluice_note VALUES ('limits of Round', '{"tags":["team"],"concurrency":1}')
--
INSERT INTO sluice.sluice_note VALUES ('queues of Round', 'present')
--
INSERT INTO sluice.sluice_note VALUES ('old visits of Round', '[[8,6,1799425982937]]')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Rest', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Rest', '{"Plan":"{\"kind\":\"task\",\"policies\":[]}","Branches":"{\"kind\":\"split\",\"branches\":[\"again\",\"expired\",\"failed\"],\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"allSettled\"},\"compensated\":[],\"journaled\":[],\"branchPolicies\":{\"again\":[{\"kind\":\"retry\"},{\"kind\":\"timeout\",\"duration\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":2592000000}}],\"expired\":[{\"kind\":\"retry\"},{\"kind\":\"timeout\",\"duration\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":864000000}}]},\"policies\":[]}","Loser":"{\"kind\":\"split\",\"branches\":[\"slow\",\"fast\"],\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"any\"},\"compensated\":[\"slow\"],\"journaled\":[\"slow\",\"fast\"],\"policies\":[{\"kind\":\"catch\",\"tags\":[\"AllBranchesFailed\"]}],\"unfinishedBranches\":[\"slow\"]}","Late":"{\"kind\":\"split\",\"branches\":[\"late\"],\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"allSettled\",\"within\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":864000000}},\"compensated\":[\"late\"],\"journaled\":[\"late\"],\"branchPolicies\":{\"late\":[{\"kind\":\"retry\"}]},\"policies\":[],\"unfinishedBranches\":[\"late\"]}","State":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Done\"],\"unfinished\":true,\"undo\":true},{\"kind\":\"catch\"}]}","Guard":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Done\"],\"unfinished\":true,\"undo\":true},{\"kind\":\"guard\"}]}","BranchGuard":"{\"kind\":\"split\",\"branches\":[\"hedged\"],\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":[\"hedged\"],\"journaled\":[\"hedged\"],\"branchPolicies\":{\"hedged\":[{\"kind\":\"guard\"}]},\"policies\":[],\"unfinishedBranches\":[\"hedged\"]}","Overtaken":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Done\"],\"unfinished\":true,\"undo\":true},{\"kind\":\"on\",\"signals\":[\"Stop\"]}],\"hears\":[\"Stop\"]}","Rollback":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Second\"],\"unfinished\":true,\"undo\":true}]}","Second":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Fail\"],\"unfinished\":true,\"undo\":true}]}","Fail":"{\"kind\":\"task\",\"policies\":[]}","Layers":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"retry\"},{\"kind\":\"timeout\",\"duration\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":2592000000}},{\"kind\":\"timeout\",\"duration\":\"computed\"},{\"kind\":\"retry\"},{\"kind\":\"catch\"}]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Rest', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Booking', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Rest', '{"name":"Rest","version":1,"start":"Plan","durable":true,"places":{"Plan":{"schema":{"definitions":{},"schema":{"type":"string","enum":["Branches","Loser","Late","State","Guard","BranchGuard","Overtaken","Rollback","Layers"]}},"targets":["BranchGuard","Branches","Guard","Late","Layers","Loser","Overtaken","Rollback","State"],"redacted":false},"Branches":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Loser":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false,"kept":{"slow":{"schema":{"definitions":{},"schema":{"type":"null"}},"signal":null},"fast":{"schema":{"definitions":{},"schema":{"type":"null"}},"signal":null}}},"Late":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false,"kept":{"late":{"schema":{"definitions":{},"schema":{"type":"null"}},"signal":null}}},"State":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Guard":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"BranchGuard":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false,"kept":{"hedged":{"schema":{"definitions":{},"schema":{"type":"null"}},"signal":null}}},"Overtaken":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Rollback":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Second"],"redacted":false},"Second":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Fail"],"redacted":false},"Fail":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Layers":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":[],"redacted":false}},"signals":{"Stop":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"type":"string"},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Transfer', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Errand', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Booking', '{"Plan":"{\"kind\":\"task\",\"policies\":[]}","Work":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"guard\"},{\"kind\":\"catch\",\"tags\":[\"SqlError\"]}]}","Beside":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"guard\"},{\"kind\":\"on\",\"signals\":[\"Tip\"]},{\"kind\":\"catch\",\"tags\":[\"SqlError\"]}],\"hears\":[\"Tip\"]}","Timer":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"retry\"},{\"kind\":\"after\",\"limit\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":0},\"reminder\":\"nudge\"},{\"kind\":\"catch\",\"tags\":[\"SqlError\"]}]}","Hold":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Again\"],\"unfinished\":true,\"undo\":true}]}","Again":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"guard\"},{\"kind\":\"catch\",\"tags\":[\"SqlError\"]}]}","PutBack":"{\"kind\":\"wait\",\"signals\":[\"Tip\"],\"policies\":[{\"kind\":\"catch\"}]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Booking', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Booking', '{"name":"Booking","version":1,"start":"Plan","durable":true,"places":{"Plan":{"schema":{"definitions":{},"schema":{"type":"string","enum":["Work","Beside","Timer","Hold","PutBack"]}},"targets":["Beside","Hold","PutBack","Timer","Work"],"redacted":false},"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Beside":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Timer":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Hold":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Again"],"redacted":false},"Again":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"PutBack":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Work"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":[],"redacted":false}},"signals":{"Tip":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{"tips":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"type":"string"},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Parent', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Errand', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of List', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Errand', '{"Deposit":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Mail\"],\"unfinished\":true,\"undo\":true}]}","Mail":"{\"kind\":\"task\",\"policies\":[]}","Object":"{\"kind\":\"wait\",\"signals\":[\"Objection\"],\"limit\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":0},\"policies\":[]}","Pay":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"End\"],\"unfinished\":true,\"undo\":true}]}","End":"{\"kind\":\"task\",\"policies\":[]}","Settle":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Settled\"],\"unfinished\":true,\"undo\":true}]}","Settled":"{\"kind\":\"task\",\"policies\":[]}","Plan":"{\"kind\":\"task\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Transfer', '{"Send":"{\"kind\":\"task\",\"policies\":[]}","Sent":"{\"kind\":\"task\",\"policies\":[]}","Confirm":"{\"kind\":\"task\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Parent', '{"Plan":"{\"kind\":\"task\",\"policies\":[]}","Steps":"{\"kind\":\"call\",\"callee\":\"Errand\",\"policies\":[]}","Settled":"{\"kind\":\"call\",\"callee\":\"Errand\",\"policies\":[]}","Repeated":"{\"kind\":\"call\",\"callee\":\"Errand\",\"policies\":[]}","Continued":"{\"kind\":\"call\",\"callee\":\"Transfer\",\"policies\":[]}","Branch":"{\"kind\":\"split\",\"branches\":[\"transfer\"],\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":[],\"journaled\":[],\"branchCallees\":{\"transfer\":\"Transfer\"},\"policies\":[]}","Final":"{\"kind\":\"call\",\"callee\":\"Transfer\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of List', '{"Plan":"{\"kind\":\"task\",\"policies\":[]}","Effect":"{\"kind\":\"forEach\",\"concurrency\":1,\"strategy\":{\"_tag\":\"all\"},\"compensated\":false,\"journaled\":true,\"policies\":[]}","Zod":"{\"kind\":\"forEach\",\"concurrency\":1,\"strategy\":{\"_tag\":\"all\"},\"compensated\":false,\"journaled\":true,\"policies\":[]}","ShortEffect":"{\"kind\":\"forEach\",\"concurrency\":1,\"strategy\":{\"_tag\":\"all\"},\"compensated\":false,\"journaled\":true,\"policies\":[]}","ShortZod":"{\"kind\":\"forEach\",\"concurrency\":1,\"strategy\":{\"_tag\":\"all\"},\"compensated\":false,\"journaled\":true,\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Errand', '{"name":"Errand","version":1,"start":"Plan","durable":true,"places":{"Deposit":{"schema":{"definitions":{},"schema":{"type":"string","enum":["hang","fail"]}},"targets":["Mail"],"redacted":false},"Mail":{"schema":{"definitions":{},"schema":{"type":"string","enum":["hang","fail"]}},"targets":["Object"],"redacted":false},"Object":{"schema":{"definitions":{},"schema":{"type":"string","enum":["hang","fail"]}},"targets":["Pay"],"redacted":false},"Pay":{"schema":{"definitions":{},"schema":{"type":"string","enum":["hang","fail"]}},"targets":["End"],"redacted":false},"End":{"schema":{"definitions":{},"schema":{"type":"string","enum":["hang","fail"]}},"targets":["Done"],"redacted":false},"Settle":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Settled"],"redacted":false},"Settled":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Mail"],"redacted":false,"final":true},"Plan":{"schema":{"definitions":{},"schema":{"type":"string","enum":["hang","fail","settle"]}},"targets":["Deposit","Settle"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Objection":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"type":"string"},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Transfer', '{"name":"Transfer","version":1,"start":"Send","durable":true,"places":{"Send":{"schema":{"definitions":{},"schema":{"type":"boolean"}},"targets":["Confirm","Sent"],"redacted":false},"Sent":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false,"final":true},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"type":"string"},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Parent', '{"name":"Parent","version":1,"start":"Plan","durable":true,"places":{"Plan":{"schema":{"definitions":{},"schema":{"type":"string","enum":["Steps","Settled","Repeated","Continued","Branch","Final"]}},"targets":["Branch","Continued","Final","Repeated","Settled","Steps"],"redacted":false},"Steps":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Settled":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Repeated":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Continued":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Branch":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Final":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"type":"string"},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of List', '{"name":"List","version":1,"start":"Plan","durable":true,"places":{"Plan":{"schema":{"definitions":{},"schema":{"type":"object","properties":{"way":{"type":"string","enum":["Effect","Zod","ShortEffect","ShortZod"]},"form":{"type":"string","enum":["declared","reordered","extra"]}},"required":["form","way"],"additionalProperties":true}},"targets":["Effect","ShortEffect","ShortZod","Zod"],"redacted":false},"Effect":{"schema":{"definitions":{},"schema":{"type":"array","items":{"type":"object","properties":{"sku":{"type":"string"},"due":{"type":"string"}},"required":["due","sku"],"additionalProperties":true}}},"targets":["Done"],"redacted":false,"codecs":{"items":{"fields":{"sku":null,"due":{"codec":"Date"}}}},"kept":{"":{"schema":{"definitions":{},"schema":{"type":"string"}},"signal":null}}},"Zod":{"schema":{"definitions":{},"schema":{"type":"array","items":{"type":"object","properties":{"sku":{"type":"string"},"due":{"type":"string","format":"date-time"}},"required":["due","sku"]}}},"targets":["Done"],"redacted":false,"codecs":{"items":{"fields":{"sku":null,"due":{"codec":"Date"}}}},"kept":{"":{"schema":{"definitions":{},"schema":{"type":"string"}},"signal":null}}},"ShortEffect":{"schema":{"definitions":{},"schema":{"type":"array","items":{"type":"object","properties":{"sku":{"type":"string"},"n":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"required":["n","sku"],"additionalProperties":true}}},"targets":["Done"],"redacted":false,"kept":{"":{"schema":{"definitions":{},"schema":{"type":"string"}},"signal":null}}},"ShortZod":{"schema":{"definitions":{},"schema":{"type":"array","items":{"type":"object","properties":{"sku":{"type":"string"},"n":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"required":["n","sku"]}}},"targets":["Done"],"redacted":false,"kept":{"":{"schema":{"definitions":{},"schema":{"type":"string"}},"signal":null}}},"Done":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":[],"redacted":false}},"signals":{},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"type":"string"},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Parent', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Transfer', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of List', '1048576')
--
INSERT INTO sluice.sluice_part VALUES (1, 1, 0, 'Stayed', 'unfinished', '', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (2, 1, 2, 'PutBack', 'over', '', '{"parts":[0,1],"from":1,"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]","lives":{"":[1],"/signal/5":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (2, -3, 1, 'PutBack', 'undo', '', '{}', false, '{"result":"done","at":1799425971950,"unfinished":true}')
--
INSERT INTO sluice.sluice_part VALUES (2, -3, 0, 'PutBack', 'undo', '', '{}', false, '{"result":"done","at":1799425971954,"unfinished":true}')
--
INSERT INTO sluice.sluice_part VALUES (5, 1, 1, 'Stayed', 'over', '', '{"parts":[0],"from":1,"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":null}]","lives":{"":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (5, -3, 0, 'Stayed', 'undo', '', '{}', false, '{"result":"done","at":1799425972055,"unfinished":true}')
--
INSERT INTO sluice.sluice_part VALUES (7, 2130706432, 8, '', 'aside', 'Close', '"now"', false, '{"kind":"signal","at":1799425972174,"seq":0,"isSecret":false}')
--
INSERT INTO sluice.sluice_part VALUES (7, 2130706433, 8, '', 'aside', 'Close', 'Expected number', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (10, 1, 0, 'Loser', 'unfinished', 'slow', '"slow"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (12, 1, 0, 'State', 'unfinished', '', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (13, 1, 0, 'Overtaken', 'unfinished', '', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (11, 1, 0, 'Late', 'unfinished', 'late', '"late"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (12, 1, 1, 'State', 'over', '', '{"parts":[0],"from":1,"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]","lives":{"":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (12, 1, -1000000000, 'State', 'work', '', '{"state policy 2":{"handledAt":1799425973171,"begun":1,"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]"}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (14, 1, 1, 'Rollback', 'target', 'Second', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (16, 1, 1, 'Rollback', 'target', 'Second', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (9, 1, -999999998, 'Branches', 'work', '', '{"work 0 failed":{"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]"}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (10, 1, 1, 'Loser', 'branch', 'fast', 'null', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (12, 1, -999999999, 'State', 'work', '', '{"undo s-State/zx7hj1y1/1/undo/0":{"position":{"count":1,"since":1799425973188,"until":1801153973188,"error":"string"}}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (13, 1, 1, 'Overtaken', 'over', '', '{"parts":[0],"from":1,"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":null}]","lives":{"":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (10, 1, 2, 'Loser', 'over', '', '{"parts":[0],"from":1,"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":1129}]","lives":{".slow":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (10, 1, -1000000000, 'Loser', 'work', '', '{"loser slow":{"handledAt":1799425973199,"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":1129}]"}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (14, 2, 1, 'Second', 'target', 'Fail', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (16, 2, 1, 'Second', 'target', 'Fail', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (11, 1, 1, 'Late', 'over', '', '{"parts":[0],"from":1,"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]","lives":{".late":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (11, 1, -999999999, 'Late', 'work', '', '{"retry 1 late":{"position":{"count":1,"since":1799425973187,"until":1799425973188}},"work 0 late":{"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]"},"ended 0 late":{"position":{"until":1799425973211}},"loser late":{"handledAt":1799425973212,"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]"}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (13, 1, -1000000000, 'Overtaken', 'work', '', '{"undo s-Overtaken/oqfdudmq/1/undo/0":{"position":{"count":1,"since":1799425973218,"until":1801153973218,"error":"string"}}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (10, 1, -999999999, 'Loser', 'work', '', '{"undo s-Loser/rcx2mlr0/1/undo/0":{"position":{"count":1,"since":1799425973218,"until":1801153973218,"error":"string"}}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (11, 1, -999999998, 'Late', 'work', '', '{"undo s-Late/12kkhns2/1/undo/0":{"position":{"count":1,"since":1799425973235,"until":1801153973235,"error":"string"}}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (9, 1, -999999997, 'Branches', 'work', '', '{"timeout 2 expired":{"position":{"isPausable":true,"until":1800289973196}},"retry 1 expired":{"position":{"count":1,"since":1799425973132,"until":1801153973132,"error":"string"}}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (9, 1, -999999996, 'Branches', 'work', '', '{"timeout 2 again":{"position":{"isPausable":true,"until":1802017973156}},"retry 1 again":{"position":{"count":1,"since":1799425973131,"until":1801153973131,"error":"string"}}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (13, 1, -999999999, 'Overtaken', 'work', '', '{"overtaken":{"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":null}]"}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (14, 3, 0, 'Fail', 'over', '', '{"parts":[],"from":1,"undone":{"1":[""],"2":[""]},"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":null}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (14, -6, 1, 'Second', 'undo', '', '{"error":"refused","cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]"}', false, '{"result":"failed","at":1799425973432}')
--
INSERT INTO sluice.sluice_part VALUES (14, 3, -1000000000, 'Fail', 'work', '', '{"undo s-Rollback/7pqwkik8/2/undo/1":{"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]"}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (14, 3, -999999999, 'Fail', 'work', '', '{"undo s-Rollback/7pqwkik8/1/undo/1":{"position":{"count":1,"since":1799425973433,"until":1801153973433,"error":"string"}}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (16, 3, 0, 'Fail', 'over', '', '{"parts":[],"from":1,"undone":{"1":[""],"2":[""]},"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":null}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (16, -6, 1, 'Second', 'undo', '', '{"error":"refused","cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]"}', false, '{"result":"failed","at":1799425973452}')
--
INSERT INTO sluice.sluice_part VALUES (16, 3, -1000000000, 'Fail', 'work', '', '{"undo s-limited/e3a93qlb/2/undo/1":{"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]"}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (16, 3, -999999999, 'Fail', 'work', '', '{"undo s-limited/e3a93qlb/1/undo/1":{"position":{"count":1,"since":1799425973452,"until":1801153973452,"error":"string"}}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (16, 3, -999999998, 'Fail', 'work', '', '{"undo":{"position":{"isPausable":true,"until":1800289973446}}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (18, 1, 0, 'Steps', 'run', 'p-Steps/8mtnriwn/1/1', '"Errand"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (19, 1, 0, 'Steps', 'run', 'p-cancelled/l0g2ear7/1/1', '"Errand"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (20, 1, 0, 'Settled', 'run', 'p-Settled/7j9chsv0/1/1', '"Errand"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (25, 1, -1500000000, 'Effect', 'list', '', '{"version":1,"isComplete":true,"items":[["1xdw43w0218tjl",0,["path",["payload",0]]],["1ei451n1xwrzxe",1,["path",["payload",1]]]]}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (26, 1, -1500000000, 'Effect', 'list', '', '{"version":1,"isComplete":true,"items":[["1xdw43w0218tjl",0,["path",["payload",0]]],["1ei451n1xwrzxe",1,["path",["payload",1]]]]}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (27, 1, -1500000000, 'Effect', 'list', '', '{"version":1,"isComplete":true,"items":[["1xdw43w0218tjl",0,["path",["payload",0]]],["1ei451n1xwrzxe",1,["path",["payload",1]]]]}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (28, 1, -1500000000, 'Zod', 'list', '', '{"version":1,"isComplete":true,"items":[["1xdw43w0218tjl",0,["path",["payload",0]]],["1ei451n1xwrzxe",1,["path",["payload",1]]]]}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (29, 1, -1500000000, 'Zod', 'list', '', '{"version":1,"isComplete":true,"items":[["1xdw43w0218tjl",0,["path",["payload",0]]],["1ei451n1xwrzxe",1,["path",["payload",1]]]]}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (30, 1, -1500000000, 'Zod', 'list', '', '{"version":1,"isComplete":true,"items":[["1xdw43w0218tjl",0,["path",["payload",0]]],["1ei451n1xwrzxe",1,["path",["payload",1]]]]}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (31, 1, -1500000000, 'ShortEffect', 'list', '', '{"version":1,"isComplete":true,"items":[["{\"sku\":\"a\",\"n\":1}",0,["path",["payload",0]]],["{\"sku\":\"b\",\"n\":1}",1,["path",["payload",1]]]]}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (32, 1, -1500000000, 'ShortEffect', 'list', '', '{"version":1,"isComplete":true,"items":[["{\"sku\":\"a\",\"n\":1}",0,["path",["payload",0]]],["{\"sku\":\"b\",\"n\":1}",1,["path",["payload",1]]]]}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (33, 1, -1500000000, 'ShortEffect', 'list', '', '{"version":1,"isComplete":true,"items":[["{\"sku\":\"a\",\"n\":1}",0,["path",["payload",0]]],["{\"sku\":\"b\",\"n\":1}",1,["path",["payload",1]]]]}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (34, 1, -1500000000, 'ShortZod', 'list', '', '{"version":1,"isComplete":true,"items":[["{\"sku\":\"a\",\"n\":1}",0,["path",["payload",0]]],["{\"sku\":\"b\",\"n\":1}",1,["path",["payload",1]]]]}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (35, 1, -1500000000, 'ShortZod', 'list', '', '{"version":1,"isComplete":true,"items":[["{\"sku\":\"a\",\"n\":1}",0,["path",["payload",0]]],["{\"sku\":\"b\",\"n\":1}",1,["path",["payload",1]]]]}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (36, 1, -1500000000, 'ShortZod', 'list', '', '{"version":1,"isComplete":true,"items":[["{\"sku\":\"a\",\"n\":1}",0,["path",["payload",0]]],["{\"sku\":\"b\",\"n\":1}",1,["path",["payload",1]]]]}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (25, 1, 0, 'Effect', 'item', '1xdw43w0218tjl', '{"index":0,"stored":{"data":["object",{"sku":"a","due":["Date","0"]}],"isWhole":true},"value":"\"a\""}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (26, 1, 0, 'Effect', 'item', '1xdw43w0218tjl', '{"index":0,"stored":{"data":["object",{"sku":"a","due":["Date","0"]}],"isWhole":true},"value":"\"a\""}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (27, 1, 0, 'Effect', 'item', '1xdw43w0218tjl', '{"index":0,"stored":{"data":["object",{"sku":"a","due":["Date","0"]}],"isWhole":true},"value":"\"a\""}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (28, 1, 0, 'Zod', 'item', '1xdw43w0218tjl', '{"index":0,"stored":{"data":["object",{"sku":"a","due":["Date","0"]}],"isWhole":true},"value":"\"a\""}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (29, 1, 0, 'Zod', 'item', '1xdw43w0218tjl', '{"index":0,"stored":{"data":["object",{"sku":"a","due":["Date","0"]}],"isWhole":true},"value":"\"a\""}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (30, 1, 0, 'Zod', 'item', '1xdw43w0218tjl', '{"index":0,"stored":{"data":["object",{"sku":"a","due":["Date","0"]}],"isWhole":true},"value":"\"a\""}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (31, 1, 0, 'ShortEffect', 'item', '{"sku":"a","n":1}', '{"index":0,"item":{"sku":"a","n":1},"value":"\"a\""}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (32, 1, 0, 'ShortEffect', 'item', '{"sku":"a","n":1}', '{"index":0,"item":{"sku":"a","n":1},"value":"\"a\""}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (33, 1, 0, 'ShortEffect', 'item', '{"sku":"a","n":1}', '{"index":0,"item":{"sku":"a","n":1},"value":"\"a\""}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (34, 1, 0, 'ShortZod', 'item', '{"sku":"a","n":1}', '{"index":0,"item":{"sku":"a","n":1},"value":"\"a\""}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (35, 1, 0, 'ShortZod', 'item', '{"sku":"a","n":1}', '{"index":0,"item":{"sku":"a","n":1},"value":"\"a\""}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (36, 1, 0, 'ShortZod', 'item', '{"sku":"a","n":1}', '{"index":0,"item":{"sku":"a","n":1},"value":"\"a\""}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (37, 1, 1, 'Deposit', 'target', 'Mail', '"hang"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (38, 1, 1, 'Deposit', 'target', 'Mail', '"hang"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (37, 4, 1, 'Pay', 'target', 'End', '"hang"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (38, 4, 1, 'Pay', 'target', 'End', '"hang"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (39, 5, 1, 'Pay', 'target', 'End', '"hang"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (24, 2130706432, 13, '', 'left', 'Tip', 'null', false, '{"at":1799425974181,"isSecret":false,"reason":"failed","seq":1}')
--
INSERT INTO sluice.sluice_process OVERRIDING SYSTEM VALUE VALUES (10, 14, 100, '2027-01-08 16:32:46.507086+00', false, '2027-01-08 16:32:55.209139+00', NULL)
--
INSERT INTO sluice.sluice_receipt VALUES (10, 29, '3c3d6291-c620-4aa9-82bc-046bcd95cd81')
--
INSERT INTO sluice.sluice_receipt VALUES (10, 30, '3c3d6291-c620-4aa9-82bc-046bcd95cd81')
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (2, 'Wait', 'w-PutBack', 1, '"PutBack"', 1799425971550, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799425971957, 1801153971956, '{}', '{"attempt":1,"begun":1,"parts":3,"over":{},"limits":{"-1":1801153971956},"tries":{"2":{"count":1,"since":1799425971926,"failed":0,"error":"string"}},"keyHolder":"signal","firstCall":{"life":1,"signal":3,"hasStayed":true},"failedCall":{"signal":5},"layers":{"retry":2}}', NULL, NULL, 1, 'PutBack', 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 19 0avlpkt10n9js3', 'w-PutBack/4amayncy', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (4, 'Wait', 'w-Timers', 1, '"Timers"', 1799425971560, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799425971958, 1801153971893, '{Note}', '{"attempt":0,"begun":1,"parts":3,"over":{},"limits":{},"tries":{},"heard":{"since":1799425971858,"times":{"0":{"at":1801153971893,"calls":1},"computed":{"at":1801240371944,"calls":1},"computed-2":{"at":1801326771954,"calls":1}}},"durations":["0","computed","computed-2"],"timers":[{"id":"remind nudge","name":"0","limit":"0"},{"id":"remind second","name":"computed","limit":"computed"},{"id":"remind third","name":"computed-2","limit":"computed"}]}', NULL, NULL, 1, 'Timers', 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 20 0avlpkt10n9js3', 'w-Timers/meajbr6s', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (1, 'Wait', 'w-Stayed', 1, '"Stayed"', 1799425971520, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799425971887, NULL, '{Note}', '{"attempt":0,"begun":1,"parts":1,"over":{},"limits":{},"tries":{},"keyHolder":"signal","firstCall":{"life":1,"signal":1,"hasStayed":true}}', NULL, NULL, 1, 'Stayed', 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 8 0avlpkt10n9js3', 'w-Stayed/janwqsi3', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (5, 'Wait', 'w-cancelled', 1, '"Stayed"', 1799425971563, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'cancelled', 1799425972057, NULL, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"keyHolder":"signal","firstCall":{"life":1,"signal":2,"hasStayed":true}}', '[{"_tag":"Interrupt","fiberId":null}]', NULL, 1, 'Stayed', 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 22', 'w-cancelled/z3ej6prh', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (3, 'Wait', 'w-First', 1, '"First"', 1799425971553, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799425971909, 1801153971909, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{"-1":1801153971909},"tries":{}}', NULL, NULL, 3, 'First', 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 13 0avlpkt10n9js3', 'w-First/cfgr8mq3', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (8, 'Round', 'a-rounds', 1, '0', 1799425972389, NULL, NULL, NULL, '{"team": "\"blue\""}', '["\"blue\""]', true, false, 3, NULL, 'waiting', 1799425972918, 1801153972918, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{"-1":1801153972918},"tries":{}}', NULL, NULL, 6, 'Turn', 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 33 13h45e91my9nq1', 'a-rounds/n4wz9gbh', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (6, 'Account', 'a-migrated', 1, 'null', 1799425972068, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799425972315, NULL, '{Add,Close}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"keyHolder":"signal","firstCall":{"life":1,"signal":7,"hasStayed":true},"began":1799425972117}', NULL, NULL, 0, 'Open', 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 25 1bgfgoa1wixjsq', 'a-migrated/ffnxzomd', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (7, 'Account', 'a-aside', 2, 'null', 1799425972169, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799425972308, NULL, '{Add,Close}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"began":1799425972306}', NULL, NULL, 0, 'Open', 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 26 1bgfgoa1wixjsq', 'a-aside/vld1d8gu', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (9, 'Rest', 's-Branches', 1, '"Branches"', 1799425972963, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799425973258, 1800289973196, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"delays":[{"count":1,"error":"string","until":1801153973131,"limit":1802017973156},{"count":1,"error":"string","until":1801153973132,"limit":1800289973196}],"wasIdle":true}', NULL, NULL, 1, 'Branches', 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 58 0eznb1w13aqp1c', 's-Branches/usec24cw', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (10, 'Rest', 's-Loser', 1, '"Loser"', 1799425972974, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799425973261, 1801153973218, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"delays":[{"count":1,"error":"string","until":1801153973218,"isOfUndo":true}],"wasIdle":true}', NULL, NULL, 1, 'Loser', 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 59 0eznb1w13aqp1c', 's-Loser/rcx2mlr0', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (11, 'Rest', 's-Late', 1, '"Late"', 1799425972979, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799425973270, 1801153973235, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{"0":1800289973150},"pausable":[0],"tries":{},"delays":[{"count":1,"error":"string","until":1801153973235,"isOfUndo":true}],"wasIdle":true}', NULL, NULL, 1, 'Late', 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 60 0eznb1w13aqp1c', 's-Late/12kkhns2', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (12, 'Rest', 's-State', 1, '"State"', 1799425972982, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799425973271, 1801153973188, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"delays":[{"count":1,"error":"string","until":1801153973188,"isOfUndo":true}],"wasIdle":true}', NULL, NULL, 1, 'State', 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 61 0eznb1w13aqp1c', 's-State/zx7hj1y1', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (13, 'Rest', 's-Overtaken', 1, '"Overtaken"', 1799425972986, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799425973272, 1801153973218, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"delays":[{"count":1,"error":"string","until":1801153973218,"isOfUndo":true}],"wasIdle":true}', NULL, NULL, 1, 'Overtaken', 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 62 0eznb1w13aqp1c', 's-Overtaken/oqfdudmq', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (15, 'Rest', 's-Layers', 1, '"Layers"', 1799425972990, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799425973156, 1801153973156, '{}', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"2":1802017973156,"3":1802881973156,"-1":1801153973156},"pausable":[3,2],"tries":{"1":{"count":1,"since":1799425973156,"failed":0,"error":"string"}},"layers":{"retry":4,"timeout":3,"timeout 2592000000":2,"retry #2":1}}', NULL, NULL, 1, 'Layers', 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 44 0eznb1w13aqp1c', 's-Layers/e9dkw53u', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (14, 'Rest', 's-Rollback', 1, '"Rollback"', 1799425972989, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'undoing', 1799425973455, 1799512373455, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"undecided":{"isOwed":true,"cause":"[{\"_tag\":\"Fail\",\"error\":\"failed\"}]"},"delays":[{"count":1,"error":"string","until":1801153973433,"isOfUndo":true}],"wasIdle":true,"isCancelled":true}', '[{"_tag":"Interrupt","fiberId":null}]', NULL, 3, 'Fail', 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 67', 's-Rollback/7pqwkik8', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (16, 'Rest', 's-limited', 1, '"Rollback"', 1799425972992, NULL, 864000000, NULL, '{}', NULL, false, false, 3, NULL, 'undoing', 1799425973460, 1799512373460, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"undecided":{"isOwed":true,"cause":"[{\"_tag\":\"Fail\",\"error\":\"failed\"}]"},"delays":[{"count":1,"error":"string","until":1801153973452,"limit":1800289973446,"isOfUndo":true}],"wasIdle":true,"isCancelled":true}', '[{"_tag":"Interrupt","fiberId":null}]', NULL, 3, 'Fail', 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 68', 's-limited/e3a93qlb', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (17, 'Booking', 'b-Timer', 1, '"Timer"', 1799425973476, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799425973617, 1801153973613, '{}', '{"attempt":1,"begun":1,"parts":1,"over":{},"limits":{"-1":1801153973613},"tries":{"1":{"count":1,"since":1799425973613,"failed":0,"error":"string"}},"heard":{"since":1799425973560,"times":{"0":{"at":null,"calls":1}}},"timers":[{"id":"remind nudge","name":"0","limit":"0"}],"layers":{"retry":1}}', NULL, NULL, 1, 'Timer', 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 72 0yqt8p0079gytn', 'b-Timer/sqd5w5xo', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (37, 'Errand', 'p-Steps/8mtnriwn/1/1', 1, '"hang"', 1799425974034, NULL, NULL, 18, '{}', NULL, false, false, 3, NULL, 'running', 1799425974034, NULL, '{}', NULL, NULL, 10, 5, NULL, 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 111', 'p-Steps/8mtnriwn/1/1', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (38, 'Errand', 'p-cancelled/l0g2ear7/1/1', 1, '"hang"', 1799425974037, NULL, NULL, 19, '{}', NULL, false, false, 3, NULL, 'running', 1799425974037, NULL, '{}', NULL, NULL, 10, 5, NULL, 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 112', 'p-cancelled/l0g2ear7/1/1', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (39, 'Errand', 'p-Settled/7j9chsv0/1/1', 1, '"settle"', 1799425974038, NULL, NULL, 20, '{}', NULL, false, false, 3, NULL, 'running', 1799425974038, NULL, '{}', NULL, NULL, 10, 6, NULL, 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 114', 'p-Settled/7j9chsv0/1/1', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (21, 'Booking', 'b-Work', 1, '"Work"', 1799425973646, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799425973646, NULL, '{}', NULL, NULL, 10, 1, NULL, 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 73', 'b-Work/dbpiaa7c', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (22, 'Booking', 'b-longggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggg', 1, '"Work"', 1799425973648, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799425973648, NULL, '{}', NULL, NULL, 10, 1, NULL, 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 74', 'b-longggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggg/gc8wcq6t', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (23, 'Booking', 'b-Beside', 1, '"Beside"', 1799425973649, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799425973649, NULL, '{}', NULL, NULL, 10, 1, NULL, 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 75', 'b-Beside/hg3irisj', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (25, 'List', 'l-Effect-declared', 1, '{"way":"Effect","form":"declared"}', 1799425973656, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799425973656, NULL, '{}', NULL, NULL, 10, 1, NULL, 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 81', 'l-Effect-declared/l62x9wrl', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (24, 'Booking', 'b-PutBack', 1, '"PutBack"', 1799425973653, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799425974188, NULL, '{}', NULL, NULL, 10, 2, NULL, 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 116', 'b-PutBack/fs10vhbt', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (26, 'List', 'l-Effect-reordered', 1, '{"way":"Effect","form":"reordered"}', 1799425973662, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799425973662, NULL, '{}', NULL, NULL, 10, 1, NULL, 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 82', 'l-Effect-reordered/975efe2x', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (27, 'List', 'l-Effect-extra', 1, '{"way":"Effect","form":"extra"}', 1799425973663, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799425973663, NULL, '{}', NULL, NULL, 10, 1, NULL, 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 83', 'l-Effect-extra/nop6zybf', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (28, 'List', 'l-Zod-declared', 1, '{"way":"Zod","form":"declared"}', 1799425973665, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799425973665, NULL, '{}', NULL, NULL, 10, 1, NULL, 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 84', 'l-Zod-declared/6ppzd1rx', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (29, 'List', 'l-Zod-reordered', 1, '{"way":"Zod","form":"reordered"}', 1799425973666, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799425973666, NULL, '{}', NULL, NULL, 10, 1, NULL, 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 85', 'l-Zod-reordered/donru76w', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (30, 'List', 'l-Zod-extra', 1, '{"way":"Zod","form":"extra"}', 1799425973666, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799425973666, NULL, '{}', NULL, NULL, 10, 1, NULL, 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 86', 'l-Zod-extra/rm78t76l', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (31, 'List', 'l-ShortEffect-declared', 1, '{"way":"ShortEffect","form":"declared"}', 1799425973669, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799425973669, NULL, '{}', NULL, NULL, 10, 1, NULL, 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 87', 'l-ShortEffect-declared/vgoqlacx', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (33, 'List', 'l-ShortEffect-extra', 1, '{"way":"ShortEffect","form":"extra"}', 1799425973679, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799425973679, NULL, '{}', NULL, NULL, 10, 1, NULL, 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 89', 'l-ShortEffect-extra/8fp0a8jd', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (18, 'Parent', 'p-Steps', 1, '"Steps"', 1799425973638, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799425974106, NULL, '{p-Steps/8mtnriwn/1/1}', '{"attempt":0,"begun":1,"parts":1,"over":{},"limits":{},"tries":{}}', NULL, NULL, 1, 'Steps', 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 96 1n7eu431pet8n9', 'p-Steps/8mtnriwn', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (19, 'Parent', 'p-cancelled', 1, '"Steps"', 1799425973644, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799425974106, NULL, '{p-cancelled/l0g2ear7/1/1}', '{"attempt":0,"begun":1,"parts":1,"over":{},"limits":{},"tries":{}}', NULL, NULL, 1, 'Steps', 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 97 1n7eu431pet8n9', 'p-cancelled/l0g2ear7', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (20, 'Parent', 'p-Settled', 1, '"Settled"', 1799425973645, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799425974106, NULL, '{p-Settled/7j9chsv0/1/1}', '{"attempt":0,"begun":1,"parts":1,"over":{},"limits":{},"tries":{}}', NULL, NULL, 1, 'Settled', 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 98 1n7eu431pet8n9', 'p-Settled/7j9chsv0', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (32, 'List', 'l-ShortEffect-reordered', 1, '{"way":"ShortEffect","form":"reordered"}', 1799425973678, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799425973678, NULL, '{}', NULL, NULL, 10, 1, NULL, 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 88', 'l-ShortEffect-reordered/g77pwsso', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (34, 'List', 'l-ShortZod-declared', 1, '{"way":"ShortZod","form":"declared"}', 1799425973681, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799425973681, NULL, '{}', NULL, NULL, 10, 1, NULL, 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 90', 'l-ShortZod-declared/vpnl5bu6', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (35, 'List', 'l-ShortZod-reordered', 1, '{"way":"ShortZod","form":"reordered"}', 1799425973682, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799425973682, NULL, '{}', NULL, NULL, 10, 1, NULL, 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 91', 'l-ShortZod-reordered/hrj8fo6t', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (36, 'List', 'l-ShortZod-extra', 1, '{"way":"ShortZod","form":"extra"}', 1799425973685, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799425973685, NULL, '{}', NULL, NULL, 10, 1, NULL, 0, 'a0835b07-a55b-4292-858a-d4edbc3fa56a 92', 'l-ShortZod-extra/4im9s3rt', false, NULL)
--
INSERT INTO sluice.sluice_step VALUES (1, 0, 'Plan', '"Stayed"', 1799425971520, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (2, 0, 'Plan', '"PutBack"', 1799425971550, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (3, 0, 'Plan', '"First"', 1799425971553, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (4, 0, 'Plan', '"Timers"', 1799425971560, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (5, 0, 'Plan', '"Stayed"', 1799425971563, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (1, 1, 'Stayed', 'null', 1799425971853, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (2, 1, 'PutBack', 'null', 1799425971857, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (3, 1, 'First', 'null', 1799425971858, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (4, 1, 'Timers', 'null', 1799425971858, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (5, 1, 'Stayed', 'null', 1799425971859, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (3, 2, 'Away', 'null', 1799425971889, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (3, 3, 'First', 'null', 1799425971909, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (6, 0, 'Open', 'null', 1799425972068, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (7, 0, 'Open', 'null', 1799425972169, 2, NULL)
--
INSERT INTO sluice.sluice_step VALUES (8, 0, 'Turn', '0', 1799425972389, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (8, 1, 'Turn', '1', 1799425972899, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (8, 2, 'Turn', '2', 1799425972900, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (8, 3, 'Turn', '3', 1799425972906, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (8, 4, 'Turn', '4', 1799425972907, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (8, 5, 'Turn', '5', 1799425972910, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (8, 6, 'Turn', '6', 1799425972918, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (9, 0, 'Plan', '"Branches"', 1799425972963, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (10, 0, 'Plan', '"Loser"', 1799425972974, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (11, 0, 'Plan', '"Late"', 1799425972979, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (12, 0, 'Plan', '"State"', 1799425972982, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (13, 0, 'Plan', '"Overtaken"', 1799425972986, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (14, 0, 'Plan', '"Rollback"', 1799425972989, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (15, 0, 'Plan', '"Layers"', 1799425972990, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (16, 0, 'Plan', '"Rollback"', 1799425972992, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (9, 1, 'Branches', 'null', 1799425973107, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (10, 1, 'Loser', 'null', 1799425973107, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (11, 1, 'Late', 'null', 1799425973108, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (12, 1, 'State', 'null', 1799425973108, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (13, 1, 'Overtaken', 'null', 1799425973108, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (14, 1, 'Rollback', 'null', 1799425973108, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (15, 1, 'Layers', 'null', 1799425973109, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (16, 1, 'Rollback', 'null', 1799425973109, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (14, 2, 'Second', 'null', 1799425973179, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (16, 2, 'Second', 'null', 1799425973179, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (14, 3, 'Fail', 'null', 1799425973200, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (16, 3, 'Fail', 'null', 1799425973200, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (17, 0, 'Plan', '"Timer"', 1799425973476, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (17, 1, 'Timer', 'null', 1799425973560, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (18, 0, 'Plan', '"Steps"', 1799425973638, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (19, 0, 'Plan', '"Steps"', 1799425973644, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (20, 0, 'Plan', '"Settled"', 1799425973645, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (21, 0, 'Plan', '"Work"', 1799425973646, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (22, 0, 'Plan', '"Work"', 1799425973648, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (23, 0, 'Plan', '"Beside"', 1799425973649, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (24, 0, 'Plan', '"PutBack"', 1799425973653, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (25, 0, 'Plan', '{"way":"Effect","form":"declared"}', 1799425973656, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (26, 0, 'Plan', '{"way":"Effect","form":"reordered"}', 1799425973662, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (27, 0, 'Plan', '{"way":"Effect","form":"extra"}', 1799425973663, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (28, 0, 'Plan', '{"way":"Zod","form":"declared"}', 1799425973665, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (29, 0, 'Plan', '{"way":"Zod","form":"reordered"}', 1799425973666, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (30, 0, 'Plan', '{"way":"Zod","form":"extra"}', 1799425973666, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (31, 0, 'Plan', '{"way":"ShortEffect","form":"declared"}', 1799425973669, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (32, 0, 'Plan', '{"way":"ShortEffect","form":"reordered"}', 1799425973678, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (33, 0, 'Plan', '{"way":"ShortEffect","form":"extra"}', 1799425973679, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (34, 0, 'Plan', '{"way":"ShortZod","form":"declared"}', 1799425973681, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (35, 0, 'Plan', '{"way":"ShortZod","form":"reordered"}', 1799425973682, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (36, 0, 'Plan', '{"way":"ShortZod","form":"extra"}', 1799425973685, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (21, 1, 'Work', 'null', 1799425973797, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (22, 1, 'Work', 'null', 1799425973798, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (23, 1, 'Beside', 'null', 1799425973799, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (24, 1, 'PutBack', 'null', 1799425973799, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (18, 1, 'Steps', 'null', 1799425973919, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (19, 1, 'Steps', 'null', 1799425973919, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (20, 1, 'Settled', 'null', 1799425973920, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (25, 1, 'Effect', '[{"sku":"a","due":"1970-01-01T00:00:00.000Z"},{"sku":"b","due":"1970-01-01T00:00:00.000Z"}]', 1799425973988, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (26, 1, 'Effect', '[{"sku":"a","due":"1970-01-01T00:00:00.000Z"},{"sku":"b","due":"1970-01-01T00:00:00.000Z"}]', 1799425973990, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (27, 1, 'Effect', '[{"sku":"a","due":"1970-01-01T00:00:00.000Z"},{"sku":"b","due":"1970-01-01T00:00:00.000Z"}]', 1799425973990, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (28, 1, 'Zod', '[{"sku":"a","due":"1970-01-01T00:00:00.000Z"},{"sku":"b","due":"1970-01-01T00:00:00.000Z"}]', 1799425973991, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (29, 1, 'Zod', '[{"sku":"a","due":"1970-01-01T00:00:00.000Z"},{"sku":"b","due":"1970-01-01T00:00:00.000Z"}]', 1799425974002, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (30, 1, 'Zod', '[{"sku":"a","due":"1970-01-01T00:00:00.000Z"},{"sku":"b","due":"1970-01-01T00:00:00.000Z"}]', 1799425974003, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (31, 1, 'ShortEffect', '[{"sku":"a","n":1},{"sku":"b","n":1}]', 1799425974004, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (32, 1, 'ShortEffect', '[{"sku":"a","n":1},{"sku":"b","n":1}]', 1799425974004, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (33, 1, 'ShortEffect', '[{"sku":"a","n":1},{"sku":"b","n":1}]', 1799425974005, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (34, 1, 'ShortZod', '[{"sku":"a","n":1},{"sku":"b","n":1}]', 1799425974005, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (35, 1, 'ShortZod', '[{"sku":"a","n":1},{"sku":"b","n":1}]', 1799425974010, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (36, 1, 'ShortZod', '[{"sku":"a","n":1},{"sku":"b","n":1}]', 1799425974012, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (37, 0, 'Plan', '"hang"', 1799425974034, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (38, 0, 'Plan', '"hang"', 1799425974037, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (39, 0, 'Plan', '"settle"', 1799425974038, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (37, 1, 'Deposit', '"hang"', 1799425974082, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (38, 1, 'Deposit', '"hang"', 1799425974083, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (39, 1, 'Settle', 'null', 1799425974083, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (37, 2, 'Mail', '"hang"', 1799425974128, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (38, 2, 'Mail', '"hang"', 1799425974129, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (39, 2, 'Settled', 'null', 1799425974131, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (37, 3, 'Object', '"hang"', 1799425974133, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (38, 3, 'Object', '"hang"', 1799425974133, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (39, 3, 'Mail', '"hang"', 1799425974135, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (39, 4, 'Object', '"hang"', 1799425974148, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (37, 4, 'Pay', '"hang"', 1799425974156, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (38, 4, 'Pay', '"hang"', 1799425974157, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (37, 5, 'End', '"hang"', 1799425974164, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (38, 5, 'End', '"hang"', 1799425974164, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (39, 5, 'Pay', '"hang"', 1799425974166, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (39, 6, 'End', '"hang"', 1799425974169, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (24, 2, 'Work', 'null', 1799425974219, 1, NULL)
--
INSERT INTO sluice.sluice_tag VALUES ('team', '"blue"', 8)
--
SELECT pg_catalog.setval('sluice.sluice_message_n_seq', 13, true)
--
SELECT pg_catalog.setval('sluice.sluice_process_n_seq', 10, true)
--
SELECT pg_catalog.setval('sluice.sluice_run_n_seq', 39, true)
--
SELECT pg_catalog.setval('sluice.sluice_server', -7621480001858732446, true)
--
SELECT pg_catalog.setval('sluice.sluice_todo_n_seq', 1, false)
--
ALTER TABLE ONLY public.sluice_once
    ADD CONSTRAINT sluice_once_pkey PRIMARY KEY (run)
--
ALTER TABLE ONLY sluice.sluice_append
    ADD CONSTRAINT sluice_append_pkey PRIMARY KEY (run, name, seq, n)
--
ALTER TABLE ONLY sluice.sluice_batch
    ADD CONSTRAINT sluice_batch_pkey PRIMARY KEY (run, n)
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
ALTER TABLE ONLY sluice.sluice_receipt
    ADD CONSTRAINT sluice_receipt_pkey PRIMARY KEY (process, count)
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
CREATE UNIQUE INDEX sluice_message_address ON sluice.sluice_message USING btree (address) WHERE (address IS NOT NULL)
--
CREATE UNIQUE INDEX sluice_message_id ON sluice.sluice_message USING btree (run, id)
--
CREATE INDEX sluice_message_inbox ON sluice.sluice_message USING btree (run, n) WHERE (NOT taken)
--
CREATE INDEX sluice_run_arriving ON sluice.sluice_run USING btree (workflow, queue, wake_at) WHERE ((queue IS NOT NULL) AND (NOT is_first) AND (wake_at IS NOT NULL))
--
CREATE INDEX sluice_run_began ON sluice.sluice_run USING btree (workflow, queue, began) WHERE (began IS NOT NULL)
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
--
CREATE CONSTRAINT TRIGGER sluice_fence AFTER INSERT OR UPDATE ON sluice.sluice_receipt DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION sluice.sluice_fence()
--
ALTER TABLE ONLY sluice.sluice_receipt
    ADD CONSTRAINT sluice_receipt_process_fkey FOREIGN KEY (process) REFERENCES sluice.sluice_process(n) ON DELETE CASCADE