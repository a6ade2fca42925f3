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
INSERT INTO sluice.sluice_cell VALUES (1, 'total', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (1, 'booking', -1, '"none"')
--
INSERT INTO sluice.sluice_cell VALUES (2, 'total', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (2, 'booking', -1, '"none"')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'total', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'booking', -1, '"none"')
--
INSERT INTO sluice.sluice_cell VALUES (4, 'total', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (4, 'booking', -1, '"none"')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'total', 0, '40')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'revocable changes', 0, '{"seq":0,"undone":{},"kept":{"total":"0"},"shares":{"total":{"refused":40}}}')
--
INSERT INTO sluice.sluice_cell VALUES (4, 'revocable changes', 0, '{"seq":0,"undone":{"booking":{"works":[""],"value":"\"b-17\""}},"kept":{}}')
--
INSERT INTO sluice.sluice_cell VALUES (5, 'total', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (5, 'booking', -1, '"none"')
--
INSERT INTO sluice.sluice_cell VALUES (5, 'last join', 0, '[5,0,1,"all",1799426884071,[1,0,0,2],[[0,0,0,9],[1,3,3,null],[2,3,5,null]]]')
--
INSERT INTO sluice.sluice_cell VALUES (6, 'total', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (6, 'booking', -1, '"none"')
--
INSERT INTO sluice.sluice_cell VALUES (6, 'last join', 0, '[6,0,1,"all",1799426884130,[0,0,0,2],[["mail-a",3,2,null],["mail-b",3,3,null]]]')
--
INSERT INTO sluice.sluice_cell VALUES (7, 'total', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (7, 'booking', -1, '"none"')
--
INSERT INTO sluice.sluice_cell VALUES (8, 'total', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (8, 'booking', -1, '"none"')
--
INSERT INTO sluice.sluice_cell VALUES (9, '', 1, '{"undo/branches":3326248916404340}')
--
INSERT INTO sluice.sluice_cell VALUES (9, 'last join', 1, '[9,1,1,"all",1799426884345,[1,0,0,0],[["card",0,1,8]]]')
--
INSERT INTO sluice.sluice_cell VALUES (11, '', 1, '{"grace/aborted/Aborted/tpeklebm/1":1803746885631}')
--
INSERT INTO sluice.sluice_cell VALUES (12, '', 1, '{"grace/crashed/Crashed/ntilqbjz/1":1803746886034}')
--
INSERT INTO sluice.sluice_cell VALUES (13, '', 1, '{}')
--
INSERT INTO sluice.sluice_cell VALUES (13, 'left visit', 1, '[13,1,"moved"]')
--
INSERT INTO sluice.sluice_cell VALUES (14, '', -1, '{"run/timeout/own":1}')
--
INSERT INTO sluice.sluice_cell VALUES (15, '', 1, '{"run/timeout":2000,"run/timeout/renewal":1799426891571}')
--
INSERT INTO sluice.sluice_cell VALUES (16, 'deferred cancellation', 0, '[16,1799426891676,false]')
--
INSERT INTO sluice.sluice_cell VALUES (17, 'total', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (17, 'booking', -1, '"none"')
--
INSERT INTO sluice.sluice_cell VALUES (19, 'total', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (19, 'booking', -1, '"none"')
--
INSERT INTO sluice.sluice_cell VALUES (20, 'total', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (20, 'booking', -1, '"none"')
--
INSERT INTO sluice.sluice_cell VALUES (19, '', 0, '{"keys/use/0/replaced Replaced/pv1in321/0/1":1}')
--
INSERT INTO sluice.sluice_cell VALUES (22, 'total', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (22, 'booking', -1, '"none"')
--
INSERT INTO sluice.sluice_cell VALUES (23, 'total', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (23, 'booking', -1, '"none"')
--
INSERT INTO sluice.sluice_cell VALUES (24, 'total', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (24, 'booking', -1, '"none"')
--
INSERT INTO sluice.sluice_cell VALUES (24, 'forked from', -1, '{"id":"Original","startedAt":1799426895584,"seq":0}')
--
INSERT INTO sluice.sluice_cell VALUES (25, 'total', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (25, 'booking', -1, '"none"')
--
INSERT INTO sluice.sluice_cell VALUES (26, 'total', -1, 'encoded:k1:MA==')
--
INSERT INTO sluice.sluice_cell VALUES (26, 'booking', -1, 'encoded:k1:Im5vbmUi')
--
INSERT INTO sluice.sluice_cell VALUES (27, 'total', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (27, 'booking', -1, '"none"')
--
INSERT INTO sluice.sluice_cell VALUES (27, 'left visit', 0, '[27,0,"aside"]')
--
INSERT INTO sluice.sluice_cell VALUES (27, 'moving signals', 0, '{"seq":0,"signals":[{"n":7}]}')
--
INSERT INTO sluice.sluice_cell VALUES (27, 'signals left over', 0, 'true')
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (1, 10, 'sluice-made:ce31c206-1a73-4cd7-a196-f21c626e2b1e', 'cancel', '', 'null', 1799426884442, true, NULL, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (2, 16, 'sluice-made:98cb77ef-1d3d-4f6f-9e7b-0396c54edf67', 'cancel', '', 'null', 1799426891676, true, NULL, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (3, 17, 'sluice-made:3ea37b0d-17f6-49f7-9614-5f33dd1e7230', 'ended', 'Late/v3cuh0vr/0/1', '"timeout"', 1799426895119, false, NULL, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (4, 20, 'sluice-made:d7cc3329-58c1-4b65-81be-9528fb8b0ff5', 'cancel', '', 'null', 1799426895273, true, NULL, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (5, 19, NULL, 'ended', 'Replaced/pv1in321/0/1', 'null', 1799426895325, false, NULL, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (6, 22, 'sluice-made:1d6b274d-c9cf-4e1e-bf66-b634290696fe', 'pause', '', 'null', 1799426895517, true, NULL, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (7, 27, 'sluice-id:"Pay"/mail', 'signal', 'Pay', '40', 1799426895775, true, NULL, NULL, '"Ada"')
--
INSERT INTO sluice.sluice_migration VALUES (1, '2027-01-08 16:48:02.844684+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (2, '2027-01-08 16:48:02.844684+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (3, '2027-01-08 16:48:02.844684+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (4, '2027-01-08 16:48:02.844684+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (5, '2027-01-08 16:48:02.844684+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (6, '2027-01-08 16:48:02.844684+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (7, '2027-01-08 16:48:02.844684+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (8, '2027-01-08 16:48:02.844684+00', 'sluice')
--
INSERT INTO sluice.sluice_note VALUES ('oldest format that may write', '8')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Caught', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Caught', '{"Work":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"after\",\"limit\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":10}},{\"kind\":\"catch\"}]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Caught', '{"name":"Caught","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Pay":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"cells":{"total":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false},"booking":{"schema":{"definitions":{},"schema":{"type":"string"}},"redacted":false}},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Caught', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Guarded', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Guarded', '{"Work":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"guard\"}]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Guarded', '{"name":"Guarded","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Pay":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"cells":{"total":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false},"booking":{"schema":{"definitions":{},"schema":{"type":"string"}},"redacted":false}},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Guarded', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Total', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Total', '{"Work":"{\"kind\":\"forEach\",\"concurrency\":1,\"strategy\":{\"_tag\":\"allSettled\"},\"compensated\":false,\"journaled\":true,\"policies\":[{\"kind\":\"retry\"}]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Total', '{"name":"Total","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false,"kept":{"":{"schema":{"definitions":{},"schema":{"type":"null"}},"signal":null}}},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Pay":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"cells":{"total":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false},"booking":{"schema":{"definitions":{},"schema":{"type":"string"}},"redacted":false}},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Total', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Booking', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Booking', '{"Work":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Done\"],\"unfinished\":true,\"undo\":true},{\"kind\":\"catch\"}]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Booking', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Booking', '{"name":"Booking","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Pay":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"cells":{"total":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false},"booking":{"schema":{"definitions":{},"schema":{"type":"string"}},"redacted":false}},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Ids', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Ids', '{"Work":"{\"kind\":\"forEach\",\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":false,\"journaled\":true,\"itemPolicies\":[{\"kind\":\"retry\"}],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Ids', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Ids', '{"name":"Ids","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false,"kept":{"":{"schema":{"definitions":{},"schema":{"type":"null"}},"signal":null}}},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Pay":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"cells":{"total":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false},"booking":{"schema":{"definitions":{},"schema":{"type":"string"}},"redacted":false}},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Mails', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Mails', '{"Work":"{\"kind\":\"forEach\",\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":false,\"journaled\":false,\"itemPolicies\":[{\"kind\":\"retry\"}],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Mails', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Mails', '{"name":"Mails","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Pay":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"cells":{"total":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false},"booking":{"schema":{"definitions":{},"schema":{"type":"string"}},"redacted":false}},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Timers', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Timers', '{"Work":"{\"kind\":\"wait\",\"signals\":[\"Pay\"],\"policies\":[{\"kind\":\"after\",\"limit\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":1728000000},\"reminder\":\"soon\"},{\"kind\":\"after\",\"limit\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":6048000000},\"reminder\":\"late\"}]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Timers', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Refund', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Refund', '{"Reserve":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Charge\"],\"unfinished\":true,\"undo\":true}]}","Charge":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Pack\"],\"unfinished\":true,\"undo\":true}]}","Pack":"{\"kind\":\"wait\",\"signals\":[\"Packed\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Timers', '{"name":"Timers","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Pay":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"cells":{"total":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false},"booking":{"schema":{"definitions":{},"schema":{"type":"string"}},"redacted":false}},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Unstarted', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Unstarted', '{"Work":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"guard\"}]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Unstarted', '{"name":"Unstarted","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false,"final":true},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Pay":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"cells":{"total":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false},"booking":{"schema":{"definitions":{},"schema":{"type":"string"}},"redacted":false}},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Unstarted', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Activity', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Activity', '{"Reserve":"{\"kind\":\"task\",\"policies\":[]}","Charge":"{\"kind\":\"split\",\"branches\":[\"card\"],\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":[\"card\"],\"journaled\":[\"card\"],\"policies\":[],\"unfinishedBranches\":[\"card\"]}","Pack":"{\"kind\":\"wait\",\"signals\":[\"Packed\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Activity', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Activity', '{"name":"Activity","version":1,"start":"Reserve","durable":true,"places":{"Reserve":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":["Charge"],"redacted":false},"Charge":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":["Pack"],"redacted":false,"kept":{"card":{"schema":{"definitions":{},"schema":{"type":"string"}},"signal":null}}},"Pack":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Packed":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Refund', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Refund', '{"name":"Refund","version":1,"start":"Reserve","durable":true,"places":{"Reserve":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":["Charge"],"redacted":false},"Charge":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":["Pack"],"redacted":false},"Pack":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Packed":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Aborted', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Aborted', '{"Reserve":"{\"kind\":\"task\",\"policies\":[]}","Charge":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"timeout\",\"duration\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":1000}},{\"kind\":\"retry\"},{\"kind\":\"compensate\",\"targets\":[\"Pack\"],\"unfinished\":true,\"undo\":true}]}","Pack":"{\"kind\":\"wait\",\"signals\":[\"Packed\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Aborted', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Aborted', '{"name":"Aborted","version":1,"start":"Reserve","durable":true,"places":{"Reserve":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":["Charge"],"redacted":false},"Charge":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":["Pack"],"redacted":false},"Pack":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Packed":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Crashed', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Crashed', '{"Reserve":"{\"kind\":\"task\",\"policies\":[]}","Charge":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"timeout\",\"duration\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":3600000}},{\"kind\":\"retry\"},{\"kind\":\"compensate\",\"targets\":[\"Pack\"],\"unfinished\":true,\"undo\":true}]}","Pack":"{\"kind\":\"wait\",\"signals\":[\"Packed\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Crashed', '{"name":"Crashed","version":1,"start":"Reserve","durable":true,"places":{"Reserve":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":["Charge"],"redacted":false},"Charge":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":["Pack"],"redacted":false},"Pack":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Packed":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Crashed', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Skipped', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Skipped', '{"name":"Skipped","version":1,"start":"Choose","durable":true,"places":{"Choose":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Card","Invoice"],"redacted":false},"Card":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Invoice":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('converted states of Skipped', '{"1":{"states":["Invoice"],"cells":[]}}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Skipped', '{"all":[],"markedSince":-1,"unstored":[]}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Skipped', '{"Choose":"{\"kind\":\"task\",\"policies\":[]}","Card":"{\"kind\":\"task\",\"policies\":[]}","Pack":"{\"kind\":\"wait\",\"signals\":[\"Packed\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('version 2 of Skipped', '{"name":"Skipped","version":2,"start":"Choose","durable":true,"places":{"Choose":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Card"],"redacted":false},"Card":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Card","Pack"],"redacted":false},"Pack":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Packed":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('rival handlers of Skipped', '{"{\"Choose\":\"{\\\"kind\\\":\\\"task\\\",\\\"policies\\\":[]}\",\"Card\":\"{\\\"kind\\\":\\\"task\\\",\\\"policies\\\":[]}\",\"Invoice\":\"{\\\"kind\\\":\\\"task\\\",\\\"policies\\\":[]}\"}":1799426888232,"{\"Choose\":\"{\\\"kind\\\":\\\"task\\\",\\\"policies\\\":[]}\",\"Card\":\"{\\\"kind\\\":\\\"task\\\",\\\"policies\\\":[]}\",\"Pack\":\"{\\\"kind\\\":\\\"wait\\\",\\\"signals\\\":[\\\"Packed\\\"],\\\"policies\\\":[]}\"}":1799426888249}')
--
INSERT INTO sluice.sluice_note VALUES ('unwoken states of Skipped', '{"states":[],"round":1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Own', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Own', '{"Charge":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Settle\"],\"unfinished\":true,\"undo\":true}]}","Settle":"{\"kind\":\"task\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Own', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Original', '{"Work":"{\"kind\":\"task\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Original', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Original', '{"name":"Original","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Pay":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"cells":{"total":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false},"booking":{"schema":{"definitions":{},"schema":{"type":"string"}},"redacted":false}},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('relatives of run 23 since 1799426895584', '[{"kind":"fork","workflow":"Original","id":"Original-fork","seq":0}]')
--
INSERT INTO sluice.sluice_note VALUES ('retention of Kept', '{"done":"8640000000"}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Kept', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Kept', '{"Work":"{\"kind\":\"task\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Kept', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Own', '{"name":"Own","version":1,"start":"Charge","durable":true,"places":{"Charge":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Settle"],"redacted":false},"Settle":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Renewed', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Renewed', '{"Charge":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Settle\"],\"unfinished\":true,\"undo\":true}]}","Settle":"{\"kind\":\"task\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Renewed', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Renewed', '{"name":"Renewed","version":1,"start":"Charge","durable":true,"places":{"Charge":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Settle"],"redacted":false},"Settle":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Deferred', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Deferred', '{"Pay":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"retry\"}]}","Survey":"{\"kind\":\"task\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Deferred', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Deferred', '{"name":"Deferred","version":1,"start":"Pay","durable":true,"places":{"Pay":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Survey"],"redacted":false,"final":true},"Survey":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Late', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of LateChild', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Late', '{"Work":"{\"kind\":\"call\",\"callee\":\"LateChild\",\"policies\":[{\"kind\":\"catch\",\"tags\":[\"RunTimeout\"]}]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of LateChild', '{"Charge":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Confirm\"],\"unfinished\":true,\"undo\":true}]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Confirm\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Late', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of LateChild', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Late', '{"name":"Late","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Pay":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"cells":{"total":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false},"booking":{"schema":{"definitions":{},"schema":{"type":"string"}},"redacted":false}},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of LateChild', '{"name":"LateChild","version":1,"start":"Charge","durable":true,"places":{"Charge":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of ReplacedChild', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Replaced', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of ReplacedChild', '{"Work":"{\"kind\":\"task\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Replaced', '{"Work":"{\"kind\":\"call\",\"callee\":\"ReplacedChild\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of ReplacedChild', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Replaced', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of ReplacedChild', '{"name":"ReplacedChild","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Pay":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"cells":{"total":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false},"booking":{"schema":{"definitions":{},"schema":{"type":"string"}},"redacted":false}},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Replaced', '{"name":"Replaced","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Pay":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"cells":{"total":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false},"booking":{"schema":{"definitions":{},"schema":{"type":"string"}},"redacted":false}},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('receipts of forms', '[{"form":"0cqhq4d1aq3pvv","request":"54a0f556-1a75-4e04-a20a-e4d644df2da0","at":1799426895505,"isDone":true}]')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Form', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Form', '{"Work":"{\"kind\":\"task\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Form', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('retention of Original', '{"done":"Infinity"}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Original', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Form', '{"name":"Form","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Pay":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"cells":{"total":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false},"booking":{"schema":{"definitions":{},"schema":{"type":"string"}},"redacted":false}},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('codec of Codec', 'encoded:k1:ImEgc2FtcGxlIg==')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Codec', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Codec', '{"Work":"{\"kind\":\"task\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Codec', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Codec', '{"name":"Codec","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Pay":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"cells":{"total":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false},"booking":{"schema":{"definitions":{},"schema":{"type":"string"}},"redacted":false}},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('retention of Left', '{"done":"Infinity"}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Left', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Left', '{"Work":"{\"kind\":\"wait\",\"signals\":[\"Pay\"],\"policies\":[{\"kind\":\"catch\"}]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Left', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Left', '{"name":"Left","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Pay":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"cells":{"total":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false},"booking":{"schema":{"definitions":{},"schema":{"type":"string"}},"redacted":false}},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Kept', '{"name":"Kept","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Pay":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"cells":{"total":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false},"booking":{"schema":{"definitions":{},"schema":{"type":"string"}},"redacted":false}},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_part VALUES (1, 0, -1000000000, 'Work', 'work', '', '{"handler 2 0/after/10":{"handledAt":1799426883571,"failedCall":{"state":1,"call":"0/after/10","number":1},"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]"}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (2, 0, -1000000000, 'Work', 'work', '', '{"start 0 0 guard":{"position":{"since":1799426883668,"until":1799426883668,"attempt":1,"isUndone":true},"cause":"[{\"_tag\":\"Fail\",\"error\":\"busy\"}]"}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (3, 0, -1500000000, 'Work', 'list', '', '{"version":1,"isComplete":true,"items":["refused","slow"]}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (3, 0, -1000000000, 'Work', 'work', '', '{"work 0 refused":{"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]"}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (4, 0, 0, 'Work', 'unfinished', '', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (4, 0, 1, 'Work', 'over', '', '{"parts":[0],"from":0,"cause":"[{\"_tag\":\"Fail\",\"error\":\"no room\"}]","lives":{"":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (4, 0, -1000000000, 'Work', 'work', '', '{"state policy 2":{"handledAt":1799426883983,"begun":1,"cause":"[{\"_tag\":\"Fail\",\"error\":\"no room\"}]"}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (4, 0, -999999999, 'Work', 'work', '', '{"undo Booking/5ivnjy5e/0/undo/0":{"position":{"count":1,"since":1799426883994,"until":1801154883995,"error":"string"}}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (5, 0, -1500000000, 'Work', 'list', '', '{"version":1,"isComplete":true,"items":["a",17,"18"]}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (5, 0, 0, 'Work', 'item', 'a', '{"index":0,"item":"a","value":"null"}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (5, 0, -1000000000, 'Work', 'work', '', '{"retry 1 17":{"position":{"count":1,"since":1799426884076,"until":1801154884076,"error":"string"}}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (5, 0, -999999999, 'Work', 'work', '', '{"retry 1 18":{"position":{"count":1,"since":1799426884078,"until":1801154884078,"error":"string"}}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (6, 0, -1500000000, 'Work', 'list', '', '{"version":1,"items":[["mail-a",0,["object",{"id":"a","due":["Date","0"],"cents":["bigint","40"],"tags":["Set",["new"]]}],true]]}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (6, 0, -1499999999, 'Work', 'list', '', '{"version":1,"items":[["mail-b",1,["object",{"id":"b","due":["Date","0"],"cents":["bigint","40"],"tags":["Set",["new"]]}],true]]}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (6, 0, -1499999998, 'Work', 'list', '', '{"isComplete":true,"items":[]}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (6, 0, -1000000000, 'Work', 'work', '', '{"retry 1 mail-a":{"position":{"count":1,"since":1799426884140,"until":1801154884141,"error":"string"}}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (6, 0, -999999999, 'Work', 'work', '', '{"retry 1 mail-b":{"position":{"count":1,"since":1799426884143,"until":1801154884144,"error":"string"}}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (9, 1, 1, 'Charge', 'branch', 'card', '!input {"data":40,"version":1}
"receipt"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (10, 1, 1, 'Charge', 'target', 'Pack', '"receipt"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (10, 2, 0, 'Pack', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""],"1":[""]},"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":null}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (10, -1, 1, 'Reserve', 'undo', '', '{}', false, '{"result":"done","at":1799426884520}')
--
INSERT INTO sluice.sluice_part VALUES (10, -4, 1, 'Charge', 'undo', '', '{"error":"refused","cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]"}', false, '{"result":"failed","at":1799426884519}')
--
INSERT INTO sluice.sluice_part VALUES (11, 1, 1, 'Charge', 'target', 'Pack', '"receipt"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (12, 1, 1, 'Charge', 'target', 'Pack', '"receipt"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (14, 0, 1, 'Charge', 'target', 'Settle', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (15, 0, 1, 'Charge', 'target', 'Settle', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (17, 0, 0, 'Work', 'run', 'Late/v3cuh0vr/0/1', '"LateChild"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (18, 0, 1, 'Charge', 'target', 'Confirm', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (19, 0, 0, 'Work', 'run', 'Replaced/pv1in321/0/1', '"ReplacedChild"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (27, 2130706432, 7, '', 'left', 'Pay', '40', false, '{"at":1799426895775,"isSecret":false,"reason":"failed","seq":0}')
--
INSERT INTO sluice.sluice_process OVERRIDING SYSTEM VALUE VALUES (1, 131, 100, '2027-01-08 16:47:47.334282+00', false, '2027-01-08 16:48:16.835444+00', NULL)
--
INSERT INTO sluice.sluice_receipt VALUES (1, 142, '48a85286-5c3d-4329-b3dc-d848211805d3')
--
INSERT INTO sluice.sluice_receipt VALUES (1, 143, '48a85286-5c3d-4329-b3dc-d848211805d3')
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (7, 'Timers', 'Timers', 1, 'null', 1799426884158, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799426884198, 1801154884193, '{Pay}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"heard":{"since":1799426884193,"times":{"1728000000":{"at":1801154884193,"calls":0},"6048000000":{"at":1805474884193,"calls":0}}},"durations":["1728000000","6048000000"],"timers":[{"id":"remind soon","name":"1728000000","limit":"1728000000"},{"id":"remind late","name":"6048000000","limit":"6048000000"}],"began":1799426884193}', NULL, NULL, 0, 'Work', 0, '5b8f9840-63ba-4319-9ec4-5ec78c2f2654 14 059cort0hgh9ge', 'Timers/g030n0v8', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (1, 'Caught', 'Caught', 1, 'null', 1799426883074, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799426883074, NULL, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"heard":{"since":1799426883479,"times":{"10":{"at":1799426883489,"calls":0}}},"durations":["10"],"timers":[{"id":"state last","name":"10","limit":"10"}],"calling":"10","began":1799426883479}', NULL, 1, 0, NULL, 0, '5b8f9840-63ba-4319-9ec4-5ec78c2f2654 3', 'Caught/qf1l0dfx', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (2, 'Guarded', 'Guarded', 1, 'null', 1799426883605, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799426883712, 1799426883712, '{}', '{"attempt":1,"begun":2,"parts":0,"limits":{},"tries":{},"over":{},"wasInterrupted":true,"began":1799426883666}', NULL, NULL, 0, 'Work', 0, '5b8f9840-63ba-4319-9ec4-5ec78c2f2654 4', 'Guarded/p92ppcsa', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (3, 'Total', 'Total', 1, 'null', 1799426883746, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799426883746, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, '5b8f9840-63ba-4319-9ec4-5ec78c2f2654 5', 'Total/zyk2fxty', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (8, 'Unstarted', 'Unstarted', 1, 'null', 1799426884214, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799426884261, 1799426884261, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"began":1799426884250,"isUnstarted":true}', NULL, NULL, 0, 'Work', 0, '5b8f9840-63ba-4319-9ec4-5ec78c2f2654 15', 'Unstarted/543nc2hj', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (4, 'Booking', 'Booking', 1, 'null', 1799426883863, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799426884004, 1801154883995, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"delays":[{"count":1,"error":"string","until":1801154883995,"isOfUndo":true}],"wasIdle":true,"began":1799426883965}', NULL, NULL, 0, 'Work', 0, '5b8f9840-63ba-4319-9ec4-5ec78c2f2654 8 08zci9q0g0b3d9', 'Booking/5ivnjy5e', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (5, 'Ids', 'Ids', 1, 'null', 1799426884026, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799426884087, 1801154884076, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"delays":[{"count":1,"error":"string","until":1801154884076},{"count":1,"error":"string","until":1801154884078}],"wasIdle":true,"began":1799426884065}', NULL, NULL, 0, 'Work', 0, '5b8f9840-63ba-4319-9ec4-5ec78c2f2654 10 0zi795d0paw7sx', 'Ids/ac4t3b2t', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (6, 'Mails', 'Mails', 1, 'null', 1799426884102, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799426884146, 1801154884141, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"delays":[{"count":1,"error":"string","until":1801154884141},{"count":1,"error":"string","until":1801154884144}],"wasIdle":true,"began":1799426884127}', NULL, NULL, 0, 'Work', 0, '5b8f9840-63ba-4319-9ec4-5ec78c2f2654 12 1xyd6g41o2s3rc', 'Mails/0ww8knva', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (10, 'Refund', 'Refund', 1, '40', 1799426884371, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'failed', 1799426884532, NULL, '{}', NULL, '[{"_tag":"Fail","error":{"_tag":"CompensationFailed","workflow":"Refund","runId":"Refund","cause":[{"_tag":"Interrupt","fiberId":null}],"failures":[{"workflow":"Refund","state":"Charge","target":"Pack","payload":"receipt","cause":[{"_tag":"Fail","error":"refused"}]}],"untried":[]}}]', NULL, 2, 'Pack', 0, '5b8f9840-63ba-4319-9ec4-5ec78c2f2654 23', 'Refund/wofmqn9q', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (9, 'Activity', 'Activity', 1, '40', 1799426884270, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799426884357, NULL, '{Packed}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 2, 'Pack', 0, '5b8f9840-63ba-4319-9ec4-5ec78c2f2654 18 1q7apjt0b27udf', 'Activity/tg644wxg', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (11, 'Aborted', 'Aborted', 1, '40', 1799426884567, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799426885644, NULL, '{Packed}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 2, 'Pack', 0, '5b8f9840-63ba-4319-9ec4-5ec78c2f2654 27 1ohgrk6112eags', 'Aborted/tpeklebm', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (12, 'Crashed', 'Crashed', 1, '40', 1799426885702, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799426886118, NULL, '{Packed}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 2, 'Pack', 0, '5b8f9840-63ba-4319-9ec4-5ec78c2f2654 31 1ns1to41ktnzvj', 'Crashed/ntilqbjz', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (13, 'Skipped', 'Skipped', 2, 'null', 1799426886134, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799426888290, NULL, '{Packed}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 3, 'Pack', 0, '5b8f9840-63ba-4319-9ec4-5ec78c2f2654 35 18obcx90l029zb', 'Skipped/6jup3fx1', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (14, 'Own', 'Own', 1, 'null', 1799426888306, 1800290888306, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799426888350, 1800290888306, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{"-1":1802018888350},"tries":{}}', NULL, NULL, 1, 'Settle', 0, '5b8f9840-63ba-4319-9ec4-5ec78c2f2654 36 0eiwq0h10o8fnq', 'Own/18mz6xwa', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (15, 'Renewed', 'Renewed', 1, 'null', 1799426888376, 1799426893571, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799426891571, 1799426891571, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{"-1":1802018888469},"tries":{},"endedAt":1799426891515}', NULL, NULL, 1, 'Settle', 0, '5b8f9840-63ba-4319-9ec4-5ec78c2f2654 39', 'Renewed/kuav4im8', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (16, 'Deferred', 'Deferred', 1, 'null', 1799426891576, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799426891718, 1801154891651, '{}', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"-1":1801154891651},"tries":{"1":{"count":1,"since":1799426891651,"failed":0,"error":"string"}},"layers":{"retry":1},"began":1799426891650}', NULL, NULL, 0, 'Pay', 0, '5b8f9840-63ba-4319-9ec4-5ec78c2f2654 42 1ca7ud50fmb6nw', 'Deferred/1a145rnx', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (23, 'Original', 'Original', 1, 'null', 1799426895584, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'done', 1799426895626, NULL, '{}', NULL, NULL, NULL, 1, 'Done', 0, '5b8f9840-63ba-4319-9ec4-5ec78c2f2654 55', 'Original/35r3aa2w', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (24, 'Original', 'Original-fork', 1, 'null', 1799426895655, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799426895655, 1799426895655, '{}', NULL, NULL, NULL, 0, 'Work', 0, NULL, 'Original-fork/z6izrlcy', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (25, 'Kept', 'Kept', 1, 'null', 1799426895666, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'done', 1799426895712, NULL, '{}', NULL, NULL, NULL, 1, 'Done', 0, '5b8f9840-63ba-4319-9ec4-5ec78c2f2654 56', 'Kept/z4seaf1k', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (19, 'Replaced', 'Replaced', 1, 'null', 1799426895162, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799426895399, 1799426895399, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"began":1799426895210,"endedAt":1799426895355}', NULL, NULL, 0, 'Work', 0, '5b8f9840-63ba-4319-9ec4-5ec78c2f2654 52', 'Replaced/pv1in321', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (17, 'Late', 'Late', 1, 'null', 1799426891746, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799426891944, 1799426895119, '{Late/v3cuh0vr/0/1}', '{"attempt":0,"begun":1,"parts":1,"over":{},"limits":{},"tries":{},"began":1799426891816}', NULL, NULL, 0, 'Work', 0, '5b8f9840-63ba-4319-9ec4-5ec78c2f2654 43 0cubd3c10d6gcr', 'Late/v3cuh0vr', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (18, 'LateChild', 'Late/v3cuh0vr/0/1', 1, 'null', 1799426891879, 1799426893879, NULL, 17, '{}', NULL, false, false, 3, NULL, 'blocked', 1799426895103, NULL, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"failsCall":true,"hasTimedOut":true,"undecided":{"isOwed":true}}', 'it has timed out after 2s in state ''Confirm'': retry its parent', NULL, 1, 'Confirm', 0, '5b8f9840-63ba-4319-9ec4-5ec78c2f2654 47', 'Late/v3cuh0vr/0/1', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (20, 'ReplacedChild', 'Replaced/pv1in321/0/1', 1, 'null', 1799426895217, NULL, NULL, 19, '{}', NULL, false, false, 3, NULL, 'cancelled', 1799426895325, NULL, '{}', NULL, '[{"_tag":"Interrupt","fiberId":null}]', NULL, 0, 'Work', 0, '5b8f9840-63ba-4319-9ec4-5ec78c2f2654 50', 'Replaced/pv1in321/0/1', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (22, 'Form', 'Form', 1, 'null', 1799426895406, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799426895580, 1799426895580, '{}', NULL, NULL, NULL, 0, 'Work', 0, '5b8f9840-63ba-4319-9ec4-5ec78c2f2654 54', 'Form/5cl5ivux', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (26, 'Codec', 'Codec', 1, 'encoded:k1:bnVsbA==', 1799426895764, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799426895764, 1799426895764, '{}', NULL, NULL, NULL, 0, 'Work', 0, NULL, 'Codec/5ojlpeon', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (27, 'Left', 'Left', 1, 'null', 1799426895770, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'done', 1799426895844, NULL, '{}', NULL, NULL, NULL, 1, 'Done', 0, '5b8f9840-63ba-4319-9ec4-5ec78c2f2654 58', 'Left/m12ebrjd', false, NULL)
--
INSERT INTO sluice.sluice_step VALUES (1, 0, 'Work', 'null', 1799426883074, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (2, 0, 'Work', 'null', 1799426883605, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (3, 0, 'Work', 'null', 1799426883746, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (4, 0, 'Work', 'null', 1799426883863, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (5, 0, 'Work', 'null', 1799426884026, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (6, 0, 'Work', 'null', 1799426884102, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (7, 0, 'Work', 'null', 1799426884158, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (8, 0, 'Work', 'null', 1799426884214, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (9, 0, 'Reserve', '40', 1799426884270, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (9, 1, 'Charge', '40', 1799426884336, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (9, 2, 'Pack', '"receipt"', 1799426884355, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (10, 0, 'Reserve', '40', 1799426884371, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (10, 1, 'Charge', '40', 1799426884419, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (10, 2, 'Pack', '"receipt"', 1799426884423, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (11, 0, 'Reserve', '40', 1799426884567, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (11, 1, 'Charge', '40', 1799426884606, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (11, 2, 'Pack', '"receipt"', 1799426885641, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (12, 0, 'Reserve', '40', 1799426885702, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (12, 1, 'Charge', '40', 1799426885730, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (12, 2, 'Pack', '"receipt"', 1799426886116, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (13, 0, 'Choose', 'null', 1799426886134, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (13, 1, 'Invoice', 'null', 1799426886191, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (13, 2, 'Card', 'null', 1799426888272, 2, NULL)
--
INSERT INTO sluice.sluice_step VALUES (13, 3, 'Pack', 'null', 1799426888284, 2, NULL)
--
INSERT INTO sluice.sluice_step VALUES (14, 0, 'Charge', 'null', 1799426888306, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (14, 1, 'Settle', 'null', 1799426888350, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (15, 0, 'Charge', 'null', 1799426888376, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (15, 1, 'Settle', 'null', 1799426888469, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (16, 0, 'Pay', 'null', 1799426891576, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (17, 0, 'Work', 'null', 1799426891746, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (18, 0, 'Charge', 'null', 1799426891879, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (18, 1, 'Confirm', 'null', 1799426891947, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (19, 0, 'Work', 'null', 1799426895162, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (20, 0, 'Work', 'null', 1799426895217, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (22, 0, 'Work', 'null', 1799426895406, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (23, 0, 'Work', 'null', 1799426895584, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (23, 1, 'Done', 'null', 1799426895626, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (24, 0, 'Work', 'null', 1799426895655, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (25, 0, 'Work', 'null', 1799426895666, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (25, 1, 'Done', 'null', 1799426895712, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (26, 0, 'Work', 'encoded:k1:bnVsbA==', 1799426895764, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (27, 0, 'Work', 'null', 1799426895770, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (27, 1, 'Done', 'null', 1799426895844, 1, NULL)
--
SELECT pg_catalog.setval('sluice.sluice_message_n_seq', 7, true)
--
SELECT pg_catalog.setval('sluice.sluice_process_n_seq', 1, true)
--
SELECT pg_catalog.setval('sluice.sluice_run_n_seq', 27, true)
--
SELECT pg_catalog.setval('sluice.sluice_server', -6737313173673771619, true)
--
SELECT pg_catalog.setval('sluice.sluice_todo_n_seq', 1, false)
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