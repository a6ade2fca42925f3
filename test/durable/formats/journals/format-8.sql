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
        when kind = 'ask' and (status = 'queued' or name = '') then false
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
INSERT INTO public.booked VALUES ('Put')
--
INSERT INTO public.sluice_once VALUES ('o-Put/5gcdc34f', 'o-Put/5gcdc34f/1', 'Last', '"Put"', NULL, '{"version of the result":1}')
--
INSERT INTO sluice.sluice_append VALUES (24, 'lines', 3, 1504, '9b1adb87-49e7-4144-9a9f-12b780b3930d', '["two                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                         "]')
--
INSERT INTO sluice.sluice_append VALUES (24, 'lines', 5, 3007, 'b7c6f518-ead5-4dec-9b7a-e56c14fc561d', '["three.                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                      "]')
--
INSERT INTO sluice.sluice_batch VALUES (24, 0, 2, 1, '[]', '[[0,"Token","one"],[0,true]]')
--
INSERT INTO sluice.sluice_batch VALUES (24, 2, 4, 3, '[]', '[[2,"Token","two"],[2,true]]')
--
INSERT INTO sluice.sluice_batch VALUES (24, 4, 6, 5, '[]', '[[4,"Token","three."],[4,true]]')
--
INSERT INTO sluice.sluice_cell VALUES (8, 'steps', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (9, 'steps', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (10, 'steps', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (11, 'steps', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (12, 'steps', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (13, 'steps', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (14, 'steps', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (15, 'steps', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (13, 'steps', 0, '1')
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
INSERT INTO sluice.sluice_cell VALUES (14, 'steps', 0, '1')
--
INSERT INTO sluice.sluice_cell VALUES (15, 'steps', 0, '1')
--
INSERT INTO sluice.sluice_cell VALUES (17, 'asked', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (17, 'reminded', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (19, 'asked', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (19, 'reminded', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (20, 'asked', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (20, 'reminded', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (22, 'asked', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (22, 'reminded', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (23, 'asked', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (23, 'reminded', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (17, 'asked', 1, '5')
--
INSERT INTO sluice.sluice_cell VALUES (19, 'asked', 1, '7')
--
INSERT INTO sluice.sluice_cell VALUES (24, 'lines', -1, '[]')
--
INSERT INTO sluice.sluice_cell VALUES (20, 'moving signals', 1, '{"seq":1,"signals":[],"branches":[5],"takenBy":{"5":"Ada"}}')
--
INSERT INTO sluice.sluice_cell VALUES (20, 'signals left over', 1, 'true')
--
INSERT INTO sluice.sluice_cell VALUES (20, 'last join', 1, '[20,1,1,"all",1799517501941,[1,0,0,1],[[0,0,0,537],[1,3,2,null]]]')
--
INSERT INTO sluice.sluice_cell VALUES (24, 'moving signals', 0, '{"seq":0,"signals":[{"n":6}]}')
--
INSERT INTO sluice.sluice_cell VALUES (24, 'lines', 1, '["one                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                                         "]')
--
INSERT INTO sluice.sluice_cell VALUES (24, 'moving signals', 2, '{"seq":2,"signals":[{"n":7}]}')
--
INSERT INTO sluice.sluice_cell VALUES (24, 'moving signals', 4, '{"seq":4,"signals":[{"n":8}]}')
--
INSERT INTO sluice.sluice_cell VALUES (17, 'event Progress', 1, '50')
--
INSERT INTO sluice.sluice_cell VALUES (22, 'reminded', 1, '1')
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (1, 1, 'sluice-id:"Approval"/mail-1', 'signal', 'Approval', '{"by":"Ada"}', 1799517501208, false, NULL, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (2, 12, 'sluice-id:"Question"/mail-1', 'ask', 'Question', '"when?"', 1799517501572, true, NULL, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (3, 17, 'sluice-id:"Ask"/ask-1', 'ask', 'Ask', '5', 1799517502384, true, NULL, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (4, 19, 'sluice-id:"Ask"/ask-1', 'ask', 'Ask', '7', 1799517502413, true, NULL, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (5, 20, 'sluice-made:1e9bacb8-791f-4397-b141-070ec8a6465c', 'signal', 'Signed', '"Ada"', 1799517502452, true, NULL, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (9, 24, 'sluice-id:"Say"/again.', 'signal', 'Say', '"again."', 1799517502482, false, '{"workflow":"Chat","version":1,"id":"c","origin":"c/gxazjf1p","input":"null","place":"Listen","payload":"null","cells":{"lines":"[]"},"tags":{},"priority":3,"started_at":1799517502482,"status":"running","since":1799517502482,"wake_at":1799517502482}', 'DWTqDNwmspMdLKTnCXmm4Rg8e3VS7onil/znfa4UQqw=', NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (6, 24, 'sluice-id:"Say"/one', 'signal', 'Say', '"one"', 1799517502456, true, NULL, 'B3DDjd9hwi1rF46Cbapaxjjgwn7Ylj2L66z2gzB6zDI=', NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (7, 24, 'sluice-id:"Say"/two', 'signal', 'Say', '"two"', 1799517502471, true, NULL, 'YG4aD9xFhc7qV3zfk8658wfnVlE0XQg06CrkIx7J4jQ=', NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (8, 24, 'sluice-id:"Say"/three.', 'signal', 'Say', '"three."', 1799517502475, true, NULL, 'WqsYfypH3BHKD7xtZP4h0Acv+OmM+tPu39B+Pn4H9Mc=', NULL)
--
INSERT INTO sluice.sluice_migration VALUES (1, '2027-01-09 17:58:20.854359+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (2, '2027-01-09 17:58:20.854359+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (3, '2027-01-09 17:58:20.854359+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (4, '2027-01-09 17:58:20.854359+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (5, '2027-01-09 17:58:20.854359+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (6, '2027-01-09 17:58:20.854359+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (7, '2027-01-09 17:58:20.854359+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (8, '2027-01-09 17:58:20.854359+00', 'sluice')
--
INSERT INTO sluice.sluice_note VALUES ('oldest format that may write', '8')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Ship', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Order', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Visa', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Trip', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Approval', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Chat', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Ship', '{"Pick":"{\"kind\":\"wait\",\"signals\":[\"Picked\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Order', '{"Choose":"{\"kind\":\"task\",\"policies\":[]}","Charge":"{\"kind\":\"task\",\"policies\":[]}","Approve":"{\"kind\":\"wait\",\"signals\":[\"Approval\"],\"policies\":[{\"kind\":\"timeout\",\"duration\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":2592000000}},{\"kind\":\"catch\"}]}","Call":"{\"kind\":\"call\",\"callee\":\"Ship\",\"policies\":[]}","Book":"{\"kind\":\"split\",\"branches\":[\"flight\",\"hotel\"],\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":[],\"journaled\":[\"flight\"],\"policies\":[]}","Sleep":"{\"kind\":\"wait\",\"signals\":[],\"limit\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":1728000000},\"policies\":[]}","Put":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"catch\",\"tags\":[\"SqlError\"]}]}","Last":"{\"kind\":\"task\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Visa', '{"Apply":"{\"kind\":\"task\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Chat', '{"Listen":"{\"kind\":\"wait\",\"signals\":[\"Say\"],\"policies\":[]}","Answer":"{\"kind\":\"task\",\"policies\":[]}","Closing":"{\"kind\":\"wait\",\"signals\":[\"Close\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Approval', '{"Plan":"{\"kind\":\"task\",\"policies\":[],\"hears\":[\"Ask\"]}","Work":"{\"kind\":\"task\",\"policies\":[],\"hears\":[\"Ask\"]}","Try":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"retry\"},{\"kind\":\"after\",\"limit\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":864000000},\"reminder\":\"nudge\"},{\"kind\":\"catch\"}],\"hears\":[\"Ask\"]}","Sign":"{\"kind\":\"forEach\",\"signals\":[\"Signed\"],\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":false,\"journaled\":true,\"policies\":[],\"hears\":[\"Signed\",\"Ask\"]}","Late":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"after\",\"limit\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":1000},\"reminder\":\"nudge\"}],\"hears\":[\"Ask\"]}","Queue":"{\"kind\":\"task\",\"policies\":[],\"hears\":[\"Ask\"]}","Check":"{\"kind\":\"task\",\"policies\":[],\"hears\":[\"Ask\"]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Trip', '{"Plan":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Pack\",\"Retry\",\"Later\",\"Poll\",\"Ask\",\"Visas\",\"Pay\",\"Decline\",\"Fail\",\"Arrive\"],\"unfinished\":true,\"undo\":true}]}","Pack":"{\"kind\":\"forEach\",\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":false,\"journaled\":true,\"policies\":[]}","Retry":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"retry\"}]}","Later":"{\"kind\":\"task\",\"policies\":[]}","Poll":"{\"kind\":\"poll\",\"failures\":0,\"policies\":[{\"kind\":\"catch\"}]}","Ask":"{\"kind\":\"wait\",\"signals\":[\"Question\"],\"policies\":[]}","Visas":"{\"kind\":\"forEach\",\"callee\":\"Visa\",\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":false,\"journaled\":false,\"policies\":[]}","Pay":"{\"kind\":\"task\",\"policies\":[]}","Decline":"{\"kind\":\"task\",\"policies\":[]}","Fail":"{\"kind\":\"task\",\"policies\":[]}","Arrive":"{\"kind\":\"task\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Ship', '{"name":"Ship","version":1,"start":"Pick","durable":true,"places":{"Pick":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Shipped"],"redacted":false},"Shipped":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":[],"redacted":false}},"signals":{"Picked":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Chat', '{"name":"Chat","version":1,"start":"Listen","durable":true,"places":{"Listen":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Answer"],"redacted":false},"Answer":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Closing","Listen"],"redacted":false},"Closing":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Closed"],"redacted":false},"Closed":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":[],"redacted":false}},"signals":{"Say":{"schema":{"definitions":{},"schema":{"type":"string"}},"redacted":false},"Close":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{"lines":{"schema":{"definitions":{},"schema":{"type":"array","items":{"type":"string"}}},"redacted":false}},"streamed":{"Token":{"schema":{"definitions":{},"schema":{"type":"string"}},"redacted":false}},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Visa', '{"name":"Visa","version":1,"start":"Apply","durable":true,"places":{"Apply":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Granted"],"redacted":false},"Granted":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":[],"redacted":false}},"signals":{},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Order', '{"name":"Order","version":1,"start":"Choose","durable":true,"places":{"Choose":{"schema":{"definitions":{},"schema":{"type":"object","properties":{"how":{"type":"string"},"customer":{"type":"string"}},"required":["customer","how"],"additionalProperties":true}},"targets":["Approve","Book","Call","Charge","Put","Sleep"],"redacted":false},"Charge":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Done"],"redacted":false},"Approve":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Charge","Done"],"redacted":false},"Call":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Done"],"redacted":false},"Book":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Done"],"redacted":false,"kept":{"flight":{"schema":{"definitions":{},"schema":{"type":"string"}},"signal":null}}},"Sleep":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Charge"],"redacted":false},"Put":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Last"],"redacted":false},"Last":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":[],"redacted":false}},"signals":{"Approval":{"schema":{"definitions":{},"schema":{"type":"object","properties":{"by":{"type":"string"}},"required":["by"],"additionalProperties":true}},"redacted":false}},"cells":{},"tags":{"customer":{"schema":{"definitions":{},"schema":{"type":"string"}}}},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Ship', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Chat', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Trip', '{"name":"Trip","version":1,"start":"Plan","durable":true,"places":{"Plan":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Arrive","Ask","Decline","Fail","Later","Pack","Pay","Poll","Retry","Visas"],"redacted":false},"Pack":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Arrive"],"redacted":false,"kept":{"":{"schema":{"definitions":{},"schema":{"type":"string"}},"signal":null}}},"Retry":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Arrive"],"redacted":false},"Later":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Arrive"],"redacted":false},"Poll":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Arrive"],"redacted":false},"Ask":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Arrive"],"redacted":false},"Visas":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Arrive"],"redacted":false},"Pay":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Arrive"],"redacted":false},"Decline":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Arrive"],"redacted":false},"Fail":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Arrive"],"redacted":false},"Arrive":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Home"],"redacted":false},"Home":{"schema":{"definitions":{},"schema":{"type":"object","properties":{"with":{"type":"string"},"steps":{"anyOf":[{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]}},"required":["steps","with"],"additionalProperties":true}},"targets":[],"redacted":false}},"signals":{"Question":{"schema":{"definitions":{},"schema":{"type":"string"}},"redacted":false,"reply":{"schema":{"definitions":{},"schema":{"type":"string"}},"redacted":false}}},"cells":{"steps":{"schema":{"definitions":{},"schema":{"anyOf":[{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]}},"redacted":false}},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"type":"string"},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Approval', '{"name":"Approval","version":1,"start":"Plan","durable":true,"places":{"Plan":{"schema":{"definitions":{},"schema":{"type":"object","properties":{"way":{"type":"string","enum":["Work","Try","Sign","Late","Queue"]},"team":{"type":"string"}},"required":["team","way"],"additionalProperties":true}},"targets":["Late","Queue","Sign","Try","Work"],"redacted":false},"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Check"],"redacted":false},"Try":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Check"],"redacted":false},"Sign":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Check"],"redacted":false,"kept":{"":{"schema":{"definitions":{},"schema":{"type":"string"}},"signal":"Signed"}}},"Late":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Check"],"redacted":false},"Queue":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Check"],"redacted":false},"Check":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Approved"],"redacted":false},"Approved":{"schema":{"definitions":{},"schema":{"type":"object","properties":{"by":{"type":"string"},"asked":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991},"reminded":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"required":["asked","by","reminded"],"additionalProperties":true}},"targets":[],"redacted":false}},"signals":{"Ask":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false,"reply":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"Signed":{"schema":{"definitions":{},"schema":{"type":"string"}},"redacted":false}},"cells":{"asked":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false},"reminded":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"events":{"Progress":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"tags":{"team":{"schema":{"definitions":{},"schema":{"type":"string"}}}},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Approval', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('limits of Order', '{"tags":["customer"],"concurrency":1}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Visa', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Trip', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('queues of Approval', 'present')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Order', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('queues of Order', 'present')
--
INSERT INTO sluice.sluice_note VALUES ('limits of Approval', '{"tags":["team"],"concurrency":4}')
--
INSERT INTO sluice.sluice_part VALUES (13, 0, 1, 'Plan', 'target', 'Visas', '"Visas"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (8, 0, 1, 'Plan', 'target', 'Pack', '"Pack"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (9, 0, 1, 'Plan', 'target', 'Retry', '"Retry"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (10, 0, 1, 'Plan', 'target', 'Later', '"Later"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (11, 0, 1, 'Plan', 'target', 'Poll', '"Poll"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (12, 0, 1, 'Plan', 'target', 'Ask', '"Ask"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (14, 0, 1, 'Plan', 'target', 'Pay', '"Pay"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (13, 1, 0, 'Visas', 'run', 't-Visas/w69ndqsk/1/1.Chad', '"Visa"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (13, 1, -1, 'Visas', 'called', 't-Visas/w69ndqsk/1/1.Chad', '{"index":0}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (13, 1, -1500000000, 'Visas', 'list', '', '{"version":1,"isComplete":true,"items":["Chad","Mali"]}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (15, 0, 1, 'Plan', 'target', 'Arrive', '"Arrive"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (8, 1, -1500000000, 'Pack', 'list', '', '{"version":1,"isComplete":true,"items":["map","tent"]}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (12, 2139095040, 2, 'Ask', 'reply', '2', '"when? is unknown"', false, '1')
--
INSERT INTO sluice.sluice_part VALUES (13, 1, 1, 'Visas', 'run', 't-Visas/w69ndqsk/1/1.Mali', '"Visa"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (13, 1, -2, 'Visas', 'called', 't-Visas/w69ndqsk/1/1.Mali', '{"index":1}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (8, 1, 0, 'Pack', 'item', 'map', '{"index":0,"item":"map","value":"\"map\""}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (3, 1, 0, 'Call', 'run', 'o-Call/4uc1bd9m/1/1', '"Ship"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (4, 1, 0, 'Book', 'branch', 'flight', '"LH 1"', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (20, 1, -1500000000, 'Sign', 'list', '', '{"version":1,"isComplete":true,"items":["Ada","Bob"]}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (17, 2139095040, 3, 'Work', 'reply', '3', '5', false, '1')
--
INSERT INTO sluice.sluice_part VALUES (19, 2139095040, 4, 'Try', 'reply', '4', '7', false, '1')
--
INSERT INTO sluice.sluice_part VALUES (20, 1, 0, 'Sign', 'item', 'Ada', '{"index":0,"item":"Ada","value":"\"Ada\""}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (20, 2130706432, 5, '', 'left', 'Signed', '"Ada"', false, '{"at":1799517502452,"isSecret":false,"reason":"unjoined","seq":1}')
--
INSERT INTO sluice.sluice_process OVERRIDING SYSTEM VALUE VALUES (1, 42, 100, '2027-01-09 17:58:14.13231+00', false, '2027-01-09 17:58:25.449817+00', NULL)
--
INSERT INTO sluice.sluice_receipt VALUES (1, 65, 'ce3f6ab9-1804-4683-a492-e9e120849e8e')
--
INSERT INTO sluice.sluice_receipt VALUES (1, 66, 'ce3f6ab9-1804-4683-a492-e9e120849e8e')
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (13, 'Trip', 't-Visas', 1, '"Visas"', 1799517501358, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799517501358, NULL, '{}', NULL, NULL, 1, 1, NULL, 0, 'adf262f6-4498-4409-9d05-f1a25d0b5e17 1', 't-Visas/w69ndqsk', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (8, 'Trip', 't-Pack', 1, '"Pack"', 1799517501228, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799517501228, NULL, '{}', NULL, NULL, 1, 1, NULL, 0, 'adf262f6-4498-4409-9d05-f1a25d0b5e17 2', 't-Pack/kmi0hnw0', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (14, 'Trip', 't-Pay', 1, '"Pay"', 1799517501430, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799517501430, NULL, '{}', NULL, NULL, 1, 1, NULL, 0, 'adf262f6-4498-4409-9d05-f1a25d0b5e17 7', 't-Pay/d4b5q1nr', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (7, 'Order', 'o-second', 1, '{"how":"Charge","customer":"Charge"}', 1799517501203, NULL, NULL, NULL, '{"customer": "\"Charge\""}', '["\"Charge\""]', false, false, 3, NULL, 'queued', 1799517501658, NULL, '{}', NULL, NULL, NULL, 0, 'Choose', 0, 'adf262f6-4498-4409-9d05-f1a25d0b5e17 14', 'o-second/8w2qzpou', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (2, 'Order', 'o-Approve', 1, '{"how":"Approve","customer":"Approve"}', 1799517501165, NULL, NULL, NULL, '{"customer": "\"Approve\""}', '["\"Approve\""]', true, false, 3, NULL, 'waiting', 1799517501791, 1802109501789, '{Approval}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{"1":1802109501789},"pausable":[1],"tries":{},"layers":{"timeout 2592000000":1}}', NULL, NULL, 1, 'Approve', 0, 'adf262f6-4498-4409-9d05-f1a25d0b5e17 27 0karrct06c94lm', 'o-Approve/2yddoc75', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (9, 'Trip', 't-Retry', 1, '"Retry"', 1799517501284, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799517501683, 1801245501680, '{}', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"-1":1801245501680},"tries":{"1":{"count":1,"since":1799517501679,"failed":0,"error":"string"}},"layers":{"retry":1}}', NULL, NULL, 1, 'Retry', 0, 'adf262f6-4498-4409-9d05-f1a25d0b5e17 16 1fh5gki1q2bd85', 't-Retry/slc46uba', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (10, 'Trip', 't-Later', 1, '"Later"', 1799517501307, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799517501685, 1801245501685, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{"-1":1801245501685},"tries":{}}', NULL, NULL, 2, 'Arrive', 0, 'adf262f6-4498-4409-9d05-f1a25d0b5e17 17 1fh5gki1q2bd85', 't-Later/n2cgf9gc', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (11, 'Trip', 't-Poll', 1, '"Poll"', 1799517501322, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799517501690, 1801245501689, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{"-1":1801245501689},"tries":{"0":{"count":1,"since":1799517501689,"failed":0}}}', NULL, NULL, 1, 'Poll', 0, 'adf262f6-4498-4409-9d05-f1a25d0b5e17 18 1fh5gki1q2bd85', 't-Poll/9t2xntsg', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (12, 'Trip', 't-Ask', 1, '"Ask"', 1799517501330, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799517501697, NULL, '{Question}', '{"attempt":0,"begun":1,"parts":1,"over":{},"limits":{},"tries":{},"keyHolder":"signal","firstCall":{"life":1,"signal":2,"hasStayed":true}}', NULL, NULL, 1, 'Ask', 0, 'adf262f6-4498-4409-9d05-f1a25d0b5e17 19 1fh5gki1q2bd85', 't-Ask/qr9fedgs', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (15, 'Trip', 't-Arrive', 1, '"Arrive"', 1799517501515, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'done', 1799517501724, NULL, '{}', NULL, NULL, NULL, 2, 'Home', 0, 'adf262f6-4498-4409-9d05-f1a25d0b5e17 20', 't-Arrive/4xdhk091', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (21, 'Ship', 'o-Call/4uc1bd9m/1/1', 1, '"Call"', 1799517501844, NULL, NULL, 3, '{}', NULL, false, false, 3, NULL, 'waiting', 1799517501861, NULL, '{Picked}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 0, 'Pick', 0, 'adf262f6-4498-4409-9d05-f1a25d0b5e17 31 0ru46be121obah', 'o-Call/4uc1bd9m/1/1', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (4, 'Order', 'o-Book', 1, '{"how":"Book","customer":"Book"}', 1799517501181, NULL, NULL, NULL, '{"customer": "\"Book\""}', '["\"Book\""]', true, false, 3, NULL, 'running', 1799517501657, NULL, '{}', NULL, NULL, 1, 1, NULL, 0, 'adf262f6-4498-4409-9d05-f1a25d0b5e17 23', 'o-Book/p8djmc9z', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (1, 'Order', 'o-Charge', 1, '{"how":"Charge","customer":"Charge"}', 1799517501112, NULL, NULL, NULL, '{"customer": "\"Charge\""}', '["\"Charge\""]', true, false, 3, NULL, 'running', 1799517501658, NULL, '{}', NULL, NULL, 1, 1, NULL, 0, 'adf262f6-4498-4409-9d05-f1a25d0b5e17 25', 'o-Charge/01r4d71g', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (3, 'Order', 'o-Call', 1, '{"how":"Call","customer":"Call"}', 1799517501175, NULL, NULL, NULL, '{"customer": "\"Call\""}', '["\"Call\""]', true, false, 3, NULL, 'waiting', 1799517501868, NULL, '{o-Call/4uc1bd9m/1/1}', '{"attempt":0,"begun":1,"parts":1,"over":{},"limits":{},"tries":{}}', NULL, NULL, 1, 'Call', 0, 'adf262f6-4498-4409-9d05-f1a25d0b5e17 32 0karrct06c94lm', 'o-Call/4uc1bd9m', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (20, 'Approval', 'a-Sign', 1, '{"way":"Sign","team":"blue"}', 1799517501818, NULL, NULL, NULL, '{"team": "\"blue\""}', '["\"blue\""]', true, false, 3, NULL, 'waiting', 1799517502478, NULL, '{Signed,Ask}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 1, 'Sign', 0, 'adf262f6-4498-4409-9d05-f1a25d0b5e17 46 1r8arp107ar4z8', 'a-Sign/g03z52vf', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (22, 'Approval', 'a-Late', 1, '{"way":"Late","team":"blue"}', 1799517501848, NULL, NULL, NULL, '{"team": "\"blue\""}', '["\"blue\""]', true, false, 3, NULL, 'running', 1799517501879, NULL, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"heard":{"since":1799517501927,"times":{"1000":{"at":1801245502936,"calls":1}}},"durations":["1000"],"timers":[{"id":"remind nudge","name":"1000","limit":"1000"}]}', NULL, 1, 1, NULL, 0, 'adf262f6-4498-4409-9d05-f1a25d0b5e17 56', 'a-Late/b6bcj8l7', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (17, 'Approval', 'a-Work', 1, '{"way":"Work","team":"blue"}', 1799517501753, NULL, NULL, NULL, '{"team": "\"blue\""}', '["\"blue\""]', true, false, 3, NULL, 'running', 1799517501827, NULL, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{}}', NULL, 1, 1, NULL, 0, 'adf262f6-4498-4409-9d05-f1a25d0b5e17 54', 'a-Work/gdt8r5se', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (16, 'Visa', 't-Visas/w69ndqsk/1/1.Chad', 1, '"Chad"', 1799517501699, NULL, NULL, 13, '{}', NULL, false, false, 3, NULL, 'running', 1799517501699, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL, 't-Visas/w69ndqsk/1/1.Chad', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (6, 'Order', 'o-Put', 1, '{"how":"Put","customer":"Put"}', 1799517501196, NULL, NULL, NULL, '{"customer": "\"Put\""}', '["\"Put\""]', true, false, 3, NULL, 'running', 1799517501658, NULL, '{}', NULL, NULL, 1, 1, NULL, 0, 'adf262f6-4498-4409-9d05-f1a25d0b5e17 26', 'o-Put/5gcdc34f', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (18, 'Visa', 't-Visas/w69ndqsk/1/1.Mali', 1, '"Mali"', 1799517501770, NULL, NULL, 13, '{}', NULL, false, false, 3, NULL, 'running', 1799517501770, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL, 't-Visas/w69ndqsk/1/1.Mali', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (5, 'Order', 'o-Sleep', 1, '{"how":"Sleep","customer":"Sleep"}', 1799517501191, NULL, NULL, NULL, '{"customer": "\"Sleep\""}', '["\"Sleep\""]', true, false, 3, NULL, 'waiting', 1799517501797, 1801245501796, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{"0":1801245501796},"tries":{},"durations":["wait"],"timers":[{"id":"state last","name":"wait","limit":"1728000000"}]}', NULL, NULL, 1, 'Sleep', 0, 'adf262f6-4498-4409-9d05-f1a25d0b5e17 28 0karrct06c94lm', 'o-Sleep/uin4nlmf', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (23, 'Approval', 'a-Queue', 1, '{"way":"Queue","team":"blue"}', 1799517501863, NULL, NULL, NULL, '{"team": "\"blue\""}', '["\"blue\""]', false, false, 3, NULL, 'queued', 1799517501900, NULL, '{}', NULL, NULL, NULL, 0, 'Plan', 0, 'adf262f6-4498-4409-9d05-f1a25d0b5e17 37', 'a-Queue/fgaafxyc', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (19, 'Approval', 'a-Try', 1, '{"way":"Try","team":"blue"}', 1799517501778, NULL, NULL, NULL, '{"team": "\"blue\""}', '["\"blue\""]', true, false, 3, NULL, 'waiting', 1799517502451, 1800381501879, '{Ask}', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"-1":1801245501919},"tries":{"1":{"count":1,"since":1799517501918,"failed":0,"error":"string"}},"heard":{"since":1799517501879,"times":{"864000000":{"at":1800381501879,"calls":0}}},"durations":["864000000"],"timers":[{"id":"remind nudge","limit":"864000000","name":"864000000"}],"layers":{"retry":1}}', NULL, NULL, 1, 'Try', 0, 'adf262f6-4498-4409-9d05-f1a25d0b5e17 44 1r8arp107ar4z8', 'a-Try/816el3pu', false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (24, 'Chat', 'c', 1, 'null', 1799517502457, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799517502540, NULL, '{Close}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 6, 'Closing', 0, 'adf262f6-4498-4409-9d05-f1a25d0b5e17 53 1w2b0c71eq0c7l', 'c/0lt69m1i', false, NULL)
--
INSERT INTO sluice.sluice_step VALUES (1, 0, 'Choose', '{"how":"Charge","customer":"Charge"}', 1799517501112, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (2, 0, 'Choose', '{"how":"Approve","customer":"Approve"}', 1799517501165, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (3, 0, 'Choose', '{"how":"Call","customer":"Call"}', 1799517501175, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (4, 0, 'Choose', '{"how":"Book","customer":"Book"}', 1799517501181, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (5, 0, 'Choose', '{"how":"Sleep","customer":"Sleep"}', 1799517501191, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (6, 0, 'Choose', '{"how":"Put","customer":"Put"}', 1799517501196, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (7, 0, 'Choose', '{"how":"Charge","customer":"Charge"}', 1799517501203, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (8, 0, 'Plan', '"Pack"', 1799517501228, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (9, 0, 'Plan', '"Retry"', 1799517501284, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (10, 0, 'Plan', '"Later"', 1799517501307, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (11, 0, 'Plan', '"Poll"', 1799517501322, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (12, 0, 'Plan', '"Ask"', 1799517501330, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (13, 0, 'Plan', '"Visas"', 1799517501358, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (14, 0, 'Plan', '"Pay"', 1799517501430, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (15, 0, 'Plan', '"Arrive"', 1799517501515, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (13, 1, 'Visas', '"Visas"', 1799517501545, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (8, 1, 'Pack', '"Pack"', 1799517501609, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (9, 1, 'Retry', '"Retry"', 1799517501610, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (10, 1, 'Later', '"Later"', 1799517501611, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (11, 1, 'Poll', '"Poll"', 1799517501612, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (12, 1, 'Ask', '"Ask"', 1799517501613, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (14, 1, 'Pay', '"Pay"', 1799517501614, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (15, 1, 'Arrive', '"Arrive"', 1799517501672, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (10, 2, 'Arrive', '"Later"', 1799517501685, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (16, 0, 'Apply', '"Chad"', 1799517501699, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (15, 2, 'Home', '{"with":"Arrive","steps":1}', 1799517501724, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (17, 0, 'Plan', '{"way":"Work","team":"blue"}', 1799517501753, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (2, 1, 'Approve', '"Approve"', 1799517501760, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (3, 1, 'Call', '"Call"', 1799517501761, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (4, 1, 'Book', '"Book"', 1799517501762, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (5, 1, 'Sleep', '"Sleep"', 1799517501763, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (1, 1, 'Charge', '"Charge"', 1799517501764, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (6, 1, 'Put', '"Put"', 1799517501764, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (18, 0, 'Apply', '"Mali"', 1799517501770, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (19, 0, 'Plan', '{"way":"Try","team":"blue"}', 1799517501778, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (20, 0, 'Plan', '{"way":"Sign","team":"blue"}', 1799517501818, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (21, 0, 'Pick', '"Call"', 1799517501844, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (22, 0, 'Plan', '{"way":"Late","team":"blue"}', 1799517501848, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (23, 0, 'Plan', '{"way":"Queue","team":"blue"}', 1799517501863, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (17, 1, 'Work', 'null', 1799517501877, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (19, 1, 'Try', 'null', 1799517501879, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (20, 1, 'Sign', 'null', 1799517501926, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (22, 1, 'Late', 'null', 1799517501927, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (24, 0, 'Listen', 'null', 1799517502457, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (24, 1, 'Answer', '"one"', 1799517502505, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (24, 2, 'Listen', 'null', 1799517502516, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (24, 3, 'Answer', '"two"', 1799517502523, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (24, 4, 'Listen', 'null', 1799517502527, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (24, 5, 'Answer', '"three."', 1799517502533, 1, NULL)
--
INSERT INTO sluice.sluice_step VALUES (24, 6, 'Closing', 'null', 1799517502536, 1, NULL)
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
INSERT INTO sluice.sluice_tag VALUES ('team', '"blue"', 17)
--
INSERT INTO sluice.sluice_tag VALUES ('team', '"blue"', 19)
--
INSERT INTO sluice.sluice_tag VALUES ('team', '"blue"', 20)
--
INSERT INTO sluice.sluice_tag VALUES ('team', '"blue"', 22)
--
INSERT INTO sluice.sluice_tag VALUES ('team', '"blue"', 23)
--
SELECT pg_catalog.setval('sluice.sluice_message_n_seq', 9, true)
--
SELECT pg_catalog.setval('sluice.sluice_process_n_seq', 1, true)
--
SELECT pg_catalog.setval('sluice.sluice_run_n_seq', 24, true)
--
SELECT pg_catalog.setval('sluice.sluice_server', 4681918531065193973, true)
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