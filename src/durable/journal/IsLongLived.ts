import { Context } from "effect"

/**
 * Whether the process that calls `Journal.own` keeps running, and so will be notified of runs that become available
 * later. If so, `own` can return without first releasing the runs of dead processes.
 */
export const IsLongLived: Context.Reference<boolean> = Context.Reference<boolean>("sluice/IsLongLived", {
  defaultValue: () => false
})
