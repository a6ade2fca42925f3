/** What these situations share. Their workflows are named after them, as in `situations/`. */
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { workUntilIdle } from "../continued.ts"
import { service } from "../names/service.ts"

/** Returns a workflow whose one state does all the work, with its client's operations. */
export const taskNamed = (name: string, final = false) => {
  class Task extends Workflow.durable(name, { timeout: Infinity })
    .failure(Schema.Unknown)
    .store({ total: Schema.Int, booking: Schema.String }, { total: 0, booking: "none" })
    .signal("Pay", Schema.Int)
    .state("Work", Schema.Void, ["Done"], { final })
    .exit("Done")
    .start("Work") {}

  const client = Effect.provide(Durable.client(Task))
  return { Task, client, start: client(Durable.start(Task, undefined, { id: name })) }
}

/** Works until a handler hangs. The worker stays until its process is killed. */
export const crashIn = <A, E, R>(live: Layer.Layer<A, E, R>) =>
  Effect.andThen(Layer.build(live), service.hanging.take(1))

/** Works until a handler hangs, and then shuts down. The worker needs a `shutdownTimeout` of 0. */
export const shutDownIn = <A, E, R>(live: Layer.Layer<A, E, R>) => Effect.scoped(crashIn(live))

/** Repeats `workUntilIdle` after a delay, so that a short timeout has passed. */
export const outlastTimeout = <A, E, R>(live: Layer.Layer<A, E, R>) =>
  Effect.andThen(workUntilIdle(live), Effect.delay(workUntilIdle(live), "3 seconds"))
