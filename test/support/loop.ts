/** A state that can transition to itself, for testing long runs, re-entered states and endless loops. */
import { Schema } from "effect"
import { Workflow } from "sluice"

export class Loop extends Workflow.define("Loop")
  .state("Again", Schema.Number, ["Again", "Done"])
  .exit("Done", Schema.Number)
  .start("Again") {}
