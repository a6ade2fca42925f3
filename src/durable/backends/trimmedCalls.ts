/**
 * Decides whether a parent has no more use for an ended child, for `keep.withParent: false`. All of this must hold:
 *
 * - The child's id is `<the parent's origin>/<visit>/<call>`. A longer id comes from a call inside an in-memory child,
 *   which a later visit may repeat under the same id.
 * - That visit has been trimmed. A visit stays while it is current, or while its call may be undone.
 * - No retry has taken the parent back since that visit. The parent may otherwise repeat the call, and the new child
 *   would need the old child's idempotency keys.
 *
 * The in-memory journal has the same rule in `memory/retention.ts`.
 */
import { runEntries } from "../journal/runEntries.ts"

/** In SQL, what follows the parent's origin in the child's id. The child is `old`, and the parent is `caller`. */
export const callPath = "substr(old.id, length(caller.origin) + 2)"

/** `visit` is the SQL for the number in `callPath`. It must be null if the path has another form. */
export const isCallTrimmed = (schema: string, visit: string): string => `(${visit} is not null
      and substr(old.id, 1, length(caller.origin) + 1) = caller.origin || '/'
      and not exists (select 1 from ${schema}.sluice_step where run = caller.n and seq = ${visit})
      and not exists (
        select 1 from ${schema}.sluice_cell where run = caller.n and name = '${runEntries.earlierVisits.name}' and seq >= ${visit}
      ))`
