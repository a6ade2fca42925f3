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
INSERT INTO public.sluice_once VALUES ('b-Timer/6qgj3cap beside', 'b-Timer/6qgj3cap/1/after/0', '', 'null', NULL, '{"version of the result":1}')
--
INSERT INTO public.sluice_once VALUES ('b-Beside/1xhl8ue3', 'b-Beside/1xhl8ue3/1', 'Done', '0', NULL, '{"version of the result":1}')
--
INSERT INTO public.sluice_once VALUES ('b-Work/bgn7ogvc', 'b-Work/bgn7ogvc/1', 'Done', '0', NULL, '{"version of the result":1}')
--
INSERT INTO public.sluice_once VALUES ('b-Again/fgir3ynt 4', 'b-Again/fgir3ynt/2', 'Done', '0', NULL, '{"version of the result":1}')
--
INSERT INTO public.sluice_once VALUES ('b-Again/fgir3ynt/2 kept', 'b-Again/fgir3ynt/2', 'Done', '0', NULL, '{"version of the result":1}')
--
INSERT INTO public.sluice_once VALUES ('sha256:e4940ed878480c1074432cf12af1ff0c228a19d595eb914a237340f6c52fb938', 'b-longggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggg/kglcrb46/1', 'Done', '0', NULL, '{"version of the result":1}')
--
INSERT INTO public.sluice_once VALUES ('b-Beside/1xhl8ue3 beside', 'b-Beside/1xhl8ue3/signal/15', '', 'null', NULL, '{"tips":"1","version of the result":1}')
--
INSERT INTO public.sluice_once VALUES ('b-PutBack/fhs5ocj0', 'b-PutBack/fhs5ocj0/2', 'Done', '0', NULL, '{"version of the result":1}')
--
INSERT INTO sluice.sluice_cell VALUES (5, 'sum', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (6, 'sum', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (5, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (6, '', 0, '{"keys/recorded":0}')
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
INSERT INTO sluice.sluice_cell VALUES (7, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (8, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (5, '', 2, '{"keys/recorded":2,"store/first/sum":1,"store/last/sum":1}')
--
INSERT INTO sluice.sluice_cell VALUES (6, '', 2, '{"keys/recorded":2,"store/first/sum":1,"store/last/sum":1,"store/work/sum":2}')
--
INSERT INTO sluice.sluice_cell VALUES (6, 'sum', 2, '10')
--
INSERT INTO sluice.sluice_cell VALUES (1, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (2, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (4, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (7, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (8, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (1, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (2, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (4, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (1, '', 2, '{"keys/recorded":2,"keys/use/2/input":3423654755906336}')
--
INSERT INTO sluice.sluice_cell VALUES (1, 'last join', 2, '[1,2,1,"all",1799086850552,[1,0,0,0],[["quote",0,9,2]]]')
--
INSERT INTO sluice.sluice_cell VALUES (2, '', 2, '{"keys/recorded":2,"keys/use/2/input":3423654755906336}')
--
INSERT INTO sluice.sluice_cell VALUES (2, 'last join', 2, '[2,2,1,"all",1799086850571,[1,0,0,0],[["quote",0,0,0]]]')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 2, '{"keys/recorded":2,"keys/use/2/input":3423654755906336}')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'last join', 2, '[3,2,1,"all",1799086850572,[1,0,0,0],[["quote",0,0,0]]]')
--
INSERT INTO sluice.sluice_cell VALUES (4, '', 2, '{"keys/recorded":2,"keys/use/2/input":3423654755906336}')
--
INSERT INTO sluice.sluice_cell VALUES (4, 'last join', 2, '[4,2,1,"all",1799086850572,[1,0,0,0],[["quote",0,0,0]]]')
--
INSERT INTO sluice.sluice_cell VALUES (1, '', 3, '{"keys/recorded":3,"keys/use/3/input":3287927768383329}')
--
INSERT INTO sluice.sluice_cell VALUES (1, 'last join', 3, '[1,3,1,"all",1799086850596,[1,0,0,0],[["price",0,0,0]]]')
--
INSERT INTO sluice.sluice_cell VALUES (2, '', 3, '{"keys/recorded":3,"keys/use/3/input":3287927768383329}')
--
INSERT INTO sluice.sluice_cell VALUES (2, 'last join', 3, '[2,3,1,"all",1799086850597,[1,0,0,0],[["price",0,0,0]]]')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 3, '{"keys/recorded":3,"keys/use/3/input":3287927768383329}')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'last join', 3, '[3,3,1,"all",1799086850597,[1,0,0,0],[["price",0,1,0]]]')
--
INSERT INTO sluice.sluice_cell VALUES (4, '', 3, '{"keys/recorded":3,"keys/use/3/input":3287927768383329}')
--
INSERT INTO sluice.sluice_cell VALUES (4, 'last join', 3, '[4,3,1,"all",1799086850598,[1,0,0,0],[["price",0,0,0]]]')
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
INSERT INTO sluice.sluice_cell VALUES (9, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (1, '', 6, '{"keys/recorded":6,"keys/use/6/attempt.same":2875573762369670,"keys/use/6/call.same":1637343003630089,"keys/use/6/callee [\"input\",\"r-failed/bwehucpm/6/1.same\",1637343003630089]":1,"keys/use/6/callee [\"visit\",\"r-failed/bwehucpm/6/1.same\",\"Order/gpa054tg0w/0\"]":0,"keys/use/6/attempt.other":2875573762369670,"keys/use/6/call.other":2494725078984787,"keys/use/6/callee [\"input\",\"r-failed/bwehucpm/6/1.other\",2494725078984787]":1,"keys/use/6/callee [\"visit\",\"r-failed/bwehucpm/6/1.other\",\"Order/new1m0ndaq/0\"]":0}')
--
INSERT INTO sluice.sluice_cell VALUES (1, 'last join', 6, '[1,6,1,"all",1799086850629,[2,0,0,0],[["same",0,1,11],["other",0,12,1]]]')
--
INSERT INTO sluice.sluice_cell VALUES (2, '', 6, '{"keys/recorded":6,"keys/use/6/attempt.same":2875573762369670,"keys/use/6/call.same":1637343003630089,"keys/use/6/callee [\"input\",\"r-early/fsz6hcor/6/1.same\",1637343003630089]":1,"keys/use/6/callee [\"visit\",\"r-early/fsz6hcor/6/1.same\",\"Order/gpa054tg0w/0\"]":0,"keys/use/6/attempt.other":2875573762369670,"keys/use/6/call.other":2494725078984787,"keys/use/6/callee [\"input\",\"r-early/fsz6hcor/6/1.other\",2494725078984787]":1,"keys/use/6/callee [\"visit\",\"r-early/fsz6hcor/6/1.other\",\"Order/new1m0ndaq/0\"]":0}')
--
INSERT INTO sluice.sluice_cell VALUES (2, 'last join', 6, '[2,6,1,"all",1799086850642,[2,0,0,0],[["same",0,0,1],["other",0,1,0]]]')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 6, '{"keys/recorded":6,"keys/use/6/attempt.same":2875573762369670,"keys/use/6/call.same":1637343003630089,"keys/use/6/callee [\"input\",\"r-late/ce4568rb/6/1.same\",1637343003630089]":1,"keys/use/6/callee [\"visit\",\"r-late/ce4568rb/6/1.same\",\"Order/gpa054tg0w/0\"]":0,"keys/use/6/attempt.other":2875573762369670,"keys/use/6/call.other":2494725078984787,"keys/use/6/callee [\"input\",\"r-late/ce4568rb/6/1.other\",2494725078984787]":1,"keys/use/6/callee [\"visit\",\"r-late/ce4568rb/6/1.other\",\"Order/new1m0ndaq/0\"]":0}')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'last join', 6, '[3,6,1,"all",1799086850648,[2,0,0,0],[["same",0,0,1],["other",0,1,0]]]')
--
INSERT INTO sluice.sluice_cell VALUES (4, '', 6, '{"keys/recorded":6,"keys/use/6/attempt.same":2875573762369670,"keys/use/6/call.same":1637343003630089,"keys/use/6/callee [\"input\",\"r-rewound/f9wqwtse/6/1.same\",1637343003630089]":1,"keys/use/6/callee [\"visit\",\"r-rewound/f9wqwtse/6/1.same\",\"Order/gpa054tg0w/0\"]":0,"keys/use/6/attempt.other":2875573762369670,"keys/use/6/call.other":2494725078984787,"keys/use/6/callee [\"input\",\"r-rewound/f9wqwtse/6/1.other\",2494725078984787]":1,"keys/use/6/callee [\"visit\",\"r-rewound/f9wqwtse/6/1.other\",\"Order/new1m0ndaq/0\"]":0}')
--
INSERT INTO sluice.sluice_cell VALUES (4, 'last join', 6, '[4,6,1,"all",1799086850649,[2,0,0,0],[["same",0,0,1],["other",0,1,0]]]')
--
INSERT INTO sluice.sluice_cell VALUES (1, '', 7, '{"keys/recorded":7,"keys/unclaimed":7}')
--
INSERT INTO sluice.sluice_cell VALUES (8, 'last join', 2, '[8,2,1,"all",1799086850584,[1,0,0,0],[[0,0,0,16]]]')
--
INSERT INTO sluice.sluice_cell VALUES (2, '', 8, '{"keys/recorded":8,"keys/unclaimed":7}')
--
INSERT INTO sluice.sluice_cell VALUES (8, '', 2, '{"keys/recorded":2,"keys/3/0":1}')
--
INSERT INTO sluice.sluice_cell VALUES (10, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (2, '', 7, '{"keys/recorded":7,"keys/unclaimed":7}')
--
INSERT INTO sluice.sluice_cell VALUES (4, '', 7, '{"keys/recorded":7,"keys/unclaimed":7}')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 7, '{"keys/recorded":7,"keys/unclaimed":7}')
--
INSERT INTO sluice.sluice_cell VALUES (30, 'final call p-Final/chrr3mhr/1/1', 1, '30')
--
INSERT INTO sluice.sluice_cell VALUES (36, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (37, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (37, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (39, '', 1, '{"keys/recorded":0,"keys/use/1/attempt":2875573762369670,"keys/use/1/call":2086056461044561,"keys/use/1/callee [\"input\",\"p-cancelled/skrg185f/1/1\",2086056461044561]":1,"keys/use/1/callee [\"visit\",\"p-cancelled/skrg185f/1/1\",\"Deposit/yn91n1sspj/0\"]":1,"keys/use/1/step count":3,"keys/use/1/callee [\"visit\",\"p-cancelled/skrg185f/1/1\",\"Mail/yn91n1sspj/0\"]":2,"keys/use/1/callee [\"visit\",\"p-cancelled/skrg185f/1/1\",\"Object/yn91n1sspj/0\"]":3,"keys/use/1/callee [\"holder\",\"p-cancelled/skrg185f/1/1\",3,1]":0,"keys/use/1/callee [\"visit\",\"p-cancelled/skrg185f/1/1\",\"Pay/yn91n1sspj/0\"]":4,"keys/use/1/step over unfinished p-cancelled/skrg185f/1/1/4/1/1":1}')
--
INSERT INTO sluice.sluice_cell VALUES (44, '', 1, '{"keys/recorded":1,"keys/use/1/signal put back":16}')
--
INSERT INTO sluice.sluice_cell VALUES (44, 'left visit', 1, '[44,1,"aside"]')
--
INSERT INTO sluice.sluice_cell VALUES (44, 'once results', 1, '{"seq":1,"results":{},"replaceable":{"work":"b-PutBack/fhs5ocj0/1"}}')
--
INSERT INTO sluice.sluice_cell VALUES (2, 'once results', 8, '{"seq":8,"results":{"r-early/fsz6hcor/8":{"stored":{"target":"Close","payload":"null","later":null,"cells":"{}","version":1},"before":{},"isWork":true}},"replaceable":{"work":"r-early/fsz6hcor/8"}}')
--
INSERT INTO sluice.sluice_cell VALUES (2, '', 9, '{"keys/recorded":9,"keys/unclaimed":7}')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 8, '{"keys/recorded":8,"keys/unclaimed":7}')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'once results', 8, '{"seq":8,"results":{"r-late/ce4568rb/8":{"stored":{"target":"Close","payload":"null","later":null,"cells":"{}","version":1},"before":{},"isWork":true}},"replaceable":{"work":"r-late/ce4568rb/8"}}')
--
INSERT INTO sluice.sluice_cell VALUES (1, '', 8, '{"keys/recorded":8,"keys/unclaimed":7}')
--
INSERT INTO sluice.sluice_cell VALUES (1, 'once results', 8, '{"seq":8,"results":{"r-failed/bwehucpm/8":{"stored":{"target":"Close","payload":"null","later":null,"cells":"{}","version":1},"before":{},"isWork":true}},"replaceable":{"work":"r-failed/bwehucpm/8"}}')
--
INSERT INTO sluice.sluice_cell VALUES (4, '', 8, '{"keys/recorded":8,"keys/unclaimed":7}')
--
INSERT INTO sluice.sluice_cell VALUES (4, 'once results', 8, '{"seq":8,"results":{"r-rewound/f9wqwtse/8":{"stored":{"target":"Close","payload":"null","later":null,"cells":"{}","version":1},"before":{},"isWork":true}},"replaceable":{"work":"r-rewound/f9wqwtse/8"}}')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 9, '{"keys/recorded":9,"keys/unclaimed":7}')
--
INSERT INTO sluice.sluice_cell VALUES (1, '', 9, '{"keys/recorded":9,"keys/unclaimed":7}')
--
INSERT INTO sluice.sluice_cell VALUES (4, '', 9, '{"keys/recorded":9,"keys/unclaimed":7}')
--
INSERT INTO sluice.sluice_cell VALUES (2, '', 10, '{"keys/recorded":10,"keys/11/0":1}')
--
INSERT INTO sluice.sluice_cell VALUES (2, 'left visit', 10, '[2,10,"moved"]')
--
INSERT INTO sluice.sluice_cell VALUES (2, 'once results', 10, '{"seq":8,"results":{"r-early/fsz6hcor/8":{"stored":{"target":"Close","payload":"null","later":null,"cells":"{}","version":1},"before":{},"isWork":true}},"replaceable":{"work":"r-early/fsz6hcor/8"}}')
--
INSERT INTO sluice.sluice_cell VALUES (2, 'earlier visits', 10, '{"origin":"r-early/fsz6hcor","visits":[{"place":"Hold","payload":"null","version":1,"work":{"id":"r-early","origin":"r-early/fsz6hcor","seq":0,"undone":[""],"once":{}}},{"place":"Open","payload":"null","version":1,"work":{"id":"r-early","origin":"r-early/fsz6hcor","seq":1,"once":{}}},{"place":"Quote","payload":"null","version":1,"work":{"id":"r-early","origin":"r-early/fsz6hcor","seq":2,"once":{},"uses":{"input":3423654755906336}}},{"place":"Price","payload":"null","version":1,"work":{"id":"r-early","origin":"r-early/fsz6hcor","seq":3,"once":{},"uses":{"input":3287927768383329}}},{"place":"Excuse","payload":"null","version":1,"work":{"id":"r-early","origin":"r-early/fsz6hcor","seq":4,"once":{},"uses":{"catch":1}}},{"place":"Check","payload":"null","version":1,"work":{"id":"r-early","origin":"r-early/fsz6hcor","seq":5,"once":{},"uses":{"catch":1}}},{"place":"Parts","payload":"null","version":1,"work":{"id":"r-early","origin":"r-early/fsz6hcor","seq":6,"once":{},"uses":{"attempt.same":2875573762369670,"call.same":1637343003630089,"callee [\"input\",\"r-early/fsz6hcor/6/1.same\",1637343003630089]":1,"callee [\"visit\",\"r-early/fsz6hcor/6/1.same\",\"Order/gpa054tg0w/0\"]":0,"attempt.other":2875573762369670,"call.other":2494725078984787,"callee [\"input\",\"r-early/fsz6hcor/6/1.other\",2494725078984787]":1,"callee [\"visit\",\"r-early/fsz6hcor/6/1.other\",\"Order/new1m0ndaq/0\"]":0}}},{"place":"Object","payload":"null","version":1,"work":{"id":"r-early","origin":"r-early/fsz6hcor","seq":7,"once":{}}},{"place":"Book","payload":"null","version":1,"work":{"id":"r-early","origin":"r-early/fsz6hcor","seq":8,"once":{"results":{"r-early/fsz6hcor/8":{"stored":{"target":"Close","payload":"null","later":null,"cells":"{}","version":1},"before":{},"isWork":true}}}}},{"place":"Close","payload":"null","version":1,"work":{"id":"r-early","origin":"r-early/fsz6hcor","seq":9,"once":{}}},{"place":"Ship","payload":"null","version":1,"work":{"id":"r-early","origin":"r-early/fsz6hcor","seq":10,"once":{},"lives":{},"compensated":[],"isComplete":false}}]}')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 10, '{"keys/recorded":10,"keys/11/0":1}')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'left visit', 10, '[3,10,"moved"]')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'once results', 10, '{"seq":8,"results":{"r-late/ce4568rb/8":{"stored":{"target":"Close","payload":"null","later":null,"cells":"{}","version":1},"before":{},"isWork":true}},"replaceable":{"work":"r-late/ce4568rb/8"}}')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'earlier visits', 10, '{"origin":"r-late/ce4568rb","visits":[{"place":"Hold","payload":"null","version":1,"work":{"id":"r-late","origin":"r-late/ce4568rb","seq":0,"undone":[""],"once":{}}},{"place":"Open","payload":"null","version":1,"work":{"id":"r-late","origin":"r-late/ce4568rb","seq":1,"once":{}}},{"place":"Quote","payload":"null","version":1,"work":{"id":"r-late","origin":"r-late/ce4568rb","seq":2,"once":{},"uses":{"input":3423654755906336}}},{"place":"Price","payload":"null","version":1,"work":{"id":"r-late","origin":"r-late/ce4568rb","seq":3,"once":{},"uses":{"input":3287927768383329}}},{"place":"Excuse","payload":"null","version":1,"work":{"id":"r-late","origin":"r-late/ce4568rb","seq":4,"once":{},"uses":{"catch":1}}},{"place":"Check","payload":"null","version":1,"work":{"id":"r-late","origin":"r-late/ce4568rb","seq":5,"once":{},"uses":{"catch":1}}},{"place":"Parts","payload":"null","version":1,"work":{"id":"r-late","origin":"r-late/ce4568rb","seq":6,"once":{},"uses":{"attempt.same":2875573762369670,"call.same":1637343003630089,"callee [\"input\",\"r-late/ce4568rb/6/1.same\",1637343003630089]":1,"callee [\"visit\",\"r-late/ce4568rb/6/1.same\",\"Order/gpa054tg0w/0\"]":0,"attempt.other":2875573762369670,"call.other":2494725078984787,"callee [\"input\",\"r-late/ce4568rb/6/1.other\",2494725078984787]":1,"callee [\"visit\",\"r-late/ce4568rb/6/1.other\",\"Order/new1m0ndaq/0\"]":0}}},{"place":"Object","payload":"null","version":1,"work":{"id":"r-late","origin":"r-late/ce4568rb","seq":7,"once":{}}},{"place":"Book","payload":"null","version":1,"work":{"id":"r-late","origin":"r-late/ce4568rb","seq":8,"once":{"results":{"r-late/ce4568rb/8":{"stored":{"target":"Close","payload":"null","later":null,"cells":"{}","version":1},"before":{},"isWork":true}}}}},{"place":"Close","payload":"null","version":1,"work":{"id":"r-late","origin":"r-late/ce4568rb","seq":9,"once":{}}},{"place":"Ship","payload":"null","version":1,"work":{"id":"r-late","origin":"r-late/ce4568rb","seq":10,"once":{},"lives":{},"compensated":[],"isComplete":false}}]}')
--
INSERT INTO sluice.sluice_cell VALUES (4, '', 10, '{"keys/recorded":10,"keys/11/0":1}')
--
INSERT INTO sluice.sluice_cell VALUES (4, 'left visit', 10, '[4,10,"moved"]')
--
INSERT INTO sluice.sluice_cell VALUES (4, 'once results', 10, '{"seq":8,"results":{"r-rewound/f9wqwtse/8":{"stored":{"target":"Close","payload":"null","later":null,"cells":"{}","version":1},"before":{},"isWork":true}},"replaceable":{"work":"r-rewound/f9wqwtse/8"}}')
--
INSERT INTO sluice.sluice_cell VALUES (4, 'earlier visits', 10, '{"origin":"r-rewound/f9wqwtse","visits":[{"place":"Hold","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/f9wqwtse","seq":0,"undone":[""],"once":{}}},{"place":"Open","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/f9wqwtse","seq":1,"once":{}}},{"place":"Quote","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/f9wqwtse","seq":2,"once":{},"uses":{"input":3423654755906336}}},{"place":"Price","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/f9wqwtse","seq":3,"once":{},"uses":{"input":3287927768383329}}},{"place":"Excuse","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/f9wqwtse","seq":4,"once":{},"uses":{"catch":1}}},{"place":"Check","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/f9wqwtse","seq":5,"once":{},"uses":{"catch":1}}},{"place":"Parts","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/f9wqwtse","seq":6,"once":{},"uses":{"attempt.same":2875573762369670,"call.same":1637343003630089,"callee [\"input\",\"r-rewound/f9wqwtse/6/1.same\",1637343003630089]":1,"callee [\"visit\",\"r-rewound/f9wqwtse/6/1.same\",\"Order/gpa054tg0w/0\"]":0,"attempt.other":2875573762369670,"call.other":2494725078984787,"callee [\"input\",\"r-rewound/f9wqwtse/6/1.other\",2494725078984787]":1,"callee [\"visit\",\"r-rewound/f9wqwtse/6/1.other\",\"Order/new1m0ndaq/0\"]":0}}},{"place":"Object","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/f9wqwtse","seq":7,"once":{}}},{"place":"Book","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/f9wqwtse","seq":8,"once":{"results":{"r-rewound/f9wqwtse/8":{"stored":{"target":"Close","payload":"null","later":null,"cells":"{}","version":1},"before":{},"isWork":true}}}}},{"place":"Close","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/f9wqwtse","seq":9,"once":{}}},{"place":"Ship","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/f9wqwtse","seq":10,"once":{},"lives":{},"compensated":[],"isComplete":false}}]}')
--
INSERT INTO sluice.sluice_cell VALUES (7, '', 2, '{"keys/recorded":2,"keys/3/0":1}')
--
INSERT INTO sluice.sluice_cell VALUES (7, 'left visit', 2, '[7,2,"moved"]')
--
INSERT INTO sluice.sluice_cell VALUES (7, 'earlier visits', 2, '{"origin":"c-Whole/v9j2j83w","visits":[{"place":"Hold","payload":"\"Whole\"","version":1,"work":{"id":"c-Whole","origin":"c-Whole/v9j2j83w","seq":0,"undone":[""],"once":{}}},{"place":"Open","payload":"\"Whole\"","version":1,"work":{"id":"c-Whole","origin":"c-Whole/v9j2j83w","seq":1,"once":{}}},{"place":"Whole","payload":"null","version":1,"work":{"id":"c-Whole","origin":"c-Whole/v9j2j83w","seq":2,"once":{},"lives":{"":[1]},"compensated":["","times"],"isComplete":false}}]}')
--
INSERT INTO sluice.sluice_cell VALUES (8, 'left visit', 2, '[8,2,"moved"]')
--
INSERT INTO sluice.sluice_cell VALUES (8, 'earlier visits', 2, '{"origin":"c-Items/5m4wmfqr","visits":[{"place":"Hold","payload":"\"Items\"","version":1,"work":{"id":"c-Items","origin":"c-Items/5m4wmfqr","seq":0,"undone":[""],"once":{}}},{"place":"Open","payload":"\"Items\"","version":1,"work":{"id":"c-Items","origin":"c-Items/5m4wmfqr","seq":1,"once":{}}},{"place":"Items","payload":"null","version":1,"work":{"id":"c-Items","origin":"c-Items/5m4wmfqr","seq":2,"once":{},"uses":{"value.box":282975154519217,"input":419878516352008},"lives":{".box":[1]},"compensated":["branches"],"isComplete":false}}]}')
--
INSERT INTO sluice.sluice_cell VALUES (2, '', 11, '{"keys/recorded":11,"keys/11/0":2}')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 11, '{"keys/recorded":11,"keys/11/0":2}')
--
INSERT INTO sluice.sluice_cell VALUES (4, '', 11, '{"keys/recorded":11,"keys/11/0":2}')
--
INSERT INTO sluice.sluice_cell VALUES (7, '', 3, '{"keys/recorded":3,"keys/3/0":2}')
--
INSERT INTO sluice.sluice_cell VALUES (8, '', 3, '{"keys/recorded":3,"keys/3/0":2}')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 12, '{"keys/recorded":12,"keys/11/0":3}')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 13, '{"keys/recorded":13,"keys/11/0":4,"keys/use/13/input":3423654755906336}')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'last join', 13, '[3,13,1,"all",1799086851050,[1,0,0,0],[["quote",0,0,0]]]')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 14, '{"keys/recorded":14,"keys/11/0":5,"keys/use/13/input":3423654755906336,"keys/use/14/input":3287927768383329}')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'last join', 14, '[3,14,1,"all",1799086851052,[1,0,0,0],[["price",0,0,0]]]')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 15, '{"keys/recorded":15,"keys/11/0":6,"keys/use/13/input":3423654755906336,"keys/use/14/input":3287927768383329,"keys/use/15/catch":1,"keys/use/15/caught":1}')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'left visit', 15, '[3,15,"aside"]')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 16, '{"keys/recorded":16,"keys/11/0":7,"keys/use/13/input":3423654755906336,"keys/use/14/input":3287927768383329,"keys/use/15/caught":1,"keys/use/16/catch":1,"keys/use/16/caught":1}')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'left visit', 16, '[3,16,"aside"]')
--
INSERT INTO sluice.sluice_cell VALUES (11, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (12, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 17, '{"keys/recorded":17,"keys/11/0":8,"keys/use/13/input":3423654755906336,"keys/use/14/input":3287927768383329,"keys/use/15/caught":1,"keys/use/16/caught":1,"keys/use/17/attempt.same":2875573762369670,"keys/use/17/call.same":1637343003630089,"keys/use/17/attempt.other":2875573762369670,"keys/use/17/call.other":2494725078984787}')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'last join', 17, '[3,17,1,"all",1799086851066,[2,0,0,0],[["same",0,0,1],["other",0,1,1]]]')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 18, '{"keys/recorded":18,"keys/11/0":9,"keys/use/13/input":3423654755906336,"keys/use/14/input":3287927768383329,"keys/use/15/caught":1,"keys/use/16/caught":1,"keys/unclaimed":18}')
--
INSERT INTO sluice.sluice_cell VALUES (3, '', 19, '{"keys/recorded":19,"keys/11/0":10,"keys/use/13/input":3423654755906336,"keys/use/14/input":3287927768383329,"keys/use/15/caught":1,"keys/use/16/caught":1,"keys/unclaimed":18}')
--
INSERT INTO sluice.sluice_cell VALUES (3, 'once results', 19, '{"seq":19,"results":{"r-late/ce4568rb/8":{"stored":{"target":"Close","payload":"null","later":null,"cells":"{}","version":1},"before":{},"isWork":true}},"replaceable":{"work":"r-late/ce4568rb/8"}}')
--
INSERT INTO sluice.sluice_cell VALUES (4, '', 12, '{"keys/recorded":12,"keys/11/0":2,"keys/closed":1}')
--
INSERT INTO sluice.sluice_cell VALUES (4, 'left visit', 12, '[4,12,"moved",11]')
--
INSERT INTO sluice.sluice_cell VALUES (4, 'once results', 12, '{"seq":8,"results":{"r-rewound/f9wqwtse/8":{"stored":{"target":"Close","payload":"null","later":null,"cells":"{}","version":1},"before":{},"isWork":true}},"replaceable":{"work":"r-rewound/f9wqwtse/8"}}')
--
INSERT INTO sluice.sluice_cell VALUES (4, 'earlier visits', 12, '{"origin":"r-rewound/f9wqwtse","visits":[{"place":"Hold","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/f9wqwtse","seq":0,"undone":[""],"once":{}}},{"place":"Open","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/f9wqwtse","seq":1,"once":{}}},{"place":"Quote","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/f9wqwtse","seq":2,"once":{},"uses":{"input":3423654755906336}}},{"place":"Price","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/f9wqwtse","seq":3,"once":{},"uses":{"input":3287927768383329}}},{"place":"Excuse","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/f9wqwtse","seq":4,"once":{},"uses":{"catch":1}}},{"place":"Check","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/f9wqwtse","seq":5,"once":{},"uses":{"catch":1}}},{"place":"Parts","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/f9wqwtse","seq":6,"once":{},"uses":{"attempt.same":2875573762369670,"call.same":1637343003630089,"callee [\"input\",\"r-rewound/f9wqwtse/6/1.same\",1637343003630089]":1,"callee [\"visit\",\"r-rewound/f9wqwtse/6/1.same\",\"Order/gpa054tg0w/0\"]":0,"attempt.other":2875573762369670,"call.other":2494725078984787,"callee [\"input\",\"r-rewound/f9wqwtse/6/1.other\",2494725078984787]":1,"callee [\"visit\",\"r-rewound/f9wqwtse/6/1.other\",\"Order/new1m0ndaq/0\"]":0}}},{"place":"Object","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/f9wqwtse","seq":7,"once":{}}},{"place":"Book","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/f9wqwtse","seq":8,"once":{"results":{"r-rewound/f9wqwtse/8":{"stored":{"target":"Close","payload":"null","later":null,"cells":"{}","version":1},"before":{},"isWork":true}}}}},{"place":"Close","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/f9wqwtse","seq":9,"once":{}}},{"place":"Ship","payload":"null","version":1,"work":{"id":"r-rewound","origin":"r-rewound/f9wqwtse","seq":10,"once":{},"lives":{},"compensated":[],"isComplete":false}}]}')
--
INSERT INTO sluice.sluice_cell VALUES (4, '', 13, '{"keys/recorded":13,"keys/11/0":2,"keys/closed":1}')
--
INSERT INTO sluice.sluice_cell VALUES (11, '', 1, '{"keys/recorded":1,"First/after/1814400000":1800901251311,"First":1800987651316}')
--
INSERT INTO sluice.sluice_cell VALUES (11, 'moving signals', 1, '{"seq":1,"signals":[{"n":6}]}')
--
INSERT INTO sluice.sluice_cell VALUES (12, '', 1, '{"keys/recorded":0,"keys/times":1}')
--
INSERT INTO sluice.sluice_cell VALUES (11, '', 2, '{"keys/recorded":2,"First/after/1814400000":1800901251311,"First":1800987651316}')
--
INSERT INTO sluice.sluice_cell VALUES (13, 'action 1799086851362 cancel', 1, '"Ada"')
--
INSERT INTO sluice.sluice_cell VALUES (14, 'balance', -1, '"1"')
--
INSERT INTO sluice.sluice_cell VALUES (15, 'balance', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (15, 'signals set aside', 0, '"d53992f2-7bd5-439c-abe7-928c5e3061d5"')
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
INSERT INTO sluice.sluice_cell VALUES (33, '', 1, '{"keys/recorded":1}')
--
INSERT INTO sluice.sluice_cell VALUES (13, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (10, '', 1, '{"keys/recorded":0,"signal/7":2}')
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
INSERT INTO sluice.sluice_cell VALUES (17, 'last join', 1, '[17,1,1,"allSettled",1799086851899,[0,1,0,2],[["again",3,0,null],["expired",3,7,null],["failed",1,9,0,1,"refused"]]]')
--
INSERT INTO sluice.sluice_cell VALUES (18, 'last join', 1, '[18,1,1,"any",1799086851909,[1,0,1,0],[["slow",2,0,27],["fast",0,0,27]]]')
--
INSERT INTO sluice.sluice_cell VALUES (19, 'last join', 1, '[19,1,1,"allSettled",1799086851910,[0,0,0,1],[["late",3,10,null]]]')
--
INSERT INTO sluice.sluice_cell VALUES (22, 'last join', 1, '[22,1,1,"all",1799086851912,[0,0,0,1],[["hedged",3,0,null]]]')
--
INSERT INTO sluice.sluice_cell VALUES (27, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (28, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (29, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (30, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (31, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (32, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (33, '', 0, '{"keys/recorded":0}')
--
INSERT INTO sluice.sluice_cell VALUES (33, 'final visit', 0, '[33,1]')
--
INSERT INTO sluice.sluice_cell VALUES (27, '', 1, '{"keys/recorded":0,"keys/use/1/attempt":2875573762369670,"keys/use/1/call":2845246434559992,"keys/use/1/callee [\"input\",\"p-Repeated/y094zj5f/1/1\",2845246434559992]":1,"keys/use/1/callee [\"visit\",\"p-Repeated/y094zj5f/1/1\",\"Deposit/6zk0zfk2i7/0\"]":1,"keys/use/1/step count":3,"keys/use/1/callee [\"visit\",\"p-Repeated/y094zj5f/1/1\",\"Mail/6zk0zfk2i7/0\"]":2,"keys/use/1/callee [\"visit\",\"p-Repeated/y094zj5f/1/1\",\"Object/6zk0zfk2i7/0\"]":3,"keys/use/1/callee [\"holder\",\"p-Repeated/y094zj5f/1/1\",3,1]":0,"keys/use/1/callee [\"visit\",\"p-Repeated/y094zj5f/1/1\",\"Pay/6zk0zfk2i7/0\"]":4,"keys/use/1/step over unfinished p-Repeated/y094zj5f/1/1/4/1/1":1,"keys/use/1/callee [\"ended\",\"p-Repeated/y094zj5f/1/1\",1,{\"state\":1,\"number\":1}]":1,"keys/use/1/callee [\"ended\",\"p-Repeated/y094zj5f/1/1\",4,{\"state\":1,\"number\":1}]":1}')
--
INSERT INTO sluice.sluice_cell VALUES (29, 'last join', 1, '[29,1,1,"all",1799086852093,[0,0,0,1],[["transfer",3,0,null]]]')
--
INSERT INTO sluice.sluice_cell VALUES (36, 'tips', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (37, 'tips', -1, '0')
--
INSERT INTO sluice.sluice_cell VALUES (36, '', 1, '{"keys/recorded":0,"keys/times":1}')
--
INSERT INTO sluice.sluice_cell VALUES (36, 'once results', 1, '{"seq":1,"results":{"b-Timer/6qgj3cap/1/after/0":{"stored":{"target":"","payload":"null","later":null,"cells":"{}","version":1},"before":{},"isWork":false}},"replaceable":{"beside":"b-Timer/6qgj3cap/1/after/0"}}')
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
INSERT INTO sluice.sluice_cell VALUES (37, 'earlier visits', 2, '{"origin":"b-Again/fgir3ynt","visits":[{"place":"Hold","payload":"null","version":1,"work":{"id":"b-Again","origin":"b-Again/fgir3ynt","seq":1,"undone":[""],"once":{}}},{"place":"Again","payload":"null","version":1,"work":{"id":"b-Again","origin":"b-Again/fgir3ynt","seq":2,"once":{},"lives":{},"compensated":[],"isComplete":false}}]}')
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
INSERT INTO sluice.sluice_cell VALUES (38, '', 1, '{"keys/recorded":0,"keys/use/1/attempt":2875573762369670,"keys/use/1/call":2086056461044561,"keys/use/1/callee [\"input\",\"p-Steps/w4qrvurb/1/1\",2086056461044561]":1,"keys/use/1/callee [\"visit\",\"p-Steps/w4qrvurb/1/1\",\"Deposit/yn91n1sspj/0\"]":1,"keys/use/1/step count":3,"keys/use/1/callee [\"visit\",\"p-Steps/w4qrvurb/1/1\",\"Mail/yn91n1sspj/0\"]":2,"keys/use/1/callee [\"visit\",\"p-Steps/w4qrvurb/1/1\",\"Object/yn91n1sspj/0\"]":3,"keys/use/1/callee [\"holder\",\"p-Steps/w4qrvurb/1/1\",3,1]":0,"keys/use/1/callee [\"visit\",\"p-Steps/w4qrvurb/1/1\",\"Pay/yn91n1sspj/0\"]":4,"keys/use/1/step over unfinished p-Steps/w4qrvurb/1/1/4/1/1":1}')
--
INSERT INTO sluice.sluice_cell VALUES (40, 'final call p-Settled/t39jllok/1/1', 1, '40')
--
INSERT INTO sluice.sluice_cell VALUES (40, '', 1, '{"keys/recorded":0,"keys/use/1/attempt":2875573762369670,"keys/use/1/call":1833804031933591,"keys/use/1/callee [\"input\",\"p-Settled/t39jllok/1/1\",1833804031933591]":1,"keys/use/1/callee [\"visit\",\"p-Settled/t39jllok/1/1\",\"Settle/atv1te5c34/0\"]":1,"keys/use/1/step count":3,"keys/use/1/step final p-Settled/t39jllok/1/1/1":1,"keys/use/1/callee [\"visit\",\"p-Settled/t39jllok/1/1\",\"Mail/9fo1jy1rko/0\"]":3,"keys/use/1/callee [\"visit\",\"p-Settled/t39jllok/1/1\",\"Object/9fo1jy1rko/0\"]":4,"keys/use/1/callee [\"holder\",\"p-Settled/t39jllok/1/1\",4,1]":0,"keys/use/1/callee [\"visit\",\"p-Settled/t39jllok/1/1\",\"Pay/9fo1jy1rko/0\"]":5,"keys/use/1/step over unfinished p-Settled/t39jllok/1/1/5/1/1":1}')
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
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (1, 5, 'sluice-made:daafe8b7-1248-42ec-946c-9b1a6186ba98', 'signal', 'Add', '3', 1799086850225, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (2, 6, 'sluice-made:f8f01df0-a1c2-414e-82c8-d7d98dbcb585', 'signal', 'Add', '3', 1799086850230, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (3, 9, 'sluice-made:ee9e04fd-588c-4acf-bde3-7058789f02a9', 'signal', 'Note', '"first"', 1799086851230, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (4, 13, 'sluice-made:b9b7bfd7-5ece-4971-8435-75ce9adc4e2a', 'signal', 'Note', '"first"', 1799086851231, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (5, 10, 'sluice-made:f760780c-f736-409f-ba88-f3d0459104b6', 'signal', 'Note', '"first"', 1799086851232, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (6, 11, 'sluice-made:2dd093dd-9b69-4070-9ff2-1fbd8e9482cf', 'signal', 'Note', '"first"', 1799086851238, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (7, 10, 'sluice-made:4222323e-0c1f-4b7d-b756-46e43cb72006', 'signal', 'Note', '"second"', 1799086851239, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (8, 13, 'sluice-made:bb2beb1b-2280-4b3a-8635-517051869853', 'cancel', '', '"Ada"', 1799086851362, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (9, 14, 'sluice-made:5ece1735-aa16-420f-a73f-63f76cde8aaf', 'signal', 'Add', '2', 1799086851537, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (10, 15, 'sluice-made:83bb48cc-cd32-4e86-aa6f-a8732a4b4be6', 'signal', 'Close', '"now"', 1799086851541, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (11, 23, 'stop', 'signal', 'Stop', 'null', 1799086851923, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (13, 28, NULL, 'ended', 'p-Continued/hiwuqidi/1/1', 'null', 1799086852133, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (14, 29, NULL, 'ended', 'p-Branch/v3ho1gv1/1/1.transfer', 'null', 1799086852133, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (12, 30, NULL, 'ended', 'p-Final/chrr3mhr/1/1', 'null', 1799086852132, true, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (15, 43, 'sluice-made:c67389d3-b9d5-4cf8-baa1-c1feb6da5d56', 'signal', 'Tip', 'null', 1799086852603, false, NULL, NULL)
--
INSERT INTO sluice.sluice_message OVERRIDING SYSTEM VALUE VALUES (16, 44, 'sluice-made:43c6592b-8d14-4f9f-88d8-7e80775ef333', 'signal', 'Tip', 'null', 1799086852610, false, NULL, NULL)
--
INSERT INTO sluice.sluice_migration VALUES (1, '2027-01-04 18:20:50.126326+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (2, '2027-01-04 18:20:50.126326+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (3, '2027-01-04 18:20:50.126326+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (4, '2027-01-04 18:20:50.126326+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (5, '2027-01-04 18:20:50.126326+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (6, '2027-01-04 18:20:50.126326+00', 'sluice')
--
INSERT INTO sluice.sluice_migration VALUES (7, '2027-01-04 18:20:50.126326+00', 'sluice')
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
INSERT INTO sluice.sluice_note VALUES ('payload limit of Tally', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Repair', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Parcel', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Tally', '{"name":"Tally","version":1,"start":"Hold","places":{"Hold":{"schema":{"definitions":{},"schema":{"type":"boolean"}},"targets":["Count"],"redacted":false},"Count":{"schema":{"definitions":{},"schema":{"type":"boolean"}},"targets":["Round"],"redacted":false},"Round":{"schema":{"definitions":{},"schema":{"type":"boolean"}},"targets":["Ship"],"redacted":false},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":[],"redacted":false}},"signals":{"Add":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"cells":{"sum":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true}},"schema":{"anyOf":[{"type":"string"},{"$ref":"#/$defs/CompensationFailedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Repair', '{"name":"Repair","version":1,"start":"Hold","places":{"Hold":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Open"],"redacted":false},"Open":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Quote"],"redacted":false},"Quote":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Price"],"redacted":false},"Price":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Excuse"],"redacted":false},"Excuse":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Check"],"redacted":false},"Check":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Parts"],"redacted":false},"Parts":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Object"],"redacted":false},"Object":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Book"],"redacted":false},"Book":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Close"],"redacted":false},"Close":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Ship"],"redacted":false},"Ship":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{"Objection":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true}},"schema":{"anyOf":[{"type":"string"},{"$ref":"#/$defs/CompensationFailedEncoded"}]}}}')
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
INSERT INTO sluice.sluice_note VALUES ('last signals set aside', '15 0.03439963203390062')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Parent', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('converted states of Account', '{"1":{"states":[],"cells":["balance"]}}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Account', '{"all":[],"markedSince":-1,"unstored":[]}')
--
INSERT INTO sluice.sluice_note VALUES ('removed signals of Account', '{"signals":"Gone","first":1799086851602,"last":1799086851602}')
--
INSERT INTO sluice.sluice_note VALUES ('version 2 of Account', '{"name":"Account","version":2,"start":"Open","places":{"Open":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Closed"],"redacted":false},"Closed":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":[],"redacted":false}},"signals":{"Add":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false},"Close":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"cells":{"balance":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"events":{"Added":{"redacted":false}},"tags":{},"failure":{"definitions":{},"schema":{"type":"string"}}}')
--
INSERT INTO sluice.sluice_note VALUES ('rival handlers of Account', '{"{\"Open\":\"{\\\"kind\\\":\\\"wait\\\",\\\"signals\\\":[\\\"Add\\\",\\\"Gone\\\",\\\"Close\\\"],\\\"policies\\\":[]}\"}":1799086851598,"{\"Open\":\"{\\\"kind\\\":\\\"wait\\\",\\\"signals\\\":[\\\"Add\\\",\\\"Close\\\"],\\\"policies\\\":[]}\"}":1799086851605}')
--
INSERT INTO sluice.sluice_note VALUES ('unwoken states of Account', '{"states":[],"round":1}')
--
INSERT INTO sluice.sluice_note VALUES ('signals set aside of Account', 'true')
--
INSERT INTO sluice.sluice_note VALUES ('old visits of Round', '[[16,6,1799086861798]]')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Rest', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Rest', '{"Plan":"{\"kind\":\"task\",\"policies\":[]}","Branches":"{\"kind\":\"split\",\"branches\":[\"again\",\"expired\",\"failed\"],\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"allSettled\"},\"compensated\":[],\"journaled\":[],\"branchPolicies\":{\"again\":[{\"kind\":\"retry\"},{\"kind\":\"timeout\",\"duration\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":2592000000}}],\"expired\":[{\"kind\":\"retry\"},{\"kind\":\"timeout\",\"duration\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":864000000}}]},\"policies\":[]}","Loser":"{\"kind\":\"split\",\"branches\":[\"slow\",\"fast\"],\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"any\"},\"compensated\":[\"slow\"],\"journaled\":[\"slow\",\"fast\"],\"policies\":[{\"kind\":\"catch\",\"tags\":[\"AllBranchesFailed\"]}],\"unfinishedBranches\":[\"slow\"]}","Late":"{\"kind\":\"split\",\"branches\":[\"late\"],\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"allSettled\",\"within\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":864000000}},\"compensated\":[\"late\"],\"journaled\":[\"late\"],\"branchPolicies\":{\"late\":[{\"kind\":\"retry\"}]},\"policies\":[],\"unfinishedBranches\":[\"late\"]}","State":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Done\"],\"unfinished\":true},{\"kind\":\"catch\"}]}","Guard":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Done\"],\"unfinished\":true},{\"kind\":\"guard\"}]}","BranchGuard":"{\"kind\":\"split\",\"branches\":[\"hedged\"],\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":[\"hedged\"],\"journaled\":[\"hedged\"],\"branchPolicies\":{\"hedged\":[{\"kind\":\"guard\"}]},\"policies\":[],\"unfinishedBranches\":[\"hedged\"]}","Overtaken":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Done\"],\"unfinished\":true},{\"kind\":\"on\",\"signals\":[\"Stop\"]}],\"hears\":[\"Stop\"]}","Rollback":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Second\"],\"unfinished\":false}]}","Second":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Fail\"],\"unfinished\":false}]}","Fail":"{\"kind\":\"task\",\"policies\":[]}","Layers":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"retry\"},{\"kind\":\"timeout\",\"duration\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":2592000000}},{\"kind\":\"timeout\",\"duration\":\"computed\"},{\"kind\":\"retry\"},{\"kind\":\"catch\"}]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Rest', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Rest', '{"name":"Rest","version":1,"start":"Plan","places":{"Plan":{"schema":{"definitions":{},"schema":{"type":"string","enum":["Branches","Loser","Late","State","Guard","BranchGuard","Overtaken","Rollback","Layers"]}},"targets":["BranchGuard","Branches","Guard","Late","Layers","Loser","Overtaken","Rollback","State"],"redacted":false},"Branches":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Loser":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false,"kept":{"slow":{"schema":{"definitions":{},"schema":{"type":"null"}},"signal":null},"fast":{"schema":{"definitions":{},"schema":{"type":"null"}},"signal":null}}},"Late":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false,"kept":{"late":{"schema":{"definitions":{},"schema":{"type":"null"}},"signal":null}}},"State":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Guard":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"BranchGuard":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false,"kept":{"hedged":{"schema":{"definitions":{},"schema":{"type":"null"}},"signal":null}}},"Overtaken":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Rollback":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Second"],"redacted":false},"Second":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Fail"],"redacted":false},"Fail":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Layers":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":[],"redacted":false}},"signals":{"Stop":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true}},"schema":{"anyOf":[{"type":"string"},{"$ref":"#/$defs/CompensationFailedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('entry rounds of scheduler Jobs', '{"origin":1799086851646,"paused":true,"tripped":false,"failures":0,"delay":0,"backoffUntil":0,"last":1799086851646,"ended":[],"of":"{\"_tag\":\"manual\"}"}')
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
INSERT INTO sluice.sluice_note VALUES ('added compensations of Transfer', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Transfer', '{"Send":"{\"kind\":\"task\",\"policies\":[]}","Sent":"{\"kind\":\"task\",\"policies\":[]}","Confirm":"{\"kind\":\"task\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Parent', '{"name":"Parent","version":1,"start":"Plan","places":{"Plan":{"schema":{"definitions":{},"schema":{"type":"string","enum":["Steps","Settled","Repeated","Continued","Branch","Final"]}},"targets":["Branch","Continued","Final","Repeated","Settled","Steps"],"redacted":false},"Steps":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Settled":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Repeated":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Continued":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Branch":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Final":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true}},"schema":{"anyOf":[{"type":"string"},{"$ref":"#/$defs/CompensationFailedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Transfer', '{"name":"Transfer","version":1,"start":"Send","places":{"Send":{"schema":{"definitions":{},"schema":{"type":"boolean"}},"targets":["Confirm","Sent"],"redacted":false},"Sent":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Confirm"],"redacted":false,"final":true},"Confirm":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":[],"redacted":false}},"signals":{},"cells":{},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true}},"schema":{"anyOf":[{"type":"string"},{"$ref":"#/$defs/CompensationFailedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of List', '{"name":"List","version":1,"start":"Plan","places":{"Plan":{"schema":{"definitions":{},"schema":{"type":"object","properties":{"way":{"type":"string","enum":["Effect","Zod","ShortEffect","ShortZod"]},"form":{"type":"string","enum":["declared","reordered","extra"]}},"required":["form","way"],"additionalProperties":true}},"targets":["Effect","ShortEffect","ShortZod","Zod"],"redacted":false},"Effect":{"schema":{"definitions":{},"schema":{"type":"array","items":{"type":"object","properties":{"sku":{"type":"string"},"due":{"type":"string"}},"required":["due","sku"],"additionalProperties":true}}},"targets":["Done"],"redacted":false,"kept":{"":{"schema":{"definitions":{},"schema":{"type":"string"}},"signal":null}}},"Zod":{"schema":{"definitions":{},"schema":{"type":"array","items":{"type":"object","properties":{"sku":{"type":"string"},"due":{"type":"string","format":"date-time"}},"required":["due","sku"]}}},"targets":["Done"],"redacted":false,"kept":{"":{"schema":{"definitions":{},"schema":{"type":"string"}},"signal":null}}},"ShortEffect":{"schema":{"definitions":{},"schema":{"type":"array","items":{"type":"object","properties":{"sku":{"type":"string"},"n":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"required":["n","sku"],"additionalProperties":true}}},"targets":["Done"],"redacted":false,"kept":{"":{"schema":{"definitions":{},"schema":{"type":"string"}},"signal":null}}},"ShortZod":{"schema":{"definitions":{},"schema":{"type":"array","items":{"type":"object","properties":{"sku":{"type":"string"},"n":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"required":["n","sku"]}}},"targets":["Done"],"redacted":false,"kept":{"":{"schema":{"definitions":{},"schema":{"type":"string"}},"signal":null}}},"Done":{"schema":{"definitions":{},"schema":{"type":"string"}},"targets":[],"redacted":false}},"signals":{},"cells":{},"tags":{},"failure":{"definitions":{},"schema":{"type":"string"}}}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Parent', '{"Plan":"{\"kind\":\"task\",\"policies\":[]}","Steps":"{\"kind\":\"call\",\"callee\":\"Errand\",\"policies\":[]}","Settled":"{\"kind\":\"call\",\"callee\":\"Errand\",\"policies\":[]}","Repeated":"{\"kind\":\"call\",\"callee\":\"Errand\",\"policies\":[{\"kind\":\"retry\"}]}","Continued":"{\"kind\":\"call\",\"callee\":\"Transfer\",\"policies\":[{\"kind\":\"retry\"}]}","Branch":"{\"kind\":\"split\",\"branches\":[\"transfer\"],\"concurrency\":\"unbounded\",\"strategy\":{\"_tag\":\"all\"},\"compensated\":[],\"journaled\":[],\"branchCallees\":{\"transfer\":\"Transfer\"},\"branchPolicies\":{\"transfer\":[{\"kind\":\"retry\"}]},\"policies\":[]}","Final":"{\"kind\":\"call\",\"callee\":\"Transfer\",\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Parent', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Transfer', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of Booking', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of Booking', '{"Plan":"{\"kind\":\"task\",\"policies\":[]}","Work":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"guard\"},{\"kind\":\"catch\",\"tags\":[\"SqlError\"]}]}","Beside":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"guard\"},{\"kind\":\"on\",\"signals\":[\"Tip\"]},{\"kind\":\"catch\",\"tags\":[\"SqlError\"]}],\"hears\":[\"Tip\"]}","Timer":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"retry\"},{\"kind\":\"after\",\"limit\":{\"_id\":\"Duration\",\"_tag\":\"Millis\",\"millis\":0}},{\"kind\":\"catch\",\"tags\":[\"SqlError\"]}]}","Hold":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"compensate\",\"targets\":[\"Again\"],\"unfinished\":false}]}","Again":"{\"kind\":\"task\",\"policies\":[{\"kind\":\"guard\"},{\"kind\":\"catch\",\"tags\":[\"SqlError\"]}]}","PutBack":"{\"kind\":\"wait\",\"signals\":[\"Tip\"],\"policies\":[{\"kind\":\"catch\"}]}"}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of Booking', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('version 1 of Booking', '{"name":"Booking","version":1,"start":"Plan","places":{"Plan":{"schema":{"definitions":{},"schema":{"type":"string","enum":["Work","Beside","Timer","Hold","PutBack"]}},"targets":["Beside","Hold","PutBack","Timer","Work"],"redacted":false},"Work":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Beside":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Timer":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"Hold":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Again"],"redacted":false},"Again":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Done"],"redacted":false},"PutBack":{"schema":{"definitions":{},"schema":{"type":"null"}},"targets":["Work"],"redacted":false},"Done":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"targets":[],"redacted":false}},"signals":{"Tip":{"schema":{"definitions":{},"schema":{"type":"null"}},"redacted":false}},"cells":{"tips":{"schema":{"definitions":{},"schema":{"type":"integer","minimum":-9007199254740991,"maximum":9007199254740991}},"redacted":false}},"tags":{},"failure":{"definitions":{"CompensationFailedEncoded":{"type":"object","properties":{"_tag":{"type":"string","enum":["CompensationFailed"]},"workflow":{"type":"string"},"runId":{"type":"string"},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}},"exit":{"type":"string"},"failures":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{},"cause":{"type":"array","items":{"anyOf":[{"type":"object","properties":{"_tag":{"type":"string","enum":["Fail"]},"error":{}},"required":["_tag","error"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Die"]},"defect":{}},"required":["_tag","defect"],"additionalProperties":true},{"type":"object","properties":{"_tag":{"type":"string","enum":["Interrupt"]},"fiberId":{"anyOf":[{"type":"number"},{"type":"null"}]}},"required":["_tag","fiberId"],"additionalProperties":true}]}}},"required":["cause","payload","state","workflow"],"additionalProperties":true}},"untried":{"type":"array","items":{"type":"object","properties":{"workflow":{"type":"string"},"state":{"type":"string"},"target":{"type":"string"},"branch":{"anyOf":[{"type":"string"},{"type":"number"},{"type":"string","enum":["Infinity","-Infinity","NaN"]}]},"unfinished":{"type":"boolean","enum":[true]},"payload":{}},"required":["payload","state","workflow"],"additionalProperties":true}}},"required":["_tag","cause","failures","runId","untried","workflow"],"additionalProperties":true}},"schema":{"anyOf":[{"type":"string"},{"$ref":"#/$defs/CompensationFailedEncoded"}]}}}')
--
INSERT INTO sluice.sluice_note VALUES ('added compensations of List', '{"all":[],"markedSince":-1}')
--
INSERT INTO sluice.sluice_note VALUES ('payload limit of List', '1048576')
--
INSERT INTO sluice.sluice_note VALUES ('handlers of List', '{"Plan":"{\"kind\":\"task\",\"policies\":[]}","Effect":"{\"kind\":\"forEach\",\"concurrency\":1,\"strategy\":{\"_tag\":\"all\"},\"compensated\":false,\"journaled\":true,\"policies\":[]}","Zod":"{\"kind\":\"forEach\",\"concurrency\":1,\"strategy\":{\"_tag\":\"all\"},\"compensated\":false,\"journaled\":true,\"policies\":[]}","ShortEffect":"{\"kind\":\"forEach\",\"concurrency\":1,\"strategy\":{\"_tag\":\"all\"},\"compensated\":false,\"journaled\":true,\"policies\":[]}","ShortZod":"{\"kind\":\"forEach\",\"concurrency\":1,\"strategy\":{\"_tag\":\"all\"},\"compensated\":false,\"journaled\":true,\"policies\":[]}"}')
--
INSERT INTO sluice.sluice_part VALUES (5, 3, 0, 'Ship', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (6, 3, 0, 'Ship', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (7, 2, 2, 'Whole', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]","lives":{"":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (8, 2, 2, 'Items', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]","lives":{".box":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (2, 10, 0, 'Ship', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (1, 10, 0, 'Ship', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (4, 10, 0, 'Ship', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (3, 10, 0, 'Ship', 'over', '', '{"parts":[],"from":0,"undone":{"0":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"ship is down\"}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (2, 11, 0, 'Hold', 'target', 'Open', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (3, 11, 0, 'Hold', 'target', 'Open', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (4, 11, 0, 'Hold', 'target', 'Open', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (7, 3, 0, 'Hold', 'target', 'Open', '"Whole"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (8, 3, 0, 'Hold', 'target', 'Open', '"Items"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (4, 13, 0, 'Hold', 'target', 'Open', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (9, 1, 0, 'Stayed', 'unfinished', '', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (10, 1, 3, 'PutBack', 'over', '', '{"parts":[0],"from":1,"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]","lives":{"/signal/7":[1],"":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (13, 1, 1, 'Stayed', 'over', '', '{"parts":[0],"from":1,"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":null}]","lives":{"":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (15, 2130706432, 10, '', 'aside', 'Close', '"now"', false, '{"kind":"signal","at":1799086851541,"seq":0,"isSecret":false}')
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
INSERT INTO sluice.sluice_part VALUES (19, 1, 0, 'Late', 'unfinished', 'late', '"late"', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (20, 1, 1, 'State', 'over', '', '{"parts":[0],"from":1,"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]","lives":{"":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (24, 2, 0, 'Second', 'target', 'Fail', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (26, 2, 0, 'Second', 'target', 'Fail', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (19, 1, 1, 'Late', 'over', '', '{"parts":[0],"from":1,"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]","lives":{".late":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (18, 1, 1, 'Loser', 'branch', 'fast', 'null', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (18, 1, 2, 'Loser', 'over', '', '{"parts":[0],"from":1,"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":2004}]","lives":{".slow":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (23, 1, 1, 'Overtaken', 'over', '', '{"parts":[0],"from":1,"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":null}]","lives":{"":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (21, 1, 2, 'Guard', 'over', '', '{"parts":[0],"from":1,"cause":"[{\"_tag\":\"Interrupt\",\"fiberId\":null}]","lives":{"":[1]}}', false, NULL)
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
INSERT INTO sluice.sluice_part VALUES (28, 1, 2, 'Continued', 'over', '', '{"parts":[],"from":1,"stoppedAt":1799086852174,"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]","lives":{"":[1],"/continued":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (30, 1, 2, 'Final', 'over', '', '{"parts":[],"from":1,"stoppedAt":1799086852166,"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]","lives":{"":[1],"/continued":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (29, 1, 2, 'Branch', 'over', '', '{"parts":[],"from":1,"stoppedAt":1799086852151,"cause":"[{\"_tag\":\"Fail\",\"error\":\"refused\"}]","lives":{".transfer":[1],"/continued.transfer":[1]}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (37, 2, 0, 'Again', 'over', '', '{"parts":[],"from":1,"undone":{"1":[""]},"cause":"[{\"_tag\":\"Fail\",\"error\":\"open is down\"}]","lives":{}}', false, NULL)
--
INSERT INTO sluice.sluice_part VALUES (37, 3, 0, 'Hold', 'target', 'Again', 'null', true, NULL)
--
INSERT INTO sluice.sluice_part VALUES (38, 1, 0, 'Steps', 'run', 'target p-Steps/w4qrvurb/1/1/1/1/1', '"{\"path\":[\"Errand\"],\"workKey\":\"p-Steps/w4qrvurb/1/1/1\",\"work\":{\"origin\":\"p-Steps/w4qrvurb/1/1\",\"seq\":1,\"generation\":{\"state\":1,\"number\":1}},\"kind\":\"target\",\"state\":\"Deposit\",\"target\":\"Mail\",\"id\":\"p-Steps/Steps\",\"label\":{},\"texts\":{\"payload\":\"\\\"hang\\\"\",\"value\":\"\",\"item\":\"\",\"input\":\"\\\"hang\\\"\"},\"store\":{}}"', true, 'memory')
--
INSERT INTO sluice.sluice_part VALUES (39, 1, 0, 'Steps', 'run', 'target p-cancelled/skrg185f/1/1/1/1/1', '"{\"path\":[\"Errand\"],\"workKey\":\"p-cancelled/skrg185f/1/1/1\",\"work\":{\"origin\":\"p-cancelled/skrg185f/1/1\",\"seq\":1,\"generation\":{\"state\":1,\"number\":1}},\"kind\":\"target\",\"state\":\"Deposit\",\"target\":\"Mail\",\"id\":\"p-cancelled/Steps\",\"label\":{},\"texts\":{\"payload\":\"\\\"hang\\\"\",\"value\":\"\",\"item\":\"\",\"input\":\"\\\"hang\\\"\"},\"store\":{}}"', true, 'memory')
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
INSERT INTO sluice.sluice_part VALUES (40, 1, 2, 'Settled', 'run', 'target p-Settled/t39jllok/1/1/5/1/1', '"{\"path\":[\"Errand\"],\"workKey\":\"p-Settled/t39jllok/1/1/5\",\"work\":{\"origin\":\"p-Settled/t39jllok/1/1\",\"seq\":5,\"generation\":{\"state\":1,\"number\":1}},\"kind\":\"target\",\"state\":\"Pay\",\"target\":\"End\",\"id\":\"p-Settled/Settled\",\"label\":{},\"texts\":{\"payload\":\"\\\"hang\\\"\",\"value\":\"\",\"item\":\"\",\"input\":\"\\\"settle\\\"\"},\"store\":{}}"', true, 'memory')
--
INSERT INTO sluice.sluice_part VALUES (38, 1, 2, 'Steps', 'run', 'target p-Steps/w4qrvurb/1/1/4/1/1', '"{\"path\":[\"Errand\"],\"workKey\":\"p-Steps/w4qrvurb/1/1/4\",\"work\":{\"origin\":\"p-Steps/w4qrvurb/1/1\",\"seq\":4,\"generation\":{\"state\":1,\"number\":1}},\"kind\":\"target\",\"state\":\"Pay\",\"target\":\"End\",\"id\":\"p-Steps/Steps\",\"label\":{},\"texts\":{\"payload\":\"\\\"hang\\\"\",\"value\":\"\",\"item\":\"\",\"input\":\"\\\"hang\\\"\"},\"store\":{}}"', true, 'memory')
--
INSERT INTO sluice.sluice_part VALUES (39, 1, 2, 'Steps', 'run', 'target p-cancelled/skrg185f/1/1/4/1/1', '"{\"path\":[\"Errand\"],\"workKey\":\"p-cancelled/skrg185f/1/1/4\",\"work\":{\"origin\":\"p-cancelled/skrg185f/1/1\",\"seq\":4,\"generation\":{\"state\":1,\"number\":1}},\"kind\":\"target\",\"state\":\"Pay\",\"target\":\"End\",\"id\":\"p-cancelled/Steps\",\"label\":{},\"texts\":{\"payload\":\"\\\"hang\\\"\",\"value\":\"\",\"item\":\"\",\"input\":\"\\\"hang\\\"\"},\"store\":{}}"', true, 'memory')
--
INSERT INTO sluice.sluice_process OVERRIDING SYSTEM VALUE VALUES (13, 11, 100, '2027-01-04 18:20:43.759167+00', 2, false, '2027-01-04 18:20:53.561756+00', NULL)
--
INSERT INTO sluice.sluice_receipt VALUES (13, 13, '60e0fbc3-194d-4e8d-be9c-40b42ca85056')
--
INSERT INTO sluice.sluice_receipt VALUES (13, 14, '60e0fbc3-194d-4e8d-be9c-40b42ca85056')
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (5, 'Tally', 't-signal', 1, 'false', 1799086850220, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'failed', 1799086850654, NULL, '{}', NULL, '[{"_tag":"Fail","error":"ship is down"}]', NULL, 3, 'Ship', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 44', 't-signal/5nowqiep', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (10, 'Wait', 'w-PutBack', 1, '"PutBack"', 1799086851220, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799086851348, 1800814851348, '{}', '{"attempt":1,"begun":1,"parts":4,"over":{},"limits":{"-1":1800814851348},"tries":{"2":{"count":1,"since":1799086851347,"failed":0,"error":"string"}},"keyHolder":"signal","firstCall":{"life":1,"signal":5,"hasStayed":true},"layers":{"retry":2}}', NULL, NULL, 1, 'PutBack', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 114 0id0sp00ushelo', 'w-PutBack/xdv6e7v4', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (6, 'Tally', 't-work', 1, 'true', 1799086850229, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'failed', 1799086850693, NULL, '{}', NULL, '[{"_tag":"Fail","error":"ship is down"}]', NULL, 3, 'Ship', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 49', 't-work/4lhao1wi', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (1, 'Repair', 'r-failed', 1, 'null', 1799086850203, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'failed', 1799086850814, NULL, '{}', NULL, '[{"_tag":"Fail","error":"ship is down"}]', NULL, 10, 'Ship', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 69', 'r-failed/bwehucpm', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (12, 'Wait', 'w-Timers', 1, '"Timers"', 1799086851227, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799086851353, 1800814851351, '{Note}', '{"attempt":0,"begun":1,"parts":2,"over":{},"limits":{"0":1800814851351},"tries":{},"heard":{"since":1799086851312,"times":{"computed":{"at":1800901251329,"calls":1},"computed-2":{"at":1800987651342,"calls":1}}},"alarm":{"at":1800814851351,"calls":1},"durations":["computed","computed-2","wait"],"keyHolder":"time","firstCall":{"life":1,"hasStayed":true},"timers":[{"name":"wait","limit":"0"},{"name":"computed","limit":"computed"},{"name":"computed-2","limit":"computed"}]}', NULL, NULL, 1, 'Timers', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 117 0id0sp00ushelo', 'w-Timers/sapxg880', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (2, 'Repair', 'r-early', 1, 'null', 1799086850216, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799086851045, 1800814851044, '{}', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"-1":1800814851044},"tries":{"1":{"count":1,"since":1799086851043,"failed":0,"error":"string"}},"layers":{"retry":1}}', NULL, NULL, 12, 'Open', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 82 0ihb8b60fjafbz', 'r-early/fsz6hcor', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (3, 'Repair', 'r-late', 1, 'null', 1799086850217, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799086851084, 1800814851084, '{}', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"-1":1800814851084},"tries":{"1":{"count":1,"since":1799086851084,"failed":0,"error":"string"}},"layers":{"retry":1}}', NULL, NULL, 20, 'Close', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 95 0ihb8b60fjafbz', 'r-late/ce4568rb', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (7, 'Parcel', 'c-Whole', 1, '"Whole"', 1799086850232, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799086851046, 1800814851046, '{}', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"-1":1800814851046},"tries":{"1":{"count":1,"since":1799086851046,"failed":0,"error":"string"}},"layers":{"retry":1}}', NULL, NULL, 4, 'Open', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 85 1cv5jg30ji1u88', 'c-Whole/v9j2j83w', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (8, 'Parcel', 'c-Items', 1, '"Items"', 1799086850235, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799086851047, 1800814851046, '{}', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"-1":1800814851046},"tries":{"1":{"count":1,"since":1799086851046,"failed":0,"error":"string"}},"layers":{"retry":1}}', NULL, NULL, 4, 'Open', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 86 1cv5jg30ji1u88', 'c-Items/5m4wmfqr', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (4, 'Repair', 'r-rewound', 1, 'null', 1799086850219, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799086851183, 1800814851183, '{}', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"-1":1800814851183},"tries":{"1":{"count":1,"since":1799086851183,"failed":0,"error":"string"}},"layers":{"retry":1}}', NULL, NULL, 14, 'Open', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 98 0ihb8b60fjafbz', 'r-rewound/f9wqwtse', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (9, 'Wait', 'w-Stayed', 1, '"Stayed"', 1799086851214, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799086851325, NULL, '{Note}', '{"attempt":0,"begun":1,"parts":1,"over":{},"limits":{},"tries":{},"keyHolder":"signal","firstCall":{"life":1,"signal":3,"hasStayed":true}}', NULL, NULL, 1, 'Stayed', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 106 0id0sp00ushelo', 'w-Stayed/k5jeubvb', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (27, 'Parent', 'p-Repeated', 1, '"Repeated"', 1799086852001, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799086852144, 1800814852143, '{}', '{"attempt":1,"begun":1,"parts":4,"over":{},"limits":{"-1":1800814852143},"tries":{"1":{"count":1,"since":1799086852143,"failed":0,"error":"string"}},"layers":{"retry":1}}', NULL, NULL, 1, 'Repeated', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 177 1n8vijg10jq6cr', 'p-Repeated/y094zj5f', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (11, 'Wait', 'w-First', 1, '"First"', 1799086851226, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799086851330, 1800814851330, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{"-1":1800814851330},"tries":{}}', NULL, NULL, 3, 'First', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 111 0id0sp00ushelo', 'w-First/61nh7bez', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (16, 'Round', 'a-rounds', 1, '0', 1799086851685, NULL, NULL, NULL, '{"team": "\"blue\""}', '["\"blue\""]', true, false, 3, NULL, 'waiting', 1799086851789, 1800814851789, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{"-1":1800814851789},"tries":{}}', NULL, NULL, 6, 'Turn', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 130 13h45e91my9nq1', 'a-rounds/nklaaxtw', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (28, 'Parent', 'p-Continued', 1, '"Continued"', 1799086852003, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799086852189, 1800814852189, '{}', '{"attempt":1,"begun":1,"parts":2,"over":{},"limits":{"-1":1800814852189},"tries":{"1":{"count":1,"since":1799086852189,"failed":0,"error":"string"}},"layers":{"retry":1}}', NULL, NULL, 1, 'Continued', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 179 1n8vijg10jq6cr', 'p-Continued/hiwuqidi', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (13, 'Wait', 'w-cancelled', 1, '"Stayed"', 1799086851229, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'cancelled', 1799086851445, NULL, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"keyHolder":"signal","firstCall":{"life":1,"signal":4,"hasStayed":true}}', '[{"_tag":"Interrupt","fiberId":null}]', NULL, 1, 'Stayed', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 119', 'w-cancelled/q5ukvlki', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (14, 'Account', 'a-migrated', 1, 'null', 1799086851455, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799086851627, NULL, '{Add,Close}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"keyHolder":"signal","firstCall":{"life":1,"signal":9,"hasStayed":true},"began":1799086851525}', NULL, NULL, 0, 'Open', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 123 1bgfgoa1wixjsq', 'a-migrated/hh8qd4ln', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (15, 'Account', 'a-aside', 2, 'null', 1799086851540, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799086851620, NULL, '{Add,Close}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"began":1799086851619}', NULL, NULL, 0, 'Open', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 122 1bgfgoa1wixjsq', 'a-aside/gpizm615', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (17, 'Rest', 's-Branches', 1, '"Branches"', 1799086851807, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799086851960, 1799950851906, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"positions":{"timeout 2 again":{"until":1801678851900},"retry 1 again":{"count":1,"since":1799086851905,"until":1800814851905,"error":"string"},"timeout 2 expired":{"until":1799950851906},"retry 1 expired":{"count":1,"since":1799086851907,"until":1800814851907,"error":"string"}},"failures":"{\"work 0 failed\":\"[{\\\"_tag\\\":\\\"Fail\\\",\\\"error\\\":\\\"refused\\\"}]\"}"}', NULL, NULL, 1, 'Branches', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 149 1y9vwom03nkw9z', 's-Branches/n7w1e6ti', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (18, 'Rest', 's-Loser', 1, '"Loser"', 1799086851809, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799086851966, 1800814851941, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"positions":{"undo s-Loser/5hjs1w6h/1/undo/0":{"count":1,"since":1799086851941,"until":1800814851941,"error":"string"}},"failures":"{\"loser slow\":\"[{\\\"_tag\\\":\\\"Interrupt\\\",\\\"fiberId\\\":2004}]\"}"}', NULL, NULL, 1, 'Loser', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 150 1y9vwom03nkw9z', 's-Loser/5hjs1w6h', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (19, 'Rest', 's-Late', 1, '"Late"', 1799086851810, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799086851967, 1800814851934, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{"0":1799950851910},"tries":{},"positions":{"undo s-Late/1xt2o89p/1/undo/0":{"count":1,"since":1799086851934,"until":1800814851934,"error":"string"}},"failures":"{\"late late\":\"[{\\\"_tag\\\":\\\"Interrupt\\\",\\\"fiberId\\\":null}]\",\"work 0 late\":\"[{\\\"_tag\\\":\\\"Fail\\\",\\\"error\\\":\\\"refused\\\"}]\"}"}', NULL, NULL, 1, 'Late', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 151 1y9vwom03nkw9z', 's-Late/1xt2o89p', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (20, 'Rest', 's-State', 1, '"State"', 1799086851811, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799086851968, 1800814851928, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"positions":{"undo s-State/ts57diwp/1/undo/0":{"count":1,"since":1799086851928,"until":1800814851928,"error":"string"}},"failures":"{\"state 0\":\"[{\\\"_tag\\\":\\\"Fail\\\",\\\"error\\\":\\\"refused\\\"}]\"}"}', NULL, NULL, 1, 'State', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 152 1y9vwom03nkw9z', 's-State/ts57diwp', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (21, 'Rest', 's-Guard', 1, '"Guard"', 1799086851812, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799086851968, 1800814851943, '{}', '{"attempt":1,"begun":2,"parts":0,"over":{},"limits":{},"tries":{},"positions":{"start 0 0 guard":{"since":1799086851912,"until":1799086851940},"undo s-Guard/nk8wglmw/1/undo/0":{"count":1,"since":1799086851943,"until":1800814851943,"error":"string"}},"failures":"{\"start 0 0 guard\":\"[{\\\"_tag\\\":\\\"Interrupt\\\",\\\"fiberId\\\":2010}]\",\"guard\":\"[{\\\"_tag\\\":\\\"Interrupt\\\",\\\"fiberId\\\":null}]\"}"}', NULL, NULL, 1, 'Guard', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 153 1y9vwom03nkw9z', 's-Guard/nk8wglmw', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (25, 'Rest', 's-Layers', 1, '"Layers"', 1799086851820, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799086851918, 1800814851918, '{}', '{"attempt":1,"begun":1,"parts":0,"over":{},"limits":{"2":1801678851917,"3":1802542851917,"-1":1800814851918},"tries":{"1":{"count":1,"since":1799086851918,"failed":0,"error":"string"}},"layers":{"retry":4,"timeout":3,"timeout 2592000000":2,"retry #2":1}}', NULL, NULL, 1, 'Layers', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 143 1y9vwom03nkw9z', 's-Layers/kg8k5grt', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (22, 'Rest', 's-BranchGuard', 1, '"BranchGuard"', 1799086851812, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799086851969, 1800814851949, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"positions":{"start 0 2 guard hedged":{"since":1799086851912,"until":1799086851944},"undo s-BranchGuard/vg252k4y/1/undo/0":{"count":1,"since":1799086851949,"until":1800814851949,"error":"string"}},"failures":"{\"late hedged\":\"[{\\\"_tag\\\":\\\"Interrupt\\\",\\\"fiberId\\\":null}]\",\"start 0 2 guard hedged\":\"[{\\\"_tag\\\":\\\"Interrupt\\\",\\\"fiberId\\\":2044}]\",\"guard hedged\":\"[{\\\"_tag\\\":\\\"Interrupt\\\",\\\"fiberId\\\":null}]\"}"}', NULL, NULL, 1, 'BranchGuard', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 154 1y9vwom03nkw9z', 's-BranchGuard/vg252k4y', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (23, 'Rest', 's-Overtaken', 1, '"Overtaken"', 1799086851813, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799086851970, 1800814851943, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"positions":{"undo s-Overtaken/2jfy4pnh/1/undo/0":{"count":1,"since":1799086851943,"until":1800814851943,"error":"string"}},"failures":"{\"overtaken\":\"[{\\\"_tag\\\":\\\"Interrupt\\\",\\\"fiberId\\\":null}]\"}"}', NULL, NULL, 1, 'Overtaken', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 155 1y9vwom03nkw9z', 's-Overtaken/2jfy4pnh', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (24, 'Rest', 's-Rollback', 1, '"Rollback"', 1799086851819, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'undoing', 1799086851971, 1799173251971, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"positions":{"undo s-Rollback/0cxsjp2j/1/undo/0":{"count":1,"since":1799086851952,"until":1800814851952,"error":"string"}},"failures":"{\"undo s-Rollback/0cxsjp2j/2/undo/0\":\"[{\\\"_tag\\\":\\\"Fail\\\",\\\"error\\\":\\\"refused\\\"}]\"}"}', '[{"_tag":"Fail","error":"failed"}]', NULL, 3, 'Fail', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 156', 's-Rollback/0cxsjp2j', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (26, 'Rest', 's-limited', 1, '"Rollback"', 1799086851821, NULL, 864000000, NULL, '{}', NULL, false, false, 3, NULL, 'undoing', 1799086851977, 1799173251975, '{}', '{"attempt":0,"begun":0,"parts":0,"limits":{},"tries":{},"positions":{"undo":{"until":1799950851953},"undo s-limited/2ds1v0ht/1/undo/0":{"count":1,"since":1799086851953,"until":1800814851953,"error":"string"}},"failures":"{\"undo s-limited/2ds1v0ht/2/undo/0\":\"[{\\\"_tag\\\":\\\"Fail\\\",\\\"error\\\":\\\"refused\\\"}]\"}"}', '[{"_tag":"Fail","error":"failed"}]', NULL, 3, 'Fail', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 157', 's-limited/2ds1v0ht', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (36, 'Booking', 'b-Timer', 1, '"Timer"', 1799086852226, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799086852311, 1800814852311, '{}', '{"attempt":1,"begun":1,"parts":1,"over":{},"limits":{"-1":1800814852311},"tries":{"1":{"count":1,"since":1799086852311,"failed":0,"error":"string"}},"heard":{"since":1799086852287,"times":{"0":{"at":null,"calls":1}}},"timers":[{"name":"0","limit":"0"}],"layers":{"retry":1}}', NULL, NULL, 1, 'Timer', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 189 0brqxg21pqb4iy', 'b-Timer/6qgj3cap', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (33, 'Transfer', 'p-Final/chrr3mhr/1/1', 1, 'true', 1799086852102, NULL, NULL, 30, '{}', NULL, false, false, 3, NULL, 'failed', 1799086852132, NULL, '{}', NULL, '[{"_tag":"Fail","error":"refused"}]', NULL, 2, 'Confirm', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 173', 'p-Final/chrr3mhr/1/1', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (31, 'Transfer', 'p-Continued/hiwuqidi/1/1', 1, 'false', 1799086852101, NULL, NULL, 28, '{}', NULL, false, false, 3, NULL, 'failed', 1799086852133, NULL, '{}', NULL, '[{"_tag":"Fail","error":"refused"}]', NULL, 1, 'Confirm', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 175', 'p-Continued/hiwuqidi/1/1', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (32, 'Transfer', 'p-Branch/v3ho1gv1/1/1.transfer', 1, 'false', 1799086852102, NULL, NULL, 29, '{}', NULL, false, false, 3, NULL, 'failed', 1799086852133, NULL, '{}', NULL, '[{"_tag":"Fail","error":"refused"}]', NULL, 1, 'Confirm', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 176', 'p-Branch/v3ho1gv1/1/1.transfer', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (30, 'Parent', 'p-Final', 1, '"Final"', 1799086852006, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'failed', 1799086852194, NULL, '{}', NULL, '[{"_tag":"Fail","error":"refused"}]', NULL, 1, 'Final', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 181', 'p-Final/chrr3mhr', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (29, 'Parent', 'p-Branch', 1, '"Branch"', 1799086852004, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'waiting', 1799086852198, 1800814852180, '{}', '{"attempt":0,"begun":1,"parts":0,"over":{},"limits":{},"tries":{},"positions":{"retry 1 transfer":{"count":1,"since":1799086852180,"until":1800814852180,"error":"string"}}}', NULL, NULL, 1, 'Branch', 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 182 1n8vijg10jq6cr', 'p-Branch/v3ho1gv1', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (38, 'Parent', 'p-Steps', 1, '"Steps"', 1799086852324, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799086852324, NULL, '{}', NULL, NULL, 13, 1, NULL, 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 207', 'p-Steps/w4qrvurb', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (39, 'Parent', 'p-cancelled', 1, '"Steps"', 1799086852325, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799086852325, NULL, '{}', NULL, NULL, 13, 1, NULL, 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 208', 'p-cancelled/skrg185f', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (41, 'Booking', 'b-Work', 1, '"Work"', 1799086852330, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799086852330, NULL, '{}', NULL, NULL, 13, 1, NULL, 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 195', 'b-Work/bgn7ogvc', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (43, 'Booking', 'b-Beside', 1, '"Beside"', 1799086852332, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799086852332, NULL, '{}', NULL, NULL, 13, 1, NULL, 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 197', 'b-Beside/1xhl8ue3', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (37, 'Booking', 'b-Again', 1, '"Hold"', 1799086852229, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799086852345, NULL, '{}', NULL, NULL, 13, 4, NULL, 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 199', 'b-Again/fgir3ynt', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (44, 'Booking', 'b-PutBack', 1, '"PutBack"', 1799086852333, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799086852612, NULL, '{}', NULL, NULL, 13, 2, NULL, 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 233', 'b-PutBack/fhs5ocj0', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (40, 'Parent', 'p-Settled', 1, '"Settled"', 1799086852327, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799086852327, NULL, '{}', NULL, NULL, 13, 1, NULL, 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 206', 'p-Settled/t39jllok', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (45, 'List', 'l-Effect-declared', 1, '{"way":"Effect","form":"declared"}', 1799086852348, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799086852348, NULL, '{}', NULL, NULL, 13, 1, NULL, 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 221', 'l-Effect-declared/2u7orq1p', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (46, 'List', 'l-Effect-reordered', 1, '{"way":"Effect","form":"reordered"}', 1799086852353, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799086852353, NULL, '{}', NULL, NULL, 13, 1, NULL, 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 222', 'l-Effect-reordered/d00ecjgz', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (47, 'List', 'l-Effect-extra', 1, '{"way":"Effect","form":"extra"}', 1799086852353, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799086852353, NULL, '{}', NULL, NULL, 13, 1, NULL, 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 223', 'l-Effect-extra/9by6zbpu', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (48, 'List', 'l-Zod-declared', 1, '{"way":"Zod","form":"declared"}', 1799086852354, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799086852354, NULL, '{}', NULL, NULL, 13, 1, NULL, 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 224', 'l-Zod-declared/2f7flet2', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (49, 'List', 'l-Zod-reordered', 1, '{"way":"Zod","form":"reordered"}', 1799086852358, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799086852358, NULL, '{}', NULL, NULL, 13, 1, NULL, 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 225', 'l-Zod-reordered/kyhjh9lo', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (50, 'List', 'l-Zod-extra', 1, '{"way":"Zod","form":"extra"}', 1799086852361, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799086852361, NULL, '{}', NULL, NULL, 13, 1, NULL, 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 226', 'l-Zod-extra/h8lwqon3', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (51, 'List', 'l-ShortEffect-declared', 1, '{"way":"ShortEffect","form":"declared"}', 1799086852362, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799086852362, NULL, '{}', NULL, NULL, 13, 1, NULL, 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 227', 'l-ShortEffect-declared/vahv10ai', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (52, 'List', 'l-ShortEffect-reordered', 1, '{"way":"ShortEffect","form":"reordered"}', 1799086852363, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799086852363, NULL, '{}', NULL, NULL, 13, 1, NULL, 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 228', 'l-ShortEffect-reordered/avfu66ww', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (53, 'List', 'l-ShortEffect-extra', 1, '{"way":"ShortEffect","form":"extra"}', 1799086852363, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799086852363, NULL, '{}', NULL, NULL, 13, 1, NULL, 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 229', 'l-ShortEffect-extra/rmkcutz7', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (54, 'List', 'l-ShortZod-declared', 1, '{"way":"ShortZod","form":"declared"}', 1799086852364, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799086852364, NULL, '{}', NULL, NULL, 13, 1, NULL, 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 230', 'l-ShortZod-declared/fz1bvs3f', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (55, 'List', 'l-ShortZod-reordered', 1, '{"way":"ShortZod","form":"reordered"}', 1799086852365, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799086852365, NULL, '{}', NULL, NULL, 13, 1, NULL, 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 231', 'l-ShortZod-reordered/h9oaorb8', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (56, 'List', 'l-ShortZod-extra', 1, '{"way":"ShortZod","form":"extra"}', 1799086852366, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799086852366, NULL, '{}', NULL, NULL, 13, 1, NULL, 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 232', 'l-ShortZod-extra/a4zesapq', 2, false, NULL)
--
INSERT INTO sluice.sluice_run OVERRIDING SYSTEM VALUE VALUES (42, 'Booking', 'b-longggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggg', 1, '"Work"', 1799086852331, NULL, NULL, NULL, '{}', NULL, false, false, 3, NULL, 'running', 1799086852331, NULL, '{}', NULL, NULL, 13, 1, NULL, 0, 'e6ec5672-80df-45b9-aa7a-9bb032cb2d95 196', 'b-longggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggg/kglcrb46', 2, false, NULL)
--
INSERT INTO sluice.sluice_step VALUES (1, 0, 'Hold', 'null', 1799086850203, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 0, 'Hold', 'null', 1799086850216, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 0, 'Hold', 'null', 1799086850217, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 0, 'Hold', 'null', 1799086850219, 1)
--
INSERT INTO sluice.sluice_step VALUES (5, 0, 'Hold', 'false', 1799086850220, 1)
--
INSERT INTO sluice.sluice_step VALUES (6, 0, 'Hold', 'true', 1799086850229, 1)
--
INSERT INTO sluice.sluice_step VALUES (7, 0, 'Hold', '"Whole"', 1799086850232, 1)
--
INSERT INTO sluice.sluice_step VALUES (8, 0, 'Hold', '"Items"', 1799086850235, 1)
--
INSERT INTO sluice.sluice_step VALUES (5, 1, 'Count', 'false', 1799086850435, 1)
--
INSERT INTO sluice.sluice_step VALUES (6, 1, 'Count', 'true', 1799086850445, 1)
--
INSERT INTO sluice.sluice_step VALUES (5, 2, 'Round', 'false', 1799086850468, 1)
--
INSERT INTO sluice.sluice_step VALUES (6, 2, 'Round', 'true', 1799086850474, 1)
--
INSERT INTO sluice.sluice_step VALUES (7, 1, 'Open', '"Whole"', 1799086850485, 1)
--
INSERT INTO sluice.sluice_step VALUES (8, 1, 'Open', '"Items"', 1799086850487, 1)
--
INSERT INTO sluice.sluice_step VALUES (5, 3, 'Ship', 'null', 1799086850502, 1)
--
INSERT INTO sluice.sluice_step VALUES (6, 3, 'Ship', 'null', 1799086850503, 1)
--
INSERT INTO sluice.sluice_step VALUES (1, 1, 'Open', 'null', 1799086850512, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 1, 'Open', 'null', 1799086850519, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 1, 'Open', 'null', 1799086850519, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 1, 'Open', 'null', 1799086850520, 1)
--
INSERT INTO sluice.sluice_step VALUES (7, 2, 'Whole', 'null', 1799086850525, 1)
--
INSERT INTO sluice.sluice_step VALUES (8, 2, 'Items', 'null', 1799086850525, 1)
--
INSERT INTO sluice.sluice_step VALUES (1, 2, 'Quote', 'null', 1799086850542, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 2, 'Quote', 'null', 1799086850545, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 2, 'Quote', 'null', 1799086850546, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 2, 'Quote', 'null', 1799086850546, 1)
--
INSERT INTO sluice.sluice_step VALUES (1, 3, 'Price', 'null', 1799086850570, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 3, 'Price', 'null', 1799086850571, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 3, 'Price', 'null', 1799086850572, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 3, 'Price', 'null', 1799086850573, 1)
--
INSERT INTO sluice.sluice_step VALUES (1, 4, 'Excuse', 'null', 1799086850597, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 4, 'Excuse', 'null', 1799086850597, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 4, 'Excuse', 'null', 1799086850598, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 4, 'Excuse', 'null', 1799086850598, 1)
--
INSERT INTO sluice.sluice_step VALUES (1, 5, 'Check', 'null', 1799086850611, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 5, 'Check', 'null', 1799086850612, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 5, 'Check', 'null', 1799086850612, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 5, 'Check', 'null', 1799086850613, 1)
--
INSERT INTO sluice.sluice_step VALUES (1, 6, 'Parts', 'null', 1799086850621, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 6, 'Parts', 'null', 1799086850622, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 6, 'Parts', 'null', 1799086850622, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 6, 'Parts', 'null', 1799086850622, 1)
--
INSERT INTO sluice.sluice_step VALUES (1, 7, 'Object', 'null', 1799086850642, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 7, 'Object', 'null', 1799086850643, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 7, 'Object', 'null', 1799086850649, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 7, 'Object', 'null', 1799086850650, 1)
--
INSERT INTO sluice.sluice_step VALUES (1, 8, 'Book', 'null', 1799086850695, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 8, 'Book', 'null', 1799086850695, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 8, 'Book', 'null', 1799086850695, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 8, 'Book', 'null', 1799086850696, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 9, 'Close', 'null', 1799086850771, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 10, 'Ship', 'null', 1799086850778, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 9, 'Close', 'null', 1799086850783, 1)
--
INSERT INTO sluice.sluice_step VALUES (1, 9, 'Close', 'null', 1799086850783, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 9, 'Close', 'null', 1799086850783, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 10, 'Ship', 'null', 1799086850787, 1)
--
INSERT INTO sluice.sluice_step VALUES (1, 10, 'Ship', 'null', 1799086850787, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 10, 'Ship', 'null', 1799086850787, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 11, 'Hold', 'null', 1799086850885, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 11, 'Hold', 'null', 1799086850912, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 11, 'Hold', 'null', 1799086850928, 1)
--
INSERT INTO sluice.sluice_step VALUES (7, 3, 'Hold', '"Whole"', 1799086850945, 1)
--
INSERT INTO sluice.sluice_step VALUES (8, 3, 'Hold', '"Items"', 1799086850954, 1)
--
INSERT INTO sluice.sluice_step VALUES (2, 12, 'Open', 'null', 1799086851034, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 12, 'Open', 'null', 1799086851035, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 12, 'Open', 'null', 1799086851036, 1)
--
INSERT INTO sluice.sluice_step VALUES (7, 4, 'Open', '"Whole"', 1799086851036, 1)
--
INSERT INTO sluice.sluice_step VALUES (8, 4, 'Open', '"Items"', 1799086851036, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 13, 'Quote', 'null', 1799086851045, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 14, 'Price', 'null', 1799086851050, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 15, 'Excuse', 'null', 1799086851052, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 16, 'Check', 'null', 1799086851056, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 17, 'Parts', 'null', 1799086851057, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 18, 'Object', 'null', 1799086851068, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 19, 'Book', 'null', 1799086851076, 1)
--
INSERT INTO sluice.sluice_step VALUES (3, 20, 'Close', 'null', 1799086851082, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 13, 'Hold', 'null', 1799086851104, 1)
--
INSERT INTO sluice.sluice_step VALUES (4, 14, 'Open', 'null', 1799086851179, 1)
--
INSERT INTO sluice.sluice_step VALUES (9, 0, 'Plan', '"Stayed"', 1799086851214, 1)
--
INSERT INTO sluice.sluice_step VALUES (10, 0, 'Plan', '"PutBack"', 1799086851220, 1)
--
INSERT INTO sluice.sluice_step VALUES (11, 0, 'Plan', '"First"', 1799086851226, 1)
--
INSERT INTO sluice.sluice_step VALUES (12, 0, 'Plan', '"Timers"', 1799086851227, 1)
--
INSERT INTO sluice.sluice_step VALUES (13, 0, 'Plan', '"Stayed"', 1799086851229, 1)
--
INSERT INTO sluice.sluice_step VALUES (9, 1, 'Stayed', 'null', 1799086851311, 1)
--
INSERT INTO sluice.sluice_step VALUES (10, 1, 'PutBack', 'null', 1799086851311, 1)
--
INSERT INTO sluice.sluice_step VALUES (11, 1, 'First', 'null', 1799086851311, 1)
--
INSERT INTO sluice.sluice_step VALUES (12, 1, 'Timers', 'null', 1799086851312, 1)
--
INSERT INTO sluice.sluice_step VALUES (13, 1, 'Stayed', 'null', 1799086851312, 1)
--
INSERT INTO sluice.sluice_step VALUES (11, 2, 'Away', 'null', 1799086851326, 1)
--
INSERT INTO sluice.sluice_step VALUES (11, 3, 'First', 'null', 1799086851330, 1)
--
INSERT INTO sluice.sluice_step VALUES (14, 0, 'Open', 'null', 1799086851455, 1)
--
INSERT INTO sluice.sluice_step VALUES (15, 0, 'Open', 'null', 1799086851540, 2)
--
INSERT INTO sluice.sluice_step VALUES (16, 0, 'Turn', '0', 1799086851685, 1)
--
INSERT INTO sluice.sluice_step VALUES (16, 1, 'Turn', '1', 1799086851784, 1)
--
INSERT INTO sluice.sluice_step VALUES (16, 2, 'Turn', '2', 1799086851786, 1)
--
INSERT INTO sluice.sluice_step VALUES (16, 3, 'Turn', '3', 1799086851787, 1)
--
INSERT INTO sluice.sluice_step VALUES (16, 4, 'Turn', '4', 1799086851787, 1)
--
INSERT INTO sluice.sluice_step VALUES (16, 5, 'Turn', '5', 1799086851788, 1)
--
INSERT INTO sluice.sluice_step VALUES (16, 6, 'Turn', '6', 1799086851789, 1)
--
INSERT INTO sluice.sluice_step VALUES (17, 0, 'Plan', '"Branches"', 1799086851807, 1)
--
INSERT INTO sluice.sluice_step VALUES (18, 0, 'Plan', '"Loser"', 1799086851809, 1)
--
INSERT INTO sluice.sluice_step VALUES (19, 0, 'Plan', '"Late"', 1799086851810, 1)
--
INSERT INTO sluice.sluice_step VALUES (20, 0, 'Plan', '"State"', 1799086851811, 1)
--
INSERT INTO sluice.sluice_step VALUES (21, 0, 'Plan', '"Guard"', 1799086851812, 1)
--
INSERT INTO sluice.sluice_step VALUES (22, 0, 'Plan', '"BranchGuard"', 1799086851812, 1)
--
INSERT INTO sluice.sluice_step VALUES (23, 0, 'Plan', '"Overtaken"', 1799086851813, 1)
--
INSERT INTO sluice.sluice_step VALUES (24, 0, 'Plan', '"Rollback"', 1799086851819, 1)
--
INSERT INTO sluice.sluice_step VALUES (25, 0, 'Plan', '"Layers"', 1799086851820, 1)
--
INSERT INTO sluice.sluice_step VALUES (26, 0, 'Plan', '"Rollback"', 1799086851821, 1)
--
INSERT INTO sluice.sluice_step VALUES (17, 1, 'Branches', 'null', 1799086851894, 1)
--
INSERT INTO sluice.sluice_step VALUES (18, 1, 'Loser', 'null', 1799086851894, 1)
--
INSERT INTO sluice.sluice_step VALUES (19, 1, 'Late', 'null', 1799086851895, 1)
--
INSERT INTO sluice.sluice_step VALUES (20, 1, 'State', 'null', 1799086851895, 1)
--
INSERT INTO sluice.sluice_step VALUES (21, 1, 'Guard', 'null', 1799086851895, 1)
--
INSERT INTO sluice.sluice_step VALUES (22, 1, 'BranchGuard', 'null', 1799086851895, 1)
--
INSERT INTO sluice.sluice_step VALUES (23, 1, 'Overtaken', 'null', 1799086851896, 1)
--
INSERT INTO sluice.sluice_step VALUES (24, 3, 'Fail', 'null', 1799086851924, 1)
--
INSERT INTO sluice.sluice_step VALUES (24, 1, 'Rollback', 'null', 1799086851896, 1)
--
INSERT INTO sluice.sluice_step VALUES (25, 1, 'Layers', 'null', 1799086851896, 1)
--
INSERT INTO sluice.sluice_step VALUES (26, 1, 'Rollback', 'null', 1799086851896, 1)
--
INSERT INTO sluice.sluice_step VALUES (24, 2, 'Second', 'null', 1799086851913, 1)
--
INSERT INTO sluice.sluice_step VALUES (26, 2, 'Second', 'null', 1799086851918, 1)
--
INSERT INTO sluice.sluice_step VALUES (27, 1, 'Repeated', 'null', 1799086852083, 1)
--
INSERT INTO sluice.sluice_step VALUES (28, 1, 'Continued', 'null', 1799086852083, 1)
--
INSERT INTO sluice.sluice_step VALUES (29, 1, 'Branch', 'null', 1799086852083, 1)
--
INSERT INTO sluice.sluice_step VALUES (30, 1, 'Final', 'null', 1799086852085, 1)
--
INSERT INTO sluice.sluice_step VALUES (31, 1, 'Confirm', 'null', 1799086852112, 1)
--
INSERT INTO sluice.sluice_step VALUES (32, 1, 'Confirm', 'null', 1799086852112, 1)
--
INSERT INTO sluice.sluice_step VALUES (33, 1, 'Sent', 'null', 1799086852115, 1)
--
INSERT INTO sluice.sluice_step VALUES (36, 0, 'Plan', '"Timer"', 1799086852226, 1)
--
INSERT INTO sluice.sluice_step VALUES (37, 0, 'Plan', '"Hold"', 1799086852229, 1)
--
INSERT INTO sluice.sluice_step VALUES (38, 0, 'Plan', '"Steps"', 1799086852324, 1)
--
INSERT INTO sluice.sluice_step VALUES (39, 0, 'Plan', '"Steps"', 1799086852325, 1)
--
INSERT INTO sluice.sluice_step VALUES (40, 0, 'Plan', '"Settled"', 1799086852327, 1)
--
INSERT INTO sluice.sluice_step VALUES (41, 0, 'Plan', '"Work"', 1799086852330, 1)
--
INSERT INTO sluice.sluice_step VALUES (42, 0, 'Plan', '"Work"', 1799086852331, 1)
--
INSERT INTO sluice.sluice_step VALUES (43, 0, 'Plan', '"Beside"', 1799086852332, 1)
--
INSERT INTO sluice.sluice_step VALUES (44, 0, 'Plan', '"PutBack"', 1799086852333, 1)
--
INSERT INTO sluice.sluice_step VALUES (37, 3, 'Hold', 'null', 1799086852345, 1)
--
INSERT INTO sluice.sluice_step VALUES (45, 0, 'Plan', '{"way":"Effect","form":"declared"}', 1799086852348, 1)
--
INSERT INTO sluice.sluice_step VALUES (46, 0, 'Plan', '{"way":"Effect","form":"reordered"}', 1799086852353, 1)
--
INSERT INTO sluice.sluice_step VALUES (47, 0, 'Plan', '{"way":"Effect","form":"extra"}', 1799086852353, 1)
--
INSERT INTO sluice.sluice_step VALUES (48, 0, 'Plan', '{"way":"Zod","form":"declared"}', 1799086852354, 1)
--
INSERT INTO sluice.sluice_step VALUES (49, 0, 'Plan', '{"way":"Zod","form":"reordered"}', 1799086852358, 1)
--
INSERT INTO sluice.sluice_step VALUES (50, 0, 'Plan', '{"way":"Zod","form":"extra"}', 1799086852361, 1)
--
INSERT INTO sluice.sluice_step VALUES (51, 0, 'Plan', '{"way":"ShortEffect","form":"declared"}', 1799086852362, 1)
--
INSERT INTO sluice.sluice_step VALUES (52, 0, 'Plan', '{"way":"ShortEffect","form":"reordered"}', 1799086852363, 1)
--
INSERT INTO sluice.sluice_step VALUES (53, 0, 'Plan', '{"way":"ShortEffect","form":"extra"}', 1799086852363, 1)
--
INSERT INTO sluice.sluice_step VALUES (54, 0, 'Plan', '{"way":"ShortZod","form":"declared"}', 1799086852364, 1)
--
INSERT INTO sluice.sluice_step VALUES (55, 0, 'Plan', '{"way":"ShortZod","form":"reordered"}', 1799086852365, 1)
--
INSERT INTO sluice.sluice_step VALUES (56, 0, 'Plan', '{"way":"ShortZod","form":"extra"}', 1799086852366, 1)
--
INSERT INTO sluice.sluice_step VALUES (38, 1, 'Steps', 'null', 1799086852486, 1)
--
INSERT INTO sluice.sluice_step VALUES (39, 1, 'Steps', 'null', 1799086852486, 1)
--
INSERT INTO sluice.sluice_step VALUES (40, 1, 'Settled', 'null', 1799086852486, 1)
--
INSERT INTO sluice.sluice_step VALUES (41, 1, 'Work', 'null', 1799086852488, 1)
--
INSERT INTO sluice.sluice_step VALUES (42, 1, 'Work', 'null', 1799086852488, 1)
--
INSERT INTO sluice.sluice_step VALUES (43, 1, 'Beside', 'null', 1799086852489, 1)
--
INSERT INTO sluice.sluice_step VALUES (44, 1, 'PutBack', 'null', 1799086852489, 1)
--
INSERT INTO sluice.sluice_step VALUES (37, 4, 'Again', 'null', 1799086852489, 1)
--
INSERT INTO sluice.sluice_step VALUES (45, 1, 'Effect', '[{"sku":"a","due":"1970-01-01T00:00:00.000Z"},{"sku":"b","due":"1970-01-01T00:00:00.000Z"}]', 1799086852566, 1)
--
INSERT INTO sluice.sluice_step VALUES (46, 1, 'Effect', '[{"sku":"a","due":"1970-01-01T00:00:00.000Z"},{"sku":"b","due":"1970-01-01T00:00:00.000Z"}]', 1799086852567, 1)
--
INSERT INTO sluice.sluice_step VALUES (47, 1, 'Effect', '[{"sku":"a","due":"1970-01-01T00:00:00.000Z"},{"sku":"b","due":"1970-01-01T00:00:00.000Z"}]', 1799086852567, 1)
--
INSERT INTO sluice.sluice_step VALUES (48, 1, 'Zod', '[{"sku":"a","due":"1970-01-01T00:00:00.000Z"},{"sku":"b","due":"1970-01-01T00:00:00.000Z"}]', 1799086852567, 1)
--
INSERT INTO sluice.sluice_step VALUES (49, 1, 'Zod', '[{"sku":"a","due":"1970-01-01T00:00:00.000Z"},{"sku":"b","due":"1970-01-01T00:00:00.000Z"}]', 1799086852578, 1)
--
INSERT INTO sluice.sluice_step VALUES (50, 1, 'Zod', '[{"sku":"a","due":"1970-01-01T00:00:00.000Z"},{"sku":"b","due":"1970-01-01T00:00:00.000Z"}]', 1799086852579, 1)
--
INSERT INTO sluice.sluice_step VALUES (51, 1, 'ShortEffect', '[{"sku":"a","n":1},{"sku":"b","n":1}]', 1799086852580, 1)
--
INSERT INTO sluice.sluice_step VALUES (52, 1, 'ShortEffect', '[{"sku":"a","n":1},{"sku":"b","n":1}]', 1799086852580, 1)
--
INSERT INTO sluice.sluice_step VALUES (53, 1, 'ShortEffect', '[{"sku":"a","n":1},{"sku":"b","n":1}]', 1799086852580, 1)
--
INSERT INTO sluice.sluice_step VALUES (54, 1, 'ShortZod', '[{"sku":"a","n":1},{"sku":"b","n":1}]', 1799086852580, 1)
--
INSERT INTO sluice.sluice_step VALUES (55, 1, 'ShortZod', '[{"sku":"a","n":1},{"sku":"b","n":1}]', 1799086852582, 1)
--
INSERT INTO sluice.sluice_step VALUES (56, 1, 'ShortZod', '[{"sku":"a","n":1},{"sku":"b","n":1}]', 1799086852583, 1)
--
INSERT INTO sluice.sluice_step VALUES (26, 3, 'Fail', 'null', 1799086851926, 1)
--
INSERT INTO sluice.sluice_step VALUES (27, 0, 'Plan', '"Repeated"', 1799086852001, 1)
--
INSERT INTO sluice.sluice_step VALUES (28, 0, 'Plan', '"Continued"', 1799086852003, 1)
--
INSERT INTO sluice.sluice_step VALUES (29, 0, 'Plan', '"Branch"', 1799086852004, 1)
--
INSERT INTO sluice.sluice_step VALUES (30, 0, 'Plan', '"Final"', 1799086852006, 1)
--
INSERT INTO sluice.sluice_step VALUES (31, 0, 'Send', 'false', 1799086852101, 1)
--
INSERT INTO sluice.sluice_step VALUES (32, 0, 'Send', 'false', 1799086852102, 1)
--
INSERT INTO sluice.sluice_step VALUES (33, 0, 'Send', 'true', 1799086852102, 1)
--
INSERT INTO sluice.sluice_step VALUES (33, 2, 'Confirm', 'null', 1799086852128, 1)
--
INSERT INTO sluice.sluice_step VALUES (36, 1, 'Timer', 'null', 1799086852287, 1)
--
INSERT INTO sluice.sluice_step VALUES (37, 1, 'Hold', 'null', 1799086852287, 1)
--
INSERT INTO sluice.sluice_step VALUES (37, 2, 'Again', 'null', 1799086852290, 1)
--
INSERT INTO sluice.sluice_step VALUES (44, 2, 'Work', 'null', 1799086852627, 1)
--
INSERT INTO sluice.sluice_tag VALUES ('team', '"blue"', 16)
--
SELECT pg_catalog.setval('sluice.sluice_message_n_seq', 16, true)
--
SELECT pg_catalog.setval('sluice.sluice_process_n_seq', 13, true)
--
SELECT pg_catalog.setval('sluice.sluice_run_n_seq', 56, true)
--
SELECT pg_catalog.setval('sluice.sluice_server', -7556534523186037127, true)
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