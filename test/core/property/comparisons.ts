/**
 * Compares a real run with the reference interpreter's prediction. Scenarios whose outcome is ambiguous are skipped.
 */
import { Effect } from "effect"
import * as fc from "fast-check"
import { everywhere, patientClock } from "../../support/processes.ts"
import { survive } from "./durable.ts"
import { observe } from "./engine.ts"
import { keptEvents, type Scenario } from "./model.ts"
import { differences, type Observation } from "./observation.ts"
import { predict } from "./reference.ts"

export const compare = async (scenario: Scenario): Promise<ReadonlyArray<string>> => {
  const predicted = predict(scenario)
  fc.pre(!predicted.ambiguous)
  // A run's handle buffers a limited number of events, so longer runs need an observer to capture them all.
  const watched = predicted.told > keptEvents ? { ...scenario, observed: true } : scenario
  const observed = await Effect.runPromise(Effect.provide(observe(watched), patientClock))
  return differences(predicted, {
    ...observed,
    // A failure in a child workflow reports a location in the child, which the interpreter does not predict.
    ...(scenario.calls && { failedIn: predicted.failedIn }),
    // Only a handle shows the store of a run that has ended.
    ...(!scenario.forked && { store: predicted.store })
  })
}

/** A scenario, and a repeating pattern that says at which crash points its process dies. */
export interface Case {
  readonly scenario: Scenario
  readonly deaths: ReadonlyArray<boolean>
}

export const compareStored = async ({ deaths, scenario }: Case): Promise<ReadonlyArray<string>> => {
  const predicted = predict(scenario)
  fc.pre(!predicted.ambiguous)
  const { events } = predict({ ...scenario, observed: true })
  const observed = await Effect.runPromise(Effect.provide(survive(scenario, everywhere(deaths)), patientClock))
  const entered = events.flatMap((event) => event.match(/StateEntered.*/) ?? [])
  return differences(
    // Replies are not compared, because the sender of a request to a durable run polls for the reply.
    stored({ ...predicted, failedIn: "", events: entered, answers: [] }),
    // The journal has one extra entry at the end: the exit, or a state that the run had no time to start.
    stored({ ...observed, events: observed.events.slice(0, entered.length) })
  )
}

/** Removes the error details that do not survive being stored in a journal. */
const stored = ({ outcome, trace, ...rest }: Observation): Observation => ({
  ...rest,
  outcome: asStored(outcome),
  trace: trace.map(asStored)
})

const asStored = (line: string): string =>
  line.includes("CompensationFailed")
    ? // Its causes are distinguished by object identity, which is lost in storage.
      "could not be undone"
    : line
        // A stored duration is an object rather than a number.
        .replaceAll(/\{\\*"_id\\*":\\*"Duration\\*",\\*"_tag\\*":\\*"Millis\\*",\\*"millis\\*":(\d+)\}/g, "$1")
        // A poll that was parked does not remember its last failure.
        .replace(/,\\*"failure\\*":\{\\*"_tag\\*":\\*"(Red|Blue)\\*",\\*"site\\*":\\*"[^"]*"\}/, "")
