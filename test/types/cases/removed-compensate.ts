/** Each use of `.compensate` or its options gets one sentence that names the safe form. */
import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import { Purchase } from "../right/purchase.ts"

const task = Purchase.task("Rest", ({ to }) => to.Done(""))
const split = Purchase.split("Rest", { a: () => 1 })
const each = Purchase.forEach(
  "Rest",
  () => [1],
  ({ item }) => item
)
const activity = Workflow.activity((id: string) => id, Schema.String)
const joined = split.join(Join.all, ({ to }) => to.Done(""))

task.compensate({ Done: ({ payload }) => Effect.log(payload) }).retry({ times: 1 }) // expect: ".compensate was removed: use .undo(({ result }) => ...)"
task.compensate({}, { unfinished: ({ workKey }) => Effect.log(workKey), timeout: "1 second" }) // expect: ".compensate was removed"
joined.compensate({ Done: ({ payload }) => Effect.log(payload) }) // expect: ".compensate was removed"
split.compensate({ a: ({ value }) => value }, { unfinished: true }).join(Join.all, ({ to }) => to.Done("")) // expect: ".compensate was removed"
each.compensate(({ value }) => value).join(Join.all, ({ to }) => to.Done("")) // expect: ".compensate was removed"
activity.compensate(({ value }) => value) // expect: ".compensate was removed"

task.undo(() => {}, { unfinished: () => {} }) // expect: "'unfinished' was removed: .undo also undoes unfinished work"
split.undo({ a: () => {} }, { unfinished: true }) // expect: "'unfinished' was removed"
each.undo(() => {}, { grace: 0, unfinished: true }) // expect: "'unfinished' was removed"
task.undo(() => {}, { uninterruptible: true }) // expect: "'uninterruptible' was removed: use { grace: Infinity }"
activity.undo(() => {}, { grace: 1, uninterruptible: true }) // expect: "'uninterruptible' was removed"
