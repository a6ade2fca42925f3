import { format1 } from "./format1.ts"
import { format2 } from "./format2.ts"
import { changed, settings } from "./functions.ts"

/**
 * Format 3. In a transaction of the program, functions only add rows, as the transaction may stay open. The rest of the work is listed in
 * `sluice_todo`. A process that executes runs does this work as soon as the transaction is committed. No transaction of the program
 * therefore keeps a run locked for long.
 */
export const format3: ReadonlyArray<string> = [
  `create table sluice_todo (
      n bigint generated always as identity primary key,
      run bigint not null,
      message bigint
    )`,

  // Executes the tasks in `sluice_todo`. A task with a message wakes the run of this message. A task without a message lets the next run of
  // the queue continue. Returns whether tasks are left because their runs are locked.
  `create function sluice_look() returns boolean language plpgsql ${settings} as $$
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
    end $$`,

  // A sender without a number does not execute runs, or is in a transaction of the program.
  changed(
    format1,
    "sluice_send",
    [
      "      select n, status into run, present from sluice_run where workflow = of_workflow and id = run_id for no key update;",
      `      if sender is null then
        -- This keeps the run from being deleted, and from nothing else.
        select n, status into run, present from sluice_run where workflow = of_workflow and id = run_id for key share;
      else
        select n, status into run, present from sluice_run where workflow = of_workflow and id = run_id for no key update;
      end if;`
    ],
    [
      `      else
        tag := 'Sent';`,
      `      elsif sender is null then
        insert into sluice_message (run, id, kind, name, payload, at)
          values (run, message_id, kind, name, payload, sent_at) on conflict do nothing returning n into message;
        tag := case when message is null then 'Known' else 'Sent' end;
        if message is not null then
          insert into sluice_todo (run, message) values (run, message);
          perform pg_notify(current_schema(), 'todo');
        end if;
      else
        tag := 'Sent';`
    ]
  ),

  changed(
    format2,
    "sluice_write",
    [
      `for no key update;
        if found then
          perform sluice_deliver(writer, ended.n, null, 'ended', ended.id, 'null', ended.since);
        end if;`,
      `for no key update skip locked;
        if found then
          perform sluice_deliver(writer, ended.n, null, 'ended', ended.id, 'null', ended.since);
        elsif exists (select from sluice_run where n = ended.n and status not in ('done', 'undone', 'failed', 'cancelled')) then
          with message as (
            insert into sluice_message (run, kind, name, payload, at)
              values (ended.n, 'ended', ended.id, 'null', ended.since) returning n
          )
          insert into sluice_todo (run, message) select ended.n, n from message;
          perform pg_notify(current_schema(), 'todo');
        end if;`
    ],
    [
      "          perform sluice_admit(freed.workflow, freed.queue, freed.at);",
      `          if writer is null then
            insert into sluice_todo (run) values (freed.run);
            perform pg_notify(current_schema(), 'todo');
          else
            perform sluice_admit(freed.workflow, freed.queue, freed.at);
          end if;`
    ],
    [
      "select run.workflow, run.queue, max(run.since) as at\n",
      "select run.workflow, run.queue, max(run.since) as at, max(run.n) as run\n"
    ]
  ),

  `create or replace function sluice_admit(of_workflow text, of_queue text, at float8) returns void language plpgsql ${settings} as $$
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
    end $$`,

  changed(format2, "sluice_take", ["      foreach level", "      perform sluice_look();\n      foreach level"]),

  // A transaction of the program may have started a run with the same id, and stay open. A process that executes runs then gets no result,
  // and waits for this run separately.
  changed(
    format2,
    "sluice_create",
    ["      created bigint[];\n", "      created bigint[];\n      works boolean := creator is not null;\n"],
    [
      "      with made as (",
      `      begin
      if works then
        perform set_config('lock_timeout', '100ms', true);
      end if;
      with made as (`
    ],
    [
      "into created from made;\n",
      `into created from made;
      exception when lock_not_available then
        if works then
          return;
        end if;
        raise;
      end;
`
    ]
  )
]
