/** Tests reading a run that ended at an exit that a later deploy has renamed. */
import { expect, it } from "@effect/vitest"
import { Cause, Effect, Schema } from "effect"
import { Workflow } from "sluice"
import * as Durable from "sluice/durable"
import { Office } from "../worker/office.ts"

const Before = Workflow.durable("Order", { timeout: Infinity })
  .state("Pay", Schema.Int, ["Paid", "Refused"])
  .exit("Paid", Schema.Int)
  .exit("Refused", Schema.Int, { rollback: true })
  .start("Pay")
const before = Before.implement({ Pay: ({ payload, to }) => (payload > 0 ? to.Paid(payload) : to.Refused(payload)) })

it.effect.each(
  [1, 2].flatMap((version) => [
    { version, payload: 40, state: "Paid", status: "done" },
    { version, payload: 0, state: "Refused", status: "undone" }
  ])
)(
  "`Durable.wait` fails with an explanation if a deploy has renamed the state in which the run ended (deployed workflow version: $version, old name: $state)",
  ({ payload, state, status, version }) =>
    Effect.gen(function* () {
      const office = new Office()
      const Now = Workflow.durable("Order", { version, timeout: Infinity })
        .state("Pay", Schema.Int, ["Settled"])
        .exit("Settled", Schema.Int)
        .start("Pay")
      const id = yield* office.process(Durable.layer(before), Durable.start(Before, payload))
      const reading = Effect.all([Effect.flip(Effect.sandbox(Durable.wait(Now, id))), Durable.get(Now, id)])
      const [cause, run] = yield* office.process(Durable.client(Now), reading)
      expect(Cause.hasInterrupts(cause)).toBe(false)
      expect(Cause.pretty(cause)).toContain(`is ${status} at exit '${state}'`)
      expect(run).toMatchObject({ status, stored: { state, payload } })
    })
)
