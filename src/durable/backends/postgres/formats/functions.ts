/**
 * Definitions that the server functions of all formats share.
 */

/**
 * Settings of the functions that write. Planning a statement takes longer than executing it, so each session keeps one plan. The plan has
 * to use indexes from each run to the next, as the session may have made it when the tables were empty. With a million runs, the server
 * expects many results, and would compile the plan each time.
 */
export const settings: string = `set search_path from current set plan_cache_mode to force_generic_plan set jit to off
    set enable_seqscan to off set enable_hashjoin to off set enable_mergejoin to off`

/**
 * Returns a function of an earlier format with changed texts. Each old text has to occur exactly once. This way, no change of either
 * function remains unnoticed.
 */
export const changed = (
  version: ReadonlyArray<string>,
  name: string,
  ...changes: ReadonlyArray<readonly [before: string, after: string]>
): string => {
  const begins = new RegExp(`^create (or replace )?function ${name}\\(`)
  const given = version.find((statement) => begins.test(statement))!
  return changes.reduce(
    (text, [before, after]) => {
      if (text.split(before).length !== 2) throw new Error(`'${name}' has no single place with: ${before}`)
      return text.replace(before, () => after)
    },
    given.replace(begins, `create or replace function ${name}(`)
  )
}
