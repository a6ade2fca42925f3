import { Context } from "effect"

/**
 * Whether the caller of `Journal.own` keeps running, and so will be notified of runs that become free later. If it
 * does, the journal need not delay `own` until it has freed the runs of dead processes.
 */
export const IsLongLived: Context.Reference<boolean> = Context.Reference<boolean>("sluice/IsLongLived", {
  defaultValue: () => false
})
