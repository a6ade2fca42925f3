/** Runs that a timeout or a cancellation has reached. */
import { type Duration, Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { workUntilIdle } from "../continued.ts"
import { immediately, later, refuse, request } from "../names/service.ts"
import type { Situation } from "../situations/situation.ts"
import { outlastTimeout, taskNamed } from "./task.ts"

/** Returns a run that charges, and settles 30 days later. */
const debitNamed = (name: string, timeout: Duration.Input) => {
  class Debit extends Workflow.durable(name, { timeout })
    .failure(Schema.Unknown)
    .state("Charge", Schema.Void, ["Settle"])
    .state("Settle", Schema.Void, ["Done"])
    .exit("Done")
    .start("Charge") {}

  const debit = Debit.implement({
    Charge: Debit.task("Charge", (c) => Effect.as(request(c, "charge"), c.to.Settle.after("30 days"))).undo(
      (c) => request(c, "refund"),
      immediately
    ),
    Settle: (c) => Effect.as(request(c, "settle"), c.to.Done())
  })
  return { Debit, client: Effect.provide(Durable.client(Debit)), live: Durable.layer(debit) }
}

/** The timeout is shorter than the delay. It rolls the run back only because it was an option of the start. */
export const ownTimeout = (name: string): Situation => {
  const { Debit, client, live } = debitNamed(name, "100 days")
  const start = client(Durable.start(Debit, undefined, { id: name, timeout: "10 days" }))
  return {
    name,
    mark: "run/timeout/own",
    leave: Effect.andThen(start, workUntilIdle(live)),
    resume: workUntilIdle(live)
  }
}

/** A timeout that was too short has blocked the run. An operator has retried it, and the next deploy raises the timeout. */
export const renewedTimeout = (name: string): Situation => {
  const { Debit, client, live } = debitNamed(name, "2 seconds")
  return {
    name,
    mark: "run/timeout/renewal",
    leave: client(
      Effect.all([Durable.start(Debit, undefined, { id: name }), outlastTimeout(live), Durable.retry(Debit, name)])
    ),
    resume: workUntilIdle(debitNamed(name, "100 days").live)
  }
}

/** A cancellation waits for a final payout, which waits for its retry. It must stop the run before the survey. */
export const deferredCancellation = (name: string): Situation => {
  class Payout extends Workflow.durable(name, { timeout: Infinity })
    .failure(Schema.Unknown)
    .state("Pay", Schema.Void, ["Survey"], { final: true })
    .state("Survey", Schema.Void, ["Done"])
    .exit("Done")
    .start("Pay") {}

  const payout = Payout.implement({
    Pay: Payout.task("Pay", (c) => request(c, "pay").pipe(Effect.andThen(refuse), Effect.as(c.to.Survey()))).retry(
      later
    ),
    Survey: (c) => Effect.as(request(c, "survey"), c.to.Done())
  })
  const work = workUntilIdle(Durable.layer(payout))
  const leave = Effect.all([Durable.start(Payout, undefined, { id: name }), work, Durable.cancel(Payout, name), work])
  return { name, mark: "deferred cancellation", leave: Effect.provide(leave, Durable.client(Payout)), resume: work }
}

/** A child's timeout has blocked it, and the parent has yet to read the report. Its catch lets the child roll back. */
export const timedOutChild = (name: string): Situation => {
  class Child extends Workflow.durable(`${name}Child`, { timeout: "2 seconds" })
    .failure(Schema.Unknown)
    .signal("Confirm")
    .state("Charge", Schema.Void, ["Confirm"])
    .state("Confirm", Schema.Void, ["Done"])
    .exit("Done")
    .start("Charge") {}

  const children = Durable.layer(
    Child.implement({
      Charge: Child.task("Charge", (c) => Effect.as(request(c, "charge"), c.to.Confirm())).undo(
        (c) => request(c, "refund"),
        immediately
      ),
      Confirm: Child.wait("Confirm", { Confirm: ({ to }) => to.Done() })
    })
  )
  const { Task, start } = taskNamed(name)
  const Work = Task.task(
    "Work",
    Workflow.call(Child, () => undefined, { Done: ({ to }) => to.Done() })
  ).catchTag("RunTimeout", (c) => Effect.as(request(c, "apologize"), c.to.Done()))
  const work = workUntilIdle(Layer.provide(Durable.layer(Task.implement({ Work })), children))
  return { name, mark: "failsCall", leave: Effect.all([start, work, outlastTimeout(children)]), resume: work }
}

/** An operator has cancelled a child, which has blocked its parent, and has then retried the parent with `repeat`. */
export const replacedChild = (name: string): Situation => {
  const { Task: Child, client: childClient } = taskNamed(`${name}Child`)
  const Pay = Child.task("Work", (c) => request(c, "pay").pipe(Effect.andThen(refuse), Effect.as(c.to.Done())))
  const { Task, client, start } = taskNamed(name)
  const Work = Task.task(
    "Work",
    Workflow.call(Child, () => undefined, { Done: ({ to }) => to.Done() })
  )
  const children = Durable.layer(Child.implement({ Work: Pay }))
  const work = workUntilIdle(Layer.provide(Durable.layer(Task.implement({ Work })), children))
  const cancel = childClient(Effect.flatMap(Durable.list(Child), ([child]) => Durable.cancel(Child, child!.id)))
  return {
    name,
    mark: "/replaced ",
    leave: Effect.all([start, work, cancel, work, client(Durable.retry(Task, name, { repeat: true }))]),
    resume: work
  }
}
