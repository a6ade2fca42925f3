// Rejects a `Workflow.call` or `Workflow.signal` inside a function, and points to the form that works.
import { Schema } from "effect"
import { Workflow } from "sluice"

const Route = Schema.Struct({ mode: Schema.Literals(["air", "sea"]), leg: Schema.Tuple([Schema.Int, Schema.String]) })
const unstarted = Workflow.durable("Ship", { timeout: "1 day" }).signal("Legal").state("Go", Route, ["Done"])
class Ship extends unstarted.exit("Done").start("Go") {}

// expect: "must be the whole branch", "A conditional branch"
Ship.split("Go", { a: ({ payload }) => (payload.mode === "air" ? Workflow.call(Ship, () => payload) : null) })
// expect: "must be a whole branch", "A conditional branch"
Ship.split("Go", { a: (context) => (context.payload.mode === "air" ? Workflow.signal("Legal")(context) : null) })
