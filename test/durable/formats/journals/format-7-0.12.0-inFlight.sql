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
CREATE TABLE public.payments (
    run text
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
INSERT INTO public.payments VALUES ('Once-committed')
--
INSERT INTO public.payments VALUES ('Once-finished')
--
INSERT INTO public.sluice_once VALUES ('Once-committed/mjelj9to', 'Once-committed/mjelj9to/0', 'Report', 'null', NULL, '{"total":"1","version of the result":1}')
--
INSERT INTO public.sluice_once VALUES ('Once-finished/wmw43hdq', 'Once-finished/wmw43hdq/0', 'Report', 'null', NULL, '{"total":"1","version of the result":1}')
--
INSERT INTO sluice.sluice_cell VALUES (88, 'total', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (89, 'total', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (90, 'total', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (91, 'total', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (92, 'total', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (43, '', 0, '{"keys/use/0/count":3,"keys/use/0/named.a":3528035814718533,"keys/use/0/sample [\"a\",\"a\"]":0}')
--
INSERT INTO sluice.sluice_cell VALUES (54, '', 0, '{"keys/use/0/item.{\"label\":\"a\"}":820474534924647,"keys/use/0/item.{\"label\":\"b\"}":2391674823347122,"keys/use/0/item.{\"label\":\"c\"}":3415976268197950}')
--
INSERT INTO sluice.sluice_cell VALUES (55, '', 0, '{"keys/use/0/item.{\"label\":\"a\"}":820474534924647,"keys/use/0/item.{\"label\":\"b\"}":2391674823347122,"keys/use/0/item.{\"label\":\"c\"}":3415976268197950}')
--
INSERT INTO sluice.sluice_cell VALUES (56, '', 0, '{"keys/use/0/item.{\"label\":\"a\"}":820474534924647,"keys/use/0/item.{\"label\":\"b\"}":2391674823347122,"keys/use/0/item.{\"label\":\"c\"}":3415976268197950}')
--
INSERT INTO sluice.sluice_cell VALUES (62, '', 0, '{"keys/use/0/attempt":2875573762369670,"keys/use/0/call":2273113111354471,"keys/use/0/callee [\"input\",\"MemoryParent-duringPayment/njtotv7f/0/1\",2273113111354471]":1,"keys/use/0/callee [\"visit\",\"MemoryParent-duringPayment/njtotv7f/0/1\",\"Notify/8wl0qsb3f8/0\"]":0,"keys/use/0/callee [\"visit\",\"MemoryParent-duringPayment/njtotv7f/0/1\",\"Pay/8wl0qsb3f8/0\"]":1,"keys/use/0/step count":1}')
--
INSERT INTO sluice.sluice_cell VALUES (32, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (32, 'left visit', 0, '[32,0,"aside"]')
--
INSERT INTO sluice.sluice_cell VALUES (89, 'total', 0, '1')
--
INSERT INTO sluice.sluice_cell VALUES (63, '', 0, '{"keys/use/0/attempt":2875573762369670,"keys/use/0/call":2273113111354471,"keys/use/0/callee [\"input\",\"MemoryParent-afterPayment/z2bcvza8/0/1\",2273113111354471]":1,"keys/use/0/callee [\"visit\",\"MemoryParent-afterPayment/z2bcvza8/0/1\",\"Notify/8wl0qsb3f8/0\"]":0,"keys/use/0/callee [\"visit\",\"MemoryParent-afterPayment/z2bcvza8/0/1\",\"Pay/8wl0qsb3f8/0\"]":1,"keys/use/0/step count":2,"keys/use/0/step over unfinished MemoryParent-afterPayment/z2bcvza8/0/1/1/0/1":1}')
--
INSERT INTO sluice.sluice_cell VALUES (64, '', 0, '{"keys/use/0/attempt":2875573762369670,"keys/use/0/call":2273113111354471,"keys/use/0/callee [\"input\",\"MemoryParent-cancelled/59zivmjk/0/1\",2273113111354471]":1,"keys/use/0/callee [\"visit\",\"MemoryParent-cancelled/59zivmjk/0/1\",\"Notify/8wl0qsb3f8/0\"]":0,"keys/use/0/callee [\"visit\",\"MemoryParent-cancelled/59zivmjk/0/1\",\"Pay/8wl0qsb3f8/0\"]":1,"keys/use/0/step count":2,"keys/use/0/step over unfinished MemoryParent-cancelled/59zivmjk/0/1/1/0/1":1}')
--
INSERT INTO sluice.sluice_cell VALUES (117, '', 2, '{"keys/recorded":2}')
--
INSERT INTO sluice.sluice_cell VALUES (57, '', 0, '{"keys/use/0/item.{\"label\":\"a\"}":820474534924647,"keys/use/0/item.{\"label\":\"b\"}":2391674823347122,"keys/use/0/item.{\"label\":\"c\"}":3415976268197950,"undo/branches":6037795248598,"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (67, '', 0, '{"keys/use/0/callee [\"input\",\"MemoryGrandparent-afterPayment/hh5nwevb/0/1\",2273113111354471]":1,"keys/use/0/callee [\"visit\",\"MemoryGrandparent-afterPayment/hh5nwevb/0/1\",\"Work/8wl0qsb3f8/0\"]":0,"keys/use/0/attempt":2875573762369670,"keys/use/0/call":2273113111354471,"keys/use/0/callee [\"piece\",\"MemoryGrandparent-afterPayment/hh5nwevb/0/1\",0,{\"state\":1,\"number\":1}]":1,"keys/use/0/callee [\"input\",\"MemoryGrandparent-afterPayment/hh5nwevb/0/1/0/1\",2273113111354471]":1,"keys/use/0/callee [\"visit\",\"MemoryGrandparent-afterPayment/hh5nwevb/0/1/0/1\",\"Notify/8wl0qsb3f8/0\"]":0,"keys/use/0/callee [\"visit\",\"MemoryGrandparent-afterPayment/hh5nwevb/0/1/0/1\",\"Pay/8wl0qsb3f8/0\"]":1,"keys/use/0/step count":2,"keys/use/0/step over unfinished MemoryGrandparent-afterPayment/hh5nwevb/0/1/0/1/1/0/1":1}')
--
INSERT INTO sluice.sluice_cell VALUES (20, '', 0, '{"undo/branches":2753953085026610,"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (20, 'last join', 0, '[20,0,1,"all",1799156469211,[2,0,0,0],[["air",0,0,6259],["hotel",0,0,7022]]]')
--
INSERT INTO sluice.sluice_cell VALUES (66, '', 0, '{"keys/use/0/attempt":3160898226417849,"keys/use/0/call":2273113111354471,"keys/use/0/callee [\"input\",\"MemoryRepeater-running/osn45z8q/0/1\",2273113111354471]":1,"keys/use/0/callee [\"visit\",\"MemoryRepeater-running/osn45z8q/0/1\",\"Notify/8wl0qsb3f8/0\"]":0,"keys/use/0/callee [\"visit\",\"MemoryRepeater-running/osn45z8q/0/1\",\"Pay/8wl0qsb3f8/0\"]":1,"keys/use/0/step count":5,"keys/use/0/step over unfinished MemoryRepeater-running/osn45z8q/0/1/1/0/1":1,"keys/use/0/callee [\"visit\",\"MemoryRepeater-running/osn45z8q/0/1\",\"Ship/8wl0qsb3f8/0\"]":2,"keys/use/0/callee [\"ended\",\"MemoryRepeater-running/osn45z8q/0/1\",1,{\"state\":1,\"number\":1}]":1,"keys/use/0/step over unfinished MemoryRepeater-running/osn45z8q/0/1/1.2/0/1":1}')
--
INSERT INTO sluice.sluice_cell VALUES (65, '', 0, '{"keys/use/0/attempt":2875573762369670,"keys/use/0/call":2273113111354471,"keys/use/0/callee [\"input\",\"MemoryParent-rollingBack/hgyg5yfz/0/1\",2273113111354471]":1,"keys/use/0/callee [\"visit\",\"MemoryParent-rollingBack/hgyg5yfz/0/1\",\"Notify/8wl0qsb3f8/0\"]":0,"keys/use/0/callee [\"visit\",\"MemoryParent-rollingBack/hgyg5yfz/0/1\",\"Pay/8wl0qsb3f8/0\"]":1,"keys/use/0/step count":2,"keys/use/0/step over unfinished MemoryParent-rollingBack/hgyg5yfz/0/1/1/0/1":1,"keys/use/0/callee [\"visit\",\"MemoryParent-rollingBack/hgyg5yfz/0/1\",\"Ship/8wl0qsb3f8/0\"]":2,"keys/use/0/callee [\"ended\",\"MemoryParent-rollingBack/hgyg5yfz/0/1\",1,{\"state\":1,\"number\":1}]":1}')
--
INSERT INTO sluice.sluice_cell VALUES (117, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (118, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (119, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (120, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (121, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (2, '', 3, '{"keys/recorded":3}')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 3, '{"keys/recorded":3}')
--
INSERT INTO sluice.sluice_cell VALUES (4, '', 3, '{"keys/recorded":3}')
--
INSERT INTO sluice.sluice_cell VALUES (6, '', 3, '{"keys/recorded":3}')
--
INSERT INTO sluice.sluice_cell VALUES (8, '', 3, '{"keys/recorded":3}')
--
INSERT INTO sluice.sluice_cell VALUES (14, '', 3, '{"keys/recorded":3}')
--
INSERT INTO sluice.sluice_cell VALUES (44, '', 0, '{"keys/use/0/value.a":3528035814718533,"undo/branches":6037795248598,"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (44, 'last join', 0, '[44,0,1,"all",1799156475845,[3,0,0,0],[[0,0,47,1342],[1,0,1389,1038],[2,0,2427,1019]]]')
--
INSERT INTO sluice.sluice_cell VALUES (45, '', 0, '{"keys/use/0/value.a":3528035814718533,"undo/branches":6037795248598,"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (78, '', 0, '{"keys/use/0/count":2,"keys/use/0/named.a":3528035814718533,"keys/use/0/sample [\"a\",\"a\"]":0,"keys/unused":0}')
--
INSERT INTO sluice.sluice_cell VALUES (71, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (72, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (12, '', 3, '{"keys/recorded":3,"keys/4/0":1}')
--
INSERT INTO sluice.sluice_cell VALUES (12, 'left visit', 3, '[12,3,"moved"]')
--
INSERT INTO sluice.sluice_cell VALUES (79, '', 0, '{"keys/use/0/count":2,"keys/use/0/named.a":3528035814718533,"keys/use/0/sample [\"a\",\"a\"]":0,"keys/unused":0}')
--
INSERT INTO sluice.sluice_cell VALUES (78, 'last join', 0, '[78,0,1,"all",1799156475991,[0,0,2,0],[["a",2,0,6675],["b",2,28,6647]]]')
--
INSERT INTO sluice.sluice_cell VALUES (80, 'last join', 0, '[80,0,1,"any",1799156474682,[0,1,0,1],[["slow",1,0,11419,1,"BranchTimeout: State ''Work'': branch ''slow'' took longer than 10s"],["patient",3,135,null]]]')
--
INSERT INTO sluice.sluice_cell VALUES (21, '', 0, '{"undo/branches":2753953085026610,"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (21, 'last join', 0, '[21,0,1,"all",1799156469211,[2,0,0,0],[["air",0,1,6258],["hotel",0,1,7118]]]')
--
INSERT INTO sluice.sluice_cell VALUES (85, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (85, 'final visit', 0, '[85,1]')
--
INSERT INTO sluice.sluice_cell VALUES (1, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (2, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (4, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (5, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (6, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (7, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (8, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (9, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (12, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (13, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (14, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (15, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (16, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (17, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (42, '', 0, '{"undo/branches":2253284462677751,"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (42, 'last join', 0, '[42,0,1,"all",1799156474010,[1,0,0,0],[["lamp",0,0,3194]]]')
--
INSERT INTO sluice.sluice_cell VALUES (87, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (87, 'final visit', 0, '[87,1]')
--
INSERT INTO sluice.sluice_cell VALUES (101, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (102, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (103, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (104, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (105, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (106, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (107, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (108, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (109, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (110, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (111, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (112, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (113, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (114, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (115, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (116, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (23, '', 0, '{"undo/branches":2753953085026610,"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (23, 'last join', 0, '[23,0,1,"all",1799156473820,[2,0,0,0],[["air",0,0,2412],["hotel",0,0,4337]]]')
--
INSERT INTO sluice.sluice_cell VALUES (24, '', 0, '{"undo/branches":2753953085026610,"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (24, 'last join', 0, '[24,0,1,"all",1799156473820,[2,0,0,0],[["air",0,0,2412],["hotel",0,0,4337]]]')
--
INSERT INTO sluice.sluice_cell VALUES (28, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (28, 'last join', 0, '[28,0,1,"all",1799156473870,[2,0,0,0],[["air",0,0,2362],["hotel",0,0,4331]]]')
--
INSERT INTO sluice.sluice_cell VALUES (29, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (29, 'last join', 0, '[29,0,1,"all",1799156473871,[2,0,0,0],[["air",0,0,2362],["hotel",0,0,4330]]]')
--
INSERT INTO sluice.sluice_cell VALUES (30, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (30, 'last join', 0, '[30,0,1,"all",1799156473871,[2,0,0,0],[["air",0,0,2362],["hotel",0,0,4330]]]')
--
INSERT INTO sluice.sluice_cell VALUES (1, '', 2, '{"keys/recorded":2}')
--
INSERT INTO sluice.sluice_cell VALUES (2, '', 2, '{"keys/recorded":2}')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 2, '{"keys/recorded":2}')
--
INSERT INTO sluice.sluice_cell VALUES (4, '', 2, '{"keys/recorded":2}')
--
INSERT INTO sluice.sluice_cell VALUES (5, '', 2, '{"keys/recorded":2}')
--
INSERT INTO sluice.sluice_cell VALUES (6, '', 2, '{"keys/recorded":2}')
--
INSERT INTO sluice.sluice_cell VALUES (7, '', 2, '{"keys/recorded":2}')
--
INSERT INTO sluice.sluice_cell VALUES (8, '', 2, '{"keys/recorded":2}')
--
INSERT INTO sluice.sluice_cell VALUES (9, '', 2, '{"keys/recorded":2}')
--
INSERT INTO sluice.sluice_cell VALUES (12, '', 2, '{"keys/recorded":2}')
--
INSERT INTO sluice.sluice_cell VALUES (13, '', 2, '{"keys/recorded":2}')
--
INSERT INTO sluice.sluice_cell VALUES (14, '', 2, '{"keys/recorded":2}')
--
INSERT INTO sluice.sluice_cell VALUES (15, '', 2, '{"keys/recorded":2}')
--
INSERT INTO sluice.sluice_cell VALUES (16, '', 2, '{"keys/recorded":2}')
--
INSERT INTO sluice.sluice_cell VALUES (17, '', 2, '{"keys/recorded":2}')
--
INSERT INTO sluice.sluice_cell VALUES (110, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (111, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (112, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (113, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (102, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (103, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (92, 'total', 0, '1')
--
INSERT INTO sluice.sluice_cell VALUES (92, 'once results', 0, '{"seq":0,"results":{"Once-finished/wmw43hdq/0":{"stored":{"target":"Report","payload":"null","later":null,"cells":"{\"total\":\"1\"}","version":1},"before":{"total":"0"},"isWork":true}},"replaceable":{}}')
--
INSERT INTO sluice.sluice_cell VALUES (105, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (104, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (107, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (106, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (114, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (115, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (109, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (108, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (116, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (118, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (119, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (121, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (49, '', 0, '{"undo/branches":6037795248598,"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (49, 'last join', 0, '[49,0,1,"all",1799156474153,[3,0,0,0],[["a",0,0,3082],["b",0,3082,2057],["c",0,5139,1538]]]')
--
INSERT INTO sluice.sluice_cell VALUES (53, '', 0, '{"undo/branches":6037795248598,"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (53, 'last join', 0, '[53,0,1,"all",1799156474188,[3,0,0,0],[[0,0,0,3047],[1,0,3047,2057],[2,0,5104,1538]]]')
--
INSERT INTO sluice.sluice_cell VALUES (61, '', 0, '{"undo/branches":6037795248598,"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (61, 'last join', 0, '[61,0,1,"all",1799156474304,[3,0,0,0],[["a",0,34,2898],["b",0,2932,2102],["c",0,5069,1458]]]')
--
INSERT INTO sluice.sluice_cell VALUES (117, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (57, 'last join', 0, '[57,0,1,"all",1799156475925,[3,0,0,0],[[0,0,0,2348],[1,0,2348,1662],[2,0,4010,1151]]]')
--
INSERT INTO sluice.sluice_cell VALUES (104, '', 2, '{"keys/recorded":2}')
--
INSERT INTO sluice.sluice_cell VALUES (105, '', 2, '{"keys/recorded":2}')
--
INSERT INTO sluice.sluice_cell VALUES (77, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (119, '', 2, '{"keys/recorded":1,"keys/unused":2}')
--
INSERT INTO sluice.sluice_cell VALUES (133, '', 2, '{"keys/0/0":3,"keys/recorded":2}')
--
INSERT INTO sluice.sluice_cell VALUES (79, 'last join', 0, '[79,0,1,"all",1799156476019,[0,1,1,0],[["a",1,0,14480,1,"pay is down"],["b",2,0,14480]]]')
--
INSERT INTO sluice.sluice_cell VALUES (81, 'last join', 0, '[81,0,1,"allSettled",1799156474818,[0,1,0,1],[["slow",1,1,11509,1,"BranchTimeout: State ''Work'': branch ''slow'' took longer than 10s"],["patient",3,1,null]]]')
--
INSERT INTO sluice.sluice_cell VALUES (45, 'last join', 0, '[45,0,1,"all",1799156475893,[3,0,0,0],[[0,0,0,1342],[1,0,1342,1037],[2,0,2379,1020]]]')
--
INSERT INTO sluice.sluice_cell VALUES (13, '', 5, '{"keys/recorded":5,"keys/4/0":3}')
--
INSERT INTO sluice.sluice_cell VALUES (13, '', 6, '{"keys/recorded":6,"keys/4/0":4}')
--
INSERT INTO sluice.sluice_cell VALUES (13, '', 7, '{"keys/recorded":7,"keys/4/0":4}')
--
INSERT INTO sluice.sluice_cell VALUES (75, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (12, 'earlier visits', 3, '{"origin":"Order-retried/6htlbxea","visits":[{"place":"Reserve","payload":"null","version":1,"work":{"id":"Order-retried","origin":"Order-retried/6htlbxea","seq":0,"undone":[""],"once":{"hasGaps":true}}},{"place":"Pay","payload":"null","version":1,"work":{"id":"Order-retried","origin":"Order-retried/6htlbxea","seq":1,"undone":[""],"once":{}}},{"place":"Notify","payload":"null","version":1,"work":{"id":"Order-retried","origin":"Order-retried/6htlbxea","seq":2,"once":{}}},{"place":"Ship","payload":"null","version":1,"work":{"id":"Order-retried","origin":"Order-retried/6htlbxea","seq":3,"once":{},"lives":{},"compensated":[],"isComplete":false}}]}')
--
INSERT INTO sluice.sluice_cell VALUES (13, '', 3, '{"keys/recorded":3,"keys/4/0":1}')
--
INSERT INTO sluice.sluice_cell VALUES (13, 'left visit', 3, '[13,3,"moved"]')
--
INSERT INTO sluice.sluice_cell VALUES (13, 'earlier visits', 3, '{"origin":"Order-retriedAndCancelled/yu4wjo4y","visits":[{"place":"Reserve","payload":"null","version":1,"work":{"id":"Order-retriedAndCancelled","origin":"Order-retriedAndCancelled/yu4wjo4y","seq":0,"undone":[""],"once":{"hasGaps":true}}},{"place":"Pay","payload":"null","version":1,"work":{"id":"Order-retriedAndCancelled","origin":"Order-retriedAndCancelled/yu4wjo4y","seq":1,"undone":[""],"once":{}}},{"place":"Notify","payload":"null","version":1,"work":{"id":"Order-retriedAndCancelled","origin":"Order-retriedAndCancelled/yu4wjo4y","seq":2,"once":{}}},{"place":"Ship","payload":"null","version":1,"work":{"id":"Order-retriedAndCancelled","origin":"Order-retriedAndCancelled/yu4wjo4y","seq":3,"once":{},"lives":{},"compensated":[],"isComplete":false}}]}')
--
INSERT INTO sluice.sluice_cell VALUES (115, '', 2, '{"keys/recorded":1,"keys/unused":2}')
--
INSERT INTO sluice.sluice_cell VALUES (116, '', 2, '{"keys/recorded":1,"keys/unused":2}')
--
INSERT INTO sluice.sluice_cell VALUES (12, '', 4, '{"keys/recorded":4,"keys/4/0":2}')
--
INSERT INTO sluice.sluice_cell VALUES (13, '', 4, '{"keys/recorded":4,"keys/4/0":2}')
--
INSERT INTO sluice.sluice_cell VALUES (131, '', -1, '{"keys/0/0":1}')
--
INSERT INTO sluice.sluice_cell VALUES (131, 'earlier visits', -1, '{"origin":"Repeater-running/6zxxwu4c/0/2","visits":[{"place":"Notify","payload":"null","version":1,"work":{"id":"Repeater-running/6zxxwu4c/0/1","origin":"Repeater-running/6zxxwu4c/0/1","seq":0,"once":{}}},{"place":"Pay","payload":"null","version":1,"work":{"id":"Repeater-running/6zxxwu4c/0/1","origin":"Repeater-running/6zxxwu4c/0/1","seq":1,"undone":[""],"once":{}}},{"place":"Ship","payload":"null","version":1,"work":{"id":"Repeater-running/6zxxwu4c/0/1","origin":"Repeater-running/6zxxwu4c/0/1","seq":2,"once":{},"lives":{},"compensated":[],"isComplete":false}}]}')
--
INSERT INTO sluice.sluice_cell VALUES (132, '', -1, '{"keys/0/0":1}')
--
INSERT INTO sluice.sluice_cell VALUES (132, 'earlier visits', -1, '{"origin":"Repeater-successorFailed/3tzhh3i2/0/2","visits":[{"place":"Notify","payload":"null","version":1,"work":{"id":"Repeater-successorFailed/3tzhh3i2/0/1","origin":"Repeater-successorFailed/3tzhh3i2/0/1","seq":0,"once":{}}},{"place":"Pay","payload":"null","version":1,"work":{"id":"Repeater-successorFailed/3tzhh3i2/0/1","origin":"Repeater-successorFailed/3tzhh3i2/0/1","seq":1,"undone":[""],"once":{}}},{"place":"Ship","payload":"null","version":1,"work":{"id":"Repeater-successorFailed/3tzhh3i2/0/1","origin":"Repeater-successorFailed/3tzhh3i2/0/1","seq":2,"once":{},"lives":{},"compensated":[],"isComplete":false}}]}')
--
INSERT INTO sluice.sluice_cell VALUES (133, '', -1, '{"keys/0/0":1}')
--
INSERT INTO sluice.sluice_cell VALUES (133, 'earlier visits', -1, '{"origin":"Repeater-finished/tv7oja4d/0/2","visits":[{"place":"Notify","payload":"null","version":1,"work":{"id":"Repeater-finished/tv7oja4d/0/1","origin":"Repeater-finished/tv7oja4d/0/1","seq":0,"once":{}}},{"place":"Pay","payload":"null","version":1,"work":{"id":"Repeater-finished/tv7oja4d/0/1","origin":"Repeater-finished/tv7oja4d/0/1","seq":1,"undone":[""],"once":{}}},{"place":"Ship","payload":"null","version":1,"work":{"id":"Repeater-finished/tv7oja4d/0/1","origin":"Repeater-finished/tv7oja4d/0/1","seq":2,"once":{},"lives":{},"compensated":[],"isComplete":false}}]}')
--
INSERT INTO sluice.sluice_cell VALUES (131, '', 0, '{"keys/0/0":2,"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (132, '', 0, '{"keys/0/0":2,"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (133, '', 0, '{"keys/0/0":2,"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (131, '', 1, '{"keys/0/0":3,"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (132, '', 1, '{"keys/0/0":3,"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (133, '', 1, '{"keys/0/0":3,"keys/recorded":1}')
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (1, 97, 'before 1', 'signal', 'Tip', 'null', 1799156475338, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (2, 97, NULL, 'by', '1', '"ada"', 1799156475338, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (3, 100, 'before 1', 'signal', 'Tip', 'null', 1799156475366, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (4, 100, NULL, 'by', '3', '"ada"', 1799156475366, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (5, 97, 'before 2', 'signal', 'Tip', 'null', 1799156475578, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (6, 97, NULL, 'by', '5', '"ada"', 1799156475578, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (8, 97, 'before 3', 'signal', 'Go', 'null', 1799156477132, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (9, 97, NULL, 'by', '8', '"ada"', 1799156477132, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (10, 65, 'sluice-made:dd48bc4b-abaf-43f9-8342-b783c372b854', 'cancel', '', 'null', 1799156477647, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (11, 99, 'before 1', 'signal', 'Tip', 'null', 1799156478347, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (12, 99, NULL, 'by', '11', '"ada"', 1799156478347, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (13, 27, 'sluice-made:eabb8737-3d2b-4154-9871-ea4a2e3f3c2a', 'cancel', '', 'null', 1799156478315, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (14, 21, 'sluice-made:ca223c40-47d0-4281-842b-7a5f963dd847', 'cancel', '', 'null', 1799156478795, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (7, 100, 'sluice-made:046b609b-5846-4100-a839-75741e363fa0', 'cancel', '', 'null', 1799156476622, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (15, 99, 'before 3', 'signal', 'Go', 'null', 1799156479738, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (16, 99, NULL, 'by', '15', '"ada"', 1799156479738, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (17, 87, 'sluice-made:6cb86b9e-f7bf-4c33-987a-235dba28741c', 'cancel', '', 'null', 1799156480174, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (18, 24, 'sluice-made:288ff837-688d-4fea-87a6-f31e6dd1cd9a', 'cancel', '', 'null', 1799156480544, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (19, 30, 'sluice-made:da536644-7d61-4bf7-aee3-ca5c125f17da', 'cancel', '', 'null', 1799156480545, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (21, 8, 'sluice-made:e1407fee-0482-4855-856b-a04efca2ad9c', 'cancel', '', 'null', 1799156481186, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (22, 45, 'sluice-made:80e978d8-d084-4d40-b724-ed2185bc7075', 'cancel', '', 'null', 1799156481230, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (27, 78, 'sluice-made:23f61971-6cfb-4a7f-a982-26dcbe04650b', 'cancel', '', 'null', 1799156482507, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (20, 4, 'sluice-made:d45180bd-45a0-45eb-ad1d-92271d2f7dbc', 'pause', '', 'null', 1799156481159, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (24, 71, NULL, 'ended', 'Parent-finished/9drjqj8n/0/1', 'null', 1799156481279, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (25, 72, NULL, 'ended', 'Parent-rollingBack/e2cvpvl0/0/1', 'null', 1799156481318, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (26, 77, NULL, 'ended', 'UndoneCall-finished/0jt6u728/0/1', 'null', 1799156481513, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (29, 73, NULL, 'ended', 'Parent-childFailed/23mnnn5m/0/1', 'null', 1799156483976, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (32, 72, 'sluice-made:cf6e580a-59a7-4981-84f2-6410f87460b8', 'cancel', '', 'null', 1799156484135, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (33, 119, 'sluice-made:fe04129d-0702-42fc-a353-8d1ad612c444', 'cancel', 'caller', 'null', 1799156484826, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (23, 6, 'sluice-made:627de90a-95c7-4583-9faa-64347d8a18c1', 'cancel', '', 'null', 1799156481159, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (35, 119, 'sluice-made:9ee4788d-514f-4d77-937d-4fee350cf831', 'cancel', 'caller', 'null', 1799156485631, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (34, 118, 'sluice-made:71bf81be-5727-48a8-a91e-02ed1a881b8d', 'pause', 'caller', 'null', 1799156484826, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (36, 83, NULL, 'ended', 'TimedOutChild-blocked/11y0x7ke/0/1', 'null', 1799156488294, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (28, 74, NULL, 'ended', 'Repeater-running/6zxxwu4c/0/1', 'null', 1799156483854, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (30, 75, NULL, 'ended', 'Repeater-finished/tv7oja4d/0/1', 'null', 1799156483976, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (31, 76, NULL, 'ended', 'Repeater-successorFailed/3tzhh3i2/0/1', 'null', 1799156483976, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (38, 79, NULL, 'ended', 'Batch-siblingFailed/p1r0i8w0/0/1.a', 'null', 1799156490332, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (37, 75, NULL, 'ended', 'Repeater-finished/tv7oja4d/0/2', 'null', 1799156490177, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (39, 76, NULL, 'ended', 'Repeater-successorFailed/3tzhh3i2/0/2', 'null', 1799156491067, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (40, 10, 'sluice-made:f960054f-d338-43b8-b23a-20acab1cccf2', 'cancel', '', 'null', 1799156515249, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (41, 19, 'sluice-made:09588e17-bd4e-48cd-ad03-53f79a62539a', 'cancel', '', 'null', 1799156515306, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (42, 39, 'sluice-made:b1fe4e0e-d22a-4929-9041-179e12b4bda3', 'cancel', '', 'null', 1799156515306, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (43, 56, 'sluice-made:e8f77d77-b4fa-42cc-bf1d-49aa51271acb', 'cancel', '', 'null', 1799156515307, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (44, 52, 'sluice-made:3c5084c6-cfde-4611-a4c9-64595363f89f', 'cancel', '', 'null', 1799156515307, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (45, 60, 'sluice-made:ee7b7072-6f14-425f-a0ce-8cfcaea65b7e', 'cancel', '', 'null', 1799156515307, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (46, 48, 'sluice-made:0cc88551-353a-4f61-908f-b2ee786b41c5', 'cancel', '', 'null', 1799156515307, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (47, 41, 'sluice-made:efed15d1-40ec-4aa8-949d-274f959c3c89', 'cancel', '', 'null', 1799156515306, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (48, 70, 'sluice-made:6d1c1a8f-826e-4e39-998b-1f067e58166c', 'cancel', '', 'null', 1799156515307, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (49, 85, 'sluice-made:2a494ff9-64db-41df-a113-2e3c4b6c3221', 'cancel', '', 'null', 1799156515307, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (50, 64, 'sluice-made:5294709b-660c-4dbb-a8fe-0408b777c878', 'cancel', '', 'null', 1799156515307, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (51, 86, 'sluice-made:f266386b-646a-40b9-b5c4-f112972aa1f9', 'cancel', '', 'null', 1799156515307, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (52, 98, 'whileDown 0', 'signal', 'Tip', 'null', 1799156515308, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (53, 98, NULL, 'by', '52', '"ada"', 1799156515308, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (54, 98, 'whileDown 1', 'ask', 'Hint', 'null', 1799156516142, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (55, 98, NULL, 'by', '54', '"ada"', 1799156516142, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (56, 98, 'whileDown 2', 'signal', 'Go', 'null', 1799156516206, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (57, 98, NULL, 'by', '56', '"ada"', 1799156516206, true, NULL, NULL)
--
INSERT INTO sluice.sluice_migration VALUES (1, '2027-01-05 13:40:52.412641+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (2, '2027-01-05 13:40:52.412641+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (3, '2027-01-05 13:40:52.412641+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (4, '2027-01-05 13:40:52.412641+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (5, '2027-01-05 13:40:52.412641+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (6, '2027-01-05 13:40:52.412641+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (7, '2027-01-05 13:40:52.412641+00', 'sluice')
--
INSERT INTO sluice.sluice_note VALUES ('oldest format that may write', '7')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Order', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of SkippedRollback', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of OnFailure', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Branches', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of PlainBranches', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Catch', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of AfterCatch', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Receipt', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of AfterJoin', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Hedge', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of UndoAndCatch', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of HedgeWithUndo', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Activity', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of PlainItems', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of ItemCatch', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of NamedItems', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of UnnamedItems', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of UnnamedObjects', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of StreamedItems', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of MemoryRepeater', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of MemoryParent', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of MemoryGrandparent', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of ParentChild', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Parent', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of RepeaterChild', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of UndoneCallChild', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Repeater', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of UndoneCall', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of BatchChild', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Batch', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of StallingChild', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Stalling', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of SettlingChild', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of LimitedCallChild', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Settling', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of LimitedCall', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of TimedOutChildChild', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of TimedOutChild', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Final', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Store', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of StoreAndCatch', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Once', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Reminder', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Inbox', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Delay', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Order', '{"Reserve":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Pay\"],\"unfinished\":false}]}","Pay":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Notify\"],\"unfinished\":true}]}","Notify":"{\"kind\":\"task\",\"policies\":[]}","Ship":"{\"kind\":\"task\",\"policies\":[]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of SkippedRollback', '{"Reserve":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Pay\"],\"unfinished\":false}]}","Pay":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Notify\"],\"unfinished\":true}]}","Notify":"{\"kind\":\"task\",\"policies\":[]}","Ship":"{\"kind\":\"task\",\"policies\":[]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of OnFailure', '{"Reserve":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Pay\"],\"unfinished\":false}]}","Pay":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Notify\"],\"unfinished\":true}]}","Notify":"{\"kind\":\"task\",\"policies\":[]}","Ship":"{\"kind\":\"task\",\"policies\":[]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Branches', '{"Work":"{\"kind\":\"split\",\"branches\":[\"air\",\"hotel\"],\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":[\"air\",\"hotel\"],\"journaled\":[\"air\",\"hotel\"],\"policies\":[],\"unfinishedBranches\":[\"air\",\"hotel\"]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Catch', '{"Work":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"catch\"}]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of PlainBranches', '{"Work":"{\"kind\":\"split\",\"branches\":[\"air\",\"hotel\"],\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":[\"air\",\"hotel\"],\"journaled\":[\"air\",\"hotel\"],\"policies\":[],\"unfinishedBranches\":[]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Activity', '{"Work":"{\"kind\":\"split\",\"branches\":[\"lamp\"],\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":[\"lamp\"],\"journaled\":[\"lamp\"],\"policies\":[],\"unfinishedBranches\":[\"lamp\"]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of AfterCatch', '{"Work":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"catch\"},{\"kind\":\"compensate\",\"targets\":[\"Confirm\"],\"unfinished\":false}]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of AfterJoin', '{"Work":"{\"kind\":\"split\",\"branches\":[\"air\",\"hotel\"],\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":[],\"journaled\":[\"air\",\"hotel\"],\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Confirm\"],\"unfinished\":false}]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Receipt', '{"Pay":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Confirm\"],\"unfinished\":false}]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of UnnamedItems', '{"Work":"{\"kind\":\"forEach\",\"concurrency\":1,\"strategy\":{\"_tag\":\"all\"},\"compensated\":true,\"journaled\":true,\"policies\":[],\"unfinishedBranches\":[\"\"]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of HedgeWithUndo', '{"Work":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Confirm\"],\"unfinished\":true,\"undo\":true},{\"kind\":\"guard\"}]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of ItemCatch', '{"Work":"{\"kind\":\"forEach\",\"concurrency\":1,\"strategy\":{\"_tag\":\"all\"},\"compensated\":false,\"journaled\":true,\"itemPolicies\":[{\"kind\":\"catch\"}],\"policies\":[]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of UnnamedObjects', '{"Work":"{\"kind\":\"forEach\",\"concurrency\":1,\"strategy\":{\"_tag\":\"all\"},\"compensated\":true,\"journaled\":true,\"policies\":[],\"unfinishedBranches\":[\"\"]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Repeater', '{"Work":"{\"kind\":\"call\",\"callee\":\"RepeaterChild\",\"policies\":[{\"kind\":\"retry\"}]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of BatchChild', '{"Notify":"{\"kind\":\"task\",\"policies\":[]}","Pay":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Ship\"],\"unfinished\":true,\"undo\":true}]}","Ship":"{\"kind\":\"task\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of SettlingChild', '{"Notify":"{\"kind\":\"task\",\"policies\":[]}","Pay":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Ship\"],\"unfinished\":true,\"undo\":true}]}","Ship":"{\"kind\":\"task\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Final', '{"Pay":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Ship\"],\"unfinished\":true,\"undo\":true}]}","Ship":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Notify\"],\"unfinished\":true,\"undo\":true}]}","Notify":"{\"kind\":\"task\",\"policies\":[]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of StoreAndCatch', '{"Work":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"catch\"}]}","Report":"{\"kind\":\"task\",\"policies\":[]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Delay', '{"Work":"{\"kind\":\"task\",\"policies\":[]}","Ship":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"after\",\"limit\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":7776000000}}]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of TimedOutChildChild', '{"name":"TimedOutChildChild","version":1,"start":"Notify","durable":true,"places":{"Notify":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Pay"],"redacted":false},"Pay":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Ship"],"redacted":false},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of SettlingChild', '{"name":"SettlingChild","version":1,"start":"Notify","durable":true,"places":{"Notify":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Pay"],"redacted":false},"Pay":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Ship"],"redacted":false},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of BatchChild', '{"name":"BatchChild","version":1,"start":"Notify","places":{"Notify":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Pay"],"redacted":false},"Pay":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Ship"],"redacted":false},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Parent', '{"name":"Parent","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of ParentChild', '{"name":"ParentChild","version":1,"start":"Notify","places":{"Notify":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Pay"],"redacted":false},"Pay":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Ship"],"redacted":false},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of ItemCatch', '{"name":"ItemCatch","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false,"kept":{"":{"schema":{"definitions":{},"schema":{"type":"null"}},"signal":null}}},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of HedgeWithUndo', '{"name":"HedgeWithUndo","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of UndoAndCatch', '{"Work":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Confirm\"],\"unfinished\":true,\"undo\":true},{\"kind\":\"catch\"}]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of PlainItems', '{"Work":"{\"kind\":\"forEach\",\"concurrency\":1,\"strategy\":{\"_tag\":\"all\"},\"compensated\":true,\"journaled\":true,\"policies\":[],\"unfinishedBranches\":[]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of StreamedItems', '{"Work":"{\"kind\":\"forEach\",\"concurrency\":1,\"strategy\":{\"_tag\":\"all\"},\"compensated\":true,\"journaled\":true,\"policies\":[],\"unfinishedBranches\":[\"\"]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of UndoneCallChild', '{"Notify":"{\"kind\":\"task\",\"policies\":[]}","Pay":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Ship\"],\"unfinished\":true,\"undo\":true}]}","Ship":"{\"kind\":\"task\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Batch', '{"Work":"{\"kind\":\"forEach\",\"callee\":\"BatchChild\",\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":false,\"journaled\":false,\"policies\":[]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of LimitedCallChild', '{"Notify":"{\"kind\":\"task\",\"policies\":[]}","Pay":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Ship\"],\"unfinished\":true,\"undo\":true}]}","Ship":"{\"kind\":\"task\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of TimedOutChildChild', '{"Notify":"{\"kind\":\"task\",\"policies\":[]}","Pay":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Ship\"],\"unfinished\":true,\"undo\":true}]}","Ship":"{\"kind\":\"task\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Reminder', '{"Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[{\"kind\":\"after\",\"limit\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":200}},{\"kind\":\"after\",\"limit\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":1728000000}},{\"kind\":\"after\",\"limit\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":7776000000}}]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Inbox', '{"Work":"{\"kind\":\"task\",\"policies\":[]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Tip\",\"Hint\",\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of SkippedRollback', '{"name":"SkippedRollback","version":1,"start":"Reserve","places":{"Reserve":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Pay"],"redacted":false},"Pay":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Notify"],"redacted":false},"Notify":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Ship"],"redacted":false},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of TimedOutChild', '{"name":"TimedOutChild","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of StallingChild', '{"name":"StallingChild","version":1,"start":"Notify","durable":true,"places":{"Notify":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Pay"],"redacted":false},"Pay":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Ship"],"redacted":false},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Batch', '{"name":"Batch","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Repeater', '{"name":"Repeater","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of UnnamedObjects', '{"name":"UnnamedObjects","version":1,"start":"Work","places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false,"kept":{"":{"schema":{"definitions":{},"schema":{"type":"null"}},"signal":null}}},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of MemoryRepeater', '{"name":"MemoryRepeater","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false,"final":true}},"signals":{},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Hedge', '{"Work":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"guard\"}]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of NamedItems', '{"Work":"{\"kind\":\"forEach\",\"concurrency\":1,\"strategy\":{\"_tag\":\"all\"},\"compensated\":true,\"journaled\":true,\"policies\":[],\"unfinishedBranches\":[\"\"]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of MemoryParent', '{"Work":"{\"kind\":\"call\",\"callee\":\"MemoryParentChild\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of MemoryGrandparent', '{"Work":"{\"kind\":\"call\",\"callee\":\"MemoryGrandparentMiddle\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of RepeaterChild', '{"Notify":"{\"kind\":\"task\",\"policies\":[]}","Pay":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Ship\"],\"unfinished\":true,\"undo\":true}]}","Ship":"{\"kind\":\"task\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of StallingChild', '{"Notify":"{\"kind\":\"task\",\"policies\":[]}","Pay":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Ship\"],\"unfinished\":true,\"undo\":true}]}","Ship":"{\"kind\":\"task\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of TimedOutChild', '{"Work":"{\"kind\":\"call\",\"callee\":\"TimedOutChildChild\",\"policies\":[]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Once', '{"Work":"{\"kind\":\"task\",\"policies\":[]}","Report":"{\"kind\":\"task\",\"policies\":[]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of OnFailure', '{"name":"OnFailure","version":1,"start":"Reserve","places":{"Reserve":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Pay"],"redacted":false},"Pay":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Notify"],"redacted":false},"Notify":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Ship"],"redacted":false},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Final', '{"name":"Final","version":1,"start":"Pay","durable":true,"places":{"Pay":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Ship"],"redacted":false},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Notify"],"redacted":false,"final":true},"Notify":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false,"final":true},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of LimitedCallChild', '{"name":"LimitedCallChild","version":1,"start":"Notify","durable":true,"places":{"Notify":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Pay"],"redacted":false},"Pay":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Ship"],"redacted":false},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of RepeaterChild', '{"name":"RepeaterChild","version":1,"start":"Notify","places":{"Notify":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Pay"],"redacted":false},"Pay":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Ship"],"redacted":false},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of UndoneCallChild', '{"name":"UndoneCallChild","version":1,"start":"Notify","durable":true,"places":{"Notify":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Pay"],"redacted":false},"Pay":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Ship"],"redacted":false},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of StreamedItems', '{"name":"StreamedItems","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false,"kept":{"":{"schema":{"definitions":{},"schema":{"type":"null"}},"signal":null}}},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of NamedItems', '{"name":"NamedItems","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false,"kept":{"":{"schema":{"definitions":{},"schema":{"type":"null"}},"signal":null}}},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Activity', '{"name":"Activity","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false,"kept":{"lamp":{"schema":{"definitions":{},"schema":{"type":"null"}},"signal":null}}},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of MemoryRepeater', '{"Work":"{\"kind\":\"call\",\"callee\":\"MemoryRepeaterChild\",\"policies\":[{\"kind\":\"retry\"}]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of ParentChild', '{"Notify":"{\"kind\":\"task\",\"policies\":[]}","Pay":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Ship\"],\"unfinished\":true,\"undo\":true}]}","Ship":"{\"kind\":\"task\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Parent', '{"Work":"{\"kind\":\"call\",\"callee\":\"ParentChild\",\"policies\":[]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of UndoneCall', '{"Work":"{\"kind\":\"call\",\"callee\":\"UndoneCallChild\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Confirm\"],\"unfinished\":true,\"undo\":true}]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Stalling', '{"Work":"{\"kind\":\"split\",\"branches\":[\"slow\",\"patient\"],\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"any\"},\"compensated\":[],\"journaled\":[],\"branchCallees\":{\"slow\":\"StallingChild\",\"patient\":\"StallingChild\"},\"branchPolicies\":{\"slow\":[{\"kind\":\"timeout\",\"duration\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":10000}}]},\"policies\":[]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Settling', '{"Work":"{\"kind\":\"split\",\"branches\":[\"slow\",\"patient\"],\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"allSettled\"},\"compensated\":[],\"journaled\":[],\"branchCallees\":{\"slow\":\"SettlingChild\",\"patient\":\"SettlingChild\"},\"branchPolicies\":{\"slow\":[{\"kind\":\"timeout\",\"duration\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":10000}}]},\"policies\":[]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of LimitedCall', '{"Work":"{\"kind\":\"call\",\"callee\":\"LimitedCallChild\",\"policies\":[{\"kind\":\"timeout\",\"duration\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":10000}}]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Store', '{"Work":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"retry\"}]}","Report":"{\"kind\":\"task\",\"policies\":[]}","Confirm":"{\"kind\":\"wait\",\"signals\":[\"Go\"],\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Branches', '{"name":"Branches","version":1,"start":"Work","places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false,"kept":{"air":{"schema":{"definitions":{},"schema":{"type":"null"}},"signal":null},"hotel":{"schema":{"definitions":{},"schema":{"type":"null"}},"signal":null}}},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Settling', '{"name":"Settling","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Stalling', '{"name":"Stalling","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of UndoneCall', '{"name":"UndoneCall","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of MemoryGrandparent', '{"name":"MemoryGrandparent","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false,"final":true}},"signals":{},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of MemoryParent', '{"name":"MemoryParent","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false,"final":true}},"signals":{},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of PlainItems', '{"name":"PlainItems","version":1,"start":"Work","places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false,"kept":{"":{"schema":{"definitions":{},"schema":{"type":"string"}},"signal":null}}},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of UnnamedItems', '{"name":"UnnamedItems","version":1,"start":"Work","places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false,"kept":{"":{"schema":{"definitions":{},"schema":{"type":"null"}},"signal":null}}},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of AfterJoin', '{"name":"AfterJoin","version":1,"start":"Work","places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false,"kept":{"air":{"schema":{"definitions":{},"schema":{"type":"null"}},"signal":null},"hotel":{"schema":{"definitions":{},"schema":{"type":"null"}},"signal":null}}},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Order', '{"name":"Order","version":1,"start":"Reserve","places":{"Reserve":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Pay"],"redacted":false},"Pay":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Notify"],"redacted":false},"Notify":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Ship"],"redacted":false},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Store', '{"name":"Store","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Report"],"redacted":false},"Report":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{"total":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of LimitedCall', '{"name":"LimitedCall","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of OnFailure', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Stalling', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of TimedOutChildChild', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of MemoryRepeater', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of UnnamedObjects', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Parent', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of AfterJoin', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of PlainBranches', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of UndoAndCatch', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Delay', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of StoreAndCatch', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('relatives of run 14 since 1799156456003', '[{"kind":"fork","workflow":"Order","id":"Order-forked+fork","seq":4}]')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of UndoAndCatch', '{"name":"UndoAndCatch","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Receipt', '{"name":"Receipt","version":1,"start":"Pay","places":{"Pay":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false},"Confirm":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of PlainBranches', '{"name":"PlainBranches","version":1,"start":"Work","places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false,"kept":{"air":{"schema":{"definitions":{},"schema":{"type":"null"}},"signal":null},"hotel":{"schema":{"definitions":{},"schema":{"type":"null"}},"signal":null}}},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Inbox', '{"name":"Inbox","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Tip":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false,"early":"keep"},"Hint":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false,"early":"drop","dropsInTurn":true},"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of StoreAndCatch', '{"name":"StoreAndCatch","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Report"],"redacted":false},"Report":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{"total":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Batch', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of StallingChild', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of TimedOutChild', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of StreamedItems', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of MemoryGrandparent', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of UndoneCall', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Receipt', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Catch', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of UnnamedItems', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Reminder', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Hedge', '{"name":"Hedge","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of AfterCatch', '{"name":"AfterCatch","version":1,"start":"Work","places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Once', '{"name":"Once","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Report"],"redacted":false},"Report":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{"total":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of SkippedRollback', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of BatchChild', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of SettlingChild', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Final', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of MemoryParent', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of UndoneCallChild', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of PlainItems', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Activity', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of HedgeWithUndo', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Inbox', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Once', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Catch', '{"name":"Catch","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Delay', '{"name":"Delay","version":1,"start":"Work","durable":true,"places":{"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Ship"],"redacted":false},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Reminder', '{"name":"Reminder","version":1,"start":"Confirm","durable":true,"places":{"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Go":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true},"RejectedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["Rejected"]},"cause":{}},"required":["_tag","cause"],"additionalProperties":true}},"schema":{"anyOf":[{"$ref":"#/$defs/CompensationFailedEncoded"},{"$ref":"#/$defs/RejectedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Branches', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of RepeaterChild', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of LimitedCallChild', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Settling', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of ItemCatch', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of ParentChild', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Repeater', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of AfterCatch', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Order', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Hedge', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of NamedItems', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Store', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of LimitedCall', '1048576')
--
INSERT INTO sluice.sluice_part VALUES (18, 0, 1, 'Work', 'unfinished', 'hotel', '"hotel"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (19, 0, 1, 'Work', 'unfinished', 'hotel', '"hotel"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (18, 0, 2, 'Work', 'branch', 'air', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (19, 0, 2, 'Work', 'branch', 'air', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (20, 0, 2, 'Work', 'branch', 'air', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (21, 0, 2, 'Work', 'branch', 'air', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (22, 0, 2, 'Work', 'branch', 'air', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (1, 0, 0, 'Reserve', 'target', 'Pay', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (2, 0, 0, 'Reserve', 'target', 'Pay', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (3, 0, 0, 'Reserve', 'target', 'Pay', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (4, 0, 0, 'Reserve', 'target', 'Pay', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (7, 0, 0, 'Reserve', 'target', 'Pay', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (8, 0, 0, 'Reserve', 'target', 'Pay', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (10, 0, 0, 'Reserve', 'target', 'Pay', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (11, 0, 0, 'Reserve', 'target', 'Pay', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (14, 0, 0, 'Reserve', 'target', 'Pay', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (15, 0, 0, 'Reserve', 'target', 'Pay', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (16, 0, 0, 'Reserve', 'target', 'Pay', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (17, 0, 0, 'Reserve', 'target', 'Pay', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (26, 0, 0, 'Pay', 'target', 'Confirm', '"receipt 7"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (27, 0, 0, 'Pay', 'target', 'Confirm', '"receipt 7"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (31, 0, 0, 'Work', 'target', 'Confirm', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (36, 0, 0, 'Work', 'unfinished', '', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (38, 0, 0, 'Work', 'unfinished', '', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (39, 0, 0, 'Work', 'unfinished', '', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (40, 0, 0, 'Work', 'unfinished', 'lamp', '"lamp"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (41, 0, 0, 'Work', 'unfinished', 'lamp', '"lamp"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (62, 0, 0, 'Work', 'run', 'unfinished MemoryParent-duringPayment/njtotv7f/0/1/1/0/1', '"{\"path\":[\"MemoryParentChild\"],\"workKey\":\"MemoryParent-duringPayment/njtotv7f/0/1/1\",\"work\":{\"origin\":\"MemoryParent-duringPayment/njtotv7f/0/1\",\"seq\":1,\"generation\":{\"state\":1,\"number\":1}},\"kind\":\"unfinished\",\"state\":\"Pay\",\"id\":\"MemoryParent-duringPayment/Work\",\"label\":{},\"texts\":{\"payload\":\"\",\"value\":\"\",\"item\":\"\",\"input\":\"\"},\"store\":{}}"', true, 'memory')
--
INSERT INTO sluice.sluice_part VALUES (68, 0, 0, 'Work', 'run', 'Parent-duringPayment/oq2zxb0b/0/1', '"ParentChild"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (69, 0, 0, 'Work', 'run', 'Parent-afterPayment/ts0wlmx4/0/1', '"ParentChild"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (70, 0, 0, 'Work', 'run', 'Parent-cancelled/bc2ok3hy/0/1', '"ParentChild"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (71, 0, 0, 'Work', 'run', 'Parent-finished/9drjqj8n/0/1', '"ParentChild"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (72, 0, 0, 'Work', 'run', 'Parent-rollingBack/e2cvpvl0/0/1', '"ParentChild"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (73, 0, 0, 'Work', 'run', 'Parent-childFailed/23mnnn5m/0/1', '"ParentChild"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (80, 0, 0, 'Work', 'run', 'Stalling-stalled/5n2e2oy7/0/1.slow', '"StallingChild"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (80, 0, 1, 'Work', 'run', 'Stalling-stalled/5n2e2oy7/0/1.patient', '"StallingChild"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (81, 0, 0, 'Work', 'run', 'Settling-undoneEarly/q4668gn0/0/1.slow', '"SettlingChild"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (81, 0, 1, 'Work', 'run', 'Settling-undoneEarly/q4668gn0/0/1.patient', '"SettlingChild"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (82, 0, 0, 'Work', 'run', 'LimitedCall-blocked/q9t5bp11/0/1', '"LimitedCallChild"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (83, 0, 0, 'Work', 'run', 'TimedOutChild-blocked/11y0x7ke/0/1', '"TimedOutChildChild"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (84, 0, 0, 'Work', 'run', 'TimedOutChild-rollingBack/gd5rsf5g/0/1', '"TimedOutChildChild"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (86, 0, 0, 'Pay', 'unfinished', '', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (32, 0, 0, 'Work', 'target', 'Confirm', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (38, 0, 1, 'Work', 'unfinished', '', 'null', true, '2')
--
INSERT INTO sluice.sluice_part VALUES (39, 0, 1, 'Work', 'unfinished', '', 'null', true, '2')
--
INSERT INTO sluice.sluice_part VALUES (23, 0, 0, 'Work', 'branch', 'air', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (24, 0, 0, 'Work', 'branch', 'air', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (25, 0, 0, 'Work', 'branch', 'air', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (28, 0, 0, 'Work', 'branch', 'air', 'null', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (29, 0, 0, 'Work', 'branch', 'air', 'null', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (30, 0, 0, 'Work', 'branch', 'air', 'null', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (20, 0, 3, 'Work', 'branch', 'hotel', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (87, 1, 0, 'Ship', 'unfinished', '', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (66, 0, 2, 'Work', 'over', '', '{"parts":[],"from":0,"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]","lives":{"":[1],"/continued":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (101, 1, 0, 'Pay', 'unfinished', '', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (65, 0, 2, 'Work', 'over', '', '{"parts":[],"from":0,"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":2330}]","lives":{"":[1],"/continued":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (57, 0, 3, 'Work', 'item', '{"label":"b"}', '{"index":1,"item":{"label":"b"},"identity":"0tsk76b0j4ktml","value":"null"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (13, 5, 1, 'Pay', 'target', 'Notify', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (119, 2, 0, 'Ship', 'over', '', '{"parts":[],"from":1,"undone":{"1":[""]},"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":null}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (105, 3, 0, 'Done', 'over', '', '{"parts":[],"from":1,"undone":{"1":[""]},"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":null}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (79, 0, 3, 'Work', 'over', '', '{"parts":[],"from":0,"cause":"[]","lives":{".a":[1],"/continued.a":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (132, 2, 0, 'Ship', 'over', '', '{"parts":[],"from":1,"undone":{"1":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (10, 1, 0, 'Pay', 'unfinished', '', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (11, 1, 0, 'Pay', 'unfinished', '', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (42, 0, 1, 'Work', 'branch', 'lamp', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (43, 0, 0, 'Work', 'item', 'a', '{"index":0,"item":"a","value":"null"}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (44, 0, 0, 'Work', 'item', 'a', '{"index":0,"item":"a","value":"\"receipt a\""}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (45, 0, 0, 'Work', 'item', 'a', '{"index":0,"item":"a","value":"\"receipt a\""}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (46, 0, 1, 'Work', 'item', 'a', '{"index":0,"item":"a","value":"null"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (47, 0, 1, 'Work', 'item', 'a', '{"index":0,"item":"a","value":"null"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (48, 0, 1, 'Work', 'item', 'a', '{"index":0,"item":"a","value":"null"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (49, 0, 1, 'Work', 'item', 'a', '{"index":0,"item":"a","value":"null"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (50, 0, 1, 'Work', 'item', 'a', '{"index":0,"item":"a","value":"null"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (51, 0, 1, 'Work', 'item', 'a', '{"index":0,"item":"a","value":"null"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (52, 0, 1, 'Work', 'item', 'a', '{"index":0,"item":"a","value":"null"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (53, 0, 1, 'Work', 'item', 'a', '{"index":0,"item":"a","value":"null"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (58, 0, 1, 'Work', 'item', 'a', '{"index":0,"item":"a","value":"null"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (59, 0, 1, 'Work', 'item', 'a', '{"index":0,"item":"a","value":"null"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (60, 0, 1, 'Work', 'item', 'a', '{"index":0,"item":"a","value":"null"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (61, 0, 1, 'Work', 'item', 'a', '{"index":0,"item":"a","value":"null"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (63, 0, 1, 'Work', 'run', 'target MemoryParent-afterPayment/z2bcvza8/0/1/1/0/1', '"{\"path\":[\"MemoryParentChild\"],\"workKey\":\"MemoryParent-afterPayment/z2bcvza8/0/1/1\",\"work\":{\"origin\":\"MemoryParent-afterPayment/z2bcvza8/0/1\",\"seq\":1,\"generation\":{\"state\":1,\"number\":1}},\"kind\":\"target\",\"state\":\"Pay\",\"target\":\"Ship\",\"id\":\"MemoryParent-afterPayment/Work\",\"label\":{},\"texts\":{\"payload\":\"\",\"value\":\"\",\"item\":\"\",\"input\":\"\"},\"store\":{}}"', true, 'memory')
--
INSERT INTO sluice.sluice_part VALUES (64, 0, 1, 'Work', 'run', 'target MemoryParent-cancelled/59zivmjk/0/1/1/0/1', '"{\"path\":[\"MemoryParentChild\"],\"workKey\":\"MemoryParent-cancelled/59zivmjk/0/1/1\",\"work\":{\"origin\":\"MemoryParent-cancelled/59zivmjk/0/1\",\"seq\":1,\"generation\":{\"state\":1,\"number\":1}},\"kind\":\"target\",\"state\":\"Pay\",\"target\":\"Ship\",\"id\":\"MemoryParent-cancelled/Work\",\"label\":{},\"texts\":{\"payload\":\"\",\"value\":\"\",\"item\":\"\",\"input\":\"\"},\"store\":{}}"', true, 'memory')
--
INSERT INTO sluice.sluice_part VALUES (65, 0, 1, 'Work', 'run', 'target MemoryParent-rollingBack/hgyg5yfz/0/1/1/0/1', '"{\"path\":[\"MemoryParentChild\"],\"workKey\":\"MemoryParent-rollingBack/hgyg5yfz/0/1/1\",\"work\":{\"origin\":\"MemoryParent-rollingBack/hgyg5yfz/0/1\",\"seq\":1,\"generation\":{\"state\":1,\"number\":1}},\"kind\":\"target\",\"state\":\"Pay\",\"target\":\"Ship\",\"id\":\"MemoryParent-rollingBack/Work\",\"label\":{},\"texts\":{\"payload\":\"\",\"value\":\"\",\"item\":\"\",\"input\":\"\"},\"store\":{}}"', true, 'memory')
--
INSERT INTO sluice.sluice_part VALUES (67, 0, 1, 'Work', 'run', 'target MemoryGrandparent-afterPayment/hh5nwevb/0/1/0/1/1/0/1', '"{\"path\":[\"MemoryGrandparentMiddle\",\"MemoryGrandparentChild\"],\"workKey\":\"MemoryGrandparent-afterPayment/hh5nwevb/0/1/0/1/1\",\"work\":{\"origin\":\"MemoryGrandparent-afterPayment/hh5nwevb/0/1/0/1\",\"seq\":1,\"generation\":{\"state\":1,\"number\":1}},\"kind\":\"target\",\"state\":\"Pay\",\"target\":\"Ship\",\"id\":\"MemoryGrandparent-afterPayment/Work/Work\",\"label\":{},\"texts\":{\"payload\":\"\",\"value\":\"\",\"item\":\"\",\"input\":\"\"},\"store\":{}}"', true, 'memory')
--
INSERT INTO sluice.sluice_part VALUES (77, 0, 1, 'Work', 'run', 'UndoneCall-finished/0jt6u728/0/1', '"UndoneCallChild"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (78, 0, 0, 'Work', 'run', 'Batch-paused/thobgncy/0/1.a', '"BatchChild"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (78, 0, -1, 'Work', 'called', 'Batch-paused/thobgncy/0/1.a', '{"index":0,"item":"a"}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (78, 0, 1, 'Work', 'run', 'Batch-paused/thobgncy/0/1.b', '"BatchChild"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (78, 0, -2, 'Work', 'called', 'Batch-paused/thobgncy/0/1.b', '{"index":1,"item":"b"}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (79, 0, 0, 'Work', 'run', 'Batch-siblingFailed/p1r0i8w0/0/1.a', '"BatchChild"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (79, 0, -1, 'Work', 'called', 'Batch-siblingFailed/p1r0i8w0/0/1.a', '{"index":0,"item":"a"}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (79, 0, 1, 'Work', 'run', 'Batch-siblingFailed/p1r0i8w0/0/1.b', '"BatchChild"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (79, 0, -2, 'Work', 'called', 'Batch-siblingFailed/p1r0i8w0/0/1.b', '{"index":1,"item":"b"}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (35, 0, 1, 'Work', 'over', '', '{"parts":[0],"from":0,"cause":"[{\"_tag\":\"Fail\",\"error\":\"pay is down\"}]","lives":{"":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (35, 0, -1000000000, 'Work', 'aside', '', '{"name":"state policy 2","cause":"[{\"_tag\":\"Fail\",\"error\":\"pay is down\"}]","begun":1,"at":1799156476968,"after":2}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (36, 0, 1, 'Work', 'over', '', '{"parts":[0],"from":0,"cause":"[{\"_tag\":\"Fail\",\"error\":\"pay is down\"}]","lives":{"":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (36, 0, -1000000000, 'Work', 'aside', '', '{"name":"state policy 2","cause":"[{\"_tag\":\"Fail\",\"error\":\"pay is down\"}]","begun":1,"at":1799156476969,"after":2}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (23, 0, 1, 'Work', 'branch', 'hotel', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (28, 0, 1, 'Work', 'branch', 'hotel', 'null', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (29, 0, 1, 'Work', 'branch', 'hotel', 'null', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (30, 0, 1, 'Work', 'branch', 'hotel', 'null', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (1, 1, 1, 'Pay', 'target', 'Notify', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (2, 1, 1, 'Pay', 'target', 'Notify', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (3, 1, 1, 'Pay', 'target', 'Notify', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (4, 1, 1, 'Pay', 'target', 'Notify', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (7, 1, 1, 'Pay', 'target', 'Notify', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (9, 1, 1, 'Pay', 'target', 'Notify', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (14, 1, 1, 'Pay', 'target', 'Notify', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (15, 1, 1, 'Pay', 'target', 'Notify', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (16, 1, 1, 'Pay', 'target', 'Notify', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (17, 1, 1, 'Pay', 'target', 'Notify', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (44, 0, 1, 'Work', 'item', 'b', '{"index":1,"item":"b","value":"\"receipt b\""}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (45, 0, 1, 'Work', 'item', 'b', '{"index":1,"item":"b","value":"\"receipt b\""}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (46, 0, 2, 'Work', 'unfinished', 'b', '{"index":1,"item":"b"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (47, 0, 2, 'Work', 'unfinished', 'b', '{"index":1,"item":"b"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (48, 0, 2, 'Work', 'unfinished', 'b', '{"index":1,"item":"b"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (50, 0, 2, 'Work', 'unfinished', 'b', '{"index":1,"item":"b"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (51, 0, 2, 'Work', 'unfinished', 'b', '{"index":1,"item":"b"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (52, 0, 2, 'Work', 'unfinished', 'b', '{"index":1,"item":"b"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (54, 0, 1, 'Work', 'item', '{"label":"a"}', '{"index":0,"item":{"label":"a"},"identity":"14c89181x8g7jd","value":"null"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (55, 0, 1, 'Work', 'item', '{"label":"a"}', '{"index":0,"item":{"label":"a"},"identity":"14c89181x8g7jd","value":"null"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (56, 0, 1, 'Work', 'item', '{"label":"a"}', '{"index":0,"item":{"label":"a"},"identity":"14c89181x8g7jd","value":"null"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (57, 0, 1, 'Work', 'item', '{"label":"a"}', '{"index":0,"item":{"label":"a"},"identity":"14c89181x8g7jd","value":"null"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (58, 0, 2, 'Work', 'unfinished', 'b', '{"index":1,"item":"b"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (59, 0, 2, 'Work', 'unfinished', 'b', '{"index":1,"item":"b"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (60, 0, 2, 'Work', 'unfinished', 'b', '{"index":1,"item":"b"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (25, 0, 1, 'Work', 'over', '', '{"parts":[0],"from":0,"cause":"[{\"_tag\":\"Fail\",\"error\":\"book hotel is down\"}]","lives":{".air":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (11, 1, 1, 'Pay', 'over', '', '{"parts":[0],"from":1,"cause":"[{\"_tag\":\"Fail\",\"error\":\"pay is down\"}]","lives":{"":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (28, 0, 2, 'Work', 'target', 'Confirm', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (29, 0, 2, 'Work', 'target', 'Confirm', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (30, 0, 2, 'Work', 'target', 'Confirm', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (85, 1, 0, 'Ship', 'unfinished', '', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (22, 0, 4, 'Work', 'over', '', '{"parts":[2],"from":0,"cause":"[{\"_tag\":\"Fail\",\"error\":\"book hotel is down\"}]","lives":{".hotel":[1],".air":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (44, 0, 2, 'Work', 'item', 'c', '{"index":2,"item":"c","value":"\"receipt c\""}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (49, 0, 3, 'Work', 'item', 'b', '{"index":1,"item":"b","value":"null"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (53, 0, 3, 'Work', 'item', 'b', '{"index":1,"item":"b","value":"null"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (54, 0, 2, 'Work', 'unfinished', '{"label":"b"}', '{"index":1,"item":{"label":"b"},"identity":"0tsk76b0j4ktml"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (55, 0, 2, 'Work', 'unfinished', '{"label":"b"}', '{"index":1,"item":{"label":"b"},"identity":"0tsk76b0j4ktml"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (56, 0, 2, 'Work', 'unfinished', '{"label":"b"}', '{"index":1,"item":{"label":"b"},"identity":"0tsk76b0j4ktml"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (61, 0, 3, 'Work', 'item', 'b', '{"index":1,"item":"b","value":"null"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (110, 1, 1, 'Pay', 'target', 'Ship', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (111, 1, 1, 'Pay', 'target', 'Ship', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (112, 1, 1, 'Pay', 'target', 'Ship', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (113, 1, 1, 'Pay', 'target', 'Ship', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (49, 0, 5, 'Work', 'item', 'c', '{"index":2,"item":"c","value":"null"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (53, 0, 5, 'Work', 'item', 'c', '{"index":2,"item":"c","value":"null"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (61, 0, 5, 'Work', 'item', 'c', '{"index":2,"item":"c","value":"null"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (102, 1, 1, 'Pay', 'target', 'Ship', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (103, 1, 1, 'Pay', 'target', 'Ship', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (105, 1, 1, 'Pay', 'target', 'Ship', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (104, 1, 1, 'Pay', 'target', 'Ship', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (114, 1, 1, 'Pay', 'target', 'Ship', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (116, 1, 1, 'Pay', 'target', 'Ship', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (118, 1, 1, 'Pay', 'target', 'Ship', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (119, 1, 1, 'Pay', 'target', 'Ship', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (121, 1, 1, 'Pay', 'target', 'Ship', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (57, 0, 5, 'Work', 'item', '{"label":"c"}', '{"index":2,"item":{"label":"c"},"identity":"12454hi182x7rg","value":"null"}', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (117, 1, 1, 'Pay', 'target', 'Ship', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (66, 0, 4, 'Work', 'run', 'target MemoryRepeater-running/osn45z8q/0/1/1.2/0/1', '"{\"path\":[\"MemoryRepeaterChild\"],\"workKey\":\"MemoryRepeater-running/osn45z8q/0/1/1.2\",\"work\":{\"origin\":\"MemoryRepeater-running/osn45z8q/0/1\",\"seq\":1,\"generation\":{\"state\":2,\"number\":2}},\"kind\":\"target\",\"state\":\"Pay\",\"target\":\"Ship\",\"id\":\"MemoryRepeater-running/Work\",\"label\":{},\"texts\":{\"payload\":\"\",\"value\":\"\",\"item\":\"\",\"input\":\"\"},\"store\":{}}"', true, 'memory')
--
INSERT INTO sluice.sluice_part VALUES (5, 3, 0, 'Ship', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""],"1":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (13, 3, 0, 'Ship', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""],"1":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (12, 3, 0, 'Ship', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""],"1":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (9, 3, 0, 'Ship', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""],"1":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (8, 4, 0, 'Confirm', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""],"1":[""]},"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":null}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (6, 4, 0, 'Confirm', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""],"1":[""]},"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":null}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (77, 0, 2, 'Work', 'target', 'Confirm', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (45, 1, 0, 'Confirm', 'over', '', '{"parts":[],"from":0,"undone":{"0":[".a",".b",".c"]},"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":null}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (7, 3, 0, 'Ship', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""],"1":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (27, 1, 0, 'Confirm', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""]},"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":null}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (107, 2, 0, 'Ship', 'over', '', '{"parts":[],"from":1,"undone":{"1":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (108, 2, 0, 'Ship', 'over', '', '{"parts":[],"from":1,"undone":{"1":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (106, 2, 0, 'Ship', 'over', '', '{"parts":[],"from":1,"undone":{"1":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (109, 2, 0, 'Ship', 'over', '', '{"parts":[],"from":1,"undone":{"1":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (30, 1, 0, 'Confirm', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""]},"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":null}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (24, 1, 0, 'Confirm', 'over', '', '{"parts":[],"from":0,"undone":{"0":[".air",".hotel"]},"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":null}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (12, 4, 0, 'Reserve', 'target', 'Pay', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (13, 4, 0, 'Reserve', 'target', 'Pay', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (76, 0, 2, 'Work', 'run', 'Repeater-successorFailed/3tzhh3i2/0/2', '"RepeaterChild"', true, '2')
--
INSERT INTO sluice.sluice_part VALUES (75, 0, 2, 'Work', 'run', 'Repeater-finished/tv7oja4d/0/2', '"RepeaterChild"', true, '2')
--
INSERT INTO sluice.sluice_part VALUES (74, 0, 2, 'Work', 'run', 'Repeater-running/6zxxwu4c/0/2', '"RepeaterChild"', true, '2')
--
INSERT INTO sluice.sluice_part VALUES (115, 2, 0, 'Ship', 'over', '', '{"parts":[],"from":1,"undone":{"1":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":{\"_tag\":\"RunTimeout\",\"workflow\":\"TimedOutChildChild\",\"duration\":{\"_tag\":\"Millis\",\"value\":10000}}}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (116, 2, 0, 'Ship', 'over', '', '{"parts":[],"from":1,"undone":{"1":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":{\"_tag\":\"RunTimeout\",\"workflow\":\"TimedOutChildChild\",\"duration\":{\"_tag\":\"Millis\",\"value\":10000}}}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (83, 0, 1, 'Work', 'over', '', '{"parts":[],"from":0,"cause":"[]","lives":{"":[1],"/continued":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (74, 0, 3, 'Work', 'over', '', '{"parts":[],"from":0,"stoppedAt":1799156485839,"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]","lives":{"":[1],"/continued":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (75, 0, 3, 'Work', 'over', '', '{"parts":[],"from":0,"stoppedAt":1799156485972,"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]","lives":{"":[1],"/continued":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (131, 1, 1, 'Pay', 'target', 'Ship', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (133, 1, 1, 'Pay', 'target', 'Ship', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (21, 1, 0, 'Confirm', 'over', '', '{"parts":[],"from":0,"undone":{"0":[".air",".hotel"]},"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":null}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (87, 1, 1, 'Ship', 'over', '', '{"parts":[0],"from":1,"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":null}]","lives":{"":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (73, 0, 1, 'Work', 'over', '', '{"parts":[],"from":0,"cause":"[]","lives":{"":[1],"/continued":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (72, 1, 0, 'Confirm', 'over', '', '{"parts":[],"from":0,"undone":{"0":[]},"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":null}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (12, 5, 0, 'Pay', 'unfinished', '', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (120, 1, 1, 'Pay', 'over', '', '{"parts":[0],"from":1,"cause":"[{\"_tag\":\"Fail\",\"error\":\"pay is down\"}]","lives":{"":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (76, 0, 4, 'Work', 'over', '', '{"parts":[],"from":0,"stoppedAt":1799156485973,"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]","lives":{"":[2],"/continued":[2]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (78, 0, 2, 'Work', 'over', '', '{"parts":[0,1],"from":0,"stoppedAt":1799156482507,"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":null}]","lives":{".a":[1],"/continued.a":[1],".b":[1],"/continued.b":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_process OVERRIDING SYSTEM VALUE VALUES (1, 166, 100, '2027-01-05 13:40:38.440227+00', 2, false, '2027-01-05 13:41:39.238152+00', NULL)
--
INSERT INTO sluice.sluice_receipt VALUES (1, 78, 'a5aefbc7-c8fe-43c0-bfa8-32154781c17e')
--
INSERT INTO sluice.sluice_receipt VALUES (1, 79, 'a5aefbc7-c8fe-43c0-bfa8-32154781c17e')
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (18, 'Branches', 'Branches-running', 1, 'null', 1799156456003, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456003, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL, 'Branches-running/iqyinrwo', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (19, 'Branches', 'Branches-cancelled', 1, 'null', 1799156456003, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456003, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL, 'Branches-cancelled/jsa7pq4w', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (22, 'Branches', 'Branches-failing', 1, 'null', 1799156456004, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456004, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL, 'Branches-failing/9itizh83', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (4, 'Order', 'Order-paused', 1, 'null', 1799156456002, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'paused', 1799156482144, NULL, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 4, 'Confirm', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 222', 'Order-paused/zugbisg6', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (5, 'Order', 'Order-failed', 1, 'null', 1799156456002, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'failed', 1799156483473, NULL, '{}', NULL, '[{"_tag":"Fail","error":"ship is down"}]', NULL, 3, 'Ship', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 233', 'Order-failed/m3gebnxz', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (6, 'Order', 'Order-cancelled', 1, 'null', 1799156456002, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'cancelled', 1799156484826, NULL, '{}', NULL, '[{"_tag":"Interrupt","fiberId":null}]', NULL, 4, 'Confirm', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 246', 'Order-cancelled/hsma62mm', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (7, 'Order', 'Order-failing', 1, 'null', 1799156456003, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'undoing', 1799156479376, NULL, '{}', NULL, '[{"_tag":"Fail","error":"ship is down"}]', 1, 3, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 158', 'Order-failing/gkufpd3f', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (2, 'Order', 'Order-waiting', 1, 'null', 1799156456002, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156479923, NULL, '{Go}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 4, 'Confirm', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 172 08elm521ct45je', 'Order-waiting/nvosilei', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (3, 'Order', 'Order-cancelledLater', 1, 'null', 1799156456002, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156479923, NULL, '{Go}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 4, 'Confirm', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 173 08elm521ct45je', 'Order-cancelledLater/susiftl3', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (10, 'Order', 'Order-unfinished', 1, 'null', 1799156456003, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456003, NULL, '{}', NULL, NULL, 1, 1, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 10', 'Order-unfinished/oax4ixo8', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (21, 'Branches', 'Branches-rollingBack', 1, 'null', 1799156456004, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'undoing', 1799156480519, NULL, '{}', NULL, '[{"_tag":"Interrupt","fiberId":null}]', 1, 1, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 193', 'Branches-rollingBack/qpqu1gdo', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (20, 'Branches', 'Branches-finished', 1, 'null', 1799156456003, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156477390, NULL, '{Go}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 1, 'Confirm', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 79 1khge0q1a858lt', 'Branches-finished/mdty20ds', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (1, 'Order', 'Order-running', 1, 'null', 1799156455935, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156455935, NULL, '{}', NULL, NULL, 1, 3, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 118', 'Order-running/2pswsaof', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (33, 'Catch', 'Catch-inCatch', 1, 'null', 1799156456004, 1807796456004, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456004, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL, 'Catch-inCatch/ej3v1ire', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (34, 'Catch', 'Catch-beforeCatch', 1, 'null', 1799156456004, 1807796456004, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456004, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL, 'Catch-beforeCatch/jnw8x67n', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (37, 'Hedge', 'Hedge-running', 1, 'null', 1799156456004, 1807796456004, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456004, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL, 'Hedge-running/rgwq2jyp', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (38, 'HedgeWithUndo', 'HedgeWithUndo-running', 1, 'null', 1799156456004, 1807796456004, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456004, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL, 'HedgeWithUndo-running/ie8w7scr', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (39, 'HedgeWithUndo', 'HedgeWithUndo-cancelled', 1, 'null', 1799156456004, 1807796456004, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456004, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL, 'HedgeWithUndo-cancelled/h1gzqssv', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (32, 'AfterCatch', 'AfterCatch-caught', 1, 'null', 1799156456004, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156476232, NULL, '{Go}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 1, 'Confirm', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 57 0r3kg9b1vmsvg9', 'AfterCatch-caught/p0subbk7', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (36, 'UndoAndCatch', 'UndoAndCatch-inUndo', 1, 'null', 1799156456004, 1807796456004, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456004, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 61', 'UndoAndCatch-inUndo/765ap74g', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (35, 'UndoAndCatch', 'UndoAndCatch-inCatch', 1, 'null', 1799156456004, 1807796456004, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456004, NULL, '{}', '{"attempt":0,"begun":1,"parts":0,"limits":{},"tries":{},"over":{},"failures":"{\"state policy 2\":\"[{\\\"_tag\\\":\\\"Fail\\\",\\\"error\\\":\\\"pay is down\\\"}]\"}","began":1799156473901}', NULL, 1, 0, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 143', 'UndoAndCatch-inCatch/2agt1uut', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (62, 'MemoryParent', 'MemoryParent-duringPayment', 1, 'null', 1799156456047, 1807796456047, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456047, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 28', 'MemoryParent-duringPayment/njtotv7f', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (63, 'MemoryParent', 'MemoryParent-afterPayment', 1, 'null', 1799156456047, 1807796456047, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456047, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 47', 'MemoryParent-afterPayment/z2bcvza8', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (64, 'MemoryParent', 'MemoryParent-cancelled', 1, 'null', 1799156456048, 1807796456048, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456048, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 48', 'MemoryParent-cancelled/59zivmjk', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (67, 'MemoryGrandparent', 'MemoryGrandparent-afterPayment', 1, 'null', 1799156456048, 1807796456048, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456048, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 51', 'MemoryGrandparent-afterPayment/hh5nwevb', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (65, 'MemoryParent', 'MemoryParent-rollingBack', 1, 'null', 1799156456048, 1807796456048, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456048, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 99', 'MemoryParent-rollingBack/hgyg5yfz', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (68, 'Parent', 'Parent-duringPayment', 1, 'null', 1799156456048, 1807796456048, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156478121, 1807796456048, '{Parent-duringPayment/oq2zxb0b/0/1}', '{"attempt":0,"begun":1,"parts":1,"over":{},"limits":{},"tries":{},"began":1799156474515}', NULL, NULL, 0, 'Work', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 101 1ov6uli1jv3vuc', 'Parent-duringPayment/oq2zxb0b', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (66, 'MemoryRepeater', 'MemoryRepeater-running', 1, 'null', 1799156456048, 1807796456048, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456048, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 212', 'MemoryRepeater-running/osn45z8q', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (25, 'PlainBranches', 'PlainBranches-failing', 1, 'null', 1799156456004, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456004, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL, 'PlainBranches-failing/7gw2vg9k', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (40, 'Activity', 'Activity-running', 1, 'null', 1799156456004, 1807796456004, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456004, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL, 'Activity-running/id1v3e88', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (41, 'Activity', 'Activity-cancelled', 1, 'null', 1799156456004, 1807796456004, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456004, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL, 'Activity-cancelled/bfto0q4u', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (46, 'NamedItems', 'NamedItems-running', 1, 'null', 1799156456005, 1807796456005, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456005, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL, 'NamedItems-running/6vec8v5l', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (97, 'Inbox', 'Inbox-queued', 1, 'null', 1799156456106, 1807796456106, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456106, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL, 'Inbox-queued/plupgr0v', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (11, 'Order', 'Order-undoingUnfinished', 1, 'null', 1799156456003, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456003, NULL, '{}', NULL, NULL, 1, 1, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 11', 'Order-undoingUnfinished/gdc7hqmn', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (101, 'ParentChild', 'Parent-duringPayment/oq2zxb0b/0/1', 1, 'null', 1799156475990, NULL, NULL, 68, '{}', NULL, false, false, 3, NULL, 'running', 1799156475990, NULL, '{}', NULL, NULL, 1, 1, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 83', 'Parent-duringPayment/oq2zxb0b/0/1', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (105, 'ParentChild', 'Parent-rollingBack/e2cvpvl0/0/1', 1, 'null', 1799156475991, NULL, NULL, 72, '{}', NULL, false, true, 3, NULL, 'undoing', 1799156487013, NULL, '{}', NULL, '[{"_tag":"Interrupt","fiberId":null}]', 1, 3, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 258', 'Parent-rollingBack/e2cvpvl0/0/1', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (102, 'ParentChild', 'Parent-afterPayment/ts0wlmx4/0/1', 1, 'null', 1799156475990, NULL, NULL, 69, '{}', NULL, false, false, 3, NULL, 'running', 1799156475990, NULL, '{}', NULL, NULL, 1, 2, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 181', 'Parent-afterPayment/ts0wlmx4/0/1', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (103, 'ParentChild', 'Parent-cancelled/bc2ok3hy/0/1', 1, 'null', 1799156475991, NULL, NULL, 70, '{}', NULL, false, false, 3, NULL, 'running', 1799156475991, NULL, '{}', NULL, NULL, 1, 2, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 182', 'Parent-cancelled/bc2ok3hy/0/1', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (104, 'ParentChild', 'Parent-finished/9drjqj8n/0/1', 1, 'null', 1799156475991, NULL, NULL, 71, '{}', NULL, false, false, 3, NULL, 'done', 1799156481279, NULL, '{}', NULL, NULL, NULL, 3, 'Done', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 209', 'Parent-finished/9drjqj8n/0/1', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (92, 'Once', 'Once-finished', 1, 'null', 1799156456106, 1807796456106, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156481415, 1807796456106, '{Go}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 2, 'Confirm', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 213 0ms9cmq1k731fr', 'Once-finished/wmw43hdq', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (106, 'ParentChild', 'Parent-childFailed/23mnnn5m/0/1', 1, 'null', 1799156475991, NULL, NULL, 73, '{}', NULL, false, false, 3, NULL, 'failed', 1799156483976, NULL, '{}', NULL, '[{"_tag":"Fail","error":"ship is down"}]', NULL, 2, 'Ship', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 241', 'Parent-childFailed/23mnnn5m/0/1', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (47, 'NamedItems', 'NamedItems-shrunk', 1, 'null', 1799156456005, 1807796456005, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456005, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL, 'NamedItems-shrunk/56yfpxjd', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (48, 'NamedItems', 'NamedItems-cancelled', 1, 'null', 1799156456005, 1807796456005, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456005, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL, 'NamedItems-cancelled/amze3ogo', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (70, 'Parent', 'Parent-cancelled', 1, 'null', 1799156456048, 1807796456048, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156478121, 1799156515307, '{Parent-cancelled/bc2ok3hy/0/1}', '{"attempt":0,"begun":1,"parts":1,"over":{},"limits":{},"tries":{},"began":1799156474517}', NULL, NULL, 0, 'Work', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 103 1ov6uli1jv3vuc', 'Parent-cancelled/bc2ok3hy', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (50, 'UnnamedItems', 'UnnamedItems-running', 1, 'null', 1799156456005, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456005, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL, 'UnnamedItems-running/fhmrk3k1', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (51, 'UnnamedItems', 'UnnamedItems-shrunk', 1, 'null', 1799156456005, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456005, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL, 'UnnamedItems-shrunk/jx52h5xa', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (52, 'UnnamedItems', 'UnnamedItems-cancelled', 1, 'null', 1799156456005, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456005, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL, 'UnnamedItems-cancelled/lvfe1c14', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (58, 'StreamedItems', 'StreamedItems-running', 1, 'null', 1799156456005, 1807796456005, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456005, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL, 'StreamedItems-running/6rpohg30', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (59, 'StreamedItems', 'StreamedItems-shrunk', 1, 'null', 1799156456005, 1807796456005, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456005, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL, 'StreamedItems-shrunk/63yq4zlw', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (60, 'StreamedItems', 'StreamedItems-cancelled', 1, 'null', 1799156456005, 1807796456005, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456005, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL, 'StreamedItems-cancelled/33295qvo', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (54, 'UnnamedObjects', 'UnnamedObjects-running', 1, 'null', 1799156456005, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456005, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 24', 'UnnamedObjects-running/5fhzs9gv', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (55, 'UnnamedObjects', 'UnnamedObjects-shrunk', 1, 'null', 1799156456005, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456005, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 25', 'UnnamedObjects-shrunk/dme04ckw', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (56, 'UnnamedObjects', 'UnnamedObjects-cancelled', 1, 'null', 1799156456005, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456005, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 26', 'UnnamedObjects-cancelled/4tcgpe5p', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (57, 'UnnamedObjects', 'UnnamedObjects-finished', 1, 'null', 1799156456005, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156481415, NULL, '{Go}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 1, 'Confirm', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 214 0fltmal08bf1mx', 'UnnamedObjects-finished/o3u1gd3r', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (79, 'Batch', 'Batch-siblingFailed', 1, 'null', 1799156456048, 1807796456048, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'blocked', 1799156490507, 1807796456048, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"began":1799156474681,"undecided":{"isOwed":true,"cause":"[{\"_tag\":\"Fail\",\"error\":\"pay is down\"}]"}}', 'state ''Work'' has failed: pay is down', NULL, 0, 'Work', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 279', 'Batch-siblingFailed/p1r0i8w0', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (81, 'Settling', 'Settling-undoneEarly', 1, 'null', 1799156456105, 1807796456105, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456105, NULL, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"positions":{"timeout 1 slow":{"until":1799156486069,"call":"1.1","hasFired":true,"fate":"lost"}},"began":1799156474818}', NULL, 1, 0, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 285', 'Settling-undoneEarly/q4668gn0', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (69, 'Parent', 'Parent-afterPayment', 1, 'null', 1799156456048, 1807796456048, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156478121, 1807796456048, '{Parent-afterPayment/ts0wlmx4/0/1}', '{"attempt":0,"begun":1,"parts":1,"over":{},"limits":{},"tries":{},"began":1799156474516}', NULL, NULL, 0, 'Work', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 102 1ov6uli1jv3vuc', 'Parent-afterPayment/ts0wlmx4', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (49, 'NamedItems', 'NamedItems-finished', 1, 'null', 1799156456005, 1807796456005, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156481041, 1807796456005, '{Go}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 1, 'Confirm', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 205 0fltmal08bf1mx', 'NamedItems-finished/vfgofebq', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (53, 'UnnamedItems', 'UnnamedItems-finished', 1, 'null', 1799156456005, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156481041, NULL, '{Go}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 1, 'Confirm', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 206 0fltmal08bf1mx', 'UnnamedItems-finished/wuasjh3f', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (78, 'Batch', 'Batch-paused', 1, 'null', 1799156456048, 1807796456048, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'undoing', 1799156456048, NULL, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"positions":{"undo Batch-paused/thobgncy/0/undo/1 stall":{"since":1799156485467,"until":1799156515467}},"began":1799156474655}', '[{"_tag":"Interrupt","fiberId":null}]', 1, 0, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 281', 'Batch-paused/thobgncy', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (61, 'StreamedItems', 'StreamedItems-finished', 1, 'null', 1799156456005, 1807796456005, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156481098, 1807796456005, '{Go}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 1, 'Confirm', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 208 0fltmal08bf1mx', 'StreamedItems-finished/hghc8yno', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (80, 'Stalling', 'Stalling-stalled', 1, 'null', 1799156456048, 1807796456048, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456048, NULL, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"positions":{"timeout 1 slow":{"until":1799156486018,"call":"1.1","hasFired":true,"fate":"held"}},"began":1799156474682}', NULL, 1, 0, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 284', 'Stalling-stalled/5n2e2oy7', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (71, 'Parent', 'Parent-finished', 1, 'null', 1799156456048, 1807796456048, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156483687, 1807796456048, '{Go}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 1, 'Confirm', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 236 1ov6uli1jv3vuc', 'Parent-finished/9drjqj8n', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (86, 'Final', 'Final-cancelledBefore', 1, 'null', 1799156456105, 1807796456105, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456105, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL, 'Final-cancelledBefore/94ie3vd8', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (88, 'Store', 'Store-running', 1, 'null', 1799156456105, 1807796456105, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456105, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL, 'Store-running/90fb5urv', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (90, 'StoreAndCatch', 'StoreAndCatch-inCatch', 1, 'null', 1799156456106, 1807796456106, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456106, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL, 'StoreAndCatch-inCatch/oshn1brr', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (91, 'Once', 'Once-committed', 1, 'null', 1799156456106, 1807796456106, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456106, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, NULL, 'Once-committed/mjelj9to', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (43, 'ItemCatch', 'ItemCatch-inCatch', 1, 'null', 1799156456005, 1807796456005, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456005, NULL, '{}', NULL, NULL, 1, 0, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 21', 'ItemCatch-inCatch/5nrhyl9x', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (96, 'Delay', 'Delay-waiting', 1, 'null', 1799156456106, 1807796456106, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156475114, 1800884475114, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{"-1":1800884475114},"tries":{}}', NULL, NULL, 1, 'Ship', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 39 11mmzsz0y7t8g4', 'Delay-waiting/rtjkvwct', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (89, 'Store', 'Store-waitingForRetry', 1, 'null', 1799156456106, 1807796456106, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156475263, 1800884475262, '{}', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"-1":1800884475262},"tries":{"1":{"count":1,"since":1799156475245,"failed":0,"error":"string"}},"layers":{"retry":1},"began":1799156474933}', NULL, NULL, 0, 'Work', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 43 1jgw6r417xcj3k', 'Store-waitingForRetry/inddl5dp', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (26, 'Receipt', 'Receipt-finished', 1, 'null', 1799156456004, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156475764, NULL, '{Go}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 1, 'Confirm', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 44 0uhbca30ginvy3', 'Receipt-finished/qbz68v1p', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (31, 'AfterCatch', 'AfterCatch-paid', 1, 'null', 1799156456004, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156475764, NULL, '{Go}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 1, 'Confirm', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 46 0r3kg9b1vmsvg9', 'AfterCatch-paid/45dbipsj', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (85, 'Final', 'Final-cancelled', 1, 'null', 1799156456105, 1807796456105, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156456105, NULL, '{}', NULL, NULL, 1, 1, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 62', 'Final-cancelled/bib28dq1', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (93, 'Reminder', 'Reminder-spent', 1, 'null', 1799156456106, 1807796456106, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156480692, 1800884475028, '{Go}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"heard":{"since":1799156475028,"times":{"1728000000":{"at":1800884475028,"calls":0},"7776000000":{"at":1806932475028,"calls":0}}},"alarm":{"at":null,"calls":1},"durations":["1728000000","7776000000"],"keyHolder":"time","firstCall":{"life":1,"hasStayed":true},"timers":[{"limit":"200","name":"wait"},{"limit":"1728000000","name":"1728000000"},{"limit":"7776000000","name":"7776000000"}],"began":1799156475028}', NULL, NULL, 0, 'Confirm', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 194 09fburi1ir3oys', 'Reminder-spent/vmxmewo2', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (94, 'Reminder', 'Reminder-running', 1, 'null', 1799156456106, 1807796456106, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156477663, NULL, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{"0":1799156476353},"tries":{},"heard":{"since":1799156475090,"times":{"1728000000":{"at":1800884475090,"calls":0},"7776000000":{"at":1806932475090,"calls":0}}},"durations":["1728000000","7776000000","wait"],"timers":[{"limit":"200","name":"wait"},{"limit":"1728000000","name":"1728000000"},{"limit":"7776000000","name":"7776000000"}],"began":1799156475090,"isExpiring":true,"firstCall":{"life":1}}', NULL, 1, 0, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 135', 'Reminder-running/qj8xd06k', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (87, 'Final', 'Final-rollingBack', 1, 'null', 1799156456105, 1807796456105, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'undoing', 1799156480905, NULL, '{}', NULL, '[{"_tag":"Interrupt","fiberId":null}]', 1, 1, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 202', 'Final-rollingBack/37zcvv30', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (27, 'Receipt', 'Receipt-rollingBack', 1, 'null', 1799156456004, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'undoing', 1799156479563, NULL, '{}', NULL, '[{"_tag":"Interrupt","fiberId":null}]', 1, 1, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 165', 'Receipt-rollingBack/2eewtmvh', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (45, 'PlainItems', 'PlainItems-rollingBack', 1, 'null', 1799156456005, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'undoing', 1799156482195, NULL, '{}', NULL, '[{"_tag":"Interrupt","fiberId":null}]', 1, 1, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 225', 'PlainItems-rollingBack/v6mnmjj3', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (44, 'PlainItems', 'PlainItems-finished', 1, 'null', 1799156456005, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156479924, NULL, '{Go}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 1, 'Confirm', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 178 0xmou050je2ie3', 'PlainItems-finished/qk4lpziy', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (98, 'Inbox', 'Inbox-sentWhileDown', 1, 'null', 1799156456106, 1807796456106, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156476231, 1799156515308, '{Tip,Hint,Go}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 1, 'Confirm', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 55 1ddqudr0d7cdvz', 'Inbox-sentWhileDown/878rbirt', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (99, 'Inbox', 'Inbox-inHandler', 1, 'null', 1799156456106, 1807796456106, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156478915, NULL, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, 1, 1, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 56 1ddqudr0d7cdvz', 'Inbox-inHandler/7wgnic54', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (76, 'Repeater', 'Repeater-successorFailed', 1, 'null', 1799156456048, 1807796456048, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'blocked', 1799156491722, 1807796456048, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"began":1799156474617,"undecided":{"isOwed":true,"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]"}}', 'state ''Work'' has failed: ship is down', NULL, 0, 'Work', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 286', 'Repeater-successorFailed/3tzhh3i2', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (95, 'Reminder', 'Reminder-failed', 1, 'null', 1799156456106, 1807796456106, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'blocked', 1799156480031, 1807796456106, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{"0":1799156476361},"tries":{},"heard":{"since":1799156475091,"times":{"1728000000":{"at":1800884475091,"calls":0},"7776000000":{"at":1806932475091,"calls":0}}},"durations":["1728000000","7776000000","wait"],"firstCall":{"life":1},"timers":[{"limit":"200","name":"wait"},{"limit":"1728000000","name":"1728000000"},{"limit":"7776000000","name":"7776000000"}],"isExpiring":true,"began":1799156475091,"undecided":{"isOwed":true,"cause":"[{\"_tag\":\"Fail\",\"error\":\"hint is down\"}]"}}', 'state ''Confirm'' has failed: hint is down', NULL, 0, 'Confirm', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 180', 'Reminder-failed/v1g3yivz', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (122, 'Order', 'Order-forked+fork', 1, 'null', 1799156481973, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156482895, NULL, '{Go}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"began":1799156482895}', NULL, NULL, 0, 'Confirm', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 227 08elm521ct45je', 'Order-forked+fork/ju4ab4bb', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (116, 'TimedOutChildChild', 'TimedOutChild-rollingBack/gd5rsf5g/0/1', 1, 'null', 1799156476074, 1799156486074, NULL, 84, '{}', NULL, false, false, 3, NULL, 'undoing', 1799156486825, NULL, '{}', '{"attempt":0,"begun":0,"parts":0,"over":{},"limits":{"-1":1800884480434},"tries":{}}', '[{"_tag":"Fail","error":{"_tag":"RunTimeout","workflow":"TimedOutChildChild","duration":{"_tag":"Millis","value":10000}}}]', 1, 2, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 255', 'TimedOutChild-rollingBack/gd5rsf5g/0/1', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (115, 'TimedOutChildChild', 'TimedOutChild-blocked/11y0x7ke/0/1', 1, 'null', 1799156476073, 1799156486073, NULL, 83, '{}', NULL, false, false, 3, NULL, 'failed', 1799156488294, NULL, '{}', '{"attempt":0,"begun":0,"parts":0,"over":{},"limits":{"-1":1800884480299},"tries":{},"isClosed":true}', '[{"_tag":"Fail","error":{"_tag":"RunTimeout","workflow":"TimedOutChildChild","duration":{"_tag":"Millis","value":10000}}}]', NULL, 2, 'Ship', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 263', 'TimedOutChild-blocked/11y0x7ke/0/1', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (114, 'LimitedCallChild', 'LimitedCall-blocked/q9t5bp11/0/1', 1, 'null', 1799156476069, 1807796476069, NULL, 82, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156480299, 1800884480299, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{"-1":1800884480299},"tries":{}}', NULL, NULL, 2, 'Ship', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 188 1tovjtz1od7qa5', 'LimitedCall-blocked/q9t5bp11/0/1', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (110, 'StallingChild', 'Stalling-stalled/5n2e2oy7/0/1.slow', 1, 'null', 1799156476069, 1807796476069, NULL, 80, '{}', NULL, false, true, 3, NULL, 'waiting', 1799156479864, 1800884479864, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{"-1":1800884479864},"tries":{}}', NULL, NULL, 2, 'Ship', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 168 1tovjtz1od7qa5', 'Stalling-stalled/5n2e2oy7/0/1.slow', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (111, 'StallingChild', 'Stalling-stalled/5n2e2oy7/0/1.patient', 1, 'null', 1799156476069, 1807796476069, NULL, 80, '{}', NULL, false, true, 3, NULL, 'waiting', 1799156479864, 1800884479864, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{"-1":1800884479864},"tries":{}}', NULL, NULL, 2, 'Ship', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 169 1tovjtz1od7qa5', 'Stalling-stalled/5n2e2oy7/0/1.patient', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (112, 'SettlingChild', 'Settling-undoneEarly/q4668gn0/0/1.slow', 1, 'null', 1799156476069, 1807796476069, NULL, 81, '{}', NULL, false, true, 3, NULL, 'waiting', 1799156479865, 1800884479865, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{"-1":1800884479865},"tries":{}}', NULL, NULL, 2, 'Ship', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 170 1tovjtz1od7qa5', 'Settling-undoneEarly/q4668gn0/0/1.slow', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (113, 'SettlingChild', 'Settling-undoneEarly/q4668gn0/0/1.patient', 1, 'null', 1799156476069, 1807796476069, NULL, 81, '{}', NULL, false, true, 3, NULL, 'waiting', 1799156479865, 1800884479865, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{"-1":1800884479865},"tries":{}}', NULL, NULL, 2, 'Ship', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 171 1tovjtz1od7qa5', 'Settling-undoneEarly/q4668gn0/0/1.patient', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (133, 'RepeaterChild', 'Repeater-finished/tv7oja4d/0/2', 1, 'null', 1799156489300, NULL, NULL, 75, '{}', NULL, false, false, 3, NULL, 'done', 1799156490177, NULL, '{}', NULL, NULL, NULL, 3, 'Done', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 276', 'Repeater-finished/tv7oja4d/0/2', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (131, 'RepeaterChild', 'Repeater-running/6zxxwu4c/0/2', 1, 'null', 1799156489243, NULL, NULL, 74, '{}', NULL, false, false, 3, NULL, 'running', 1799156489243, NULL, '{}', NULL, NULL, 1, 2, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 273', 'Repeater-running/6zxxwu4c/0/2', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (75, 'Repeater', 'Repeater-finished', 1, 'null', 1799156456048, 1807796456048, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156491033, 1807796456048, '{Go}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 1, 'Confirm', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 282 0kx7v7k0fbklft', 'Repeater-finished/tv7oja4d', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (132, 'RepeaterChild', 'Repeater-successorFailed/3tzhh3i2/0/2', 1, 'null', 1799156489244, NULL, NULL, 76, '{}', NULL, false, false, 3, NULL, 'failed', 1799156491067, NULL, '{}', NULL, '[{"_tag":"Fail","error":"ship is down"}]', NULL, 2, 'Ship', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 283', 'Repeater-successorFailed/3tzhh3i2/0/2', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (100, 'Inbox', 'Inbox-leftOver', 1, 'null', 1799156456106, 1807796456106, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'cancelled', 1799156478081, NULL, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"isClosed":true}', '[{"_tag":"Interrupt","fiberId":null}]', NULL, 0, 'Work', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 100', 'Inbox-leftOver/jrhtm9ip', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (84, 'TimedOutChild', 'TimedOutChild-rollingBack', 1, 'null', 1799156456105, 1807796456105, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156478150, 1807796456105, '{TimedOutChild-rollingBack/gd5rsf5g/0/1}', '{"attempt":0,"begun":1,"parts":1,"over":{},"limits":{},"tries":{},"began":1799156474903}', NULL, NULL, 0, 'Work', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 112 1eihig10swqpfx', 'TimedOutChild-rollingBack/gd5rsf5g', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (83, 'TimedOutChild', 'TimedOutChild-blocked', 1, 'null', 1799156456105, 1807796456105, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'blocked', 1799156489715, 1807796456105, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"began":1799156474902,"undecided":{"isOwed":true,"cause":"[{\"_tag\":\"Fail\",\"error\":{\"_tag\":\"RunTimeout\",\"workflow\":\"TimedOutChildChild\",\"duration\":{\"_tag\":\"Millis\",\"value\":10000}}}]"}}', 'state ''Work'' has failed: RunTimeout: Workflow ''TimedOutChildChild'' took longer than 10s', NULL, 0, 'Work', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 269', 'TimedOutChild-blocked/11y0x7ke', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (121, 'BatchChild', 'Batch-siblingFailed/p1r0i8w0/0/1.b', 1, 'null', 1799156477237, NULL, NULL, 79, '{}', NULL, false, true, 3, NULL, 'waiting', 1799156480763, 1800884480763, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{"-1":1800884480763},"tries":{}}', NULL, NULL, 2, 'Ship', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 197 1tovjtz1od7qa5', 'Batch-siblingFailed/p1r0i8w0/0/1.b', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (23, 'PlainBranches', 'PlainBranches-finished', 1, 'null', 1799156456004, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156479226, NULL, '{Go}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 1, 'Confirm', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 144 1spqray1vw9epa', 'PlainBranches-finished/nbnb6i55', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (108, 'RepeaterChild', 'Repeater-finished/tv7oja4d/0/1', 1, 'null', 1799156475991, NULL, NULL, 75, '{}', NULL, false, false, 3, NULL, 'failed', 1799156483976, NULL, '{}', NULL, '[{"_tag":"Fail","error":"ship is down"}]', NULL, 2, 'Ship', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 240', 'Repeater-finished/tv7oja4d/0/1', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (117, 'UndoneCallChild', 'UndoneCall-finished/0jt6u728/0/1', 1, 'null', 1799156477237, 1807796477237, NULL, 77, '{}', NULL, false, false, 3, NULL, 'done', 1799156481513, NULL, '{}', NULL, NULL, NULL, 3, 'Done', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 218', 'UndoneCall-finished/0jt6u728/0/1', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (107, 'RepeaterChild', 'Repeater-running/6zxxwu4c/0/1', 1, 'null', 1799156475991, NULL, NULL, 74, '{}', NULL, false, false, 3, NULL, 'failed', 1799156483854, NULL, '{}', NULL, '[{"_tag":"Fail","error":"ship is down"}]', NULL, 2, 'Ship', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 238', 'Repeater-running/6zxxwu4c/0/1', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (109, 'RepeaterChild', 'Repeater-successorFailed/3tzhh3i2/0/1', 1, 'null', 1799156475991, NULL, NULL, 76, '{}', NULL, false, false, 3, NULL, 'failed', 1799156483976, NULL, '{}', NULL, '[{"_tag":"Fail","error":"ship is down"}]', NULL, 2, 'Ship', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 242', 'Repeater-successorFailed/3tzhh3i2/0/1', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (73, 'Parent', 'Parent-childFailed', 1, 'null', 1799156456048, 1807796456048, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'blocked', 1799156485358, 1807796456048, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"began":1799156474583,"undecided":{"isOwed":true,"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]"}}', 'state ''Work'' has failed: ship is down', NULL, 0, 'Work', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 247', 'Parent-childFailed/23mnnn5m', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (118, 'BatchChild', 'Batch-paused/thobgncy/0/1.a', 1, 'null', 1799156477237, NULL, NULL, 78, '{}', NULL, false, true, 3, NULL, 'paused', 1799156485691, NULL, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{"-1":1800884480736},"tries":{}}', NULL, NULL, 2, 'Ship', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 248', 'Batch-paused/thobgncy/0/1.a', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (119, 'BatchChild', 'Batch-paused/thobgncy/0/1.b', 1, 'null', 1799156477237, NULL, NULL, 78, '{}', NULL, false, true, 3, NULL, 'undoing', 1799156485692, NULL, '{}', '{"attempt":0,"begun":0,"parts":0,"over":{},"limits":{"-1":1800884480762},"tries":{}}', '[{"_tag":"Interrupt","fiberId":null}]', 1, 2, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 249', 'Batch-paused/thobgncy/0/1.b', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (82, 'LimitedCall', 'LimitedCall-blocked', 1, 'null', 1799156456105, 1807796456105, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'blocked', 1799156488707, 1807796456105, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"began":1799156474880,"undecided":{"isOwed":true,"cause":"[{\"_tag\":\"Fail\",\"error\":{\"_tag\":\"StateTimeout\",\"state\":\"Work\",\"duration\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":10000},\"name\":\"StateTimeout\",\"message\":\"State ''Work'' took longer than 10s\",\"stack\":\"StateTimeout: State ''Work'' took longer than 10s\\n    at makeTimeoutError (file:///tmp/fold/dist/chunks/core.js:5476:34)\\n    at orElse (file:///tmp/fold/dist/chunks/core.js:5433:28)\\n    at expire (file:///tmp/fold/dist/chunks/durable.js:9527:13)\\n    at file:///tmp/fold/dist/chunks/durable.js:9530:66\\n    at FiberImpl.runLoop (file:///tmp/old/node_modules/effect/dist/internal/effect.js:526:99)\\n    at FiberImpl.evaluate (file:///tmp/old/node_modules/effect/dist/internal/effect.js:455:23)\\n    at file:///tmp/old/node_modules/effect/dist/internal/effect.js:438:23\\n    at AsyncResource.runInAsyncScope (node:async_hooks:227:14)\"}}]"}}', 'state ''Work'' has failed: StateTimeout: State ''Work'' took longer than 10s', NULL, 0, 'Work', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 264', 'LimitedCall-blocked/q9t5bp11', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (74, 'Repeater', 'Repeater-running', 1, 'null', 1799156456048, 1807796456048, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156489716, 1807796456048, '{Repeater-running/6zxxwu4c/0/2}', '{"attempt":1,"begun":2,"parts":3,"over":{},"limits":{},"tries":{"1":{"count":1,"since":1799156485839,"failed":0,"error":"string"}},"layers":{"retry":1},"began":1799156474584}', NULL, NULL, 0, 'Work', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 270 0kx7v7k0fbklft', 'Repeater-running/6zxxwu4c', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (120, 'BatchChild', 'Batch-siblingFailed/p1r0i8w0/0/1.a', 1, 'null', 1799156477237, NULL, NULL, 79, '{}', NULL, false, false, 3, NULL, 'failed', 1799156490332, NULL, '{}', NULL, '[{"_tag":"Fail","error":"pay is down"}]', NULL, 1, 'Pay', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 278', 'Batch-siblingFailed/p1r0i8w0/0/1.a', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (72, 'Parent', 'Parent-rollingBack', 1, 'null', 1799156456048, 1807796456048, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'undoing', 1799156484200, NULL, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"positions":{}}', '[{"_tag":"Interrupt","fiberId":null}]', 1, 1, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 287', 'Parent-rollingBack/e2cvpvl0', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (42, 'Activity', 'Activity-finished', 1, 'null', 1799156456004, 1807796456004, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156478272, 1807796456004, '{Go}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 1, 'Confirm', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 133 1lmxq8209oguxi', 'Activity-finished/wlxfrclu', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (29, 'AfterJoin', 'AfterJoin-cancelledLater', 1, 'null', 1799156456004, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156479226, NULL, '{Go}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 1, 'Confirm', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 147 161ilku151iukj', 'AfterJoin-cancelledLater/zskamdeo', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (8, 'Order', 'Order-rollingBack', 1, 'null', 1799156456003, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'undoing', 1799156482194, NULL, '{}', NULL, '[{"_tag":"Interrupt","fiberId":null}]', 1, 4, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 224', 'Order-rollingBack/w4k6kcvi', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (9, 'Order', 'Order-refundFailed', 1, 'null', 1799156456003, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'failed', 1799156483472, NULL, '{}', NULL, '[{"_tag":"Fail","error":{"_tag":"CompensationFailed","workflow":"Order","runId":"Order-refundFailed","cause":[{"_tag":"Fail","error":"ship is down"}],"failures":[{"workflow":"Order","state":"Pay","target":"Notify","payload":null,"cause":[{"_tag":"Fail","error":"refund is down"}]}],"untried":[]}}]', NULL, 3, 'Ship', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 232', 'Order-refundFailed/mgx20vco', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (16, 'OnFailure', 'OnFailure-retried', 1, 'null', 1799156456003, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'blocked', 1799156479488, NULL, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"undecided":{"isOwed":true,"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]"}}', 'state ''Ship'' has failed: ship is down', NULL, 3, 'Ship', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 163', 'OnFailure-retried/wiza6uju', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (17, 'OnFailure', 'OnFailure-cancelled', 1, 'null', 1799156456003, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'blocked', 1799156479498, NULL, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"undecided":{"isOwed":true,"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]"}}', 'state ''Ship'' has failed: ship is down', NULL, 3, 'Ship', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 164', 'OnFailure-cancelled/f8v42n4b', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (14, 'Order', 'Order-forked', 1, 'null', 1799156456003, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156479923, NULL, '{Go}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 4, 'Confirm', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 177 08elm521ct45je', 'Order-forked/9r2rxjgi', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (30, 'AfterJoin', 'AfterJoin-rollingBack', 1, 'null', 1799156456004, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'undoing', 1799156481616, NULL, '{}', NULL, '[{"_tag":"Interrupt","fiberId":null}]', 1, 1, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 220', 'AfterJoin-rollingBack/igufyxej', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (15, 'SkippedRollback', 'SkippedRollback-failed', 1, 'null', 1799156456003, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'failed', 1799156481727, NULL, '{}', NULL, '[{"_tag":"Fail","error":"ship is down"}]', NULL, 3, 'Ship', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 221', 'SkippedRollback-failed/ah93d42p', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (12, 'Order', 'Order-retried', 1, 'null', 1799156456003, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799156486382, NULL, '{}', NULL, NULL, 1, 5, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 256', 'Order-retried/6htlbxea', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (13, 'Order', 'Order-retriedAndCancelled', 1, 'null', 1799156456003, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156487939, NULL, '{Go}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 8, 'Confirm', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 262 08elm521ct45je', 'Order-retriedAndCancelled/yu4wjo4y', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (28, 'AfterJoin', 'AfterJoin-waiting', 1, 'null', 1799156456004, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156479226, NULL, '{Go}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 1, 'Confirm', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 146 161ilku151iukj', 'AfterJoin-waiting/m39pj6n1', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (24, 'PlainBranches', 'PlainBranches-rollingBack', 1, 'null', 1799156456004, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'undoing', 1799156481615, NULL, '{}', NULL, '[{"_tag":"Interrupt","fiberId":null}]', 1, 1, NULL, 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 219', 'PlainBranches-rollingBack/w0a68ops', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (77, 'UndoneCall', 'UndoneCall-finished', 1, 'null', 1799156456048, 1807796456048, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799156484232, 1807796456048, '{Go}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{}}', NULL, NULL, 1, 'Confirm', 0, '7bab3e2f-cd0f-4862-952f-e6ae2f47636e 244 1kdd6yx00rrutk', 'UndoneCall-finished/0jt6u728', 2, false, NULL)
--
INSERT INTO sluice.sluice_step VALUES (1, 0, 'Reserve', 'null', 1799156455935, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 0, 'Reserve', 'null', 1799156456002, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 0, 'Reserve', 'null', 1799156456002, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 0, 'Reserve', 'null', 1799156456002, 1)
--
INSERT INTO sluice.sluice_step VALUES (5, 0, 'Reserve', 'null', 1799156456002, 1)
--
INSERT INTO sluice.sluice_step VALUES (6, 0, 'Reserve', 'null', 1799156456002, 1)
--
INSERT INTO sluice.sluice_step VALUES (7, 0, 'Reserve', 'null', 1799156456003, 1)
--
INSERT INTO sluice.sluice_step VALUES (8, 0, 'Reserve', 'null', 1799156456003, 1)
--
INSERT INTO sluice.sluice_step VALUES (9, 0, 'Reserve', 'null', 1799156456003, 1)
--
INSERT INTO sluice.sluice_step VALUES (10, 0, 'Reserve', 'null', 1799156456003, 1)
--
INSERT INTO sluice.sluice_step VALUES (11, 0, 'Reserve', 'null', 1799156456003, 1)
--
INSERT INTO sluice.sluice_step VALUES (12, 0, 'Reserve', 'null', 1799156456003, 1)
--
INSERT INTO sluice.sluice_step VALUES (13, 0, 'Reserve', 'null', 1799156456003, 1)
--
INSERT INTO sluice.sluice_step VALUES (14, 0, 'Reserve', 'null', 1799156456003, 1)
--
INSERT INTO sluice.sluice_step VALUES (15, 0, 'Reserve', 'null', 1799156456003, 1)
--
INSERT INTO sluice.sluice_step VALUES (16, 0, 'Reserve', 'null', 1799156456003, 1)
--
INSERT INTO sluice.sluice_step VALUES (17, 0, 'Reserve', 'null', 1799156456003, 1)
--
INSERT INTO sluice.sluice_step VALUES (18, 0, 'Work', 'null', 1799156456003, 1)
--
INSERT INTO sluice.sluice_step VALUES (19, 0, 'Work', 'null', 1799156456003, 1)
--
INSERT INTO sluice.sluice_step VALUES (20, 0, 'Work', 'null', 1799156456003, 1)
--
INSERT INTO sluice.sluice_step VALUES (21, 0, 'Work', 'null', 1799156456004, 1)
--
INSERT INTO sluice.sluice_step VALUES (22, 0, 'Work', 'null', 1799156456004, 1)
--
INSERT INTO sluice.sluice_step VALUES (23, 0, 'Work', 'null', 1799156456004, 1)
--
INSERT INTO sluice.sluice_step VALUES (24, 0, 'Work', 'null', 1799156456004, 1)
--
INSERT INTO sluice.sluice_step VALUES (25, 0, 'Work', 'null', 1799156456004, 1)
--
INSERT INTO sluice.sluice_step VALUES (26, 0, 'Pay', 'null', 1799156456004, 1)
--
INSERT INTO sluice.sluice_step VALUES (27, 0, 'Pay', 'null', 1799156456004, 1)
--
INSERT INTO sluice.sluice_step VALUES (28, 0, 'Work', 'null', 1799156456004, 1)
--
INSERT INTO sluice.sluice_step VALUES (29, 0, 'Work', 'null', 1799156456004, 1)
--
INSERT INTO sluice.sluice_step VALUES (30, 0, 'Work', 'null', 1799156456004, 1)
--
INSERT INTO sluice.sluice_step VALUES (31, 0, 'Work', 'null', 1799156456004, 1)
--
INSERT INTO sluice.sluice_step VALUES (32, 0, 'Work', 'null', 1799156456004, 1)
--
INSERT INTO sluice.sluice_step VALUES (33, 0, 'Work', 'null', 1799156456004, 1)
--
INSERT INTO sluice.sluice_step VALUES (34, 0, 'Work', 'null', 1799156456004, 1)
--
INSERT INTO sluice.sluice_step VALUES (35, 0, 'Work', 'null', 1799156456004, 1)
--
INSERT INTO sluice.sluice_step VALUES (36, 0, 'Work', 'null', 1799156456004, 1)
--
INSERT INTO sluice.sluice_step VALUES (37, 0, 'Work', 'null', 1799156456004, 1)
--
INSERT INTO sluice.sluice_step VALUES (38, 0, 'Work', 'null', 1799156456004, 1)
--
INSERT INTO sluice.sluice_step VALUES (39, 0, 'Work', 'null', 1799156456004, 1)
--
INSERT INTO sluice.sluice_step VALUES (40, 0, 'Work', 'null', 1799156456004, 1)
--
INSERT INTO sluice.sluice_step VALUES (41, 0, 'Work', 'null', 1799156456004, 1)
--
INSERT INTO sluice.sluice_step VALUES (42, 0, 'Work', 'null', 1799156456004, 1)
--
INSERT INTO sluice.sluice_step VALUES (43, 0, 'Work', 'null', 1799156456005, 1)
--
INSERT INTO sluice.sluice_step VALUES (44, 0, 'Work', 'null', 1799156456005, 1)
--
INSERT INTO sluice.sluice_step VALUES (45, 0, 'Work', 'null', 1799156456005, 1)
--
INSERT INTO sluice.sluice_step VALUES (46, 0, 'Work', 'null', 1799156456005, 1)
--
INSERT INTO sluice.sluice_step VALUES (47, 0, 'Work', 'null', 1799156456005, 1)
--
INSERT INTO sluice.sluice_step VALUES (48, 0, 'Work', 'null', 1799156456005, 1)
--
INSERT INTO sluice.sluice_step VALUES (49, 0, 'Work', 'null', 1799156456005, 1)
--
INSERT INTO sluice.sluice_step VALUES (50, 0, 'Work', 'null', 1799156456005, 1)
--
INSERT INTO sluice.sluice_step VALUES (51, 0, 'Work', 'null', 1799156456005, 1)
--
INSERT INTO sluice.sluice_step VALUES (52, 0, 'Work', 'null', 1799156456005, 1)
--
INSERT INTO sluice.sluice_step VALUES (53, 0, 'Work', 'null', 1799156456005, 1)
--
INSERT INTO sluice.sluice_step VALUES (54, 0, 'Work', 'null', 1799156456005, 1)
--
INSERT INTO sluice.sluice_step VALUES (55, 0, 'Work', 'null', 1799156456005, 1)
--
INSERT INTO sluice.sluice_step VALUES (56, 0, 'Work', 'null', 1799156456005, 1)
--
INSERT INTO sluice.sluice_step VALUES (57, 0, 'Work', 'null', 1799156456005, 1)
--
INSERT INTO sluice.sluice_step VALUES (58, 0, 'Work', 'null', 1799156456005, 1)
--
INSERT INTO sluice.sluice_step VALUES (59, 0, 'Work', 'null', 1799156456005, 1)
--
INSERT INTO sluice.sluice_step VALUES (60, 0, 'Work', 'null', 1799156456005, 1)
--
INSERT INTO sluice.sluice_step VALUES (61, 0, 'Work', 'null', 1799156456005, 1)
--
INSERT INTO sluice.sluice_step VALUES (62, 0, 'Work', 'null', 1799156456047, 1)
--
INSERT INTO sluice.sluice_step VALUES (63, 0, 'Work', 'null', 1799156456047, 1)
--
INSERT INTO sluice.sluice_step VALUES (64, 0, 'Work', 'null', 1799156456048, 1)
--
INSERT INTO sluice.sluice_step VALUES (65, 0, 'Work', 'null', 1799156456048, 1)
--
INSERT INTO sluice.sluice_step VALUES (66, 0, 'Work', 'null', 1799156456048, 1)
--
INSERT INTO sluice.sluice_step VALUES (67, 0, 'Work', 'null', 1799156456048, 1)
--
INSERT INTO sluice.sluice_step VALUES (68, 0, 'Work', 'null', 1799156456048, 1)
--
INSERT INTO sluice.sluice_step VALUES (69, 0, 'Work', 'null', 1799156456048, 1)
--
INSERT INTO sluice.sluice_step VALUES (70, 0, 'Work', 'null', 1799156456048, 1)
--
INSERT INTO sluice.sluice_step VALUES (71, 0, 'Work', 'null', 1799156456048, 1)
--
INSERT INTO sluice.sluice_step VALUES (72, 0, 'Work', 'null', 1799156456048, 1)
--
INSERT INTO sluice.sluice_step VALUES (73, 0, 'Work', 'null', 1799156456048, 1)
--
INSERT INTO sluice.sluice_step VALUES (74, 0, 'Work', 'null', 1799156456048, 1)
--
INSERT INTO sluice.sluice_step VALUES (75, 0, 'Work', 'null', 1799156456048, 1)
--
INSERT INTO sluice.sluice_step VALUES (76, 0, 'Work', 'null', 1799156456048, 1)
--
INSERT INTO sluice.sluice_step VALUES (77, 0, 'Work', 'null', 1799156456048, 1)
--
INSERT INTO sluice.sluice_step VALUES (78, 0, 'Work', 'null', 1799156456048, 1)
--
INSERT INTO sluice.sluice_step VALUES (79, 0, 'Work', 'null', 1799156456048, 1)
--
INSERT INTO sluice.sluice_step VALUES (80, 0, 'Work', 'null', 1799156456048, 1)
--
INSERT INTO sluice.sluice_step VALUES (81, 0, 'Work', 'null', 1799156456105, 1)
--
INSERT INTO sluice.sluice_step VALUES (82, 0, 'Work', 'null', 1799156456105, 1)
--
INSERT INTO sluice.sluice_step VALUES (83, 0, 'Work', 'null', 1799156456105, 1)
--
INSERT INTO sluice.sluice_step VALUES (84, 0, 'Work', 'null', 1799156456105, 1)
--
INSERT INTO sluice.sluice_step VALUES (85, 0, 'Pay', 'null', 1799156456105, 1)
--
INSERT INTO sluice.sluice_step VALUES (86, 0, 'Pay', 'null', 1799156456105, 1)
--
INSERT INTO sluice.sluice_step VALUES (87, 0, 'Pay', 'null', 1799156456105, 1)
--
INSERT INTO sluice.sluice_step VALUES (88, 0, 'Work', 'null', 1799156456105, 1)
--
INSERT INTO sluice.sluice_step VALUES (89, 0, 'Work', 'null', 1799156456106, 1)
--
INSERT INTO sluice.sluice_step VALUES (90, 0, 'Work', 'null', 1799156456106, 1)
--
INSERT INTO sluice.sluice_step VALUES (91, 0, 'Work', 'null', 1799156456106, 1)
--
INSERT INTO sluice.sluice_step VALUES (92, 0, 'Work', 'null', 1799156456106, 1)
--
INSERT INTO sluice.sluice_step VALUES (93, 0, 'Confirm', 'null', 1799156456106, 1)
--
INSERT INTO sluice.sluice_step VALUES (94, 0, 'Confirm', 'null', 1799156456106, 1)
--
INSERT INTO sluice.sluice_step VALUES (95, 0, 'Confirm', 'null', 1799156456106, 1)
--
INSERT INTO sluice.sluice_step VALUES (96, 0, 'Work', 'null', 1799156456106, 1)
--
INSERT INTO sluice.sluice_step VALUES (97, 0, 'Work', 'null', 1799156456106, 1)
--
INSERT INTO sluice.sluice_step VALUES (98, 0, 'Work', 'null', 1799156456106, 1)
--
INSERT INTO sluice.sluice_step VALUES (99, 0, 'Work', 'null', 1799156456106, 1)
--
INSERT INTO sluice.sluice_step VALUES (100, 0, 'Work', 'null', 1799156456106, 1)
--
INSERT INTO sluice.sluice_step VALUES (1, 1, 'Pay', 'null', 1799156473664, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 1, 'Pay', 'null', 1799156473719, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 1, 'Pay', 'null', 1799156473742, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 1, 'Pay', 'null', 1799156473759, 1)
--
INSERT INTO sluice.sluice_step VALUES (5, 1, 'Pay', 'null', 1799156473760, 1)
--
INSERT INTO sluice.sluice_step VALUES (6, 1, 'Pay', 'null', 1799156473761, 1)
--
INSERT INTO sluice.sluice_step VALUES (7, 1, 'Pay', 'null', 1799156473761, 1)
--
INSERT INTO sluice.sluice_step VALUES (8, 1, 'Pay', 'null', 1799156473787, 1)
--
INSERT INTO sluice.sluice_step VALUES (9, 1, 'Pay', 'null', 1799156473794, 1)
--
INSERT INTO sluice.sluice_step VALUES (10, 1, 'Pay', 'null', 1799156473812, 1)
--
INSERT INTO sluice.sluice_step VALUES (11, 1, 'Pay', 'null', 1799156473813, 1)
--
INSERT INTO sluice.sluice_step VALUES (12, 1, 'Pay', 'null', 1799156473818, 1)
--
INSERT INTO sluice.sluice_step VALUES (13, 1, 'Pay', 'null', 1799156473819, 1)
--
INSERT INTO sluice.sluice_step VALUES (14, 1, 'Pay', 'null', 1799156473819, 1)
--
INSERT INTO sluice.sluice_step VALUES (15, 1, 'Pay', 'null', 1799156473819, 1)
--
INSERT INTO sluice.sluice_step VALUES (16, 1, 'Pay', 'null', 1799156473819, 1)
--
INSERT INTO sluice.sluice_step VALUES (17, 1, 'Pay', 'null', 1799156473819, 1)
--
INSERT INTO sluice.sluice_step VALUES (26, 1, 'Confirm', '"receipt 7"', 1799156473821, 1)
--
INSERT INTO sluice.sluice_step VALUES (27, 1, 'Confirm', '"receipt 7"', 1799156473821, 1)
--
INSERT INTO sluice.sluice_step VALUES (31, 1, 'Confirm', 'null', 1799156473872, 1)
--
INSERT INTO sluice.sluice_step VALUES (96, 1, 'Ship', 'null', 1799156475114, 1)
--
INSERT INTO sluice.sluice_step VALUES (98, 1, 'Confirm', 'null', 1799156475178, 1)
--
INSERT INTO sluice.sluice_step VALUES (99, 1, 'Confirm', 'null', 1799156475178, 1)
--
INSERT INTO sluice.sluice_step VALUES (32, 1, 'Confirm', 'null', 1799156475244, 1)
--
INSERT INTO sluice.sluice_step VALUES (20, 1, 'Confirm', 'null', 1799156476233, 1)
--
INSERT INTO sluice.sluice_step VALUES (21, 1, 'Confirm', 'null', 1799156476330, 1)
--
INSERT INTO sluice.sluice_step VALUES (85, 1, 'Ship', 'null', 1799156477074, 1)
--
INSERT INTO sluice.sluice_step VALUES (1, 2, 'Notify', 'null', 1799156477164, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 2, 'Notify', 'null', 1799156477202, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 2, 'Notify', 'null', 1799156477203, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 2, 'Notify', 'null', 1799156477203, 1)
--
INSERT INTO sluice.sluice_step VALUES (5, 2, 'Notify', 'null', 1799156477203, 1)
--
INSERT INTO sluice.sluice_step VALUES (6, 2, 'Notify', 'null', 1799156477203, 1)
--
INSERT INTO sluice.sluice_step VALUES (7, 2, 'Notify', 'null', 1799156477203, 1)
--
INSERT INTO sluice.sluice_step VALUES (8, 2, 'Notify', 'null', 1799156477203, 1)
--
INSERT INTO sluice.sluice_step VALUES (9, 2, 'Notify', 'null', 1799156477203, 1)
--
INSERT INTO sluice.sluice_step VALUES (12, 2, 'Notify', 'null', 1799156477203, 1)
--
INSERT INTO sluice.sluice_step VALUES (13, 2, 'Notify', 'null', 1799156477203, 1)
--
INSERT INTO sluice.sluice_step VALUES (14, 2, 'Notify', 'null', 1799156477203, 1)
--
INSERT INTO sluice.sluice_step VALUES (15, 2, 'Notify', 'null', 1799156477203, 1)
--
INSERT INTO sluice.sluice_step VALUES (16, 2, 'Notify', 'null', 1799156477203, 1)
--
INSERT INTO sluice.sluice_step VALUES (17, 2, 'Notify', 'null', 1799156477203, 1)
--
INSERT INTO sluice.sluice_step VALUES (42, 1, 'Confirm', 'null', 1799156477204, 1)
--
INSERT INTO sluice.sluice_step VALUES (117, 0, 'Notify', 'null', 1799156477237, 1)
--
INSERT INTO sluice.sluice_step VALUES (118, 0, 'Notify', 'null', 1799156477237, 1)
--
INSERT INTO sluice.sluice_step VALUES (119, 0, 'Notify', 'null', 1799156477237, 1)
--
INSERT INTO sluice.sluice_step VALUES (120, 0, 'Notify', 'null', 1799156477237, 1)
--
INSERT INTO sluice.sluice_step VALUES (121, 0, 'Notify', 'null', 1799156477237, 1)
--
INSERT INTO sluice.sluice_step VALUES (117, 1, 'Pay', 'null', 1799156478957, 1)
--
INSERT INTO sluice.sluice_step VALUES (118, 1, 'Pay', 'null', 1799156478966, 1)
--
INSERT INTO sluice.sluice_step VALUES (119, 1, 'Pay', 'null', 1799156478988, 1)
--
INSERT INTO sluice.sluice_step VALUES (120, 1, 'Pay', 'null', 1799156478999, 1)
--
INSERT INTO sluice.sluice_step VALUES (121, 1, 'Pay', 'null', 1799156479000, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 4, 'Confirm', 'null', 1799156479226, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 4, 'Confirm', 'null', 1799156479226, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 4, 'Confirm', 'null', 1799156479257, 1)
--
INSERT INTO sluice.sluice_step VALUES (6, 4, 'Confirm', 'null', 1799156479257, 1)
--
INSERT INTO sluice.sluice_step VALUES (8, 4, 'Confirm', 'null', 1799156479290, 1)
--
INSERT INTO sluice.sluice_step VALUES (14, 4, 'Confirm', 'null', 1799156479290, 1)
--
INSERT INTO sluice.sluice_step VALUES (44, 1, 'Confirm', 'null', 1799156479291, 1)
--
INSERT INTO sluice.sluice_step VALUES (45, 1, 'Confirm', 'null', 1799156479292, 1)
--
INSERT INTO sluice.sluice_step VALUES (104, 3, 'Done', 'null', 1799156481279, 1)
--
INSERT INTO sluice.sluice_step VALUES (105, 3, 'Done', 'null', 1799156481318, 1)
--
INSERT INTO sluice.sluice_step VALUES (77, 1, 'Confirm', 'null', 1799156483903, 1)
--
INSERT INTO sluice.sluice_step VALUES (13, 6, 'Notify', 'null', 1799156487328, 1)
--
INSERT INTO sluice.sluice_step VALUES (13, 7, 'Ship', 'null', 1799156487754, 1)
--
INSERT INTO sluice.sluice_step VALUES (13, 8, 'Confirm', 'null', 1799156487838, 1)
--
INSERT INTO sluice.sluice_step VALUES (75, 1, 'Confirm', 'null', 1799156490867, 1)
--
INSERT INTO sluice.sluice_step VALUES (101, 0, 'Notify', 'null', 1799156475990, 1)
--
INSERT INTO sluice.sluice_step VALUES (102, 0, 'Notify', 'null', 1799156475990, 1)
--
INSERT INTO sluice.sluice_step VALUES (103, 0, 'Notify', 'null', 1799156475991, 1)
--
INSERT INTO sluice.sluice_step VALUES (104, 0, 'Notify', 'null', 1799156475991, 1)
--
INSERT INTO sluice.sluice_step VALUES (105, 0, 'Notify', 'null', 1799156475991, 1)
--
INSERT INTO sluice.sluice_step VALUES (106, 0, 'Notify', 'null', 1799156475991, 1)
--
INSERT INTO sluice.sluice_step VALUES (107, 0, 'Notify', 'null', 1799156475991, 1)
--
INSERT INTO sluice.sluice_step VALUES (108, 0, 'Notify', 'null', 1799156475991, 1)
--
INSERT INTO sluice.sluice_step VALUES (109, 0, 'Notify', 'null', 1799156475991, 1)
--
INSERT INTO sluice.sluice_step VALUES (110, 0, 'Notify', 'null', 1799156476069, 1)
--
INSERT INTO sluice.sluice_step VALUES (111, 0, 'Notify', 'null', 1799156476069, 1)
--
INSERT INTO sluice.sluice_step VALUES (112, 0, 'Notify', 'null', 1799156476069, 1)
--
INSERT INTO sluice.sluice_step VALUES (113, 0, 'Notify', 'null', 1799156476069, 1)
--
INSERT INTO sluice.sluice_step VALUES (114, 0, 'Notify', 'null', 1799156476069, 1)
--
INSERT INTO sluice.sluice_step VALUES (115, 0, 'Notify', 'null', 1799156476073, 1)
--
INSERT INTO sluice.sluice_step VALUES (116, 0, 'Notify', 'null', 1799156476074, 1)
--
INSERT INTO sluice.sluice_step VALUES (87, 1, 'Ship', 'null', 1799156477391, 1)
--
INSERT INTO sluice.sluice_step VALUES (101, 1, 'Pay', 'null', 1799156477803, 1)
--
INSERT INTO sluice.sluice_step VALUES (102, 1, 'Pay', 'null', 1799156477804, 1)
--
INSERT INTO sluice.sluice_step VALUES (103, 1, 'Pay', 'null', 1799156477804, 1)
--
INSERT INTO sluice.sluice_step VALUES (104, 1, 'Pay', 'null', 1799156477842, 1)
--
INSERT INTO sluice.sluice_step VALUES (105, 1, 'Pay', 'null', 1799156477862, 1)
--
INSERT INTO sluice.sluice_step VALUES (106, 1, 'Pay', 'null', 1799156477862, 1)
--
INSERT INTO sluice.sluice_step VALUES (107, 1, 'Pay', 'null', 1799156477863, 1)
--
INSERT INTO sluice.sluice_step VALUES (108, 1, 'Pay', 'null', 1799156477863, 1)
--
INSERT INTO sluice.sluice_step VALUES (109, 1, 'Pay', 'null', 1799156477863, 1)
--
INSERT INTO sluice.sluice_step VALUES (110, 1, 'Pay', 'null', 1799156477864, 1)
--
INSERT INTO sluice.sluice_step VALUES (111, 1, 'Pay', 'null', 1799156477865, 1)
--
INSERT INTO sluice.sluice_step VALUES (112, 1, 'Pay', 'null', 1799156477935, 1)
--
INSERT INTO sluice.sluice_step VALUES (113, 1, 'Pay', 'null', 1799156477978, 1)
--
INSERT INTO sluice.sluice_step VALUES (114, 1, 'Pay', 'null', 1799156477979, 1)
--
INSERT INTO sluice.sluice_step VALUES (115, 1, 'Pay', 'null', 1799156477979, 1)
--
INSERT INTO sluice.sluice_step VALUES (116, 1, 'Pay', 'null', 1799156478030, 1)
--
INSERT INTO sluice.sluice_step VALUES (23, 1, 'Confirm', 'null', 1799156478157, 1)
--
INSERT INTO sluice.sluice_step VALUES (24, 1, 'Confirm', 'null', 1799156478157, 1)
--
INSERT INTO sluice.sluice_step VALUES (28, 1, 'Confirm', 'null', 1799156478201, 1)
--
INSERT INTO sluice.sluice_step VALUES (29, 1, 'Confirm', 'null', 1799156478201, 1)
--
INSERT INTO sluice.sluice_step VALUES (30, 1, 'Confirm', 'null', 1799156478201, 1)
--
INSERT INTO sluice.sluice_step VALUES (1, 3, 'Ship', 'null', 1799156478240, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 3, 'Ship', 'null', 1799156478240, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 3, 'Ship', 'null', 1799156478240, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 3, 'Ship', 'null', 1799156478241, 1)
--
INSERT INTO sluice.sluice_step VALUES (5, 3, 'Ship', 'null', 1799156478241, 1)
--
INSERT INTO sluice.sluice_step VALUES (6, 3, 'Ship', 'null', 1799156478241, 1)
--
INSERT INTO sluice.sluice_step VALUES (7, 3, 'Ship', 'null', 1799156478270, 1)
--
INSERT INTO sluice.sluice_step VALUES (8, 3, 'Ship', 'null', 1799156478271, 1)
--
INSERT INTO sluice.sluice_step VALUES (9, 3, 'Ship', 'null', 1799156478271, 1)
--
INSERT INTO sluice.sluice_step VALUES (12, 3, 'Ship', 'null', 1799156478271, 1)
--
INSERT INTO sluice.sluice_step VALUES (13, 3, 'Ship', 'null', 1799156478271, 1)
--
INSERT INTO sluice.sluice_step VALUES (14, 3, 'Ship', 'null', 1799156478271, 1)
--
INSERT INTO sluice.sluice_step VALUES (15, 3, 'Ship', 'null', 1799156478271, 1)
--
INSERT INTO sluice.sluice_step VALUES (16, 3, 'Ship', 'null', 1799156478271, 1)
--
INSERT INTO sluice.sluice_step VALUES (17, 3, 'Ship', 'null', 1799156478271, 1)
--
INSERT INTO sluice.sluice_step VALUES (110, 2, 'Ship', 'null', 1799156479864, 1)
--
INSERT INTO sluice.sluice_step VALUES (111, 2, 'Ship', 'null', 1799156479864, 1)
--
INSERT INTO sluice.sluice_step VALUES (112, 2, 'Ship', 'null', 1799156479865, 1)
--
INSERT INTO sluice.sluice_step VALUES (113, 2, 'Ship', 'null', 1799156479865, 1)
--
INSERT INTO sluice.sluice_step VALUES (102, 2, 'Ship', 'null', 1799156480068, 1)
--
INSERT INTO sluice.sluice_step VALUES (103, 2, 'Ship', 'null', 1799156480069, 1)
--
INSERT INTO sluice.sluice_step VALUES (92, 1, 'Report', 'null', 1799156480133, 1)
--
INSERT INTO sluice.sluice_step VALUES (105, 2, 'Ship', 'null', 1799156480229, 1)
--
INSERT INTO sluice.sluice_step VALUES (104, 2, 'Ship', 'null', 1799156480240, 1)
--
INSERT INTO sluice.sluice_step VALUES (107, 2, 'Ship', 'null', 1799156480263, 1)
--
INSERT INTO sluice.sluice_step VALUES (106, 2, 'Ship', 'null', 1799156480263, 1)
--
INSERT INTO sluice.sluice_step VALUES (114, 2, 'Ship', 'null', 1799156480299, 1)
--
INSERT INTO sluice.sluice_step VALUES (115, 2, 'Ship', 'null', 1799156480299, 1)
--
INSERT INTO sluice.sluice_step VALUES (109, 2, 'Ship', 'null', 1799156480347, 1)
--
INSERT INTO sluice.sluice_step VALUES (108, 2, 'Ship', 'null', 1799156480348, 1)
--
INSERT INTO sluice.sluice_step VALUES (116, 2, 'Ship', 'null', 1799156480434, 1)
--
INSERT INTO sluice.sluice_step VALUES (118, 2, 'Ship', 'null', 1799156480736, 1)
--
INSERT INTO sluice.sluice_step VALUES (119, 2, 'Ship', 'null', 1799156480762, 1)
--
INSERT INTO sluice.sluice_step VALUES (121, 2, 'Ship', 'null', 1799156480763, 1)
--
INSERT INTO sluice.sluice_step VALUES (49, 1, 'Confirm', 'null', 1799156480830, 1)
--
INSERT INTO sluice.sluice_step VALUES (53, 1, 'Confirm', 'null', 1799156480830, 1)
--
INSERT INTO sluice.sluice_step VALUES (61, 1, 'Confirm', 'null', 1799156480853, 1)
--
INSERT INTO sluice.sluice_step VALUES (117, 2, 'Ship', 'null', 1799156480939, 1)
--
INSERT INTO sluice.sluice_step VALUES (92, 2, 'Confirm', 'null', 1799156481038, 1)
--
INSERT INTO sluice.sluice_step VALUES (57, 1, 'Confirm', 'null', 1799156481086, 1)
--
INSERT INTO sluice.sluice_step VALUES (117, 3, 'Done', 'null', 1799156481513, 1)
--
INSERT INTO sluice.sluice_step VALUES (122, 0, 'Confirm', 'null', 1799156481973, 1)
--
INSERT INTO sluice.sluice_step VALUES (71, 1, 'Confirm', 'null', 1799156483457, 1)
--
INSERT INTO sluice.sluice_step VALUES (72, 1, 'Confirm', 'null', 1799156483457, 1)
--
INSERT INTO sluice.sluice_step VALUES (12, 4, 'Reserve', 'null', 1799156486382, 1)
--
INSERT INTO sluice.sluice_step VALUES (13, 4, 'Reserve', 'null', 1799156486451, 1)
--
INSERT INTO sluice.sluice_step VALUES (12, 5, 'Pay', 'null', 1799156486912, 1)
--
INSERT INTO sluice.sluice_step VALUES (13, 5, 'Pay', 'null', 1799156487012, 1)
--
INSERT INTO sluice.sluice_step VALUES (131, 0, 'Notify', 'null', 1799156489243, 1)
--
INSERT INTO sluice.sluice_step VALUES (132, 0, 'Notify', 'null', 1799156489244, 1)
--
INSERT INTO sluice.sluice_step VALUES (133, 0, 'Notify', 'null', 1799156489300, 1)
--
INSERT INTO sluice.sluice_step VALUES (131, 1, 'Pay', 'null', 1799156489557, 1)
--
INSERT INTO sluice.sluice_step VALUES (132, 1, 'Pay', 'null', 1799156489558, 1)
--
INSERT INTO sluice.sluice_step VALUES (133, 1, 'Pay', 'null', 1799156489624, 1)
--
INSERT INTO sluice.sluice_step VALUES (131, 2, 'Ship', 'null', 1799156489905, 1)
--
INSERT INTO sluice.sluice_step VALUES (132, 2, 'Ship', 'null', 1799156489926, 1)
--
INSERT INTO sluice.sluice_step VALUES (133, 2, 'Ship', 'null', 1799156489926, 1)
--
INSERT INTO sluice.sluice_step VALUES (133, 3, 'Done', 'null', 1799156490177, 1)
--
SELECT pg_catalog.setval('sluice.sluice_message_n_seq', 57, true)
--
SELECT pg_catalog.setval('sluice.sluice_process_n_seq', 1, true)
--
SELECT pg_catalog.setval('sluice.sluice_run_n_seq', 135, true)
--
SELECT pg_catalog.setval('sluice.sluice_server', 6768124618851282972, true)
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