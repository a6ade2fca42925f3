/**
 * Runs random durable workflows and compares them with the reference interpreter, which knows nothing about journals.
 * Even if their processes crash, runs must take the predicted path, end with the predicted outcome at the predicted
 * time, and repeat only the work that was not yet stored.
 */
import * as fc from "fast-check"
import { it } from "vitest"
import { seeds } from "../../support/seeds.ts"
import { check } from "./cases.ts"
import { type Case, compareStored } from "./comparisons.ts"
import { describe } from "./describe.ts"
import { scenario } from "./scenarios.ts"
import { patient, storable, timeless } from "./storable.ts"

const often = fc.array(fc.boolean(), { minLength: 1, maxLength: 4 })

/**
 * One crash every few crash points, so that most runs make progress and the next process has stored state to recover.
 */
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

const describeCase = ({ deaths, scenario }: Case) =>
  `${describe(scenario)}\ndies at boundaries by ${JSON.stringify(deaths)}`

/** Only one seed, because a durable case takes several times as long as an in-memory case. */
const oneSeed = seeds.slice(0, 1)

it.each(oneSeed)("random durable workflows behave as the reference interpreter predicts (random seed: %i)", (seed) =>
  check({ seed, usual: 75, cases: immortals, compare: compareStored, describe: describeCase })
)

it.each(oneSeed)(
  "repeated process crashes do not make random durable workflows deviate from the reference interpreter (random seed: %i)",
  (seed) => check({ seed, usual: 200, cases: survivors, compare: compareStored, describe: describeCase })
)
