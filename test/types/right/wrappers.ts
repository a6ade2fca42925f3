// Correct programs that depend on how a checked parameter is declared, although no check fails in them.
import { Effect, Layer, pipe, Schema } from "effect"
import { Join, type RunTimeout, Workflow } from "sluice"
import type { CatchCases, CheckedCatchCases, Task } from "sluice/types"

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

// An argument can be chosen by a flag.
void Count.signal("id", flag ? "Up" : "Down")
Count.split("Work", { a: () => 1 }).join(flag ? Join.all : Join.any, ({ to }) => to.Done())
Count.implement(flag ? { Work: ({ to }) => to.Done() } : { Work: ({ to }) => Effect.succeed(to.Done()) })

// A complete set of catches needs only the listed errors.
const task: Task<typeof Count, "Work", "Done", RunTimeout, never> = Count.task("Work", ({ to }) => to.Done())
task.catchTags({ RunTimeout: ({ to }) => to.Done() } satisfies Required<CatchCases<typeof Count, "Work", RunTimeout>>)

// A declaration file can describe detached methods.
export const { catchTag, on, undo } = task
export const send = count.signal

// A helper that is generic over the errors can pass on its catches.
const catching = <E, Cases extends CatchCases<typeof Count, "Work", E>>(
  work: Task<typeof Count, "Work", "Done", E, never>,
  cases: Cases & CheckedCatchCases<typeof Count, "Work", E, Cases>
) => work.catchTags<Cases>(cases)
catching(task, { RunTimeout: ({ to }) => to.Done() })
