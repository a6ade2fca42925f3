/**
 * The PostgreSQL settings that the journal depends on, and which a server, database or role may have overridden. They
 * are applied with SQL statements, because a pooler may reject them as connection parameters.
 */
import { quoteLiteral } from "./quoting.ts"

/** Timeouts are disabled because the journal waits for locks and notifications longer than most applications do. */
const timeoutSettings = {
  statement_timeout: "0",
  lock_timeout: "0",
  transaction_timeout: "0",
  idle_in_transaction_session_timeout: "0",
  idle_session_timeout: "0"
}

/** Without these settings, the journal's statements would give wrong results. */
const correctnessSettings = {
  // After locking a run, a function must see what other transactions have committed in the meantime.
  default_transaction_isolation: "read committed",
  // Timestamps and row ids are read as floats, and must not be rounded when they are converted to JSON.
  extra_float_digits: "1",
  standard_conforming_strings: "on",
  "plpgsql.extra_errors": "none"
}

/**
 * Leaves the planner only index scans and nested loops: see `pinnedPlans.ts`. Other statements must not have these
 * settings, because they would read a whole index to avoid sorting a few rows. JIT is off, because a sort that cannot be
 * avoided makes the plan look expensive enough to compile.
 */
const pinnedPlanSettings = {
  enable_seqscan: "off",
  enable_bitmapscan: "off",
  enable_sort: "off",
  enable_incremental_sort: "off",
  enable_hashjoin: "off",
  enable_mergejoin: "off",
  enable_indexscan: "on",
  enable_nestloop: "on",
  max_parallel_workers_per_gather: "0",
  jit: "off"
}

const fromDifferingSettings = (settings: Readonly<Record<string, string>>): string => `from (
    values ${Object.entries(settings).map(([name, value]) => `(${quoteLiteral(name)}, ${quoteLiteral(value)})`)}
  ) as needed (name, value) where current_setting(name, true) <> value`

/** Builds the statement that applies all the journal's settings, to the session or only to the current transaction. */
export const applySettingsSql = (scope: "session" | "transaction", pinsPlan = false): string =>
  `select set_config(name, value, ${scope === "transaction"}) ${fromDifferingSettings({ ...timeoutSettings, ...correctnessSettings, ...(pinsPlan && pinnedPlanSettings) })}`

/** A SQL condition that is true if the current settings would make the journal's statements give wrong results. */
export const hasUnsafeSettings = `exists (select ${fromDifferingSettings(correctnessSettings)})`

/**
 * A SQL condition that is always true. As a side effect, it turns on `synchronous_commit` for the transaction, so that
 * its commit waits for the disk.
 */
export const forceSynchronousCommit = `case current_setting('synchronous_commit')
        when 'off' then set_config('synchronous_commit', 'on', true) = 'on' else true
      end`

/**
 * Planner settings for the journal's PL/pgSQL functions:
 *
 * - Plans are cached, because planning takes longer than executing.
 * - Index scans are forced, because a plan may be cached while the tables are still empty.
 * - JIT is off, because with a million runs, PostgreSQL overestimates the result size and compiles the plan on every
 *   call.
 */
export const functionSettings = `set search_path from current set plan_cache_mode to force_generic_plan set jit to off
    set enable_seqscan to off set enable_hashjoin to off set enable_mergejoin to off`
