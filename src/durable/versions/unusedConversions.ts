/**
 * Finds the functions of a migration that are never called, because a signal is converted only if both versions have it.
 * These are only warnings, because several migrations can share their functions.
 */
import type { AnyMigration } from "./Migration.ts"

export const findUnusedConversions = ({ cases, from, to }: AnyMigration): ReadonlyArray<string> =>
  Object.entries(cases.signals ?? {}).flatMap(([name, convert]) => {
    const lacking = [from, to].filter(({ signals }) => !signals.some((signal) => signal.name === name))
    if (convert === undefined || lacking.length === 0) return []
    const cause = lacking.length === 1 ? `version ${lacking[0]!.version} has no` : "neither version has the"
    return `the migration of '${to.name}' from version ${from.version} to ${to.version} never calls \`signals.${name}\`, because ${cause} signal '${name}': use the same name in both versions, or remove the function`
  })
