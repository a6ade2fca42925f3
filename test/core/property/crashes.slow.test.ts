/**
 * Random workflows over a journal against the reference interpreter, which knows of none: their runs do what it predicts, also when
 * their processes die. They end as they should and when they should, go the same way, and do again only what was not written.
 */
import { Effect } from "effect"
import * as fc from "fast-check"
import { it } from "vitest"
import { everywhere, patientClock } from "../../support/processes.ts"
import { seeds } from "../../support/seeds.ts"
import { check } from "./cases.ts"
import { describe } from "./describe.ts"
import { survive } from "./durable.ts"
import type { Scenario } from "./model.ts"
import { differences, type Observation } from "./observation.ts"
import { predict } from "./reference.ts"
import { scenario } from "./scenarios.ts"
import { patient, storable, timeless } from "./storable.ts"

/** A run, and at which of the boundaries its processes die: a pattern that repeats itself. */
interface Case {
  readonly scenario: Scenario
  readonly deaths: ReadonlyArray<boolean>
}

const often = fc.array(fc.boolean(), { minLength: 1, maxLength: 4 })

/** One death every so many boundaries: most runs get on for a while, and the next process has to deal with what is written by then. */
const seldom = fc
  .tuple(fc.integer({ min: 4, max: 16 }), fc.nat({ max: 15 }))
  .map(([every, at]) => Array.from({ length: every }, (_, boundary) => boundary === at % every))

const survivors = fc.record({
  scenario: scenario.map(storable).map(timeless).map(patient),
  deaths: fc.oneof({ weight: 1, arbitrary: often }, { weight: 9, arbitrary: seldom })
})

const immortals = fc.record({
  scenario: fc.oneof(scenario.map(storable), scenario.map(storable).map(patient)),
  deaths: fc.constant([false])
})

const compare = async ({ deaths, scenario }: Case): Promise<ReadonlyArray<string>> => {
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

const describeCase = ({ deaths, scenario }: Case) =>
  `${describe(scenario)}\ndies at boundaries by ${JSON.stringify(deaths)}`

/** One seed of several: a case takes several times as long as one in memory. */
const oneSeed = seeds.slice(0, 1)

it.each(oneSeed)("runs in a journal do what the reference interpreter predicts, seed %i", (seed) =>
  check({ seed, usual: 75, cases: immortals, compare, describe: describeCase })
)

it.each(oneSeed)("runs survive the death of their processes, seed %i", (seed) =>
  check({ seed, usual: 200, cases: survivors, compare, describe: describeCase })
)
