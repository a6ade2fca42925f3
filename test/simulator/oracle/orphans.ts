/** Recognises a child whose creation reached the journal only after another process had ended its parent. */

import { orderOf } from "../program/businessIds.ts"
import type { Business } from "../program/Program.ts"
import { endedStatuses } from "../world/Network.ts"
import type { Order } from "./Order.ts"
import { warnedLimit } from "./warnings.ts"

/** Nobody undoes such a child, as docs/reference/rare-cases.md says, so the order's payments cannot be judged. */
export const hasOrphan = ({ runs, world }: Business, order: Order): boolean =>
  runs.all.some(({ createdAt, id, parent, path }) => {
    if (parent === undefined || orderOf(path) !== order.id) return false
    const status = parent.statuses.findLast(({ at }) => at <= createdAt)?.status ?? ""
    const limit =
      endedStatuses.has(status) &&
      parent.statuses.every(({ at }) => at !== createdAt) &&
      warnedLimit(world, parent.id, "lateChild")
    if (limit) world.violateUnlessLimit(limit, "a child is created after its parent has ended", id)
    return Boolean(limit)
  })
