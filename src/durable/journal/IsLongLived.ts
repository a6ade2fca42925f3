import { Context } from "effect"

/**
 * Whether the process that calls `Journal.own` stays up. If so, `own` can return before it has released the runs of
 * dead processes, because the process will be notified when those runs become available.
 */
export const IsLongLived: Context.Reference<boolean> = Context.Reference<boolean>("sluice/IsLongLived", {
  defaultValue: () => false
})
