/** The ways in which a run can be reloaded just after a decision. */
import { Effect, type Layer } from "effect"
import type * as Durable from "sluice/durable"
import { boot, type play } from "../../../support/business.ts"
import { keepUp } from "../../../support/processes.ts"

type World = Parameters<Parameters<typeof play>[0]>[0]

export const mishaps = ["a shutdown", "a kill"] as const

/** Starts workers, and returns the Effect that replaces their process. */
export const bootUntil = <A, E>(
  mishap: (typeof mishaps)[number],
  { memory }: World,
  workers: Layer.Layer<A, E, Durable.Journal>
) =>
  Effect.gen(function* () {
    if (mishap === "a kill") return Effect.sync(yield* keepUp(memory, workers))
    return Effect.asVoid(Effect.andThen(yield* boot(workers), boot(workers)))
  })

/** Waits until the bank has received its `nth` request for the account. */
export const untilRequest = ({ bank }: World, account: string, nth = 1) =>
  Effect.repeat(Effect.sleep(100), { until: () => bank.timesOf(account).length >= nth })
