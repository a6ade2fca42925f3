/**
 * A signal from another process takes three commits: to send it, to claim its run, and to write the transition. The
 * general statements for those handle every case, and batches too, which makes them slow for one signal. So each has a
 * direct statement here, which writes the same rows and notifications in the usual case. In any other case, it changes
 * no run and returns no row.
 *
 * They only pay off on a connection that keeps its plans. A condition is wrapped in
 * `is true` so that the planner looks the row up by its key, instead of searching another index for that condition.
 */
import { maxSignals } from "../../journal/Journal.ts"
import { runEntries } from "../../journal/runEntries.ts"
import { laggingSequenceMessage } from "./connection.ts"
import { isHeavy } from "./loadRuns.ts"
import { notifyDue } from "./notifications.ts"
import { quoteIdentifier, quoteLiteral } from "./quoting.ts"
import { dueUntil, endedStatuses, isIdUsed, maxInlineRunBytes, storedId } from "./statements.ts"
import { mayWrite } from "./tables.ts"

export interface DirectStatements {
  /** Like `send`, for a signal with a new id to an open run that nobody has locked, and whose inbox has room. */
  readonly send: string
  /** The same, for an id that was just generated, so that no earlier signal can have it. */
  readonly sendWithoutId: string
  /**
   * Like `take` for one workflow, but only looks at the run to which message `$5` was sent. If it claims nothing, it
   * stores no receipt, so the workers that lose the race for the run do not wait for the disk.
   */
  readonly take: string
  /** Like `write`, for one transition that consumes one signal: see `fromMoveAfterSignal`. */
  readonly write: string
}

const send = (schema: string, channel: string, isDuplicate: string): string => `with locked as materialized (
      select n, owner, (owner is null and ${schema}.sluice_wakes(status, waits_for, $5::text, $6::text)) is true as wakes
      from ${schema}.sluice_run as run
      where workflow = $2 and id = $3 and status not in ${endedStatuses} and not ${isDuplicate}
        and (select true from ${schema}.sluice_message where run = run.n and not taken limit 1 offset ${maxSignals - 1}) is null
      for update skip locked
    ),
    sent as (
      insert into ${schema}.sluice_message (run, id, kind, name, payload, at)
      select n, ${storedId}, $5, $6, $7, $8 from locked where ${mayWrite(schema)} and (select ${schema}.sluice_renumber(false))
      on conflict do nothing returning n, run
    ),
    woken as (update ${schema}.sluice_run set wake_at = least(wake_at, $8) where n = (select run from sent, locked where wakes))
    select 'Sent' as tag, run::float8 as run, null::boolean as is_duplicate,
      case when sent.n < (select max(n) from ${schema}.sluice_message) then '${laggingSequenceMessage}' else sent.n::text end::float8 as n
    from sent, locked where ${notifyDue(channel, {
      sender: "$1::integer",
      workflow: "$2::text",
      message: "sent.n",
      owner: "case when not wakes then coalesce(owner, 0) end",
      isOnlyMessage: "true"
    })} is not null`

const take = (schema: string): string => `with due as materialized (
      select n, until from ${schema}.sluice_run, (select ${dueUntil} as until offset 0) as clock
      where n = (select run from ${schema}.sluice_message where n = $5::bigint)
        and (wake_at <= until and workflow = any ($2::text[]) and version = any ($3::integer[])) is true
        and (select true from ${schema}.sluice_process where n = $1 for key share)
      for no key update of sluice_run skip locked
    ),
    taken as (
      update ${schema}.sluice_run
      set status = case when status in ('waiting', 'queued') then 'running' else status end,
        since = case when status in ('waiting', 'queued') then (select until from due) else since end,
        began = case when is_first and status = 'queued' then (select until from due) else began end,
        wake_at = null, waits_for = '{}', owner = $1, place = null
      where n = (select n from due) and case when exists (select from due) then ${mayWrite(schema)} and (select ${schema}.sluice_confirm($1, $7)) end
      returning n as key
    )
    select key::float8 as key, ${schema}.sluice_is_being_sent(key) as is_being_sent, (
      select loaded from ${schema}.sluice_load(array[taken.key], true, true, '{}')
      where not ${isHeavy(schema, "taken.key", "true")} and octet_length(loaded::text) <= ${maxInlineRunBytes}
    ) as loaded from taken`

const write = (schema: string): string => `with moved as (
      update ${schema}.sluice_run set seq = seq + 1, version = $8, notes = null, recoveries = 0, mark = $4, place = null
      where n = $2 and (seq = $3 and owner = $1) is true and ${mayWrite(schema)} and (select ${schema}.sluice_confirm($1, $11))
      returning n, seq
    ),
    visit as (insert into ${schema}.sluice_step (run, seq, place, payload, at, version) select n, seq, $5, $6, $7, $8 from moved),
    entry as (
      insert into ${schema}.sluice_cell (run, name, seq, value) select n, ${quoteLiteral(runEntries.transitionSignals.name)}, $3, $9 from moved
      on conflict (run, name, seq) do update set value = excluded.value
    ),
    signal as (
      update ${schema}.sluice_message set taken = true, start = null
      where n = $10 and exists (select from moved) and (run = $2) is true
    )
    select from moved`

export const makeDirectStatements = (name: string): DirectStatements => {
  const [schema, channel] = [quoteIdentifier(name), quoteLiteral(name)]
  return {
    send: send(schema, channel, isIdUsed(schema, "run.n")),
    sendWithoutId: send(schema, channel, "false"),
    take: take(schema),
    write: write(schema)
  }
}
