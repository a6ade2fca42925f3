// Rejects near misses of the programs in `right/children.ts`, and faulty `until` conditions.
import { Schema } from "effect"
import { Join, Workflow } from "sluice"

const Route = Schema.Struct({ mode: Schema.Literals(["air", "sea"]), leg: Schema.Tuple([Schema.Int, Schema.String]) })
const unstarted = Workflow.durable("Ship", { timeout: "1 day" }).signal("Legal").state("Go", Route, ["Done"])
class Ship extends unstarted.exit("Done").start("Go") {}

Workflow.call(Ship, () => ({ mode: "road", leg: [1, "a"] })) // expect: '"road"'
const task = Ship.task("Go", ({ to }) => to.Done()).timeout(1)
task.catchTag("RunCancelled", ({ to }) => to.Done()) // expect: '"StateTimeout"'

Join.allSettled({ until: async () => true }) // expect: "Promise<boolean>"
const split = Ship.split("Go", { price: () => 1 })
// expect: "'yes' does not exist on type 'number'"
split.join(Join.allSettled({ until: ({ successes }) => successes[0]?.value.yes }), ({ to }) => to.Done())

Join.allSettled({ failures: 1, until: "1 hour" }) // expect: "=> boolean"
