import { Context } from "effect"

/**
 * Whether the process that calls `Journal.own` keeps running afterwards. If so, `own` need not wait until the runs of
 * dead processes are released, because the caller is notified of those runs later.
 */
export const IsLongLived: Context.Reference<boolean> = Context.Reference<boolean>("sluice/IsLongLived", {
  defaultValue: () => false
})
