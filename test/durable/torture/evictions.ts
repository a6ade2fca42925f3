/**
 * Records when PostgreSQL's journal declares a process dead.
 *
 * The process itself is no witness. On a busy machine it can miss its lease without any strike, and be killed or stopped
 * before it finds out. So triggers copy each change of `sluice_process` to a table that Sluice does not know.
 */
import { Effect } from "effect"
import { SqlClient } from "effect/sql"

/** Execute these statements in a new database. They add the triggers as soon as a process creates the journal. */
export const evictionTriggers: ReadonlyArray<string> = [
  `create table public.registrations (
    n integer, name text, joined timestamptz default clock_timestamp(), removed timestamptz, remover text
  )`,
  `create function public.record_registration() returns trigger language plpgsql as $$ begin
    if tg_op = 'INSERT' then
      insert into public.registrations (n, name) values (new.n, current_setting('application_name'));
    else
      update public.registrations set removed = clock_timestamp(), remover = current_setting('application_name')
      where n = old.n and removed is null;
    end if;
    return null;
  end $$`,
  `create function public.watch_registrations() returns event_trigger language plpgsql as $$ begin
    if exists (select from pg_event_trigger_ddl_commands() where object_identity = 'sluice.sluice_process') then
      create or replace trigger record_registration after insert or delete on sluice.sluice_process
      for each row execute function public.record_registration();
    end if;
  end $$`,
  `create event trigger watch_registrations on ddl_command_end when tag in ('CREATE TABLE')
  execute function public.watch_registrations()`
]

/** One process has removed the registration of another. Both are named by their `application_name`. */
export interface Eviction {
  readonly name: string
  readonly remover: string
  /** In epoch milliseconds. */
  readonly time: number
  /** Whether the process never registered again. */
  readonly isLast: boolean
}

export const readEvictions = Effect.flatMap(
  SqlClient.SqlClient,
  (sql) => sql<Eviction>`
    select name, remover, floor(extract(epoch from removed) * 1000)::float8 as time,
      not exists (select from public.registrations where name = evicted.name and joined > evicted.joined) as "isLast"
    from public.registrations as evicted where remover <> name order by removed`
)
