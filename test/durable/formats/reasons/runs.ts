/** Runs that were killed after each kind of decision that is stored as the reason for an undo. */
import { Effect, Layer, Schema } from "effect"
import { Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { hang, refuse, request, service } from "../names/service.ts"

export const states = ["Caught", "Raced", "Cancelled", "Late"] as const

export class Sale extends Workflow.durable("Sale", { timeout: "100 days" })
  .signal("Cancel", Schema.Void, { reply: Schema.String })
  .state("Choose", Schema.Literals(states), states)
  .state("Caught", Schema.Void, ["Done"])
  .state("Raced", Schema.Void, ["Done"])
  .state("Cancelled", Schema.Void, ["Done"])
  .state("Late", Schema.Void, ["Done"])
  .exit("Done", Schema.String)
  .start("Choose") {}

type Context = Parameters<typeof request>[0]

const charge = (context: Context, name: string, answer: Effect.Effect<void, string>) =>
  Effect.as(Effect.andThen(request(context, `charge ${name}`), answer), name)

const refund = (context: Context) => Effect.andThen(request(context, "refund"), hang)

const sale = Sale.implement({
  Choose: ({ payload, to }) => to[payload](),
  Caught: Sale.task("Caught", ({ run, to }) => Effect.as(charge({ run }, "a", refuse), to.Done("paid")))
    .undo(refund, { grace: 0 })
    .catch(({ error, to }) => to.Done(String(error))),
  Raced: Sale.forEach(
    "Raced",
    () => ["a", "b"],
    ({ item, run }) => charge({ run }, item, item === "a" ? refuse : Effect.void)
  )
    .undo(refund, { grace: 0 })
    .journal(Schema.String)
    .join(Join.allSettled, ({ results, to }) => to.Done(results.successes.map(({ value }) => value).join())),
  Cancelled: Sale.task("Cancelled", ({ run, to }) => Effect.as(charge({ run }, "a", hang), to.Done("paid")))
    .undo(refund, { grace: 0 })
    .on({ Cancel: ({ to }) => to.Done("cancelled").reply("ok") }),
  Late: Sale.split("Late", {
    a: ({ run }) => Effect.runPromise(charge({ run }, "a", Effect.sleep(600))),
    b: ({ run }) => charge({ run }, "b", hang)
  })
    .policy({ a: (work) => work.timeout(200) })
    .undo({ a: refund }, { grace: 1000 })
    .journal({ a: Schema.String, b: Schema.String })
    .join(Join.any, ({ results, to }) => to.Done(results.value))
})

export const sales = Durable.layer(sale)

export const leave = Effect.gen(function* () {
  service.isLeaving = true
  const context = yield* Layer.build(sales)
  for (const id of states) yield* Effect.provide(Durable.start(Sale, id, { id }), context)
  yield* service.hanging.take(states.length)
  yield* Effect.forkScoped(Effect.provide(Durable.signal(Sale, "Cancelled", { signal: "Cancel" }), context))
  yield* service.hanging.take(1)
})
