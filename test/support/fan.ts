/** The smallest definition for testing a `split` or `forEach`: one state and one exit. */
import { Schema } from "effect"
import { Workflow } from "sluice"
import type { Handler } from "sluice/types"

export class Fan extends Workflow.define("Fan")
  .state("Work", Schema.Void, ["Done"])
  .exit("Done", Workflow.type<unknown>())
  .start("Work") {}

/** Builds the workflow from a handler for its only state. */
export const implement = <E, R>(handler: Handler<typeof Fan, "Work", "Done", E, R>) => Fan.implement({ Work: handler })
