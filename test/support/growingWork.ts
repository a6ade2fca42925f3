/**
 * Workflows that repeat one kind of operation many times, with objects as payloads. Tests count the cost of each
 * repetition, and a benchmark times it.
 */
import { Array, Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"

const Row = Schema.Struct({ id: Schema.String, n: Schema.Int })
const row = (n: number) => ({ id: `r-${n}`, n })

class Child extends Workflow.durable("Child", { timeout: Infinity })
  .state("Work", Row, ["Done"])
  .exit("Done", Row)
  .start("Work") {}

const child = Child.implement({ Work: ({ payload, to }) => to.Done(payload) })

/** The `n` of the input is the number of repetitions. */
class Job extends Workflow.durable("Job", { timeout: Infinity })
  .failure(Schema.Unknown)
  .store({ count: Schema.Int, rows: Schema.Array(Row) }, { count: 0, rows: [] })
  .signal("Row", Row, { early: "keep" })
  .signal("Ask", Row, { reply: Row, early: "keep" })
  .state("Work", Row, ["Step"])
  .state("Step", Row, ["Step", "Done"])
  .exit("Done")
  .start("Work") {}

const rows = ({ payload }: { readonly payload: typeof Row.Type }) => Array.makeBy(payload.n, row)

type Send = (id: string, n: number) => Effect.Effect<unknown, unknown, Job>

const work = (job: Workflow.Workflow<typeof Job, unknown, Child>, send?: Send) => ({
  layer: Layer.provide(Durable.layer(job), Durable.layer(child)),
  run: (size: number) =>
    Effect.gen(function* () {
      const id = yield* Durable.start(Job, row(size))
      if (send) for (let n = 0; n < size; n++) yield* send(id, n)
      yield* Durable.wait(Job, id)
    })
})

const step = (change?: "update" | "append") =>
  Job.task("Step", function* ({ payload, store, to }) {
    if (change === "update") yield* store.update("count", (count) => count + 1)
    if (change === "append") yield* store.append("rows", payload)
    return payload.n > 1 ? to.Step(row(payload.n - 1)) : to.Done()
  })

const items = (concurrency: number, change?: "update" | "set") =>
  work(
    Job.implement({
      Step: step(),
      Work: Job.forEach(
        "Work",
        rows,
        function* ({ item, store }) {
          if (change === "update") yield* store.update("count", (count) => count + 1)
          if (change === "set") yield* store.set("count", item.n)
          return yield* Effect.as(Effect.yieldNow, item)
        },
        { concurrency }
      )
        .journal(Row)
        .join(Join.all, ({ to }) => to.Step(row(0)))
    })
  )

const steps = (change?: "update" | "append") =>
  work(Job.implement({ Work: ({ payload, to }) => to.Step(payload), Step: step(change) }))

const signals = (change?: "update" | "append") =>
  work(
    Job.implement({
      Step: step(),
      Work: Job.wait("Work", {
        *Ask({ payload, signal, stay, store, to }) {
          if (change === "update") yield* store.update("count", (count) => count + 1)
          if (change === "append") yield* store.append("rows", signal)
          return signal.n + 1 < payload.n ? stay(signal) : to.Step(row(0)).reply(signal)
        }
      })
    }),
    (id, n) => Job.signal(id, "Ask", row(n))
  )

const receipts = Job.implement({
  Step: step(),
  Work: Job.forEach(
    "Work",
    rows,
    Workflow.signal("Row", ({ item, signal }) => item.n === signal.n)
  ).join(Join.all, ({ to }) => to.Step(row(0)))
})

const children = Job.implement({
  Step: step(),
  Work: Job.forEach(
    "Work",
    rows,
    Workflow.call(Child, ({ item }) => item),
    { concurrency: 20 }
  ).join(Join.all, ({ to }) => to.Step(row(0)))
})

export const growingWork = {
  items: items(4),
  "items with a counter": items(4, "update"),
  "items at once with a counter": items(1e6, "update"),
  "items at once that set a value": items(1e6, "set"),
  signals: signals(),
  "signals with a counter": signals("update"),
  "signals as branches": work(receipts, (id, n) => Job.signal(id, "Row", row(n))),
  steps: steps(),
  "steps with a counter": steps("update"),
  "appends by steps": steps("append"),
  "appends by signals": signals("append"),
  children: work(children)
}
