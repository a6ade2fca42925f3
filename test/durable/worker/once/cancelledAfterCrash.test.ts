/**
 * A process dies just after `Durable.once` has committed, and the run is cancelled before another process takes it. Only
 * the database then knows of the debit, wherever in the state it was made.
 */
import { expect, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import type { SqlClient } from "effect/sql"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import type { Handler } from "sluice/types"
import { abruptly, boot, Down, play } from "../../../support/business.ts"
import { keepUp } from "../../../support/processes.ts"
import { book, Ledger } from "./ledger.ts"

class Transfer extends Workflow.durable("Transfer", { timeout: Infinity })
  .failure(Schema.Unknown)
  .signal("Go")
  .state("Debit", Schema.Void, ["Sent", "Kept"])
  .exit("Sent")
  .exit("Kept")
  .start("Debit") {}

type Context = Pick<Workflow.Context<typeof Transfer, "Debit">, "to">
type Debit = Handler<typeof Transfer, "Debit", "Sent" | "Kept", unknown, SqlClient.SqlClient>

const debit = Durable.once(({ to }: Context) => Effect.as(book("debit"), to.Sent()))
const fee = Durable.once(({ to }: Context) => Effect.as(book("debit"), to.Kept()))
const credit = ({ result }: { readonly result: { readonly _tag: string } | undefined }) =>
  result?._tag === "Sent" ? book("credit") : Effect.void
const immediately = { grace: 0 }
const declined = Transfer.task("Debit", ({ to }) => Effect.as(Effect.fail(new Down()), to.Sent()))
const endless = Transfer.task("Debit", ({ to }) => Effect.as(Effect.never, to.Kept()))

const refunded = ["debit", "credit"]

const cases: ReadonlyArray<readonly [string, Debit, ReadonlyArray<string>]> = [
  ["a task", Transfer.task("Debit", debit).undo(credit, immediately), refunded],
  ["a signal handler", endless.on({ Go: debit }).undo(credit, immediately), refunded],
  ["a wait's handler", Transfer.wait("Debit", { Go: debit }).undo(credit, immediately), refunded],
  ["a task whose result the undo ignores", Transfer.task("Debit", fee).undo(credit, immediately), ["debit"]],
  ["a `catch` after the compensation", declined.undo(credit, immediately).catch(debit), ["debit"]]
]

it.live.each(cases)("a rollback undoes a debit exactly if a compensation covers it (made by %s)", ([, Debit, booked]) =>
  play(function* ({ memory }) {
    const ledger = new Ledger()
    const workers = Durable.layer(Transfer.implement({ Debit }), abruptly).pipe(Layer.provide(ledger.layer))
    yield* Effect.gen(function* () {
      const diesAt = ({ call, isWritten }: { call: string; isWritten: boolean }) =>
        call === "commit" && !isWritten && ledger.booked.length > 0
      const onlyOnce = Layer.unwrap(
        Effect.suspend(() => (ledger.booked.length > 0 ? Effect.never : Effect.succeed(workers)))
      )
      yield* Effect.all([Durable.start(Transfer, undefined, { id: "t" }), Transfer.signal("t", "Go")])
      yield* Effect.scoped(Effect.andThen(keepUp(memory, onlyOnce, undefined, diesAt), Effect.sleep("5 seconds")))
      expect([(yield* Durable.get(Transfer, "t")).state, ledger.booked]).toEqual(["Debit", ["debit"]])

      yield* Effect.all([Durable.cancel(Transfer, "t"), boot(workers), Effect.sleep("10 seconds")])
      expect([(yield* Durable.get(Transfer, "t")).status, ledger.booked]).toEqual(["cancelled", booked])
    }).pipe(Effect.provide(Durable.client(Transfer)))
  })
)
