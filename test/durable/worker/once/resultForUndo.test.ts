/** Only the database knows of a `Durable.once` whose process dies after the commit. Its `.undo` must still get the result. */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { abruptly, boot, playWith } from "../../../support/business.ts"
import { keepUp } from "../../../support/processes.ts"
import { book, Ledger } from "./ledger.ts"

class Transfer extends Workflow.durable("Transfer", { timeout: "1 day" })
  .state("Debit", Schema.Void, ["Send"])
  .state("Send", Schema.String, ["Sent"])
  .exit("Sent")
  .start("Debit") {}

const transfer = Transfer.implement({
  Debit: Transfer.task(
    "Debit",
    Durable.once(({ to }: Workflow.Context<typeof Transfer, "Debit">) => Effect.as(book("debit"), to.Send("entry 7")))
  ).undo(({ result }) => book(`credit ${result?.payload}`)),
  Send: ({ to }) => to.Sent.after("1 hour")
})

it.live.each(["before", "after"] as const)(
  "a committed step is undone once, with its result, if the run is cancelled %s the next process takes it",
  (when) =>
    playWith(Durable.client(Transfer))(function* ({ memory }) {
      const ledger = new Ledger()
      const workers = Layer.provide(Durable.layer(transfer, abruptly), ledger.layer)
      const hasDebited = () => ledger.booked.length > 0
      const onlyOnce = Layer.unwrap(Effect.suspend(() => (hasDebited() ? Effect.never : Effect.succeed(workers))))
      const process = keepUp(
        memory,
        onlyOnce,
        undefined,
        ({ call, isWritten }) => call === "commit" && !isWritten && hasDebited()
      )
      yield* Durable.start(Transfer, undefined, { id: "t" })
      yield* Effect.scoped(Effect.andThen(process, Effect.sleep("5 seconds")))
      expect((yield* Durable.get(Transfer, "t")).state).toBe("Debit")
      const [cancel, restart] = [Durable.cancel(Transfer, "t"), Effect.andThen(boot(workers), Effect.sleep(1000))]
      yield* when === "before" ? Effect.all([cancel, restart]) : Effect.all([restart, cancel])
      yield* Effect.sleep("1 minute")
      expect([(yield* Durable.get(Transfer, "t")).status, ledger.booked]).toEqual([
        "cancelled",
        ["debit", "credit entry 7"]
      ])
    })
)
