/** Tells code that also works without a journal, such as a guard, that a durable run has called it. */
import { Context } from "effect"

/** The name of the workflow whose durable run the current fiber belongs to, if any. */
export const WithinRun: Context.Reference<string | undefined> = Context.Reference<string | undefined>(
  "sluice/WithinRun",
  { defaultValue: () => undefined }
)
