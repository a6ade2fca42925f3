/**
 * A program for tests to interrupt after its run has completed a step whose compensation fails. It starts the run with
 * `fork` if its argument is "fork", and otherwise with `run`.
 */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Console, Effect, Schema } from "effect"
import { Workflow } from "../../src/index.ts"

class Booking extends Workflow.define("Booking")
  .state("Charge", Schema.String, ["Ship"])
  .state("Ship", Schema.String, ["Shipped"])
  .exit("Shipped", Schema.String)
  .start("Charge") {}

const booking = Booking.implement({
  Charge: Booking.task("Charge", ({ payload, to }) => Effect.succeed(to.Ship(payload))).undo(
    ({ result }) => result && Effect.fail(new Error("no refund")),
    { grace: 0, retry: { times: 0 } }
  ),
  Ship: ({ to }) => Console.log("ready").pipe(Effect.andThen(Effect.never), Effect.as(to.Shipped("never")))
})

const program =
  process.argv[2] === "fork"
    ? Effect.scoped(Effect.andThen(booking.fork("card", { id: "b-1" }), Effect.never))
    : booking.run("card", { id: "b-1" })

NodeRuntime.runMain(program)
