/** The smallest possible in-memory workflow. `size.ts` measures its bundle. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"

class Smallest extends Workflow.define("Smallest").state("Work", Schema.Void, ["Done"]).exit("Done").start("Work") {}

console.log(await Effect.runPromise(Smallest.implement({ Work: ({ to }) => to.Done() }).run()))
