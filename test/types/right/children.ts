// Calls with literal input, and catches of a cancelled child.
import { Schema } from "effect"
import { type CompensationFailed, Join, type RunCancelled, type RunTimeout, Workflow } from "sluice"
import type { Handler, Tagged, TagOf, Task } from "sluice/types"
import * as z from "zod"

type Same<A, B> = [A, B] extends [B, A] ? true : false

const Route = Schema.Struct({ mode: Schema.Literals(["air", "sea"]), leg: Schema.Tuple([Schema.Int, Schema.String]) })
const unstarted = Workflow.durable("Ship", { timeout: "1 day" }).signal("Legal").state("Go", Route, ["Done"])
class Ship extends unstarted.exit("Done").start("Go") {}

const call = Ship.task(
  "Go",
  Workflow.call(Ship, ({ attempt }) => ({ mode: "air", leg: [attempt, "a"] }), { Done: ({ to }) => to.Done() })
)
const split = Ship.split("Go", { sea: Workflow.call(Ship, () => ({ mode: "sea", leg: [1, "a"] })) })

class Paint extends Workflow.define("Paint")
  .state("Mix", z.array(z.enum(["red", "blue"])), ["Done"])
  .exit("Done")
  .start("Mix") {}
Paint.forEach(
  "Mix",
  () => [1],
  Workflow.call(Paint, ({ item }) => (item > 0 ? ["red"] : []))
)
Workflow.call<typeof Paint, { readonly item: "blue" }>(Paint, ({ item }) => [item])

// A call of a durable child can fail with `RunCancelled`, as a state, a branch or an item.
type CallError = CompensationFailed | RunCancelled | RunTimeout
type ErrorOf<H> = H extends Handler<typeof Ship, "Go", "Done", infer E, Ship> ? E : never
const toShip = Workflow.call(Ship, () => ({ mode: "sea", leg: [1, "a"] }))
const joined = split.join(Join.all, ({ to }) => to.Done())
const each = Ship.forEach("Go", () => [1], toShip).join(Join.all, ({ to }) => to.Done())
void (true satisfies Same<ErrorOf<typeof call>, CallError>)
void (true satisfies Same<ErrorOf<typeof joined>, CallError>)
void (true satisfies Same<ErrorOf<typeof each>, CallError>)
const caught = call.catchTag(["RunTimeout", "RunCancelled"], ({ to }) => to.Done())
void (true satisfies Same<ErrorOf<typeof caught>, CompensationFailed>)
const messageOf = (error: Pick<RunCancelled, "_tag">) => error._tag
call.catchTag("RunCancelled", ({ error, to }) => (messageOf(error) === error._tag ? to.Done() : to.Done()))
call.catchTags({ RunCancelled: ({ error, to }) => (messageOf(error) === error._tag ? to.Done() : to.Done()) })
split.policy({ sea: (branch) => branch.catchTag("RunCancelled", ({ error }) => error.message) })
split.join(Join.all, ({ to }) => to.Done()).catchTag("RunCancelled", ({ to }) => to.Done())

// A helper that is generic over tags receives only the errors with that tag.
void (<E, Tag extends TagOf<E>>(
  task: Task<typeof Ship, "Go", "Done", E, never>,
  tag: Tag,
  log: (error: Tagged<E, Tag>) => void
) =>
  task.catchTag(tag, ({ error, to }) => {
    log(error)
    return to.Done()
  }))
