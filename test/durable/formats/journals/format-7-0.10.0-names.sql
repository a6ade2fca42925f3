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
	batch jsonb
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
        perform pg_notify(current_schema(), '');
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
        insert into sluice_receipt values (writer, given[3]::bigint, given[1]) on conflict do nothing;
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
      has_free boolean;
      works boolean := creator is not null;
      format integer;
      patience text := current_setting('lock_timeout');
    begin
      perform sluice_renumber(false);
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
        returning n, owner
      )
      select coalesce(array_agg(n), '{}'), bool_or(owner is null) into created, has_free from made;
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
      if has_free then
        perform pg_notify(current_schema(), concat(creator));
      end if;
      return query select given.i, n::float8, n = any (created), n = any (created) and owner is not null
        from jsonb_to_recordset(runs) as given (i integer, workflow text, id text)
        cross join lateral (
          select n, started_at, version, owner from sluice_run where workflow = given.workflow and id = given.id limit 1
        ) as run;
    end $_$
--
CREATE FUNCTION sluice.sluice_deliver(sender integer, to_run bigint, message_id text, kind text, name text, payload text, sent_at double precision) RETURNS bigint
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
    begin
      insert into sluice_message (run, id, kind, name, payload, at)
        values (to_run, message_id, kind, name, payload, sent_at) returning n into message;
      update sluice_run as run set wake_at = least(wake_at, sent_at)
        where n = to_run and owner is null and sluice_wakes(run.status, run.waits_for, sluice_deliver.kind, sluice_deliver.name);
      perform pg_notify(current_schema(), concat(sender, ' ', message, ' ', case when not found then (
        select coalesce(owner, 0) from sluice_run where n = to_run
      ) end));
      return message;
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
      perform pg_notify(current_schema(), '');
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
        tags, queue, priority, is_first, trace, origin, status, since, wake_at, waits_for, notes, reason, recoveries,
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
        select place, payload, at, version from sluice_step where run = run.n and seq = run.seq limit 1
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
CREATE FUNCTION sluice.sluice_send(sender integer, of_workflow text, run_id text, message_id text, kind text, name text, payload text, sent_at double precision, OUT tag text, OUT message bigint, OUT run bigint) RETURNS record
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
          select * into tag, message, run from sluice_send(sender, of_workflow, run_id, message_id, kind, name, payload, sent_at);
          return;
        end if;
      end if;
      if run is null then
        tag := 'NotFound';
      elsif exists (select from sluice_message as known where known.run = sluice_send.run and known.id = message_id) then
        tag := 'Known';
      elsif present in ('done', 'undone', 'failed', 'cancelled') then
        tag := 'Ended';
      elsif sender is null then
        if current_setting('transaction_isolation') <> 'read committed' then
          begin
            perform from sluice_step as visit where visit.run = sluice_send.run and visit.seq = (select min(seq) from sluice_step as other where other.run = sluice_send.run) for share;
            -- This frees the lock.
            raise exception using errcode = 'P0S00';
          exception when sqlstate 'P0S00' then
          end;
        end if;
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
CREATE FUNCTION sluice.sluice_send_or_start(sender integer, of_workflow text, run_id text, message_id text, kind text, name text, payload text, sent_at double precision, given text, its_address text, is_patient boolean) RETURNS jsonb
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
          select * into sent from sluice_send(sender, of_workflow, run_id, message_id, kind, name, payload, sent_at);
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
    LANGUAGE sql
    SET search_path TO 'sluice', 'pg_temp'
    AS $$
      select * from sluice_take(taker, workflows, versions, until, most, 1)
    $$
--
CREATE FUNCTION sluice.sluice_take(taker integer, workflows text[], versions integer[], until double precision, most integer, knows integer) RETURNS TABLE(run double precision, level integer, due double precision)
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
            where run.workflow = served.workflow and run.version = served.version and priority = level and wake_at <= until and needs <= knows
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
          else run.owner is null and run.status = any (expected)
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
          select run from unnest(changes) where jsonb_array_length(parts) > 0 or jsonb_array_length(settled) > 0
        ));
        update sluice_run set needs = 2 where needs < 2 and n = any (array(
          select run from unnest(changes) where parts @> '[{"kind": "over"}]'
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
    address text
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
    knows integer DEFAULT 1 NOT NULL,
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
    needs integer DEFAULT 1 NOT NULL,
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
INSERT INTO public.sluice_once VALUES ('b-Timer/4f2i9rcp beside', 'b-Timer/4f2i9rcp/1/after/0', '', 'null', NULL, '{"version of the result":1}')
--
INSERT INTO public.sluice_once VALUES ('b-Work/elo85xiy', 'b-Work/elo85xiy/1', 'Done', '0', NULL, '{"version of the result":1}')
--
INSERT INTO public.sluice_once VALUES ('b-Again/qopgt138 4', 'b-Again/qopgt138/2', 'Done', '0', NULL, '{"version of the result":1}')
--
INSERT INTO public.sluice_once VALUES ('b-Beside/p76clkit', 'b-Beside/p76clkit/1', 'Done', '0', NULL, '{"version of the result":1}')
--
INSERT INTO public.sluice_once VALUES ('b-Again/qopgt138/2 kept', 'b-Again/qopgt138/2', 'Done', '0', NULL, '{"version of the result":1}')
--
INSERT INTO public.sluice_once VALUES ('sha256:0a910b8f8cac62c5517d857cc6d3589671e9eb2e03dde02b68e54bfd5f655083', 'b-longggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggg/f8blic9h/1', 'Done', '0', NULL, '{"version of the result":1}')
--
INSERT INTO public.sluice_once VALUES ('b-Beside/p76clkit beside', 'b-Beside/p76clkit/signal/15', '', 'null', NULL, '{"tips":"1","version of the result":1}')
--
INSERT INTO public.sluice_once VALUES ('b-PutBack/wjsthkwe', 'b-PutBack/wjsthkwe/2', 'Done', '0', NULL, '{"version of the result":1}')
--
INSERT INTO sluice.sluice_cell VALUES (5, 'sum', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (6, 'sum', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (1, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (2, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (4, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (1, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (2, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (4, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (5, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (6, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (7, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (8, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (1, '', 2, '{"keys/recorded":2,"keys/use/2/input":3423654755906336}')
--
INSERT INTO sluice.sluice_cell VALUES (1, 'last join', 2, '[1,2,1,"all",1798956487540,[1,0,0,0],[["quote",0,18,3]]]')
--
INSERT INTO sluice.sluice_cell VALUES (2, '', 2, '{"keys/recorded":2,"keys/use/2/input":3423654755906336}')
--
INSERT INTO sluice.sluice_cell VALUES (2, 'last join', 2, '[2,2,1,"all",1798956487592,[1,0,0,0],[["quote",0,0,1]]]')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 2, '{"keys/recorded":2,"keys/use/2/input":3423654755906336}')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'last join', 2, '[3,2,1,"all",1798956487606,[1,0,0,0],[["quote",0,0,0]]]')
--
INSERT INTO sluice.sluice_cell VALUES (4, '', 2, '{"keys/recorded":2,"keys/use/2/input":3423654755906336}')
--
INSERT INTO sluice.sluice_cell VALUES (4, 'last join', 2, '[4,2,1,"all",1798956487613,[1,0,0,0],[["quote",0,1,0]]]')
--
INSERT INTO sluice.sluice_cell VALUES (5, '', 1, '{"keys/recorded":1,"store/first/sum":1,"store/last/sum":1}')
--
INSERT INTO sluice.sluice_cell VALUES (5, 'sum', 1, '3')
--
INSERT INTO sluice.sluice_cell VALUES (5, 'moving signals', 1, '{"seq":1,"signals":[{"n":1,"key":true,"store":true}]}')
--
INSERT INTO sluice.sluice_cell VALUES (6, '', 1, '{"keys/recorded":1,"store/first/sum":1,"store/last/sum":1}')
--
INSERT INTO sluice.sluice_cell VALUES (6, 'sum', 1, '3')
--
INSERT INTO sluice.sluice_cell VALUES (6, 'moving signals', 1, '{"seq":1,"signals":[{"n":2,"key":true,"store":true}]}')
--
INSERT INTO sluice.sluice_cell VALUES (7, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (8, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (1, '', 3, '{"keys/recorded":3,"keys/use/3/input":3287927768383329}')
--
INSERT INTO sluice.sluice_cell VALUES (1, 'last join', 3, '[1,3,1,"all",1798956487682,[1,0,0,0],[["price",0,1,0]]]')
--
INSERT INTO sluice.sluice_cell VALUES (2, '', 3, '{"keys/recorded":3,"keys/use/3/input":3287927768383329}')
--
INSERT INTO sluice.sluice_cell VALUES (2, 'last join', 3, '[2,3,1,"all",1798956487684,[1,0,0,0],[["price",0,0,0]]]')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 3, '{"keys/recorded":3,"keys/use/3/input":3287927768383329}')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'last join', 3, '[3,3,1,"all",1798956487685,[1,0,0,0],[["price",0,0,0]]]')
--
INSERT INTO sluice.sluice_cell VALUES (4, '', 3, '{"keys/recorded":3,"keys/use/3/input":3287927768383329}')
--
INSERT INTO sluice.sluice_cell VALUES (4, 'last join', 3, '[4,3,1,"all",1798956487703,[1,0,0,0],[["price",0,0,0]]]')
--
INSERT INTO sluice.sluice_cell VALUES (5, '', 2, '{"keys/recorded":2,"store/first/sum":1,"store/last/sum":1}')
--
INSERT INTO sluice.sluice_cell VALUES (6, '', 2, '{"keys/recorded":2,"store/first/sum":1,"store/last/sum":1,"store/work/sum":2}')
--
INSERT INTO sluice.sluice_cell VALUES (6, 'sum', 2, '10')
--
INSERT INTO sluice.sluice_cell VALUES (1, '', 4, '{"keys/recorded":4,"keys/use/4/catch":1}')
--
INSERT INTO sluice.sluice_cell VALUES (1, 'left visit', 4, '[1,4,"aside"]')
--
INSERT INTO sluice.sluice_cell VALUES (2, '', 4, '{"keys/recorded":4,"keys/use/4/catch":1}')
--
INSERT INTO sluice.sluice_cell VALUES (2, 'left visit', 4, '[2,4,"aside"]')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 4, '{"keys/recorded":4,"keys/use/4/catch":1}')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'left visit', 4, '[3,4,"aside"]')
--
INSERT INTO sluice.sluice_cell VALUES (4, '', 4, '{"keys/recorded":4,"keys/use/4/catch":1}')
--
INSERT INTO sluice.sluice_cell VALUES (4, 'left visit', 4, '[4,4,"aside"]')
--
INSERT INTO sluice.sluice_cell VALUES (1, '', 5, '{"keys/recorded":5,"keys/use/5/catch":1}')
--
INSERT INTO sluice.sluice_cell VALUES (1, 'left visit', 5, '[1,5,"aside"]')
--
INSERT INTO sluice.sluice_cell VALUES (2, '', 5, '{"keys/recorded":5,"keys/use/5/catch":1}')
--
INSERT INTO sluice.sluice_cell VALUES (2, 'left visit', 5, '[2,5,"aside"]')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 5, '{"keys/recorded":5,"keys/use/5/catch":1}')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'left visit', 5, '[3,5,"aside"]')
--
INSERT INTO sluice.sluice_cell VALUES (4, '', 5, '{"keys/recorded":5,"keys/use/5/catch":1}')
--
INSERT INTO sluice.sluice_cell VALUES (4, 'left visit', 5, '[4,5,"aside"]')
--
INSERT INTO sluice.sluice_cell VALUES (1, '', 6, '{"keys/recorded":6,"keys/use/6/attempt.same":2875573762369670,"keys/use/6/call.same":1637343003630089,"keys/use/6/callee [\"input\",\"r-failed/d69pnypz/6/1.same\",1637343003630089]":1,"keys/use/6/callee [\"visit\",\"r-failed/d69pnypz/6/1.same\",\"Order/gpa054tg0w/0\"]":0,"keys/use/6/attempt.other":2875573762369670,"keys/use/6/call.other":2494725078984787,"keys/use/6/callee [\"input\",\"r-failed/d69pnypz/6/1.other\",2494725078984787]":1,"keys/use/6/callee [\"visit\",\"r-failed/d69pnypz/6/1.other\",\"Order/new1m0ndaq/0\"]":0}')
--
INSERT INTO sluice.sluice_cell VALUES (1, 'last join', 6, '[1,6,1,"all",1798956487934,[2,0,0,0],[["same",0,0,49],["other",0,49,12]]]')
--
INSERT INTO sluice.sluice_cell VALUES (2, '', 6, '{"keys/recorded":6,"keys/use/6/attempt.same":2875573762369670,"keys/use/6/call.same":1637343003630089,"keys/use/6/callee [\"input\",\"r-early/59c93sr1/6/1.same\",1637343003630089]":1,"keys/use/6/callee [\"visit\",\"r-early/59c93sr1/6/1.same\",\"Order/gpa054tg0w/0\"]":0,"keys/use/6/attempt.other":2875573762369670,"keys/use/6/call.other":2494725078984787,"keys/use/6/callee [\"input\",\"r-early/59c93sr1/6/1.other\",2494725078984787]":1,"keys/use/6/callee [\"visit\",\"r-early/59c93sr1/6/1.other\",\"Order/new1m0ndaq/0\"]":0}')
--
INSERT INTO sluice.sluice_cell VALUES (2, 'last join', 6, '[2,6,1,"all",1798956487995,[2,0,0,0],[["same",0,0,1],["other",0,1,1]]]')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 6, '{"keys/recorded":6,"keys/use/6/attempt.same":2875573762369670,"keys/use/6/call.same":1637343003630089,"keys/use/6/callee [\"input\",\"r-late/xss9xh3h/6/1.same\",1637343003630089]":1,"keys/use/6/callee [\"visit\",\"r-late/xss9xh3h/6/1.same\",\"Order/gpa054tg0w/0\"]":0,"keys/use/6/attempt.other":2875573762369670,"keys/use/6/call.other":2494725078984787,"keys/use/6/callee [\"input\",\"r-late/xss9xh3h/6/1.other\",2494725078984787]":1,"keys/use/6/callee [\"visit\",\"r-late/xss9xh3h/6/1.other\",\"Order/new1m0ndaq/0\"]":0}')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'last join', 6, '[3,6,1,"all",1798956487997,[2,0,0,0],[["same",0,0,10],["other",0,10,1]]]')
--
INSERT INTO sluice.sluice_cell VALUES (4, '', 6, '{"keys/recorded":6,"keys/use/6/attempt.same":2875573762369670,"keys/use/6/call.same":1637343003630089,"keys/use/6/callee [\"input\",\"r-rewound/5oh2frey/6/1.same\",1637343003630089]":1,"keys/use/6/callee [\"visit\",\"r-rewound/5oh2frey/6/1.same\",\"Order/gpa054tg0w/0\"]":0,"keys/use/6/attempt.other":2875573762369670,"keys/use/6/call.other":2494725078984787,"keys/use/6/callee [\"input\",\"r-rewound/5oh2frey/6/1.other\",2494725078984787]":1,"keys/use/6/callee [\"visit\",\"r-rewound/5oh2frey/6/1.other\",\"Order/new1m0ndaq/0\"]":0}')
--
INSERT INTO sluice.sluice_cell VALUES (4, 'last join', 6, '[4,6,1,"all",1798956488014,[2,0,0,0],[["same",0,0,2],["other",0,2,6]]]')
--
INSERT INTO sluice.sluice_cell VALUES (4, '', 13, '{"keys/recorded":13,"keys/11/0":2,"keys/closed":1}')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 7, '{"keys/recorded":7,"keys/unclaimed":7}')
--
INSERT INTO sluice.sluice_cell VALUES (8, 'last join', 2, '[8,2,1,"all",1798956487871,[1,0,0,0],[[0,0,0,56]]]')
--
INSERT INTO sluice.sluice_cell VALUES (1, '', 8, '{"keys/recorded":8,"keys/unclaimed":7}')
--
INSERT INTO sluice.sluice_cell VALUES (15, 'signals set aside', 0, '"0faf7336-0e9e-4f51-8e4a-c980b8a547fc"')
--
INSERT INTO sluice.sluice_cell VALUES (1, '', 7, '{"keys/recorded":7,"keys/unclaimed":7}')
--
INSERT INTO sluice.sluice_cell VALUES (4, '', 7, '{"keys/recorded":7,"keys/unclaimed":7}')
--
INSERT INTO sluice.sluice_cell VALUES (2, '', 7, '{"keys/recorded":7,"keys/unclaimed":7}')
--
INSERT INTO sluice.sluice_cell VALUES (2, '', 10, '{"keys/recorded":10,"keys/11/0":1}')
--
INSERT INTO sluice.sluice_cell VALUES (2, 'left visit', 10, '[2,10,"moved"]')
--
INSERT INTO sluice.sluice_cell VALUES (2, 'once results', 10, '{"seq":8,"results":{"r-early/59c93sr1/8":{"stored":{"target":"Close","payload":"null","later":null,"cells":"{}","version":1},"before":{},"isWork":true}},"replaceable":{"work":"r-early/59c93sr1/8"}}')
--
INSERT INTO sluice.sluice_cell VALUES (2, 'earlier visits', 10, '{"origin":"r-early/59c93sr1","visits":[{"place":"Hold","payload":"null","version":1,"work":{"id":"r-early","origin":"r-early/59c93sr1","seq":0,"undone":[""],"once":{}}},{"place":"Open","payload":"null","version":1,"work":{"id":"r-early","origin":"r-early/59c93sr1","seq":1,"once":{}}},{"place":"Quote","payload":"null","version":1,"work":{"id":"r-early","origin":"r-early/59c93sr1","seq":2,"once":{},"uses":{"input":3423654755906336}}},{"place":"Price","payload":"null","version":1,"work":{"id":"r-early","origin":"r-early/59c93sr1","seq":3,"once":{},"uses":{"input":3287927768383329}}},{"place":"Excuse","payload":"null","version":1,"work":{"id":"r-early","origin":"r-early/59c93sr1","seq":4,"once":{},"uses":{"catch":1}}},{"place":"Check","payload":"null","version":1,"work":{"id":"r-early","origin":"r-early/59c93sr1","seq":5,"once":{},"uses":{"catch":1}}},{"place":"Parts","payload":"null","version":1,"work":{"id":"r-early","origin":"r-early/59c93sr1","seq":6,"once":{},"uses":{"attempt.same":2875573762369670,"call.same":1637343003630089,"callee [\"input\",\"r-early/59c93sr1/6/1.same\",1637343003630089]":1,"callee [\"visit\",\"r-early/59c93sr1/6/1.same\",\"Order/gpa054tg0w/0\"]":0,"attempt.other":2875573762369670,"call.other":2494725078984787,"callee [\"input\",\"r-early/59c93sr1/6/1.other\",2494725078984787]":1,"callee [\"visit\",\"r-early/59c93sr1/6/1.other\",\"Order/new1m0ndaq/0\"]":0}}},{"place":"Object","payload":"null","version":1,"work":{"id":"r-early","origin":"r-early/59c93sr1","seq":7,"once":{}}},{"place":"Book","payload":"null","version":1,"work":{"id":"r-early","origin":"r-early/59c93sr1","seq":8,"once":{"results":{"r-early/59c93sr1/8":{"stored":{"target":"Close","payload":"null","later":null,"cells":"{}","version":1},"before":{},"isWork":true}}}}},{"place":"Close","payload":"null","version":1,"work":{"id":"r-early","origin":"r-early/59c93sr1","seq":9,"once":{}}},{"place":"Ship","payload":"null","version":1,"work":{"id":"r-early","origin":"r-early/59c93sr1","seq":10,"once":{},"lives":{},"compensated":[],"isComplete":false}}]}')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 10, '{"keys/recorded":10,"keys/11/0":1}')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'left visit', 10, '[3,10,"moved"]')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'once results', 10, '{"seq":8,"results":{"r-late/xss9xh3h/8":{"stored":{"target":"Close","payload":"null","later":null,"cells":"{}","version":1},"before":{},"isWork":true}},"replaceable":{"work":"r-late/xss9xh3h/8"}}')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'earlier visits', 10, '{"origin":"r-late/xss9xh3h","visits":[{"place":"Hold","payload":"null","version":1,"work":{"id":"r-late","origin":"r-late/xss9xh3h","seq":0,"undone":[""],"once":{}}},{"place":"Open","payload":"null","version":1,"work":{"id":"r-late","origin":"r-late/xss9xh3h","seq":1,"once":{}}},{"place":"Quote","payload":"null","version":1,"work":{"id":"r-late","origin":"r-late/xss9xh3h","seq":2,"once":{},"uses":{"input":3423654755906336}}},{"place":"Price","payload":"null","version":1,"work":{"id":"r-late","origin":"r-late/xss9xh3h","seq":3,"once":{},"uses":{"input":3287927768383329}}},{"place":"Excuse","payload":"null","version":1,"work":{"id":"r-late","origin":"r-late/xss9xh3h","seq":4,"once":{},"uses":{"catch":1}}},{"place":"Check","payload":"null","version":1,"work":{"id":"r-late","origin":"r-late/xss9xh3h","seq":5,"once":{},"uses":{"catch":1}}},{"place":"Parts","payload":"null","version":1,"work":{"id":"r-late","origin":"r-late/xss9xh3h","seq":6,"once":{},"uses":{"attempt.same":2875573762369670,"call.same":1637343003630089,"callee [\"input\",\"r-late/xss9xh3h/6/1.same\",1637343003630089]":1,"callee [\"visit\",\"r-late/xss9xh3h/6/1.same\",\"Order/gpa054tg0w/0\"]":0,"attempt.other":2875573762369670,"call.other":2494725078984787,"callee [\"input\",\"r-late/xss9xh3h/6/1.other\",2494725078984787]":1,"callee [\"visit\",\"r-late/xss9xh3h/6/1.other\",\"Order/new1m0ndaq/0\"]":0}}},{"place":"Object","payload":"null","version":1,"work":{"id":"r-late","origin":"r-late/xss9xh3h","seq":7,"once":{}}},{"place":"Book","payload":"null","version":1,"work":{"id":"r-late","origin":"r-late/xss9xh3h","seq":8,"once":{"results":{"r-late/xss9xh3h/8":{"stored":{"target":"Close","payload":"null","later":null,"cells":"{}","version":1},"before":{},"isWork":true}}}}},{"place":"Close","payload":"null","version":1,"work":{"id":"r-late","origin":"r-late/xss9xh3h","seq":9,"once":{}}},{"place":"Ship","payload":"null","version":1,"work":{"id":"r-late","origin":"r-late/xss9xh3h","seq":10,"once":{},"lives":{},"compensated":[],"isComplete":false}}]}')
--
INSERT INTO sluice.sluice_cell VALUES (4, '', 10, '{"keys/recorded":10,"keys/11/0":1}')
--
INSERT INTO sluice.sluice_cell VALUES (4, 'left visit', 10, '[4,10,"moved"]')
--
INSERT INTO sluice.sluice_cell VALUES (4, 'once results', 10, '{"seq":8,"results":{"r-rewound/5oh2frey/8":{"stored":{"target":"Close","payload":"null","later":null,"cells":"{}","version":1},"before":{},"isWork":true}},"replaceable":{"work":"r-rewound/5oh2frey/8"}}')
--
INSERT INTO sluice.sluice_cell VALUES (4, 'earlier visits', 10, '{"origin":"r-rewound/5oh2frey","visits":[{"place":"Hold","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/5oh2frey","seq":0,"undone":[""],"once":{}}},{"place":"Open","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/5oh2frey","seq":1,"once":{}}},{"place":"Quote","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/5oh2frey","seq":2,"once":{},"uses":{"input":3423654755906336}}},{"place":"Price","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/5oh2frey","seq":3,"once":{},"uses":{"input":3287927768383329}}},{"place":"Excuse","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/5oh2frey","seq":4,"once":{},"uses":{"catch":1}}},{"place":"Check","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/5oh2frey","seq":5,"once":{},"uses":{"catch":1}}},{"place":"Parts","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/5oh2frey","seq":6,"once":{},"uses":{"attempt.same":2875573762369670,"call.same":1637343003630089,"callee [\"input\",\"r-rewound/5oh2frey/6/1.same\",1637343003630089]":1,"callee [\"visit\",\"r-rewound/5oh2frey/6/1.same\",\"Order/gpa054tg0w/0\"]":0,"attempt.other":2875573762369670,"call.other":2494725078984787,"callee [\"input\",\"r-rewound/5oh2frey/6/1.other\",2494725078984787]":1,"callee [\"visit\",\"r-rewound/5oh2frey/6/1.other\",\"Order/new1m0ndaq/0\"]":0}}},{"place":"Object","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/5oh2frey","seq":7,"once":{}}},{"place":"Book","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/5oh2frey","seq":8,"once":{"results":{"r-rewound/5oh2frey/8":{"stored":{"target":"Close","payload":"null","later":null,"cells":"{}","version":1},"before":{},"isWork":true}}}}},{"place":"Close","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/5oh2frey","seq":9,"once":{}}},{"place":"Ship","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/5oh2frey","seq":10,"once":{},"lives":{},"compensated":[],"isComplete":false}}]}')
--
INSERT INTO sluice.sluice_cell VALUES (7, '', 2, '{"keys/recorded":2,"keys/3/0":1}')
--
INSERT INTO sluice.sluice_cell VALUES (7, 'left visit', 2, '[7,2,"moved"]')
--
INSERT INTO sluice.sluice_cell VALUES (7, 'earlier visits', 2, '{"origin":"c-Whole/2pmboo7t","visits":[{"place":"Hold","payload":"\"Whole\"","version":1,"work":{"id":"c-Whole","origin":"c-Whole/2pmboo7t","seq":0,"undone":[""],"once":{}}},{"place":"Open","payload":"\"Whole\"","version":1,"work":{"id":"c-Whole","origin":"c-Whole/2pmboo7t","seq":1,"once":{}}},{"place":"Whole","payload":"null","version":1,"work":{"id":"c-Whole","origin":"c-Whole/2pmboo7t","seq":2,"once":{},"lives":{"":[1]},"compensated":["","times"],"isComplete":false}}]}')
--
INSERT INTO sluice.sluice_cell VALUES (8, '', 2, '{"keys/recorded":2,"keys/3/0":1}')
--
INSERT INTO sluice.sluice_cell VALUES (8, 'left visit', 2, '[8,2,"moved"]')
--
INSERT INTO sluice.sluice_cell VALUES (8, 'earlier visits', 2, '{"origin":"c-Items/4ftku80h","visits":[{"place":"Hold","payload":"\"Items\"","version":1,"work":{"id":"c-Items","origin":"c-Items/4ftku80h","seq":0,"undone":[""],"once":{}}},{"place":"Open","payload":"\"Items\"","version":1,"work":{"id":"c-Items","origin":"c-Items/4ftku80h","seq":1,"once":{}}},{"place":"Items","payload":"null","version":1,"work":{"id":"c-Items","origin":"c-Items/4ftku80h","seq":2,"once":{},"uses":{"value.box":282975154519217,"input":419878516352008},"lives":{".box":[1]},"compensated":["branches"],"isComplete":false}}]}')
--
INSERT INTO sluice.sluice_cell VALUES (2, '', 11, '{"keys/recorded":11,"keys/11/0":2}')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 11, '{"keys/recorded":11,"keys/11/0":2}')
--
INSERT INTO sluice.sluice_cell VALUES (4, '', 11, '{"keys/recorded":11,"keys/11/0":2}')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 12, '{"keys/recorded":12,"keys/11/0":3}')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 13, '{"keys/recorded":13,"keys/11/0":4,"keys/use/13/input":3423654755906336}')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'last join', 13, '[3,13,1,"all",1798956489693,[1,0,0,0],[["quote",0,12,1]]]')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 14, '{"keys/recorded":14,"keys/11/0":5,"keys/use/13/input":3423654755906336,"keys/use/14/input":3287927768383329}')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'last join', 14, '[3,14,1,"all",1798956489714,[1,0,0,0],[["price",0,0,0]]]')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 15, '{"keys/recorded":15,"keys/11/0":6,"keys/use/13/input":3423654755906336,"keys/use/14/input":3287927768383329,"keys/use/15/catch":1,"keys/use/15/caught":1}')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'left visit', 15, '[3,15,"aside"]')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 16, '{"keys/recorded":16,"keys/11/0":7,"keys/use/13/input":3423654755906336,"keys/use/14/input":3287927768383329,"keys/use/15/caught":1,"keys/use/16/catch":1,"keys/use/16/caught":1}')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'left visit', 16, '[3,16,"aside"]')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 17, '{"keys/recorded":17,"keys/11/0":8,"keys/use/13/input":3423654755906336,"keys/use/14/input":3287927768383329,"keys/use/15/caught":1,"keys/use/16/caught":1,"keys/use/17/attempt.same":2875573762369670,"keys/use/17/call.same":1637343003630089,"keys/use/17/attempt.other":2875573762369670,"keys/use/17/call.other":2494725078984787}')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'last join', 17, '[3,17,1,"all",1798956489744,[2,0,0,0],[["same",0,1,2],["other",0,3,1]]]')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 18, '{"keys/recorded":18,"keys/11/0":9,"keys/use/13/input":3423654755906336,"keys/use/14/input":3287927768383329,"keys/use/15/caught":1,"keys/use/16/caught":1,"keys/unclaimed":18}')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 19, '{"keys/recorded":19,"keys/11/0":10,"keys/use/13/input":3423654755906336,"keys/use/14/input":3287927768383329,"keys/use/15/caught":1,"keys/use/16/caught":1,"keys/unclaimed":18}')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'once results', 19, '{"seq":19,"results":{"r-late/xss9xh3h/8":{"stored":{"target":"Close","payload":"null","later":null,"cells":"{}","version":1},"before":{},"isWork":true}},"replaceable":{"work":"r-late/xss9xh3h/8"}}')
--
INSERT INTO sluice.sluice_cell VALUES (10, '', 1, '{"keys/recorded":0,"signal/7":2}')
--
INSERT INTO sluice.sluice_cell VALUES (15, 'balance', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (27, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (28, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (29, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (1, 'once results', 8, '{"seq":8,"results":{"r-failed/d69pnypz/8":{"stored":{"target":"Close","payload":"null","later":null,"cells":"{}","version":1},"before":{},"isWork":true}},"replaceable":{"work":"r-failed/d69pnypz/8"}}')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 8, '{"keys/recorded":8,"keys/unclaimed":7}')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'once results', 8, '{"seq":8,"results":{"r-late/xss9xh3h/8":{"stored":{"target":"Close","payload":"null","later":null,"cells":"{}","version":1},"before":{},"isWork":true}},"replaceable":{"work":"r-late/xss9xh3h/8"}}')
--
INSERT INTO sluice.sluice_cell VALUES (4, '', 8, '{"keys/recorded":8,"keys/unclaimed":7}')
--
INSERT INTO sluice.sluice_cell VALUES (4, 'once results', 8, '{"seq":8,"results":{"r-rewound/5oh2frey/8":{"stored":{"target":"Close","payload":"null","later":null,"cells":"{}","version":1},"before":{},"isWork":true}},"replaceable":{"work":"r-rewound/5oh2frey/8"}}')
--
INSERT INTO sluice.sluice_cell VALUES (1, '', 9, '{"keys/recorded":9,"keys/unclaimed":7}')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 9, '{"keys/recorded":9,"keys/unclaimed":7}')
--
INSERT INTO sluice.sluice_cell VALUES (4, '', 9, '{"keys/recorded":9,"keys/unclaimed":7}')
--
INSERT INTO sluice.sluice_cell VALUES (2, '', 8, '{"keys/recorded":8,"keys/unclaimed":7}')
--
INSERT INTO sluice.sluice_cell VALUES (2, 'once results', 8, '{"seq":8,"results":{"r-early/59c93sr1/8":{"stored":{"target":"Close","payload":"null","later":null,"cells":"{}","version":1},"before":{},"isWork":true}},"replaceable":{"work":"r-early/59c93sr1/8"}}')
--
INSERT INTO sluice.sluice_cell VALUES (2, '', 9, '{"keys/recorded":9,"keys/unclaimed":7}')
--
INSERT INTO sluice.sluice_cell VALUES (7, '', 3, '{"keys/recorded":3,"keys/3/0":2}')
--
INSERT INTO sluice.sluice_cell VALUES (8, '', 3, '{"keys/recorded":3,"keys/3/0":2}')
--
INSERT INTO sluice.sluice_cell VALUES (4, '', 12, '{"keys/recorded":12,"keys/11/0":2,"keys/closed":1}')
--
INSERT INTO sluice.sluice_cell VALUES (4, 'left visit', 12, '[4,12,"moved",11]')
--
INSERT INTO sluice.sluice_cell VALUES (4, 'once results', 12, '{"seq":8,"results":{"r-rewound/5oh2frey/8":{"stored":{"target":"Close","payload":"null","later":null,"cells":"{}","version":1},"before":{},"isWork":true}},"replaceable":{"work":"r-rewound/5oh2frey/8"}}')
--
INSERT INTO sluice.sluice_cell VALUES (4, 'earlier visits', 12, '{"origin":"r-rewound/5oh2frey","visits":[{"place":"Hold","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/5oh2frey","seq":0,"undone":[""],"once":{}}},{"place":"Open","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/5oh2frey","seq":1,"once":{}}},{"place":"Quote","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/5oh2frey","seq":2,"once":{},"uses":{"input":3423654755906336}}},{"place":"Price","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/5oh2frey","seq":3,"once":{},"uses":{"input":3287927768383329}}},{"place":"Excuse","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/5oh2frey","seq":4,"once":{},"uses":{"catch":1}}},{"place":"Check","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/5oh2frey","seq":5,"once":{},"uses":{"catch":1}}},{"place":"Parts","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/5oh2frey","seq":6,"once":{},"uses":{"attempt.same":2875573762369670,"call.same":1637343003630089,"callee [\"input\",\"r-rewound/5oh2frey/6/1.same\",1637343003630089]":1,"callee [\"visit\",\"r-rewound/5oh2frey/6/1.same\",\"Order/gpa054tg0w/0\"]":0,"attempt.other":2875573762369670,"call.other":2494725078984787,"callee [\"input\",\"r-rewound/5oh2frey/6/1.other\",2494725078984787]":1,"callee [\"visit\",\"r-rewound/5oh2frey/6/1.other\",\"Order/new1m0ndaq/0\"]":0}}},{"place":"Object","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/5oh2frey","seq":7,"once":{}}},{"place":"Book","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/5oh2frey","seq":8,"once":{"results":{"r-rewound/5oh2frey/8":{"stored":{"target":"Close","payload":"null","later":null,"cells":"{}","version":1},"before":{},"isWork":true}}}}},{"place":"Close","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/5oh2frey","seq":9,"once":{}}},{"place":"Ship","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/5oh2frey","seq":10,"once":{},"lives":{},"compensated":[],"isComplete":false}}]}')
--
INSERT INTO sluice.sluice_cell VALUES (9, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (10, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (11, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (12, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (13, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (11, '', 1, '{"keys/recorded":1,"First/after/1814400000":1800770890562,"First":1800857290580}')
--
INSERT INTO sluice.sluice_cell VALUES (11, 'moving signals', 1, '{"seq":1,"signals":[{"n":6}]}')
--
INSERT INTO sluice.sluice_cell VALUES (12, '', 1, '{"keys/recorded":0,"keys/times":1}')
--
INSERT INTO sluice.sluice_cell VALUES (11, '', 2, '{"keys/recorded":2,"First/after/1814400000":1800770890562,"First":1800857290580}')
--
INSERT INTO sluice.sluice_cell VALUES (13, 'action 1798956490719 cancel', 1, '"Ada"')
--
INSERT INTO sluice.sluice_cell VALUES (14, 'balance', -1, '"1"')
--
INSERT INTO sluice.sluice_cell VALUES (17, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (18, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (19, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (20, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (21, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (22, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (23, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (24, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (25, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (26, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (24, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (26, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (19, 'last join', 1, '[19,1,1,"allSettled",1798956492212,[0,0,0,1],[["late",3,59,null]]]')
--
INSERT INTO sluice.sluice_cell VALUES (29, 'last join', 1, '[29,1,1,"all",1798956492715,[0,0,0,1],[["transfer",3,0,null]]]')
--
INSERT INTO sluice.sluice_cell VALUES (36, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (37, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (37, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (41, 'tips', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (42, 'tips', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (43, 'tips', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (44, 'tips', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (37, '', 2, '{"keys/recorded":2,"keys/3/0":1}')
--
INSERT INTO sluice.sluice_cell VALUES (37, 'tips', 2, '0')
--
INSERT INTO sluice.sluice_cell VALUES (37, 'left visit', 2, '[37,2,"moved"]')
--
INSERT INTO sluice.sluice_cell VALUES (37, 'earlier visits', 2, '{"origin":"b-Again/qopgt138","visits":[{"place":"Hold","payload":"null","version":1,"work":{"id":"b-Again","origin":"b-Again/qopgt138","seq":1,"undone":[""],"once":{}}},{"place":"Again","payload":"null","version":1,"work":{"id":"b-Again","origin":"b-Again/qopgt138","seq":2,"once":{},"lives":{},"compensated":[],"isComplete":false}}]}')
--
INSERT INTO sluice.sluice_cell VALUES (40, 'final call p-Settled/udc57wno/1/1', 1, '40')
--
INSERT INTO sluice.sluice_cell VALUES (38, '', 1, '{"keys/recorded":0,"keys/use/1/attempt":2875573762369670,"keys/use/1/call":2086056461044561,"keys/use/1/callee [\"input\",\"p-Steps/29kywhrp/1/1\",2086056461044561]":1,"keys/use/1/callee [\"visit\",\"p-Steps/29kywhrp/1/1\",\"Deposit/yn91n1sspj/0\"]":1,"keys/use/1/step count":3,"keys/use/1/callee [\"visit\",\"p-Steps/29kywhrp/1/1\",\"Mail/yn91n1sspj/0\"]":2,"keys/use/1/callee [\"visit\",\"p-Steps/29kywhrp/1/1\",\"Object/yn91n1sspj/0\"]":3,"keys/use/1/callee [\"holder\",\"p-Steps/29kywhrp/1/1\",3,1]":0,"keys/use/1/callee [\"visit\",\"p-Steps/29kywhrp/1/1\",\"Pay/yn91n1sspj/0\"]":4,"keys/use/1/step over unfinished p-Steps/29kywhrp/1/1/4/1/1":1}')
--
INSERT INTO sluice.sluice_cell VALUES (14, '', 0, '{"store/first/balance":0,"store/last/balance":0}')
--
INSERT INTO sluice.sluice_cell VALUES (14, 'event Added', 0, '2')
--
INSERT INTO sluice.sluice_cell VALUES (14, 'migrated store', 0, '{"version":2,"seq":0,"keys":["balance"],"cells":{"balance":"3"}}')
--
INSERT INTO sluice.sluice_cell VALUES (24, '', 2, '{"keys/recorded":2}')
--
INSERT INTO sluice.sluice_cell VALUES (26, '', 2, '{"keys/recorded":2}')
--
INSERT INTO sluice.sluice_cell VALUES (24, '', 3, '{"keys/recorded":2,"keys/unused":3}')
--
INSERT INTO sluice.sluice_cell VALUES (26, '', 3, '{"keys/recorded":2,"keys/unused":3}')
--
INSERT INTO sluice.sluice_cell VALUES (17, 'last join', 1, '[17,1,1,"allSettled",1798956492167,[0,1,0,2],[["again",3,0,null],["expired",3,25,null],["failed",1,43,1,1,"refused"]]]')
--
INSERT INTO sluice.sluice_cell VALUES (18, 'last join', 1, '[18,1,1,"any",1798956492211,[1,0,1,0],[["slow",2,0,98],["fast",0,1,97]]]')
--
INSERT INTO sluice.sluice_cell VALUES (22, 'last join', 1, '[22,1,1,"all",1798956492235,[0,0,0,1],[["hedged",3,0,null]]]')
--
INSERT INTO sluice.sluice_cell VALUES (31, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (32, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (33, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (33, 'final visit', 0, '[33,1]')
--
INSERT INTO sluice.sluice_cell VALUES (30, 'final call p-Final/vfj6ay2p/1/1', 1, '30')
--
INSERT INTO sluice.sluice_cell VALUES (36, 'tips', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (37, 'tips', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (36, '', 1, '{"keys/recorded":0,"keys/times":1}')
--
INSERT INTO sluice.sluice_cell VALUES (36, 'once results', 1, '{"seq":1,"results":{"b-Timer/4f2i9rcp/1/after/0":{"stored":{"target":"","payload":"null","later":null,"cells":"{}","version":1},"before":{},"isWork":false}},"replaceable":{"beside":"b-Timer/4f2i9rcp/1/after/0"}}')
--
INSERT INTO sluice.sluice_cell VALUES (45, '', 1, '{"keys/use/1/count":2,"keys/use/1/item.1xdw43w0218tjl":732551191223974,"keys/use/1/item.1ei451n1xwrzxe":41062907339873}')
--
INSERT INTO sluice.sluice_cell VALUES (46, '', 1, '{"keys/use/1/count":2,"keys/use/1/item.1xdw43w0218tjl":732551191223974,"keys/use/1/item.1ei451n1xwrzxe":41062907339873}')
--
INSERT INTO sluice.sluice_cell VALUES (47, '', 1, '{"keys/use/1/count":2,"keys/use/1/item.1xdw43w0218tjl":732551191223974,"keys/use/1/item.1ei451n1xwrzxe":41062907339873}')
--
INSERT INTO sluice.sluice_cell VALUES (48, '', 1, '{"keys/use/1/count":2,"keys/use/1/item.1xdw43w0218tjl":732551191223974,"keys/use/1/item.1ei451n1xwrzxe":41062907339873}')
--
INSERT INTO sluice.sluice_cell VALUES (49, '', 1, '{"keys/use/1/count":2,"keys/use/1/item.1xdw43w0218tjl":732551191223974,"keys/use/1/item.1ei451n1xwrzxe":41062907339873}')
--
INSERT INTO sluice.sluice_cell VALUES (50, '', 1, '{"keys/use/1/count":2,"keys/use/1/item.1xdw43w0218tjl":732551191223974,"keys/use/1/item.1ei451n1xwrzxe":41062907339873}')
--
INSERT INTO sluice.sluice_cell VALUES (51, '', 1, '{"keys/use/1/count":2,"keys/use/1/item.{\"sku\":\"a\",\"n\":1}":2757714381540485,"keys/use/1/item.{\"sku\":\"b\",\"n\":1}":715622324472272}')
--
INSERT INTO sluice.sluice_cell VALUES (52, '', 1, '{"keys/use/1/count":2,"keys/use/1/item.{\"sku\":\"a\",\"n\":1}":2757714381540485,"keys/use/1/item.{\"sku\":\"b\",\"n\":1}":715622324472272}')
--
INSERT INTO sluice.sluice_cell VALUES (53, '', 1, '{"keys/use/1/count":2,"keys/use/1/item.{\"sku\":\"a\",\"n\":1}":2757714381540485,"keys/use/1/item.{\"sku\":\"b\",\"n\":1}":715622324472272}')
--
INSERT INTO sluice.sluice_cell VALUES (54, '', 1, '{"keys/use/1/count":2,"keys/use/1/item.{\"sku\":\"a\",\"n\":1}":2757714381540485,"keys/use/1/item.{\"sku\":\"b\",\"n\":1}":715622324472272}')
--
INSERT INTO sluice.sluice_cell VALUES (55, '', 1, '{"keys/use/1/count":2,"keys/use/1/item.{\"sku\":\"a\",\"n\":1}":2757714381540485,"keys/use/1/item.{\"sku\":\"b\",\"n\":1}":715622324472272}')
--
INSERT INTO sluice.sluice_cell VALUES (56, '', 1, '{"keys/use/1/count":2,"keys/use/1/item.{\"sku\":\"a\",\"n\":1}":2757714381540485,"keys/use/1/item.{\"sku\":\"b\",\"n\":1}":715622324472272}')
--
INSERT INTO sluice.sluice_cell VALUES (30, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (27, '', 1, '{"keys/recorded":0,"keys/use/1/attempt":2875573762369670,"keys/use/1/call":2845246434559992,"keys/use/1/callee [\"input\",\"p-Repeated/oc9u0i04/1/1\",2845246434559992]":1,"keys/use/1/callee [\"visit\",\"p-Repeated/oc9u0i04/1/1\",\"Deposit/6zk0zfk2i7/0\"]":1,"keys/use/1/step count":3,"keys/use/1/callee [\"visit\",\"p-Repeated/oc9u0i04/1/1\",\"Mail/6zk0zfk2i7/0\"]":2,"keys/use/1/callee [\"visit\",\"p-Repeated/oc9u0i04/1/1\",\"Object/6zk0zfk2i7/0\"]":3,"keys/use/1/callee [\"holder\",\"p-Repeated/oc9u0i04/1/1\",3,1]":0,"keys/use/1/callee [\"visit\",\"p-Repeated/oc9u0i04/1/1\",\"Pay/6zk0zfk2i7/0\"]":4,"keys/use/1/step over unfinished p-Repeated/oc9u0i04/1/1/4/1/1":1,"keys/use/1/callee [\"ended\",\"p-Repeated/oc9u0i04/1/1\",1,{\"state\":1,\"number\":1}]":1,"keys/use/1/callee [\"ended\",\"p-Repeated/oc9u0i04/1/1\",4,{\"state\":1,\"number\":1}]":1}')
--
INSERT INTO sluice.sluice_cell VALUES (33, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (38, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (39, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (40, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (41, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (42, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (43, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (44, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (37, '', 3, '{"keys/recorded":3,"keys/3/0":2}')
--
INSERT INTO sluice.sluice_cell VALUES (40, '', 1, '{"keys/recorded":0,"keys/use/1/attempt":2875573762369670,"keys/use/1/call":1833804031933591,"keys/use/1/callee [\"input\",\"p-Settled/udc57wno/1/1\",1833804031933591]":1,"keys/use/1/callee [\"visit\",\"p-Settled/udc57wno/1/1\",\"Settle/atv1te5c34/0\"]":1,"keys/use/1/step count":3,"keys/use/1/step final p-Settled/udc57wno/1/1/1":1,"keys/use/1/callee [\"visit\",\"p-Settled/udc57wno/1/1\",\"Mail/9fo1jy1rko/0\"]":3,"keys/use/1/callee [\"visit\",\"p-Settled/udc57wno/1/1\",\"Object/9fo1jy1rko/0\"]":4,"keys/use/1/callee [\"holder\",\"p-Settled/udc57wno/1/1\",4,1]":0,"keys/use/1/callee [\"visit\",\"p-Settled/udc57wno/1/1\",\"Pay/9fo1jy1rko/0\"]":5,"keys/use/1/step over unfinished p-Settled/udc57wno/1/1/5/1/1":1}')
--
INSERT INTO sluice.sluice_cell VALUES (39, '', 1, '{"keys/recorded":0,"keys/use/1/attempt":2875573762369670,"keys/use/1/call":2086056461044561,"keys/use/1/callee [\"input\",\"p-cancelled/uvrrqhtv/1/1\",2086056461044561]":1,"keys/use/1/callee [\"visit\",\"p-cancelled/uvrrqhtv/1/1\",\"Deposit/yn91n1sspj/0\"]":1,"keys/use/1/step count":3,"keys/use/1/callee [\"visit\",\"p-cancelled/uvrrqhtv/1/1\",\"Mail/yn91n1sspj/0\"]":2,"keys/use/1/callee [\"visit\",\"p-cancelled/uvrrqhtv/1/1\",\"Object/yn91n1sspj/0\"]":3,"keys/use/1/callee [\"holder\",\"p-cancelled/uvrrqhtv/1/1\",3,1]":0,"keys/use/1/callee [\"visit\",\"p-cancelled/uvrrqhtv/1/1\",\"Pay/yn91n1sspj/0\"]":4,"keys/use/1/step over unfinished p-cancelled/uvrrqhtv/1/1/4/1/1":1}')
--
INSERT INTO sluice.sluice_cell VALUES (44, '', 1, '{"keys/recorded":1,"keys/use/1/signal put back":16}')
--
INSERT INTO sluice.sluice_cell VALUES (44, 'left visit', 1, '[44,1,"aside"]')
--
INSERT INTO sluice.sluice_cell VALUES (44, 'once results', 1, '{"seq":1,"results":{},"replaceable":{"work":"b-PutBack/wjsthkwe/1"}}')
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (1, 5, 'sluice-made:7320e26c-5065-4a95-bff4-0e23919084c8', 'signal', 'Add', '3', 1798956486618, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (2, 6, 'sluice-made:4fdf73ee-7d03-4d24-99c8-65fcfce913bb', 'signal', 'Add', '3', 1798956486637, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (3, 9, 'sluice-made:1dd3cac7-fc25-434d-9f32-f3879df5ea09', 'signal', 'Note', '"first"', 1798956490290, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (4, 13, 'sluice-made:a6d475a9-d9e0-427d-8166-4b98e7330ddf', 'signal', 'Note', '"first"', 1798956490298, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (5, 10, 'sluice-made:446afde8-afca-489d-b5b9-9a0140ce8d08', 'signal', 'Note', '"first"', 1798956490306, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (6, 11, 'sluice-made:061f4664-5f01-4265-ba90-e692b34634ce', 'signal', 'Note', '"first"', 1798956490311, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (7, 10, 'sluice-made:0ad122ee-4fa1-4d53-bc9b-9f71c9067ba0', 'signal', 'Note', '"second"', 1798956490320, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (8, 13, 'sluice-made:a0ed13fe-2eb8-4056-ba78-42cba0e0f29d', 'cancel', '', '"Ada"', 1798956490719, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (9, 14, 'sluice-made:75c5aef6-f463-4666-8c9b-c3310eb27ba6', 'signal', 'Add', '2', 1798956491123, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (10, 15, 'sluice-made:fe4bd3aa-93cc-490d-84de-ebdd25e1fa07', 'signal', 'Close', '"now"', 1798956491146, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (11, 23, 'stop', 'signal', 'Stop', 'null', 1798956492288, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (12, 28, NULL, 'ended', 'p-Continued/nvqocwdr/1/1', 'null', 1798956492779, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (13, 29, NULL, 'ended', 'p-Branch/oc0hy4al/1/1.transfer', 'null', 1798956492786, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (14, 30, NULL, 'ended', 'p-Final/vfj6ay2p/1/1', 'null', 1798956492805, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (15, 43, 'sluice-made:9d61df55-c425-4ef0-ab48-3ec5577c2eae', 'signal', 'Tip', 'null', 1798956494098, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (16, 44, 'sluice-made:856dade7-0e83-4236-9b74-b16040f0b28c', 'signal', 'Tip', 'null', 1798956494117, false, NULL, NULL)
--
INSERT INTO sluice.sluice_migration VALUES (1, '2027-01-03 06:08:06.20237+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (2, '2027-01-03 06:08:06.20237+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (3, '2027-01-03 06:08:06.20237+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (4, '2027-01-03 06:08:06.20237+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (5, '2027-01-03 06:08:06.20237+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (6, '2027-01-03 06:08:06.20237+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (7, '2027-01-03 06:08:06.20237+00', 'sluice')
--
INSERT INTO sluice.sluice_note VALUES ('oldest format that may write', '7')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Repair', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Tally', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Parcel', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Repair', '{"Hold":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Open\"],\"unfinished\":false}]}","Open":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"retry\"}]}","Quote":"{\"kind\":\"split\",\"branches\":[\"quote\"],\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":[],\"journaled\":[],\"policies\":[]}","Price":"{\"kind\":\"split\",\"branches\":[\"price\"],\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":[],\"journaled\":[],\"policies\":[]}","Excuse":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"catch\"}]}","Check":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"catch\"}]}","Parts":"{\"kind\":\"split\",\"branches\":[\"same\",\"other\"],\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":[],\"journaled\":[],\"branchCallees\":{\"same\":\"Part\",\"other\":\"Part\"},\"policies\":[]}","Object":"{\"kind\":\"wait\",\"signals\":[\"Objection\"],\"limit\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":0},\"policies\":[]}","Book":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"catch\",\"tags\":[\"SqlError\"]}]}","Close":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"retry\"}]}","Ship":"{\"kind\":\"task\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Tally', '{"Hold":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Count\"],\"unfinished\":false}]}","Count":"{\"kind\":\"wait\",\"signals\":[\"Add\"],\"policies\":[]}","Round":"{\"kind\":\"task\",\"policies\":[]}","Ship":"{\"kind\":\"task\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Parcel', '{"Hold":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Open\"],\"unfinished\":false}]}","Open":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"retry\"}]}","Whole":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Done\"],\"unfinished\":true}]}","Items":"{\"kind\":\"forEach\",\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":true,\"journaled\":true,\"policies\":[],\"unfinishedBranches\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Repair', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Tally', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Parcel', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Repair', '{"name":"Repair","version":1,"start":"Hold","places":{"Hold":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Open"],"redacted":false},"Open":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Quote"],"redacted":false},"Quote":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Price"],"redacted":false},"Price":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Excuse"],"redacted":false},"Excuse":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Check"],"redacted":false},"Check":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Parts"],"redacted":false},"Parts":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Object"],"redacted":false},"Object":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Book"],"redacted":false},"Book":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Close"],"redacted":false},"Close":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Ship"],"redacted":false},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Objection":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true}},"schema":{"anyOf":[{"type":"string"},{"$ref":"#/$defs/CompensationFailedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Tally', '{"name":"Tally","version":1,"start":"Hold","places":{"Hold":{"schema":{"definitions":{},"schema":{"type":"boolean"}},"targets":["Count"],"redacted":false},"Count":{"schema":{"definitions":{},"schema":{"type":"boolean"}},"targets":["Round"],"redacted":false},"Round":{"schema":{"definitions":{},"schema":{"type":"boolean"}},"targets":["Ship"],"redacted":false},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":[],"redacted":false}},"signals":{"Add":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"cells":{"sum":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true}},"schema":{"anyOf":[{"type":"string"},{"$ref":"#/$defs/CompensationFailedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Parcel', '{"name":"Parcel","version":1,"start":"Hold","places":{"Hold":{"schema":{"definitions":{},"schema":{"type":"string","enum":["Whole","Items"]}},"targets":["Open"],"redacted":false},"Open":{"schema":{"definitions":{},"schema":{"type":"string","enum":["Whole","Items"]}},"targets":["Items","Whole"],"redacted":false},"Whole":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Items":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false,"kept":{"":{"schema":{"definitions":{},"schema":{"type":"null"}},"signal":null}}},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true}},"schema":{"anyOf":[{"type":"string"},{"$ref":"#/$defs/CompensationFailedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Wait', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Wait', '{"Plan":"{\"kind\":\"task\",\"policies\":[]}","Stayed":"{\"kind\":\"wait\",\"signals\":[\"Note\"],\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Done\"],\"unfinished\":true}]}","PutBack":"{\"kind\":\"wait\",\"signals\":[\"Note\"],\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Done\"],\"unfinished\":true},{\"kind\":\"retry\"}]}","First":"{\"kind\":\"wait\",\"signals\":[\"Note\"],\"policies\":[{\"kind\":\"after\",\"limit\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":1900800000},\"since\":\"first\"},{\"kind\":\"after\",\"limit\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":1814400000},\"since\":\"first\"}]}","Away":"{\"kind\":\"task\",\"policies\":[]}","Timers":"{\"kind\":\"wait\",\"signals\":[\"Note\"],\"policies\":[{\"kind\":\"after\",\"limit\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":0}},{\"kind\":\"after\",\"limit\":\"computed\"},{\"kind\":\"after\",\"limit\":\"computed\"}]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Wait', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Wait', '{"name":"Wait","version":1,"start":"Plan","places":{"Plan":{"schema":{"definitions":{},"schema":{"type":"string","enum":["Stayed","PutBack","First","Timers"]}},"targets":["First","PutBack","Stayed","Timers"],"redacted":false},"Stayed":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"PutBack":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"First":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Away","Done"],"redacted":false},"Away":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["First"],"redacted":false},"Timers":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":[],"redacted":false}},"signals":{"Note":{"schema":{"definitions":{},"schema":{"type":"string"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true}},"schema":{"anyOf":[{"type":"string"},{"$ref":"#/$defs/CompensationFailedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Account', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Account', '{"name":"Account","version":1,"start":"Open","places":{"Open":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Closed"],"redacted":false},"Closed":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":[],"redacted":false}},"signals":{"Add":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false},"Close":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false},"Gone":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{"balance":{"schema":{"definitions":{},"schema":{"type":"string"}},"redacted":false}},"tags":{},"failure":null}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Account', '{"Open":"{\"kind\":\"wait\",\"signals\":[\"Add\",\"Close\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('last signals set aside', '15 0.4113706037635063')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Transfer', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('converted states of Account', '{"1":{"states":[],"cells":["balance"]}}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Account', '{"all":[],"markedSince":-1,"unstored":[]}')
--
INSERT INTO sluice.sluice_note VALUES ('removed signals of Account', '{"signals":"Gone","first":1798956491301,"last":1798956491301}')
--
INSERT INTO sluice.sluice_note VALUES ('version 2 of Account', '{"name":"Account","version":2,"start":"Open","places":{"Open":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Closed"],"redacted":false},"Closed":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":[],"redacted":false}},"signals":{"Add":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false},"Close":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"cells":{"balance":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"events":{"Added":{"redacted":false}},"tags":{},"failure":{"definitions":{},"schema":{"type":"string"}}}')
--
INSERT INTO sluice.sluice_note VALUES ('rival handlers of Account', '{"{\"Open\":\"{\\\"kind\\\":\\\"wait\\\",\\\"signals\\\":[\\\"Add\\\",\\\"Gone\\\",\\\"Close\\\"],\\\"policies\\\":[]}\"}":1798956491280,"{\"Open\":\"{\\\"kind\\\":\\\"wait\\\",\\\"signals\\\":[\\\"Add\\\",\\\"Close\\\"],\\\"policies\\\":[]}\"}":1798956491317}')
--
INSERT INTO sluice.sluice_note VALUES ('unwoken states of Account', '{"states":[],"round":1}')
--
INSERT INTO sluice.sluice_note VALUES ('signals set aside of Account', 'true')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Transfer', '{"name":"Transfer","version":1,"start":"Send","places":{"Send":{"schema":{"definitions":{},"schema":{"type":"boolean"}},"targets":["Confirm","Sent"],"redacted":false},"Sent":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false,"final":true},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true}},"schema":{"anyOf":[{"type":"string"},{"$ref":"#/$defs/CompensationFailedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of List', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('entry rounds of scheduler Jobs', '{"origin":1798956491445,"paused":true,"tripped":false,"failures":0,"delay":0,"backoffUntil":0,"last":1798956491445,"ended":[],"of":"{\"_tag\":\"manual\"}"}')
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
INSERT INTO sluice.sluice_note VALUES ('version 1 of Round', '{"name":"Round","version":1,"start":"Turn","places":{"Turn":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":["Done","Turn"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{},"cells":{},"tags":{"team":{"schema":{"definitions":{},"schema":{"type":"string"}}}},"failure":null}')
--
INSERT INTO sluice.sluice_note VALUES ('old visits of Round', '[[16,6,1798956501805]]')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Rest', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Rest', '{"Plan":"{\"kind\":\"task\",\"policies\":[]}","Branches":"{\"kind\":\"split\",\"branches\":[\"again\",\"expired\",\"failed\"],\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"allSettled\"},\"compensated\":[],\"journaled\":[],\"branchPolicies\":{\"again\":[{\"kind\":\"retry\"},{\"kind\":\"timeout\",\"duration\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":2592000000}}],\"expired\":[{\"kind\":\"retry\"},{\"kind\":\"timeout\",\"duration\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":864000000}}]},\"policies\":[]}","Loser":"{\"kind\":\"split\",\"branches\":[\"slow\",\"fast\"],\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"any\"},\"compensated\":[\"slow\"],\"journaled\":[\"slow\",\"fast\"],\"policies\":[{\"kind\":\"catch\",\"tags\":[\"AllBranchesFailed\"]}],\"unfinishedBranches\":[\"slow\"]}","Late":"{\"kind\":\"split\",\"branches\":[\"late\"],\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"allSettled\",\"within\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":864000000}},\"compensated\":[\"late\"],\"journaled\":[\"late\"],\"branchPolicies\":{\"late\":[{\"kind\":\"retry\"}]},\"policies\":[],\"unfinishedBranches\":[\"late\"]}","State":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Done\"],\"unfinished\":true},{\"kind\":\"catch\"}]}","Guard":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Done\"],\"unfinished\":true},{\"kind\":\"guard\"}]}","BranchGuard":"{\"kind\":\"split\",\"branches\":[\"hedged\"],\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":[\"hedged\"],\"journaled\":[\"hedged\"],\"branchPolicies\":{\"hedged\":[{\"kind\":\"guard\"}]},\"policies\":[],\"unfinishedBranches\":[\"hedged\"]}","Overtaken":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Done\"],\"unfinished\":true},{\"kind\":\"on\",\"signals\":[\"Stop\"]}],\"hears\":[\"Stop\"]}","Rollback":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Second\"],\"unfinished\":false}]}","Second":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Fail\"],\"unfinished\":false}]}","Fail":"{\"kind\":\"task\",\"policies\":[]}","Layers":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"retry\"},{\"kind\":\"timeout\",\"duration\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":2592000000}},{\"kind\":\"timeout\",\"duration\":\"computed\"},{\"kind\":\"retry\"},{\"kind\":\"catch\"}]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Rest', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Rest', '{"name":"Rest","version":1,"start":"Plan","places":{"Plan":{"schema":{"definitions":{},"schema":{"type":"string","enum":["Branches","Loser","Late","State","Guard","BranchGuard","Overtaken","Rollback","Layers"]}},"targets":["BranchGuard","Branches","Guard","Late","Layers","Loser","Overtaken","Rollback","State"],"redacted":false},"Branches":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Loser":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false,"kept":{"slow":{"schema":{"definitions":{},"schema":{"type":"null"}},"signal":null},"fast":{"schema":{"definitions":{},"schema":{"type":"null"}},"signal":null}}},"Late":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false,"kept":{"late":{"schema":{"definitions":{},"schema":{"type":"null"}},"signal":null}}},"State":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Guard":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"BranchGuard":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false,"kept":{"hedged":{"schema":{"definitions":{},"schema":{"type":"null"}},"signal":null}}},"Overtaken":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Rollback":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Second"],"redacted":false},"Second":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Fail"],"redacted":false},"Fail":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Layers":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":[],"redacted":false}},"signals":{"Stop":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true}},"schema":{"anyOf":[{"type":"string"},{"$ref":"#/$defs/CompensationFailedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Parent', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Parent', '{"Plan":"{\"kind\":\"task\",\"policies\":[]}","Steps":"{\"kind\":\"call\",\"callee\":\"Errand\",\"policies\":[]}","Settled":"{\"kind\":\"call\",\"callee\":\"Errand\",\"policies\":[]}","Repeated":"{\"kind\":\"call\",\"callee\":\"Errand\",\"policies\":[{\"kind\":\"retry\"}]}","Continued":"{\"kind\":\"call\",\"callee\":\"Transfer\",\"policies\":[{\"kind\":\"retry\"}]}","Branch":"{\"kind\":\"split\",\"branches\":[\"transfer\"],\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":[],\"journaled\":[],\"branchCallees\":{\"transfer\":\"Transfer\"},\"branchPolicies\":{\"transfer\":[{\"kind\":\"retry\"}]},\"policies\":[]}","Final":"{\"kind\":\"call\",\"callee\":\"Transfer\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Parent', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Parent', '{"name":"Parent","version":1,"start":"Plan","places":{"Plan":{"schema":{"definitions":{},"schema":{"type":"string","enum":["Steps","Settled","Repeated","Continued","Branch","Final"]}},"targets":["Branch","Continued","Final","Repeated","Settled","Steps"],"redacted":false},"Steps":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Settled":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Repeated":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Continued":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Branch":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Final":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true}},"schema":{"anyOf":[{"type":"string"},{"$ref":"#/$defs/CompensationFailedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Booking', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Booking', '{"Plan":"{\"kind\":\"task\",\"policies\":[]}","Work":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"guard\"},{\"kind\":\"catch\",\"tags\":[\"SqlError\"]}]}","Beside":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"guard\"},{\"kind\":\"on\",\"signals\":[\"Tip\"]},{\"kind\":\"catch\",\"tags\":[\"SqlError\"]}],\"hears\":[\"Tip\"]}","Timer":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"retry\"},{\"kind\":\"after\",\"limit\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":0}},{\"kind\":\"catch\",\"tags\":[\"SqlError\"]}]}","Hold":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Again\"],\"unfinished\":false}]}","Again":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"guard\"},{\"kind\":\"catch\",\"tags\":[\"SqlError\"]}]}","PutBack":"{\"kind\":\"wait\",\"signals\":[\"Tip\"],\"policies\":[{\"kind\":\"catch\"}]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Booking', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Booking', '{"name":"Booking","version":1,"start":"Plan","places":{"Plan":{"schema":{"definitions":{},"schema":{"type":"string","enum":["Work","Beside","Timer","Hold","PutBack"]}},"targets":["Beside","Hold","PutBack","Timer","Work"],"redacted":false},"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Beside":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Timer":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Hold":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Again"],"redacted":false},"Again":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"PutBack":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Work"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":[],"redacted":false}},"signals":{"Tip":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{"tips":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true}},"schema":{"anyOf":[{"type":"string"},{"$ref":"#/$defs/CompensationFailedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of List', '{"Plan":"{\"kind\":\"task\",\"policies\":[]}","Effect":"{\"kind\":\"forEach\",\"concurrency\":1,\"strategy\":{\"_tag\":\"all\"},\"compensated\":false,\"journaled\":true,\"policies\":[]}","Zod":"{\"kind\":\"forEach\",\"concurrency\":1,\"strategy\":{\"_tag\":\"all\"},\"compensated\":false,\"journaled\":true,\"policies\":[]}","ShortEffect":"{\"kind\":\"forEach\",\"concurrency\":1,\"strategy\":{\"_tag\":\"all\"},\"compensated\":false,\"journaled\":true,\"policies\":[]}","ShortZod":"{\"kind\":\"forEach\",\"concurrency\":1,\"strategy\":{\"_tag\":\"all\"},\"compensated\":false,\"journaled\":true,\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Transfer', '{"Send":"{\"kind\":\"task\",\"policies\":[]}","Sent":"{\"kind\":\"task\",\"policies\":[]}","Confirm":"{\"kind\":\"task\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Transfer', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of List', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of List', '{"name":"List","version":1,"start":"Plan","places":{"Plan":{"schema":{"definitions":{},"schema":{"type":"object","properties":{"way":{"type":"string","enum":["Effect","Zod","ShortEffect","ShortZod"]},"form":{"type":"string","enum":["declared","reordered","extra"]}},"required":["form","way"],"additionalProperties":true}},"targets":["Effect","ShortEffect","ShortZod","Zod"],"redacted":false},"Effect":{"schema":{"definitions":{},"schema":{"type":"array","items":{"type":"object","properties":{"sku":{"type":"string"},"due":{"type":"string"}},"required":["due","sku"],"additionalProperties":true}}},"targets":["Done"],"redacted":false,"kept":{"":{"schema":{"definitions":{},"schema":{"type":"string"}},"signal":null}}},"Zod":{"schema":{"definitions":{},"schema":{"type":"array","items":{"type":"object","properties":{"sku":{"type":"string"},"due":{"type":"string","format":"date-time"}},"required":["due","sku"]}}},"targets":["Done"],"redacted":false,"kept":{"":{"schema":{"definitions":{},"schema":{"type":"string"}},"signal":null}}},"ShortEffect":{"schema":{"definitions":{},"schema":{"type":"array","items":{"type":"object","properties":{"sku":{"type":"string"},"n":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"required":["n","sku"],"additionalProperties":true}}},"targets":["Done"],"redacted":false,"kept":{"":{"schema":{"definitions":{},"schema":{"type":"string"}},"signal":null}}},"ShortZod":{"schema":{"definitions":{},"schema":{"type":"array","items":{"type":"object","properties":{"sku":{"type":"string"},"n":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"required":["n","sku"]}}},"targets":["Done"],"redacted":false,"kept":{"":{"schema":{"definitions":{},"schema":{"type":"string"}},"signal":null}}},"Done":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":[],"redacted":false}},"signals":{},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{"type":"string"}}}')
--
INSERT INTO sluice.sluice_part VALUES (6, 3, 0, 'Ship', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (5, 3, 0, 'Ship', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (7, 2, 2, 'Whole', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]","lives":{"":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (8, 2, 2, 'Items', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]","lives":{".box":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (1, 10, 0, 'Ship', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (4, 10, 0, 'Ship', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (3, 10, 0, 'Ship', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (2, 10, 0, 'Ship', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (7, 3, 0, 'Hold', 'target', 'Open', '"Whole"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (8, 3, 0, 'Hold', 'target', 'Open', '"Items"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (2, 11, 0, 'Hold', 'target', 'Open', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (3, 11, 0, 'Hold', 'target', 'Open', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (4, 11, 0, 'Hold', 'target', 'Open', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (4, 13, 0, 'Hold', 'target', 'Open', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (9, 1, 0, 'Stayed', 'unfinished', '', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (10, 1, 3, 'PutBack', 'over', '', '{"parts":[0],"from":1,"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]","lives":{"/signal/7":[1],"":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (13, 1, 1, 'Stayed', 'over', '', '{"parts":[0],"from":1,"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":null}]","lives":{"":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (15, 2130706432, 10, '', 'aside', 'Close', '"now"', false, '{"kind":"signal","at":1798956491146,"seq":0,"isSecret":false}')
--
INSERT INTO sluice.sluice_part VALUES (15, 2130706433, 10, '', 'aside', 'Close', 'Expected number', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (18, 1, 0, 'Loser', 'unfinished', 'slow', '"slow"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (20, 1, 0, 'State', 'unfinished', '', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (21, 1, 0, 'Guard', 'unfinished', '', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (22, 1, 0, 'BranchGuard', 'unfinished', 'hedged', '"hedged"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (23, 1, 0, 'Overtaken', 'unfinished', '', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (24, 1, 0, 'Rollback', 'target', 'Second', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (26, 1, 0, 'Rollback', 'target', 'Second', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (18, 1, 1, 'Loser', 'branch', 'fast', 'null', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (19, 1, 0, 'Late', 'unfinished', 'late', '"late"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (20, 1, 1, 'State', 'over', '', '{"parts":[0],"from":1,"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]","lives":{"":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (24, 2, 0, 'Second', 'target', 'Fail', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (26, 2, 0, 'Second', 'target', 'Fail', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (18, 1, 2, 'Loser', 'over', '', '{"parts":[0],"from":1,"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":2128}]","lives":{".slow":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (21, 1, 2, 'Guard', 'over', '', '{"parts":[0],"from":1,"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":null}]","lives":{"":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (19, 1, 1, 'Late', 'over', '', '{"parts":[0],"from":1,"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]","lives":{".late":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (23, 1, 1, 'Overtaken', 'over', '', '{"parts":[0],"from":1,"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":null}]","lives":{"":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (22, 1, 2, 'BranchGuard', 'branch', 'hedged', 'null', true, '1.2')
--
INSERT INTO sluice.sluice_part VALUES (22, 1, 3, 'BranchGuard', 'over', '', '{"parts":[0],"from":1,"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":null}]","lives":{".hedged":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (24, 3, 0, 'Fail', 'over', '', '{"parts":[],"from":1,"undone":{"1":[""],"2":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"failed\"}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (26, 3, 0, 'Fail', 'over', '', '{"parts":[],"from":1,"undone":{"1":[""],"2":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"failed\"}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (21, 1, 3, 'Guard', 'target', 'Done', '"hedge"', true, '2')
--
INSERT INTO sluice.sluice_part VALUES (27, 1, 3, 'Repeated', 'over', '', '{"parts":[],"from":1,"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]","lives":{"":[1],"/continued":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (30, 1, 2, 'Final', 'over', '', '{"parts":[],"from":1,"stoppedAt":1798956492918,"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]","lives":{"":[1],"/continued":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (29, 1, 2, 'Branch', 'over', '', '{"parts":[],"from":1,"stoppedAt":1798956492803,"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]","lives":{".transfer":[1],"/continued.transfer":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (37, 3, 0, 'Hold', 'target', 'Again', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (38, 1, 0, 'Steps', 'run', 'target p-Steps/29kywhrp/1/1/1/1/1', '"{\"path\":[\"Errand\"],\"workKey\":\"p-Steps/29kywhrp/1/1/1\",\"work\":{\"origin\":\"p-Steps/29kywhrp/1/1\",\"seq\":1,\"generation\":{\"state\":1,\"number\":1}},\"kind\":\"target\",\"state\":\"Deposit\",\"target\":\"Mail\",\"id\":\"p-Steps/Steps\",\"label\":{},\"texts\":{\"payload\":\"\\\"hang\\\"\",\"value\":\"\",\"item\":\"\",\"input\":\"\\\"hang\\\"\"},\"store\":{}}"', true, 'memory')
--
INSERT INTO sluice.sluice_part VALUES (39, 1, 0, 'Steps', 'run', 'target p-cancelled/uvrrqhtv/1/1/1/1/1', '"{\"path\":[\"Errand\"],\"workKey\":\"p-cancelled/uvrrqhtv/1/1/1\",\"work\":{\"origin\":\"p-cancelled/uvrrqhtv/1/1\",\"seq\":1,\"generation\":{\"state\":1,\"number\":1}},\"kind\":\"target\",\"state\":\"Deposit\",\"target\":\"Mail\",\"id\":\"p-cancelled/Steps\",\"label\":{},\"texts\":{\"payload\":\"\\\"hang\\\"\",\"value\":\"\",\"item\":\"\",\"input\":\"\\\"hang\\\"\"},\"store\":{}}"', true, 'memory')
--
INSERT INTO sluice.sluice_part VALUES (38, 1, 2, 'Steps', 'run', 'target p-Steps/29kywhrp/1/1/4/1/1', '"{\"path\":[\"Errand\"],\"workKey\":\"p-Steps/29kywhrp/1/1/4\",\"work\":{\"origin\":\"p-Steps/29kywhrp/1/1\",\"seq\":4,\"generation\":{\"state\":1,\"number\":1}},\"kind\":\"target\",\"state\":\"Pay\",\"target\":\"End\",\"id\":\"p-Steps/Steps\",\"label\":{},\"texts\":{\"payload\":\"\\\"hang\\\"\",\"value\":\"\",\"item\":\"\",\"input\":\"\\\"hang\\\"\"},\"store\":{}}"', true, 'memory')
--
INSERT INTO sluice.sluice_part VALUES (28, 1, 2, 'Continued', 'over', '', '{"parts":[],"from":1,"stoppedAt":1798956492858,"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]","lives":{"":[1],"/continued":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (37, 2, 0, 'Again', 'over', '', '{"parts":[],"from":1,"undone":{"1":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"open is down\"}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (45, 1, 0, 'Effect', 'item', '1xdw43w0218tjl', '{"index":0,"stored":{"data":["object",{"sku":"a","due":["Date","0"]}],"isWhole":true},"identity":"0gezwa7096wby5","value":"\"a\""}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (46, 1, 0, 'Effect', 'item', '1xdw43w0218tjl', '{"index":0,"stored":{"data":["object",{"sku":"a","due":["Date","0"]}],"isWhole":true},"identity":"0gezwa7096wby5","value":"\"a\""}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (47, 1, 0, 'Effect', 'item', '1xdw43w0218tjl', '{"index":0,"stored":{"data":["object",{"sku":"a","due":["Date","0"]}],"isWhole":true},"identity":"0gezwa7096wby5","value":"\"a\""}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (48, 1, 0, 'Zod', 'item', '1xdw43w0218tjl', '{"index":0,"stored":{"data":["object",{"sku":"a","due":["Date","0"]}],"isWhole":true},"identity":"0gezwa7096wby5","value":"\"a\""}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (49, 1, 0, 'Zod', 'item', '1xdw43w0218tjl', '{"index":0,"stored":{"data":["object",{"sku":"a","due":["Date","0"]}],"isWhole":true},"identity":"0gezwa7096wby5","value":"\"a\""}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (50, 1, 0, 'Zod', 'item', '1xdw43w0218tjl', '{"index":0,"stored":{"data":["object",{"sku":"a","due":["Date","0"]}],"isWhole":true},"identity":"0gezwa7096wby5","value":"\"a\""}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (51, 1, 0, 'ShortEffect', 'item', '{"sku":"a","n":1}', '{"index":0,"item":{"sku":"a","n":1},"identity":"0jv5d5c03dtivy","value":"\"a\""}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (52, 1, 0, 'ShortEffect', 'item', '{"sku":"a","n":1}', '{"index":0,"item":{"sku":"a","n":1},"identity":"0jv5d5c03dtivy","value":"\"a\""}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (53, 1, 0, 'ShortEffect', 'item', '{"sku":"a","n":1}', '{"index":0,"item":{"sku":"a","n":1},"identity":"0jv5d5c03dtivy","value":"\"a\""}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (54, 1, 0, 'ShortZod', 'item', '{"sku":"a","n":1}', '{"index":0,"item":{"sku":"a","n":1},"identity":"0jv5d5c03dtivy","value":"\"a\""}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (55, 1, 0, 'ShortZod', 'item', '{"sku":"a","n":1}', '{"index":0,"item":{"sku":"a","n":1},"identity":"0jv5d5c03dtivy","value":"\"a\""}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (56, 1, 0, 'ShortZod', 'item', '{"sku":"a","n":1}', '{"index":0,"item":{"sku":"a","n":1},"identity":"0jv5d5c03dtivy","value":"\"a\""}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (40, 1, 2, 'Settled', 'run', 'target p-Settled/udc57wno/1/1/5/1/1', '"{\"path\":[\"Errand\"],\"workKey\":\"p-Settled/udc57wno/1/1/5\",\"work\":{\"origin\":\"p-Settled/udc57wno/1/1\",\"seq\":5,\"generation\":{\"state\":1,\"number\":1}},\"kind\":\"target\",\"state\":\"Pay\",\"target\":\"End\",\"id\":\"p-Settled/Settled\",\"label\":{},\"texts\":{\"payload\":\"\\\"hang\\\"\",\"value\":\"\",\"item\":\"\",\"input\":\"\\\"settle\\\"\"},\"store\":{}}"', true, 'memory')
--
INSERT INTO sluice.sluice_part VALUES (39, 1, 2, 'Steps', 'run', 'target p-cancelled/uvrrqhtv/1/1/4/1/1', '"{\"path\":[\"Errand\"],\"workKey\":\"p-cancelled/uvrrqhtv/1/1/4\",\"work\":{\"origin\":\"p-cancelled/uvrrqhtv/1/1\",\"seq\":4,\"generation\":{\"state\":1,\"number\":1}},\"kind\":\"target\",\"state\":\"Pay\",\"target\":\"End\",\"id\":\"p-cancelled/Steps\",\"label\":{},\"texts\":{\"payload\":\"\\\"hang\\\"\",\"value\":\"\",\"item\":\"\",\"input\":\"\\\"hang\\\"\"},\"store\":{}}"', true, 'memory')
--
INSERT INTO sluice.sluice_process OVERRIDING SYSTEM VALUE VALUES (12, 14, 100, '2027-01-03 06:07:50.356036+00', 2, false, '2027-01-03 06:08:15.129191+00', NULL)
--
INSERT INTO sluice.sluice_receipt VALUES (12, 14, '80d9a2a9-1b2f-4848-b91f-2fde52118cd5')
--
INSERT INTO sluice.sluice_receipt VALUES (12, 15, '80d9a2a9-1b2f-4848-b91f-2fde52118cd5')
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (11, 'Wait', 'w-First', 1, '"First"', 1798956490271, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798956490624, 1800684490624, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{"-1":1800684490624},"tries":{}}', NULL, NULL, 3, 'First', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 111 0id0sp00ushelo', 'w-First/qq8o0kvv', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (6, 'Tally', 't-work', 1, 'true', 1798956486628, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'failed', 1798956488354, NULL, '{}', NULL, '[{"_tag":"Fail","error":"ship is down"}]', NULL, 3, 'Ship', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 52', 't-work/fg946jl2', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (5, 'Tally', 't-signal', 1, 'false', 1798956486607, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'failed', 1798956488361, NULL, '{}', NULL, '[{"_tag":"Fail","error":"ship is down"}]', NULL, 3, 'Ship', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 53', 't-signal/n56sibxf', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (1, 'Repair', 'r-failed', 1, 'null', 1798956486532, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'failed', 1798956488774, NULL, '{}', NULL, '[{"_tag":"Fail","error":"ship is down"}]', NULL, 10, 'Ship', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 68', 'r-failed/d69pnypz', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (4, 'Repair', 'r-rewound', 1, 'null', 1798956486600, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798956490183, 1800684490182, '{}', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"-1":1800684490182},"tries":{"1":{"count":1,"since":1798956490182,"failed":0,"error":"string"}},"layers":{"retry":1}}', NULL, NULL, 14, 'Open', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 98 0ihb8b60fjafbz', 'r-rewound/5oh2frey', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (7, 'Parcel', 'c-Whole', 1, '"Whole"', 1798956486639, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798956489614, 1800684489603, '{}', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"-1":1800684489603},"tries":{"1":{"count":1,"since":1798956489603,"failed":0,"error":"string"}},"layers":{"retry":1}}', NULL, NULL, 4, 'Open', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 79 1cv5jg30ji1u88', 'c-Whole/2pmboo7t', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (8, 'Parcel', 'c-Items', 1, '"Items"', 1798956486652, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798956489615, 1800684489615, '{}', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"-1":1800684489615},"tries":{"1":{"count":1,"since":1798956489615,"failed":0,"error":"string"}},"layers":{"retry":1}}', NULL, NULL, 4, 'Open', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 80 1cv5jg30ji1u88', 'c-Items/4ftku80h', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (2, 'Repair', 'r-early', 1, 'null', 1798956486589, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798956489683, 1800684489683, '{}', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"-1":1800684489683},"tries":{"1":{"count":1,"since":1798956489682,"failed":0,"error":"string"}},"layers":{"retry":1}}', NULL, NULL, 12, 'Open', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 84 0ihb8b60fjafbz', 'r-early/59c93sr1', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (3, 'Repair', 'r-late', 1, 'null', 1798956486595, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798956489839, 1800684489838, '{}', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"-1":1800684489838},"tries":{"1":{"count":1,"since":1798956489838,"failed":0,"error":"string"}},"layers":{"retry":1}}', NULL, NULL, 20, 'Close', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 95 0ihb8b60fjafbz', 'r-late/xss9xh3h', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (10, 'Wait', 'w-PutBack', 1, '"PutBack"', 1798956490266, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798956490677, 1800684490677, '{}', '{"attempt":1,"begun":1,"parts":4,"over":{},"limits":{"-1":1800684490677},"tries":{"2":{"count":1,"since":1798956490677,"failed":0,"error":"string"}},"keyHolder":"signal","firstCall":{"life":1,"signal":5,"hasStayed":true},"layers":{"retry":2}}', NULL, NULL, 1, 'PutBack', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 116 0id0sp00ushelo', 'w-PutBack/a7mwlapq', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (12, 'Wait', 'w-Timers', 1, '"Timers"', 1798956490286, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798956490690, 1800684490677, '{Note}', '{"attempt":0,"begun":1,"parts":2,"over":{},"limits":{"0":1800684490677},"tries":{},"heard":{"since":1798956490563,"times":{"computed":{"at":1800770890611,"calls":1},"computed-2":{"at":1800857290642,"calls":1}}},"alarm":{"at":1800684490677,"calls":1},"durations":["computed","computed-2","wait"],"keyHolder":"time","firstCall":{"life":1,"hasStayed":true},"timers":[{"name":"wait","limit":"0"},{"name":"computed","limit":"computed"},{"name":"computed-2","limit":"computed"}]}', NULL, NULL, 1, 'Timers', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 117 0id0sp00ushelo', 'w-Timers/yc577816', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (13, 'Wait', 'w-cancelled', 1, '"Stayed"', 1798956490288, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'cancelled', 1798956490904, NULL, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"keyHolder":"signal","firstCall":{"life":1,"signal":4,"hasStayed":true}}', '[{"_tag":"Interrupt","fiberId":null}]', NULL, 1, 'Stayed', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 119', 'w-cancelled/8tsqx9aa', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (9, 'Wait', 'w-Stayed', 1, '"Stayed"', 1798956490246, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798956490598, NULL, '{Note}', '{"attempt":0,"begun":1,"parts":1,"over":{},"limits":{},"tries":{},"keyHolder":"signal","firstCall":{"life":1,"signal":3,"hasStayed":true}}', NULL, NULL, 1, 'Stayed', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 106 0id0sp00ushelo', 'w-Stayed/qn1mkt1m', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (14, 'Account', 'a-migrated', 1, 'null', 1798956490922, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798956491385, NULL, '{Add,Close}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"keyHolder":"signal","firstCall":{"life":1,"signal":9,"hasStayed":true},"began":1798956491079}', NULL, NULL, 0, 'Open', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 123 1bgfgoa1wixjsq', 'a-migrated/t3yssnhj', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (27, 'Parent', 'p-Repeated', 1, '"Repeated"', 1798956492543, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798956492831, 1800684492831, '{}', '{"attempt":1,"begun":1,"parts":4,"over":{},"limits":{"-1":1800684492831},"tries":{"1":{"count":1,"since":1798956492830,"failed":0,"error":"string"}},"layers":{"retry":1}}', NULL, NULL, 1, 'Repeated', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 177 1n8vijg10jq6cr', 'p-Repeated/oc9u0i04', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (15, 'Account', 'a-aside', 2, 'null', 1798956491132, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798956491372, NULL, '{Add,Close}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"began":1798956491359}', NULL, NULL, 0, 'Open', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 122 1bgfgoa1wixjsq', 'a-aside/0675a0v5', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (16, 'Round', 'a-rounds', 1, '0', 1798956491502, NULL, NULL, NULL, '{"team": "\"blue\""}', '["\"blue\""]', true, false, 3, NULL, 'waiting', 1798956491768, 1800684491768, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{"-1":1800684491768},"tries":{}}', NULL, NULL, 6, 'Turn', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 130 13h45e91my9nq1', 'a-rounds/6i6f0tkt', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (25, 'Rest', 's-Layers', 1, '"Layers"', 1798956491890, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798956492252, 1800684492252, '{}', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"2":1801548492252,"3":1802412492251,"-1":1800684492252},"tries":{"1":{"count":1,"since":1798956492252,"failed":0,"error":"string"}},"layers":{"retry":4,"timeout":3,"timeout 2592000000":2,"retry #2":1}}', NULL, NULL, 1, 'Layers', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 143 1y9vwom03nkw9z', 's-Layers/hw046ssw', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (17, 'Rest', 's-Branches', 1, '"Branches"', 1798956491833, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798956492440, 1799820492193, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"positions":{"timeout 2 again":{"until":1801548492169},"retry 1 again":{"count":1,"since":1798956492184,"until":1800684492184,"error":"string"},"timeout 2 expired":{"until":1799820492193},"retry 1 expired":{"count":1,"since":1798956492193,"until":1800684492193,"error":"string"}},"failures":"{\"work 0 failed\":\"[{\\\"_tag\\\":\\\"Fail\\\",\\\"error\\\":\\\"refused\\\"}]\"}"}', NULL, NULL, 1, 'Branches', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 149 1y9vwom03nkw9z', 's-Branches/9vc8t573', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (18, 'Rest', 's-Loser', 1, '"Loser"', 1798956491853, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798956492452, 1800684492359, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"positions":{"undo s-Loser/dx2q6fuq/1/undo/0":{"count":1,"since":1798956492359,"until":1800684492359,"error":"string"}},"failures":"{\"loser slow\":\"[{\\\"_tag\\\":\\\"Interrupt\\\",\\\"fiberId\\\":2128}]\"}"}', NULL, NULL, 1, 'Loser', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 150 1y9vwom03nkw9z', 's-Loser/dx2q6fuq', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (19, 'Rest', 's-Late', 1, '"Late"', 1798956491856, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798956492455, 1800684492360, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{"0":1799820492212},"tries":{},"positions":{"undo s-Late/0brjl9ml/1/undo/0":{"count":1,"since":1798956492360,"until":1800684492360,"error":"string"}},"failures":"{\"late late\":\"[{\\\"_tag\\\":\\\"Interrupt\\\",\\\"fiberId\\\":null}]\",\"work 0 late\":\"[{\\\"_tag\\\":\\\"Fail\\\",\\\"error\\\":\\\"refused\\\"}]\"}"}', NULL, NULL, 1, 'Late', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 151 1y9vwom03nkw9z', 's-Late/0brjl9ml', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (20, 'Rest', 's-State', 1, '"State"', 1798956491862, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798956492463, 1800684492339, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"positions":{"undo s-State/v7cnnq57/1/undo/0":{"count":1,"since":1798956492339,"until":1800684492339,"error":"string"}},"failures":"{\"state 0\":\"[{\\\"_tag\\\":\\\"Fail\\\",\\\"error\\\":\\\"refused\\\"}]\"}"}', NULL, NULL, 1, 'State', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 152 1y9vwom03nkw9z', 's-State/v7cnnq57', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (21, 'Rest', 's-Guard', 1, '"Guard"', 1798956491865, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798956492464, 1800684492360, '{}', '{"attempt":1,"begun":2,"parts":0,"over":{},"limits":{},"tries":{},"positions":{"start 0 0 guard":{"since":1798956492234,"until":1798956492323},"undo s-Guard/2kbpmjy5/1/undo/0":{"count":1,"since":1798956492360,"until":1800684492360,"error":"string"}},"failures":"{\"start 0 0 guard\":\"[{\\\"_tag\\\":\\\"Interrupt\\\",\\\"fiberId\\\":2134}]\",\"guard\":\"[{\\\"_tag\\\":\\\"Interrupt\\\",\\\"fiberId\\\":null}]\"}"}', NULL, NULL, 1, 'Guard', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 153 1y9vwom03nkw9z', 's-Guard/2kbpmjy5', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (22, 'Rest', 's-BranchGuard', 1, '"BranchGuard"', 1798956491870, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798956492472, 1800684492390, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"positions":{"start 0 2 guard hedged":{"since":1798956492236,"until":1798956492372},"undo s-BranchGuard/1h7hs8ht/1/undo/0":{"count":1,"since":1798956492390,"until":1800684492390,"error":"string"}},"failures":"{\"late hedged\":\"[{\\\"_tag\\\":\\\"Interrupt\\\",\\\"fiberId\\\":null}]\",\"start 0 2 guard hedged\":\"[{\\\"_tag\\\":\\\"Interrupt\\\",\\\"fiberId\\\":2168}]\",\"guard hedged\":\"[{\\\"_tag\\\":\\\"Interrupt\\\",\\\"fiberId\\\":null}]\"}"}', NULL, NULL, 1, 'BranchGuard', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 154 1y9vwom03nkw9z', 's-BranchGuard/1h7hs8ht', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (23, 'Rest', 's-Overtaken', 1, '"Overtaken"', 1798956491878, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798956492477, 1800684492371, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"positions":{"undo s-Overtaken/q8gljzse/1/undo/0":{"count":1,"since":1798956492371,"until":1800684492371,"error":"string"}},"failures":"{\"overtaken\":\"[{\\\"_tag\\\":\\\"Interrupt\\\",\\\"fiberId\\\":null}]\"}"}', NULL, NULL, 1, 'Overtaken', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 155 1y9vwom03nkw9z', 's-Overtaken/q8gljzse', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (24, 'Rest', 's-Rollback', 1, '"Rollback"', 1798956491887, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'undoing', 1798956492479, 1799042892478, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"positions":{"undo s-Rollback/3aw2cafr/1/undo/0":{"count":1,"since":1798956492416,"until":1800684492416,"error":"string"}},"failures":"{\"undo s-Rollback/3aw2cafr/2/undo/0\":\"[{\\\"_tag\\\":\\\"Fail\\\",\\\"error\\\":\\\"refused\\\"}]\"}"}', '[{"_tag":"Fail","error":"failed"}]', NULL, 3, 'Fail', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 156', 's-Rollback/3aw2cafr', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (26, 'Rest', 's-limited', 1, '"Rollback"', 1798956491891, NULL, 864000000, NULL, '{}', NULL, false, false, 3, NULL, 'undoing', 1798956492493, 1799042892489, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"positions":{"undo":{"until":1799820492416},"undo s-limited/a57lf8on/1/undo/0":{"count":1,"since":1798956492417,"until":1800684492417,"error":"string"}},"failures":"{\"undo s-limited/a57lf8on/2/undo/0\":\"[{\\\"_tag\\\":\\\"Fail\\\",\\\"error\\\":\\\"refused\\\"}]\"}"}', '[{"_tag":"Fail","error":"failed"}]', NULL, 3, 'Fail', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 157', 's-limited/a57lf8on', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (36, 'Booking', 'b-Timer', 1, '"Timer"', 1798956493043, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798956493287, 1800684493286, '{}', '{"attempt":1,"begun":1,"parts":1,"over":{},"limits":{"-1":1800684493286},"tries":{"1":{"count":1,"since":1798956493286,"failed":0,"error":"string"}},"heard":{"since":1798956493188,"times":{"0":{"at":null,"calls":1}}},"timers":[{"name":"0","limit":"0"}],"layers":{"retry":1}}', NULL, NULL, 1, 'Timer', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 190 0brqxg21pqb4iy', 'b-Timer/4f2i9rcp', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (37, 'Booking', 'b-Again', 1, '"Hold"', 1798956493058, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1798956493370, NULL, '{}', NULL, NULL, 12, 4, NULL, 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 199', 'b-Again/qopgt138', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (28, 'Parent', 'p-Continued', 1, '"Continued"', 1798956492548, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798956492944, 1800684492944, '{}', '{"attempt":1,"begun":1,"parts":2,"over":{},"limits":{"-1":1800684492944},"tries":{"1":{"count":1,"since":1798956492944,"failed":0,"error":"string"}},"layers":{"retry":1}}', NULL, NULL, 1, 'Continued', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 179 1n8vijg10jq6cr', 'p-Continued/nvqocwdr', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (30, 'Parent', 'p-Final', 1, '"Final"', 1798956492555, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'failed', 1798956492974, NULL, '{}', NULL, '[{"_tag":"Fail","error":"refused"}]', NULL, 1, 'Final', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 181', 'p-Final/vfj6ay2p', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (29, 'Parent', 'p-Branch', 1, '"Branch"', 1798956492551, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1798956492983, 1800684492906, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"positions":{"retry 1 transfer":{"count":1,"since":1798956492906,"until":1800684492906,"error":"string"}}}', NULL, NULL, 1, 'Branch', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 182 1n8vijg10jq6cr', 'p-Branch/oc0hy4al', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (31, 'Transfer', 'p-Continued/nvqocwdr/1/1', 1, 'false', 1798956492722, NULL, NULL, 28, '{}', NULL, false, false, 3, NULL, 'failed', 1798956492779, NULL, '{}', NULL, '[{"_tag":"Fail","error":"refused"}]', NULL, 1, 'Confirm', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 172', 'p-Continued/nvqocwdr/1/1', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (32, 'Transfer', 'p-Branch/oc0hy4al/1/1.transfer', 1, 'false', 1798956492723, NULL, NULL, 29, '{}', NULL, false, false, 3, NULL, 'failed', 1798956492786, NULL, '{}', NULL, '[{"_tag":"Fail","error":"refused"}]', NULL, 1, 'Confirm', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 173', 'p-Branch/oc0hy4al/1/1.transfer', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (33, 'Transfer', 'p-Final/vfj6ay2p/1/1', 1, 'true', 1798956492723, NULL, NULL, 30, '{}', NULL, false, false, 3, NULL, 'failed', 1798956492805, NULL, '{}', NULL, '[{"_tag":"Fail","error":"refused"}]', NULL, 2, 'Confirm', 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 176', 'p-Final/vfj6ay2p/1/1', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (41, 'Booking', 'b-Work', 1, '"Work"', 1798956493341, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1798956493341, NULL, '{}', NULL, NULL, 12, 1, NULL, 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 195', 'b-Work/elo85xiy', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (43, 'Booking', 'b-Beside', 1, '"Beside"', 1798956493344, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1798956493344, NULL, '{}', NULL, NULL, 12, 1, NULL, 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 197', 'b-Beside/p76clkit', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (38, 'Parent', 'p-Steps', 1, '"Steps"', 1798956493323, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1798956493323, NULL, '{}', NULL, NULL, 12, 1, NULL, 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 207', 'p-Steps/29kywhrp', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (39, 'Parent', 'p-cancelled', 1, '"Steps"', 1798956493328, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1798956493328, NULL, '{}', NULL, NULL, 12, 1, NULL, 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 208', 'p-cancelled/uvrrqhtv', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (45, 'List', 'l-Effect-declared', 1, '{"way":"Effect","form":"declared"}', 1798956493378, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1798956493378, NULL, '{}', NULL, NULL, 12, 1, NULL, 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 221', 'l-Effect-declared/7ax18xas', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (46, 'List', 'l-Effect-reordered', 1, '{"way":"Effect","form":"reordered"}', 1798956493383, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1798956493383, NULL, '{}', NULL, NULL, 12, 1, NULL, 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 222', 'l-Effect-reordered/scai0kyu', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (40, 'Parent', 'p-Settled', 1, '"Settled"', 1798956493334, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1798956493334, NULL, '{}', NULL, NULL, 12, 1, NULL, 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 206', 'p-Settled/udc57wno', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (44, 'Booking', 'b-PutBack', 1, '"PutBack"', 1798956493350, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1798956494130, NULL, '{}', NULL, NULL, 12, 2, NULL, 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 233', 'b-PutBack/wjsthkwe', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (47, 'List', 'l-Effect-extra', 1, '{"way":"Effect","form":"extra"}', 1798956493385, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1798956493385, NULL, '{}', NULL, NULL, 12, 1, NULL, 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 223', 'l-Effect-extra/4k6o9pt1', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (48, 'List', 'l-Zod-declared', 1, '{"way":"Zod","form":"declared"}', 1798956493388, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1798956493388, NULL, '{}', NULL, NULL, 12, 1, NULL, 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 224', 'l-Zod-declared/ulthrwit', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (49, 'List', 'l-Zod-reordered', 1, '{"way":"Zod","form":"reordered"}', 1798956493389, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1798956493389, NULL, '{}', NULL, NULL, 12, 1, NULL, 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 225', 'l-Zod-reordered/1t3urg83', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (50, 'List', 'l-Zod-extra', 1, '{"way":"Zod","form":"extra"}', 1798956493394, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1798956493394, NULL, '{}', NULL, NULL, 12, 1, NULL, 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 226', 'l-Zod-extra/ies4nnh5', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (51, 'List', 'l-ShortEffect-declared', 1, '{"way":"ShortEffect","form":"declared"}', 1798956493395, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1798956493395, NULL, '{}', NULL, NULL, 12, 1, NULL, 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 227', 'l-ShortEffect-declared/9sgg42jj', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (52, 'List', 'l-ShortEffect-reordered', 1, '{"way":"ShortEffect","form":"reordered"}', 1798956493402, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1798956493402, NULL, '{}', NULL, NULL, 12, 1, NULL, 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 228', 'l-ShortEffect-reordered/d5jvpr6m', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (53, 'List', 'l-ShortEffect-extra', 1, '{"way":"ShortEffect","form":"extra"}', 1798956493404, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1798956493404, NULL, '{}', NULL, NULL, 12, 1, NULL, 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 229', 'l-ShortEffect-extra/vjyfo3bq', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (54, 'List', 'l-ShortZod-declared', 1, '{"way":"ShortZod","form":"declared"}', 1798956493407, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1798956493407, NULL, '{}', NULL, NULL, 12, 1, NULL, 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 230', 'l-ShortZod-declared/y2m530e0', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (55, 'List', 'l-ShortZod-reordered', 1, '{"way":"ShortZod","form":"reordered"}', 1798956493409, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1798956493409, NULL, '{}', NULL, NULL, 12, 1, NULL, 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 231', 'l-ShortZod-reordered/6cwindzm', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (56, 'List', 'l-ShortZod-extra', 1, '{"way":"ShortZod","form":"extra"}', 1798956493410, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1798956493410, NULL, '{}', NULL, NULL, 12, 1, NULL, 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 232', 'l-ShortZod-extra/u0qbs937', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (42, 'Booking', 'b-longggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggg', 1, '"Work"', 1798956493343, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1798956493343, NULL, '{}', NULL, NULL, 12, 1, NULL, 0, 'bf8967bf-72b5-4e26-bed9-6b936bb1ec45 196', 'b-longggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggg/f8blic9h', 2, false, NULL)
--
INSERT INTO sluice.sluice_step VALUES (1, 0, 'Hold', 'null', 1798956486532, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 0, 'Hold', 'null', 1798956486589, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 0, 'Hold', 'null', 1798956486595, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 0, 'Hold', 'null', 1798956486600, 1)
--
INSERT INTO sluice.sluice_step VALUES (5, 0, 'Hold', 'false', 1798956486607, 1)
--
INSERT INTO sluice.sluice_step VALUES (6, 0, 'Hold', 'true', 1798956486628, 1)
--
INSERT INTO sluice.sluice_step VALUES (7, 0, 'Hold', '"Whole"', 1798956486639, 1)
--
INSERT INTO sluice.sluice_step VALUES (8, 0, 'Hold', '"Items"', 1798956486652, 1)
--
INSERT INTO sluice.sluice_step VALUES (1, 1, 'Open', 'null', 1798956487343, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 1, 'Open', 'null', 1798956487378, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 1, 'Open', 'null', 1798956487380, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 1, 'Open', 'null', 1798956487391, 1)
--
INSERT INTO sluice.sluice_step VALUES (1, 2, 'Quote', 'null', 1798956487442, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 2, 'Quote', 'null', 1798956487446, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 2, 'Quote', 'null', 1798956487447, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 2, 'Quote', 'null', 1798956487447, 1)
--
INSERT INTO sluice.sluice_step VALUES (5, 1, 'Count', 'false', 1798956487484, 1)
--
INSERT INTO sluice.sluice_step VALUES (6, 1, 'Count', 'true', 1798956487491, 1)
--
INSERT INTO sluice.sluice_step VALUES (7, 1, 'Open', '"Whole"', 1798956487492, 1)
--
INSERT INTO sluice.sluice_step VALUES (8, 1, 'Open', '"Items"', 1798956487493, 1)
--
INSERT INTO sluice.sluice_step VALUES (1, 3, 'Price', 'null', 1798956487591, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 3, 'Price', 'null', 1798956487593, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 3, 'Price', 'null', 1798956487607, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 3, 'Price', 'null', 1798956487614, 1)
--
INSERT INTO sluice.sluice_step VALUES (5, 2, 'Round', 'false', 1798956487652, 1)
--
INSERT INTO sluice.sluice_step VALUES (6, 2, 'Round', 'true', 1798956487670, 1)
--
INSERT INTO sluice.sluice_step VALUES (7, 2, 'Whole', 'null', 1798956487671, 1)
--
INSERT INTO sluice.sluice_step VALUES (8, 2, 'Items', 'null', 1798956487682, 1)
--
INSERT INTO sluice.sluice_step VALUES (1, 4, 'Excuse', 'null', 1798956487683, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 4, 'Excuse', 'null', 1798956487684, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 4, 'Excuse', 'null', 1798956487685, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 4, 'Excuse', 'null', 1798956487703, 1)
--
INSERT INTO sluice.sluice_step VALUES (5, 3, 'Ship', 'null', 1798956487722, 1)
--
INSERT INTO sluice.sluice_step VALUES (6, 3, 'Ship', 'null', 1798956487724, 1)
--
INSERT INTO sluice.sluice_step VALUES (1, 5, 'Check', 'null', 1798956487759, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 5, 'Check', 'null', 1798956487766, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 5, 'Check', 'null', 1798956487767, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 5, 'Check', 'null', 1798956487767, 1)
--
INSERT INTO sluice.sluice_step VALUES (1, 6, 'Parts', 'null', 1798956487890, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 6, 'Parts', 'null', 1798956487891, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 6, 'Parts', 'null', 1798956487892, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 6, 'Parts', 'null', 1798956487902, 1)
--
INSERT INTO sluice.sluice_step VALUES (1, 7, 'Object', 'null', 1798956487995, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 7, 'Object', 'null', 1798956487997, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 7, 'Object', 'null', 1798956488008, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 7, 'Object', 'null', 1798956488022, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 8, 'Book', 'null', 1798956488212, 1)
--
INSERT INTO sluice.sluice_step VALUES (1, 8, 'Book', 'null', 1798956488212, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 8, 'Book', 'null', 1798956488213, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 8, 'Book', 'null', 1798956488213, 1)
--
INSERT INTO sluice.sluice_step VALUES (1, 9, 'Close', 'null', 1798956488576, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 9, 'Close', 'null', 1798956488594, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 9, 'Close', 'null', 1798956488595, 1)
--
INSERT INTO sluice.sluice_step VALUES (1, 10, 'Ship', 'null', 1798956488606, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 10, 'Ship', 'null', 1798956488622, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 10, 'Ship', 'null', 1798956488623, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 9, 'Close', 'null', 1798956488646, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 10, 'Ship', 'null', 1798956488670, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 11, 'Hold', 'null', 1798956489070, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 11, 'Hold', 'null', 1798956489162, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 11, 'Hold', 'null', 1798956489206, 1)
--
INSERT INTO sluice.sluice_step VALUES (7, 3, 'Hold', '"Whole"', 1798956489242, 1)
--
INSERT INTO sluice.sluice_step VALUES (8, 3, 'Hold', '"Items"', 1798956489276, 1)
--
INSERT INTO sluice.sluice_step VALUES (7, 4, 'Open', '"Whole"', 1798956489548, 1)
--
INSERT INTO sluice.sluice_step VALUES (8, 4, 'Open', '"Items"', 1798956489563, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 12, 'Open', 'null', 1798956489644, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 12, 'Open', 'null', 1798956489654, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 12, 'Open', 'null', 1798956489655, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 13, 'Quote', 'null', 1798956489684, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 14, 'Price', 'null', 1798956489707, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 15, 'Excuse', 'null', 1798956489715, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 16, 'Check', 'null', 1798956489727, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 17, 'Parts', 'null', 1798956489732, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 18, 'Object', 'null', 1798956489748, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 19, 'Book', 'null', 1798956489778, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 20, 'Close', 'null', 1798956489830, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 13, 'Hold', 'null', 1798956489925, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 14, 'Open', 'null', 1798956490167, 1)
--
INSERT INTO sluice.sluice_step VALUES (9, 0, 'Plan', '"Stayed"', 1798956490246, 1)
--
INSERT INTO sluice.sluice_step VALUES (10, 0, 'Plan', '"PutBack"', 1798956490266, 1)
--
INSERT INTO sluice.sluice_step VALUES (11, 0, 'Plan', '"First"', 1798956490271, 1)
--
INSERT INTO sluice.sluice_step VALUES (12, 0, 'Plan', '"Timers"', 1798956490286, 1)
--
INSERT INTO sluice.sluice_step VALUES (13, 0, 'Plan', '"Stayed"', 1798956490288, 1)
--
INSERT INTO sluice.sluice_step VALUES (9, 1, 'Stayed', 'null', 1798956490557, 1)
--
INSERT INTO sluice.sluice_step VALUES (10, 1, 'PutBack', 'null', 1798956490557, 1)
--
INSERT INTO sluice.sluice_step VALUES (11, 1, 'First', 'null', 1798956490562, 1)
--
INSERT INTO sluice.sluice_step VALUES (12, 1, 'Timers', 'null', 1798956490563, 1)
--
INSERT INTO sluice.sluice_step VALUES (13, 1, 'Stayed', 'null', 1798956490566, 1)
--
INSERT INTO sluice.sluice_step VALUES (11, 2, 'Away', 'null', 1798956490610, 1)
--
INSERT INTO sluice.sluice_step VALUES (11, 3, 'First', 'null', 1798956490624, 1)
--
INSERT INTO sluice.sluice_step VALUES (14, 0, 'Open', 'null', 1798956490922, 1)
--
INSERT INTO sluice.sluice_step VALUES (15, 0, 'Open', 'null', 1798956491132, 2)
--
INSERT INTO sluice.sluice_step VALUES (16, 0, 'Turn', '0', 1798956491502, 1)
--
INSERT INTO sluice.sluice_step VALUES (16, 1, 'Turn', '1', 1798956491748, 1)
--
INSERT INTO sluice.sluice_step VALUES (16, 2, 'Turn', '2', 1798956491752, 1)
--
INSERT INTO sluice.sluice_step VALUES (16, 3, 'Turn', '3', 1798956491756, 1)
--
INSERT INTO sluice.sluice_step VALUES (16, 4, 'Turn', '4', 1798956491763, 1)
--
INSERT INTO sluice.sluice_step VALUES (16, 5, 'Turn', '5', 1798956491765, 1)
--
INSERT INTO sluice.sluice_step VALUES (16, 6, 'Turn', '6', 1798956491768, 1)
--
INSERT INTO sluice.sluice_step VALUES (17, 0, 'Plan', '"Branches"', 1798956491833, 1)
--
INSERT INTO sluice.sluice_step VALUES (18, 0, 'Plan', '"Loser"', 1798956491853, 1)
--
INSERT INTO sluice.sluice_step VALUES (19, 0, 'Plan', '"Late"', 1798956491856, 1)
--
INSERT INTO sluice.sluice_step VALUES (20, 0, 'Plan', '"State"', 1798956491862, 1)
--
INSERT INTO sluice.sluice_step VALUES (21, 0, 'Plan', '"Guard"', 1798956491865, 1)
--
INSERT INTO sluice.sluice_step VALUES (22, 0, 'Plan', '"BranchGuard"', 1798956491870, 1)
--
INSERT INTO sluice.sluice_step VALUES (23, 0, 'Plan', '"Overtaken"', 1798956491878, 1)
--
INSERT INTO sluice.sluice_step VALUES (24, 0, 'Plan', '"Rollback"', 1798956491887, 1)
--
INSERT INTO sluice.sluice_step VALUES (25, 0, 'Plan', '"Layers"', 1798956491890, 1)
--
INSERT INTO sluice.sluice_step VALUES (26, 0, 'Plan', '"Rollback"', 1798956491891, 1)
--
INSERT INTO sluice.sluice_step VALUES (17, 1, 'Branches', 'null', 1798956492143, 1)
--
INSERT INTO sluice.sluice_step VALUES (18, 1, 'Loser', 'null', 1798956492144, 1)
--
INSERT INTO sluice.sluice_step VALUES (19, 1, 'Late', 'null', 1798956492144, 1)
--
INSERT INTO sluice.sluice_step VALUES (20, 1, 'State', 'null', 1798956492144, 1)
--
INSERT INTO sluice.sluice_step VALUES (21, 1, 'Guard', 'null', 1798956492145, 1)
--
INSERT INTO sluice.sluice_step VALUES (22, 1, 'BranchGuard', 'null', 1798956492145, 1)
--
INSERT INTO sluice.sluice_step VALUES (23, 1, 'Overtaken', 'null', 1798956492145, 1)
--
INSERT INTO sluice.sluice_step VALUES (24, 3, 'Fail', 'null', 1798956492298, 1)
--
INSERT INTO sluice.sluice_step VALUES (24, 1, 'Rollback', 'null', 1798956492155, 1)
--
INSERT INTO sluice.sluice_step VALUES (25, 1, 'Layers', 'null', 1798956492155, 1)
--
INSERT INTO sluice.sluice_step VALUES (26, 1, 'Rollback', 'null', 1798956492155, 1)
--
INSERT INTO sluice.sluice_step VALUES (24, 2, 'Second', 'null', 1798956492251, 1)
--
INSERT INTO sluice.sluice_step VALUES (26, 2, 'Second', 'null', 1798956492252, 1)
--
INSERT INTO sluice.sluice_step VALUES (27, 0, 'Plan', '"Repeated"', 1798956492543, 1)
--
INSERT INTO sluice.sluice_step VALUES (28, 0, 'Plan', '"Continued"', 1798956492548, 1)
--
INSERT INTO sluice.sluice_step VALUES (29, 0, 'Plan', '"Branch"', 1798956492551, 1)
--
INSERT INTO sluice.sluice_step VALUES (30, 0, 'Plan', '"Final"', 1798956492555, 1)
--
INSERT INTO sluice.sluice_step VALUES (31, 0, 'Send', 'false', 1798956492722, 1)
--
INSERT INTO sluice.sluice_step VALUES (32, 0, 'Send', 'false', 1798956492723, 1)
--
INSERT INTO sluice.sluice_step VALUES (33, 0, 'Send', 'true', 1798956492723, 1)
--
INSERT INTO sluice.sluice_step VALUES (36, 1, 'Timer', 'null', 1798956493188, 1)
--
INSERT INTO sluice.sluice_step VALUES (37, 1, 'Hold', 'null', 1798956493188, 1)
--
INSERT INTO sluice.sluice_step VALUES (37, 2, 'Again', 'null', 1798956493191, 1)
--
INSERT INTO sluice.sluice_step VALUES (38, 0, 'Plan', '"Steps"', 1798956493323, 1)
--
INSERT INTO sluice.sluice_step VALUES (39, 0, 'Plan', '"Steps"', 1798956493328, 1)
--
INSERT INTO sluice.sluice_step VALUES (40, 0, 'Plan', '"Settled"', 1798956493334, 1)
--
INSERT INTO sluice.sluice_step VALUES (41, 0, 'Plan', '"Work"', 1798956493341, 1)
--
INSERT INTO sluice.sluice_step VALUES (42, 0, 'Plan', '"Work"', 1798956493343, 1)
--
INSERT INTO sluice.sluice_step VALUES (43, 0, 'Plan', '"Beside"', 1798956493344, 1)
--
INSERT INTO sluice.sluice_step VALUES (44, 0, 'Plan', '"PutBack"', 1798956493350, 1)
--
INSERT INTO sluice.sluice_step VALUES (37, 3, 'Hold', 'null', 1798956493370, 1)
--
INSERT INTO sluice.sluice_step VALUES (45, 0, 'Plan', '{"way":"Effect","form":"declared"}', 1798956493378, 1)
--
INSERT INTO sluice.sluice_step VALUES (46, 0, 'Plan', '{"way":"Effect","form":"reordered"}', 1798956493383, 1)
--
INSERT INTO sluice.sluice_step VALUES (47, 0, 'Plan', '{"way":"Effect","form":"extra"}', 1798956493385, 1)
--
INSERT INTO sluice.sluice_step VALUES (48, 0, 'Plan', '{"way":"Zod","form":"declared"}', 1798956493388, 1)
--
INSERT INTO sluice.sluice_step VALUES (49, 0, 'Plan', '{"way":"Zod","form":"reordered"}', 1798956493389, 1)
--
INSERT INTO sluice.sluice_step VALUES (50, 0, 'Plan', '{"way":"Zod","form":"extra"}', 1798956493394, 1)
--
INSERT INTO sluice.sluice_step VALUES (51, 0, 'Plan', '{"way":"ShortEffect","form":"declared"}', 1798956493395, 1)
--
INSERT INTO sluice.sluice_step VALUES (52, 0, 'Plan', '{"way":"ShortEffect","form":"reordered"}', 1798956493402, 1)
--
INSERT INTO sluice.sluice_step VALUES (53, 0, 'Plan', '{"way":"ShortEffect","form":"extra"}', 1798956493404, 1)
--
INSERT INTO sluice.sluice_step VALUES (54, 0, 'Plan', '{"way":"ShortZod","form":"declared"}', 1798956493407, 1)
--
INSERT INTO sluice.sluice_step VALUES (55, 0, 'Plan', '{"way":"ShortZod","form":"reordered"}', 1798956493409, 1)
--
INSERT INTO sluice.sluice_step VALUES (56, 0, 'Plan', '{"way":"ShortZod","form":"extra"}', 1798956493410, 1)
--
INSERT INTO sluice.sluice_step VALUES (26, 3, 'Fail', 'null', 1798956492299, 1)
--
INSERT INTO sluice.sluice_step VALUES (31, 1, 'Confirm', 'null', 1798956492735, 1)
--
INSERT INTO sluice.sluice_step VALUES (32, 1, 'Confirm', 'null', 1798956492735, 1)
--
INSERT INTO sluice.sluice_step VALUES (33, 1, 'Sent', 'null', 1798956492747, 1)
--
INSERT INTO sluice.sluice_step VALUES (36, 0, 'Plan', '"Timer"', 1798956493043, 1)
--
INSERT INTO sluice.sluice_step VALUES (37, 0, 'Plan', '"Hold"', 1798956493058, 1)
--
INSERT INTO sluice.sluice_step VALUES (45, 1, 'Effect', '[{"sku":"a","due":"1970-01-01T00:00:00.000Z"},{"sku":"b","due":"1970-01-01T00:00:00.000Z"}]', 1798956493896, 1)
--
INSERT INTO sluice.sluice_step VALUES (46, 1, 'Effect', '[{"sku":"a","due":"1970-01-01T00:00:00.000Z"},{"sku":"b","due":"1970-01-01T00:00:00.000Z"}]', 1798956493897, 1)
--
INSERT INTO sluice.sluice_step VALUES (47, 1, 'Effect', '[{"sku":"a","due":"1970-01-01T00:00:00.000Z"},{"sku":"b","due":"1970-01-01T00:00:00.000Z"}]', 1798956493902, 1)
--
INSERT INTO sluice.sluice_step VALUES (48, 1, 'Zod', '[{"sku":"a","due":"1970-01-01T00:00:00.000Z"},{"sku":"b","due":"1970-01-01T00:00:00.000Z"}]', 1798956493902, 1)
--
INSERT INTO sluice.sluice_step VALUES (49, 1, 'Zod', '[{"sku":"a","due":"1970-01-01T00:00:00.000Z"},{"sku":"b","due":"1970-01-01T00:00:00.000Z"}]', 1798956493924, 1)
--
INSERT INTO sluice.sluice_step VALUES (50, 1, 'Zod', '[{"sku":"a","due":"1970-01-01T00:00:00.000Z"},{"sku":"b","due":"1970-01-01T00:00:00.000Z"}]', 1798956493925, 1)
--
INSERT INTO sluice.sluice_step VALUES (51, 1, 'ShortEffect', '[{"sku":"a","n":1},{"sku":"b","n":1}]', 1798956493931, 1)
--
INSERT INTO sluice.sluice_step VALUES (52, 1, 'ShortEffect', '[{"sku":"a","n":1},{"sku":"b","n":1}]', 1798956493932, 1)
--
INSERT INTO sluice.sluice_step VALUES (53, 1, 'ShortEffect', '[{"sku":"a","n":1},{"sku":"b","n":1}]', 1798956493932, 1)
--
INSERT INTO sluice.sluice_step VALUES (54, 1, 'ShortZod', '[{"sku":"a","n":1},{"sku":"b","n":1}]', 1798956493933, 1)
--
INSERT INTO sluice.sluice_step VALUES (55, 1, 'ShortZod', '[{"sku":"a","n":1},{"sku":"b","n":1}]', 1798956493943, 1)
--
INSERT INTO sluice.sluice_step VALUES (56, 1, 'ShortZod', '[{"sku":"a","n":1},{"sku":"b","n":1}]', 1798956493949, 1)
--
INSERT INTO sluice.sluice_step VALUES (27, 1, 'Repeated', 'null', 1798956492703, 1)
--
INSERT INTO sluice.sluice_step VALUES (28, 1, 'Continued', 'null', 1798956492704, 1)
--
INSERT INTO sluice.sluice_step VALUES (29, 1, 'Branch', 'null', 1798956492704, 1)
--
INSERT INTO sluice.sluice_step VALUES (30, 1, 'Final', 'null', 1798956492704, 1)
--
INSERT INTO sluice.sluice_step VALUES (33, 2, 'Confirm', 'null', 1798956492769, 1)
--
INSERT INTO sluice.sluice_step VALUES (38, 1, 'Steps', 'null', 1798956493615, 1)
--
INSERT INTO sluice.sluice_step VALUES (39, 1, 'Steps', 'null', 1798956493615, 1)
--
INSERT INTO sluice.sluice_step VALUES (40, 1, 'Settled', 'null', 1798956493615, 1)
--
INSERT INTO sluice.sluice_step VALUES (41, 1, 'Work', 'null', 1798956493616, 1)
--
INSERT INTO sluice.sluice_step VALUES (42, 1, 'Work', 'null', 1798956493616, 1)
--
INSERT INTO sluice.sluice_step VALUES (43, 1, 'Beside', 'null', 1798956493616, 1)
--
INSERT INTO sluice.sluice_step VALUES (44, 1, 'PutBack', 'null', 1798956493617, 1)
--
INSERT INTO sluice.sluice_step VALUES (37, 4, 'Again', 'null', 1798956493617, 1)
--
INSERT INTO sluice.sluice_step VALUES (44, 2, 'Work', 'null', 1798956494173, 1)
--
INSERT INTO sluice.sluice_tag VALUES ('team', '"blue"', 16)
--
SELECT pg_catalog.setval('sluice.sluice_message_n_seq', 16, true)
--
SELECT pg_catalog.setval('sluice.sluice_process_n_seq', 12, true)
--
SELECT pg_catalog.setval('sluice.sluice_run_n_seq', 56, true)
--
SELECT pg_catalog.setval('sluice.sluice_server', -6983338781566116360, true)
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
ALTER TABLE ONLY sluice.sluice_receipt
    ADD CONSTRAINT sluice_receipt_process_fkey FOREIGN KEY (process) REFERENCES sluice.sluice_process(n) ON DELETE CASCADE