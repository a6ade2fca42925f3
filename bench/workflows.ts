/** The workflows whose durable runs are measured. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"

const Counted = Schema.Struct({ left: Schema.Int, text: Schema.String })

/** A workflow whose input is its number of steps. */
export class Count extends Workflow.define("Count")
  .state("Next", Counted, ["Next", "Done"])
  .exit("Done", Counted)
  .start("Next") {}

export const count = Count.implement({
  Next: ({ payload: { left, text }, to }) =>
    left === 1 ? to.Done({ left: 0, text }) : to.Next({ left: left - 1, text })
})

/** A workflow that waits for a signal. */
export class Wait extends Workflow.define("Wait")
  .signal("Go", Schema.Int)
  .state("Park", Schema.Int, ["Done"])
  .exit("Done", Schema.Int)
  .start("Park") {}

/** Callbacks by which the runs of this process report their progress. */
export const told = {
  /** A signal has been taken. */
  taken: (_signal: number) => {},
  /** The last state has begun. */
  arrived: () => {},
  /** The last state was interrupted. */
  interrupted: () => {},
  /** A step has begun, with this idempotency key. */
  stepped: (_key: string) => {}
}

export const wait = Wait.implement({
  Park: Wait.wait("Park", {
    Go: ({ signal, to }) => {
      told.taken(signal)
      return to.Done(signal)
    }
  })
})

/** A workflow whose last state never ends. */
export class Stay extends Workflow.define("Stay")
  .state("Next", Schema.Int, ["Next", "Last"])
  .state("Last", Schema.Int, ["Done"])
  .exit("Done", Schema.Int)
  .start("Next") {}

export const stay = Stay.implement({
  Next: ({ payload, to }) => (payload === 1 ? to.Last(0) : to.Next(payload - 1)),
  Last: ({ payload, to }) => {
    told.arrived()
    const endless = Effect.onInterrupt(Effect.never, () => Effect.sync(() => told.interrupted()))
    return Effect.as(endless, to.Done(payload))
  }
})

/** A workflow that goes from state to state. Each step takes 50 ms. */
export class Walk extends Workflow.define("Walk")
  .state("Step", Schema.Int, ["Step", "Done"])
  .exit("Done", Schema.Void)
  .start("Step") {}

export const walk = Walk.implement({
  Step: ({ payload, run, to }) => {
    told.stepped(run.idempotencyKey)
    return Effect.delay(Effect.succeed(payload === 0 ? to.Done() : to.Step(payload - 1)), 50)
  }
})
