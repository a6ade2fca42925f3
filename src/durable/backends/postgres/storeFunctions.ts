/** PL/pgSQL functions that read a run's store. Changing one requires a new format version in `upgrades.ts`. */
import { encodedChunksPrefix } from "../../journal/storeLists.ts"
import { functionSettings as settings } from "./settings.ts"

/**
 * Concatenates a stored list with the items appended after a given position. This is the SQL version of `joinLists`.
 */
const list = `create or replace function sluice_list(
      of_run bigint, of_name text, first text, after_seq integer, after_n bigint, before integer
    ) returns text language plpgsql stable ${settings} as $$
    declare
      pieces text[] := first || array(
        select items from sluice_append
        where run = of_run and name = of_name and (seq, n) > (after_seq, after_n) and seq < before order by seq, n
      );
    begin
      if exists (select from unnest(pieces) as piece where not starts_with(piece, '[')) then
        return concat('${encodedChunksPrefix}', to_json(pieces));
      end if;
      return concat('[', array_to_string(array(select left(substr(piece, 2), -1) from unnest(pieces) as piece where piece <> '[]'), ','), ']');
    end $$`

/**
 * Returns a run's store as it was when step number `before` began. The caller passes the versions of its cached lists
 * in `stamps`. For those lists, the result contains only the newer items.
 *
 * The recursive query finds the distinct store keys without reading every old value.
 */
const store = `create or replace function sluice_store(of_run bigint, before integer, is_bare boolean, stamps jsonb)
    returns jsonb language plpgsql stable ${settings} as $$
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
    end $$`

/**
 * Returns a run's store values, with appended items included in each list. Processes that connected before the last
 * table upgrade call this function, and cannot fetch appended items separately.
 */
const storeValues = `create or replace function sluice_cells(of_run bigint, before integer) returns jsonb language sql stable set search_path from current as $$
      select sluice_store(of_run, before, false, null)->'cells'
    $$`

export const storeFunctions: ReadonlyArray<string> = [list, store, storeValues]
