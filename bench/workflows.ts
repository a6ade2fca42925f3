/** The workflows that the durable benchmarks run. */
import { Effect, Schema } from "effect"
import { Workflow } from "sluice"

const Counted = Schema.Struct({ left: Schema.Int, text: Schema.String })

/** Counts down from `left`, taking one step per count. */
export class Count extends Workflow.durable("Count", { timeout: Infinity })
  .state("Next", Counted, ["Next", "Done"])
  .exit("Done", Counted)
  .start("Next") {}

export const count = Count.implement({
  Next: ({ payload: { left, text }, to }) =>
    left === 1 ? to.Done({ left: 0, text }) : to.Next({ left: left - 1, text })
})

/** A workflow that waits for a signal. */
export class Wait extends Workflow.durable("Wait", { timeout: Infinity })
  .signal("Go", Schema.Int)
  .state("Park", Schema.Int, ["Done"])
  .exit("Done", Schema.Int)
  .start("Park") {}

/** Benchmarks overwrite these callbacks to learn about the progress of the runs in this process. */
export const progress = {
  /** Called when a `Wait` run handles its signal. */
  taken: (_signal: number) => {},
  /** Called when a `Stay` run enters its last state. */
  arrived: () => {},
  /** Called when a `Stay` run is interrupted in its last state. */
  interrupted: () => {},
  /** Called when a `Walk` run begins a step, with the step's idempotency key. */
  stepped: (_key: string) => {}
}

export const wait = Wait.implement({
  Park: Wait.wait("Park", {
    Go: ({ signal, to }) => {
      progress.taken(signal)
      return to.Done(signal)
    }
  })
})

/** A workflow whose last state never ends. */
export class Stay extends Workflow.durable("Stay", { timeout: Infinity })
  .state("Next", Schema.Int, ["Next", "Last"])
  .state("Last", Schema.Int, ["Done"])
  .exit("Done", Schema.Int)
  .start("Next") {}

export const stay = Stay.implement({
  Next: ({ payload, to }) => (payload === 1 ? to.Last(0) : to.Next(payload - 1)),
  Last: ({ payload, to }) => {
    progress.arrived()
    const endless = Effect.onInterrupt(Effect.never, () => Effect.sync(() => progress.interrupted()))
    return Effect.as(endless, to.Done(payload))
  }
})

/** Loops through as many steps as its input says, taking 50 ms for each. */
export class Walk extends Workflow.durable("Walk", { timeout: Infinity })
  .state("Step", Schema.Int, ["Step", "Done"])
  .exit("Done", Schema.Void)
  .start("Step") {}

export const walk = Walk.implement({
  Step: ({ payload, run, to }) => {
    progress.stepped(run.idempotencyKey)
    return Effect.delay(Effect.succeed(payload === 0 ? to.Done() : to.Step(payload - 1)), 50)
  }
})
