// Rejects near misses of the programs in `right/children.ts`, and faulty conditions.
import { Schema } from "effect"
import { type CompensationFailed, Join, type RunTimeout, Workflow } from "sluice"
import type { Handler } from "sluice/types"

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

const call = Ship.task(
  "Go",
  Workflow.call(Ship, ({ payload }) => payload, { Done: ({ to }) => to.Done() })
)
call satisfies Handler<typeof Ship, "Go", "Done", CompensationFailed | RunTimeout, Ship> // expect: "RunCancelled"

task.retry({ while: async () => false }) // expect: "Promise<"
task.retry({ until: () => Promise.resolve(true) }) // expect: "Promise<"
task.undo(() => {}, { retry: { while: async () => false } }) // expect: "Promise<"
split.policy({ price: (branch) => branch.retry({ while: async () => false }) }) // expect: "Promise<"
Ship.split("Go", { legal: Workflow.signal("Legal", async () => true) }) // expect: "Promise<"
