import { Context, Duration } from "effect"

/** Returns the time that steps have to end, for a worker that stops now and has no `shutdownTimeout` of its own. */
export const ShutdownTime: Context.Reference<() => Duration.Duration> = Context.Reference<() => Duration.Duration>(
  "sluice/ShutdownTime",
  { defaultValue: () => () => Duration.seconds(30) }
)
