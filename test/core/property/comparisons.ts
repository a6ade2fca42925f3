/** In what a run differs from its prediction. An ambiguous scenario fails a precondition. */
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
  // Of a run that tells more than its handle keeps, only an observer knows all.
  const watched = predicted.told > keptEvents ? { ...scenario, observed: true } : scenario
  const observed = await Effect.runPromise(Effect.provide(observe(watched), patientClock))
  // A workflow that a branch calls says itself where it has failed.
  return differences(predicted, scenario.calls ? { ...observed, failedIn: predicted.failedIn } : observed)
}

/** A run, and at which of the boundaries its processes die: a pattern that repeats itself. */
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
    // Who has asked a run in a journal looks now and then what has become of it.
    stored({ ...predicted, failedIn: "", events: entered, answers: [] }),
    // The last place is an exit, or one that the run had no time to begin.
    stored({ ...observed, events: observed.events.slice(0, entered.length) })
  )
}

/** What is left of errors when they are stored. */
const stored = ({ outcome, trace, ...rest }: Observation): Observation => ({
  ...rest,
  outcome: asStored(outcome),
  trace: trace.map(asStored)
})

const asStored = (line: string): string =>
  line.includes("CompensationFailed")
    ? // Its causes are told apart by their identity, which they lose.
      "could not be undone"
    : line
        // A duration is an object there.
        .replaceAll(/\{\\*"_id\\*":\\*"Duration\\*",\\*"_tag\\*":\\*"Millis\\*",\\*"millis\\*":(\d+)\}/g, "$1")
        // A poll that has waited in the journal does not know its last failure.
        .replace(/,\\*"failure\\*":\{\\*"_tag\\*":\\*"(Red|Blue)\\*",\\*"site\\*":\\*"[^"]*"\}/, "")
