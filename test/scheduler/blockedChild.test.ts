import { expect, it } from "@effect/vitest"
import { Effect, Layer, Logger, Schema } from "effect"
import { CompensationFailed, Join, Workflow } from "sluice"
import * as Durable from "sluice/durable"
import * as MemoryJournal from "sluice/durable/memory"
import * as Scheduler from "sluice/scheduler"
import { passing } from "../support/processes.ts"

const Failure = Schema.Union([Schema.String, CompensationFailed])

class Invoice extends Workflow.durable("Invoice", { timeout: Infinity })
  .failure(Failure)
  .state("Charge", Schema.String, ["Paid"])
  .exit("Paid")
  .start("Charge") {}

class Night extends Workflow.durable("Night", { timeout: Infinity })
  .failure(Failure)
  .state("Bill", Schema.Void, ["Billed"])
  .exit("Billed")
  .start("Bill") {}

class Jobs extends Scheduler.define("Jobs", { nightly: Scheduler.job(Night, { cron: "0 2 * * *" }) }) {}

it.live("a job starts no new run while its current run has a blocked child", () => {
  const payments = new Map<string, string>()
  const unpaid = new Set(["a", "b"])
  let losesAnswer = true
  const invoice = Invoice.implement({
    *Charge({ payload, run, to }) {
      payments.set(run.idempotencyKey, payload)
      if (payload === "b" && losesAnswer) {
        losesAnswer = false
        yield* Effect.fail("timeout")
      }
      unpaid.delete(payload)
      return to.Paid()
    }
  })
  const Bill = Night.forEach(
    "Bill",
    () => [...unpaid],
    Workflow.call(Invoice, ({ item }) => item)
  ).join(Join.all, ({ to }) => to.Billed())
  const services = Jobs.layer({ shutdownTimeout: 0 }).pipe(
    Layer.provide(Durable.layer(Night.implement({ Bill }))),
    Layer.provideMerge(Durable.layer(invoice)),
    Layer.provide([MemoryJournal.layer, Logger.layer([])])
  )
  return Effect.gen(function* () {
    yield* Effect.sleep("3 days")
    for (const { id } of yield* Durable.list(Invoice, { status: "blocked" })) yield* Durable.retry(Invoice, id)
    yield* Effect.sleep("1 day")
    expect([[...payments.values()], [...unpaid]]).toEqual([["a", "b"], []])
  }).pipe(Effect.provide(services), passing)
})
