/** The smallest workflow in memory, whose bundle `size.ts` measures. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"

class Smallest extends Workflow.define("Smallest").state("Work", Schema.Void, ["Done"]).exit("Done").start("Work") {}

console.log(await Effect.runPromise(Smallest.implement({ Work: ({ to }) => to.Done() }).run()))
