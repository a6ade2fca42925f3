import { Effect, Schema } from "effect"
import { Join, Workflow } from "sluice"
import type { AnyState, Task, UndoContext } from "sluice/types"

declare const refund: (workKey: string, key: string) => Effect.Effect<void, Error>

export class Rent extends Workflow.durable("Rent", { timeout: "7 days" })
  .store({ months: Schema.Int }, { months: 0 })
  .state("Collect", Schema.Int, ["Collected", "Owed"])
  .exit("Collected")
  .exit("Owed")
  .start("Collect") {}

export const undo = ({ run }: UndoContext<typeof Rent>) => refund(run.workKey, run.idempotencyKey)

export const Collect = Rent.task("Collect", async ({ to }) => to.Collected())
  .undo(undo)
  .catch(({ to }) => to.Owed())

export const rent = Rent.implement({ Collect })

export const runOf = ({ run }: Workflow.Context<typeof Rent, "Collect">) => run

export const halves = Rent.split("Collect", { first: () => 1, second: () => 2 }).undo({ first: undo })

export const joined = halves.join(Join.all, ({ to }) => to.Collected())

// Helpers that are generic in their definition serve both kinds.
export const retried = <D extends Workflow.AnyDefinition, N extends AnyState<D>, T extends string, E, R, Own>(
  task: Task<D, N, T, E, R, Own>
) => task.timeout("1 second").retry({ times: 2 })

export const runTwice = <D extends Workflow.AnyDefinition, E, R>(
  workflow: Workflow.Workflow<D, E, R>,
  input: Workflow.Input<D>
) => Effect.andThen(workflow.run(input), workflow.run(input))

export const patient = retried(Collect)

class Reminders extends Workflow.durable("Reminders", { timeout: "1 day" })
  .state("Send", Schema.Array(Schema.String.pipe(Schema.brand("CustomerId"))), ["Sent"])
  .exit("Sent")
  .start("Send") {}

// Branded strings are their own names, although their type also extends `object`.
Reminders.forEach(
  "Send",
  ({ payload }) => payload,
  ({ item }) => item
).join(Join.all, ({ to }) => to.Sent())
