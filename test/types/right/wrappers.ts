// Correct programs that depend on how a checked parameter is declared, although no check fails in them.
import { Effect, Layer, pipe, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Testing from "sluice/testing"

const unstarted = Workflow.define("Count").signal("Up").signal("Down").state("Work", Schema.Int, ["Done"]).exit("Done")
class Count extends unstarted.start("Work") {}
const count = Count.implement({ Work: ({ to }) => to.Done() })
const flag = Count.graph.version > 1

// A wrapper with the same signature can use its parameter.
const logged: typeof Workflow.layer = (workflow) =>
  Layer.tap(Workflow.layer(workflow), () => Effect.log(workflow.graph.name))
logged(count)

// The functions work as values, and their parameters can be extracted.
pipe(count, Workflow.layer)
Effect.runSync(Effect.map(Effect.succeed(count), Workflow.layer))
const begin = (name: Parameters<typeof unstarted.start<"Work">>[0]) => unstarted.start(name)
begin("Work")

// Callbacks keep their types within nested generic calls.
Workflow.layer(
  Count.implement({ Work: Workflow.call(Count, ({ payload }) => payload, { Done: ({ to }) => to.Done() }) })
)
Testing.inMemory(
  Count.implement({ Work: Workflow.call(Count, ({ payload }) => payload, { Done: ({ to }) => to.Done() }) })
)

// An argument can be chosen by a flag.
void Count.signal("id", flag ? "Up" : "Down")
Count.split("Work", { a: () => 1 }).join(flag ? Join.all : Join.any, ({ to }) => to.Done())
Count.implement(flag ? { Work: ({ to }) => to.Done() } : { Work: ({ to }) => Effect.succeed(to.Done()) })
