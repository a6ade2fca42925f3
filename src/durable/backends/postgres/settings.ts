/**
 * Settings of a server, a database or a role on which the journal depends. It changes them by statements, as a pooler may refuse them at the
 * start of a connection.
 */
import { constant } from "./quoting.ts"

/** The journal waits longer than most programs for locks and notifications. */
const limits = {
  statement_timeout: "0",
  lock_timeout: "0",
  transaction_timeout: "0",
  idle_in_transaction_session_timeout: "0",
  idle_session_timeout: "0"
}

/** Settings without which statements have wrong results. */
const meanings = {
  // A function locks a run, and then has to read what others have written before.
  default_transaction_isolation: "read committed",
  // Times and keys in JSON need all their digits.
  extra_float_digits: "1",
  standard_conforming_strings: "on",
  "plpgsql.extra_errors": "none"
}

const differing = (settings: Readonly<Record<string, string>>): string => `from (
    values ${Object.entries(settings).map(([name, value]) => `(${constant(name)}, ${constant(value)})`)}
  ) as needed (name, value) where current_setting(name, true) <> value`

/** Returns the statement that makes all settings, for a session or for its present transaction. */
export const setAll = (scope: "session" | "transaction"): string =>
  `select set_config(name, value, ${scope === "transaction"}) ${differing({ ...limits, ...meanings })}`

/** Whether a statement would have a wrong result with the present settings. */
export const areUnfit = `exists (select ${differing(meanings)})`

/** Condition that is always true. It makes the commit of its transaction wait for the disk. */
export const onDisk = `case current_setting('synchronous_commit')
        when 'off' then set_config('synchronous_commit', 'on', true) = 'on' else true
      end`

/**
 * Settings of the server functions. Planning a statement takes longer than executing it, so each session keeps one plan. The plan has
 * to use indexes from each run to the next, as the session may have made it when the tables were empty. With a million runs, the server
 * expects many results, and would compile the plan each time.
 */
export const functionSettings = `set search_path from current set plan_cache_mode to force_generic_plan set jit to off
    set enable_seqscan to off set enable_hashjoin to off set enable_mergejoin to off`
